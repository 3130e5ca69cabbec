// Stands in for Google: access tokens, the Play Developer API, and the pushes of Pub/Sub.
//
// Paths and fields follow the types of `@googleapis/androidpublisher`. The errors' reasons come from answers that
// developers have published. We found none for a second `consume`, and the adapter doesn't depend on its status.
import { generateKeyPairSync, type KeyObject, sign, verify } from 'node:crypto';
import { encodedPart, type Notice, partsOf, type Reply, type Request, serve, type Venue } from './stand-in.ts';

export const PACKAGE_NAME = 'com.example.game';
const EMAIL = 'shop@example.iam.gserviceaccount.com';
const APP = `/androidpublisher/v3/applications/${PACKAGE_NAME}/`;
const PATH = /^(?:purchases\/productsv2\/tokens\/([^/]+)|purchases\/products\/([^/]+)\/tokens\/([^/]+):consume)$/;
const LISTED_MS = 30 * 86_400_000;

export interface Purchase {
  readonly token: string;
  readonly productId: string;
  readonly orderId: string | undefined;
  readonly tag: string | undefined;
  readonly quantity: number;
  readonly isTest: boolean;
  readonly paidAtMs: number;
  state: 'PURCHASED' | 'PENDING' | 'CANCELLED';
  wasPaid: boolean;
  isConsumed: boolean;
  /** Google no longer knows its token. */
  isForgotten: boolean;
  refunded: number;
  reason: string;
}

export const playError = (code: number, reason: string): Reply => [code, { error: { code, errors: [{ reason }] } }];

export async function openGoogle(t: Venue) {
  const [account, google] = [rsaKeys(), rsaKeys()];
  const purchases = new Map<string, Purchase>();
  const voided: { readonly purchase: Purchase; readonly atMs: number }[] = [];
  const answer = ({ method, path, headers, values }: Request): Reply => {
    if (path === '/token') return grant(values, account.publicKey);
    if (path === '/oauth2/v1/certs') return [200, { one: google.publicKey.export({ type: 'spki', format: 'pem' }) }];
    if (headers.authorization !== 'Bearer granted') return playError(401, 'authError');
    if (!path.startsWith(APP)) return playError(404, 'applicationNotFound');
    const rest = path.slice(APP.length);
    if (rest === 'purchases/voidedpurchases') return pageOf(voided, values);
    const ordered = purchases.values().find(({ orderId }) => rest === `orders/${orderId}`);
    if (rest.startsWith('orders/')) return ordered ? [200, orderOf(ordered)] : playError(404, 'notFound');
    const [, asked, productId, consumed] = PATH.exec(rest) ?? [];
    // Google doesn't promise that a token has one spelling. So this stand-in allows another.
    const purchase = purchases.get((asked ?? consumed ?? '').replace(/\.$/, ''));
    if (purchase === undefined) return playError(400, 'invalid');
    if (purchase.isForgotten) return playError(410, 'purchaseTokenNoLongerValid');
    if (asked !== undefined) return [200, purchaseOf(purchase)];
    if (method !== 'POST' || purchase.isConsumed || productId !== purchase.productId)
      return playError(400, 'invalidPurchaseState');
    purchase.isConsumed = true;
    return [204];
  };
  const push = (news: object, claims: object = {}, key = google.privateKey): Notice => {
    const iat = Math.floor(Date.now() / 1_000);
    const usual = { iss: 'https://accounts.google.com', aud: PACKAGE_NAME, email: EMAIL, email_verified: true };
    const signed = [
      { alg: 'RS256', kid: 'one' },
      { ...usual, iat, exp: iat + 3_600, ...claims },
    ]
      .map(encodedPart)
      .join('.');
    const data = Buffer.from(JSON.stringify({ version: '1.0', packageName: PACKAGE_NAME, ...news })).toString('base64');
    const authorization = `Bearer ${signed}.${sign('sha256', Buffer.from(signed), key).toString('base64url')}`;
    return { body: JSON.stringify({ message: { data, messageId: '1' } }), headers: { authorization } };
  };
  const key = account.privateKey.export({ type: 'pkcs8', format: 'pem' });
  return {
    ...(await serve(t, answer)),
    secrets: { PLAY_ACCOUNT: JSON.stringify({ type: 'service_account', client_email: EMAIL, private_key: key }) },
    push,
    strangersKey: account.privateKey,
    /** Returns the purchase, which a test may change, and its push. */
    sell(given: Partial<Purchase> = {}): Purchase & { readonly notice: Notice } {
      const token = `token${purchases.size}.AO-J1O${'z'.repeat(140)}`;
      const ids = { token, productId: 'gems_550', orderId: `GPA.3300-0000-0000-${10_000 + purchases.size}` };
      const unused = { isTest: false, isConsumed: false, isForgotten: false, refunded: 0, reason: 'OTHER' };
      const notice = push({ oneTimeProductNotification: { notificationType: 1, purchaseToken: token } });
      const paid = { state: 'PURCHASED', wasPaid: true, tag: undefined, quantity: 1 } as const;
      const purchase = {
        ...ids,
        ...unused,
        ...paid,
        paidAtMs: Date.parse('2026-05-01T14:06:12Z') + purchases.size,
        ...given,
        notice,
      };
      purchases.set(token, purchase);
      return purchase;
    },
    /** Refunds so many of the purchase's quantity, and revokes it if that was all. */
    refund(purchase: Purchase, quantity = purchase.quantity, reason = 'OTHER'): Notice {
      Object.assign(purchase, { refunded: purchase.refunded + quantity, reason });
      if (purchase.refunded === purchase.quantity) purchase.state = 'CANCELLED';
      voided.push({ purchase, atMs: Date.now() });
      return push({ voidedPurchaseNotification: { purchaseToken: purchase.token, orderId: purchase.orderId } });
    },
  };
}

