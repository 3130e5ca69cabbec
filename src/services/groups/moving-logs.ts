// Moves the log of a group to another home while its nodes run: the group closes, and opens again where its log is then.
//
// `held-groups.ts` has one for a node's groups. `host/repair/move-log` leads all members through the steps of `calls/operation`.
// While all are closed nothing can be committed, so what the longest log has is all there is. A member that ends meanwhile
// comes back as the topology says.
import { CorruptionError, invariant } from '../../base/errors.ts';
import type { NodeId } from '../../base/id.ts';
import { inBatches } from '../../base/in-batches.ts';
import type { Entry, Recovered } from '../../protocols/raft/messages.ts';
import type { OperatedGroup } from '../../runtime/group.ts';
import { encodeBatch, isSame } from '../../runtime/external-log.ts';
import { restOfLog } from '../../runtime/external-log-reader.ts';
import { pauseFor } from '../../runtime/in-pieces.ts';
import type { NodeMoment } from '../../runtime/log-markers.ts';
import type { Clock, CommandLog, EngineAnswer, LogHead } from '../../runtime/ports.ts';
import type { RaftGroup } from '../../runtime/raft-group.ts';
import type { GroupLoop } from '../../runtime/group-loop.ts';
import type { GroupAnswer } from '../../wire/peers/peer.ts';
import type { LogHome, LogStep, LogStepDone } from '../calls/operation.ts';
import type { ExternalLogGroups } from './external-log-groups.ts';
import type { Storage } from '../core/node-role.ts';
import { withMembersNamed } from './named-members.ts';
import { withPlacement } from '../topology/etcd-logs.ts';
import type { GroupPlan } from '../topology/topology.ts';

const POLL_MS = 10;
const SAVED_MS_MAX = 30_000;
/** An election of etcd takes two seconds at most, by its own defaults. */
const ETCD_MS_MAX = 5_000;
const AGAIN_MS = 50;
/** A marker comes every two seconds. Without one the log still moves, and the backup has a short gap. */
const MARKED_MS_MAX = 5_000;
/** Far below what etcd takes at once. */
const BATCH_BYTES_MAX: number = 512 * 1024;
/** Behind it is nothing, and all is before it. */
const END: number = Number.MAX_SAFE_INTEGER - 1;

class NotDone extends Error {}

export interface MovingLogsOptions {
  readonly clock: Clock;
  readonly storage: Storage;
  /** Returns a group's members as they are now. */
  readonly membersOf: (group: GroupPlan) => readonly NodeId[];
  readonly groupLoop: GroupLoop;
  readonly logged: ExternalLogGroups;
  readonly openLog: ((group: string, suffix?: string) => CommandLog) | undefined;
  /** Returns the node's moment while the world has a continuous backup. */
  readonly backedMoment: () => NodeMoment | undefined;
  /** Makes the group anew, out of what is saved and this. */
  readonly open: (plan: GroupPlan, home: LogHome, recovered?: ReadonlyMap<number, Recovered>) => OperatedGroup;
}

interface Seat {
  readonly plan: GroupPlan;
  /** The suffix of the keys in etcd at which the log is, or to which it moves. */
  suffix: string | undefined;
  home: LogHome;
  /** As it was closed, to be put back where nothing came of the move. */
  closed: RaftGroup | undefined;
  taken: ReadonlyMap<number, Recovered> | undefined;
}

export class MovingLogs {
  readonly #o: MovingLogsOptions;
  readonly #seats = new Map<string, Seat>();
  readonly #groups = new Map<number, OperatedGroup>();

  constructor(options: MovingLogsOptions) {
    this.#o = options;
  }

  /** By number: each as it is at the moment, so nobody may keep one. */
  get groups(): ReadonlyMap<number, OperatedGroup> {
    return this.#groups;
  }

  add(plan: GroupPlan): void {
    const home = plan.log ?? 'embedded';
    this.#groups.set(plan.number, this.#o.open(plan, home));
    this.#seats.set(plan.name, { plan, suffix: plan.logSuffix, home, closed: undefined, taken: undefined });
  }

