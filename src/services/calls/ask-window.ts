// Limits how many commands of players a gateway has under way at one log, once that log is overloaded.
//
// `route.ts` has one for each log. There is no limit until the log refuses a command. Then the window halves, and grows
// again with each answer. Commands beyond it wait here, so the leader spends its time on commands and not on refusals.
// Invariant: a command is refused here only if the log has refused each of its attempts.
import type { Clock } from '../../runtime/ports.ts';
import { type WaitingCall, WaitingLine } from '../../runtime/waiting-line.ts';
import type { GroupAnswer } from '../../wire/peers/peer.ts';

const WINDOW_MIN = 4;
/** For each answer while commands wait: an eighth of the window in each round trip. */
const GROWTH = 1 / 8;
/** After so long without a refusal or a line, the window has no limit again. */
const CALM_MS = 5_000;
const SWEEP_MS = 10;

type FinalAnswer = Exclude<GroupAnswer, { kind: 'moved' }>;

export interface WindowedAsk {
  answer(answer: FinalAnswer): void;
}

/** One attempt of a command at the log. The sender hands it back to `ended`, once. */
export interface Turn<Ask extends WindowedAsk> {
  readonly window: AskWindow<Ask>;
  readonly ask: Ask;
  /** When the command came to the window. */
  readonly sinceMs: number;
  /** How often the window had halved when the attempt began. */
  readonly halvings: number;
}

export class AskWindow<Ask extends WindowedAsk> {
  readonly #clock: Clock;
  readonly #begin: (turn: Turn<Ask>, nowMs: number) => void;
  readonly #line = new WaitingLine<WaitingCall & { readonly ask: Ask }>();
  #window = Number.POSITIVE_INFINITY;
  #underWay = 0;
  /** Refusals of commands that left together halve the window once. */
  #halvings = 0;
  #crowdedMs = 0;
  /** Until then only an answer lets the next command go. */
  #pausedUntilMs = 0;
  #isSending = false;
  #cancelSweep: (() => void) | undefined;

  /** `begin` asks the log. */
  constructor(clock: Clock, begin: (turn: Turn<Ask>, nowMs: number) => void) {
    this.#clock = clock;
    this.#begin = begin;
  }

  ask(ask: Ask): void {
    const nowMs = this.#clock.monotonicMs();
    if (nowMs - this.#crowdedMs >= CALM_MS) this.#window = Number.POSITIVE_INFINITY;
    if (this.#line.length === 0 && this.#underWay < this.#window) return this.#send(ask, nowMs, nowMs);
    this.#line.join(waiting(ask, nowMs));
    this.#sweepSoon();
  }

  ended(turn: Turn<Ask>, answer: FinalAnswer): void {
    this.#underWay -= 1;
    if (answer.kind === 'unavailable' && answer.isOverloaded === true) return this.#refused(turn, answer.retryAfterMs);
    if (answer.kind === 'answered' && this.#line.length > 0) this.#window += GROWTH;
    turn.ask.answer(answer);
    this.#sendWaiting();
  }

  /** The node ends. Waiting commands get no answer. */
  stop(): void {
    this.#cancelSweep?.();
  }

  #send(ask: Ask, sinceMs: number, nowMs: number): void {
    this.#underWay += 1;
    this.#begin({ window: this, ask, sinceMs, halvings: this.#halvings }, nowMs);
  }

  #refused({ ask, sinceMs, halvings }: Turn<Ask>, retryAfterMs: number): void {
    const nowMs = this.#clock.monotonicMs();
    if (halvings === this.#halvings) {
      this.#halvings += 1;
      this.#window = Math.min(this.#window, this.#underWay + 1) / 2;
    }
    // The log has no room beyond the calls that it has taken.
    this.#window = Math.max(WINDOW_MIN, Math.min(this.#window, this.#underWay));
    this.#crowdedMs = nowMs;
    this.#pausedUntilMs = nowMs + retryAfterMs;
    this.#line.rejoin(waiting(ask, sinceMs), nowMs);
    this.#sweepSoon();
  }

  #sendWaiting(): void {
    // A full route answers at once, and each answer would call this again.
    if (this.#isSending || this.#line.length === 0) return;
    this.#isSending = true;
    const nowMs = this.#clock.monotonicMs();
    this.#line.refuseOverdue(nowMs);
    while (this.#underWay < this.#window) {
      const next = this.#line.next();
      if (next === undefined) break;
      this.#send(next.ask, next.sinceMs, nowMs);
    }
    this.#isSending = false;
  }

  #sweepSoon(): void {
    this.#cancelSweep ??= this.#clock.wakeAt(this.#clock.monotonicMs() + SWEEP_MS, () => {
      this.#cancelSweep = undefined;
      const nowMs = this.#clock.monotonicMs();
      this.#crowdedMs = nowMs;
      this.#line.refuseOverdue(nowMs);
      if (nowMs >= this.#pausedUntilMs) this.#sendWaiting();
      if (this.#line.length > 0) this.#sweepSoon();
    });
  }
}

function waiting<Ask extends WindowedAsk>(ask: Ask, sinceMs: number): WaitingCall & { readonly ask: Ask } {
  return { ask, sinceMs, refuse: (retryAfterMs) => ask.answer({ kind: 'unavailable', retryAfterMs }) };
}
