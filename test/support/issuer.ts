// An issuer of ID tokens (OpenID Connect) on this machine, for tests: with keys, pages and codes of its own.
import { createHash, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { type CryptoKey, exportJWK, generateKeyPair, type JWK, SignJWT } from 'jose';
import type { Ending } from './players.ts';

export const CLIENT = 'my-game';

/** Microsoft's tenant of personal accounts. */
export const CONSUMERS = '9188040d-6c67-4c5b-b112-36a304b66dad';

/**
 * - `google` lists both ways to send a secret, and doesn't decode `client_secret_basic`.
 * - `microsoft` has an issuer for each tenant, `{tenantid}` at `/common/v2.0`, and a key that only one tenant may use.
 * - `epic` has keys and no discovery page, as Epic's Connect has.
 * - `registered-basic` lists both ways, and accepts only the one that the client was registered with.
 */
export type Like = 'standard' | 'google' | 'microsoft' | 'epic' | 'registered-basic';

export interface TokenParts {
  readonly subject?: string;
  readonly nonce?: string;
  readonly client?: string | string[];
  readonly issuer?: string;
  /** Such as `5m`, or `-5m` for one that has expired. */
  readonly expires?: string;
  readonly type?: string;
  /** The client that asked for the token, if it is for another one. */
  readonly askedBy?: string;
  readonly tenant?: string;
  readonly claims?: Readonly<Record<string, unknown>>;
}

interface Signer {
  readonly id: string;
  readonly key: CryptoKey;
  readonly shown: JWK;
}

export class TestIssuer {
  readonly #server: Server;
  readonly #codes = new Map<string, URLSearchParams>();
  #signer: Signer;
  /** `away`: every connection breaks. `slow`: nobody is ever answered. */
  conduct: 'right' | 'away' | 'slow' | 'nonsense' = 'right';
  /** Whom its log-in page lets in. */
  subject = 'u-77';
  /** What it says about that person to a client that asks for the scope `email`. */
  claims: Readonly<Record<string, unknown>> = {};
  /** It says that only at its page for user info, as Okta does. */
  hasThinTokens = false;
  /** The client secret that it demands. */
  secret: string | undefined;
  /** The tenant of those whom its log-in page lets in. */
  tenant = 'aaaabbbb-0000-cccc-1111-dddd2222eeee';
  asked = 0;
  /** How each request for a token sent the secret. */
  readonly methodsSeen: string[] = [];
  readonly like: Like;
  readonly consumersKey: Signer;

  private constructor(server: Server, like: Like, [signer, consumersKey]: readonly [Signer, Signer]) {
    this.like = like;
    this.consumersKey = consumersKey;
    this.#server = server;
    this.#signer = signer;
  }

  static async open(t: Ending, like: Like = 'standard'): Promise<TestIssuer> {
    const server = createServer((request, response) => void issuer.#answer(request, response));
    const issuer = new TestIssuer(server, like, [await newSigner(), await newSigner()]);
    server.listen(0, '127.0.0.1');
    await once(server, 'listening');
    t.after(() => {
      server.close();
      server.closeAllConnections();
    });
    return issuer;
  }

  get address(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  /** Breaks all connections, also those that wait for an answer. */
  end(): void {
    this.conduct = 'away';
    this.#server.closeAllConnections();
  }

  /** From now on it signs with another key, and shows only that one. */
  async rotate(): Promise<void> {
    this.#signer = await newSigner();
  }

  /** Only Microsoft has an issuer for each tenant. */
  issuerOf(tenant: string): string {
    return this.like === 'microsoft' ? `${this.address}/${tenant}/v2.0` : this.address;
  }

  token(
    {
      subject = this.subject,
      nonce,
      client = CLIENT,
      tenant = this.tenant,
      issuer = this.issuerOf(tenant),
      expires = '5m',
      type,
      askedBy,
      claims,
    }: TokenParts = {},
    by: Signer = this.#signer,
  ): Promise<string> {
    return new SignJWT({ ...claims, nonce, azp: askedBy, tid: this.like === 'microsoft' ? tenant : undefined })
      .setProtectedHeader({ alg: 'ES256', kid: by.id, ...(type === undefined ? {} : { typ: type }) })
      .setIssuer(issuer)
      .setAudience(client)
      .setSubject(subject)
      .setIssuedAt()
      .setExpirationTime(expires)
      .sign(by.key);
  }

  /** Signed by somebody else, who claims to have this issuer's key, or one that the issuer never had. */
  async forged(claims: 'its-key' | 'another-key'): Promise<string> {
    const forger = await newSigner();
    return this.token({}, claims === 'its-key' ? { ...forger, id: this.#signer.id } : forger);
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    this.asked += 1;
    if (this.conduct === 'slow') return;
    if (this.conduct === 'away') return void request.socket.destroy();
    const url = new URL(request.url ?? '', this.address);
    const json = (value: unknown, status = 200): void =>
      void response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(value));
    if (this.conduct === 'nonsense') return json({ issuer: this.address, keys: 'none', jwks_uri: 7 });
    const [, under] = /^(.*)\/\.well-known\/openid-configuration$/.exec(url.pathname) ?? [];
    if (under !== undefined && this.like !== 'epic') return json(this.#described(under));
    if (url.pathname === '/keys') return json({ keys: this.#keys() });
    if (url.pathname === '/authorize') return this.#letIn(url.searchParams, response);
    if (url.pathname === '/userinfo' && request.headers.authorization === 'Bearer x')
      return json({ sub: this.subject, ...this.claims });
    if (url.pathname !== '/token') return json({}, 404);
    const form = new URLSearchParams(await text(request));
    if (this.secret !== undefined && !this.#knowsClient(request, form)) {
      // A challenge belongs to a secret that came in a header (RFC 6749, section 5.2).
      if (request.headers.authorization !== undefined) response.setHeader('www-authenticate', 'Basic realm="test"');
      return json({ error: 'invalid_client' }, 401);
    }
    const began = this.#codes.get(form.get('code') ?? '');
    this.#codes.delete(form.get('code') ?? '');
    const challenge = createHash('sha256')
      .update(form.get('code_verifier') ?? '')
      .digest('base64url');
    const isRight =
      began?.get('code_challenge') === challenge && began.get('redirect_uri') === form.get('redirect_uri');
    if (!isRight) return json({ error: 'invalid_grant' }, 400);
    const nonce = began.get('nonce');
    const claims = began.get('scope')?.includes('email') === true && !this.hasThinTokens ? this.claims : {};
    json({
      access_token: 'x',
      token_type: 'Bearer',
      expires_in: 60,
      id_token: await this.token(nonce === null ? { claims } : { nonce, claims }),
    });
  }

  #knowsClient({ headers: { authorization } }: IncomingMessage, form: URLSearchParams): boolean {
    const method = authorization === undefined ? 'client_secret_post' : 'client_secret_basic';
    this.methodsSeen.push(method);
    if (authorization === undefined)
      return (
        (this.like === 'google' || this.like === 'microsoft') &&
        form.get('client_id') === CLIENT &&
        form.get('client_secret') === this.secret
      );
    const parts = Buffer.from(authorization.slice('Basic '.length), 'base64').toString().split(':');
    // Both parts are encoded as in a form (RFC 6749, section 2.3.1), but Google doesn't decode them.
    const [client, secret] =
      this.like === 'google' ? parts : parts.map((part) => new URLSearchParams(`a=${part}`).get('a'));
    return client === CLIENT && secret === this.secret;
  }

  #letIn(asked: URLSearchParams, response: ServerResponse): void {
    const code = randomUUID();
    this.#codes.set(code, asked);
    const back = new URL(asked.get('redirect_uri') ?? '');
    back.searchParams.set('code', code);
    back.searchParams.set('state', asked.get('state') ?? '');
    response.writeHead(302, { location: back.href }).end();
  }

  #keys(): readonly object[] {
    if (this.like !== 'microsoft') return [this.#signer.shown];
    return [
      { ...this.#signer.shown, issuer: this.issuerOf('{tenantid}') },
      { ...this.consumersKey.shown, issuer: this.issuerOf(CONSUMERS) },
    ];
  }

  #described(under: string): object {
    const methods = ['client_secret_post', 'client_secret_basic'];
    return {
      issuer: this.issuerOf(under === '/consumers/v2.0' ? CONSUMERS : '{tenantid}'),
      ...(this.like === 'standard' ? {} : { token_endpoint_auth_methods_supported: methods }),
      authorization_endpoint: `${this.address}/authorize`,
      token_endpoint: `${this.address}/token`,
      jwks_uri: `${this.address}/keys`,
      userinfo_endpoint: `${this.address}/userinfo`,
      response_types_supported: ['code'],
      subject_types_supported: ['public'],
      id_token_signing_alg_values_supported: ['ES256'],
      code_challenge_methods_supported: ['S256'],
    };
  }
}

async function newSigner(): Promise<Signer> {
  const { publicKey, privateKey } = await generateKeyPair('ES256');
  const id = randomUUID();
  return { id, key: privateKey, shown: { ...(await exportJWK(publicKey)), kid: id, alg: 'ES256', use: 'sig' } };
}
