// Makes the effects through which `purchases` talks to one store, and the pretend store's answers in their place.
//
// Each store has its own effects. So a store that is down, or lacks its key, delays no other.
// 1. Only a node of `dev` or `simulate` calls `pretend`. Rules can't know where they run, so they never decide that.
// 2. In a real world, an order of a sandbox leaves here with `needsTester`, which no store can unset.
/* oxlint-disable oxc/no-async-await -- these functions run outside of the rules */
import { type Effect, effect, type EffectStarter } from '../../authoring/effects/effect.ts';
import { column, type ObjectOf, reject, t } from '../../authoring/index.ts';
import { InvalidInputError } from '../../base/errors.ts';
import {
  QUANTITY_MAX,
  RECEIPT_MAX,
  SKU_MAX,
  STORE_ADDRESS_MAX,
  STORE_ID_MAX,
  STORE_PAGE_MAX,
  type StoreChanges,
  type StoreMeans,
} from '../../wire/economy/stores.ts';
import { text } from '../../wire/schema.ts';
import { RESULT_BYTES_MAX, toJsonBytes } from '../../world/sagas/effects.ts';
import { NO_STORE, SELLS_NOTHING } from './no-store.ts';
import { type Outlet, PRODUCT_NAME_MAX } from './purchase-options.ts';

const DAY_MS = 86_400_000;
const LISTED_MAX = 100;
/** A player waits for these answers, and can ask again. */
const WAITED_MS = 300_000;

