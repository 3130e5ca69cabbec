// Asks the studio's OpenID Connect provider who a person of the staff is.
//
// The console uses it. The flow and the token's checks are those of players' log-ins. It also reads the person's address.
// Source: OpenID Connect Core 1.0, sections 5.1 and 5.3.
import type { BrowserLogIn, Clock, Identity } from '../../runtime/ports.ts';
import { readAddress } from '../../wire/accounts/email.ts';
import { type IssuerLogIn, isOnThisMachine } from '../../wire/accounts/log-ins.ts';
import { isObject } from '../../wire/json-checks.ts';
import { StartError } from '../node/start-error.ts';
import { CodeFlow } from './code-flow.ts';
import { fetchBounded } from './fetch-bounded.ts';
import { checked } from './id-tokens.ts';
import { ANSWER_MS_MAX, IssuerAwayError, issuerPackages, KnownIssuer, whyAway } from './known-issuer.ts';

const ISSUER = 'BLUEMARBLE_CONSOLE_ISSUER';
const CLIENT = 'BLUEMARBLE_CONSOLE_CLIENT';
const SECRET = 'BLUEMARBLE_CONSOLE_SECRET';

export interface StaffAccount extends Identity {
  /** It's `undefined` unless the provider has verified it. */
  readonly address: string | undefined;
}

/** Returns `undefined` if the environment names no provider. Throws `StartError` for a wrong one, or a missing package. */
export async function providerInEnvironment(
  {
    [ISSUER]: issuer = '',
    [CLIENT]: client = '',
    [SECRET]: secret = '',
  }: Readonly<Record<string, string | undefined>> = process.env,
): Promise<IssuerLogIn | undefined> {
  if (issuer + client + secret === '') return undefined;
  if (!URL.canParse(issuer) || !(issuer.startsWith('https://') || isOnThisMachine(issuer)))
    throw new StartError(`Set ${ISSUER} to your provider's address, such as https://accounts.google.com.`);
  if (client === '') throw new StartError(`Set ${CLIENT} to the client ID that ${issuer} has given the console.`);
  await issuerPackages();
  return { issuer, client, secret: secret === '' ? undefined : secret };
}

export class StaffProvider {
  readonly #logIn: IssuerLogIn;
  readonly #clock: Clock;
  readonly #issuer: KnownIssuer;
  readonly #flow: CodeFlow;

  constructor(logIn: IssuerLogIn, clock: Clock) {
    this.#logIn = logIn;
    this.#clock = clock;
    this.#issuer = new KnownIssuer(logIn, { clock });
    this.#flow = new CodeFlow(logIn, { scope: 'openid email', settings: `${CLIENT}, ${SECRET} and --console` });
  }

  get hostName(): string {
    return new URL(this.#logIn.issuer).hostname;
  }

  /** Returns the address of the provider's page. Throws `IssuerAwayError`. */
  async pageFor(began: BrowserLogIn): Promise<string> {
    this.#issuer.renew();
    return this.#flow.pageFor(await this.#issuer.facts(), began);
  }

  /** The browser has come back to `address`. Throws `RefusedError` or `IssuerAwayError`. */
  async accountAt(address: string, began: BrowserLogIn): Promise<StaffAccount> {
    const facts = await this.#issuer.facts();
    const { idToken: token, accessToken } = await this.#flow.tokensFor(facts, { began, address });
    const identity = await checked(this.#issuer, this.#logIn, {
      token,
      nonce: began.nonce,
      atMs: this.#clock.wallMs(),
    });
    const claims = (await issuerPackages()).jose.decodeJwt(token);
    const { userinfo_endpoint: page } = facts.metadata;
    // Some providers, such as Okta, keep the ID token small.
    const isSilent = claims['email_verified'] === undefined && claims['xms_edov'] === undefined;
    const said = isSilent && typeof page === 'string' ? await this.#userInfo(page, accessToken) : claims;
    return { ...identity, address: said['sub'] === identity.subject ? verifiedAddressIn(said) : undefined };
  }

  async #userInfo(page: string, accessToken: string): Promise<Readonly<Record<string, unknown>>> {
    const { issuer } = this.#logIn;
    try {
      if (!page.startsWith('https://') && !(isOnThisMachine(issuer) && isOnThisMachine(page))) return {};
      const headers = { accept: 'application/json', authorization: `Bearer ${accessToken}` };
      const signal = AbortSignal.timeout(ANSWER_MS_MAX);
      const response = await fetchBounded(page, { method: 'GET', headers, body: null, redirect: 'manual', signal });
      const said: unknown = response.status === 200 ? await response.json() : undefined;
      return isObject(said) ? said : {};
    } catch (cause) {
      throw new IssuerAwayError(`${issuer} ${whyAway(cause)}`, { cause });
    }
  }
}

/** Amazon Cognito writes the flag as a text. Microsoft has a claim of its own, for an address in a verified domain. */
function verifiedAddressIn(claims: Readonly<Record<string, unknown>>): string | undefined {
  const { email, email_verified: isVerified = claims['xms_edov'] } = claims;
  return typeof email === 'string' && (isVerified === true || isVerified === 'true') ? readAddress(email) : undefined;
}
