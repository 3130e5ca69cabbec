// Checks the options of `purchases()` while a world file loads. Each error says what to write.
import { InvalidInputError } from '../../base/errors.ts';
import { fieldsOf, isWithin } from '../given-options.ts';
import { NO_STORE } from './no-store.ts';
import { GOLD_MAX } from '../../wire/calls/calls.ts';
import { type Catalogue, CatalogueIndex } from '../../wire/economy/item-catalogue.ts';
import { QUANTITY_MAX, SKU_MAX, type Store } from '../../wire/economy/stores.ts';
import { KIND_MAX } from '../../world/ledger/ledger.ts';

/** Stands for gold among the kinds of goods. */
export const GOLD = 'gold';
export const PRODUCT_NAME_MAX = 64;
export const STORE_NAME_MAX = 24;
/** A product gives this many kinds at most, and as many numbered items. */
export const GIVEN_KINDS_MAX = 16;
/** The largest quantity of a product still fits a purse. */
export const GIVEN_COUNT_MAX: number = GOLD_MAX / QUANTITY_MAX;
/** Each product's name is part of the world's description, which clients load. */
const PRODUCTS_MAX = 1_000;
const STORES_MAX = 8;
/** A store's name also names its webhook among the calls, and its listing in a product. */
const TAKEN =
  'gives begin redeem collect mine owed begun redeemed find of unclaimed revenue check recover reread assign forgive pretend testers allowSandbox endSandbox'.split(
    ' ',
  );

/** The goods of one product. A product without goods only sends the events `paid` and `refunded`. */
export interface Gives {
  readonly gold?: number;
  /** Amounts of stacks and currencies, such as `{ gems: 550 }`. */
  readonly stacks?: Readonly<Record<string, number>>;
  /** The kind of each numbered item, such as `['mount']`. */
  readonly items?: readonly string[];
}

export type SomeStores = Readonly<Record<string, Store<never>> | Record<string, Store>>;
/** A product has its goods, and a listing under the name of each store that sells it. */
export type Product<Stores> = { readonly gives: Gives } & {
  readonly [Name in keyof Stores]?: Stores[Name] extends Store<infer Listing> ? Listing : never;
};

/** The options of `purchases()`. */
export interface PurchaseOptions<Stores = SomeStores, Name extends string = string> {
  /** The stores by name. Without any, the world has the store `pretend`, which sells only under `dev` and in tests. */
  readonly stores?: Stores;
  /** The products by name. An order keeps the goods that its product had at its start. */
  readonly products: Readonly<Record<Name, Product<NoInfer<Stores>>>>;
}

export interface Amount {
  readonly kind: string;
  readonly count: number;
}

export interface Listed {
  readonly product: string;
  readonly sku: string;
  readonly listing: unknown;
  readonly goods: readonly Amount[];
}

/** A store with the products that it sells. */
export interface Outlet {
  readonly store: Store;
  readonly byProduct: ReadonlyMap<string, Listed>;
  readonly bySku: ReadonlyMap<string, Listed>;
}

export interface Shop {
  readonly outlets: ReadonlyMap<string, Outlet>;
  readonly products: ReadonlyMap<string, Gives>;
}

const EXAMPLE =
  "write purchases({ stores: { stripe }, products: { gold: { gives: { gold: 500 }, stripe: 'price_1' } } })";

/** Node runs world files without checking their types. Throws `InvalidInputError`. */
export function readPurchaseOptions(options: unknown): Shop {
  if (Object.hasOwn(Object(options), 'tradableAfter'))
    throw new InvalidInputError(
      "purchases() can't limit trade for a time: list the bought kinds under untradeable in holdings.with()",
    );
  const given = fieldsIn(options, 'purchases()', ['stores', 'products']);
  const stores = Object.entries(fieldsIn(given['stores'] ?? {}, 'stores of purchases()'));
  const named = Object.entries(fieldsIn(given['products'], 'products of purchases()'));
  if (stores.length > STORES_MAX || named.length === 0 || named.length > PRODUCTS_MAX)
    throw new InvalidInputError(`purchases() takes up to ${STORES_MAX} stores, and 1 to ${PRODUCTS_MAX} products`);
  const fields = ['gives', ...stores.map(([name]) => name)];
  const products = named.map(([product, each]) => {
    if (!/^[\w.-]+$/.test(product) || product.length > PRODUCT_NAME_MAX)
      throw new InvalidInputError(
        `"${product}" can't name a product: use 1 to ${PRODUCT_NAME_MAX} letters, digits, _ . or -`,
      );
    const { gives, ...listings } = fieldsIn(each, `the product "${product}"`, fields);
    if (stores.length > 0 && Object.values(listings).every((listing) => listing === undefined))
      throw new InvalidInputError(`no store sells the product "${product}": ${EXAMPLE}`);
    return { product, gives: givesIn(gives, product), listings: stores.length > 0 ? listings : { pretend: product } };
  });
  const outlets = (stores.length > 0 ? stores : [['pretend', NO_STORE] as const]).map(
    ([name, store]) => [name, outletOf(name, store, products)] as const,
  );
  return { outlets: new Map(outlets), products: new Map(products.map(({ product, gives }) => [product, gives])) };
}

