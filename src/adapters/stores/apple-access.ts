// Opens Apple's library: its client for the App Store Server API, and its check of Apple's signatures.
//
// `apple.ts` calls it. Invariant: only the production and the sandbox exist here. In the environments `Xcode` and
// `LocalTesting`, the library skips the signature, so anybody could write a purchase.
import { createPrivateKey, X509Certificate } from 'node:crypto';
import type { AppStoreServerAPIClient, SignedDataVerifier } from '@apple/app-store-server-library';
import type { StoreMeans } from '../../wire/economy/stores.ts';
import { failureOf, fetchFromStore, loadPackage, StoreError } from './store-requests.ts';

export const PACKAGE = '@apple/app-store-server-library';
const KEY = 'APPLE_KEY';
const KEY_ID = 'APPLE_KEY_ID';
const ISSUER_ID = 'APPLE_ISSUER_ID';
export const SECRETS: readonly string[] = [KEY, KEY_ID, ISSUER_ID];
/** Apple calls a transaction's ID invalid or unknown, or says that it belongs to the app's own download. */
const UNKNOWN_ID: readonly unknown[] = [4_000_006, 4_040_010, 4_000_048];

export interface AppleApp {
  readonly bundleId: string;
  readonly appId: number;
  /** Holds the SHA-256 digests of the trusted roots, in small hexadecimal digits. */
  readonly roots: readonly string[];
  readonly address: string;
  readonly sandboxAddress: string;
}

/**
 * Asks the production, and then the sandbox, as Apple advises. Returns `undefined` if neither knows the transaction.
 * Until an app is released, the production refuses its key, and App Review buys in the sandbox.
 * With `isProductionOnly`, no answer of the sandbox can stand in for a refused one.
 */
export async function askApple<Result>(
  app: AppleApp,
  means: StoreMeans & { readonly isProductionOnly?: boolean },
  work: (client: AppStoreServerAPIClient, isSandbox: boolean) => Promise<Result>,
): Promise<Result | undefined> {
  const { APIException } = await library();
  let refusal: StoreError | undefined;
  for (const isSandbox of means.isProductionOnly === true ? [false] : [false, true]) {
    try {
      return await work(await openClient(app, isSandbox, means), isSandbox);
    } catch (cause) {
      if (cause instanceof StoreError) throw cause;
      const { httpStatusCode: status, apiError } = cause instanceof APIException ? cause : Object(null);
      if (UNKNOWN_ID.includes(apiError)) continue;
      refusal = failureOf('Apple', KEY, status);
      if (status !== 401) break;
    }
  }
  if (refusal !== undefined) throw refusal;
  return undefined;
}

/** Returns `undefined` unless Apple has signed the text for this app, in this environment. */
export async function verified<Payload>(
  app: AppleApp,
  { signed, isSandbox }: { readonly signed: string; readonly isSandbox: boolean },
  decode: (verifier: SignedDataVerifier) => Promise<Payload>,
): Promise<Payload | undefined> {
  const { Environment, SignedDataVerifier: Verifier } = await library();
  const root = rootOf(signed);
  if (root === undefined || !app.roots.includes(root.fingerprint256.replaceAll(':', '').toLowerCase()))
    return undefined;
  const environment = isSandbox ? Environment.SANDBOX : Environment.PRODUCTION;
  // We skip the online check for revoked certificates. Every order's state comes from Apple's own server by TLS.
  return decode(new Verifier([root.raw], false, environment, app.bundleId, app.appId)).catch(() => undefined);
}

/** Reads a part of a signed text without a check. */
export function unverified<Part>(signed: string | undefined, place: 0 | 1 = 1): Partial<Part> {
  try {
    return Object(JSON.parse(Buffer.from(signed?.split('.')[place] ?? '', 'base64url').toString())) as Part;
  } catch {
    return {};
  }
}

/** Apple sends its root with each signature, so a studio needn't download it. */
function rootOf(signed: string): X509Certificate | undefined {
  try {
    return new X509Certificate(Buffer.from(unverified<{ x5c: string[] }>(signed, 0).x5c?.[2] ?? '', 'base64'));
  } catch {
    return undefined;
  }
}

function library(): Promise<typeof import('@apple/app-store-server-library')> {
  return loadPackage(PACKAGE, () => import('@apple/app-store-server-library'));
}

async function openClient(app: AppleApp, isSandbox: boolean, means: StoreMeans): Promise<AppStoreServerAPIClient> {
  const { AppStoreServerAPIClient: Client, Environment } = await library();
  const { secrets, signal } = means;
  type Sent = AppStoreServerAPIClient['makeFetchRequest'];
  // The library's own requests have neither a time limit nor another address.
  class Bounded extends Client {
    protected override makeFetchRequest(...[path, query, method, body, headers]: Parameters<Sent>): ReturnType<Sent> {
      const url = `${isSandbox ? app.sandboxAddress : app.address}${path}?${query.toString()}`;
      return fetchFromStore(url, { method, headers, body: body?.toString() ?? null, signal }) as never;
    }
  }
  const [keyId = '', issuerId = ''] = [secrets[KEY_ID]?.trim(), secrets[ISSUER_ID]?.trim()];
  const environment = isSandbox ? Environment.SANDBOX : Environment.PRODUCTION;
  return new Bounded(pemOf(secrets[KEY] ?? ''), keyId, issuerId, app.bundleId, environment);
}

/** Files of variables often lose a key's line breaks, or keep only its middle. */
function pemOf(key: string): string {
  const middle = key.replaceAll(/-----[A-Z ]+-----|\\n|\s/g, '');
  try {
    const parsed = createPrivateKey({ key: Buffer.from(middle, 'base64'), format: 'der', type: 'pkcs8' });
    return parsed.export({ format: 'pem', type: 'pkcs8' }).toString();
  } catch {
    throw new StoreError(`${KEY} must hold the text of your .p8 file`, `CHECK_${KEY}`);
  }
}
