// The calls that a client has made and not yet settled: their numbers, repeats, deadlines and bounds.
//
// `session.ts` owns one book, hands in time and answers, and sends the frames it gives out. Pure.
// B1. A call leaves the book exactly once, with its outcome.
// B2. A command keeps its number as long as its session lives, and no number is used for two commands.
// B3. `unavailable` is only said of a call that can't have happened: it never left, or each of its
//     attempts was answered by `unavailable`. Everything else that stays undecided is `uncertain`.
// B4. After a break, calls for the player's region wait until the player has entered again. Other calls pass them.
import { backoffMs } from './dialer.ts';
import { Outbox } from './outbox.ts';
import { type ArgsRefusal, mistakeIn, refusalOfArgs } from './unsendable-args.ts';
import type { Outcome } from '../base/errors.ts';
import type { GroupRefusal } from '../wire/calls/command.ts';
import type { AckLevel } from '../wire/calls/levels.ts';
import type { CallFacts } from '../wire/calls/feature-calls.ts';
import {
  type CommonRefusal,
  formatCommandId,
  formatPlayerFrame,
  type StatedBound,
  routingOf,
} from '../wire/clients/player.ts';

const RETRY_MS_MIN = 20;
const UNAVAILABLE_RETRY_MS = 500;
const SESSION_OVER: GroupRefusal = 'session-expired';
/** Refusals of a group that is full: the very same command may still be applied. */
const UNDECIDED: readonly string[] = ['too-many-outstanding', 'too-many-sessions'] satisfies readonly GroupRefusal[];
/** Refusals of a gateway, which doesn't know what became of an earlier attempt: the world may have changed since. */
const UNSEEN: readonly string[] = ['unknown-call', 'not-allowed', 'bad-arguments'] satisfies readonly CommonRefusal[];
/** These calls may pass held ones, but not each other. */
const ENTRIES_AND_EXITS: readonly string[] = ['position.enter', 'position.appear', 'position.leave'];
/** How far numbers may run ahead of the oldest unanswered one: what a group remembers is bounded. */
const NUMBERS_AHEAD_MAX = 256;

export interface BookLimits {
  /** A call that is undecided for so long is settled as it stands. */
  readonly deadlineMs: number;
  /** For so long a call that is answered `unavailable` is asked again. */
  readonly unavailableMs: number;
  /** Calls that were sent and are not settled; further ones wait. */
  readonly outstandingMax: number;
  /** Calls that wait; a further one is `unavailable` at once. */
  readonly waitingMax: number;
}

export interface Request {
  /** The caller's own number for this call, unique; the settlement bears it. */
  readonly ticket: number;
  readonly call: string;
  /** How it is repeated. */
  readonly kind: CallFacts['kind'];
  /** A region answers what is `regional`. */
  readonly promise: CallFacts['promise'];
  readonly args: unknown;
  /** Of a regional call. */
  readonly options?: CallOptions;
  /** The motion update that has the player's place at the call. */
  readonly step?: number;
}

/** The options of a regional or tunable call. Other calls are refused if they set one. */
export interface CallOptions {
  /** The region that runs the call. The default is the player's region. A command needs `anyRegion` to run in another. */
  readonly region?: string | undefined;
  /**
   * How many copies must store a command, or answer a tunable query. The default is the level that the feature
   * declares.
   */
  readonly ack?: AckLevel | undefined;
  /**
   * How fresh the answer to a regional query must be. It's never older than what the player has seen and done on this
   * connection.
   */
  readonly bound?: StatedBound | undefined;
}

/** Most calls say nothing besides their arguments, and share this. */
export const NO_OPTIONS: CallOptions = Object.freeze({});

export interface Settlement {
  readonly kind: 'settle';
  readonly ticket: number;
  readonly outcome: Outcome<unknown>;
}

