// Turns the calls, events and timers of a shard into jobs, and ends each entry with the work of `$homes`.
//
// `home-division.ts` and the features call it. docs/internals/homes.md explains the protocol.
import { type Decision, done, InvalidInputError, rejected, invariant } from '../../base/errors.ts';
import { type CommandEnvelope, encodeReply, type QueryEnvelope } from '../../wire/calls/command.ts';
import { RELEASE_GOODS } from '../../wire/economy/held-goods.ts';
import type { Work } from '../../wire/economy/home-letters.ts';
import { ACCEPT_LOSS, HOMES, type RoutedEvent, SHARD_AWAY } from '../../wire/economy/homes.ts';
import { RESTRICTIONS } from '../../wire/economy/restriction-calls.ts';
import { LATER } from '../../wire/economy/journeys.ts';
import { type Request, requested } from '../../wire/events/requests.ts';
import { mayBeSkipped } from '../core/duties.ts';
import { readEvent } from '../core/events.ts';
import type { Command, Feature } from '../core/feature.ts';
import type { NestedCommand } from '../core/nested-context.ts';
import { isRevised } from '../core/revision.ts';
import type { LocatedCall, Step } from '../core/rollback-scope.ts';
import { numbersLostAt, REWOUND } from '../rewinds/lost-numbers.ts';
import { finish } from './answers.ts';
import { runsAtHome } from './home-features.ts';
import type { DueTimer, HomeHooks, HomeTraffic, TakenEvent } from '../division/home-hooks.ts';
import { firstDue } from './home-state.ts';
import { isHookWaiting, pursueHook, runHook } from './hooks-with-slots.ts';
import { readLetters } from './inbox.ts';
import { settlePledged } from './pledges.ts';
import { settlePledges } from './shown-slots.ts';
import { dueOwners } from './slots.ts';
import { JOBS_MAX, type Outcome, pursue, resume } from './jobs.ts';
import { announceRules, AWAY_MS } from './letters.ts';
import { isCall, newJob, OWNED_TIMERS } from './lines.ts';
import { borrow, move, seek, settleLoans } from './loans.ts';
import { isAtHome, keepForEvents } from './kept-slots.ts';
import { readGuarded } from './queries.ts';
import type { Shard } from './shard.ts';
import type { SlotWatch } from './slot-watch.ts';
import { isDoomed, NO_REPLY, Try, tryJob } from './tries.ts';
import { trafficOf } from './books.ts';
import { searchOverdue } from './losses.ts';
import { sweepSlots } from './sweeps.ts';
import { blankErased } from './edits.ts';
import { forgetSeeds, withKeptSeed } from './draws.ts';
import { residentsOf } from './residents.ts';
import type { Residents } from '../partitions/slot-part.ts';
import { gathers, noteOrder } from './kept-bags.ts';
import { orderLine } from './order-lines.ts';
import { realmsIn } from '../realms/realms-feature.ts';

/** Features with owned rows run no further timers while this many wait for slots. */
const OWNED_TIMERS_MAX = 1_024;

type NewWork = Pick<Work, 'kind' | 'rule' | 'feature'> & Partial<Work>;

export class HomeLog implements HomeHooks {
  readonly shard: Shard;
  readonly guard: SlotWatch;
  /** Counts the entry's work, so that each gets its own seed. */
  #begun = 0;
  /** Holds the serial number of the routed event under way. */
  #serial = 0;

  constructor(shard: Shard) {
    this.shard = shard;
    this.guard = shard.watch;
  }

  /** Names the rule that is being tried. */
  get tried(): string | undefined {
    const { needs } = this.guard;
    return needs instanceof Try ? needs.job.work.rule : undefined;
  }

  get isLacking(): boolean {
    const { needs } = this.guard;
    return needs !== undefined && isDoomed(this.shard, needs);
  }

  get usesSlots(): boolean {
    return (this.guard.needs?.players.size ?? 0) > 0;
  }

  get lostIds(): number {
    const { atMs } = this.shard.state.loss.get();
    return atMs > 0 && isRevised(this.shard.here, 'skipped-ids') ? numbersLostAt(atMs) : 0;
  }

