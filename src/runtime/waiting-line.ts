// Calls that wait for their turn, oldest first, for a limited time.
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
  readonly sinceMs: number;
  /** The call didn't happen. */
  readonly refuse: (retryAfterMs: number) => void;
}

export class WaitingLine<Call extends WaitingCall> {
  readonly #calls: Call[] = [];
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
    if (this.#calls.length < LINE_CALLS_MAX) this.#calls.push(call);
    else call.refuse(this.#retryAfterMs(call.sinceMs));
  }

  /** A call that had its turn and wasn't served goes back before all younger calls. */
  rejoin(call: Call, nowMs: number): void {
    if (this.#calls.length === 0) this.#form(nowMs);
    else this.#served = Math.max(0, this.#served - 1);
    const younger = this.#calls.findIndex(({ sinceMs }) => sinceMs > call.sinceMs);
    this.#calls.splice(younger < 0 ? this.#calls.length : younger, 0, call);
  }

  next(): Call | undefined {
    const call = this.#calls.shift();
    if (call !== undefined) this.#served += 1;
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
    for (const { refuse } of this.#calls.splice(0, count)) refuse(retryAfterMs);
  }

  /** Grows with the number of calls that come for each one that is served, and with the age of the overload. */
  #retryAfterMs(nowMs: number): number {
    const load = Math.max(1, this.#joined / Math.max(1, this.#served));
    const byLoadMs = Math.min(OVERLOAD_WAIT_MS_MAX * load, RETRY_BY_LOAD_MS_MAX);
    return Math.round(Math.min(Math.max(byLoadMs, (nowMs - this.#overloadedSinceMs) / 2), RETRY_AFTER_MS_MAX));
  }
}