interface Call {
  readonly request: Request;
  readonly madeAtMs: number;
  /** Within the session, from 1; 0 until a command is sent for the first time. */
  number: number;
  /** A regional call keeps it from its turn on. Another region would take a repeat for new, and has other rows. */
  region: string | undefined;
  /** The frame whose answer is awaited; 0 when none is. */
  frame: number;
  /** When that frame was sent. */
  sentAtMs: number;
  isSettled: boolean;
  /** An attempt may have been applied although no decision came back. */
  maybe: boolean;
  doubts: number;
  retryAtMs: number;
}

export class CallBook {
  readonly #limits: BookLimits;
  readonly #nextFrame: () => number;
  readonly #random: () => number;
  // Answers mostly come in the order of their calls, so a call is found at the start of these short lists.
  /** These calls have had their turn, oldest first. */
  readonly #active: Call[] = [];
  readonly #waiting: Call[] = [];
  /** The active commands that have a number, lowest first. */
  readonly #numbered: Call[] = [];
  /** Oldest frame first. A call that was settled meanwhile stays until its answer comes. */
  readonly #inFlight: Call[] = [];
  readonly #frames = new Outbox<string>();
  readonly #settled = new Outbox<Settlement>();
  /** While this is false, no active call waits for a repeat, and nothing has to look at them all. */
  #mayRepeat = false;
  #session = 0;
  #nextNumber = 1;
  /** Where regional calls go that name no region themselves; else to `home`, which the log-in has named. */
  standsIn: string | undefined;
  home: string | undefined;
  /** While it's set, a rule wouldn't find the player in `standsIn`. */
  awaitsEntry = false;

  constructor(limits: BookLimits, nextFrame: () => number, random: () => number) {
    this.#limits = limits;
    this.#nextFrame = nextFrame;
    this.#random = random;
  }

  /** Whether answers of the link are awaited. */
  get awaiting(): boolean {
    return this.#inFlight.length > 0;
  }

  /** Whether a call has had its turn, and has no outcome yet. */
  get isBusy(): boolean {
    return this.awaiting || this.#active.length > 0;
  }

  /** The number that the session's next command will bear. */
  get nextNumber(): number {
    return this.#nextNumber;
  }

  /** When the oldest frame without an answer was sent; infinity when there is none. */
  get awaitingSinceMs(): number {
    return this.#inFlight[0]?.sentAtMs ?? Infinity;
  }

