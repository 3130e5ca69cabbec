// Faults planted in stays and plots.
//
// `all.ts` lists them.
import type { PlantedFault } from './fault.ts';

export const inStays: readonly PlantedFault[] = [
  {
    name: 'saved-place-undoes-a-move',
    what: 'the log takes a place that the primary saved before the last move',
    changes: [{ file: 'world/maps/stays.ts', from: `saved.moves === stay.moves && `, to: `` }],
  },
  {
    name: 'stays-are-not-saved',
    what: 'a checkpoint lacks the stays, so a failover loses confirmed moves',
    changes: [{ file: 'world/maps/plots.ts', from: ` this.stays.rows,\n`, to: `\n` }],
  },
  {
    name: 'player-keeps-their-instance',
    what: 'a player who is moved to a map stays in their instance too',
    changes: [
      { file: 'world/maps/stays.ts', from: `instance: 0,`, to: `instance: this.rows.get(player)?.instance ?? 0,` },
    ],
  },
  {
    name: 'plots-are-in-sight',
    what: 'plots lie so close that players could see into the next one',
    changes: [{ file: 'world/terrain/plot-grid.ts', from: `PLOT_SHIFT = 20;`, to: `PLOT_SHIFT = 19;` }],
  },
];
