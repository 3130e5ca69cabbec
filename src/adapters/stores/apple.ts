// Sells through Apple's App Store, with the optional package `@apple/app-store-server-library`.
//
// World files pass `appleStore` to `purchases`. The app buys, and sends only its transaction's ID. We fetch the signed
// transaction from Apple, so neither a client's environment nor an old copy from before a refund counts.
// Source: App Store Server API, "Get Transaction Info" and "Get Notification History", and App Store Server
// Notifications V2.
import type {
  AppStoreServerAPIClient,
  JWSTransactionDecodedPayload as Transaction,
  ResponseBodyV2DecodedPayload as Notification,
} from '@apple/app-store-server-library';
import { InvalidInputError, rejected } from '../../base/errors.ts';
import type { ChangesAsked, Store, StoreChanges, StoreOrder } from '../../wire/economy/stores.ts';
import { type AppleApp, askApple, PACKAGE, SECRETS, unverified, verified } from './apple-access.ts';
import { checkedAddress, DAY_MS, plainSku, priceOf, StoreError, textLike } from './store-requests.ts';

/** The SHA-256 digest of "Apple Root CA - G3", which is valid until 2039. */
const APPLE_ROOT = '63343abfb89a6a03ebb57e9b3f5fa7be7c4f5c756f3017b3a8c488c3653e9179';
/** A transaction shows no trace of a reversed refund. So this start of a receipt asks us to search the history. */
const REVERSED = 'reversed-';
const RECEIPT = new RegExp(String.raw`^(${REVERSED})?(\d{1,30})$`);
const PAID = 'ONE_TIME_CHARGE';
const REFUND_REVERSED = 'REFUND_REVERSED';
const TYPES: readonly unknown[] = [PAID, 'REFUND', REFUND_REVERSED];
const MILLI_DIGITS = 3;
/** Apple counts a refund's share in thousandths of a percent. */
const WHOLE_SHARE = 100_000;
/** Limits the search in one customer's history. A page has twenty notifications. */
const HISTORY_PAGES_MAX = 50;

/** The options of `appleStore`. */
export interface AppleStoreOptions {
  /** Your app's bundle ID, such as `com.example.game`. */
  readonly bundleId: string;
  /** Your app's number, which App Store Connect calls its Apple ID. */
  readonly appId: number;
  /** The SHA-256 digests of the root certificates that may sign. The default is that of Apple Root CA - G3. */
  readonly roots?: readonly string[];
  /** The address of the App Store Server API, for example through a proxy. Give `sandboxAddress` too. */
  readonly address?: string;
  readonly sandboxAddress?: string;
}

/**
 * Returns the App Store as a store for `purchases`. A product's listing is its product ID. It needs the package
 * `@apple/app-store-server-library`, and reads `APPLE_KEY`, `APPLE_KEY_ID` and `APPLE_ISSUER_ID`.
 */
export function appleStore(options: AppleStoreOptions): Store<string> {
  const app = appOf(options);
  return {
    secrets: SECRETS,
    packages: [PACKAGE],
    skuOf: (listing) => plainSku(listing, /^[\w.-]{1,100}$/, "Apple needs a product's ID: write 'gems.550'"),
    begin: () => Promise.resolve({ receipt: null, address: null }),
    async ask(receipt, means) {
      const [, mark, id] = RECEIPT.exec(receipt) ?? [];
      if (id === undefined) return rejected('no-such-order');
      const order = await askApple(app, means, async (client, isSandbox) => {
        // The history comes first, so that a refund between both questions shows.
        const wasReversed = mark !== undefined && (await hasReversal(client, id, isSandbox));
        const { signedTransactionInfo: signed = '' } = await client.getTransactionInfo(id);
        const transaction = await verified(app, { signed, isSandbox }, (by) => by.verifyAndDecodeTransaction(signed));
        if (transaction === undefined)
          throw new StoreError("Apple's answer has no valid signature for this app", 'CHECK_APPLE_SIGNATURE');
        return orderOf(transaction, { isSandbox, wasReversed });
      });
      return order ?? rejected('no-such-order');
    },
    async changes(asked, means) {
      // The world would take the sandbox's list for the real one, and skip that time's refunds.
      const own = { ...means, isProductionOnly: means.isRealWorld };
      return (await askApple(app, own, (client, isSandbox) => listChanges(client, asked, isSandbox))) ?? NO_CHANGES;
    },
    async notified({ body }) {
      const signed = signedPayloadIn(body);
      // The sender picks only between two checks of Apple's signature, and each compares the environment.
      const isSandbox = environmentOf(unverified<Notification>(signed)) === 'Sandbox';
      const news = await verified(app, { signed, isSandbox }, (by) => by.verifyAndDecodeNotification(signed));
      return news === undefined ? rejected('forged') : newsIn(news).map(({ receipt }) => receipt);
    },
  };
}

const NO_CHANGES: StoreChanges = { orders: [], next: null };

