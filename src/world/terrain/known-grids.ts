// Remembers the last grid, level and edition of each map, so that new code prepares only the maps that have changed.
//
// `blueprint.ts` calls it. Each result depends only on the given texts, and nothing writes to a grid.
import type { TileGrid } from '../../base/tile-grid.ts';
import { MAPS_MAX } from './atlas.ts';
import type { KnownLevel } from './known-level.ts';

export interface KnownGrid {
  readonly grid: TileGrid;
  /** Names the rows. */
  readonly digest: string;
}

class LastResults<Result> {
  /** The name that was used last comes last. */
  readonly #known = new Map<string, { readonly texts: readonly string[]; readonly result: Result }>();

  /** Calls `prepare` unless the map of this name had the same texts the last time. */
  of(name: string, texts: readonly string[], prepare: () => Result): Result {
    const known = this.#known;
    const last = known.get(name);
    const isSame = last?.texts.length === texts.length && texts.every((text, at) => text === last.texts[at]);
    const found = isSame ? last : { texts, result: prepare() };
    known.delete(name);
    known.set(name, found);
    // With less room, one renamed map would push out each following map just before its turn.
    if (known.size > 2 * MAPS_MAX) known.delete(known.keys().next().value ?? name);
    return found.result;
  }

  /** Returns the result for the same text under any name. */
  find(text: string): Result | undefined {
    return this.#known.values().find(({ texts }) => texts.length === 1 && texts[0] === text)?.result;
  }

  clear(): void {
    this.#known.clear();
  }
}

export const knownGrids: LastResults<KnownGrid> = new LastResults();
export const knownLevels: LastResults<KnownLevel> = new LastResults();
export const knownEditions: LastResults<string> = new LastResults();

/** Call it before you measure what a load costs another process. */
export function forgetGrids(): void {
  knownGrids.clear();
  knownEditions.clear();
  knownLevels.clear();
}
