// Limits how fast one address makes accounts, so that no single program fills the world.
//
// `accounts.ts` asks before it makes an account. Players who have one are never limited here. Gateways that share a cache
// share the count. Others count by themselves.
import type { Outcome } from '../../base/errors.ts';
import type { Pace } from '../../base/pace.ts';
import type { Cache, Clock, Secrets } from '../../runtime/ports.ts';

/** A large school gets in at once. A program then makes 8,640 accounts a day, and needs 15 months to fill a world. */
export const NEWCOMERS: Pace = { everyMs: 10_000, burst: 2_000 };
/** `status` reports a refusal for this long. */
export const REPORTED_MS = 600_000;

export interface NewcomersOptions {
  readonly cache: Pick<Cache, 'charge'>;
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly secrets: Pick<Secrets, 'digest'>;
}

export class Newcomers {
  readonly #o: NewcomersOptions;
  #refusedAtMs = -Infinity;

  constructor(options: NewcomersOptions) {
    this.#o = options;
  }

  /** Counts one new account. Returns the answer for a player who has to wait, or `undefined`. */
  async charge(address: string | undefined): Promise<Outcome<never> | undefined> {
    if (address === undefined) return undefined;
    const { cache, clock, secrets } = this.#o;
    const early = await cache.charge(`newcomers/${secrets.digest(address)}`, NEWCOMERS);
    // A cache that is down must not shut new players out.
    if (early.kind !== 'done' || early.value === 0) return undefined;
    this.#refusedAtMs = clock.monotonicMs();
    return { kind: 'unavailable', retryAfterMs: early.value, detail: `too many new accounts come from ${address}` };
  }

  /** It names no address, because everybody may be able to read the status. */
  trouble(): string | undefined {
    if (this.#o.clock.monotonicMs() - this.#refusedAtMs >= REPORTED_MS) return undefined;
    return 'New players from one address have to wait, because it has made too many accounts. If a proxy stands in front of the gateway, name it with --trust-proxy';
  }
}
