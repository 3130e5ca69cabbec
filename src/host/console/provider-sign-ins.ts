// Signs a person in by the studio's OpenID Connect provider, and finds out who of the staff they are.
//
// `console-service.ts` begins their session.
// 1. A verified address counts only once. It binds the provider's account to the person, and the log keeps that.
// 2. An account belongs to one person, whatever address it has later. So nobody becomes their own second person.
// 3. The state, the nonce and the PKCE verifier derive from a cookie. So a stranger's visit takes no memory here.
import { RefusedError } from '../../adapters/issuers/id-tokens.ts';
import { IssuerAwayError } from '../../adapters/issuers/known-issuer.ts';
import { type StaffAccount, StaffProvider } from '../../adapters/issuers/staff-provider.ts';
import { digest, systemEntropy } from '../../adapters/node/keys/secrets.ts';
import { toBase64Url } from '../../base/base64url.ts';
import type { BrowserLogIn, Clock } from '../../runtime/ports.ts';
import type { CallerKey } from '../../services/outside/caller-key.ts';
import type { IssuerLogIn } from '../../wire/accounts/log-ins.ts';
import { PROVIDER_BACK_PATH, type ProviderFailure } from '../../wire/console/session.ts';
import { BIND_ACCOUNT, markIn } from '../../wire/staff/sign-in-marks.ts';
import type { World } from '../core/world-folder.ts';
import { callWorld } from '../staff/calls.ts';
import { accountMark, emailMark, peopleWith } from '../staff/sign-in-marks.ts';

/** It leaves time for a password and a second factor. */
export const SIGN_IN_MS_MAX: number = 10 * 60_000;
const SECRET_BYTES = 32;
/** The operator reads the same trouble at most this often. */
const TROUBLE_EVERY_MS = 60_000;

export interface ProviderOptions {
  world(): World;
  readonly clock: Clock;
  /** Tells the operator why nobody can sign in. */
  troubled?(sentence: string): void;
}

export class ProviderSignIns {
  readonly #o: ProviderOptions;
  readonly #provider: StaffProvider;
  #troubledAtMs = -Infinity;

  constructor(logIn: IssuerLogIn, options: ProviderOptions) {
    this.#o = options;
    this.#provider = new StaffProvider(logIn, options.clock);
  }

  get hostName(): string {
    return this.#provider.hostName;
  }

  /** Returns the provider's page, and the value of the cookie that the browser must bring back. */
  async begin(origin: string): Promise<{ readonly page: string; readonly pending: string } | ProviderFailure> {
    const pending = `${this.#o.clock.wallMs() + SIGN_IN_MS_MAX}.${toBase64Url(systemEntropy.bytes(SECRET_BYTES))}`;
    try {
      return { page: await this.#provider.pageFor(logInOf(origin, pending)), pending };
    } catch (cause) {
      return this.#failureOf(cause);
    }
  }

  /** `address` is where the provider has sent the browser. */
  async finish(address: URL, pending: string): Promise<CallerKey | ProviderFailure> {
    const began = logInOf(address.origin, pending);
    const isInTime = this.#o.clock.wallMs() < Number(pending.split('.', 1)[0]);
    if (!isInTime || address.searchParams.get('state') !== began.state) return 'expired';
    let account: StaffAccount;
    try {
      account = await this.#provider.accountAt(address.href, began);
    } catch (cause) {
      return this.#failureOf(cause);
    }
    return this.#keyOf(account);
  }

  async #keyOf(account: StaffAccount): Promise<CallerKey | ProviderFailure> {
    const { world, clock } = this.#o;
    const asked = { call: 'staff.callers', args: { programs: false } } as const;
    const people = await callWorld({ ...world(), actsAs: { name: 'console', number: 0 } }, asked, clock);
    if (people.kind !== 'done') return 'away';
    const mark = accountMark(account);
    const bound = peopleWith(mark, people.value, clock.wallMs());
    if (bound.length === 0 && account.address === undefined) return 'unverified';
    const email = emailMark(account.address ?? '');
    const [person, another] = bound.length > 0 ? bound : peopleWith(email, people.value, clock.wallMs());
    if (person === undefined || another !== undefined) return 'unknown';
    const { name, keyNumber: number } = person;
    if (bound.length > 0) return { name, number };
    if (markIn(person, 'account') !== undefined) return 'unknown';
    const why = `${name} has signed in at ${this.hostName} for the first time`;
    const binding = { call: BIND_ACCOUNT, args: { name, email, account: mark }, why } as const;
    const outcome = await callWorld({ ...world(), actsAs: { name, number: 0 } }, binding, clock);
    if (outcome.kind === 'done') return { name, number };
    // The log doesn't know the call before an upgrade is finished.
    return outcome.kind === 'rejected' && outcome.reason !== 'unknown-call' ? 'unknown' : 'away';
  }

  #failureOf(cause: unknown): ProviderFailure {
    if (cause instanceof RefusedError) return 'denied';
    if (!(cause instanceof IssuerAwayError)) throw cause;
    const nowMs = this.#o.clock.monotonicMs();
    if (nowMs >= this.#troubledAtMs + TROUBLE_EVERY_MS) {
      this.#troubledAtMs = nowMs;
      this.#o.troubled?.(`staff can sign in only with their keys: ${cause.message}`);
    }
    return 'away';
  }
}

function logInOf(origin: string, pending: string): BrowserLogIn {
  const derived = (purpose: string): string => digest(`${purpose} ${pending}`);
  const redirectUri = origin + PROVIDER_BACK_PATH;
  return { redirectUri, state: derived('state'), nonce: derived('nonce'), verifier: derived('verifier') };
}
