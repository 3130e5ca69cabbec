// Keeps a studio's slow operator queries from stopping a node at each count.
//
// `auditor.ts` has one for each copy. Nobody can divide a studio's query, so a slow one runs rarely, and `status` names it.
import type { Clock } from '../../runtime/ports.ts';
import type { SlowQuery } from '../../wire/status/status.ts';
import type { Query } from '../../world/core/feature.ts';

/** Players notice a longer pause. */
export const SLOW_MS = 100;
/** One slow run may be the machine's fault, or the garbage collector's. */
const SLOW_RUNS = 2;
export const SLOW_REST_MS = 600_000;

interface LastRun {
  /** New rules have another query under the same name. */
  readonly query: Query;
  readonly fact: unknown;
  readonly atMs: number;
  readonly tookMs: number;
  /** Slow runs in a row. */
  readonly runs: number;
}

export class SlowQueries {
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  /** By call, for the queries that were slow at their last run. */
  #slow = new Map<string, LastRun>();
  #before = new Map<string, LastRun>();
  #isFresh = false;

  constructor(clock: Pick<Clock, 'monotonicMs'>) {
    this.#clock = clock;
  }

  /** Begins a count. A fresh one runs every query. */
  begin(isFresh: boolean): void {
    this.#before = this.#slow;
    this.#slow = new Map();
    this.#isFresh = isFresh;
  }

  /** Returns the result of `run`, or its last result while the query rests. */
  answer(call: string, query: Query, run: () => unknown): unknown {
    const known = this.#before.get(call);
    const last = known?.query === query ? known : undefined;
    const atMs = this.#clock.monotonicMs();
    if (last !== undefined && last.runs >= SLOW_RUNS && !this.#isFresh && atMs < last.atMs + SLOW_REST_MS) {
      this.#slow.set(call, last);
      return last.fact;
    }
    const fact = run();
    const tookMs = Math.round(this.#clock.monotonicMs() - atMs);
    if (tookMs >= SLOW_MS) this.#slow.set(call, { query, fact, atMs, tookMs, runs: (last?.runs ?? 0) + 1 });
    return fact;
  }

  get resting(): readonly SlowQuery[] {
    const nowMs = this.#clock.monotonicMs();
    return [...this.#slow].flatMap(([call, { atMs, tookMs, runs }]) =>
      runs < SLOW_RUNS ? [] : [{ call, tookMs, ageMs: Math.round(nowMs - atMs) }],
    );
  }
}
