// Asks Google Play about purchases. `receipts.ts` starts these effects.
//
// PLAY_ACCOUNT holds the JSON key of a service account. PLAY_APP holds the address of your app:
// https://androidpublisher.googleapis.com/androidpublisher/v3/applications/com.example.game
import { sign } from 'node:crypto';
import { effect, type EffectTry, reject, t } from 'bluemarble';

const secrets = ['PLAY_ACCOUNT', 'PLAY_APP'] as const;
type Means = EffectTry<(typeof secrets)[number]>;

const SCOPE = 'https://www.googleapis.com/auth/androidpublisher';
/** A page must fit into one result. */
const PAGE_MAX = 10;

export const receipt = { product: t.word('gold_100', 'gold_550'), token: t.identifier(600) };
export const orderId = t.text(1, 600);

interface Purchase {
  readonly purchaseState: number;
  readonly consumptionState: number;
  readonly orderId?: string;
  readonly productId?: string;
  readonly quantity?: number;
  readonly obfuscatedExternalAccountId?: string;
}

interface VoidedPage {
  readonly voidedPurchases?: readonly { readonly orderId?: string }[];
  readonly tokenPagination?: { readonly nextPageToken?: string };
}

export const verify = effect(
  {
    takes: { player: t.player, ...receipt },
    returns: { order: orderId, quantity: t.int(1, 1_000) },
    refuses: ['not-bought', 'pending', 'not-yours'],
    secrets,
  },
  async (input, means) => {
    const response = await askPlay('GET', pathOf(input), means);
    if ([400, 404, 410].includes(response.status)) return reject('not-bought');
    const bought = await jsonOf<Purchase>(response);
    const { productId = input.product, obfuscatedExternalAccountId: buyer = String(input.player) } = bought;
    if (bought.purchaseState === 2) return reject('pending');
    if (bought.purchaseState !== 0 || productId !== input.product) return reject('not-bought');
    if (buyer !== String(input.player)) return reject('not-yours');
    // A purchase with a promo code may have no order.
    return { order: bought.orderId ?? input.token, quantity: bought.quantity ?? 1 };
  },
);

/** Google refunds a purchase that isn't consumed or acknowledged within three days. */
export const consume = effect({ takes: receipt, secrets, withinMs: 3 * 86_400_000 }, async (input, means) => {
  const bought = await jsonOf<Purchase>(await askPlay('GET', pathOf(input), means));
  // An earlier try may have consumed it.
  if (bought.consumptionState === 1 || bought.purchaseState !== 0) return;
  await jsonOf(await askPlay('POST', `${pathOf(input)}:consume`, means));
});

export const listRefunds = effect(
  {
    takes: { since: t.time, askedAt: t.time, page: t.text(500).optional },
    returns: { orders: t.list(orderId, PAGE_MAX), next: t.text(500).optional },
    secrets,
  },
  async ({ since, page }, means) => {
    const from = page === null ? `startTime=${since}` : `token=${encodeURIComponent(page)}`;
    const found = await jsonOf<VoidedPage>(
      await askPlay('GET', `voidedpurchases?maxResults=${PAGE_MAX}&${from}`, means),
    );
    const orders = (found.voidedPurchases ?? []).flatMap((each) => each.orderId ?? []);
    return { orders, next: found.tokenPagination?.nextPageToken ?? null };
  },
);

function pathOf({ product, token }: { readonly product: string; readonly token: string }): string {
  return `products/${product}/tokens/${encodeURIComponent(token)}`;
}

async function askPlay(method: string, path: string, means: Means): Promise<Response> {
  const headers = { authorization: `Bearer ${await accessToken(means)}` };
  return fetch(`${means.secrets.PLAY_APP}/purchases/${path}`, { method, headers, signal: means.signal });
}

/** A busy shop should keep each token for its hour, as the package `google-auth-library` does. */
async function accessToken({ secrets: { PLAY_ACCOUNT }, signal }: Means): Promise<string> {
  const { client_email: iss, token_uri: aud, private_key: key } = JSON.parse(PLAY_ACCOUNT);
  const iat = Math.floor(Date.now() / 1_000);
  const signed = [
    { alg: 'RS256', typ: 'JWT' },
    { iss, aud, scope: SCOPE, iat, exp: iat + 3_600 },
  ]
    .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
    .join('.');
  const assertion = `${signed}.${sign('sha256', Buffer.from(signed), key).toString('base64url')}`;
  const body = new URLSearchParams({ grant_type: 'urn:ietf:params:oauth:grant-type:jwt-bearer', assertion });
  return (await jsonOf<{ access_token: string }>(await fetch(aud, { method: 'POST', body, signal }))).access_token;
}

async function jsonOf<Body>(response: Response): Promise<Body> {
  const body = await response.text();
  if (!response.ok) throw new Error('Google Play failed', { cause: response });
  return JSON.parse(body || '{}');
}
