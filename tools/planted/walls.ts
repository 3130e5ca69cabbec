// Faults planted in walking on a map: walls, speed, prediction, and the news of a move.
//
// `all.ts` lists them.
import type { PlantedFault } from './fault.ts';

const TILE_COURSE = 'world/space/walking/tile-course.ts';

export const inWalls: readonly PlantedFault[] = [
  {
    name: 'closed-doors-let-pass',
    what: 'a step passes a closed door',
    changes: [
      {
        file: TILE_COURSE,
        from: `isPlain || tiles.canStep(from, to, closed)`,
        to: `tiles.canStep(from, to, new Set())`,
      },
    ],
  },
  {
    name: 'corners-are-refused',
    what: 'an honest step that cuts a corner gets no search',
    changes: [{ file: 'world/space/walking/detours.ts', from: `if (ends === undefined) continue;`, to: `continue;` }],
  },
  {
    name: 'rules-predict-through-walls',
    what: 'rules see a silent player drift through a wall',
    changes: [
      {
        file: TILE_COURSE,
        from: `untilLedge(this.#player.map, track, placeOnTrack(track, atMs))`,
        to: `placeOnTrack(track, atMs)`,
      },
    ],
  },
  {
    name: 'viewers-predict-through-walls',
    what: 'others see a silent player drift through a wall',
    changes: [
      {
        file: 'world/space/walking/map-region.ts',
        from: `if (redirected !== undefined) this.#interest.redirect(player, redirected);`,
        to: ``,
      },
    ],
  },
  {
    name: 'lost-news-stay-lost',
    what: 'the primary sends the news of a move only once',
    changes: [{ file: 'services/space/map-space.ts', from: `this.#told.clear();`, to: `` }],
  },
];
