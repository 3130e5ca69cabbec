// Gives each account a share of a node's time, so that one player's calls can't slow down the others.
//
// A node has one for all its logs. Calls pass `offer` before they reach a log, and the log reports their time to `charge`.
// It stands outside the state machines, so no entry depends on it.
// 1. An account's costly calls begin one by one, with gaps for everybody else. They keep their order.
// 2. An account that goes on using more than its share, and far more than most others, is refused until it has paid.
// 3. Live queries have a meter of their own, so a slow one never costs its player a command.
// 4. The timers and handlers that an account causes count as its calls do: see `later-time.ts`.
// Invariants: each call either runs or is refused, once. An account that is alone meets no limit, unless it slows other nodes.
import type { Notice } from '../protocols/state-machine.ts';
import { payerOf } from '../wire/calls/query-caller.ts';
import { LaterTime, type LaterTimeOptions } from './later-time.ts';
import type { Clock } from './ports.ts';
import { SLOW_MS, SlowCalls } from './slow-calls.ts';
import type { WaitingCall } from './waiting-line.ts';

/** An account may use this much time at once, beyond its share. */
export const BURST_MS = 1_000;
/** All accounts share half of the time evenly, and each gets at least this part of the whole. */
export const SHARE_MIN = 0.05;
/** An account within this multiple of the median debt is never refused. The log is then busy, and nobody is greedy. */
const USUAL_DEBT_FACTOR = 4;
/** One call counts for at most this time, because the process may have stood still in it. */
const CALL_MS_MAX: number = BURST_MS / 2;
/**
 * Nothing interrupts a call, so the part of the time in which long ones run decides the others' p99. Each of their calls
 * passes about three nodes, so that part must stay far below 1 %. After a refusal, a call of n milliseconds therefore
 * counts n² times, up to this.
 */
const WEIGHT_MAX = 50;
/** After a refusal, an account's gaps stay as wide as for its slowest call, up to this one. */
const KEPT_MS_MAX = 20;
/** Slow calls without a pause are a flood after this time. A whole burst would delay 1 % of five minutes' calls. */
const FLOOD_AFTER_MS = 150;
/** So a flood's further calls count this many times. */
const FLOOD_WEIGHT = 4;
/** Gateways spend about this time on a push for one player, and on one for a region or for all who are near. */
export const PUSH_MS = { player: 0.01, crowd: 0.25 } as const;
/** That lasts so long after the last refusal. */
export const STRICT_MS = 300_000;
/** An account pays any debt within this time. */
export const REFUSED_MS_MAX = 30_000;
/** An account's calls begin this many times their expected cost apart. */
const GAP_FACTOR = 2;
/** So much of those gaps may be owed, which lets cheap calls begin together. */
const AHEAD_MS_MAX = 10;
/** A gateway takes a leader for silent after 250 ms. */
const WAIT_MS_MAX = 150;
/** A gateway doesn't repeat a call that must wait so long. */
const RETRY_AFTER_MS = 500;
/** An account counts as present for this time after its last call. */
const PRESENT_MS = 60_000;
const CENSUS_EVERY_MS = 1_000;
/** The node asks for a player's account once the player has used this much time. Most players never do. */
const LOOK_UP_AFTER_MS = 50;

type Mode = 'command' | 'query';

interface Call extends Omit<WaitingCall, 'player'> {
  readonly mode: Mode;
  readonly body: Uint8Array;
  readonly run: () => void;
}

class Meter {
  /** The time that the share hadn't covered at `settledAtMs`. */
  debtMs = 0;
  settledAtMs = 0;
  /** The time of a recent slow call. It halves with each faster one. */
  slowCallMs = 0;
  expectedCallMs = 0;
  /** The gaps of all begun calls end then. */
  freeAtMs = 0;
  /** It has begun a call that may be slow, so the node notes the time of its next one. */
  isProbing = false;
  strictUntilMs = 0;
  /** The time of its slow calls since its last pause. */
  streakMs = 0;
  waiting: Call[] | undefined;
}

class Account {
  readonly calls = new Meter();
  live: Meter | undefined;
  seenMs = 0;
  /** The time that it has used since the last look-up. It's `-Infinity` once the account is known. */
  unknownMs = 0;
}

/** A log reports the time and the pushes of a call that it has run. */
export interface TimeCharges {
  readonly later: Pick<LaterTime, 'enter' | 'leave' | 'forget'>;
  charge(mode: Mode, body: Uint8Array, ms: number, pushes?: readonly Pick<Notice, 'player' | 'region'>[]): void;
}

export interface TimeSharesOptions {
  readonly clock: Clock;
  /** Finds the account that a player is a character of. It never calls `found` if it fails. */
  readonly findAccount: (player: number, found: (account: number) => void) => void;
  readonly tell?: LaterTimeOptions['tell'];
}

