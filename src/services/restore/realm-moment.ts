// Finds a lost realm's last moment in the backup, and plans its restore from there.
//
// `bluemarble realm restore` and the simulator call it. It only reads.
import type { Bucket } from '../../runtime/ports.ts';
import type { RealmPlan } from '../../wire/topology/realms.ts';
import { BackupError, UnbegunBackup } from '../backup/backup-error.ts';
import { findCut, type WorldCut } from '../backup/reader.ts';
import { needsNoLog, type RestoreRealm, siteNodes, zonesOf } from '../changes/restored-realm.ts';
import { withHistory } from '../topology/lineage.ts';
import { haveSameOrigin } from '../topology/rewind.ts';
import type { Topology } from '../topology/topology.ts';

export interface RealmMoment extends Pick<RestoreRealm, 'timeline' | 'atMs' | 'zones'> {
  /** A lost hub may have changed the topology without any other machine learning of it. The restore then starts there. */
  readonly later: Topology | undefined;
}

/** Throws `BackupError` if the bucket has no moment of this realm. */
export async function findRealmMoment(bucket: Bucket, now: Topology, realm: RealmPlan): Promise<RealmMoment> {
  const nodes = siteNodes(now, realm);
  const ids = nodes.map(({ id }) => id);
  // A timeline has no moment in its first seconds.
  const newest = await findCut(bucket, { timeline: now.timeline?.id })
    .catch(orIfAbsent(() => findCut(bucket, {})))
    .catch((cause: unknown) => Promise.reject(cause instanceof UnbegunBackup ? unbegun(cause, realm) : cause));
  const [{ topology }, timeline] = [newest, newest.timelineOf(realm.region)];
  const isKnown = topology.regions.some(({ number }) => number === realm.region);
  if (topology.world !== now.world || !haveSameOrigin(topology, now) || !isKnown)
    throw new BackupError('absent', `The backup has no moment of ${realm.name} in this world's history.`);
  const atMs = newest.momentOf(realm.region);
  if (needsNoLog(now, { nodes }) && (topology.revision ?? 0) > (now.revision ?? 0))
    return { timeline, atMs, zones: null, later: withHistory(topology, now) };
  // Retention keeps only a silent realm's own logs that long.
  const past = await findCut(bucket, { timeline, atMs }).catch(orIfAbsent(async () => newest));
  const [then, today] = [past.topology, now].map((each) => textOf(zonesOf(each, now, ids)));
  return {
    timeline,
    atMs,
    zones: then === today ? null : JSON.stringify(zonesOf(past.topology, now, ids)),
    later: undefined,
  };
}

function unbegun(cause: UnbegunBackup, { name }: RealmPlan): BackupError {
  const why = `The backup has no moment of ${name}, because a realm has been down since the backup began.`;
  const help = 'If the world had a backup at another address, go back to it with `bluemarble backup --to ADDRESS`.';
  return cause.kind === 'absent' ? new BackupError('absent', `${why} ${help}`) : cause;
}

function orIfAbsent(other: () => Promise<WorldCut>): (cause: unknown) => Promise<WorldCut> {
  return (cause) => (cause instanceof BackupError && cause.kind === 'absent' ? other() : Promise.reject(cause));
}

/** Leaves out what a restore takes from today's topology anyway. */
function textOf({ regions, ...tiles }: ReturnType<typeof zonesOf>): string {
  const states = regions.map(({ number, takes, isMerging, isSpare }) => [number, takes, isMerging, isSpare]);
  return JSON.stringify([states, tiles]);
}
