// A player of a studio's test: calls as the shipped client makes and repeats them, at a simulated gateway.
//
// `game.ts` makes one for each name. Command numbers, repeats and deadlines are those of the client's own `CallBook`;
// what a gateway does with a frame is done here.
import { InvalidInputError, type Outcome, rejected } from '../../base/errors.ts';
import { playerId } from '../../base/id.ts';
import type { Random } from '../../base/random.ts';
import { type BookLimits, CallBook, type CallOptions } from '../../client/calls.ts';
import type { Carrier } from '../../client/facing.ts';
import type { Shown } from '../../client/watches.ts';
import type { Stop } from '../../client/world-calls.ts';
import { type GroupCall, refusedToPlayers } from '../../services/calls/group-calls.ts';
import type { RegionPlan } from '../../services/topology/topology.ts';
import type { OpenedSession } from '../../wire/calls.ts';
import { LOOK } from '../../wire/live-queries.ts';
import { parseCommandId, parsePlayerFrame, type PlayerFrame } from '../../wire/player.ts';
import { decodeWith } from '../../wire/schema.ts';
import type { Call } from '../checks/answer-checker.ts';
import type { JudgedWorld } from '../judged-world.ts';
import {
  askUntilDecided,
  commandCall,
  type Identity,
  noteUndecided,
  queryCall,
  serviceCall,
  type Where,
} from '../play/session-calls.ts';
import type { Ended } from '../play/stage.ts';
import { describeOutcome, describeValue, type Story } from './story.ts';
import { survey } from '../cluster/doors.ts';
import type { VirtualTime } from './virtual-time.ts';
import { WatchedLink } from './watched-link.ts';
import type { WatchedRules } from './watched-rules.ts';

/** As `connect` of `bluemarble/client` has them. */
const LIMITS: BookLimits = { deadlineMs: 15_000, unavailableMs: 5_000, outstandingMax: 64, waitingMax: 1_024 };

/** As gateways answer it. */
const HELD_RETRY_MS = 20;
/** A group that has lost its leader has another one by then. */
const FIRST_MS_MAX = 3_000;

export interface Surrounding {
  readonly judged: JudgedWorld;
  readonly time: VirtualTime;
  readonly story: Story;
  readonly rules: WatchedRules;
  readonly held: HeldCalls;
  readonly random: Random;
}

export interface PlayerOfTest {
  readonly name: string;
  readonly region: RegionPlan;
  readonly opened: OpenedSession;
  /** The log of the economy in which the player lives; 0 where there is one alone. */
  readonly shard: number;
}

interface Waiting {
  readonly call: string;
  readonly settle: (outcome: Outcome<unknown>) => void;
  readonly fail: (cause: Error) => void;
  readonly notify: (outcome: string) => void;
}

export class TestPlayer implements Carrier {
  readonly name: string;
  readonly region: RegionPlan;
  isClosed = false;
  readonly #o: Surrounding;
  #gateway: number;
  readonly #book: CallBook;
  readonly #waiting = new Map<number, Waiting>();
  /** Commands that may be repeated, by number: judges know each as one. */
  readonly #commands = new Map<number, Call>();
  readonly #listeners = new Map<string, Set<(value: unknown) => void>>();
  readonly #watched: WatchedLink;
  #identity: Identity;
  #frame = 0;
  #ticket = 0;
  #wakeAtMs = Number.POSITIVE_INFINITY;
  /** The session is over: once nothing is under way a new one begins. */
  #isOver = false;

