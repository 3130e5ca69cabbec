// Gives the world what only the backup knows about the publishes of a lost site.
//
// `begin-restore.ts` calls it before it changes the topology, and the new machines then fetch it all from the others.
// A hub may have published during a cut, and burned down before another realm got that code.
import type { Bucket } from '../../runtime/ports.ts';
import type { RestoreRealm } from '../../services/changes/restored-realm.ts';
import { withEnginesOf, withHistory } from '../../services/topology/lineage.ts';
import { fetchCode } from '../backup/fetch-files.ts';
import { withPassedPublishes } from '../backup/passed-publishes.ts';
import { fetchVersions } from '../backup/world-versions.ts';
import { isLater, keptFeatures, todaysStock } from '../core/kept-code.ts';
import { fenced } from '../publish/absent-nodes.ts';
import { giveToNodes, notifyOthers } from '../publish/publishing.ts';
import type { ChangeableWorld } from '../repair/changeable-world.ts';

/** The caller holds the lock. Throws `BackupError`, or `StartError` if the code can't be kept. */
export async function recoverPublishes(
  bucket: Bucket,
  world: ChangeableWorld,
  { realm, timeline, atMs }: Pick<RestoreRealm, 'realm' | 'timeline' | 'atMs'>,
): Promise<void> {
  const { home, machines } = world;
  // On one machine, all realms share their code and their way to the bucket.
  if (home === undefined || machines === undefined) return;
  const versions = await fetchVersions(bucket, timeline, home.folder);
  const mine = home.world().published;
  const latest = versions.reduce(
    (known, { world: each }) => (isLater(each.published, known.published) ? each : known),
    home.world(),
  );
  if (latest.published === undefined) return;
  const { own, missed: listed = [] } = latest.published;
  const missed = withPassedPublishes(listed, versions, { realm, atMs, digest: own.digest });
  if (latest.published === mine && missed === listed) return;
  await fetchCode(bucket, timeline, home.folder);
  const next = { ...latest.published, number: latest.published.number + 1, ...(missed.length > 0 && { missed }) };
  const { topology } = home.world();
  const stock = todaysStock(keptFeatures(home.folder, own.digest));
  const published = fenced(next, world);
  home.publish(withEnginesOf(topology, withHistory(topology, latest.topology)), { own, stock, published });
  void notifyOthers(world, home, { step: 'take' });
  // A node that misses this gets the code after the next poll.
  await giveToNodes(world, home, own.digest);
}
