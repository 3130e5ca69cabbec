// What has thrown of late in a log, so that what throws again and again does not hold the others up.
//
// `group-machine` keeps one per log, beside the states of its features: every copy must leave out the same,
// also one that begins with a snapshot. Bytes of it are in a snapshot only while there is something in it, so
// that a log in which nothing fails is saved as it ever was.
// Bounded: who is as good as forgotten goes, and beyond a number the oldest.
import type { ByteReader, ByteWriter } from '../../base/bytes.ts';
import { earlyMs, type Pace, paidAfter } from '../../base/pace.ts';
import { HANG_PAUSE_MS, HANGS_MAX, ruleOfMessage, SKIPPED, skipKey } from '../../base/running-rule.ts';
import { CHARACTERS_MAX } from '../../wire/accounts/character-calls.ts';

/** How often a call of a player's may fail before it is refused without being run. */
export const FAULT_PACE: Pace = { everyMs: 10_000, burst: 3 };
/** After an `advance` has thrown, by the log's time: commands come in between, and may mend what it met. */
export const ADVANCE_AGAIN_MS = 60_000;
const FAILED_MAX = 1_000;
/** Starts the key of a rule. The key of a player's call starts with a digit. */
const OUT_OF_STEPS = 'steps ';
const OF_PLAYER = '\n';
/** A snapshot lists overdue work among the idle features, with this before its name. */
const OVERDUE = 'overdue ';
/** If more players overrun a rule, its budget falls for everybody. One account's characters can't cause that. */
export const OVERRUN_PLAYERS_MAX: number = CHARACTERS_MAX;
const NONE: ReadonlySet<string> = new Set();

interface FailedCall {
  readonly player: number;
  readonly call: string;
}

export class Faults {
  /** Features that are not advanced, and the keys of rules that are turned off, until when. */
  readonly #idleUntilMs = new Map<string, number>();
  /** By player and call: as `paidAtMs` of `base/pace`. */
  readonly #paidAtMs = new Map<string, number>();
  /** Says when the log repeats work that has failed. Only `status` reads it, also after a restart or a restore. */
  readonly overdue: Map<string, number> = new Map();

  get isEmpty(): boolean {
    return this.#idleUntilMs.size + this.#paidAtMs.size + this.overdue.size === 0;
  }