  /** The node has left the group. */
  remove({ number, name }: Pick<GroupPlan, 'number' | 'name'>): void {
    this.#groups.delete(number);
    this.#seats.delete(name);
  }

  groupOf({ number }: GroupPlan): OperatedGroup {
    const group = this.#groups.get(number);
    invariant(group !== undefined, 'a node keeps its groups');
    return group;
  }

  async do({ group, step, from = 0, home, suffix }: LogStep): Promise<LogStepDone> {
    const seat = this.#seats.get(group);
    if (seat === undefined) return { saved: 0, last: 0, lastTerm: 0, fault: `it has no part in ${group}` };
    if (seat.home === 'embedded') seat.suffix = suffix;
    try {
      if (step === 'save') await this.#save(seat);
      else if (step === 'close') await this.#close(seat);
      else if (step === 'carry') await this.#carry(seat, from);
      else if (step === 'take') await this.#take(seat);
      else this.#open(seat, home ?? seat.home);
      return this.#standing(seat);
    } catch (cause) {
      if (!(cause instanceof NotDone || cause instanceof CorruptionError)) throw cause;
      return { ...this.#standing(seat), fault: cause.message };
    }
  }

  #standing(seat: Seat): LogStepDone {
    const { closed } = seat;
    const { last, snapshot: saved, term } = this.groupOf(seat.plan).status();
    return { saved, last, lastTerm: closed?.node.lastTerm ?? term };
  }

