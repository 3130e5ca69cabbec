// The cache of a gateway that shares nothing with others: the default, which needs no server.
import { noteLimit } from '../../base/reached-limits.ts';
import { earlyMs, type Pace, paidAfter } from '../../base/pace.ts';
import type { Cache, CachedValue, Clock, EngineAnswer } from '../../runtime/ports.ts';

/** Beyond it the oldest go. */
const VALUES_MAX = 100_000;

interface Kept extends CachedValue {
  readonly untilMs: number;
}

export class MemoryCache implements Cache {
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  /** In the order in which they came. */
  readonly #values = new Map<string, Kept>();
  readonly #paidAtMs = new Map<string, number>();

  constructor(clock: Pick<Clock, 'monotonicMs'>) {
    this.#clock = clock;
  }

  async get(keys: readonly string[]): Promise<EngineAnswer<readonly (string | undefined)[]>> {
    return { kind: 'done', value: keys.map((key) => this.#find(key)?.value) };
  }

  async put(values: readonly CachedValue[]): Promise<EngineAnswer<null>> {
    const nowMs = this.#clock.monotonicMs();
    for (const value of values) {
      if ((this.#find(value.key)?.place ?? 0) > value.place) continue;
      this.#values.delete(value.key);
      this.#values.set(value.key, { ...value, untilMs: nowMs + value.forMs });
    }
    forgetOldest(this.#values);
    return { kind: 'done', value: null };
  }

  async charge(key: string, pace: Pace): Promise<EngineAnswer<number>> {
    const nowMs = this.#clock.monotonicMs();
    const paidAtMs = this.#paidAtMs.get(key) ?? 0;
    const early = earlyMs(pace, paidAtMs, nowMs);
    if (early === 0) {
      this.#paidAtMs.delete(key);
      this.#paidAtMs.set(key, paidAfter(pace, paidAtMs, nowMs));
      if (this.#paidAtMs.size > VALUES_MAX && (this.#paidAtMs.values().next().value ?? 0) > nowMs)
        noteLimit('rate-limits');
      forgetOldest(this.#paidAtMs);
    }
    return { kind: 'done', value: early };
  }

  async close(): Promise<void> {
    this.#values.clear();
  }

  #find(key: string): Kept | undefined {
    const kept = this.#values.get(key);
    return kept === undefined || kept.untilMs <= this.#clock.monotonicMs() ? undefined : kept;
  }
}

function forgetOldest(kept: Map<string, unknown>): void {
  for (const key of kept.keys()) {
    if (kept.size <= VALUES_MAX) return;
    kept.delete(key);
  }
}
