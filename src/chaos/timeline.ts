// How the calls of a drill went over time: outcomes and latencies in even spans.
//
// All players' calls go into it, `picture.ts` draws the spans. Bounded: a span keeps a histogram, not calls.
import { type Note, timed } from '../crowd/player.ts';
import { type OutcomeKind, Outcomes } from '../crowd/tally.ts';
import type { OutcomeCounts } from '../wire/status/status.ts';
import type { Latency } from '../wire/status/world-view.ts';

export const SPAN_MS = 250;
/** Two hours; later calls count to the last span. */
const SPANS_MAX = 28_800;

export interface Span {
  readonly atMs: number;
  readonly counts: OutcomeCounts;
  /** Of calls that ended in this span; none ended: `undefined`. */
  readonly latency: Latency | undefined;
}

export interface Totals extends Latency {
  readonly counts: OutcomeCounts;
}

export class Timeline {
  readonly #sinceBeginMs: () => number;
  readonly #spans: Outcomes[] = [];

  constructor(sinceBeginMs: () => number) {
    this.#sinceBeginMs = sinceBeginMs;
  }

  /** Of players; log-ins take as long as hashing does. */
  readonly note: Note = timed((call, kind, durationMs) => {
    if (!call.startsWith('account.')) this.add(kind, durationMs);
  });

  /** A call that ended now. */
  add(kind: OutcomeKind, durationMs: number): void {
    const place = Math.min(SPANS_MAX - 1, Math.max(0, Math.floor(this.#sinceBeginMs() / SPAN_MS)));
    while (this.#spans.length <= place) this.#spans.push(new Outcomes());
    this.#spans[place]?.record(kind, durationMs);
  }

  get spans(): readonly Span[] {
    return this.#spans.map(({ counts, times, latency }, place) => ({
      atMs: place * SPAN_MS,
      counts,
      latency: times.count === 0 ? undefined : latency,
    }));
  }

  /** All calls together. */
  get totals(): Totals {
    const all = new Outcomes();
    for (const span of this.#spans) all.merge(span);
    return { counts: all.counts, ...all.latency };
  }
}
