// A rate limit with room for bursts: so many a second on average, so many at once.
//
// Each player's link has one for calls and one for motion. What was refused is counted on as debt, so
// that someone who takes refusals for an invitation is told apart from someone who was hasty once.
import type { Outcome } from '../../base/errors.ts';
import { earlyMs, type Pace, paidAfter } from '../../base/pace.ts';

/** `over`: more than the rate allows. `flood`: went on regardless until the debt was full. */
export type Admission = 'admitted' | 'over' | 'flood';

export interface BucketLimits {
  readonly perSecond: number;
  readonly burst: number;
  readonly debtMax: number;
}

export class TokenBucket {
  readonly #limits: BucketLimits;
  /** Thousandths of a token, so that whole milliseconds fill it without fractions. */
  #level: number;
  #filledAtMs: number;

  constructor(limits: BucketLimits, nowMs: number) {
    this.#limits = limits;
    this.#level = limits.burst * 1_000;
    this.#filledAtMs = nowMs;
  }

  take(nowMs: number): Admission {
    const { perSecond, burst, debtMax } = this.#limits;
    const filled = this.#level + (nowMs - this.#filledAtMs) * perSecond;
    this.#filledAtMs = nowMs;
    this.#level = Math.min(filled, burst * 1_000) - 1_000;
    if (this.#level >= 0) return 'admitted';
    return this.#level >= -debtMax * 1_000 ? 'over' : 'flood';
  }

  /** Takes a token if there is one. A refusal leaves no debt. */
  tryTake(nowMs: number): boolean {
    const isAdmitted = this.take(nowMs) === 'admitted';
    if (!isAdmitted) this.#level += 1_000;
    return isAdmitted;
  }
}

// One player's pace in the calls that have one: asked too fast, they are not passed on. A session has one. The log holds
// them to the same pace by its own time and whichever gateway they come through; this spares it the entries of a flood.
// What did not happen is not charged, or a mistake would cost the next true word; a flood of mistakes is charged all the
// same.

/** As `paidAtMs` of `base/pace`: of what was asked, and of what was given back of that. */
interface Charged {
  paidAtMs: number;
  backAtMs: number;
}

export class CallPaces {
  /** As many as there are calls with a pace. */
  readonly #charged = new Map<string, Charged>();

  /**
   * `undefined` when it may be asked. Else it is `unavailable` until it may, never `rejected`: what is
   * asked too fast may be the repeat of a command that was applied, and then a refusal would be a lie.
   */
  tooFast(call: string, pace: Pace, nowMs: number): Outcome<never> | undefined {
    const charged = this.#charged.get(call) ?? { paidAtMs: 0, backAtMs: 0 };
    const early = earlyMs(pace, charged.paidAtMs, nowMs);
    if (early > 0) return { kind: 'unavailable', retryAfterMs: early };
    charged.paidAtMs = paidAfter(pace, charged.paidAtMs, nowMs);
    this.#charged.set(call, charged);
    return undefined;
  }

  /** It was asked and did not happen: its charge is given back, which has the same pace. */
  giveBack(call: string, pace: Pace, nowMs: number): void {
    const charged = this.#charged.get(call);
    if (charged === undefined || earlyMs(pace, charged.backAtMs, nowMs) > 0) return;
    charged.backAtMs = paidAfter(pace, charged.backAtMs, nowMs);
    charged.paidAtMs -= pace.everyMs;
  }
}

const UPDATE_BURST = 60;
const UPDATE_DEBT_MAX = 1_000;

/** Twice the tick, so that a burst after a stall passes; more is dropped, since newer ones follow. */
export function motionLimits(tickMs: number): BucketLimits {
  return { perSecond: Math.ceil(2_000 / tickMs), burst: UPDATE_BURST, debtMax: UPDATE_DEBT_MAX };
}
