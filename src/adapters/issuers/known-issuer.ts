// What is known of one issuer: where its pages are, and the keys that its tokens are signed with.
//
// `open-issuers.ts` has one for each issuer that a world names. The packages are loaded when the first is asked.
// Invariant: an issuer costs a log-in no time while its keys are known, and each of its answers is bounded in length and time.
// Source: OpenID Connect Discovery 1.0, section 4.
import type { JSONWebKeySet, JWK, JWTVerifyGetKey } from 'jose';
import type { ServerMetadata } from 'openid-client';
import { InvalidInputError } from '../../base/errors.ts';
import type { Clock } from '../../runtime/ports.ts';
import { type IssuerLogIn, isOnThisMachine } from '../../wire/accounts/log-ins.ts';
import { missingDriver } from '../node/keys/engine-tls.ts';
import { StartError } from '../node/start-error.ts';
import { fetchBounded } from './fetch-bounded.ts';

/** Older keys are renewed, and serve until that has worked. */
const FRESH_MS = 600_000;
/** After that a key that the issuer has withdrawn must not count any more. */
const KEPT_MS = 86_400_000;
/** At the earliest after the last attempt: anybody can send tokens with keys that don't exist. */
export const AGAIN_MS = 2_000;
/** Of each answer. */
export const ANSWER_MS_MAX = 5_000;
/** Microsoft's addresses for a kind of tenant. Their pages name another issuer on the same host. */
const FOR_TENANTS = /^\/(?:common|organizations|consumers)\/v2\.0\/?$/;

/** The issuer can't be asked now. The message says why, as the end of a sentence that begins with its address. */
export class IssuerAwayError extends Error {
  override readonly name: string = 'IssuerAwayError';
}

export interface IssuerFacts {
  readonly metadata: ServerMetadata;
  readonly keys: readonly JWK[];
  readonly keyOf: JWTVerifyGetKey;
}

export interface IssuerPackages {
  readonly jose: typeof import('jose');
  readonly client: typeof import('openid-client');
}

/** Throws `StartError` with what to install. */
export async function issuerPackages(): Promise<IssuerPackages> {
  const wanted = 'Log-in by OpenID Connect';
  const [jose, client] = await Promise.all([
    import('jose').catch(missingDriver('jose', wanted)),
    import('openid-client').catch(missingDriver('openid-client', wanted)),
  ]);
  return { jose, client };
}

export interface IssuersOptions {
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly answerMsMax?: number;
}

export class KnownIssuer {
  readonly #address: string;
  readonly #keys: string | undefined;
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  readonly #answerMsMax: number;
  #facts: IssuerFacts | undefined;
  #factsAtMs = -Infinity;
  #triedAtMs = -Infinity;
  #asking: Promise<IssuerFacts> | undefined;
  #trouble: string | undefined;

  constructor(
    { issuer, keys }: Pick<IssuerLogIn, 'issuer' | 'keys'>,
    { clock, answerMsMax = ANSWER_MS_MAX }: IssuersOptions,
  ) {
    this.#address = issuer;
    this.#keys = keys;
    this.#clock = clock;
    this.#answerMsMax = answerMsMax;
  }

