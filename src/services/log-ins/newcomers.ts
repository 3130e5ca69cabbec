// Limits how fast one address makes accounts, so that no single program fills the world.
//
// `accounts.ts` asks before it makes an account. Players who have one are never limited here. Gateways that share a cache
// share the count. Others count by themselves. Guests can't give their starting goods away, and all other players can.
// So sign-ups and characters have a smaller share.
import type { Outcome } from '../../base/errors.ts';
import type { Pace } from '../../base/pace.ts';
import type { Cache, Clock, Secrets } from '../../runtime/ports.ts';
import { earlyIn, siteOf } from './networks.ts';

/** A large school gets in at once. A program then makes 8,640 accounts a day, and needs 15 months to fill a world. */
export const NEWCOMERS: Pace = { everyMs: 10_000, burst: 2_000 };
/**
 * It's for passwords that make or free a player, and again for characters. A school signs up at once, and a program
 * must keep going. So the rate limits the program: it gains less from this burst than from one more day.
 */
export const SIGN_UPS: Pace = { everyMs: 60_000, burst: 1_400 };
const PACES = { newcomers: NEWCOMERS, 'sign-ups': SIGN_UPS, characters: SIGN_UPS } as const;
export type Share = keyof typeof PACES;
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

  /** Counts one new account in each share. Returns the answer for a player who has to wait, or `undefined`. */
  async charge(
    address: string | undefined,
    shares: readonly Share[] = ['newcomers'],
  ): Promise<Outcome<never> | undefined> {
    if (address === undefined) return undefined;
    for (const name of shares) {
      const retryAfterMs = await earlyIn(this.#o, siteOf(address), { name, ...PACES[name] });
      if (retryAfterMs === 0) continue;
      this.#refusedAtMs = this.#o.clock.monotonicMs();
      return { kind: 'unavailable', retryAfterMs, detail: `too many new accounts come from ${address}` };
    }
    return undefined;
  }

  /** It names no address, because everybody may be able to read the status. */
  trouble(): string | undefined {
    if (this.#o.clock.monotonicMs() - this.#refusedAtMs >= REPORTED_MS) return undefined;
    return 'New players from one address have to wait, because it has made too many accounts. If a proxy stands in front of the gateway, name it with --trust-proxy';
  }
}
