// Has what all stores' adapters share: bounded requests, errors without secrets, and the loading of a library.
//
// Invariant: no library's error leaves an adapter. Such errors carry the request with its key, and `dev` prints them.
// A node logs only an error's `code` and `status`, so the code says what helps.
import { InvalidInputError } from '../../base/errors.ts';
import { parseJson } from '../../base/typed-amounts.ts';
import { isSafeAddress } from '../../wire/accounts/log-ins.ts';
import { decimalsOf } from '../../wire/economy/currencies.ts';
import type { Price, Store } from '../../wire/economy/stores.ts';
import { isObject } from '../../wire/json-checks.ts';
import { fetchBounded } from '../issuers/fetch-bounded.ts';
import { isMissingDriver } from '../node/keys/engine-tls.ts';

/** A page of Apple's history has twenty notifications of about 20 KiB. */
const ANSWER_BYTES_MAX: number = 1_024 * 1_024;
export const DAY_MS = 86_400_000;
/** A page of changes lists about so many orders. */
export const PAGE_ORDERS = 10;

/** A store can't be asked now. Its message has only our own words. */
export class StoreError extends Error {
  readonly code: string;
  readonly status: number | undefined;

  constructor(message: string, code: string, status?: number) {
    super(message);
    this.code = code;
    this.status = status;
  }
}

/** Returns the error for an answer with this HTTP status, or for no answer. `secret` names the store's key. */
export function failureOf(store: string, secret: string, status: number | undefined): StoreError {
  if (status === undefined) return new StoreError(`${store} can't be reached`, 'STORE_UNREACHABLE');
  if (status !== 401 && status !== 403)
    return new StoreError(`${store} answers with status ${status}`, 'STORE_FAILED', status);
  return new StoreError(`${store} refuses ${secret}: check the key and its permissions`, `CHECK_${secret}`, status);
}

/** Loads an optional package. Throws `StoreError` with what to install. */
export async function loadPackage<Library>(name: string, load: () => Promise<Library>): Promise<Library> {
  try {
    return await load();
  } catch (cause) {
    if (!isMissingDriver(cause)) throw cause;
    const code = `INSTALL_${name.replace('@', '').replaceAll(/\W/g, '_').toUpperCase()}`;
    throw new StoreError(`this store needs the package ${name}, which is not installed: \`npm install ${name}\``, code);
  }
}

/** Returns the option `address` without a last slash. Keys travel there, so it needs TLS or loopback. */
export function checkedAddress(maker: string, address: string): string {
  if (!isSafeAddress(address)) throw new InvalidInputError(`the address of ${maker} must begin with https://`);
  return address.replace(/\/$/, '');
}

/** Works like `fetch`, but follows no redirect, and reads a bounded answer. */
export function fetchFromStore(
  url: string | URL,
  { method = 'GET', headers, body, signal }: RequestInit,
): Promise<Response> {
  const request = { method, headers: Object.fromEntries(new Headers(headers)), body, signal: signal ?? undefined };
  return fetchBounded(String(url), { ...request, redirect: 'manual' }, ANSWER_BYTES_MAX);
}

/** Converts an amount that a store counts with `digits` decimal digits. */
export function priceOf(amount: number, digits: number, currency: string): Price {
  return { amount: Math.round((amount * 10 ** decimalsOf(currency)) / 10 ** digits), currency };
}

/** Returns the SKU of a store whose listing is only the product's ID. */
export function plainSku(listing: unknown, pattern: RegExp, advice: string): string {
  if (typeof listing === 'string' && pattern.test(listing)) return listing;
  throw new InvalidInputError(advice);
}

/** Makes a store's methods throw only `StoreError`, also for an answer that has another form than the store documents. */
export function withOwnErrors<Listing>(name: string, store: Store<Listing>): Store<Listing> {
  const own = (cause: unknown): never => {
    throw cause instanceof StoreError ? cause : new StoreError(`${name}'s answer can't be read`, 'STORE_UNREADABLE');
  };
  const { begin, ask, changes } = store;
  return {
    ...store,
    begin: (order, means) => begin(order, means).catch(own),
    ask: (receipt, means) => ask(receipt, means).catch(own),
    changes: (asked, means) => changes(asked, means).catch(own),
  };
}

/** Returns the text if it matches. `RegExp.test` alone would also take a number, or a list with that text. */
export function textLike(pattern: RegExp, given: unknown): string | undefined {
  return typeof given === 'string' && pattern.test(given) ? given : undefined;
}

/** Returns the fields of a JSON object, and none for any other text. */
export function fieldsIn(json: string): Readonly<Record<string, unknown>> {
  const value = parseJson(json);
  return isObject(value) ? value : {};
}
