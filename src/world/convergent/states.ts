// The states of all convergent features at one copy: calls change them here, updates of other copies join.
//
// `runtime/store-copy` owns one and writes each record down before anybody hears of what is in it. A command is
// decided once, by the copy that is asked; what travels and what is replayed is the update that came of it. So
// no rule of a feature ever runs again over what was decided, and a corrected rule needs no word in any log.
// Invariants: a call that is refused, or throws, has changed nothing; a session's command is decided once by
// this copy, and once by all that know the session.
import { ByteReader, ByteWriter } from '../../base/bytes.ts';
import { done, ForeignDataError, InvalidInputError, invariant } from '../../base/errors.ts';
import { playerId } from '../../base/id.ts';
import { hasTimeLimit, runQueryRule } from '../../base/query-runner.ts';
import { beginRun, duringCall, endRun, enterCall } from '../../base/running-rule.ts';
import { atOnce, type Slices } from '../../base/slices.ts';
import { withinBudget } from '../../base/step-budget.ts';
import { noteCall } from '../../base/rule-call.ts';
import { ownBytesMax } from '../../base/rule-memory.ts';
import { undoOutput } from '../../base/rule-output.ts';
import { encode } from '../../protocols/crdt/codec.ts';
import type { State } from '../../protocols/crdt/state.ts';
import { exactlyOnce, type SessionMachine, WIDE_LIMITS } from '../../protocols/sessions.ts';
import {
  type Applied,
  type AppliedEntry,
  type Notice,
  slicesOf,
  type StateMachine,
} from '../../protocols/state-machine.ts';
import {
  type CommandEnvelope,
  decodeCommand,
  decodeCommandHead,
  decodeQuery,
  type QueryEnvelope,
} from '../../wire/calls/command.ts';
import { callerOf } from '../../wire/calls/query-caller.ts';
import { deliverEvents, openEvent } from '../../wire/events/events.ts';
import { mustBeNotice } from '../../wire/peers/peer.ts';
import { ERASE_PLAYER, FIND_PERSONAL } from '../../wire/personal.ts';
import { EntryChance } from '../core/chance.ts';
import type { Fault } from '../core/entry-work.ts';
import { Faults } from '../core/faults.ts';
import type { Command, Surroundings } from '../core/feature.ts';
import {
  argsOf,
  mayAsk,
  mayCommand,
  readable,
  refusal,
  replyOf,
  sendable,
  thrownQueryReply,
  valueReply,
} from '../core/replies.ts';
import { type Attempt, barredBy, mutedBy, type SanctionList } from '../core/sanctions.ts';
import { longAnswerBytesMax, withoutValue } from '../core/long-answers.ts';
import { STORAGE_FULL, STORAGE_USED_UP } from '../core/share-service.ts';
import { MEMORY, PlayerShares, type Shortage, STORE_SHARE_BYTES } from '../tables/player-shares.ts';
import { LocalLimits } from '../core/step-limits.ts';
import { DecimalTarget, ERRANDS, TaskOutbox, TooManyTasks, UnfitTarget, UnlistedTarget } from './outbox-tasks.ts';
import type { ConvergentFeature, UpdateContext, UpdateEventContext } from './feature.ts';
import { FormerReplicaLimit } from './former-replica-limit.ts';
import { erasingHidden } from './hidden-erasure.ts';
import { type Holding, Holdings } from './holdings.ts';
import { featureAsked, isAboutPlayers, mergedReply } from './personal-rows.ts';
import { decodeRecord, encodeRecord, encodeUpdate, type StoreRecord } from './records.ts';
import type { SanctionsService } from '../core/player-status.ts';
import { tryCommand } from './command-trial.ts';
import { withServices } from '../core/engine-services.ts';

const FORMAT = 1;
/** Copies send each other a rule's changes in one message, which has at most 32 MiB. */
const CHANGE_BYTES_MAX = 16_000_000;
const DELIVER = 'events.deliver';
const NONE: Uint8Array = new Uint8Array(0);
/** A call that was decided here. What changed something has a record, and updates for the other copies. */
export interface Decided {
  readonly reply: Uint8Array;
  readonly notices: readonly Notice[];
  readonly changed: { readonly record: Uint8Array; readonly updates: readonly Uint8Array[] } | undefined;
}

