// Decides what a node does when a related world has taken its bucket.
//
// `node-backup.ts` ticks it. A world is fenced if it had stopped when a restore took its bucket, or if it finds a copy
// while it starts. A world that was playing only loses its backup, because its rival may be a mistake.
// The topology keeps either verdict, so no restart changes it.
import type { NodeId } from '../../base/id.ts';
import { majority } from '../../base/quorum.ts';
import type { Clock, Peers } from '../../runtime/ports.ts';
import type { TopologyLog } from '../changes/topology-log.ts';
import type { PlaySpansFile } from '../core/play-spans.ts';
import { worldGroupOf } from '../topology/sites.ts';
import type { Topology } from '../topology/topology.ts';
import { copiedId, restoreTimeOf } from './backup-id.ts';
import { BucketJob } from './bucket-job.ts';
import type { Shelf } from './format.ts';
import { answerKnock, KNOCK_CHECK_MS } from './knock.ts';
import { PlayRecord } from './play-record.ts';
import type { ShelfGuard } from './shelf-guard.ts';
import {
  hasWorldOutlived,
  serveOutlived,
  serveShelfState,
  type ShelfRequests,
  type ShelfState,
  stateOfMost,
} from './shelf-vote.ts';
import type { Shipment } from './shipment.ts';
import { isFenced, lossOfBucket, timelineOf } from './timeline.ts';

/** A bucket that hangs keeps a starting node closed for this long. */
export const CHECK_MS_MAX = 10_000;
/** A node that can't read its bucket counts as in play after this time. A booting machine may mount it late. */
const START_MS_MAX = 60_000;

export interface WatchedShelf {
  readonly backupId: string | undefined;
  readonly shelf: Shelf;
  readonly guard: ShelfGuard;
  readonly shipment: Shipment;
  /** The bucket names this related world as its owner. */
  successor?: string;
}

export interface RivalWatchOptions {
  readonly self: NodeId;
  readonly clock: Clock;
  readonly peers: Pick<Peers, 'connected'>;
  readonly playSpans?: PlaySpansFile | undefined;
  readonly requests: ShelfRequests;
  readonly topologyLog: Pick<TopologyLog, 'change'>;
  topology(): Topology;
  leadsWorld(): boolean;
  /** Returns `undefined` while the node has no shelf open. */
  watched(): WatchedShelf | undefined;
  /** Only this node's disk went back, so it may continue its shelf. */
  vouched(): void;
}

export class RivalWatch {
  readonly #o: RivalWatchOptions;
  readonly #voting = new BucketJob();
  readonly #answering = new BucketJob();
  readonly #play: PlayRecord;
  /** Counts the periods of `KNOCK_CHECK_MS`. A late tick then doesn't delay the next check. */
  #answeredPeriod: number | undefined;
  #isInPlay = false;
  /** A long replay may precede the first tick, so the start counts from there. */
  #firstTickMs: number | undefined;
  /** The node last knew of a rival at this time. */
  #rivalMs: number | undefined;

