// Names the history that a world's backup belongs to.
//
// The leader of the group `world` writes a new name into the topology when the backup starts, and after each rewind.
// Until then no node ships. The name is random, so even two restores of one backup never write to the same keys.
import type { LogBackup } from '../../runtime/backed-log.ts';
import type { Entropy } from '../../runtime/ports.ts';
import { awaitsRealm } from '../topology/realm-restores.ts';
import { isLossAfter } from '../topology/rewind.ts';
import { CONTINUED_MAX, type ContinuedTimeline } from '../topology/timeline-plan.ts';
import type { Topology } from '../topology/topology.ts';

/** Returns the timeline that nodes with this topology write. It's `undefined` while they must write nothing. */
export function timelineOf(topology: Topology): string | undefined {
  const { backup, timeline, rewind } = topology;
  // A lost hub can't name a new timeline, and a restored realm's machines may take hours.
  const isCurrent = timeline?.rewind === (rewind?.id ?? null) || awaitsRealm(topology);
  return backup !== undefined && isCurrent ? timeline?.id : undefined;
}

/** Returns this world's state since a related one took its bucket, or `undefined` if none has. */
export function lossOfBucket(topology: Topology): 'fenced' | 'in-play' | undefined {
  return timelineOf(topology) === undefined ? undefined : (topology.timeline?.lost ?? undefined);
}

/** Returns whether another world has taken this one's place. It then serves nobody, until its backup moves or stops. */
export function isFenced(topology: Topology): boolean {
  return lossOfBucket(topology) === 'fenced';
}

/** Returns whether a node serves nobody. It may know of a replacement before the topology does. */
export function isClosed(node: { readonly topology: Topology; readonly backup?: LogBackup | undefined }): boolean {
  return isFenced(node.topology) || node.backup?.isReplaced === true;
}

/** Gives the topology a timeline that begins after `moment`, if it needs one. */
export function withTimeline(topology: Topology, moment: number, entropy: Entropy): Topology {
  if (topology.backup === undefined || timelineOf(topology) !== undefined) return topology;
  const continues = continuedBy(topology).slice(0, CONTINUED_MAX);
  const timeline = { id: newTimeline(moment + 1, entropy), rewind: topology.rewind?.id ?? null };
  return { ...topology, timeline: { ...timeline, ...(continues.length > 0 && { continues }) } };
}

/** A realm that is down can't upload to the next timeline. So that one names those which may have its last moment. */
function continuedBy({ timeline, rewind, realms }: Topology): readonly ContinuedTimeline[] {
  if (timeline === undefined || rewind === undefined || realms === undefined) return [];
  const all = [{ id: timeline.id, untilMs: null }, ...(timeline.continues ?? [])];
  if (isLossAfter(rewind, timeline.rewind)) return all;
  if (rewind.cause !== 'backup' || rewind.kept === null) return [];
  const { toMs } = rewind.kept;
  return all.map(({ id, untilMs }) => ({ id, untilMs: Math.min(toMs, untilMs ?? toMs) }));
}

export function newTimeline(firstMoment: number, entropy: Entropy): string {
  return `${String(firstMoment).padStart(10, '0')}-${randomName(entropy)}`;
}

/** Returns two hexadecimal digits for each byte. */
export function randomName(entropy: Entropy, bytes: number = 4): string {
  return Array.from(entropy.bytes(bytes), (byte) => byte.toString(16).padStart(2, '0')).join('');
}

/** A restored world's logs also have older markers, but those moments belong to the former timeline. */
export function firstMomentOf(timeline: string): number {
  return Number.parseInt(timeline, 10);
}