export interface ConvergentStatesOptions {
  /** Those that the world has at first: see `become`. */
  readonly features: readonly ConvergentFeature[];
  readonly here: Surroundings;
  /** Hears of what a feature throws. */
  readonly failed: (fault: Fault) => void;
  readonly tasksMax?: number;
  /** Returns the stock feature that the world must list for an errand with this call, if it lacks one. */
  readonly unlisted?: (call: string) => string | undefined;
  /** Whether this command has a decimal among its arguments. It would read an errand's 15 as 0.15. */
  readonly takesDecimals?: (call: string) => boolean;
  /** Returns the code that features of this name have had, the newest first. Exports and erasures need it for removed ones. */
  readonly formerCode?: (name: string) => Iterable<ConvergentFeature>;
  /** Out of which commands draw chance. Each copy has its own: only one decides a command, and tells the others what changed. */
  readonly secret?: () => Uint8Array;
  /** Returns the worst shortage of memory at this node and the linked ones. */
  readonly shortage?: () => Shortage;
  /** Returns whether copies of the previous release may run beside this one. */
  readonly isUpgrading?: () => boolean;
  /** The sanctions that this node knows; `undefined` while there are none. */
  readonly sanctions?: (() => SanctionList | undefined) | undefined;
}

export class ConvergentStates implements StateMachine {
  readonly #o: ConvergentStatesOptions;
  readonly #sessions: SessionMachine;
  readonly #holdings: Holdings;
  readonly #formerLimit: FormerReplicaLimit;
  #faults = new Faults();
  #limits = new LocalLimits();
  readonly #shares = new PlayerShares(STORE_SHARE_BYTES);
  readonly #taskOutbox: TaskOutbox;
  #replica = 0;
  #isLevel = false;
  /** Once a feature has drawn. */
  #secret: Uint8Array | undefined;
  /** Of the command that is being decided. */
  #updates: Uint8Array[] = [];
  /** What was decided before, while it is replayed. */
  #replayed: Extract<StoreRecord, { kind: 'decided' }> | undefined;
  /** The store has no surroundings, so each context carries the sanctions itself. */
  readonly #served: object;

