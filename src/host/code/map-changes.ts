// Tells the operator which maps a change adds, edits, renames or removes.
//
// `publish` prints it among the changes, and in its JSON.
import { blueprintFor } from '../../world/terrain/atlas.ts';
import type { Feature } from '../../world/core/feature.ts';
import { losesTiles } from '../../world/maps/map-edits.ts';
import { atlasOf } from '../../world/maps/maps-change.ts';

export interface MapChanges {
  readonly added: readonly string[];
  /** Their tiles or objects differ. */
  readonly changed: readonly string[];
  readonly renamed: readonly { readonly from: string; readonly to: string }[];
  readonly removed: readonly string[];
}

export function mapChanges(before: readonly Feature[], after: readonly Feature[]): MapChanges {
  const [former, next] = [atlasOf(before), atlasOf(after)];
  const pairs = [...(former?.blueprints.values() ?? [])].map((from) => ({
    from,
    to: next && blueprintFor(next, from.name),
  }));
  const kept = pairs.flatMap(({ from, to }) => (to === undefined ? [] : [{ from, to }]));
  return {
    added: [...(next?.blueprints.keys() ?? [])].filter((name) => !kept.some(({ to }) => to.name === name)),
    changed: kept.filter(({ from, to }) => from.edition !== to.edition).map(({ to }) => to.name),
    renamed: kept.map(({ from, to }) => ({ from: from.name, to: to.name })).filter(({ from, to }) => from !== to),
    removed: pairs.filter(({ to }) => to === undefined).map(({ from }) => from.name),
  };
}

export function mapLines({ added, changed, renamed, removed }: MapChanges): readonly string[] {
  return [
    ...added.map((name) => `the map "${name}" comes in`),
    ...renamed.map(({ from, to }) => `the map "${from}" is renamed to "${to}"`),
    ...changed.map((name) => `the map "${name}" changes`),
    ...removed.map((name) => `the map "${name}" is removed`),
  ];
}

/** Returns a clause for each map that gains tiles. The previous file is refused while a row stands on one. */
export function mapObstacles(before: readonly Feature[], after: readonly Feature[]): readonly string[] {
  const next = atlasOf(after);
  return [...(atlasOf(before)?.blueprints.values() ?? [])].flatMap((from) => {
    const to = next && blueprintFor(next, from.name);
    return to !== undefined && losesTiles(to, from) ? [`a row stands on a new tile of the map "${to.name}"`] : [];
  });
}
