// Slows down an address whose sign-ins keep failing.
//
// `console-service.ts` asks before each sign-in. Nobody can guess a key, so this only saves the world's time. There is
// no limit across addresses, because a stranger could lock the staff out with it.
import { earlyMs, type Pace, paidAfter } from '../../base/pace.ts';
import type { Clock } from '../../runtime/ports.ts';

export const FAILURE_PACE: Pace = { everyMs: 6_000, burst: 10 };
/** At this limit, the address with the oldest failure is forgotten. */
const ADDRESSES_MAX = 10_000;

export class FailedSignIns {
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  /** Each number is a `paidAtMs` of `base/pace`. */
  readonly #paid = new Map<string, number>();

  constructor(clock: Pick<Clock, 'monotonicMs'>) {
    this.#clock = clock;
  }

  /** Counts a sign-in as failed until `forgive`, so that many at once can't pass. Returns false if it must wait. */
  admit(address: string): boolean {
    const [paidAtMs = 0, nowMs] = [this.#paid.get(address), this.#clock.monotonicMs()];
    if (earlyMs(FAILURE_PACE, paidAtMs, nowMs) > 0) return false;
    this.#paid.delete(address);
    const [oldest] = this.#paid.keys();
    if (oldest !== undefined && this.#paid.size >= ADDRESSES_MAX) this.#paid.delete(oldest);
    this.#paid.set(address, paidAfter(FAILURE_PACE, paidAtMs, nowMs));
    return true;
  }

  forgive(address: string): void {
    const paidAtMs = this.#paid.get(address);
    if (paidAtMs !== undefined) this.#paid.set(address, paidAtMs - FAILURE_PACE.everyMs);
  }
}
