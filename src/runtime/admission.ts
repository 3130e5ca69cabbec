// Decides which commands a leader appends, so that its log never holds more work than it can answer in time.
//
// Each driver of a log has one. It stands outside the state machine, so a replay doesn't depend on it.
// 1. The limit is a time. The copy measures what applying an entry costs, and turns that into a number of commands.
// 2. Players, services with a session, and the world's own commands each have a share. None can use up another's.
// 3. A repeat of a waiting command gets that command's answer, and no entry of its own.
// 4. A session that is refused again and again gets a place in a reserve. Without it, the players of the nearest gateway
//    would take each place that comes free.
// Invariants: a refused command is in no log. A repeat of a waiting command is never refused.
import { renewedMap } from '../base/renewed-map.ts';
import { type Sender, sessionOfCommand } from '../wire/calls/senders.ts';
import type { AckLevel } from '../wire/calls/levels.ts';
import { type GroupAnswer, overloaded } from '../wire/peers/peer.ts';
import { ApplyCost } from './apply-cost.ts';
import type { Clock } from './ports.ts';
import { RefusedSessions } from './refused-sessions.ts';

/** Work that is ready and waits to be applied. */
const BACKLOG_MS_MAX = 100;
/** Work of one share, with what is on its way to the followers. A round trip between continents takes up to 400 ms. */
const ADMITTED_MS_MAX = 500;
/** A command that waits longer shows that the disk or the links are the limit, and not the rules. */
const STUCK_MS = 1_000;
/** So many commands may always wait, however slow the machine is. */
const ADMITTED_MIN: Readonly<Record<Sender, number>> = { player: 32, service: 32, world: 256 };
/** A session may use one more place of the reserve for each such wait. So shorter waits can't crowd out a longer one. */
const RESERVE_STEP_MS = 250;
const RESERVE_MAX = 32;
/** Callers of one command. A gateway makes at most twelve attempts, so the oldest caller has given up by then. */
const CALLERS_MAX = 16;
/** After this many commands, `renewedMap` copies the map of callers. */
const RENEW_EVERY = 2_048;
const RETRY_AFTER_MS_MIN = 20;
const RETRY_AFTER_MS_MAX = 1_000;

type Answer = (answer: GroupAnswer) => void;

export interface AdmissionLimits {
  /** A fixed share for players and for services. The simulator sets it, because applying takes no time there. */
  readonly admittedMax?: number;
}

export interface AdmissionOptions {
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly limits?: AdmissionLimits | undefined;
  /** The last entry that is applied. */
  readonly applied: () => number;
  /** The last entry that may be applied. */
  readonly applicable: () => number;
}

/** A command that the driver may append. */
export interface AdmittedCommand {
  /** Answers every caller of the command. The driver calls it exactly once, also if the log refuses the command. */
  readonly answer: Answer;
  /** Frees its room before the answer, where that waits for other copies. */
  readonly applied: () => void;
}

export class Admission {
  readonly #o: AdmissionOptions;
  readonly #cost = new ApplyCost();
  /** Commands that are admitted and not applied. */
  readonly #admitted: Record<Sender, number> = { player: 0, service: 0, world: 0 };
  /** Counts those of them that have a place in the reserve. */
  readonly #reserved: Record<Sender, number> = { player: 0, service: 0, world: 0 };
  readonly #refused = new RefusedSessions();
  /** By session, number and level. */
  #callers = new Map<string, Answer[]>();
  #entered = 0;
  /** One command at a time is timed. */
  #timed: { readonly command: AdmittedCommand; readonly sinceMs: number } | undefined;

  constructor(options: AdmissionOptions) {
    this.#o = options;
  }

  /** Returns `undefined` if the driver must not append the command: it's refused, or it waits already. */
  admit(command: Uint8Array, answer: Answer, level: AckLevel = 'quorum'): AdmittedCommand | undefined {
    const { sender, session, number } = sessionOfCommand(command);
    const key = sender === 'world' ? undefined : `${session}.${number}.${level}`;
    const callers = key === undefined ? undefined : this.#callers.get(key);
    if (callers !== undefined) {
      callers.push(answer);
      if (callers.length > CALLERS_MAX) callers.shift()?.({ kind: 'uncertain' });
      return undefined;
    }
    const hasRoom = this.#hasRoom(sender);
    if (hasRoom || this.#hasReserveFor(sender, session)) {
      this.#refused.admitted(session);
      return this.#enter(sender, key, [answer], !hasRoom);
    }
    answer(overloaded(this.#retryAfterMs));
    return undefined;
  }

  /** Runs `apply`, and learns from it what an entry costs. */
  measure<Result>(apply: () => Result): Result {
    const { applied, clock } = this.#o;
    const before = applied();
    if (before >= this.#o.applicable()) return apply();
    const beganMs = clock.monotonicMs();
    const result = apply();
    this.#cost.add(applied() - before, clock.monotonicMs() - beganMs);
    return result;
  }

  #hasRoom(sender: Sender): boolean {
    const admitted = this.#admitted[sender];
    const fixedMax = this.#o.limits?.admittedMax;
    if (fixedMax !== undefined && sender !== 'world') return admitted < fixedMax;
    if (admitted < ADMITTED_MIN[sender]) return true;
    const { entryMs } = this.#cost;
    if (admitted * entryMs >= ADMITTED_MS_MAX) return false;
    if (sender === 'world') return true;
    const backlogMs = (this.#o.applicable() - this.#o.applied()) * entryMs;
    return backlogMs < BACKLOG_MS_MAX && this.#waitedMs < STUCK_MS;
  }

  #hasReserveFor(sender: Sender, session: number): boolean {
    if (sender === 'world') return false;
    const waitedMs = this.#refused.refused(session, this.#o.clock.monotonicMs());
    return this.#reserved[sender] < Math.min(Math.floor(waitedMs / RESERVE_STEP_MS), RESERVE_MAX);
  }

  #enter(sender: Sender, key: string | undefined, callers: Answer[], isReserved: boolean): AdmittedCommand {
    let isCounted = true;
    const command: AdmittedCommand = {
      applied: () => {
        if (!isCounted) return;
        isCounted = false;
        this.#admitted[sender] -= 1;
        if (isReserved) this.#reserved[sender] -= 1;
        if (this.#timed?.command === command) this.#timed = undefined;
      },
      answer: (answer) => {
        command.applied();
        if (key !== undefined) this.#callers.delete(key);
        for (const caller of callers) caller(answer);
      },
    };
    this.#admitted[sender] += 1;
    if (isReserved) this.#reserved[sender] += 1;
    if (++this.#entered % RENEW_EVERY === 0) this.#callers = renewedMap(this.#callers);
    if (key !== undefined) this.#callers.set(key, callers);
    this.#timed ??= { command, sinceMs: this.#o.clock.monotonicMs() };
    return command;
  }

  get #waitedMs(): number {
    return this.#timed === undefined ? 0 : this.#o.clock.monotonicMs() - this.#timed.sinceMs;
  }

  /** About when half of the waiting work is done. */
  get #retryAfterMs(): number {
    const { player, service, world } = this.#admitted;
    const workMs = Math.max((player + service + world) * this.#cost.entryMs, this.#waitedMs);
    return Math.min(Math.max(Math.round(workMs / 2), RETRY_AFTER_MS_MIN), RETRY_AFTER_MS_MAX);
  }
}