  get placesOfSlots(): HomeHooks['placesOfSlots'] {
    const { state, ledger } = this.shard;
    return new Map(Object.entries({ [HOMES]: state.undoLog, $directory: ledger.undoLog }));
  }

  /** Returns `false` while too much work waits. The log then takes only the events of other shards. */
  takesFrom(origin: number): boolean {
    return this.shard.state.jobs.size < JOBS_MAX / 2 || this.isShard(origin);
  }

  isShard(log: number): boolean {
    return this.shard.state.peers.has(log);
  }

  peers(): readonly number[] {
    return Array.from(this.shard.state.peers, ({ log }) => log);
  }

  jobsFrom(origins: ReadonlySet<number>, feature: string): readonly number[] {
    const jobs = Iterator.from(this.shard.state.jobs);
    return [...jobs.filter(({ work }) => work.feature === feature && origins.has(work.origin)).map(({ id }) => id)];
  }

  begin(step: Step): void {
    this.guard.reset();
    this.shard.step = step;
    this.shard.effort = 0;
    this.shard.guest = 0;
    this.shard.shown.clear();
    this.shard.hasSentSlot = false;
    this.shard.hearsOfRewind = step.command?.call === REWOUND || step.command?.call === ACCEPT_LOSS.name;
    this.#begun = 0;
    this.#serial = 0;
  }

  watches(feature: string): boolean {
    return this.shard.guarded(feature) !== undefined;
  }

  read(query: QueryEnvelope, read: () => Uint8Array, index: number, timeMs: number): Uint8Array {
    this.guard.reset();
    return readGuarded(this.shard, query, read, { order: index, nowMs: timeMs });
  }

  /** Returns whether the entry's own command becomes a job. */
  takesOver({ part: { feature }, call }: LocatedCall<Command>): boolean {
    return feature.name === HOMES ? call.by === 'player' : this.watches(feature.name);
  }

  /** Decides the entry's own command, or says that the answer comes later. */
  answer(asked: LocatedCall<Command>, command: CommandEnvelope): Uint8Array {
    if (command.call === RELEASE_GOODS) return this.#answerOrUndo(asked, command);
    const outcome = this.#submit(this.#callWork('call', command));
    return outcome?.result === 'decided'
      ? outcome.reply
      : encodeReply({ ...rejected(LATER, HOMES), order: this.shard.step.index });
  }

  carry(command: NestedCommand): Decision<Uint8Array, typeof LATER> {
    const outcome = this.#submit(this.#callWork('carried', command));
    return outcome?.result === 'decided' ? done(outcome.reply) : rejected(LATER, HOMES);
  }

  takeRouted({ serial, taker, body }: RoutedEvent, origin: number): void {
    const { events, means } = this.shard;
    this.#serial = serial;
    events.feature.takeAgain(events.state, { taker, body, origin }, means.context());
    this.#serial = 0;
  }

