// Finds the maps that `together` or `partOf` joins. They stay in one zone, so one rule may use them all.
//
// `rule-ground.ts` asks for rules, and `plot-choice.ts` for splits.
import type { Atlas } from '../terrain/atlas.ts';
import { cornerOf } from '../terrain/plot-grid.ts';
import type { Floors } from './floors.ts';
import type { PlotRegister } from './plot-register.ts';

interface RegionMaps {
  readonly maps: { readonly atlas: Atlas };
  readonly register: PlotRegister;
  readonly floors: Floors;
}

const NONE: readonly number[] = [];

/** Returns the list of `together` that has this map, or else the map alone. */
export function namesJoinedWith({ together }: Atlas, name: string): readonly string[] {
  return together?.get(name) ?? [name];
}

/** Returns whether any maps may be joined. */
export function hasJoinedMaps({ maps, floors }: RegionMaps): boolean {
  return maps.atlas.together !== undefined || floors.rows.size > 0;
}

/** Returns the plots of this map's list or dungeon, in the same order for each of them. A lone map has none. */
export function plotsJoinedWith(plots: RegionMaps, plot: number): readonly number[] {
  const { maps, register, floors } = plots;
  const map = plot < 0 || !hasJoinedMaps(plots) ? undefined : register.at(cornerOf(plot));
  if (map === undefined) return NONE;
  if (map.isInstance) return floors.idsWith(map.id).flatMap((id) => register.rows.get(id)?.plot ?? []);
  return maps.atlas.together?.get(map.name)?.flatMap((name) => register.named(name)?.plot ?? []) ?? NONE;
}

/** Returns the plots of each list and each dungeon. */
export function allJoinedPlots(plots: RegionMaps): readonly (readonly number[])[] {
  const lists = new Map<number, readonly number[]>();
  for (const { plot } of hasJoinedMaps(plots) ? plots.register.rows : []) {
    const list = lists.has(plot) ? NONE : plotsJoinedWith(plots, plot);
    for (const each of list) lists.set(each, list);
  }
  return [...new Set(lists.values())];
}