  /** Forgets what is over by then. */
  expire(nowMs: number): void {
    if (this.isEmpty) return;
    for (const untilMs of [this.#idleUntilMs, this.#paidAtMs, this.overdue]) {
      for (const [name, ms] of untilMs) if (ms <= nowMs) untilMs.delete(name);
    }
  }

  /** The features that are not to be advanced now, and the keys of the rules that are turned off. */
  get idle(): ReadonlySet<string> {
    return this.#idleUntilMs.size === 0 ? NONE : new Set(this.#idleUntilMs.keys());
  }

  /** When a feature is to be advanced again, if it is not now. */
  idleUntilMs(feature: string): number | undefined {
    return this.#idleUntilMs.get(feature);
  }

  advanceFailed(feature: string, nowMs: number): void {
    this.#idleUntilMs.set(feature, nowMs + ADVANCE_AGAIN_MS);
  }

  /** `at` names a rule, so the code bounds this list. */
  workFailed(at: string, againMs: number): void {
    this.overdue.set(at, Math.max(Math.ceil(againMs), this.overdue.get(at) ?? 0));
  }

  /** The rule with this key throws instead of running, until it's turned on. See `skipKey` and `messageKey`. */
  turnOff(key: string): void {
    this.#idleUntilMs.set(key, Number.MAX_SAFE_INTEGER);
  }

  /** Turns the rule off for a short time, if this key is a further one of many messages that it has hung in. */
  pauseAfter(key: string, nowMs: number): void {
    const rule = ruleOfMessage(key);
    if (rule === undefined || this.isOff(key) || this.isOff(skipKey(rule))) return;
    const earlier = [...this.#idleUntilMs.keys()].filter((each) => ruleOfMessage(each) === rule);
    if (earlier.length >= HANGS_MAX) this.#idleUntilMs.set(skipKey(rule), nowMs + HANG_PAUSE_MS);
  }

  turnOn(key: string): void {
    this.#idleUntilMs.delete(key);
  }

  isOff(key: string): boolean {
    return this.#idleUntilMs.has(key);
  }

  turnAllOn(): void {
    for (const key of this.#idleUntilMs.keys()) if (key.startsWith(SKIPPED)) this.#idleUntilMs.delete(key);
  }

  /** Ends the pauses of calls that threw, and the reduced budgets of rules that ran out of steps. */
  forgetFailedCalls(): void {
    this.#paidAtMs.clear();
  }

  isTooOften(asked: FailedCall, nowMs: number): boolean {
    if (this.#paidAtMs.size === 0) return false;
    return earlyMs(FAULT_PACE, this.#paidAtMs.get(keyOf(asked)) ?? 0, nowMs) > 0;
  }

  /** Services and operators, who are player 0, are not held back. */
  callFailed(asked: FailedCall, nowMs: number): void {
    if (asked.player === 0) return;
    this.#count(keyOf(asked), nowMs);
  }

  /** `key` is a rule, or comes from `playersRule`. */
  ranOutOfSteps(key: string, nowMs: number): void {
    this.#count(OUT_OF_STEPS + key, nowMs);
  }

  /** Returns the keys that have run out of steps too often, and the rules that a crowd has just overrun. */
  reducedRules(nowMs: number): ReadonlySet<string> {
    if (this.#paidAtMs.size === 0) return NONE;
    const rules = new Set<string>();
    const players = new Map<string, number>();
    for (const [counted, paidAtMs] of this.#paidAtMs) {
      if (!counted.startsWith(OUT_OF_STEPS)) continue;
      const key = counted.slice(OUT_OF_STEPS.length);
      if (earlyMs(FAULT_PACE, paidAtMs, nowMs) > 0) rules.add(key);
      const [rule = key] = key.split(OF_PLAYER, 1);
      players.set(rule, (players.get(rule) ?? 0) + 1);
    }
    for (const [rule, count] of players) if (count > OVERRUN_PLAYERS_MAX) rules.add(rule);
    return rules;
  }

  #count(key: string, nowMs: number): void {
    this.#paidAtMs.set(key, paidAfter(FAULT_PACE, this.#paidAtMs.get(key) ?? 0, nowMs));
    const [oldest] = this.#paidAtMs.keys();
    if (this.#paidAtMs.size > FAILED_MAX && oldest !== undefined) this.#paidAtMs.delete(oldest);
  }

  save(writer: ByteWriter): void {
    const overdue = Array.from(this.overdue, ([at, ms]) => [OVERDUE + at, ms] as const);
    for (const untilMs of [new Map([...this.#idleUntilMs, ...overdue]), this.#paidAtMs]) {
      writer.varint(untilMs.size);
      for (const [name, ms] of untilMs) writer.text(name).varint(ms);
    }
  }

  static load(reader: ByteReader): Faults {
    const faults = new Faults();
    for (const untilMs of [faults.#idleUntilMs, faults.#paidAtMs]) {
      const count = reader.varint();
      for (let i = 0; i < count; i++) untilMs.set(reader.text(), reader.varint());
    }
    for (const [key, ms] of faults.#idleUntilMs)
      if (key.startsWith(OVERDUE) && faults.#idleUntilMs.delete(key)) faults.overdue.set(key.slice(OVERDUE.length), ms);
    return faults;
  }
}

/** For tests and simulations: a real node survives a bug in a stock feature, but these must not overlook it. */
export function throwIfStock({ isStock, cause }: { readonly isStock?: boolean; readonly cause: unknown }): void {
  if (isStock === true) throw cause;
}

/** Returns the key under which a player's overruns of a rule count. A rule without a player is its own key. */
export function playersRule(rule: string, player: number): string {
  return player > 0 ? rule + OF_PLAYER + player : rule;
}

function keyOf({ player, call }: FailedCall): string {
  return `${player} ${call}`;
}
