// Limits the guesses of one account's password, without letting a stranger lock its owner out.
//
// `accounts.ts` and `own-account.ts` ask before they check a password. Gateways that share a cache share the counts.
// 1. All addresses share one limit for the account.
// 2. Once that is used up, each address still has a few tries. Its networks and a ceiling limit those too, unless the
//    right password has come from it before.
import type { Outcome } from '../../base/errors.ts';
import type { Pace } from '../../base/pace.ts';
import type { Cache, Secrets } from '../../runtime/ports.ts';
import { earlyAt, earlyIn, networksOf } from './networks.ts';

/** It's for one account, from all addresses together. */
export const GUESSES: Pace = { everyMs: 2_000, burst: 30 };
/** It's for one account and one address, and leaves room for typing mistakes. */
export const SPARE_GUESSES: Pace = { everyMs: 600_000, burst: 5 };
/** It's for one account, from all unknown addresses together. It bounds what a botnet or forged addresses can try. */
export const ALL_SPARE_GUESSES: Pace = { everyMs: 2_000, burst: 2_000 };
const KNOWN_MS = 30 * 86_400_000;

export interface PasswordGuessesOptions {
  readonly cache: Pick<Cache, 'charge' | 'get' | 'put'>;
  readonly secrets: Pick<Secrets, 'digest'>;
}

export class PasswordGuesses {
  readonly #o: PasswordGuessesOptions;

  constructor(options: PasswordGuessesOptions) {
    this.#o = options;
  }

  /** Counts one guess. Returns the answer for a caller who has to wait, or `undefined`. */
  async charge(account: string, address: string | undefined, pace = GUESSES): Promise<Outcome<never> | undefined> {
    const shared = await earlyAt(this.#o.cache, account, pace);
    const early = shared === 0 || address === undefined ? shared : await this.#earlyForSpare(account, address);
    return early === 0 ? undefined : { kind: 'unavailable', retryAfterMs: Math.min(shared, early) };
  }

  /** Remembers that the right password has come from this address. */
  passed(account: string, address: string | undefined): void {
    if (address === undefined) return;
    void this.#o.cache.put([{ key: this.#knownKey(account, address), value: '', place: 0, forMs: KNOWN_MS }]);
  }

  async #earlyForSpare(account: string, address: string): Promise<number> {
    const found = await this.#o.cache.get([this.#knownKey(account, address)]);
    const isKnown = found.kind === 'done' && found.value[0] !== undefined;
    const early = await earlyIn(this.#o, isKnown ? [address] : networksOf(address), {
      name: account,
      ...SPARE_GUESSES,
    });
    return early > 0 || isKnown ? early : earlyAt(this.#o.cache, `spare/${account}`, ALL_SPARE_GUESSES);
  }

  #knownKey(account: string, address: string): string {
    return `known/${account}/${this.#o.secrets.digest(address)}`;
  }
}
