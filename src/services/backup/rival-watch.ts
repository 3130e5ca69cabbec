// Decides what a node does when a related world has taken its bucket.
//
// `node-backup.ts` ticks it. A world is fenced if a restore has taken its bucket, or if it finds a copy while it starts.
// A world in play only loses its backup to a copy, because no operator has chosen that one.
// The topology keeps either verdict, so no restart changes it. A replaced realm may have lost the group that keeps the
// topology. So its nodes close at once, and tell each other.
import type { NodeId } from '../../base/id.ts';
import { majority } from '../../base/quorum.ts';
import type { Clock, Peers } from '../../runtime/ports.ts';
import type { TopologyLog } from '../changes/topology-log.ts';
import { nodesOfRealm, realmOfNode } from '../topology/realms.ts';
import { homeGroupOf, placementGroups, witnessesOf, worldGroupOf } from '../topology/sites.ts';
import type { GroupPlan, Topology } from '../topology/topology.ts';
import { copiedId } from './backup-id.ts';
import { BucketJob } from './bucket-job.ts';
import type { Shelf } from './format.ts';
import { answerKnocks, KNOCK_CHECK_MS } from './knock.ts';
import type { ShelfGuard } from './shelf-guard.ts';
import {
  serveReplaced,
  serveShelfState,
  type ShelfRequests,
  type ShelfState,
  stateOfMost,
  tellReplaced,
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
}

export interface RivalWatchOptions {
  readonly self: NodeId;
  readonly clock: Clock;
  readonly peers: Pick<Peers, 'connected'>;
  readonly requests: ShelfRequests;
  readonly topologyLog: Pick<TopologyLog, 'change'>;
  topology(): Topology;
  /** Returns the numbers of the groups and regions that the node leads. */
  led(): readonly number[];
  /** Returns `undefined` while the node has no shelf open. */
  watched(): WatchedShelf | undefined;
  /** Only this node's disk went back, so it may continue its shelf. */
  vouched(): void;
  /** `isReplaced` has become true. */
  closed(): void;
}

export class RivalWatch {
  readonly #o: RivalWatchOptions;
  readonly #voting = new BucketJob();
  readonly #answering = new BucketJob();
  /** A restored world has taken this bucket from this ID. */
  #replaced: string | undefined;
  /** Counts the periods of `KNOCK_CHECK_MS`. A late tick then doesn't delay the next check. */
  #answeredPeriod: number | undefined;
  #isInPlay = false;
  /** A long replay may precede the first tick, so the start counts from there. */
  #firstTickMs: number | undefined;
  /** The node last knew of a rival at this time. */
  #rivalMs: number | undefined;

  constructor(options: RivalWatchOptions) {
    this.#o = options;
    serveReplaced(options.requests, (timeline, from) => {
      if (options.topology().nodes.some(({ id, isGateway }) => id === from && !isGateway)) this.noteReplaced(timeline);
    });
    serveShelfState(options.requests, (name) => ({ shelf: this.#shelfIn(name), isInPlay: this.#isInPlay }));
  }

  /** Says whether the node knows that its world was replaced, although the topology doesn't say so yet. */
  get isReplaced(): boolean {
    return this.#replaced !== undefined && this.#replaced === claimOf(this.#o.topology());
  }

  /** Another world owns this timeline's bucket. A node that was down may only have missed a later timeline. */
  noteReplaced(timeline: string): void {
    const topology = this.#o.topology();
    if (this.isReplaced || timelineOf(topology) !== timeline || lossOfBucket(topology) !== undefined) return;
    this.#replaced = claimOf(topology);
    this.#o.closed();
  }

  /** Says whether the node has just started, and will soon know if its world was replaced. */
  get isChecking(): boolean {
    const [topology, watched] = [this.#o.topology(), this.#o.watched()];
    if (this.#isInPlay || timelineOf(topology) === undefined || lossOfBucket(topology) !== undefined) return false;
    if (this.isReplaced) return false;
    if (this.#firstTickMs === undefined) return true;
    if (watched === undefined || this.#o.clock.monotonicMs() >= this.#firstTickMs + CHECK_MS_MAX) return false;
    return watched.guard.isOvertaken || (!watched.guard.hasPassed && watched.shipment.trouble === undefined);
  }

  /** Call it at each moment, and also when the backup is off. */
  tick(): void {
    const [topology, watched, nowMs] = [this.#o.topology(), this.#o.watched(), this.#o.clock.monotonicMs()];
    const loss = lossOfBucket(topology);
    const isUndecided = loss === undefined && watched !== undefined && (this.isReplaced || watched.guard.isOvertaken);
    this.#firstTickMs ??= nowMs;
    if (isUndecided || isFenced(topology)) this.#rivalMs = nowMs;
    else if (topology.backup === undefined || loss === 'in-play' || watched?.guard.isTrusted) this.#isInPlay = true;
    else this.#isInPlay ||= nowMs >= (this.#rivalMs ?? this.#firstTickMs) + START_MS_MAX;
    if (isUndecided && this.isReplaced) this.#tellRealm(watched, topology);
    if (isUndecided) this.#voting.run(() => this.#vote(watched, topology));
    else if (loss === undefined && watched?.guard.isTrusted === true) this.#answerIfDue(watched, nowMs);
  }

  /** Gateways read no bucket. A node that restarts forgets the news, so each tick repeats it. */
  #tellRealm({ shelf }: WatchedShelf, topology: Topology): void {
    const { self, peers, requests } = this.#o;
    for (const { id } of nodesOfRealm(topology, realmOfNode(topology, self)))
      if (id !== self && peers.connected(id)) tellReplaced(requests, id, shelf.timeline);
  }

  #answerIfDue({ shelf }: WatchedShelf, nowMs: number): void {
    const period = Math.floor(nowMs / KNOCK_CHECK_MS);
    const sites = period === this.#answeredPeriod ? [] : this.#answeredSites();
    if (sites.length === 0) return;
    this.#answeredPeriod = period;
    this.#answering.run(() => answerKnocks(shelf.bucket, sites));
  }

  /** A site's other logs may serve players while its placement group has no majority. Their leaders answer then. */
  #answeredSites(): readonly GroupPlan[] {
    const [{ self, peers }, topology, led] = [this.#o, this.#o.topology(), this.#o.led()];
    const lacksMost = (group: GroupPlan): boolean =>
      witnessesOf(topology, group).filter((node) => node === self || peers.connected(node)).length <
      majority(group.members.length);
    const home = led.length > 0 ? homeGroupOf(topology, self) : undefined;
    return placementGroups(topology).filter((each) => led.includes(each.number) || (each === home && lacksMost(each)));
  }

  async #vote(watched: WatchedShelf, topology: Topology): Promise<void> {
    const [{ shelf, guard }, { requests, topologyLog }] = [watched, this.#o];
    if (this.isReplaced) return void (await topologyLog.change((now) => withLoss(now, watched, false)));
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

/** An accepted loss begins another timeline, and must not open a replaced world. */
function claimOf({ backup, backupId }: Topology): string {
  return JSON.stringify([backup?.to, backupId]);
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
