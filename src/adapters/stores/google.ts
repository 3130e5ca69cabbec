// Sells through Google Play, with the optional package `@googleapis/androidpublisher`.
//
// World files pass `googleStore` to `purchases`. The app buys, and we verify and consume. A receipt is a purchase token
// or an order's ID. Refunds name the order, because Google forgets old tokens and a chargeback may come months later.
// Source: Google Play Developer API, `purchases.productsv2`, `purchases.voidedpurchases` and `orders`, and "Real-time
// developer notifications reference guide".
import { createHash } from 'node:crypto';
import type { androidpublisher_v3 as v3 } from '@googleapis/androidpublisher';
import { InvalidInputError, rejected } from '../../base/errors.ts';
import {
  type ChangesAsked,
  type Price,
  RECEIPT_MAX,
  type Store,
  type StoreChanges,
  type StoreMeans,
  type StoreOrder,
  type StoreState,
} from '../../wire/economy/stores.ts';
import { bearerIn } from '../node/http/bearer.ts';
import { ACCOUNT, found, PACKAGE, playClients, rethrowPlain } from './google-access.ts';
import {
  checkedAddress,
  DAY_MS,
  fieldsIn,
  PAGE_ORDERS,
  plainSku,
  priceOf,
  textLike,
  withOwnErrors,
} from './store-requests.ts';

/** It begins with a letter or digit, because `.` and `..` in a path lead elsewhere. */
const RECEIPT = new RegExp(String.raw`^\w[\w.-]{0,${RECEIPT_MAX - 1}}$`);
const ORDER_ID = /^[A-Z]{3}\.[\d.-]{1,90}$/;
const UUID = /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/;
const CONSUMED = 'CONSUMPTION_STATE_CONSUMED';
/** Google refuses a start that is over 30 days ago. */
const LISTED_MS: number = 30 * DAY_MS - 3_600_000;
const NANO_DIGITS = 9;

/** The options of `googleStore`. */
export interface GoogleStoreOptions {
  /** Your app's ID, such as `com.example.game`. */
  readonly packageName: string;
  /** One address in place of all of Google's, for example a proxy. */
  readonly address?: string;
}

/** Asks about one app, within one try. */
interface Play {
  readonly api: v3.Androidpublisher;
  readonly packageName: string;
  readonly signal: AbortSignal;
}

/**
 * Returns Google Play as a store for `purchases`. A product's listing is its product ID. It needs the package
 * `@googleapis/androidpublisher`, and reads a service account's JSON key from `PLAY_ACCOUNT`.
 */
export function googleStore({ packageName, address }: GoogleStoreOptions): Store<string> {
  if (typeof packageName !== 'string' || !/^[a-z]\w*(?:\.[a-z]\w*)+$/i.test(packageName))
    throw new InvalidInputError("googleStore needs your app's ID: write packageName: 'com.example.game'");
  const clientFor = playClients(address === undefined ? undefined : checkedAddress('googleStore', address));
  const open = async (means: StoreMeans): Promise<Play> => {
    return { api: (await clientFor(means)).api, packageName, signal: means.signal };
  };
  return withOwnErrors('Google Play', {
    secrets: [ACCOUNT],
    packages: [PACKAGE],
    hasSecretReceipts: true,
    skuOf: (listing) => plainSku(listing, /^\w[\w.]{0,99}$/, "Google Play needs a product's ID: write 'gems_550'"),
    begin: () => Promise.resolve({ receipt: null, address: null }),
    async ask(receipt, means) {
      const order = RECEIPT.test(receipt) ? await findOrder(await open(means), receipt) : undefined;
      return order ?? rejected('no-such-order');
    },
    finish: async ({ receipt, sku }, means) => consume(await open(means), receipt, sku),
    changes: async (asked, means) => listRefunds(await open(means), asked),
    async notified({ headers, body }, means) {
      const token = bearerIn(headers['authorization']);
      if (token === undefined || !(await (await clientFor(means)).isOwnToken(token, packageName)))
        return rejected('forged');
      return receiptsIn(body, packageName);
    },
  });
}

async function findOrder(play: Play, receipt: string): Promise<StoreOrder | undefined> {
  const named = ORDER_ID.test(receipt) ? await getOrder(play, receipt) : undefined;
  const token = ORDER_ID.test(receipt) ? named?.purchaseToken : receipt;
  const purchase = token ? await getPurchase(play, token) : undefined;
  const order = named ?? (purchase?.orderId ? await getOrder(play, purchase.orderId) : undefined);
  const [item, ...others] = purchase?.productLineItem ?? order?.lineItems ?? [];
  if (!item?.productId || others.length > 0) return undefined;
  const state = stateOf(purchase, order);
  if (state === undefined) return undefined;
  const details = purchase?.productLineItem?.[0]?.productOfferDetails;
  const quantity = details?.quantity ?? 1;
  const tag = purchase?.obfuscatedExternalAccountId ?? '';
  const refunds = (order?.orderHistory?.partialRefundEvents ?? []).map(({ refundDetails }) => refundDetails?.total);
  return {
    id: purchase?.orderId ?? order?.orderId ?? promoId(item.productId, purchase, receipt),
    receipt: purchase && token ? token : receipt,
    state,
    tag: UUID.test(tag) ? tag : null,
    sku: item.productId,
    quantity,
    price: priceIn(order?.total),
    boughtAtMs: Date.parse(purchase?.purchaseCompletionTime ?? '') || null,
    refundedAmount: refunds.reduce((sum, each) => sum + (priceIn(each)?.amount ?? 0), 0),
    refundedQuantity: quantity - (details?.refundableQuantity ?? quantity),
    isFinished: details?.consumptionState === CONSUMED,
    isSandbox: purchase?.testPurchaseContext !== undefined,
  };
}