  constructor(surrounding: Surrounding, who: PlayerOfTest) {
    const { name, region, opened, shard } = who;
    this.name = name;
    this.region = region;
    this.#gateway = region.copies[0] ?? 0;
    this.#o = surrounding;
    this.#identity = { ...opened, client: opened.player, shard };
    const chance = surrounding.random.split(name);
    this.#book = new CallBook(
      LIMITS,
      () => ++this.#frame,
      () => chance.integer(0, 999) / 1_000,
    );
    this.#book.home = region.name;
    this.#book.beginSession(opened.session, 1);
    this.#watched = new WatchedLink({
      judged: surrounding.judged,
      player: playerId(opened.player),
      gateway: () => this.gateway,
    });
  }

  get player(): number {
    return this.#identity.player;
  }

  /** The region node that the player is linked with: another one as soon as that is gone. */
  get gateway(): number {
    const { judged, story } = this.#o;
    const { cluster } = judged;
    if (cluster.life(this.#gateway) === undefined) {
      const next = [...cluster.regions.keys()].find((node) => cluster.life(node) !== undefined);
      if (next === undefined) return this.#gateway;
      story.happens(this.name, `loses the link to node ${this.#gateway}, and has one to node ${next}`);
      this.#gateway = next;
    }
    if (!this.isClosed) judged.workload.links.holds(this.player, this.#gateway);
    this.#watched.linked(this.#gateway);
    return this.#gateway;
  }

  /** Logs out for good. */
  close(): void {
    if (this.isClosed) return;
    this.#o.story.happens(this.name, 'logs out');
    this.isClosed = true;
    this.#o.judged.workload.links.ends(this.player);
    this.#watched.close();
    this.#book.abandon({ kind: 'unavailable', retryAfterMs: 0 });
    this.#goOn();
  }

  ask(call: string, args: unknown, options: CallOptions = {}): Promise<Outcome<unknown>> {
    const { judged, story } = this.#o;
    const notify = story.calls(this.name, call, args);
    const plan = judged.workload.calls.get(call);
    const refusal = refusedToPlayers(plan);
    if (plan === undefined || refusal !== undefined) {
      const outcome = rejected(refusal ?? 'unknown-call');
      notify(describeOutcome(outcome));
      return Promise.resolve(outcome);
    }
    if (this.isClosed) {
      notify('unavailable: the player has logged out');
      return Promise.resolve({ kind: 'unavailable', retryAfterMs: 0 });
    }
    return this.#askFor(plan, args, notify, options);
  }

  on(push: string, listener: (value: unknown) => void): Stop {
    const listeners = this.#listeners.get(push) ?? new Set();
    this.#listeners.set(push, listeners);
    listeners.add(listener);
    this.#o.time.listeners += 1;
    return () => {
      if (listeners.delete(listener)) this.#o.time.listeners -= 1;
    };
  }

  watch(call: string, args: unknown, listener: (shown: Shown) => void): Stop {
    const {
      judged: { workload },
      time,
      story,
      rules,
    } = this.#o;
    let isTold = false;
    const notify = (shown: Shown): void => {
      isTold = true;
      // A gateway runs the query by another one.
      const cause = rules.thrownBy(`${call.slice(0, call.indexOf('.'))}.${LOOK}`, shown);
      story.happens(this.name, `sees ${call}: ${describeOutcome(shown, cause)}`);
      listener(cause === undefined ? shown : rejected('faulty-call', String(cause)));
      time.notify();
    };
    const plan = workload.calls.get(call);
    const refusal = plan === undefined ? 'unknown-call' : refusedToPlayers(plan);
    const stop = refusal === undefined ? this.#watched.watches.watch(call, args, notify) : () => {};
    if (refusal !== undefined) workload.after(0, () => notify(rejected(refusal)));
    time.listeners += 1;
    let isOver = false;
    // Time goes on until the first result is there, also if the test waits for nothing else. A game that is over has none.
    time.untilTrue(() => isTold, FIRST_MS_MAX).catch(() => false);
    return () => {
      if (!isOver) time.listeners -= 1;
      isOver = true;
      stop();
    };
  }

  /** What every player needs to trade, and no test wants to read of. */
  async openHoldings(): Promise<void> {
    const plan = this.#o.judged.workload.calls.get('holdings.open');
    if (plan !== undefined) await this.#askFor(plan, null, () => {});
  }

  /** What the player's gateway got for them. */
  pushed(push: string, value: unknown): void {
    const listeners = this.#listeners.get(push) ?? [];
    this.#o.story.happens(this.name, `hears ${push}(${describeValue(value)})`);
    for (const listener of listeners) {
      listener(value);
      this.#o.time.notify();
    }
  }

  #askFor(
    plan: GroupCall,
    args: unknown,
    notify: Waiting['notify'],
    options: CallOptions = {},
  ): Promise<Outcome<unknown>> {
    const { judged, time } = this.#o;
    const { name: call, mode: kind, feature } = plan;
    return time.until((settle, fail) => {
      const ticket = ++this.#ticket;
      this.#waiting.set(ticket, { call, settle, fail, notify });
      this.#book.add({ ticket, call, kind, promise: feature.promise, args, options }, judged.queue.nowMs);
      this.#goOn();
    });
  }

  /** Whatever is due by now: frames go out, answers are handed over, and the next look is planned. */
  #goOn(): void {
    const { queue } = this.#o.judged;
    const nowMs = queue.nowMs;
    this.#book.expire(nowMs);
    if (!this.#isOver) for (const text of this.#book.take(nowMs)) this.#send(text);
    else if (!this.#book.awaiting) this.#openSession();
    for (const { ticket, outcome } of this.#book.takeSettled()) this.#settle(ticket, outcome);
    const wakeAtMs = this.#book.wakeAtMs(!this.#isOver);
    if (wakeAtMs >= this.#wakeAtMs || !Number.isFinite(wakeAtMs)) return;
    this.#wakeAtMs = wakeAtMs;
    queue.at(Math.max(wakeAtMs, nowMs + 1) * 1_000, () => {
      this.#wakeAtMs = Number.POSITIVE_INFINITY;
      this.#goOn();
    });
  }

  #settle(ticket: number, outcome: Outcome<unknown>): void {
    const waiting = this.#waiting.get(ticket);
    if (waiting === undefined) return;
    this.#waiting.delete(ticket);
    const { call, settle, fail, notify } = waiting;
    const cause = this.#o.rules.thrownBy(call, outcome);
    notify(describeOutcome(outcome, cause));
    if (cause === undefined) settle(outcome);
    else fail(cause);
  }

  #send(text: string): void {
    const { judged, held } = this.#o;
    const frame = parsePlayerFrame(text);
    const plan = judged.workload.calls.get(frame.call);
    const answer = (outcome: Outcome<unknown>): void => {
      if (this.#book.answered(frame.id, outcome, judged.queue.nowMs)) this.#isOver = true;
      this.#goOn();
    };
    if (plan === undefined) return judged.workload.after(0, () => answer(rejected('unknown-call')));
    if (held.isHeld(frame.call))
      return judged.workload.after(0, () => answer({ kind: 'unavailable', retryAfterMs: HELD_RETRY_MS }));
    let call: Call;
    try {
      call = this.#callOf(frame, plan);
    } catch (cause) {
      if (!(cause instanceof InvalidInputError)) throw cause;
      return judged.workload.after(0, () => answer(rejected('bad-arguments', cause.message)));
    }
    const isOver = held.begins(frame.call);
    judged.workload.ask(this.gateway, call, (ended) => {
      isOver();
      answer(this.#outcomeOf(call, plan, ended));
    });
  }

  #outcomeOf(call: Call, plan: GroupCall, ended: Ended): Outcome<unknown> {
    const { workload } = this.#o.judged;
    if (ended.kind !== 'answered') {
      noteUndecided(workload.answerChecker, call, ended);
      return ended.kind === 'not-asked' ? { kind: 'unavailable', retryAfterMs: 0 } : ended;
    }
    const reply = workload.answered(call, ended);
    const place = ended.regional === undefined ? {} : { epoch: ended.regional.epoch };
    if (reply.kind === 'rejected') return { ...reply, ...place };
    return { kind: 'done', value: decodeWith(plan.value, reply.value), order: reply.order, ...place };
  }

  /** As a gateway reads the frame. Throws `InvalidInputError` for arguments that the call can't have. */
  #callOf(
    { call: name, args: given, commandId, answeredBelow, region, ack, bound }: PlayerFrame,
    plan: GroupCall,
  ): Call {
    const { workload } = this.#o.judged;
    const args = plan.args.parse(plan.isSurveyed === true ? survey(given, plan.args) : given, 'args');
    const asked = { plan, args, ack, where: this.#whereOf(plan, { region, ack, bound }) };
    const { number } = parseCommandId(commandId ?? '') ?? {};
    if (number === undefined) return queryCall(workload, this.#identity, asked);
    const fresh = commandCall(workload, this.#identity, { ...asked, number, answeredBelow });
    for (const each of this.#commands.keys()) if (each < answeredBelow) this.#commands.delete(each);
    const known = this.#commands.get(number);
    if (known === undefined || known.name !== name) {
      this.#commands.set(number, fresh);
      return fresh;
    }
    known.formerBodies.push(known.body);
    known.body = fresh.body;
    return known;
  }

  #whereOf(
    { group }: GroupCall,
    { region: name, ack, bound }: Pick<PlayerFrame, 'region' | 'ack' | 'bound'>,
  ): Where | undefined {
    if (group !== undefined) return undefined;
    const { regions } = this.#o.judged.cluster.world.topology;
    const region = regions.find((each) => each.name === name);
    if (region === undefined) throw new InvalidInputError(`there is no region "${name}"`);
    return { region, ack, msOld: bound !== undefined && 'msOld' in bound ? bound.msOld : undefined };
  }

  /** Logs in again, as a client does that keeps its password. */
  #openSession(): void {
    const { workload } = this.#o.judged;
    const plan = workload.calls.get('accounts.openSession');
    if (plan === undefined) return;
    const call = serviceCall(workload, plan, { player: this.player });
    askUntilDecided(
      workload,
      () => this.gateway,
      call,
      (reply) => {
        if (reply.kind !== 'done') return;
        const opened = decodeWith(plan.value, reply.value) as OpenedSession;
        this.#identity = { ...this.#identity, ...opened };
        this.#commands.clear();
        this.#isOver = false;
        this.#book.beginSession(opened.session, 1);
        this.#goOn();
      },
    );
  }
}

/**
 * Calls that wait while a simulated world changes its rules: those whose bytes mean something else afterwards. They are held
 * back as by the gateways of a real world, until none is under way. Players ask again by themselves.
 */
export class HeldCalls {
  #held: ReadonlySet<string> = new Set();
  readonly #underWay = new Map<string, number>();

  /** From now on. */
  hold(names: readonly string[]): void {
    this.#held = new Set(names);
  }

  release(): void {
    this.#held = new Set();
  }

  isHeld(name: string): boolean {
    return this.#held.has(name);
  }

  /** Whether any call that is held back was asked before, and has no answer yet. */
  get areUnderWay(): boolean {
    return [...this.#held].some((name) => (this.#underWay.get(name) ?? 0) > 0);
  }

  /** A call is asked; to be called once it has ended. */
  begins(name: string): () => void {
    const count = (by: number): void => void this.#underWay.set(name, (this.#underWay.get(name) ?? 0) + by);
    count(1);
    return () => count(-1);
  }
}
