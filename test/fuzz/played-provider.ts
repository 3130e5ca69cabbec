// Signs a person in to the console at a provider in memory, after a change to one of the provider's answers.
import { generateKeyPairSync, sign } from 'node:crypto';
import { type StaffAccount, StaffProvider } from '../../src/adapters/issuers/staff-provider.ts';
import type { Clock } from '../../src/runtime/ports.ts';
import { NOWHERE, withFetch } from './with-fetch.ts';

/** The provider signs `head` and `claims` after their change, and `token` before it. */
export const PIECES = ['discovery', 'keys', 'back', 'head', 'claims', 'token', 'tokens', 'user'] as const;
export type Piece = (typeof PIECES)[number];
export const MARA: StaffAccount = { issuer: NOWHERE, subject: 'mara', address: 'mara@example.com' };

const NOW_S = 1.8e9;
const CLOCK = { wallMs: () => 1_000 * NOW_S, monotonicMs: () => 0 } as Clock;
const BEGAN = { redirectUri: `${NOWHERE}/back`, state: 'state', nonce: 'nonce', verifier: 'v'.repeat(43) };
const { publicKey, privateKey } = generateKeyPairSync('ed25519');
const KEYS = { keys: [{ ...publicKey.export({ format: 'jwk' }), kid: 'one', use: 'sig' }] };
const DISCOVERY = {
  ...{ issuer: NOWHERE, authorization_endpoint: `${NOWHERE}/page`, token_endpoint: `${NOWHERE}/tokens` },
  ...{ jwks_uri: `${NOWHERE}/keys`, userinfo_endpoint: `${NOWHERE}/user` },
  token_endpoint_auth_methods_supported: ['client_secret_post', 'client_secret_basic'],
};

/** With `isSilent`, only the page about the user has the address. */
export function signIn(
  changed: Piece,
  change: (valid: string) => string,
  { isVerified = true, isSilent = false } = {},
): Promise<StaffAccount> {
  const piece = (name: Piece, valid: object | string): string => {
    const text = typeof valid === 'string' ? valid : JSON.stringify(valid);
    return name === changed ? change(text) : text;
  };
  const user = { sub: MARA.subject, email: MARA.address, email_verified: isVerified };
  const claims = { iss: NOWHERE, aud: ['console'], iat: NOW_S, exp: NOW_S + 60, nonce: BEGAN.nonce, sub: MARA.subject };
  const signed = [
    piece('head', { alg: 'EdDSA', kid: 'one', typ: 'JWT' }),
    piece('claims', { ...claims, ...(isSilent ? {} : user) }),
  ]
    .map((text) => Buffer.from(text).toString('base64url'))
    .join('.');
  const token = piece('token', `${signed}.${sign(null, Buffer.from(signed), privateKey).toString('base64url')}`);
  const pages = new Map([
    ['/.well-known/openid-configuration', piece('discovery', DISCOVERY)],
    ['/keys', piece('keys', KEYS)],
    ['/tokens', piece('tokens', { id_token: token, access_token: 'access', token_type: 'Bearer', expires_in: 60 })],
    ['/user', piece('user', user)],
  ]);
  const provider = new StaffProvider({ issuer: NOWHERE, client: 'console', secret: 'made-up' }, CLOCK);
  return withFetch(
    ({ path }) => [pages.has(path) ? 200 : 404, pages.get(path)],
    async () => {
      await provider.pageFor(BEGAN);
      return provider.accountAt(`${BEGAN.redirectUri}?${piece('back', 'code=abc&state=state')}`, BEGAN);
    },
  );
}