/**
 * A purchase with a promo code may have no order. Google may accept several spellings of its token, so the ID comes from
 * Google's own answer. That has the time of a paid purchase, to the millisecond.
 */
function promoId(sku: string, purchase: v3.Schema$ProductPurchaseV2 | undefined, token: string): string {
  const paidAtMs = Date.parse(purchase?.purchaseCompletionTime ?? '');
  const facts =
    paidAtMs > 0 ? [sku, paidAtMs, purchase?.regionCode ?? '', purchase?.obfuscatedExternalAccountId ?? ''] : [token];
  return createHash('sha256').update(JSON.stringify(facts)).digest('hex');
}

/** Without its purchase, an order may be a test, or belong to anybody. So then only its refund counts. */
function stateOf(
  purchase: v3.Schema$ProductPurchaseV2 | undefined,
  order: v3.Schema$Order | undefined,
): StoreState | undefined {
  // A refund that revokes nothing shows only in the order.
  if (order?.state === 'REFUNDED' || order?.state === 'PENDING_REFUND')
    return order.orderHistory?.refundEvent?.refundReason === 'CHARGEBACK' ? 'disputed' : 'refunded';
  if (purchase === undefined) return undefined;
  const state = purchase.purchaseStateContext?.purchaseState;
  if (state === 'CANCELLED') return purchase.purchaseCompletionTime ? 'refunded' : 'failed';
  if (state !== 'PURCHASED') return 'open';
  return purchase.productLineItem?.[0]?.productOfferDetails?.refundableQuantity === 0 ? 'refunded' : 'paid';
}

function priceIn(money: v3.Schema$Money | undefined): Price | null {
  if (!money?.currencyCode) return null;
  return priceOf(Number(money.units ?? 0) * 10 ** NANO_DIGITS + (money.nanos ?? 0), NANO_DIGITS, money.currencyCode);
}

function getPurchase({ api, packageName, signal }: Play, token: string) {
  return found(api.purchases.productsv2.getproductpurchasev2({ packageName, token }, { signal }));
}

function getOrder({ api, packageName, signal }: Play, orderId: string) {
  return found(api.orders.get({ packageName, orderId }, { signal }));
}

/** Google refunds a purchase that isn't consumed within three days. An earlier try may have consumed it. */
async function consume(play: Play, token: string, productId: string): Promise<void> {
  const purchase = await getPurchase(play, token);
  const isConsumed = purchase?.productLineItem?.[0]?.productOfferDetails?.consumptionState === CONSUMED;
  if (isConsumed || purchase?.purchaseStateContext?.purchaseState !== 'PURCHASED') return;
  const { api, packageName, signal } = play;
  await api.purchases.products.consume({ packageName, productId, token }, { signal }).catch(rethrowPlain);
}

/** Google lists no purchases. The app redeems each one until we have consumed it. */
async function listRefunds({ api, packageName, signal }: Play, asked: ChangesAsked): Promise<StoreChanges> {
  const startMs = Math.max(asked.sinceMs, Date.now() - LISTED_MS);
  if (startMs > Math.min(asked.untilMs, Date.now())) return { orders: [], next: null };
  // The span gets no end, because Google refuses one that lies ahead of its own clock.
  const from = asked.page === null ? { startTime: String(startMs) } : { token: asked.page };
  const { data } = await api.purchases.voidedpurchases
    .list({ packageName, maxResults: PAGE_ORDERS, includeQuantityBasedPartialRefund: true, ...from }, { signal })
    .catch(rethrowPlain);
  const orders = (data.voidedPurchases ?? [])
    .flatMap(receiptOf)
    .map((receipt) => ({ receipt, news: 'other' }) as const);
  return { orders, next: data.tokenPagination?.nextPageToken ?? null };
}

/** Google would repeat a push for days if we failed on it. So one that can't be read names no order. */
function receiptsIn(body: Uint8Array, packageName: string): readonly string[] {
  const data: unknown = Object(fieldsIn(new TextDecoder().decode(body))['message']).data;
  const news = fieldsIn(typeof data === 'string' ? Buffer.from(data, 'base64').toString() : '');
  // Several apps may share a topic.
  if (news['packageName'] !== packageName) return [];
  return receiptOf(news['oneTimeProductNotification'] ?? news['voidedPurchaseNotification']);
}

function receiptOf(given: unknown): readonly string[] {
  const { orderId, purchaseToken }: v3.Schema$VoidedPurchase = Object(given);
  const receipt = textLike(ORDER_ID, orderId) ?? textLike(RECEIPT, purchaseToken);
  return receipt === undefined ? [] : [receipt];
}
