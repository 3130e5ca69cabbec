// Limits how many commands of players a gateway has under way at one log, once that log is overloaded.
//
// `route.ts` has one for each log. There is no limit until the log refuses a command. Then the window halves, and grows
// again with each answer. Commands beyond it wait here, so the leader spends its time on commands and not on refusals.
// A longer line grows its window faster, so players wait about equally long at all gateways.
// Invariant: a command is refused here only if the log has refused each of its attempts.
import type { Clock } from '../../runtime/ports.ts';
import { type WaitingCall, WaitingLine } from '../../runtime/waiting-line.ts';
import { playerOfCall } from '../../wire/calls/senders.ts';
import type { GroupAnswer } from '../../wire/peers/peer.ts';

const WINDOW_MIN = 4;
/** In each round trip, the window grows by this share of the line. It doubles at most. */
const GROWTH = 1 / 32;
/** After so long without a refusal or a line, the window has no limit again. */
const CALM_MS = 5_000;
const SWEEP_MS = 10;

type FinalAnswer = Exclude<GroupAnswer, { kind: 'moved' }>;

export interface WindowedAsk {
  /** The command. Its player takes turns with the others. */
  readonly body?: Uint8Array;
  answer(answer: FinalAnswer): void;
}

/** One attempt of a command at the log. The sender hands it back to `ended`, once. */
export interface Turn<Ask extends WindowedAsk> {
  readonly window: AskWindow<Ask>;
  readonly ask: Ask;
  /** When the command came to the window. */
  readonly sinceMs: number;
  /** How often the window had paused when the attempt began. */
  readonly pauses: number;
}

export class AskWindow<Ask extends WindowedAsk> {
  readonly #clock: Clock;
  readonly #begin: (turn: Turn<Ask>, nowMs: number) => void;
  readonly #line = new WaitingLine<WaitingCall & { readonly ask: Ask }>();
  #window = Number.POSITIVE_INFINITY;
  #underWay = 0;
  /** Refusals of commands that left together pause and halve the window once. */
  #pauses = 0;
  #crowdedMs = 0;
  /** Until then the log works off its backlog, and waiting commands stay here. */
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
    if (answer.kind === 'answered') this.#window += Math.min(1, (GROWTH * this.#line.length) / this.#window);
    // After a stall, the log may be free long before the time that it named.
    if (this.#underWay === 0) this.#pausedUntilMs = 0;
    turn.ask.answer(answer);
    this.#sendWaiting();
  }

  /** The node ends. Waiting commands get no answer. */
  stop(): void {
    this.#cancelSweep?.();
  }

  #send(ask: Ask, sinceMs: number, nowMs: number): void {
    this.#underWay += 1;
    this.#begin({ window: this, ask, sinceMs, pauses: this.#pauses }, nowMs);
  }

  #refused({ ask, sinceMs, pauses }: Turn<Ask>, retryAfterMs: number): void {
    const nowMs = this.#clock.monotonicMs();
    if (pauses === this.#pauses) {
      this.#pauses += 1;
      this.#window = Math.max(WINDOW_MIN, Math.min(this.#window, this.#underWay + 1) / 2);
      this.#pausedUntilMs = nowMs + retryAfterMs;
    }
    this.#crowdedMs = nowMs;
    this.#line.rejoin(waiting(ask, sinceMs), nowMs);
    this.#sweepSoon();
  }

  #sendWaiting(): void {
    // A full route answers at once, and each answer would call this again.
    if (this.#isSending || this.#line.length === 0) return;
    this.#isSending = true;
    const nowMs = this.#clock.monotonicMs();
    this.#line.refuseOverdue(nowMs);
    while (this.#underWay < this.#window && nowMs >= this.#pausedUntilMs) {
      const next = this.#line.next(this.#window);
      if (next === undefined) break;
      this.#send(next.ask, next.sinceMs, nowMs);
    }
    this.#isSending = false;
  }

  #sweepSoon(): void {
    this.#cancelSweep ??= this.#clock.wakeAt(this.#clock.monotonicMs() + SWEEP_MS, () => {
      this.#cancelSweep = undefined;
      this.#crowdedMs = this.#clock.monotonicMs();
      this.#sendWaiting();
      if (this.#line.length > 0) this.#sweepSoon();
    });
  }
}

function waiting<Ask extends WindowedAsk>(ask: Ask, sinceMs: number): WaitingCall & { readonly ask: Ask } {
  const player = ask.body === undefined ? 0 : playerOfCall('command', ask.body);
  return { ask, player, sinceMs, refuse: (retryAfterMs) => ask.answer({ kind: 'unavailable', retryAfterMs }) };
}