  /** Runs an event's handler. Returns `undefined` if the event waits, or runs in another shard. */
  take<Result>({ feature, taker, origin, body }: TakenEvent, run: () => Result): Result | undefined {
    // Only the hub has the state of a feature that the guard doesn't watch.
    const isForHub = this.#serial > 0 && !this.shard.isHub;
    if (this.guard.needs !== undefined || !(isForHub || this.watches(feature))) return run();
    if (this.guard.isKeeper && gathers(this.shard, { feature, taker, origin, body })) return undefined;
    const rule = `${feature} on ${taker.event.name}`;
    const work = this.#work({
      kind: 'event',
      rule,
      feature,
      body,
      origin,
      serial: this.#serial,
      ...ownerOf(taker, body),
    });
    let result: Result | undefined;
    const outcome = this.#submit(work, () => void (result = run()));
    // The refusal has kept the event. The exception of the undone try would keep it again, and a retry would run it twice.
    if (outcome?.isRefused === true && isRevised(this.shard.here, 'events-kept-once')) return undefined;
    return outcome?.result === 'decided' ? result : undefined;
  }

  replies(reply: Uint8Array): void {
    (this.guard.needs as Try).reply = reply;
  }

  handles(call: string, player: number): boolean {
    if (this.guard.needs !== undefined) return false;
    const origin = realmsIn(this.shard.here).length > 0 ? this.shard.number : 0;
    this.#submit(this.#work({ kind: 'handler', rule: call, feature: featureOf(call), player, origin }));
    return true;
  }

  runsTimer({ row, ...timer }: DueTimer, run: () => void): boolean {
    // The `advance` of a changed copy of the feature is being tried as a whole.
    if (this.guard.needs !== undefined) {
      run();
      return true;
    }
    const asOwner = (): void => void (this.guard.touches(timer.player) || run());
    const work = withKeptSeed(this.shard, this.#work({ kind: 'timer', ...timer }));
    return this.#submit(work, timer.player > 0 ? asOwner : run, row)?.result === 'decided';
  }

  /** Runs a feature's `advance` or `after`, unless it waits for slots. */
  runHook(feature: Feature, hook: 'advance' | 'after', run: (nowMs: number) => void): void {
    const { shard } = this;
    const { name } = feature;
    const part = shard.guarded(name);
    if (part === undefined) return run(shard.nowMs);
    if (hook === 'advance' && runsAtHome(feature)) return this.isPaused(feature) ? undefined : run(shard.nowMs);
    // While shards compare, a hook becomes a job without a try. Only some copies would make one for an idle feature.
    if (shard.isComparing && mayBeSkipped(part, shard.nowMs)) return;
    const rule = `${name}.${hook}`;
    // Only some copies visit an idle feature, so a hook must not change the seeds of other work.
    const seed = `${rule} ${shard.step.index} ${shard.nowMs}`;
    if (shard.isHub) runHook(shard, this.#work({ kind: 'hook', rule, feature: name, seed }), run);
  }

  isPaused(feature: Feature): boolean {
    const { shard } = this;
    const { name, timers, slots } = feature;
    const owns = slots !== undefined && slots.owned.length > 0 && timers !== undefined;
    if (owns && shard.state.jobs.count('timerOf', OWNED_TIMERS) >= OWNED_TIMERS_MAX) return true;
    if (!shard.isHub) return shard.guarded(name) !== undefined && !runsAtHome(feature);
    if (shard.state.jobs.size === 0) return false;
    const isFull = timers !== undefined && shard.state.jobs.count('timerOf', name) >= timers.waitingMax;
    return isFull || isHookWaiting(shard, `${name}.advance`);
  }

  get hasLateWork(): boolean {
    return this.shard.state.jobs.count('isLate', true) > 0;
  }

  hasHoldings(player: number): boolean {
    const { shard } = this;
    return shard.has(player) ? shard.shards.hasHoldings(player) : shard.isHub && !shard.state.unopened.has(player);
  }

  homeOf(player: number): number {
    return this.shard.homeOf(player);
  }

  isDrained(log: number): boolean {
    return this.shard.state.sweep.get().drains.some((drain) => drain.log === log);
  }

  traffic(nowMs: number): HomeTraffic {
    return trafficOf(this.shard, nowMs);
  }

  seek(player: number): number | undefined {
    return seek(this.shard, player);
  }

  residents(): Residents {
    const { caller } = this.guard;
    if (caller > 0 && this.shard.isResident(caller)) return residentsOf(this.shard);
    throw new InvalidInputError(
      "a rule with perRealm runs only in its player's realm, so only that player can call it",
    );
  }

  tryLater(): void {
    this.guard.needs?.absent.add(this.guard.caller);
  }

  move(player: number, to: number): void {
    move(this.shard, player, to);
  }

  keepForEvents(player: number): void {
    keepForEvents(this.shard, player);
  }

  get isEventAtHome(): boolean {
    const { needs } = this.guard;
    return needs instanceof Try && isAtHome(needs.job.work);
  }

  /** Runs bookkeeping about a player if their slot is here. It never makes a rule need the slot. */
  ifHere(player: number, run: () => void): void {
    if (this.shard.has(player) && !this.shard.hasStaked(player, RESTRICTIONS)) this.guard.during(undefined, 0, run);
  }

  /** Reads the letters that have arrived, runs the jobs that may go on, and sends slots away. */
  finish(): void {
    const { shard } = this;
    invariant(this.guard.needs === undefined, 'no rule is under way at the end of an entry');
    announceRules(shard);
    const changed = shard.means.changed();
    readLetters(shard);
    if (shard.effort > 0) this.#runArrivedTimers();
    // Each stage has its own share of the entry, so that a flood of letters starves neither jobs nor loans.
    shard.effort = 0;
    for (let job; (job = firstDue(shard.state.jobs, shard.nowMs)) && shard.canDecide && shard.takesStep();) {
      // A session can't take a late answer in the entry of the command itself.
      if (job.index === shard.step.index && job.sender === 0 && isCall(job.work)) break;
      const outcome = job.work.kind === 'hook' ? void pursueHook(shard, job) : resume(shard, job);
      if (outcome !== undefined) finish(shard, job, outcome);
    }
    shard.effort = 0;
    invariant(shard.guest === 0, "a guest's slot leaves in the entry that has brought it");
    sweepSlots(shard);
    settlePledged(shard);
    settleLoans(shard);
    settlePledges(shard);
    forgetSeeds(shard);
    searchOverdue(shard);
    blankErased(shard, shard.means.changed() > changed);
  }

  #runArrivedTimers(): void {
    const { means, here } = this.shard;
    for (const { feature, state } of dueOwners(this.shard)) {
      const [context, moved] = [means.context(), means.moved()];
      if (runsAtHome(feature))
        this.runHook(feature, 'advance', (nowMs) => feature.advance(state, nowMs, context.tell, here, context));
      means.collectDebts(moved);
      means.timePassed();
    }
  }

  #submit(work: Work, run?: () => void, row: string | null = null): Outcome | undefined {
    const made = newJob(this.shard, work, row);
    const owners = this.guard.isKeeper ? noteOrder(this.shard, work, this.shard.number) : undefined;
    const job = owners === undefined ? made : { ...made, line: orderLine(owners) };
    const outcome = pursue(this.shard, job, run);
    if (outcome !== undefined) finish(this.shard, job, outcome);
    return outcome;
  }

  /** Only its own entry can run this command. So the hub gathers for it, and the operator asks again. */
  #answerOrUndo(asked: LocatedCall<Command>, command: CommandEnvelope): Uint8Array {
    const { shard } = this;
    const decide = (): Uint8Array => shard.means.answer(command, asked);
    if (!shard.isHub) return decide();
    let reply = NO_REPLY;
    const tried = tryJob(shard, newJob(shard, this.#callWork('call', command)), { run: () => void (reply = decide()) });
    if (tried.isKept) return reply;
    const overdue = [...tried.players].filter((player) => !borrow(shard, player, AWAY_MS));
    if (overdue.length > 0) return encodeReply({ ...rejected(SHARD_AWAY), order: shard.step.index });
    shard.means.undo();
    return reply;
  }

  /** A command without a session is known by the number of its entry. */
  #callWork(kind: Work['kind'], { call, player, args, session, number }: NestedCommand): Work {
    const work = { kind, rule: call, feature: featureOf(call), player, body: args, session };
    if (session === 0) return this.#work({ ...work, number: this.shard.step.index });
    return this.#work({ ...work, number, seed: `call ${session} ${number}` });
  }

  #work({
    kind,
    rule,
    feature,
    player = 0,
    body = NO_REPLY,
    session = 0,
    number = 0,
    origin = 0,
    serial = 0,
    seed,
  }: NewWork): Work {
    const { step, rules, number: log } = this.shard;
    const name = seed ?? `${log} ${step.index} ${step.timeMs} ${this.#begun++}`;
    return {
      kind,
      rule,
      feature,
      player,
      body,
      session,
      number,
      origin,
      serial,
      seed: name,
      secret: step.secret ?? null,
      rules,
    };
  }
}

function featureOf(call: string): string {
  return call.slice(0, Math.max(0, call.indexOf('.')));
}

/** Returns the fields of a request, or the players of an event that has an owner or keeps a slot. */
function ownerOf(taker: TakenEvent['taker'], body: Uint8Array): Partial<Work> {
  const isRequest = taker.event.name === requested.name;
  const read = isRequest || taker.ownerOf || taker.keptFor ? readEvent(body, () => taker.event) : undefined;
  if (read?.kind !== 'read') return {};
  if (!isRequest) return { player: taker.ownerOf?.(read.args) ?? 0, number: taker.keptFor?.(read.args) ?? 0 };
  const { call: rule, player, session, number } = read.args as Request;
  return { kind: 'request', rule, player, session, number };
}