/** Throws `InvalidInputError` for goods that the world couldn't create. */
export function refuseUnknownKinds({ products }: Shop, catalogue: Catalogue | undefined): void {
  const index = catalogue && new CatalogueIndex(catalogue);
  for (const [product, { stacks = {}, items = [] }] of products) {
    const [stack, item] = [
      Object.keys(stacks).find((kind) => index?.isStack(kind) !== true),
      items.find((kind) => index !== undefined && (!index.has(kind) || index.isStack(kind))),
    ];
    if (stack === undefined && item === undefined) continue;
    const wanted = stack === undefined ? `numbered item "${item}"` : `stack or currency "${stack}"`;
    throw new InvalidInputError(
      `the product "${product}" gives the ${wanted}, which no feature's holdings.with() has: add it there`,
    );
  }
}

interface GivenProduct {
  readonly product: string;
  readonly gives: Gives;
  readonly listings: Readonly<Record<string, unknown>>;
}

function outletOf(name: string, given: unknown, products: readonly GivenProduct[]): Outlet {
  if (!/^[a-z][a-zA-Z0-9]*$/.test(name) || name.length > STORE_NAME_MAX || (TAKEN.includes(name) && given !== NO_STORE))
    throw new InvalidInputError(
      `"${name}" can't name a store: use up to ${STORE_NAME_MAX} letters and digits, and no call's name`,
    );
  if (!isStore(given))
    throw new InvalidInputError(`stores.${name} is no store: make it with a function such as stripeStore()`);
  const listed = products.flatMap(({ product, gives, listings: { [name]: listing } }) =>
    listing === undefined ? [] : [{ product, listing, sku: given.skuOf(listing), goods: amountsIn(gives) }],
  );
  const bySku = new Map(listed.map((each) => [each.sku, each]));
  const wrong = listed.find((each) => bySku.get(each.sku) !== each || each.sku.length > SKU_MAX);
  if (wrong !== undefined)
    throw new InvalidInputError(
      `${name} can't tell the product "${wrong.product}" apart: give it its own listing, of up to ${SKU_MAX} characters`,
    );
  return { store: given, bySku, byProduct: new Map(listed.map((each) => [each.product, each])) };
}

function isStore(given: unknown): given is Store {
  const { secrets, skuOf, begin, ask, changes }: Record<string, unknown> = Object(given);
  return Array.isArray(secrets) && [skuOf, begin, ask, changes].every((method) => typeof method === 'function');
}

function givesIn(given: unknown, product: string): Gives {
  const owner = `gives of the product "${product}"`;
  const { gold = 0, stacks = {}, items = [] } = fieldsIn(given, owner, ['gold', 'stacks', 'items']);
  const counts = Object.entries(fieldsIn(stacks, `stacks in ${owner}`));
  const counted = counts.filter((each): each is [string, number] => isKind(each[0]) && isCount(each[1]));
  if (typeof gold !== 'number' || (gold !== 0 && !isCount(gold)) || counted.length < counts.length)
    throw new InvalidInputError(`${owner} needs whole amounts from 1 to ${GIVEN_COUNT_MAX}, and no stack "${GOLD}"`);
  if (!Array.isArray(items) || !items.every(isKind))
    throw new InvalidInputError(`${owner} needs a list of kinds as items, such as ['mount']`);
  if (Number(gold > 0) + counts.length + items.length > GIVEN_KINDS_MAX)
    throw new InvalidInputError(`${owner} is too long: keep ${GIVEN_KINDS_MAX} amounts and items at most`);
  return { gold, stacks: Object.fromEntries(counted), items };
}

function amountsIn({ gold = 0, stacks = {}, items = [] }: Gives): readonly Amount[] {
  return [
    ...(gold > 0 ? [{ kind: GOLD, count: gold }] : []),
    ...Object.entries(stacks).map(([kind, count]) => ({ kind, count })),
    ...Array.from(Map.groupBy(items, String), ([kind, all]) => ({ kind, count: all.length })),
  ];
}

function isKind(kind: unknown): kind is string {
  return typeof kind === 'string' && kind !== '' && kind !== GOLD && new TextEncoder().encode(kind).length <= KIND_MAX;
}

function isCount(count: unknown): count is number {
  return isWithin(count, 1, GIVEN_COUNT_MAX);
}

function fieldsIn(given: unknown, owner: string, known?: readonly string[]): Readonly<Record<string, unknown>> {
  return fieldsOf(given, { owner, example: EXAMPLE }, known);
}