  constructor(options: ConvergentStatesOptions) {
    this.#o = options;
    this.#served = withServices({}, { sanctions: options.sanctions } satisfies SanctionsService);
    this.#taskOutbox = new TaskOutbox(options.tasksMax);
    this.#holdings = new Holdings(options.features);
    this.#formerLimit = new FormerReplicaLimit(this.#holdings, options.isUpgrading);
    this.#sessions = exactlyOnce(
      {
        apply: (entry) => this.#decide(entry),
        query: () => NONE,
        snapshot: () => wholeOf(atOnce(this.#saving())),
        slices: () => this.#saving(),
        restore: (snapshot) => this.#load(snapshot),
      },
      {
        head: (command) => readable(command, decodeCommandHead),
        refuse: (reason, { index }) => refusal(reason, index),
        limits: () => WIDE_LIMITS,
        hasShares: () => true,
        longAnswers: { bytesMax: () => longAnswerBytesMax(ownBytesMax(), this.#shortage), withoutValue },
      },
    );
  }

  /** The world has these features from now on, while this copy goes on. */
  become(features: readonly ConvergentFeature[]): void {
    this.#holdings.become(features);
    // The new code may have fixed the rules that threw or ran out of steps.
    this.#faults = new Faults();
    this.#limits = new LocalLimits();
  }

  /** Returns the features with their states, for reading only. */
  get parts(): readonly Holding[] {
    return [...this.#holdings.awake.values()];
  }

  /** Under which this copy changes states; 0 before the first life. */
  get replica(): number {
    return this.#replica;
  }

  /** How many replica numbers the state with the most has. */
  get replicaCount(): number {
    return this.#holdings.replicaCount;
  }

  /** Returns whether commands may be decided under this number. 0 stands for a new one. */
  hasRoomFor(replica: number): boolean {
    return this.#formerLimit.hasRoomFor(replica);
  }

  /** Whether it holds whatever it has ever acknowledged. */
  get isLevel(): boolean {
    return this.#isLevel;
  }

  decide(command: Uint8Array, entry: Omit<AppliedEntry, 'command'>): Decided {
    this.#updates = [];
    const { reply, notices } = this.#sessions.apply({ ...entry, command });
    const updates = this.#updates;
    if (updates.length === 0) return { reply, notices, changed: undefined };
    return { reply, notices, changed: { updates, record: encodeRecord({ kind: 'decided', command, reply, updates }) } };
  }

  query(request: Uint8Array, index: number, timeMs: number): Uint8Array {
    const query = readable(request, decodeQuery);
    if (query === undefined) return refusal('unreadable-command', index);
    if (isAboutPlayers(query.call)) return this.#personal(query, index, timeMs);
    const found = this.#find(query.call, 'queries');
    if (found === undefined) return refusal('unknown-call', index);
    const { part, call } = found;
    if (!mayAsk(call.by, query.player > 0)) return refusal('not-allowed', index);
    const args = argsOf(call.args, query.args);
    if (args instanceof InvalidInputError) return refusal('invalid-input', index, args.message);
    // What a query changes by mistake is changed nowhere.
    part.state.begin();
    // The log's number lets `status` name a hanging query as one of the store.
    beginRun(this.#o.here.number, 0, 0, 0);
    try {
      const context = {
        player: playerId(query.player),
        nowMs: timeMs,
        order: index,
        ...this.#served,
      };
      const caller = callerOf(query);
      enterCall(caller.call, caller.player, 0);
      noteCall(query.call, query.player, args, call.args);
      const decision = this.#run(caller, timeMs, () => runQueryRule(caller, () => call.read(part.view, args, context)));
      return replyOf(found, decision, index);
    } catch (cause) {
      this.#o.failed({ log: this.#o.here.name, at: callerOf(query).call, cause });
      return thrownQueryReply(cause, index);
    } finally {
      endRun();
      part.state.rollback();
    }
  }

  /**
   * Joins what another copy told; false when all of it was known. Throws `InvalidInputError` for what no copy
   * tells honestly, and nothing is changed then. `nowMs`: the wall clock, unless it is one's own disk that tells.
   */
  take(update: Uint8Array, nowMs?: number): boolean {
    return this.#holdings.take(update, nowMs);
  }

  /** The same, and yields between two slices of work. Only the last slice changes the state. */
  takeInSlices(update: Uint8Array, nowMs: number): Generator<undefined, boolean> {
    return this.#formerLimit.guard(update, this.#holdings.takeInSlices(update, nowMs));
  }

  recordOf(update: Uint8Array): Uint8Array {
    return encodeRecord({ kind: 'taken', update });
  }

  /** The feature that a query asks; empty where there is none. */
  partOf(request: Uint8Array): string {
    const query = readable(request, decodeQuery);
    if (query !== undefined && isAboutPlayers(query.call)) return featureAsked(query);
    const call = query?.call ?? '';
    return call.slice(0, Math.max(0, call.lastIndexOf('.')));
  }

  /** All that this copy has seen of a feature, or of all: others compare it with what they have. */
  seen(only?: string): Uint8Array {
    return this.#holdings.seen(only);
  }

  /** The updates that a copy lacks which has seen no more; throws `InvalidInputError` for what `seen` did not make. */
  since(seen: Uint8Array): readonly Uint8Array[] {
    return this.#holdings.since(seen);
  }

  /** The same updates, with `undefined` between two slices of work. It throws at once, or never. */
  sinceInSlices(seen: Uint8Array): Generator<Uint8Array | undefined, void> {
    return this.#holdings.sinceInSlices(seen);
  }

  /** Whether `since` would walk a large state. */
  isFarBehind(seen: Uint8Array): boolean {
    return this.#holdings.isFarBehind(seen);
  }

  /** Records that make of new states what these are, but for sessions. */
  *records(): Generator<Uint8Array, void> {
    yield encodeRecord({ kind: 'life', replica: this.#replica });
    for (const update of this.#holdings.updates()) yield this.recordOf(update);
  }

  /** What was seen of the features that another copy names. */
  seenLike(seen: Uint8Array): Uint8Array {
    return this.#holdings.seenLike(seen);
  }

  /** Whether a copy that has seen so much has all that is here, of the features that it names. */
  isAllIn(seen: Uint8Array): boolean {
    return this.#holdings.isAllIn(seen);
  }

  /** What another copy remembers of a session. */
  remembered(session: number): Uint8Array {
    return this.#sessions.remembered(session) ?? NONE;
  }

  /** Returns the answer to a command that was decided here, as other copies learn it. */
  answerTo(command: Uint8Array): Uint8Array | undefined {
    return this.#sessions.rememberedAnswer(decodeCommandHead(command));
  }

  /** Returns the answers that this copy doesn't know. Throws `InvalidInputError` for bytes that are no answer. */
  unknownAnswers(answers: readonly Uint8Array[], timeMs: number): readonly Uint8Array[] {
    return answers.filter((answer) => this.#sessions.lacks(answer, timeMs));
  }

  /** Does anew what a record says; throws as `restore` does. */
  apply({ index, timeMs, command: bytes }: AppliedEntry): Applied {
    const record = decodeRecord(bytes);
    switch (record.kind) {
      case 'decided':
        this.#replayed = record;
        this.#sessions.apply({ index, timeMs, command: record.command });
        this.#replayed = undefined;
        break;
      case 'taken':
        this.take(record.update);
        break;
      case 'session':
        this.#sessions.learn(record.session);
        break;
      case 'answers':
        // A copy that gets no commands must forget ended sessions, too.
        this.#sessions.expire(timeMs);
        for (const answer of record.answers) this.#sessions.learn(answer);
        break;
      case 'life':
        this.#replica = record.replica;
        break;
      case 'level':
        this.#isLevel = record.isLevel;
    }
    return { reply: NONE, notices: [] };
  }

  /** Does what a record of another kind than a command's says; returns its bytes. */
  did(record: Exclude<StoreRecord, { kind: 'decided' }>, timeMs: number = 0): Uint8Array {
    const command = encodeRecord(record);
    this.apply({ index: 0, timeMs, command });
    return command;
  }

  snapshot(): Uint8Array {
    return this.#sessions.snapshot();
  }

  slices(): Slices {
    return slicesOf(this.#sessions);
  }

  restore(snapshot: Uint8Array): void {
    this.#sessions.restore(snapshot);
  }

  #personal(query: QueryEnvelope, order: number, nowMs: number): Uint8Array {
    try {
      return mergedReply(query, this.#holdings.withRetired(this.#formerCode), { order, nowMs });
    } catch (cause) {
      this.#o.failed({ log: this.#o.here.name, at: `${featureAsked(query)}.${FIND_PERSONAL}`, cause });
      return refusal('faulty-call', order);
    }
  }

  get #formerCode(): (name: string) => Iterable<ConvergentFeature> {
    return this.#o.formerCode ?? (() => []);
  }

  get #shortage(): Shortage {
    return this.#o.shortage?.() ?? MEMORY.enough;
  }

  #settleShares(nowMs: number): void {
    this.#shares.settle(nowMs);
    this.#shares.setShortage(this.#shortage, nowMs);
  }

  #decide({ index, timeMs, command: bytes }: AppliedEntry): Applied {
    if (this.#replayed !== undefined) {
      for (const update of this.#replayed.updates) this.take(update);
      return { reply: this.#replayed.reply.slice(), notices: [] };
    }
    this.#faults.expire(timeMs);
    this.#settleShares(timeMs);
    const refused = (...reason: Parameters<typeof refusal>): Applied => ({ reply: refusal(...reason), notices: [] });
    const command = readable(bytes, decodeCommand);
    if (command === undefined) return refused('unreadable-command', index);
    if (command.call === DELIVER) return this.#deliver(command, { index, timeMs });
    const found = this.#find(command.call, 'commands');
    if (found === undefined) return refused('unknown-call', index);
    if (!mayCommand(found.call.by, command)) return refused('not-allowed', index);
    if (this.#faults.isTooOften(command, timeMs)) return refused('faulty-call', index);
    const args = argsOf(found.call.args, command.args);
    if (args instanceof InvalidInputError) return refused('invalid-input', index, args.message);
    const { part, call } = found;
    const barred = this.#barredBy(found, { ...command, nowMs: timeMs }, args);
    if (barred !== undefined) return refused(barred.reason, index, barred.detail);
    const notices: Notice[] = [];
    const hasTrial = hasTimeLimit(command);
    const apply = (): ReturnType<Command['apply']> => {
      // A trial may have left pushes, or changed the arguments.
      notices.length = 0;
      noteCall(command.call, command.player, args, call.args);
      return call.apply(part.view, hasTrial ? argsOf(call.args, command.args) : args, {
        ...this.#contextOf({ index, timeMs }, notices, false),
        player: playerId(command.player),
        ...this.#served,
      });
    };
    try {
      if (hasTrial) this.#run(command, timeMs, () => tryCommand(command, apply));
      const reply = this.#change(part, () => {
        const own = this.#run(command, timeMs, apply);
        const grown = own.kind === 'done' ? part.state.changeSize.grownBytes : 0;
        const taken = { player: command.player, bytes: grown, places: 0 };
        const { isFull, storage } = this.#shares.spent;
        if (taken.bytes > 0 && command.player > 0 && (isFull || storage.has(command.player))) {
          notices.length = 0;
          return { isDone: false, value: replyOf(found, isFull ? STORAGE_FULL : STORAGE_USED_UP, index) };
        }
        const value = sendable(replyOf(found, own, index));
        if (taken.bytes !== 0) this.#shares.charge(taken, timeMs);
        return { isDone: own.kind === 'done', value };
      });
      return { reply, notices };
    } catch (cause) {
      if (cause instanceof TooManyTasks) {
        undoOutput(0);
        return { ...refused('too-many-outstanding', index), isUndone: true };
      }
      this.#faults.callFailed(command, timeMs);
      this.#o.failed({ log: this.#o.here.name, at: command.call, cause });
      return refused('faulty-call', index, cause instanceof UnfitTarget ? cause.message : undefined);
    }
  }

  #run<Result>({ call, player }: Pick<QueryEnvelope, 'call' | 'player'>, nowMs: number, run: () => Result): Result {
    return this.#limits.during(
      nowMs,
      () => duringCall(call, player, () => withinBudget(call, run)),
      () => player,
    );
  }

  /** Why the player may not make the call now. */
  #barredBy(
    { call }: LocatedCall<Command>,
    asked: Omit<Attempt, 'forBanned'>,
    args: unknown,
  ): ReturnType<typeof barredBy> {
    const list = asked.player > 0 ? this.#o.sanctions?.() : undefined;
    if (list === undefined) return undefined;
    const isExempt = call.forMuted === true || call.forBanned === true;
    return (
      barredBy(list, { ...asked, forBanned: call.forBanned }) ??
      mutedBy(list, asked, { schema: call.args, args, isExempt })
    );
  }

  /** What logs emitted. It is taken again if a copy that had taken it is gone, and never refused. */
  #deliver(command: CommandEnvelope, at: Omit<AppliedEntry, 'command'>): Applied {
    if (!mayCommand('service', command)) return { reply: refusal('not-allowed', at.index), notices: [] };
    const batch = argsOf(deliverEvents.args, command.args);
    if (batch instanceof InvalidInputError) {
      return { reply: refusal('invalid-input', at.index, batch.message), notices: [] };
    }
    const notices: Notice[] = [];
    const context = { ...this.#contextOf(at, notices, true), origin: batch.origin };
    for (const { body, number } of batch.events) this.#takeEvent(body, eventId(batch.origin, number), context);
    const upTo = batch.events.at(-1)?.number ?? 0;
    return { reply: valueReply(deliverEvents.value, done({ upTo }), at.index), notices };
  }

  #takeEvent(body: Uint8Array, id: number, context: UpdateEventContext): void {
    const name = readable(body, openEvent)?.name;
    if (name === undefined) return;
    for (const part of this.#holdings.awake.values()) {
      const taker = part.feature.events?.find(({ event }) => event.name === name);
      if (taker === undefined) continue;
      try {
        this.#change(part, () => {
          // Each reads it from its beginning.
          const take = (): unknown => {
            const value = taker.event.args.decode(openEvent(body).args);
            noteCall(name, 0, value, taker.event.args);
            return taker.take(part.view, value, context);
          };
          // A handler keeps the whole budget, because nobody repeats an event that it has missed.
          duringCall(`${part.feature.name} on ${name}`, 0, () => withinBudget(name, take), id);
          return { isDone: true, value: undefined };
        });
      } catch (cause) {
        this.#o.failed({ log: this.#o.here.name, at: name, cause });
      }
    }
  }

  /** All changes of one call are one record, outbox tasks included; nothing is left of one that is refused, or throws. */
  #change<Value>(part: Holding, work: () => { readonly isDone: boolean; readonly value: Value }): Value {
    const parts = [part, this.#errands].filter((each, place, all) => all.indexOf(each) === place);
    for (const { state } of parts) state.begin();
    let isDone = false;
    try {
      const result = work();
      if (result.isDone && part.state.changeSize.writtenBytes > CHANGE_BYTES_MAX)
        throw new InvalidInputError(
          `one rule can write ${CHANGE_BYTES_MAX / 1e6} MB to the CRDT store: write the rest in later calls`,
        );
      ({ isDone } = result);
      return result.value;
    } finally {
      for (const each of parts) {
        if (isDone) this.#changed(each, each.state.commit());
        else each.state.rollback();
      }
    }
  }

  #changed({ feature, recent }: Holding, delta: State): void {
    if (delta.isEmpty) return;
    const bytes = encode(delta);
    recent.add(delta, bytes.length);
    this.#updates.push(encodeUpdate({ feature: feature.name, delta: bytes }));
  }