function rsaKeys() {
  return generateKeyPairSync('rsa', { modulusLength: 2_048 });
}

function grant(form: URLSearchParams, publicKey: KeyObject): Reply {
  const { claims, signed, signature } = partsOf(form.get('assertion') ?? '');
  const isRight =
    form.get('grant_type') === 'urn:ietf:params:oauth:grant-type:jwt-bearer' &&
    verify('sha256', signed, publicKey, signature) &&
    claims.iss === EMAIL &&
    claims.scope === 'https://www.googleapis.com/auth/androidpublisher';
  return isRight ? [200, { access_token: 'granted', expires_in: 3_600 }] : [400, { error: 'invalid_grant' }];
}

/** Google's JSON leaves out a number that is 0. */
function purchaseOf(purchase: Purchase) {
  const { productId, orderId, tag, quantity, refunded, state, wasPaid, isConsumed, isTest, paidAtMs } = purchase;
  const consumptionState = `CONSUMPTION_STATE_${isConsumed ? '' : 'YET_TO_BE_'}CONSUMED`;
  const productOfferDetails = { quantity, refundableQuantity: quantity - refunded || undefined, consumptionState };
  return {
    productLineItem: [{ productId, productOfferDetails }],
    purchaseStateContext: { purchaseState: state },
    obfuscatedExternalAccountId: tag,
    ...(wasPaid && { orderId, purchaseCompletionTime: new Date(paidAtMs).toISOString() }),
    ...(isTest && { testPurchaseContext: { fopType: 'TEST' } }),
  };
}

function orderOf({ orderId, token, productId, quantity, refunded, reason }: Purchase): object {
  const money = (count: number) => {
    const cents = 499 * count;
    return { currencyCode: 'USD', units: String(Math.floor(cents / 100)), nanos: (cents % 100) * 1e7 };
  };
  const usual = { orderId, purchaseToken: token, lineItems: [{ productId }], total: money(quantity) };
  if (refunded === quantity)
    return { ...usual, state: 'REFUNDED', orderHistory: { refundEvent: { refundReason: reason } } };
  const partialRefundEvents = [{ refundDetails: { total: money(refunded) } }];
  return refunded === 0
    ? { ...usual, state: 'PROCESSED' }
    : { ...usual, state: 'PARTIALLY_REFUNDED', orderHistory: { partialRefundEvents } };
}

function pageOf(voided: readonly { purchase: Purchase; atMs: number }[], values: URLSearchParams): Reply {
  const [from = 0, startMs = 0] = (values.get('token') ?? `0-${values.get('startTime')}`).split('-').map(Number);
  if (!(startMs >= Date.now() - LISTED_MS && startMs <= Date.now())) return playError(400, 'invalid');
  const hasParts = values.get('includeQuantityBasedPartialRefund') === 'true';
  const all = voided.filter(({ purchase, atMs }) => atMs >= startMs && (hasParts || purchase.state === 'CANCELLED'));
  const to = from + Number(values.get('maxResults') ?? 1_000);
  const page = all
    .slice(from, to)
    .map(({ purchase }) => ({ purchaseToken: purchase.token, orderId: purchase.orderId }));
  const next = to < all.length && { tokenPagination: { nextPageToken: `${to}-${startMs}` } };
  return [200, { ...(page.length > 0 && { voidedPurchases: page }), ...next }];
}