/** Erasures keep such a text. JSON escapes none of its characters, so it fits an effect's input. */
// oxlint-disable-next-line typescript/explicit-module-boundary-types -- tables take their types from the inferred one
export const plainText = (max: number) => column(text(1, max, /^[!#-[\]-~]+$/, 'ASCII without spaces and quotes'));
export const receipt = plainText(RECEIPT_MAX);
export const storeId = plainText(STORE_ID_MAX);
export const sku = t.text(SKU_MAX).kept;
export const currency = column(text(3, 3, /^[A-Z]+$/, 'A-Z'));
export const language = column(text(2, 12, /^[a-z]{2,3}(?:-[A-Za-z\d]+)*$/, 'a language such as pt-BR'));
export const address = t.text(1, STORE_ADDRESS_MAX);
export const page = t.text(1, STORE_PAGE_MAX).kept;
export const pretendedNews = t.word('pay', 'cancel', 'refund', 'dispute', 'reinstate');

const newOrder = {
  player: t.player,
  order: t.int,
  number: storeId,
  tag: storeId,
  product: t.text(PRODUCT_NAME_MAX).kept,
  account: t.text(255).optional,
  language: language.optional,
};
const begun = { receipt: receipt.optional, address: address.optional, isPretend: t.flag.default(false) };
const asked = { receipt, askedAtMs: t.int };
const redeemed = { player: t.player, ...asked };
const answered = {
  id: storeId,
  receipt: receipt.optional,
  payment: storeId.optional,
  state: t.word('open', 'failed', 'paid', 'refunded', 'disputed', 'reinstated'),
  tag: t.text(64).kept.optional,
  sku,
  quantity: t.int(1, QUANTITY_MAX).default(1),
  /** It names a person at the store, so the list of lost work must hide it. */
  account: t.text(255).kept.withheld.optional,
  price: t.object({ amount: t.int, currency }).optional,
  boughtAtMs: t.int.optional,
  refundedAmount: t.int.default(0),
  refundedQuantity: t.int.default(0),
  isFinished: t.flag.default(false),
  isSandbox: t.flag,
  /** The order counts only if staff let its buyer use a sandbox. */
  needsTester: t.flag,
};
/** `buyer` is no `t.player`, so that the list of lost work shows the receipt even after an erasure. */
const finished = { order: t.int, receipt, sku, buyer: t.int };
const span = { sinceMs: t.int, untilMs: t.int, page: page.optional, skip: t.int, askedAtMs: t.int };
const receipts = t.list(receipt, LISTED_MAX).default([]);
/** With `isCut`, the page has more orders than fit, and `next` is absent. */
const listed = {
  paid: receipts,
  other: receipts,
  isCut: t.flag.default(false),
  next: page.optional,
  isPretend: begun.isPretend,
};

export type StoreAnswer = ObjectOf<typeof answered>;

/** The input and the result of each job. */
export interface Jobs {
  readonly Begin: readonly [ObjectOf<typeof newOrder>, ObjectOf<typeof begun>];
  readonly Ask: readonly [ObjectOf<typeof asked>, StoreAnswer];
  /** Players' questions have their own line, so that they delay no others. */
  readonly Redeem: readonly [ObjectOf<typeof redeemed>, StoreAnswer];
  readonly Finish: readonly [ObjectOf<typeof finished>, null];
  readonly List: readonly [ObjectOf<typeof span>, ObjectOf<typeof listed>];
}

/** Returns a store's effects by their part's name, such as `stripeAsk`. */
export function storeEffects(name: string, { store, byProduct }: Outlet): Readonly<Record<string, Effect>> {
  const { secrets } = store;
  const asking = { returns: answered, refuses: ['no-such-order'], secrets } as const;
  const ask = async (input: { readonly receipt: string }, means: StoreMeans) => {
    const order = await store.ask(input.receipt, means);
    if ('reason' in order) return order;
    // Another program may have put anything there.
    const tag = order.tag?.slice(0, 64) ?? null;
    return { ...order, tag, needsTester: order.isSandbox && means.isRealWorld } as StoreAnswer;
  };
  const begin = effect(
    { takes: newOrder, returns: begun, refuses: ['store-refused'], secrets, withinMs: WAITED_MS },
    async (order, means) => {
      const { listing } = byProduct.get(order.product) ?? {};
      if (listing === undefined) return reject('store-refused');
      const opened = await store.begin({ ...order, listing, key: means.key }, means);
      return 'reason' in opened ? opened : { ...opened, isPretend: false };
    },
  );
  const finish = effect({ takes: finished, secrets, withinMs: DAY_MS }, async (order, means) => {
    await store.finish?.(order, means);
  });
  const list = effect({ takes: span, returns: listed, secrets }, async (input, means) =>
    partOf(await store.changes(input, means), input.skip),
  );
  const realTrouble = store === NO_STORE ? SELLS_NOTHING : undefined;
  const unknown = () => reject('no-such-order');
  return {
    [`${name}Begin`]: pretending(begin, ({ order, number }, checkout) => ({
      receipt: `pretend-${number}`,
      address: checkout === undefined ? null : `${checkout}${order}`,
      isPretend: true,
    })),
    [`${name}Ask`]: pretending(effect({ ...asking, takes: asked }, ask), unknown),
    [`${name}Redeem`]: pretending(effect({ ...asking, takes: redeemed, withinMs: WAITED_MS }, ask), unknown),
    [`${name}Finish`]: pretending(finish, () => null),
    [`${name}List`]: pretending(
      { ...list, '~effect': { ...list['~effect'], packages: store.packages, realTrouble } },
      () => ({
        isPretend: true,
      }),
    ),
  };
}

/** The pretend store keeps nothing. Its news passes through this effect only to prove that the world isn't real. */
export const pretendStore = pretending(
  effect({ takes: { order: t.int, news: pretendedNews }, refuses: ['real-world'] }, (_news, { isRealWorld }) =>
    isRealWorld ? reject('real-world') : undefined,
  ),
  () => null,
);

/** Returns a rule's starter of a job, or `undefined` if a publish has removed the store. */
export function starterOf<Job extends keyof Jobs>(
  context: object,
  store: string,
  job: Job,
): EffectStarter<Jobs[Job][0]> | undefined {
  return Reflect.get(context, `${store}${job}`);
}

function pretending<Given, Input, Value, Reason extends string>(
  real: Effect<Given, Input, Value, Reason>,
  pretend: (input: Input, checkout: string | undefined) => unknown,
): Effect<Given, Input, Value, Reason> {
  return { ...real, '~effect': { ...real['~effect'], pretend: pretend as (input: unknown) => unknown } };
}

/** Returns as many of a page's orders as fit into one result. */
function partOf({ orders, next }: StoreChanges, skip: number): ObjectOf<typeof listed> {
  for (let count = Math.min(LISTED_MAX, Math.max(0, orders.length - skip)); ; count--) {
    const some = orders.slice(skip, skip + count);
    const having = (news: string) => some.flatMap((each) => (each.news === news ? [each.receipt] : []));
    const isCut = skip + count < orders.length;
    const part = { paid: having('paid'), other: having('other'), isCut, next: isCut ? null : next, isPretend: false };
    if (toJsonBytes(part).length <= RESULT_BYTES_MAX) return part;
    if (count <= 1) throw new InvalidInputError("a store's receipt or page is too long");
  }
}