  get #errands(): Holding {
    const part = this.#holdings.awake.get(ERRANDS);
    invariant(part !== undefined, 'every copy holds errands');
    return part;
  }

  #contextOf(
    { index: order, timeMs: nowMs }: Omit<AppliedEntry, 'command'>,
    notices: Notice[],
    mustFit: boolean,
  ): Omit<UpdateContext, 'player'> {
    const by = { order, replica: this.#replica };
    // Asked for at the first draw.
    const secretOf = (): Uint8Array | undefined => (this.#secret ??= this.#o.secret?.());
    const entry = {
      index: order,
      timeMs: nowMs,
      get secret() {
        return secretOf();
      },
    };
    // All handlers of a batch of events share this context, and its order.
    let [number, keys] = [0, 0];
    return {
      ...by,
      nowMs,
      here: this.#o.here,
      chance: new EntryChance(entry, ''),
      tell: (to, push, value) => {
        const notice = { player: to, push, value };
        mustBeNotice(notice);
        notices.push(notice);
      },
      tellRegion: () => {},
      emit: () => false,
      nextKey: () => `${by.replica} ${order} ${nowMs} ${keys++}`,
      errand: (call, args) => {
        // An event can't be refused, so its errand waits for the feature.
        const unlisted = mustFit ? undefined : this.#o.unlisted?.(call.name);
        if (unlisted !== undefined) throw new UnlistedTarget(unlisted);
        if (this.#o.takesDecimals?.(call.name)) throw new DecimalTarget(call.name);
        const all = this.#errands.view as Parameters<TaskOutbox['add']>[0];
        this.#taskOutbox.add(all, call, { args, number: number++, context: by, mustFit });
      },
    };
  }

  #find<Kind extends 'commands' | 'queries'>(
    name: string,
    kind: Kind,
  ): LocatedCall<ConvergentFeature[Kind][string]> | undefined {
    const dot = name.lastIndexOf('.');
    const [feature, word] = [name.slice(0, dot), name.slice(dot + 1)];
    const retired = word === ERASE_PLAYER ? this.#holdings.retired(feature, this.#formerCode) : undefined;
    const part = retired ?? this.#holdings.awake.get(feature);
    const calls = part?.feature[kind];
    if (part === undefined || calls === undefined || !Object.hasOwn(calls, word)) return undefined;
    const call = word === ERASE_PLAYER ? erasingHidden(part, this.#formerCode) : calls[word];
    return { part, call: call as ConvergentFeature[Kind][string] };
  }

  *#saving(): Slices {
    const head = new ByteWriter()
      .u8(FORMAT)
      .varint(this.#replica)
      .u8(this.#isLevel ? 1 : 0)
      .finish();
    return [head, ...(yield* this.#holdings.saving())];
  }

  #load(snapshot: Uint8Array): void {
    const reader = new ByteReader(snapshot);
    const format = reader.u8();
    if (format !== FORMAT) throw new ForeignDataError(`convergent features are saved in format ${format}`);
    this.#replica = reader.varint();
    this.#isLevel = reader.u8() === 1;
    this.#holdings.load(reader);
    reader.end();
  }
}

interface LocatedCall<Call> {
  readonly part: Holding;
  readonly call: Call;
}

/** A skip names one event by this number, so that the handler still gets all others. */
function eventId(origin: number, number: number): number {
  return origin * 2 ** 32 + (number % 2 ** 32);
}

function wholeOf(parts: readonly Uint8Array[]): Uint8Array {
  const writer = new ByteWriter();
  for (const part of parts) writer.raw(part);
  return writer.finish();
}
