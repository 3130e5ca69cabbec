// Lists the publishes that a realm's logs must pass again, after they have gone back to their last moment in the backup.
//
// `realm restore` and a whole restore ask here. A publish drops the logs that it has reached from its list of missed
// code, but a realm's uploads may have stopped long before. Without the list, its logs would skip renames and migrations.
import { logsOf } from '../../services/changes/unfinished-changes.ts';
import { hostingRealm } from '../../services/topology/log-places.ts';
import { MISSED_MAX, missedAfter, type MissedPublish } from '../../services/topology/missed-publishes.ts';
import type { World } from '../core/world-folder.ts';
import type { WorldVersion } from './world-versions.ts';

/** A log switches a little after its machine has recorded a publish, and their clocks differ. */
const SWITCH_MS_MAX = 60_000;

type Facts = Pick<World, 'own' | 'published' | 'topology'>;

/** `versions` has the oldest first. Returns `missed` itself if it leads the realm's logs through all code since `atMs`. */
export function withPassedPublishes(
  missed: readonly MissedPublish[],
  versions: readonly WorldVersion<Facts>[],
  { realm, atMs, digest }: { readonly realm: string; readonly atMs: number; readonly digest: string },
): readonly MissedPublish[] {
  const first = versions.findLastIndex((version) => version.atMs <= atMs - SWITCH_MS_MAX);
  const since = versions.slice(Math.max(0, first)).map(({ world }) => world);
  const replaced = since.filter(({ own }, at) => own?.digest !== (since[at + 1]?.own?.digest ?? digest));
  const listOf = (earlier: readonly MissedPublish[], { topology }: Facts, code?: string): readonly MissedPublish[] => {
    const logs = logsOf(topology).flatMap((log) => (hostingRealm(topology, log)?.name === realm ? log.name : []));
    return missedAfter(earlier, logs, { topology, replaced: code });
  };
  const passed = [
    ...since.slice(0, 1).flatMap((world) => listOf(world.published?.missed ?? [], world)),
    ...replaced.flatMap((world) => listOf([], world, world.own?.digest)),
  ];
  const isListed = ({ digest: code, by }: MissedPublish): boolean =>
    by.every((log) => missed.some((each) => each.digest === code && each.by.includes(log)));
  // The logs have the first code already.
  return passed.slice(1).every(isListed) ? missed : [...passed, ...missed].slice(-MISSED_MAX);
}
