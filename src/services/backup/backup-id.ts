// Decides which of several related worlds may write to a bucket.
//
// A bucket names its owner by the topology's `backupId`. The first ID is random. Worlds that stem from that one add
// `.RANK.NAME` to it. A restored world outranks the bucket's owner, and a mere copy outranks nobody. A restored world
// also adds the Unix second of its restore, by which clients tell it from the world that it has replaced.
import type { WorldRank } from '../../wire/clients/world-rank.ts';
import { isSealed } from '../topology/rewind.ts';
import type { Topology } from '../topology/topology.ts';

/** A node that may not write gives this reason. It has no full stop, like the reasons of a bucket. */
export const FENCED: string =
  'the bucket belongs to another world: this one was restored elsewhere, or runs on copied or rolled-back disks. ' +
  "If players don't use this world, stop it. Otherwise run `bluemarble backup --to ADDRESS` with a new folder or prefix";

/** Returns the ID of a world that is restored from this owner's bucket. */
export function restoredId(owner: string, name: string, nowMs: number): string {
  const second = Math.max(Math.floor(nowMs / 1_000), (rankForClients(owner) ?? 0) + 1);
  return `${originOf(owner)}.${rankOf(owner) + 1}.${name}.${second}`;
}

/**
 * Clients refuse a world whose rank is lower than one that they have met. Each bucket counts its own restores, so this
 * rank is the restore's second. A copy has none, because its operator may have chosen it over any other world.
 */
export function rankForClients(id: string): number | undefined {
  if (id === originOf(id)) return 0;
  const second = /^(?:[^.]+\.){3}(\d{1,12})$/.exec(id)?.[1];
  return second === undefined ? undefined : Number(second);
}

/** A trial shows clients no rank, and neither does a world that never had a continuous backup. They never refuse it. */
export function worldRankOf(topology: Pick<Topology, 'backupId' | 'rewind'>): WorldRank | undefined {
  const { backupId } = topology;
  const [origin, rank] = backupId && !isSealed(topology) ? [originOf(backupId), rankForClients(backupId)] : [];
  return origin === undefined || rank === undefined ? undefined : { origin, rank };
}

/** Returns an ID that opens none of the original's buckets. */
export function copiedId(original: string, name: string): string {
  return `${originOf(original)}.0.${name}`;
}

export function mayWrite(id: string | undefined, owner: string): boolean {
  return id === owner || (originOf(id) === originOf(owner) && rankOf(id) > rankOf(owner));
}

/** A stranger's bucket is only a wrong address, and must not stop the game. */
export function isSuperseded(id: string | undefined, owner: string): boolean {
  return !mayWrite(id, owner) && originOf(id) === originOf(owner);
}

/** A world, its restores and its copies all have the same origin. */
export function originOf(id: string | undefined): string | undefined {
  return id?.split('.')[0];
}

function rankOf(id: string | undefined): number {
  return Number(id?.split('.')[1] ?? 0);
}