function appOf({ bundleId, appId, roots = [APPLE_ROOT], address, sandboxAddress }: AppleStoreOptions): AppleApp {
  if (typeof bundleId !== 'string' || bundleId === '' || !Number.isSafeInteger(appId) || appId < 1)
    throw new InvalidInputError("appleStore needs both IDs of your app: write { bundleId: 'com.example', appId: 123 }");
  // With only one of them, a test would send its other requests to Apple.
  if ((address === undefined) !== (sandboxAddress === undefined))
    throw new InvalidInputError('appleStore needs both address and sandboxAddress, or neither');
  return {
    bundleId,
    appId,
    roots: roots.map((root) => root.replaceAll(/[:\s]/g, '').toLowerCase()),
    address: checkedAddress('appleStore', address ?? 'https://api.storekit.apple.com'),
    sandboxAddress: checkedAddress('appleStore', sandboxAddress ?? 'https://api.storekit-sandbox.apple.com'),
  };
}

/** A member of the buyer's family has paid nothing, and subscriptions aren't sold here. */
function orderOf(
  transaction: Transaction,
  { isSandbox, wasReversed }: { readonly isSandbox: boolean; readonly wasReversed: boolean },
): StoreOrder | undefined {
  const { originalTransactionId: id, productId: sku, quantity = 1, currency, revocationDate, type } = transaction;
  if (!id || !sku || transaction.inAppOwnershipType === 'FAMILY_SHARED') return undefined;
  if (type !== 'Consumable' && type !== 'Non-Consumable') return undefined;
  const share = revocationDate === undefined ? 0 : (transaction.revocationPercentage ?? WHOLE_SHARE) / WHOLE_SHARE;
  const price = currency && transaction.price !== undefined ? priceOf(transaction.price, MILLI_DIGITS, currency) : null;
  return {
    // A restored purchase gets a new ID, and keeps its original one. The sandbox counts by itself.
    id: isSandbox ? `sandbox-${id}` : id,
    receipt: id,
    state: share >= 1 ? 'refunded' : wasReversed && share === 0 ? 'reinstated' : 'paid',
    tag: transaction.appAccountToken?.toLowerCase() || null,
    sku,
    quantity,
    price,
    boughtAtMs: transaction.purchaseDate === undefined ? null : Math.floor(transaction.purchaseDate),
    refundedAmount: Math.round((price?.amount ?? 0) * share),
    refundedQuantity: Math.floor(quantity * share),
    isSandbox,
  };
}

async function hasReversal(client: AppStoreServerAPIClient, id: string, isSandbox: boolean): Promise<boolean> {
  const asked = { ...spanOf(0, Date.now(), isSandbox), transactionId: id };
  let page: string | null = null;
  for (let pages = 0; pages < HISTORY_PAGES_MAX; pages++) {
    const { orders, next } = changesIn(await client.getNotificationHistory(page, asked));
    if (orders.some(({ receipt }) => receipt === REVERSED + id)) return true;
    if (next === null) break;
    page = next;
  }
  return false;
}

/** Apple lists every notification that it has tried to send. So the app needs an address for them. */
async function listChanges(
  client: AppStoreServerAPIClient,
  { sinceMs, untilMs, page }: ChangesAsked,
  isSandbox: boolean,
): Promise<StoreChanges> {
  const span = spanOf(sinceMs, untilMs, isSandbox);
  return span.startDate >= Math.min(span.endDate, Date.now())
    ? NO_CHANGES
    : changesIn(await client.getNotificationHistory(page, span));
}

/** Apple refuses an earlier start. It moves by whole days, because all pages need the same span. */
function spanOf(sinceMs: number, untilMs: number, isSandbox: boolean): { startDate: number; endDate: number } {
  const oldestMs = (Math.ceil(Date.now() / DAY_MS) - (isSandbox ? 29 : 179)) * DAY_MS;
  return { startDate: Math.max(sinceMs, oldestMs), endDate: untilMs };
}

/** This list comes from Apple's own server, so its forty signatures needn't hold the node up. */
function changesIn(history: Awaited<ReturnType<AppStoreServerAPIClient['getNotificationHistory']>>): StoreChanges {
  const { notificationHistory: all = [], hasMore, paginationToken = null } = history;
  const orders = all.flatMap(({ signedPayload }) => newsIn(unverified<Notification>(signedPayload)));
  return { orders, next: hasMore === true ? paginationToken : null };
}

function newsIn({ notificationType: type, data }: Notification): StoreChanges['orders'] {
  const id = textLike(RECEIPT, unverified<Transaction>(data?.signedTransactionInfo).originalTransactionId);
  if (!TYPES.includes(type) || id === undefined) return [];
  return [{ receipt: type === REFUND_REVERSED ? REVERSED + id : id, news: type === PAID ? 'paid' : 'other' }];
}

function environmentOf({ data, summary, appData }: Notification): unknown {
  return (data ?? summary ?? appData)?.environment;
}

function signedPayloadIn(body: Uint8Array): string {
  try {
    return String(Object(JSON.parse(new TextDecoder().decode(body))).signedPayload);
  } catch {
    return '';
  }
}
