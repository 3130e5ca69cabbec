// Calls that wait for their turn, for a limited time. Players take turns, and each player's calls keep their order.
//
// `work-line.ts` and a gateway's `ask-window.ts` have one each. A line that keeps moving refuses nobody, because its
// callers would only ask again. A line that has grown too long is overload, and then refuses calls early.
// Source: CoDel for servers, in Ben Maurer, "Fail at Scale" (2015).

/** How long a call may wait in a burst. Overload begins when one has waited longer. */
export const BURST_MS_MAX = 2_000;
/** How long a call may wait under overload. */
export const OVERLOAD_WAIT_MS_MAX = 250;
/** More calls are refused at once. */
export const LINE_CALLS_MAX = 10_000;
/** Overload ends after this time without a refusal. */
const CALM_MS = 1_000;
/** After a burst, clients have time to ask again. */
const RETRY_BY_LOAD_MS_MAX = 2_000;
/** Clients give a call up by then. In a long overload their repeats would only cost time, and outlast the peak. */
const RETRY_AFTER_MS_MAX = 5_000;
/** The load is that of about so many calls that joined last. */
const COUNTED_MAX = 4_096;

export interface WaitingCall {
  readonly player: number;
  readonly sinceMs: number;
  /** The call didn't happen. */
  readonly refuse: (retryAfterMs: number) => void;
}

export class WaitingLine<Call extends WaitingCall> {
  /** The oldest comes first. */
  readonly #calls: Call[] = [];
  /** The same calls by player, in the order of the players' turns. */
  readonly #turns = new Map<number, Call[]>();
  /** The player whose turn it is has had so many calls in it. */
  #takenInTurn = 0;
  readonly #rejoined = new WeakSet<Call>();
  /** When the first call joined that this overload has refused. */
  #overloadedSinceMs = 0;
  #refusedMs = Number.NEGATIVE_INFINITY;
  #joined = 0;
  #served = 0;

  get length(): number {
    return this.#calls.length;
  }

  /** Puts the call at the end, or refuses it if the line is full. */
  join(call: Call): void {
    if (this.#calls.length === 0) this.#form(call.sinceMs);
    this.#joined += 1;
    if (this.#joined > COUNTED_MAX) {
      this.#joined /= 2;
      this.#served /= 2;
    }
    const isFull = this.#calls.length >= LINE_CALLS_MAX;
    if (isFull) return call.refuse(this.#retryAfterMs(call.sinceMs));
    this.#calls.push(call);
    this.#callsOf(call.player).push(call);
  }

  /** A call that had its turn and wasn't served goes back before all younger calls. */
  rejoin(call: Call, nowMs: number): void {
    if (this.#calls.length === 0) this.#form(nowMs);
    else this.#served = Math.max(0, this.#served - 1);
    this.#rejoined.add(call);
    for (const calls of [this.#calls, this.#callsOf(call.player)]) {
      const younger = calls.findIndex(({ sinceMs }) => sinceMs > call.sinceMs);
      calls.splice(younger < 0 ? calls.length : younger, 0, call);
    }
  }

  /**
   * In each round of turns, all waiting players share this many calls equally, and each gets at least one.
   * A player's calls then leave together, so their answers can share a message.
   */
  next(roundCalls: number = 1): Call | undefined {
    const [oldest] = this.#calls;
    const isBack = oldest !== undefined && this.#rejoined.has(oldest);
    const own = isBack ? this.#turns.get(oldest.player) : this.#turns.values().next().value;
    const call = own?.shift();
    if (own === undefined || call === undefined) return undefined;
    this.#takenInTurn += 1;
    if (isBack || own.length === 0 || (this.#takenInTurn + 1) * this.#turns.size > roundCalls) {
      this.#takenInTurn = 0;
      this.#turns.delete(call.player);
      if (own.length > 0) this.#turns.set(call.player, own);
    }
    this.#calls.splice(this.#calls.indexOf(call), 1);
    this.#served += 1;
    return call;
  }

  refuseOverdue(nowMs: number): void {
    const waitMsMax = this.#isOverloaded(nowMs) ? OVERLOAD_WAIT_MS_MAX : BURST_MS_MAX;
    const inTime = this.#calls.findIndex(({ sinceMs }) => nowMs - sinceMs < waitMsMax);
    if (inTime !== 0) this.#refuse(inTime < 0 ? this.#calls.length : inTime, nowMs);
  }

  refuseAll(nowMs: number): void {
    this.#refuse(this.#calls.length, nowMs);
  }

  #callsOf(player: number): Call[] {
    const own = this.#turns.get(player) ?? [];
    if (own.length === 0) this.#turns.set(player, own);
    return own;
  }

  #isOverloaded(nowMs: number): boolean {
    return nowMs - this.#refusedMs < CALM_MS;
  }

  #form(nowMs: number): void {
    if (this.#isOverloaded(nowMs)) return;
    this.#overloadedSinceMs = nowMs;
    this.#joined = 0;
    this.#served = 0;
  }

  #refuse(count: number, nowMs: number): void {
    if (count === 0) return;
    if (!this.#isOverloaded(nowMs)) this.#overloadedSinceMs = this.#calls[0]?.sinceMs ?? nowMs;
    this.#refusedMs = nowMs;
    const retryAfterMs = this.#retryAfterMs(nowMs);
    const refused = this.#calls.splice(0, count);
    for (const { player } of refused) {
      const own = this.#callsOf(player);
      own.shift();
      if (own.length === 0) this.#turns.delete(player);
    }
    for (const { refuse } of refused) refuse(retryAfterMs);
  }

  /** Grows with the number of calls that come for each one that is served, and with the age of the overload. */
  #retryAfterMs(nowMs: number): number {
    const load = Math.max(1, this.#joined / Math.max(1, this.#served));
    const byLoadMs = Math.min(OVERLOAD_WAIT_MS_MAX * load, RETRY_BY_LOAD_MS_MAX);
    return Math.round(Math.min(Math.max(byLoadMs, (nowMs - this.#overloadedSinceMs) / 2), RETRY_AFTER_MS_MAX));
  }
}
