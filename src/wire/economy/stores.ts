// Describes a store that takes real money, such as Steam or Stripe, to the stock feature `purchases`.
//
// `src/adapters/stores` implements it, and `src/stock/purchases` calls it from effects, outside of the rules.
// 1. Only `ask` says what an order is. Receipts, webhooks and lists merely name orders to ask about.
// 2. Every method may run twice, also at the same time, and its answer may get lost.
// 3. A method throws if the store can't be reached, or refuses our key. It then runs again.
import type { Rejection } from '../calls/offer.ts';

/** An order's ID or payment has at most this many characters of printable ASCII. */
export const STORE_ID_MAX = 100;
/** A receipt has at most this many characters of printable ASCII, so that it fits an effect's input and result. */
export const RECEIPT_MAX = 400;
/** Stripe's addresses have up to about 610 characters. Beside its receipt, an effect's result has room for this many. */
export const STORE_ADDRESS_MAX = 730;
export const STORE_PAGE_MAX = 300;
export const SKU_MAX = 100;
export const QUANTITY_MAX = 100;
/** One webhook names at most this many orders. */
export const NOTIFIED_MAX = 4;

/** The last argument of a store's methods. */
export interface StoreMeans {
  /** Holds the environment variables that the store lists in `secrets`. */
  readonly secrets: Readonly<Record<string, string>>;
  /** It aborts when the time is over. Pass it to `fetch`. */
  readonly signal: AbortSignal;
  /** It's false only under `dev` and `simulate`. A real world must never skip a signature. */
  readonly isRealWorld: boolean;
}

/** An order that a player wants to pay. */
export interface NewOrder<Listing = unknown> {
  /** All tries for this order have this idempotency key, and no other order has it. */
  readonly key: string;
  /** This UUID names the world, the player and the order. Let the store keep it, and return it from `ask`. */
  readonly tag: string;
  /** A store without room for the tag keeps this number instead. It has 64 bits, in decimal digits. */
  readonly number: string;
  /** The product's name in `products`. */
  readonly product: string;
  readonly listing: Listing;
  /** The player's ID at the log-in that the store names in `logIn`, or else `null`. */
  readonly account: string | null;
  /** The player's language, such as `en` or `pt-BR`, if the client has named one. */
  readonly language: string | null;
}

/** An order that waits for its player's payment. */
export interface BegunOrder {
  /** `ask` finds the order by this text. It's `null` if the store learns of the order only from the game's app. */
  readonly receipt: string | null;
  /** The web page on which the player pays, or `null` if they pay in an overlay or an app. */
  readonly address: string | null;
}

/**
 * - `open`: the money hasn't arrived, but still may.
 * - `failed`: the order has expired or was cancelled, and no money has moved.
 * - `refunded`, `disputed`: all money went back, or the player's bank has taken it back.
 * - `reinstated`: the store has reversed a refund, or you have won the dispute. `paid` never undoes a refund.
 */
export type StoreState = 'open' | 'failed' | 'paid' | 'refunded' | 'disputed' | 'reinstated';

/** An order, as its store knows it now. */
export interface StoreOrder {
  /** The store's ID. Once the order is paid, all its receipts must give the same ID for ever. */
  readonly id: string;
  /** Later calls of `ask` and `finish` get this receipt. The default is the `id`. */
  readonly receipt?: string;
  /** Staff also find the order by this second ID, such as that of Stripe's payment. */
  readonly payment?: string | null;
  readonly state: StoreState;
  /** The `tag` or `number` of `begin`. It's `null` for a purchase that began elsewhere, as with a promo code. */
  readonly tag: string | null;
  /** Names the product as `skuOf` does. */
  readonly sku: string;
  /** The default is 1. */
  readonly quantity?: number;
  /** The buyer's ID at the log-in that the store names in `logIn`. */
  readonly account?: string | null;
  /** The price of the whole order, if the store says it. */
  readonly price?: Price | null;
  /** The player bought it then, in Unix ms. A store in an app should say so, because its receipts may come late. */
  readonly boughtAtMs?: number | null;
  /** After a partial refund, the order stays `paid`. This much of `price` went back. */
  readonly refundedAmount?: number;
  /** A partial refund has covered this many of `quantity`. Their goods are taken back. */
  readonly refundedQuantity?: number;
  /** `finish` has run for it. Such an order needs its tag, or staff, to find a player. */
  readonly isFinished?: boolean;
  /** No real money has moved. Take this from the store's answer, and never from a client. */
  readonly isSandbox: boolean;
}

/** An amount of real money. */
export interface Price {
  /** Counts the currency's smallest unit by ISO 4217: 499 is 4.99 dollars, or 499 yen. */
  readonly amount: number;
  /** Three capital letters, such as `USD`. */
  readonly currency: string;
}

/** Asks for one page of the orders that changed in a span of time. All pages get the same span. */
export interface ChangesAsked {
  readonly sinceMs: number;
  readonly untilMs: number;
  /** It's `null` for the first page, and then the `next` of the page before. */
  readonly page: string | null;
}

/** A page of changed orders. It may list too many orders, or one twice. */
export interface StoreChanges {
  /** Keep to about 10. A longer page is fetched again for each 10. `paid` spares the question about a known order. */
  readonly orders: readonly { readonly receipt: string; readonly news: 'paid' | 'other' }[];
  readonly next: string | null;
}

/** A webhook, as it has arrived. */
export interface StoreNotice {
  /** The names are in lower case. */
  readonly headers: Readonly<Record<string, string | undefined>>;
  readonly body: Uint8Array;
}

/** A store that takes real money. `Listing` is what a product says under this store's name. */
export interface Store<Listing = unknown> {
  /** Names the environment variables that the methods get. Stores that lack one wait, and delay no other store. */
  readonly secrets: readonly string[];
  /** Names the optional packages that the methods load. */
  readonly packages?: readonly string[];
  /** Names the entry of `logIns` that a buyer must have linked, such as `steam`. */
  readonly logIn?: string;
  /** Nobody can guess an order's `receipt`. So an order without a tag goes to the first player who brings that. */
  readonly hasSecretReceipts?: boolean;
  /** The store has no state for a won dispute, and calls such an order `paid` again. */
  readonly showsWonAsPaid?: boolean;
  /** Returns the store's name for a product. It runs while the world file loads, and throws for a wrong listing. */
  skuOf(listing: Listing): string;
  /** Opens an order. A repeat with the same `key` must return the same order. Stores in apps ask nobody here. */
  begin(order: NewOrder<Listing>, means: StoreMeans): Promise<BegunOrder | Rejection<'store-refused'>>;
  /**
   * Returns an order's present state. It also collects a payment that the player has approved, as Steam needs.
   * `receipt` may be any text of a player. An order of another game is `no-such-order`.
   */
  ask(receipt: string, means: StoreMeans): Promise<StoreOrder | Rejection<'no-such-order'>>;
  /** Tells the store that the world has recorded a paid order for good, as Google's `consume` does. */
  finish?(order: { readonly receipt: string; readonly sku: string }, means: StoreMeans): Promise<void>;
  /** Lists the orders that were paid, refunded, disputed or reinstated. Shorten a span that the store refuses. */
  changes(asked: ChangesAsked, means: StoreMeans): Promise<StoreChanges>;
  /** Checks a webhook's signature, and returns the receipts to ask about. Other news gives an empty list. */
  notified?(notice: StoreNotice, means: StoreMeans): Promise<readonly string[] | Rejection<'forged'>>;
}
