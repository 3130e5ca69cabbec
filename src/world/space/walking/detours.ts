// Finds the way that a player took around a corner, when the line between two of their steps is blocked.
//
// `walker.ts` has one for each player. Clients send a place only now and then, so honest lines cut corners.
// Invariant: one player's searches visit at most `VISITS_PER_SECOND` tiles a second, after a burst of `VISITS_BURST`.
import { findPath } from '../../../base/tile-path.ts';
import type { Place } from '../../../wire/calls/calls.ts';
import type { OpenMap } from '../../terrain/terrain.ts';
import { farthest } from './lines.ts';

/** The first search is enough for a corner. The second one finds the way of a player whose steps were lost. */
const SEARCH_VISITS = [16, 256] as const;
/** Pulling one bend tight takes about as long as this many visits. */
const BEND_VISITS = 8;
/** An honest client cuts at most one corner in each tick. */
export const VISITS_PER_SECOND = 400;
export const VISITS_BURST = 1_200;

export class Detours {
  #visits: number = VISITS_BURST;
  #atMs = 0;

  /** Returns the bends of a free way, or `undefined` if there is none within the limits. */
  find(map: OpenMap, from: Place, to: Place, nowMs: number): readonly Place[] | undefined {
    const { tiles, closed } = map;
    if (!tiles.isFree(tiles.tileAt(to), closed)) return undefined;
    this.#visits = Math.min(VISITS_BURST, this.#visits + ((nowMs - this.#atMs) * VISITS_PER_SECOND) / 1_000);
    this.#atMs = nowMs;
    for (const visitsMax of SEARCH_VISITS) {
      if (this.#visits < visitsMax) return undefined;
      this.#visits -= visitsMax;
      const ends = findPath(tiles, from, to, { closed, visitsMax });
      if (ends === undefined) continue;
      this.#visits -= BEND_VISITS * (ends.length - 1);
      return tightBends(map, from, ends);
    }
    return undefined;
  }
}

/** A path bends in the middle of tiles, but players brush the corners. They must not pay for the difference. */
function tightBends({ tiles, closed }: OpenMap, from: Place, ends: readonly Place[]): readonly Place[] {
  const bends: Place[] = [];
  for (const [at, bend] of ends.entries()) {
    const before = bends.at(-1) ?? from;
    const after = ends[at + 1];
    if (after === undefined) break;
    const joins = (place: Place): boolean =>
      tiles.canStep(place, after, closed) && tiles.canStep(before, place, closed);
    bends.push(farthest(farthest(bend, before, joins), after, joins));
  }
  return bends;
}
