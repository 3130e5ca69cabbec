// Finds the maps that the option `together` joins. They stay in one zone, so one rule may use them all.
//
// `rule-ground.ts` asks for rules, and `plot-choice.ts` for splits.
import type { Atlas } from './atlas.ts';
import { cornerOf } from './plot-grid.ts';
import type { Plots } from './plots.ts';

const NONE: readonly number[] = [];

/** Returns the list of `together` that has this map, or else the map alone. */
export function namesJoinedWith({ together }: Atlas, name: string): readonly string[] {
  return together?.get(name) ?? [name];
}

/** Returns the plots of the list that has this plot's map. It's empty for a map that stands alone. */
export function plotsJoinedWith({ maps: { atlas }, register }: Plots, plot: number): readonly number[] {
  const names = plot < 0 ? undefined : atlas.together?.get(register.at(cornerOf(plot))?.name ?? '');
  return names?.flatMap((name) => register.named(name)?.plot ?? []) ?? NONE;
}
