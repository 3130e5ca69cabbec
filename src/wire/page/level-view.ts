// Describes what the viewer shows of a level.
//
// `adapters/node/files/level-page.ts` writes these values into a page, and `src/viewer` draws them.
import type { LevelObjectData } from '../../base/levels/level.ts';

/** Says whether a creature can walk from the players' spawn point to an object. */
export type Reach = 'reached' | 'cut-off' | 'no-floor';

export interface ViewedObject extends LevelObjectData {
  readonly reach: Reach;
}

export interface LevelView {
  readonly name: string;
  /** As in `LevelData`. */
  readonly packed: string;
  /** Has a `1` for each triangle of the floor that is joined to the spawn point, and a `0` for the others. */
  readonly reached: string;
  readonly objects: readonly ViewedObject[];
}

export const REACH_WORDS: Readonly<Record<Reach, string>> = {
  reached: 'reachable',
  'cut-off': 'no way leads there',
  'no-floor': 'no walkable floor is there',
};
