// Faults planted in the walks of creatures on maps.
//
// `all.ts` lists them.
import type { PlantedFault } from './fault.ts';

export const inWalks: readonly PlantedFault[] = [
  {
    name: 'walks-ignore-rounding',
    what: 'a creature takes a leg whose straight line is free, though its rounded velocity leads into a wall',
    changes: [{ file: 'world/maps/tile-walks.ts', from: `  if (!way) return walk;`, to: `  return walk;` }],
  },
  {
    name: 'paths-cut-corners',
    what: 'a path takes a diagonal step past the corner of a wall',
    changes: [{ file: 'base/tile-path.ts', from: `if (north && east && this.#isFree(`, to: `if (this.#isFree(` }],
  },
];
