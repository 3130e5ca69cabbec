// Faults of the hand-over of players between the zones of a region.
import type { PlantedFault } from './fault.ts';

export const inHandOvers: readonly PlantedFault[] = [
  {
    name: 'hand-over-not-repeated',
    what: "a log doesn't repeat a lost hand-over, so the player stays in a log that doesn't own their tile",
    changes: [
      { file: 'world/space/strays.ts', from: `stray.dueAtMs = nowMs + REPEAT_MS;`, to: `stray.dueAtMs = Infinity;` },
    ],
  },
  {
    name: 'tile-announced-once',
    what: "a zone doesn't repeat that it has opened a tile, so the tile's players wait for the topology",
    changes: [
      {
        file: 'world/space/gains.ts',
        from: `this.#repeatAtMs = nowMs + REPEAT_MS;`,
        to: `this.#repeatAtMs = Infinity;`,
      },
    ],
  },
];