  constructor(options: RivalWatchOptions) {
    this.#o = options;
    this.#play = new PlayRecord(options.clock, options.playSpans);
    serveOutlived(options.requests, (owner) => this.#hasOutlived(owner));
    serveShelfState(options.requests, (name) => ({ shelf: this.#shelfIn(name), isInPlay: this.#isInPlay }));
  }

  /** Says whether the node has just started, and will soon know if its world was replaced. */
  get isChecking(): boolean {
    const [topology, watched] = [this.#o.topology(), this.#o.watched()];
    if (this.#isInPlay || timelineOf(topology) === undefined || lossOfBucket(topology) !== undefined) return false;
    if (this.#firstTickMs === undefined) return true;
    if (watched === undefined || this.#o.clock.monotonicMs() >= this.#firstTickMs + CHECK_MS_MAX) return false;
    return hasRival(watched) || (!watched.guard.hasPassed && watched.shipment.trouble === undefined);
  }

  /** Call it at each moment, and also when the backup is off. */
  tick(): void {
    const [topology, watched, nowMs] = [this.#o.topology(), this.#o.watched(), this.#o.clock.monotonicMs()];
    const loss = lossOfBucket(topology);
    const isUndecided = loss === undefined && watched !== undefined && hasRival(watched);
    this.#firstTickMs ??= nowMs;
    if (isUndecided || isFenced(topology)) this.#rivalMs = nowMs;
    else if (topology.backup === undefined || loss === 'in-play' || watched?.guard.isTrusted) this.#isInPlay = true;
    else this.#isInPlay ||= nowMs >= (this.#rivalMs ?? this.#firstTickMs) + START_MS_MAX;
    if (topology.backup !== undefined && loss === undefined && this.#seesMost(topology)) this.#play.note();
    if (isUndecided) this.#voting.run(() => this.#vote(watched, topology));
    else if (loss === undefined && watched?.guard.isTrusted === true) this.#answerIfDue(watched, nowMs);
  }

  /** A machine that has outlasted the others runs no world. */
  #seesMost(topology: Topology): boolean {
    const [{ self, peers }, members] = [this.#o, membersOf(topology)];
    return members.filter((node) => node === self || peers.connected(node)).length >= majority(members.length);
  }

  #answerIfDue({ shelf }: WatchedShelf, nowMs: number): void {
    const period = Math.floor(nowMs / KNOCK_CHECK_MS);
    if (period === this.#answeredPeriod || !this.#o.leadsWorld()) return;
    this.#answeredPeriod = period;
    this.#answering.run(() => answerKnock(shelf.bucket));
  }

  /** The first proof needs no other machine's clock. The second also holds after a restart. */
  async #hasOutlived(owner: string): Promise<boolean> {
    const [ownedMs, restoredMs] = [this.#o.watched()?.guard.passedAtMs, restoreTimeOf(owner)];
    if (ownedMs !== undefined && this.#play.isUnbrokenSince(ownedMs)) return true;
    return restoredMs !== undefined && this.#play.hasPlayedSince(restoredMs);
  }

  async #vote(watched: WatchedShelf, topology: Topology): Promise<void> {
    const [{ shelf, guard, successor }, { requests, topologyLog }] = [watched, this.#o];
    if (successor !== undefined) {
      const isInPlay = await hasWorldOutlived(requests, membersOf(topology), successor);
      if (isInPlay !== undefined) await topologyLog.change((now) => withLoss(now, watched, isInPlay));
      return;
    }
    const most = await stateOfMost(requests, membersOf(topology), shelf.timeline);
    if (most.shelf === 'overtaken') await topologyLog.change((now) => withLoss(now, watched, most.isInPlay));
    if (most.shelf !== 'own') return;
    this.#o.vouched();
    guard.takeShelf();
  }

  /** A node that can't reach the bucket wouldn't notice a rival, so it vouches for nothing. */
  #shelfIn(timeline: string): ShelfState['shelf'] {
    const watched = this.#o.watched();
    if (watched?.shelf.timeline !== timeline) return 'unknown';
    if (watched.guard.isOvertaken) return 'overtaken';
    return watched.guard.isTrusted && watched.shipment.mayVouch() ? 'own' : 'unknown';
  }
}

function membersOf(topology: Topology): readonly NodeId[] {
  return worldGroupOf(topology)?.members.filter((node) => topology.lost?.includes(node) !== true) ?? [];
}

function hasRival({ successor, guard }: WatchedShelf): boolean {
  return successor !== undefined || guard.isOvertaken;
}

/** Not every node of a copy can notice that it is one. Another ID keeps them all out, also from later timelines. */
function withLoss(now: Topology, watched: WatchedShelf, isInPlay: boolean): Topology {
  const { shelf, backupId, guard } = watched;
  const { timeline } = now;
  // A node that was down may only have missed a new timeline.
  if (!backupId || !timeline || now.backupId !== backupId || timelineOf(now) !== shelf.timeline) return now;
  const lost = isInPlay ? 'in-play' : 'fenced';
  return { ...now, backupId: copiedId(backupId, guard.name), timeline: { ...timeline, lost } };
}
