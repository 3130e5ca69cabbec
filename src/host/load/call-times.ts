// Times the calls that bots begin during one measurement.
//
// `bot-runner.ts` makes one for each step. It waits for late answers, so a stalled world can't look fast.
import { Histogram } from '../../adapters/node/histogram.ts';
import type { Outcome } from '../../base/errors.ts';
import type { CallFigures, TimedCalls } from './load-report.ts';

/** A failed call counts as if it had taken the client's whole deadline. */
export const FAILED_MS = 15_000;

class CallCounts {
  readonly #counts = { done: 0, rejected: 0, failed: 0 };
  readonly #times = new Histogram();

  add(outcome: Outcome<unknown>, tookMs: number): void {
    const isRefusal = outcome.kind === 'rejected' && outcome.reason !== 'faulty-call';
    const kind = outcome.kind === 'done' ? 'done' : isRefusal ? 'rejected' : 'failed';
    this.#counts[kind] += 1;
    if (!isRefusal) this.#times.record(kind === 'done' ? tookMs : FAILED_MS);
  }

  get figures(): CallFigures {
    const at = (share: number): number | null => (this.#times.count === 0 ? null : this.#times.quantileMs(share));
    return { ...this.#counts, p50Ms: at(0.5), p99Ms: at(0.99) };
  }
}

export class CallTimes {
  readonly #nowMs: () => number;
  readonly #all = new CallCounts();
  readonly #byCall = new Map<string, CallCounts>();
  /** Each client limits its open calls, and ends them at its deadline. */
  readonly #open = new Set<Promise<void>>();

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  time(call: string, ask: () => Promise<Outcome<unknown>>): Promise<Outcome<unknown>> {
    const beganMs = this.#nowMs();
    const pending = ask();
    const counts = this.#byCall.get(call) ?? new CallCounts();
    this.#byCall.set(call, counts);
    const counted: Promise<void> = pending.then((outcome) => {
      const tookMs = this.#nowMs() - beganMs;
      for (const each of [counts, this.#all]) each.add(outcome, tookMs);
      this.#open.delete(counted);
    });
    this.#open.add(counted);
    return pending;
  }

  /** Lists the slowest call first. */
  async finish(): Promise<TimedCalls> {
    await Promise.all(this.#open);
    const calls = Array.from(this.#byCall, ([call, { figures }]) => ({ call, ...figures }));
    return { ...this.#all.figures, calls: calls.sort((a, b) => (b.p99Ms ?? 0) - (a.p99Ms ?? 0)) };
  }
}
