// Sends a browser to an issuer's page, and trades the code that comes back for an ID token.
//
// `open-issuers.ts` calls it, and has `id-tokens.ts` check the token. Source: OpenID Connect Core 1.0, sections 3.1.2, 3.1.3 and 9.
import type { Configuration, CustomFetch } from 'openid-client';
import { InvalidInputError } from '../../base/errors.ts';
import type { BrowserLogIn } from '../../runtime/ports.ts';
import { clientsOf, type IssuerLogIn, isOnThisMachine } from '../../wire/accounts/log-ins.ts';
import { fetchBounded } from './fetch-bounded.ts';
import { RefusedError } from './id-tokens.ts';
import { ANSWER_MS_MAX, IssuerAwayError, type IssuerFacts, issuerPackages, whyAway } from './known-issuer.ts';

/** The ways to send the client secret. */
type Method = 'client_secret_post' | 'client_secret_basic';
/** Google lists both, but refuses the percent-encoding that the standard demands for the second. */
const METHODS: readonly Method[] = ['client_secret_post', 'client_secret_basic'];

/** The issuer doesn't accept the client ID with its secret. The code is still good then. */
class ClientRefusedError extends IssuerAwayError {}

interface Back {
  readonly began: BrowserLogIn;
  /** The browser was sent here, with the issuer's code. */
  readonly address: string;
}

interface Tokens {
  readonly idToken: string;
  readonly accessToken: string;
}

interface FlowUse {
  readonly scope: string;
  /** Where an operator has named the client, its secret and the address for the way back. */
  readonly settings: string;
}
const FOR_PLAYERS: FlowUse = { scope: 'openid', settings: 'client, secret and redirectUri in logIns' };

/** The log-ins through a browser of one service in `logIns`. */
export class CodeFlow {
  readonly #logIn: IssuerLogIn;
  readonly #use: FlowUse;
  #working: Method | undefined;
  #trouble: string | undefined;

  constructor(logIn: IssuerLogIn, use: FlowUse = FOR_PLAYERS) {
    this.#use = use;
    this.#logIn = logIn;
  }

  /** Says why the issuer gave no token for the last code; `undefined` if it gave one. */
  get trouble(): string | undefined {
    return this.#trouble;
  }

  /** Returns the address of the issuer's page. Throws `IssuerAwayError` if the issuer names none. */
  pageFor(facts: IssuerFacts, began: BrowserLogIn): Promise<string> {
    return this.#pageFor(facts, began).catch((cause: unknown) => {
      throw new IssuerAwayError(`${this.#logIn.issuer} ${whyAway(cause)}`, { cause });
    });
  }

  async #pageFor(facts: IssuerFacts, { redirectUri, state, nonce, verifier }: BrowserLogIn): Promise<string> {
    const { client } = await issuerPackages();
    return client.buildAuthorizationUrl(await this.#configOf(facts), {
      redirect_uri: redirectUri,
      scope: this.#use.scope,
      state,
      nonce,
      code_challenge: await client.calculatePKCECodeChallenge(verifier),
      code_challenge_method: 'S256',
    }).href;
  }

  /** The ID token is unchecked. Throws `RefusedError` for a wrong code, or `IssuerAwayError`. */
  async tokensFor(facts: IssuerFacts, back: Back): Promise<Tokens> {
    try {
      const tokens = await this.#redeemByAnyMethod(facts, back);
      this.#trouble = undefined;
      return tokens;
    } catch (cause) {
      if (cause instanceof IssuerAwayError) this.#trouble = cause.message;
      throw cause;
    }
  }

  /** Some issuers list both methods, and accept only the one that the client was registered with. */
  async #redeemByAnyMethod(facts: IssuerFacts, back: Back): Promise<Tokens> {
    const listed = facts.metadata.token_endpoint_auth_methods_supported ?? ['client_secret_basic'];
    const methods = METHODS.filter((each) => [listed].flat().includes(each));
    const [first = 'client_secret_post', second] = this.#working === methods[1] ? methods.toReversed() : methods;
    try {
      return await this.#redeem(facts, first, back);
    } catch (cause) {
      if (!(cause instanceof ClientRefusedError) || second === undefined || this.#logIn.secret === undefined)
        throw cause;
      return this.#redeem(facts, second, back);
    }
  }

  async #redeem(facts: IssuerFacts, method: Method, { began, address }: Back): Promise<Tokens> {
    const { client } = await issuerPackages();
    const config = await this.#configOf(facts, method);
    const exchange = new Exchange();
    config[client.customFetch] = exchange.fetch;
    try {
      const checks = { expectedState: began.state, pkceCodeVerifier: began.verifier };
      const granted = await client.authorizationCodeGrant(config, new URL(address), checks);
      if (exchange.token === undefined) throw new InvalidInputError('no ID token');
      this.#working = method;
      return { idToken: exchange.token, accessToken: granted.access_token };
    } catch (cause) {
      // Anybody can send a browser back with nonsense, so that is no trouble for operators.
      if (!exchange.isBegun) {
        const why = cause instanceof client.AuthorizationResponseError ? cause.error : '';
        throw new RefusedError(`the log-in was not finished (${wordOf(why)})`, { cause });
      }
      throw this.#failure(cause, exchange.status, cause instanceof client.ResponseBodyError ? cause.error : undefined);
    }
  }

  /** `error` is the issuer's word for it, if it sent one. */
  #failure(cause: unknown, status: number | undefined, error: string | undefined): Error {
    const { issuer } = this.#logIn;
    if (error === 'invalid_grant') return new RefusedError('this log-in was used already, or took too long', { cause });
    if (error === undefined && status !== 401) return new IssuerAwayError(`${issuer} ${whyAway(cause)}`, { cause });
    const said = error === undefined ? '' : ` (${wordOf(error)})`;
    const text = `${issuer} refuses this world${said}: compare ${this.#use.settings} with what you registered there. It answered with status ${status}`;
    return status === 401 || error === 'invalid_client'
      ? new ClientRefusedError(text, { cause })
      : new IssuerAwayError(text, { cause });
  }

  async #configOf({ metadata }: IssuerFacts, method?: Method): Promise<Configuration> {
    const { client } = await issuerPackages();
    const { secret, issuer } = this.#logIn;
    const proof = method === 'client_secret_basic' ? client.ClientSecretBasic : client.ClientSecretPost;
    const config = new client.Configuration(
      metadata,
      clientsOf(this.#logIn)[0] ?? '',
      {},
      secret === undefined ? client.None() : proof(secret),
    );
    config.timeout = ANSWER_MS_MAX / 1_000;
    if (isOnThisMachine(issuer)) client.allowInsecureRequests(config);
    return config;
  }
}

/** One request for a token. It keeps the ID token from `openid-client`, which would refuse the issuer of a tenant. */
class Exchange {
  isBegun = false;
  status: number | undefined;
  token: string | undefined;

  readonly fetch: CustomFetch = async (url, options) => {
    this.isBegun = true;
    const response = await fetchBounded(url, options);
    this.status = response.status;
    if (response.status !== 200) return response;
    const { id_token: token, ...others } = (await response.json()) as Readonly<Record<string, unknown>>;
    if (typeof token === 'string') this.token = token;
    return Response.json(others);
  };
}

/** The browser brings it: anybody can write something else there. */
function wordOf(error: string): string {
  return /^\w{1,40}$/.test(error) ? error : 'for no known reason';
}