  async #save(seat: Seat): Promise<void> {
    const { clock, logged, groupLoop } = this.#o;
    const { home, plan } = seat;
    const group = this.groupOf(seat.plan);
    // Nobody shall wait for an engine that is away.
    const log = this.#logOf(seat);
    await this.#sure(() => log.read(END));
    const { applied } = group.status();
    const untilMs = clock.monotonicMs() + SAVED_MS_MAX;
    while (group.status().snapshot < applied) {
      if (clock.monotonicMs() > untilMs) throw new NotDone('its state could not be saved in time');
      if (home === 'etcd') logged.get(plan.number)?.save();
      else groupLoop.get(plan.number)?.save();
      await pauseFor(clock, POLL_MS);
    }
    await this.#awaitMarker(plan);
  }

  /** The backup has a closed group up to its last marker, and the reopened one from its checkpoint. They must overlap. */
  async #awaitMarker({ number }: GroupPlan): Promise<void> {
    const { backedMoment, clock, groupLoop, logged } = this.#o;
    const [moment, state] = [backedMoment(), (groupLoop.get(number) ?? logged.get(number))?.backedLog().state];
    if (moment === undefined || state === undefined) return;
    const [saved, untilMs] = [state.moment, clock.monotonicMs() + MARKED_MS_MAX];
    moment.wake?.();
    while (state.moment === saved && clock.monotonicMs() < untilMs) await pauseFor(clock, POLL_MS);
  }

  async #close(seat: Seat): Promise<void> {
    const { logged, groupLoop } = this.#o;
    const { home, plan } = seat;
    this.#groups.set(plan.number, closedGroup(this.groupOf(seat.plan)));
    seat.closed = groupLoop.get(plan.number);
    if (home === 'etcd') logged.remove(plan.number);
    else if (seat.closed !== undefined) await groupLoop.remove(seat.closed);
  }

  /** The head says last where the log ends, so that nobody leads before all of it is there. */
  async #carry(seat: Seat, from: number): Promise<void> {
    const [log, { closed }] = [this.#logOf(seat), seat];
    invariant(closed !== undefined, 'a log is carried when its group is closed');
    const { node } = closed;
    const begin = Math.max(from, node.base);
    const { head } = await this.#sure(() => log.read(END));
    await this.#sure(() => log.trim(END));
    const epoch = Math.max(node.term, head.epoch) + 1;
    let known = head;
    const all = node.entriesAfter(begin) ?? [];
    for (const entries of [[], ...batchesOf(all)]) {
      const next: LogHead = { epoch, leader: 0, last: entries.at(-1)?.index ?? begin };
      const batch = entries.length === 0 ? undefined : encodeBatch(entries);
      const before = known;
      known = await this.#sure(() => log.advance(before, next, batch));
      if (!isSame(known, next)) throw new NotDone('somebody else writes to its log in etcd');
    }
  }

  /** What a closed leader still sends may be in the journal of some members: nobody was told that it is done. */
  async #take(seat: Seat): Promise<void> {
    const { checkpoints, journal } = this.#o.storage;
    const { name, number } = seat.plan;
    const log = this.#logOf(seat);
    const saved = checkpoints.usable(name, { term: 0, index: 0 });
    if (saved === undefined) throw new NotDone('it has not saved its state');
    const { head, ...rest } = await restOfLog(saved.index, (after) => this.#sure(() => log.read(after)));
    const hardState = { term: head.epoch + 1, votedFor: undefined };
    const members = this.#o.membersOf(seat.plan);
    const { entries } = withMembersNamed({ ...rest, snapshot: saved }, { members }, hardState.term);
    const { state: _, ...mark } = saved;
    journal.stage(number, { hardState, reset: mark, entries });
    await new Promise<void>((resolve) => journal.flush(resolve));
    seat.taken = new Map([[number, { hardState, snapshot: mark, entries }]]);
  }

  #open(seat: Seat, home: LogHome): void {
    const { closed, plan, suffix, taken } = seat;
    const { journal } = this.#o.storage;
    [seat.home, seat.closed, seat.taken] = [home, undefined, undefined];
    if (home === 'embedded' && closed !== undefined) {
      this.#o.groupLoop.putBack(closed);
      this.#groups.set(plan.number, closed);
      return;
    }
    if (closed !== undefined) journal.release(plan.number);
    const placed = withPlacement(plan, { log: home, logSuffix: suffix });
    this.#groups.set(plan.number, this.#o.open(placed, home, taken));
  }

  async #sure<Value>(ask: () => Promise<EngineAnswer<Value>>): Promise<Value> {
    const { clock } = this.#o;
    for (const untilMs = clock.monotonicMs() + ETCD_MS_MAX; ;) {
      const answer = await ask();
      if (answer.kind === 'done') return answer.value;
      if (clock.monotonicMs() > untilMs) throw new NotDone(`etcd does not answer: ${answer.why}`);
      await pauseFor(clock, AGAIN_MS);
    }
  }

  #logOf({ plan, suffix }: Seat): CommandLog {
    const log = this.#o.openLog?.(plan.name, suffix);
    if (log === undefined) throw new NotDone('it knows no etcd');
    return log;
  }
}

/** Each of one term. */
function batchesOf(entries: readonly Entry[]): readonly (readonly Entry[])[] {
  const terms = Map.groupBy(entries, ({ term }) => term);
  return [...terms.values()].flatMap((each) =>
    inBatches(each, { bytesMax: BATCH_BYTES_MAX, bytesOf: ({ data }) => data.length }),
  );
}

const BUSY: GroupAnswer = { kind: 'unavailable', retryAfterMs: 50 };

/** Stands for a group while its log moves: it answers that it is busy, so callers ask again. */
function closedGroup(group: OperatedGroup): OperatedGroup {
  const refuse = (_: Uint8Array, answer: (answer: GroupAnswer) => void): void => answer(BUSY);
  return {
    name: group.name,
    propose: refuse,
    query: refuse,
    inspect: () => group.inspect(),
    ...(group.inspectInPieces && { inspectInPieces: group.inspectInPieces.bind(group) }),
    read: (request) => group.read(request),
    transfer: (to) => group.transfer(to),
    reconfigure: (voters) => group.reconfigure(voters),
    takeOver: (lost) => group.takeOver(lost),
    status: () => ({ ...group.status(), role: 'follower', leader: undefined, members: [] }),
  };
}
