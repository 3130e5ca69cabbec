// How calls ended and how long they took, by call: since the beginning and in the latest window.
//
// Every call of every test player is recorded; `crowd.ts` takes a summary each second for the screen
// and one at the end for the report. Bounded by the number of calls that there are.
import { Histogram } from '../adapters/node/histogram.ts';
import type { Outcome } from '../base/errors.ts';
import type { CallSummary, Latency } from '../wire/status/world-view.ts';

export type OutcomeKind = Outcome<unknown>['kind'];

/** The name of the summary of all calls together. */
export const ALL_CALLS = 'all calls';

/** How some calls ended, and how long they took. */
export class Outcomes {
  readonly counts: Record<OutcomeKind, number> = { done: 0, rejected: 0, unavailable: 0, uncertain: 0 };
  readonly times: Histogram = new Histogram();

  record(kind: OutcomeKind, durationMs: number): void {
    this.counts[kind] += 1;
    this.times.record(durationMs);
  }

  merge({ counts, times }: Outcomes): void {
    for (const kind of ['done', 'rejected', 'unavailable', 'uncertain'] as const) this.counts[kind] += counts[kind];
    this.times.merge(times);
  }

  get latency(): Latency {
    return latencyOf(this.times);
  }
}

export class Tally {
  readonly #calls = new Map<string, { readonly all: Outcomes; readonly window: Histogram }>();

  record(call: string, kind: OutcomeKind, durationMs: number): void {
    const tally = this.#calls.get(call) ?? { all: new Outcomes(), window: new Histogram() };
    this.#calls.set(call, tally);
    tally.all.record(kind, durationMs);
    tally.window.record(durationMs);
  }

  /** How often a call ended so, since the beginning. */
  count(call: string, kind: OutcomeKind): number {
    return this.#calls.get(call)?.all.counts[kind] ?? 0;
  }

  /**
   * All calls together, then each by name. Ends the window that began `windowMs` ago, of which
   * `recent` speaks, and begins the next one.
   */
  summarize(windowMs: number): readonly CallSummary[] {
    const summaryOf = (call: string, all: Outcomes, window: Histogram): CallSummary => {
      const perSecond = windowMs <= 0 ? 0 : (window.count * 1000) / windowMs;
      return { call, ...all.counts, ...all.latency, recent: { perSecond, ...latencyOf(window) } };
    };
    const [sum, recent] = [new Outcomes(), new Histogram()];
    const byName = [...this.#calls]
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([call, { all, window }]) => {
        sum.merge(all);
        recent.merge(window);
        const summary = summaryOf(call, all, window);
        window.clear();
        return summary;
      });
    return [summaryOf(ALL_CALLS, sum, recent), ...byName];
  }
}

function latencyOf(histogram: Histogram): Latency {
  return {
    p50Ms: histogram.quantileMs(0.5),
    p99Ms: histogram.quantileMs(0.99),
    maxMs: histogram.maxMs,
  };
}
