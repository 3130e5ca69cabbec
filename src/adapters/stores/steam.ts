// Sells through Steam's overlay, by its Web API for microtransactions.
//
// World files pass `steamStore` to `purchases`. Steam sends no webhooks, so its reports bring the refunds.
// Invariant: the publisher's key travels only in a header. Steam's IDs have 64 bits, so they stay texts.
// Source: Steamworks documentation, "ISteamMicroTxn Interface" and "Microtransactions Implementation Guide".
import { InvalidInputError, rejected } from '../../base/errors.ts';
import type {
  ChangesAsked,
  NewOrder,
  Store,
  StoreChanges,
  StoreMeans,
  StoreOrder,
  StoreState,
} from '../../wire/economy/stores.ts';
import { isObject } from '../../wire/json-checks.ts';
import { checkListing, nameFor, priceFor, STEAM_DIGITS, type SteamListing } from './steam-listing.ts';
import {
  checkedAddress,
  failureOf,
  fetchFromStore,
  PAGE_ORDERS,
  priceOf,
  StoreError,
  textLike,
  withOwnErrors,
} from './store-requests.ts';

const KEY = 'STEAM_KEY';
const APP_ID_MAX: number = 2 ** 32 - 1;
const ORDER_ID = /^[1-9]\d{0,19}$/;
const ORDER_ID_MAX: bigint = 2n ** 64n - 1n;
/** Reports have no page tokens, and begin at a whole second. The larger size is for a second with many orders. */
const REPORT_SIZES = [100, 2_000] as const;
const INVALID_PARAMETER = 3;
const INTERNAL_ERROR = 4;
const STATES: ReadonlyMap<string, StoreState> = new Map([
  ['Init', 'open'],
  ['Approved', 'open'],
  ['Succeeded', 'paid'],
  ['Failed', 'failed'],
  ['Refunded', 'refunded'],
  ['RefundedSuspectedFraud', 'refunded'],
  ['RefundedFriendlyFraud', 'refunded'],
  ['Chargedback', 'disputed'],
]);

/** The options of `steamStore`. */
export interface SteamStoreOptions {
  /** Your game's App ID. */
  readonly appId: number;
  /** Names the entry of `logIns` that has `steamLogIn`. The default is `steam`. */
  readonly logIn?: string;
  /** Uses Steam's sandbox, in which no money moves. */
  readonly isSandbox?: boolean;
  /** The address of Steam's Web API, for example through a proxy. The default is `https://partner.steam-api.com`. */
  readonly address?: string;
}

interface Transaction {
  readonly orderid: string;
  readonly transid: string;
  readonly steamid: string;
  readonly status: string;
  readonly currency: string;
  readonly time: string;
  readonly items?: readonly { itemid: number; qty: number; amount: number; vat?: number; itemstatus: string }[];
}

/** Has either the values or the error's code. */
type Answer<Params> = { readonly params: Params } | { readonly params?: undefined; readonly error: number };
type Ask = <Params>(method: string, values: Readonly<Record<string, string | number>>) => Promise<Answer<Params>>;

/** Returns Steam as a store for `purchases`. It reads your publisher's Web API key from `STEAM_KEY`. */
export function steamStore(options: SteamStoreOptions): Store<SteamListing> {
  const { appId, logIn = 'steam', isSandbox = false, address = 'https://partner.steam-api.com' } = options;
  if (!Number.isInteger(appId) || appId < 1 || appId > APP_ID_MAX)
    throw new InvalidInputError("steamStore needs appId, your game's App ID as a number");
  const root = `${checkedAddress('steamStore', address)}/ISteamMicroTxn${isSandbox ? 'Sandbox' : ''}`;
  const asker =
    (means: StoreMeans): Ask =>
    (method, values) =>
      askSteam(`${root}/${method}/`, { appid: appId, ...values }, means);
  return withOwnErrors('Steam', {
    secrets: [KEY],
    logIn,
    showsWonAsPaid: true,
    skuOf(listing) {
      checkListing(listing);
      return String(listing.item);
    },
    async begin(order, means) {
      const isBegun = await beginOrder(asker(means), order);
      return isBegun ? { receipt: order.number, address: null } : rejected('store-refused');
    },
    async ask(receipt, means) {
      const isOrder = ORDER_ID.test(receipt) && BigInt(receipt) <= ORDER_ID_MAX;
      const found = isOrder ? await collect(asker(means), receipt) : undefined;
      return (found && orderOf(found, isSandbox)) ?? rejected('no-such-order');
    },
    changes: (asked, means) => listChanges(asker(means), asked),
  });
}

async function beginOrder(ask: Ask, order: NewOrder<SteamListing>): Promise<boolean> {
  const { number: orderid, account: steamid, listing } = order;
  if (steamid === null) return false;
  const user = await ask<{ readonly currency: string }>('GetUserInfo/v2', { steamid });
  const { currency, hundredths } = priceFor(listing, user.params?.currency ?? '');
  const { language, text } = nameFor(listing, order.product, order.language);
  const item = { 'itemid[0]': listing.item, 'qty[0]': 1, 'amount[0]': hundredths, 'description[0]': text };
  const begun = await ask('InitTxn/v3', { orderid, steamid, itemcount: 1, language, currency, ...item });
  if (begun.params !== undefined) return true;
  // Steam refuses a number that it knows, and the answer to an earlier try may have got lost.
  const known = await query(ask, orderid);
  return known?.steamid === steamid && known.items?.[0]?.itemid === listing.item;
}

