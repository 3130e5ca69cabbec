// Opens Google's library with a service account's key, and checks that a push comes from that account.
//
// `google.ts` calls it. Invariant: the library always gets explicit credentials. Without them, it would search the
// machine and its metadata address for others.
import type { androidpublisher_v3 } from '@googleapis/androidpublisher';
import type { StoreMeans } from '../../wire/economy/stores.ts';
import { failureOf, fetchFromStore, loadPackage, StoreError } from './store-requests.ts';

export const PACKAGE = '@googleapis/androidpublisher';
export const ACCOUNT = 'PLAY_ACCOUNT';
const SCOPE = 'https://www.googleapis.com/auth/androidpublisher';
const ISSUERS = ['accounts.google.com', 'https://accounts.google.com'];
/** Tokens and certificates are shared by all tries, so no try's signal ends their requests. */
const SHARED_MS_MAX = 10_000;

type Library = typeof import('@googleapis/androidpublisher');

export interface PlayClient {
  readonly api: androidpublisher_v3.Androidpublisher;
  /** Whether Google has signed this ID token for our own service account, and for this audience. */
  isOwnToken(token: string, audience: string): Promise<boolean>;
}

/** Returns a function that keeps one client, so that an access token serves for its hour. */
export function playClients(address: string | undefined): (means: StoreMeans) => Promise<PlayClient> {
  let kept: { readonly account: string; readonly client: PlayClient } | undefined;
  return async ({ secrets: { [ACCOUNT]: account = '' } }) => {
    const library = await loadPackage(PACKAGE, () => import('@googleapis/androidpublisher'));
    if (kept?.account !== account) kept = { account, client: openClient(library, account, address) };
    return kept.client;
  };
}

function openClient({ androidpublisher, auth }: Library, account: string, address: string | undefined): PlayClient {
  const { email, key } = readAccount(account);
  const fetchImplementation: typeof fetch = (url, request) =>
    fetchFromStore(address === undefined ? String(url) : String(url).replace(/^https:\/\/[^/]+/, address), {
      ...request,
      signal: request?.signal ?? AbortSignal.timeout(SHARED_MS_MAX),
    });
  const client = new auth.JWT({ email, key, scopes: [SCOPE], transporterOptions: { fetchImplementation } });
  return {
    // The effect repeats a try by itself.
    api: androidpublisher({ version: 'v3', auth: client, retry: false }),
    async isOwnToken(token, audience) {
      const { certs } = await client.getFederatedSignonCertsAsync().catch(rethrowPlain);
      const ticket = await client.verifySignedJwtWithCertsAsync(token, certs, audience, ISSUERS).catch(() => undefined);
      // Every customer of Google can get a token for our audience, so the account decides.
      const claims = ticket?.getPayload();
      return claims?.email === email && claims.email_verified === true;
    },
  };
}

function readAccount(account: string): { readonly email: string; readonly key: string } {
  const { client_email: email, private_key: key } = Object(parsed(account)) as Readonly<Record<string, unknown>>;
  if (typeof email === 'string' && typeof key === 'string' && key.includes('PRIVATE KEY')) return { email, key };
  throw new StoreError(`${ACCOUNT} must hold a service account's JSON key, or that file in base64`, `CHECK_${ACCOUNT}`);
}

/** A syntax error would quote the key. */
function parsed(account: string): unknown {
  try {
    return JSON.parse(account.trimStart().startsWith('{') ? account : Buffer.from(account, 'base64').toString());
  } catch {
    return undefined;
  }
}

/** Returns `undefined` if Google doesn't know the token or the order. */
export async function found<Value>(asked: Promise<{ readonly data: Value }>): Promise<Value | undefined> {
  try {
    return (await asked).data;
  } catch (cause) {
    const { status, reasons } = refusalIn(cause);
    // Google also answers 404 for a wrong app. That must fail loudly, because the player may have paid.
    if (reasons?.includes('applicationNotFound') === true)
      throw new StoreError('Google Play knows no such app: compare packageName', 'CHECK_PACKAGE_NAME', status);
    return reasons !== undefined && [400, 404, 410].includes(status ?? 0) ? undefined : rethrowPlain(cause);
  }
}

export function rethrowPlain(cause: unknown): never {
  const { status, reasons } = refusalIn(cause);
  // The server of access tokens refuses a key with 400.
  throw failureOf('Google Play', ACCOUNT, status === 400 && reasons === undefined ? 401 : status);
}

/** Only Google Play's own errors have `reasons`. Those of the server of access tokens have a text in their place. */
function refusalIn(cause: unknown): { readonly status: number | undefined; readonly reasons: unknown[] | undefined } {
  const { status, data } = Object(Object(cause).response) as { readonly status?: number; readonly data?: unknown };
  const { error } = Object(data) as { readonly error?: string | { readonly errors?: { reason?: unknown }[] } };
  return { status, reasons: typeof error === 'object' ? (error.errors ?? []).map(({ reason }) => reason) : undefined };
}