export class TimeShares implements TimeCharges {
  readonly later: LaterTime;
  readonly #o: TimeSharesOptions;
  /** By the account's number. A character counts as an account until it's looked up. */
  readonly #accounts = new Map<number, Account>();
  readonly #accountOfCharacter = new Map<number, number>();
  readonly #slowCalls = new SlowCalls();
  #censusAtMs = 0;
  #medianDebtMs = 0;
  /** Other nodes have lately billed an account, so it doesn't count as alone until then. */
  #billedUntilMs = 0;

  constructor(options: TimeSharesOptions) {
    this.#o = options;
    this.later = new LaterTime({ clock: options.clock, tell: options.tell, charge: this.#chargeLater.bind(this) });
  }

  /** Runs the call now or soon, or refuses it. The world's own calls run at once. */
  offer(mode: Mode, body: Uint8Array, run: Call['run'], refuse: Call['refuse']): void {
    const payer = payerOf(mode, body);
    if (payer === 0) return run();
    const nowMs = this.#o.clock.monotonicMs();
    if (nowMs >= this.#censusAtMs) this.#takeCensus(nowMs);
    const account = this.#accountOf(Math.abs(payer));
    account.seenMs = nowMs;
    const meter = meterOf(account, payer);
    if (meter.waiting !== undefined) meter.waiting.push({ mode, body, run, refuse, sinceMs: nowMs });
    else if (this.#accounts.size === 1 && nowMs >= this.#billedUntilMs) run();
    else if (this.#refuses(meter, nowMs)) refuse(RETRY_AFTER_MS);
    else if (this.#takeTurn(meter, mode, body, nowMs)) run();
    else this.#serveLater(meter, [{ mode, body, run, refuse, sinceMs: nowMs }]);
  }

  charge(mode: Mode, body: Uint8Array, spentMs: number, pushes?: readonly Pick<Notice, 'player' | 'region'>[]): void {
    if (spentMs >= SLOW_MS) this.#slowCalls.suspect(mode, body);
    const payer = this.#accounts.size > 1 ? payerOf(mode, body) : 0;
    if (payer === 0) return;
    const player = Math.abs(payer);
    const account = this.#accountOf(player);
    const meter = meterOf(account, payer);
    const ms = Math.min(spentMs, CALL_MS_MAX);
    // A single slow call may have met the garbage collector.
    const confirmedMs = Math.min(ms, meter.slowCallMs);
    if (meter.isProbing || confirmedMs >= SLOW_MS) this.#slowCalls.note(mode, body, ms);
    meter.isProbing = false;
    meter.slowCallMs = Math.max(ms, meter.slowCallMs >> 1);
    const pushesMs = pushes === undefined || pushes.length === 0 ? 0 : timeOfPushes(pushes);
    if (ms + pushesMs === 0 && meter.expectedCallMs === 0) return;
    const nowMs = this.#o.clock.monotonicMs();
    const isStrict = nowMs < meter.strictUntilMs;
    // Otherwise a few cheap calls would open the way for a burst of costly ones.
    const keptMs = isStrict ? Math.min(Math.max(meter.expectedCallMs, ms), KEPT_MS_MAX) : 0;
    meter.expectedCallMs = Math.max(confirmedMs, keptMs);
    const floodWeight = meter.streakMs > FLOOD_AFTER_MS ? FLOOD_WEIGHT : 1;
    if (confirmedMs >= SLOW_MS) meter.streakMs += confirmedMs;
    this.#owe(meter, ms * (isStrict ? strictWeight(ms) : floodWeight) + pushesMs, nowMs);
    this.#lookUp(player, account, ms + pushesMs);
  }

  #chargeLater(player: number, spentMs: number, isFar: boolean): void {
    const account = this.#accounts.get(this.#accountOfCharacter.get(player) ?? player);
    if (account === undefined || (this.#accounts.size === 1 && !isFar)) return;
    const [meter, ms, nowMs] = [account.calls, Math.min(spentMs, CALL_MS_MAX), this.#o.clock.monotonicMs()];
    if (isFar) this.#billedUntilMs = nowMs + PRESENT_MS;
    const isStrict = nowMs < meter.strictUntilMs;
    this.#owe(meter, isStrict ? ms * strictWeight(ms) : ms, nowMs);
    // The bills come late, so only gaps keep the next burst of cheap commands small.
    if (isStrict || meter.debtMs > BURST_MS)
      meter.expectedCallMs = Math.max(meter.expectedCallMs, Math.min(ms, KEPT_MS_MAX));
    this.#lookUp(player, account, ms);
  }

  #owe(meter: Meter, ms: number, nowMs: number): void {
    meter.debtMs = Math.min(this.#debtOf(meter, nowMs) + ms, BURST_MS + this.#share * REFUSED_MS_MAX);
  }

  #lookUp(player: number, account: Account, usedMs: number): void {
    account.unknownMs += usedMs;
    if (account.unknownMs < LOOK_UP_AFTER_MS) return;
    account.unknownMs = 0;
    this.#o.findAccount(player, (found) => this.#join(player, found));
  }

  get #share(): number {
    return Math.max(SHARE_MIN, 1 / (2 * this.#accounts.size));
  }

  #accountOf(player: number): Account {
    const number = this.#accountOfCharacter.get(player) ?? player;
    let account = this.#accounts.get(number);
    if (account === undefined) this.#accounts.set(number, (account = new Account()));
    return account;
  }

  #debtOf(meter: Meter, nowMs: number): number {
    meter.debtMs = Math.max(0, meter.debtMs - (nowMs - meter.settledAtMs) * this.#share);
    meter.settledAtMs = nowMs;
    return meter.debtMs;
  }

  #refuses(meter: Meter, nowMs: number): boolean {
    if (meter.debtMs <= BURST_MS) return false;
    if (this.#debtOf(meter, nowMs) <= Math.max(BURST_MS, USUAL_DEBT_FACTOR * this.#medianDebtMs)) return false;
    meter.strictUntilMs = nowMs + STRICT_MS;
    return true;
  }

  #takeTurn(meter: Meter, mode: Mode, body: Uint8Array, nowMs: number): boolean {
    if (meter.freeAtMs - nowMs > AHEAD_MS_MAX) return false;
    // Most calls come alone, and then nobody reads their names.
    const isInBurst = meter.freeAtMs >= nowMs - AHEAD_MS_MAX;
    if (!isInBurst) meter.streakMs = 0;
    const mayBeSlow = isInBurst && meter.expectedCallMs < SLOW_MS && this.#slowCalls.mayBeSlow(mode, body);
    meter.isProbing ||= mayBeSlow;
    meter.freeAtMs = Math.max(meter.freeAtMs, nowMs) + GAP_FACTOR * (mayBeSlow ? SLOW_MS : meter.expectedCallMs);
    return true;
  }

  #serveLater(meter: Meter, waiting: Call[]): void {
    const { clock } = this.#o;
    meter.waiting = waiting;
    const overdueAtMs = (waiting[0]?.sinceMs ?? 0) + WAIT_MS_MAX;
    clock.wakeAt(Math.min(meter.freeAtMs - AHEAD_MS_MAX, overdueAtMs), () => {
      for (let next = waiting[0]; next !== undefined; next = waiting[0]) {
        const nowMs = clock.monotonicMs();
        const isOver = this.#refuses(meter, nowMs);
        const mayRun = !isOver && this.#takeTurn(meter, next.mode, next.body, nowMs);
        if (!isOver && !mayRun && nowMs - next.sinceMs < WAIT_MS_MAX) return this.#serveLater(meter, waiting);
        waiting.shift();
        if (mayRun) next.run();
        else next.refuse(isOver ? RETRY_AFTER_MS : WAIT_MS_MAX);
      }
      meter.waiting = undefined;
    });
  }

  /** From now on the account pays for this character. */
  #join(player: number, number: number): void {
    const own = player === number ? undefined : this.#accounts.get(player);
    const account = this.#accountOf(number);
    account.unknownMs = -Infinity;
    account.seenMs = this.#o.clock.monotonicMs();
    if (own === undefined) return;
    this.#accounts.delete(player);
    this.#accountOfCharacter.set(player, number);
    account.calls.debtMs = this.#debtOf(account.calls, account.seenMs) + this.#debtOf(own.calls, account.seenMs);
  }

  /** Forgets absent accounts, and finds the median debt of the others. */
  #takeCensus(nowMs: number): void {
    this.#censusAtMs = nowMs + CENSUS_EVERY_MS;
    const debts: number[] = [];
    this.#accounts.forEach(({ calls, live, seenMs }, number) => {
      const keptUntilMs = Math.max(seenMs + PRESENT_MS, calls.strictUntilMs, live?.strictUntilMs ?? 0);
      if (nowMs > keptUntilMs) this.#accounts.delete(number);
      else if (calls.debtMs + (live?.debtMs ?? 0) > 0)
        debts.push(Math.max(this.#debtOf(calls, nowMs), live === undefined ? 0 : this.#debtOf(live, nowMs)));
    });
    for (const [player, number] of this.#accountOfCharacter)
      if (!this.#accounts.has(number)) this.#accountOfCharacter.delete(player);
    this.#medianDebtMs = debts.sort((one, other) => other - one)[Math.max(1, this.#accounts.size >> 1)] ?? 0;
  }
}

function strictWeight(ms: number): number {
  return Math.min(ms * ms, WEIGHT_MAX);
}

function timeOfPushes(pushes: readonly Pick<Notice, 'player' | 'region'>[]): number {
  let ms = 0;
  for (const { player, region } of pushes) ms += player === 0 && region !== undefined ? PUSH_MS.crowd : PUSH_MS.player;
  return Math.min(ms, CALL_MS_MAX);
}

function meterOf(account: Account, payer: number): Meter {
  return payer > 0 ? account.calls : (account.live ??= new Meter());
}