/** Returns the order, after it has charged a player who has approved it. */
async function collect(ask: Ask, orderid: string): Promise<Transaction | undefined> {
  const found = await query(ask, orderid);
  if (found?.status !== 'Approved') return found;
  const finalized = await ask('FinalizeTxn/v2', { orderid });
  // Another try may have charged first. So after a refusal, only the order's status counts.
  if (finalized.params === undefined) return query(ask, orderid);
  return { ...found, status: 'Succeeded' };
}

async function query(ask: Ask, orderid: string): Promise<Transaction | undefined> {
  const answer = await ask<Transaction>('QueryTxn/v3', { orderid });
  if (answer.params !== undefined) return answer.params;
  if (answer.error === INVALID_PARAMETER) return undefined;
  throw steamError(answer.error);
}

/** We sell one product in each order. So another cart is no order of ours. */
function orderOf(found: Transaction, isSandbox: boolean): StoreOrder | undefined {
  const { orderid, transid, steamid, status, currency, items: [item, ...others] = [] } = found;
  if (item === undefined || others.length > 0) return undefined;
  const state = STATES.get(status === 'PartialRefund' ? item.itemstatus : status);
  if (state === undefined) throw new StoreError('Steam names a status that we do not know', 'STORE_UNREADABLE');
  return {
    id: orderid,
    payment: transid,
    state,
    tag: orderid,
    sku: String(item.itemid),
    quantity: item.qty,
    account: steamid,
    price: priceOf(Number(item.amount) + Number(item.vat ?? 0), STEAM_DIGITS, currency),
    isSandbox,
  };
}

/** A page is the second at which it begins. It has only whole seconds, because a report may end within one. */
async function listChanges(ask: Ask, { sinceMs, untilMs, page }: ChangesAsked): Promise<StoreChanges> {
  const from = page === null ? Math.floor(sinceMs / 1_000) : Number(page);
  let seconds: readonly (readonly [number, readonly Transaction[]])[] = [];
  for (const size of REPORT_SIZES) {
    const report = await reportFrom(ask, from, size);
    seconds = [...Map.groupBy(report, ({ time }) => Math.floor(Date.parse(time) / 1_000))].sort(([a], [b]) => a - b);
    if (seconds.length > 1 || report.length < size) break;
  }
  const orders: StoreChanges['orders'][number][] = [];
  for (const [place, [second, changed]] of seconds.entries()) {
    if (second * 1_000 > untilMs) break;
    const mayBeCut = place > 0 && place === seconds.length - 1;
    if (mayBeCut || orders.length >= PAGE_ORDERS) return { orders, next: String(second) };
    orders.push(...changed.flatMap(newsOf));
    // Steam may return fewer orders than it has, so only an empty report is the end.
    if (seconds.length === 1) return { orders, next: String(Math.max(from, second) + 1) };
  }
  return { orders, next: null };
}

async function reportFrom(ask: Ask, second: number, maxresults: number): Promise<readonly Transaction[]> {
  const time = new Date(second * 1_000).toISOString().replace('.000', '');
  const answer = await ask<{ readonly orders?: readonly Transaction[] }>('GetReport/v5', {
    type: 'SETTLEMENT',
    time,
    maxresults,
  });
  if (answer.params === undefined) throw steamError(answer.error);
  // An order that is older than the report's start would lead the pages in a circle.
  return (answer.params.orders ?? []).filter((each) => Date.parse(each.time) >= second * 1_000);
}

/** Sales on Steam's own pages have the number 0. */
function newsOf({ orderid: receipt, status }: Transaction): StoreChanges['orders'] {
  if (textLike(ORDER_ID, receipt) === undefined || status === 'Init' || status === 'Failed') return [];
  return [{ receipt, news: status === 'Succeeded' ? 'paid' : 'other' }];
}

async function askSteam<Params>(
  url: string,
  values: Readonly<Record<string, string | number>>,
  { secrets, signal }: StoreMeans,
): Promise<Answer<Params>> {
  const form = new URLSearchParams(Object.entries(values).map(([name, value]): [string, string] => [name, `${value}`]));
  const request = { headers: { 'x-webapi-key': (secrets[KEY] ?? '').trim() }, signal };
  const isCommand = /(?:Init|Finalize)Txn/.test(url);
  const response = await (async () =>
    isCommand
      ? fetchFromStore(url, { ...request, method: 'POST', body: form })
      : fetchFromStore(`${url}?${form.toString()}`, request))().catch(() => undefined);
  const body: unknown = await response?.json().catch(() => undefined);
  const { result, params = {}, error } = Object(Object(body).response) as Readonly<Record<string, unknown>>;
  if (response?.ok === true && result === 'OK' && isObject(params)) return { params: params as Params };
  const code = Number(Object(error).errorcode);
  if (result !== 'Failure' || !Number.isInteger(code)) throw failureOf('Steam', KEY, response?.status);
  if (code === INTERNAL_ERROR) throw steamError(code);
  return { error: code };
}

function steamError(code: number): StoreError {
  return new StoreError(`Steam answers with error ${code}`, 'STORE_FAILED');
}
