// Begins the restore of the hub's site, which no log can decide because the topology's own log is lost.
//
// `restore-desk.ts` calls it after its checks. This machine first takes over what only the lost site knew.
// Invariant: of two operators, at most one goes on. The lock keeps linked machines apart, and the bucket all others.
import { nodeId } from '../../base/id.ts';
import type { Bucket } from '../../runtime/ports.ts';
import type { RestoreRealm } from '../../services/changes/restored-realm.ts';
import { editWithoutLog } from '../../services/changes/without-log.ts';
import { withEnginesOf, withHistory } from '../../services/topology/lineage.ts';
import type { Topology } from '../../services/topology/topology.ts';
import { fetchCode } from '../backup/fetch-files.ts';
import { isMarkedLost, LOST_NODES } from '../backup/lost-nodes.ts';
import { fetchVersions } from '../backup/world-versions.ts';
import { isLater, keptFeatures, todaysStock } from '../core/kept-code.ts';
import type { GrowingWorld } from '../growth/change-desk.ts';
import type { WorldHome } from '../repair/changeable-world.ts';
import { busyWith } from '../repair/hindrances.ts';
import { begunElsewhere } from './restore-checks.ts';

type Survivor = Pick<GrowingWorld, 'home' | 'inHand' | 'inHandElsewhere' | 'learn' | 'topology' | 'view'>;

/** Returns why nothing was restored, or `undefined`. `later` is the backup's later topology. Throws `BackupError`. */
export async function beginHubRestore(
  bucket: Bucket,
  world: Survivor,
  change: RestoreRealm,
  later: Topology | undefined,
): Promise<string | undefined> {
  const { home, inHand } = world;
  if (home === undefined || !inHand.take(`${change.realm} is being restored`)) return busyWith(inHand.work).sentence;
  try {
    await world.view({ isPatient: true });
    const elsewhere = world.inHandElsewhere?.();
    if (elsewhere !== undefined) return busyWith(elsewhere).sentence;
    const refusal = await markedElsewhere(bucket, world.topology(), change);
    if (refusal !== undefined) return refusal;
    await takeLostCode(bucket, home, change.timeline);
    if (later !== undefined) await world.learn(withEnginesOf(world.topology(), withHistory(later, world.topology())));
    const now = world.topology();
    const next = editWithoutLog(now, change, { running: [] });
    if (next === undefined || next === now) return begunElsewhere(change.realm);
    if (typeof next === 'string') return next;
    home.publish(next);
    return undefined;
  } finally {
    inHand.release();
  }
}

async function markedElsewhere(bucket: Bucket, now: Topology, change: RestoreRealm): Promise<string | undefined> {
  const [first] = change.nodes;
  if (first === undefined || !(await isMarkedLost(bucket, now, nodeId(first.id)))) return undefined;
  return (
    `Another machine has begun to restore ${change.realm}, and this one hasn't heard from it. Run the command there. ` +
    `If that machine is lost too, delete ${LOST_NODES} in the bucket.`
  );
}

/** The hub may have published while this realm was cut off. Its logs need that code, which only the bucket still has. */
async function takeLostCode(bucket: Bucket, home: WorldHome, timeline: string): Promise<void> {
  let latest = home.world();
  for (const { world } of await fetchVersions(bucket, timeline, home.folder))
    if (isLater(world.published, latest.published)) latest = world;
  const { published, topology } = latest;
  if (published === undefined || !isLater(published, home.world().published)) return;
  await fetchCode(bucket, timeline, home.folder);
  const [{ own }, mine] = [published, home.world().topology];
  const stock = todaysStock(keptFeatures(home.folder, own.digest));
  home.publish(withEnginesOf(mine, withHistory(mine, topology)), { own, stock, published });
}