  /** Why it could not be asked the last time, and what that means; `undefined` while all is well. */
  get trouble(): string | undefined {
    if (this.#trouble === undefined) return undefined;
    const meaning = this.#isKnown
      ? 'Its keys of the last 24 hours are used'
      : 'Nobody can log in by it, and players in the game notice nothing';
    return `${this.#address} ${this.#trouble}. ${meaning}`;
  }

  /** Throws `IssuerAwayError` where nothing is known of it. */
  async facts(): Promise<IssuerFacts> {
    return this.#facts !== undefined && this.#isKnown ? this.#facts : this.#ask();
  }

  /** What it says by now; `undefined` if it was asked a moment ago. Throws `IssuerAwayError`. */
  async newerFacts(): Promise<IssuerFacts | undefined> {
    const isEarly = this.#asking === undefined && this.#clock.monotonicMs() - this.#triedAtMs < AGAIN_MS;
    return isEarly ? undefined : this.#ask();
  }

  renew(): void {
    const nowMs = this.#clock.monotonicMs();
    if (nowMs - this.#factsAtMs < FRESH_MS || nowMs - this.#triedAtMs < AGAIN_MS) return;
    // `trouble` has the reason.
    this.#ask().catch(() => undefined);
  }

  get #isKnown(): boolean {
    return this.#clock.monotonicMs() - this.#factsAtMs < KEPT_MS;
  }

  /** All who need it at the same time wait for one answer. */
  #ask(): Promise<IssuerFacts> {
    this.#asking ??= this.#discover()
      .then(
        (facts) => {
          this.#trouble = undefined;
          this.#factsAtMs = this.#clock.monotonicMs();
          return (this.#facts = facts);
        },
        (cause: unknown) => {
          this.#trouble = whyAway(cause);
          throw new IssuerAwayError(`${this.#address} ${this.#trouble}`, { cause });
        },
      )
      .finally(() => {
        this.#triedAtMs = this.#clock.monotonicMs();
        this.#asking = undefined;
      });
    return this.#asking;
  }

  async #discover(): Promise<IssuerFacts> {
    const { jose } = await issuerPackages();
    const metadata =
      this.#keys === undefined ? await this.#metadata() : { issuer: this.#address, jwks_uri: this.#keys };
    const set = await this.#keysAt(metadata.jwks_uri);
    return { metadata, keyOf: jose.createLocalJWKSet(set), keys: set.keys };
  }

  async #metadata(): Promise<ServerMetadata> {
    const { client } = await issuerPackages();
    const url = new URL(this.#address);
    const isForTenants = FOR_TENANTS.test(url.pathname);
    // Given the page itself, `openid-client` doesn't demand that the issuer is the address.
    const page = isForTenants ? new URL(`${url.href.replace(/\/$/, '')}/.well-known/openid-configuration`) : url;
    const config = await client.discovery(page, 'keys', undefined, client.None(), {
      timeout: this.#answerMsMax / 1_000,
      [client.customFetch]: fetchBounded,
      execute: isOnThisMachine(this.#address) ? [client.allowInsecureRequests] : [],
    });
    const metadata = config.serverMetadata();
    if (isForTenants && !metadata.issuer.startsWith(`${url.origin}/`)) throw new InvalidInputError('another issuer');
    return metadata;
  }

  async #keysAt(address: string | undefined): Promise<JSONWebKeySet> {
    const isSafe =
      address !== undefined &&
      (address.startsWith('https://') || (isOnThisMachine(this.#keys ?? this.#address) && isOnThisMachine(address)));
    if (!isSafe) throw new InvalidInputError('no keys by https');
    const signal = AbortSignal.timeout(this.#answerMsMax);
    const response = await fetchBounded(address, {
      method: 'GET',
      headers: { accept: 'application/json' },
      body: null,
      redirect: 'manual',
      signal,
    });
    if (response.status !== 200) throw new InvalidInputError(`status ${response.status} instead of keys`);
    return (await response.json()) as JSONWebKeySet;
  }
}

/** Such as `can't be reached (ECONNREFUSED)`. Never what was sent or answered: either may have a secret in it. */
export function whyAway(cause: unknown): string {
  if (cause instanceof StartError) return `can't be asked. ${cause.message.replace(/\.$/, '')}`;
  const code = codeIn(cause);
  if (code === 'OAUTH_TIMEOUT' || isTimeout(cause)) return "doesn't answer in time";
  const isAnswer = code === undefined || code.startsWith('OAUTH_') || code.startsWith('ERR_J');
  if (!isAnswer) return `can't be reached (${code})`;
  return `doesn't answer as OpenID Connect demands${code === undefined ? '' : ` (${code})`}: compare the address with the issuer's own documents. If it has no discovery page, set keys in logIns`;
}

function isTimeout(cause: unknown): boolean {
  return cause instanceof Error && (cause.name === 'TimeoutError' || isTimeout(cause.cause));
}

/** The innermost one says most. */
function codeIn(cause: unknown): string | undefined {
  if (!(cause instanceof Error)) return undefined;
  const own = 'code' in cause && typeof cause.code === 'string' ? cause.code : undefined;
  return codeIn(cause.cause) ?? own;
}