  add(request: Request, nowMs: number): void {
    if (this.#waiting.length >= this.#limits.waitingMax) {
      this.#settled.add({ kind: 'settle', ticket: request.ticket, outcome: unavailable() });
      return;
    }
    this.#waiting.push({
      request,
      madeAtMs: nowMs,
      number: 0,
      region: request.options?.region,
      frame: 0,
      sentAtMs: nowMs,
      isSettled: false,
      maybe: false,
      doubts: 0,
      retryAtMs: 0,
    });
  }

  /** The frames that may go out now, as text; from here on their answers are awaited. */
  take(nowMs: number): readonly string[] {
    if (this.#mayRepeat) this.#repeatWhatIsDue(nowMs);
    for (let call = this.#nextInTurn(); call !== undefined; call = this.#nextInTurn()) {
      remove(this.#waiting, call);
      this.#active.push(call);
      if (call.request.promise === 'regional') call.region ??= this.standsIn ?? this.home;
      if (this.awaitsEntry && this.#isHeld(call)) this.#mayRepeat = true;
      else this.#attempt(call, nowMs);
    }
    return this.#frames.take();
  }

  /** When `frame` was sent, if a log must decide what it asks; `undefined` where a gateway can. */
  logAskedAtMs(frame: number): number | undefined {
    const asked = this.#awaiting(frame);
    const promise = asked?.request.promise;
    return promise === 'linearizable' || promise === 'regional' ? asked?.sentAtMs : undefined;
  }

  /** Takes an answer; true when it says that the session is over. Unknown frames are ignored. */
  answered(frame: number, outcome: Outcome<unknown>, nowMs: number): boolean {
    const call = this.#awaiting(frame);
    if (call === undefined) return false;
    remove(this.#inFlight, call);
    call.frame = 0;
    const over = outcome.kind === 'rejected' && outcome.reason === SESSION_OVER;
    if (call.isSettled) return over;
    // This attempt was not applied. If an earlier one may have been, nobody can tell any more.
    if (over) this.#forgetNumber(call);
    else this.#weigh(call, outcome, nowMs);
    if (!call.isSettled) this.#mayRepeat = true;
    return over;
  }

  /** The gateway has answered all that it took, so the frames in flight haven't happened. `linkLost` must follow. */
  untaken(): void {
    for (const call of this.#inFlight.splice(0)) call.frame = 0;
  }

  /** The link is gone: what was in flight may have happened, and is due again on the next link. */
  linkLost(): void {
    for (const call of this.#inFlight.splice(0)) {
      call.frame = 0;
      call.maybe = mayHappen(call);
      call.retryAtMs = 0;
    }
    this.#mayRepeat = true;
  }

  /**
   * Commands belong to this session from now on. In a new one, those of the old that may have
   * happened are settled as `uncertain`: no one can ask for their answer any more.
   */
  beginSession(session: number, firstNumber: number): void {
    if (session === this.#session) return;
    this.#session = session;
    this.#nextNumber = firstNumber;
    this.forgetNumbers();
  }

  /** No log that gets the next commands knows the earlier ones. So those that may have happened are `uncertain`. */
  forgetNumbers(): void {
    for (const call of [...this.#numbered]) this.#forgetNumber(call);
  }

  /** The player is in another realm, which doesn't serve the former region. */
  followHome(): void {
    this.standsIn &&= this.home;
    for (const call of this.#active) call.region &&= call.request.options?.region ?? this.home;
  }

  /** Settles what has been undecided for too long. */
  expire(nowMs: number): void {
    const before = nowMs - this.#limits.deadlineMs;
    for (let oldest = this.#oldest; oldest !== undefined && oldest.madeAtMs <= before; oldest = this.#oldest) {
      remove(this.#waiting, oldest);
      this.#giveUp(oldest);
    }
  }

  /** Settles everything: `unsent` for what can't have happened, the rest as `uncertain`. */
  abandon(unsent: Outcome<unknown>): void {
    this.standsIn = undefined;
    for (const call of [...this.#active, ...this.#waiting.splice(0)]) {
      this.#giveUp(call, unsent);
    }
  }

  /** Hands over what was settled since the last time. */
  takeSettled(): readonly Settlement[] {
    return this.#settled.take();
  }

  /** When a deadline is due or, where the link is `ready`, a repeat. */
  wakeAtMs(ready: boolean): number {
    let wake = (this.#oldest?.madeAtMs ?? Infinity) + this.#limits.deadlineMs;
    if (!ready || !this.#mayRepeat) return wake;
    for (const call of this.#active) {
      if (call.frame === 0 && !this.#isHeld(call)) wake = Math.min(wake, call.retryAtMs);
    }
    return wake;
  }

  /** Calls become active in the order in which they were made. */
  get #oldest(): Call | undefined {
    return this.#active[0] ?? this.#waiting[0];
  }

  #awaiting(frame: number): Call | undefined {
    for (let at = 0; at < this.#inFlight.length; at++) {
      if (this.#inFlight[at]?.frame === frame) return this.#inFlight[at];
    }
    return undefined;
  }

  /** Held calls may fill all the room. The entry that they wait for then borrows the place of one. */
  #nextInTurn(): Call | undefined {
    if (this.#waiting.length === 0 || this.#hasRoom()) return this.#waiting[0];
    const mayBorrow =
      this.awaitsEntry &&
      Math.max(this.#active.length - 1, this.#inFlight.length) < this.#limits.outstandingMax &&
      this.#active.some((call) => this.#isHeld(call));
    return mayBorrow ? this.#waiting.find(({ request }) => ENTRIES_AND_EXITS.includes(request.call)) : undefined;
  }

  #isHeld({ request, region }: Call): boolean {
    return this.awaitsEntry && request.promise === 'regional' && region === this.standsIn;
  }

  #hasRoom(): boolean {
    return (
      Math.max(this.#active.length, this.#inFlight.length) < this.#limits.outstandingMax &&
      this.#nextNumber - this.#answeredBelow() < NUMBERS_AHEAD_MAX
    );
  }

  #answeredBelow(): number {
    return this.#numbered[0]?.number ?? this.#nextNumber;
  }

  #repeatWhatIsDue(nowMs: number): void {
    this.#mayRepeat = false;
    for (const call of this.#active) {
      if (call.frame !== 0) continue;
      if (call.retryAtMs <= nowMs && !this.#isHeld(call)) this.#attempt(call, nowMs);
      else this.#mayRepeat = true;
    }
  }

  #attempt(call: Call, nowMs: number): void {
    const { request } = call;
    const isCommand = request.kind === 'command';
    if (isCommand && call.number === 0) {
      call.number = this.#nextNumber++;
      this.#numbered.push(call);
    }
    call.frame = this.#nextFrame();
    call.sentAtMs = nowMs;
    this.#inFlight.push(call);
    const text = formatPlayerFrame({
      id: call.frame,
      call: request.call,
      args: request.args,
      commandId: isCommand ? formatCommandId({ session: this.#session, number: call.number }) : undefined,
      region: call.region,
      ack: request.options?.ack,
      bound: request.options?.bound,
      step: request.step,
      answeredBelow: isCommand ? this.#answeredBelow() : 0,
    });
    this.#frames.add(text);
  }

  #weigh(call: Call, outcome: Outcome<unknown>, nowMs: number): void {
    switch (outcome.kind) {
      case 'done':
        return this.#settle(call, outcome);
      case 'rejected':
        if (UNDECIDED.includes(outcome.reason)) return this.#weigh(call, unavailable(), nowMs);
        if (
          call.maybe &&
          call.request.kind === 'command' &&
          outcome.order === undefined &&
          UNSEEN.includes(outcome.reason)
        )
          return this.#giveUp(call);
        return this.#settle(call, outcome);
      case 'unavailable':
        call.retryAtMs = nowMs + Math.max(outcome.retryAfterMs, RETRY_MS_MIN);
        if (call.maybe || call.retryAtMs <= call.madeAtMs + this.#limits.unavailableMs) return;
        return this.#settle(call, outcome);
      case 'uncertain':
        call.maybe = mayHappen(call);
        call.retryAtMs = nowMs + backoffMs(call.doubts++, this.#random);
    }
  }

  #forgetNumber(call: Call): void {
    remove(this.#numbered, call);
    call.number = 0;
    call.retryAtMs = 0;
    if (call.maybe) this.#giveUp(call);
  }

  #giveUp(call: Call, unsent: Outcome<unknown> = unavailable()): void {
    const doubtful = call.maybe || (call.frame !== 0 && mayHappen(call));
    this.#settle(call, doubtful ? { kind: 'uncertain' } : unsent);
  }

  #settle(call: Call, outcome: Outcome<unknown>): void {
    call.isSettled = true;
    remove(this.#active, call);
    remove(this.#numbered, call);
    this.#settled.add({ kind: 'settle', ticket: call.request.ticket, outcome });
  }
}

function remove(calls: Call[], call: Call): void {
  const at = calls.indexOf(call);
  if (at < 0) return;
  // `splice` makes an array, and `shift` drops the storage of a list that it empties.
  if (at === calls.length - 1) calls.pop();
  else if (at === 0) calls.shift();
  else calls.splice(at, 1);
}

/** A query changes nothing, so one that was lost did not happen. */
function mayHappen(call: Call): boolean {
  return call.request.kind !== 'query';
}

function unavailable(): Outcome<unknown> {
  return { kind: 'unavailable', retryAfterMs: UNAVAILABLE_RETRY_MS };
}

/** Why this call can't be asked: a gateway would close the link for its frame, and for each repeat of it. */
export function faultIn({ args, options }: Request): ArgsRefusal | undefined {
  try {
    const hasRouting = (options?.region ?? options?.ack ?? options?.bound) !== undefined;
    if (hasRouting) routingOf({ region: options?.region, ack: options?.ack, bound: options?.bound });
  } catch (cause) {
    return mistakeIn(cause);
  }
  return refusalOfArgs(args);
}
