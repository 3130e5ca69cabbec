// Purchases: players buy goods for real money, at stores such as Steam or Stripe.
//
// A world file calls `purchases()`, and lists the result in `stock`. Guarantee: linearizable, in the economy's hub.
// 1. Only a store's own answer makes an order paid or refunded (`store-answers.ts`).
// 2. The world asks until it has that answer, so a lost webhook only delays it (`store-questions.ts`).
// 3. Each paid order is delivered once, and a refund takes its goods back or records a debt (`deliveries.ts`).
// Kept code runs today's version of these rules. So a correction must check the log's revision.
import type { OfferedBy, Offers } from '../../authoring/builder/feature.ts';
import type { MadeStock } from '../../authoring/core/names.ts';
import type { FinishedRun, SomeFeature } from '../../authoring/core/plan.ts';
import type { Event } from '../../authoring/core/push.ts';
import { withFinished } from '../../authoring/effects/effect-rules.ts';
import { call, feature, t } from '../../authoring/index.ts';
import { catalogueIn } from '../../authoring/options/world-options.ts';
import type { Call, FeatureOffer, Offering } from '../../wire/calls/offer.ts';
import { buyerFound, buyers, shopOpened } from './buyers.ts';
import {
  beginOrder,
  redeemReceipt,
  takeBegun,
  takeBuyer,
  takePretended,
  takeRedeemed,
  tendOrder,
} from './checkouts.ts';
import { collectDebts, compareGrants, noticeLoss } from './deliveries.ts';
import {
  type PurchaseOptions,
  readPurchaseOptions,
  refuseUnknownKinds,
  type Shop,
  type SomeStores,
} from './purchase-options.ts';
import { address, language, receipt, storeEffects, storeId } from './store-effects.ts';
import { type Desk, type InShop, purchaseParts, purchaseStorage, sealKey, shownToPlayer } from './purchase-tables.ts';
import { debtList, LISTED_DEBTS_MAX, LISTED_ORDERS_MAX, ordersOf, staffCommands, staffQueries } from './staff-calls.ts';
import { storeHooks } from './store-hooks.ts';
import {
  askStore,
  type Finished,
  finishOrder,
  followList,
  readList,
  takeAnswer,
  takeFinish,
  takeList,
} from './store-questions.ts';
import { testerCommands, testerQueries } from './testers.ts';

type Offer = OfferedBy<ReturnType<typeof purchaseFeature>>;
type Taking<Name extends keyof Offer['commands'], Args> =
  Offer['commands'][Name] extends Call<infer _Args, infer Result> ? Call<Args, Result> : never;
type Commands<Product, Store> = Omit<Offer['commands'], 'begin' | 'redeem'> & {
  readonly begin: Taking<'begin', { product: Product; store: Store; language?: string | null }>;
  readonly redeem: Taking<'redeem', { store: Store; receipt: string }>;
};

/** Staff commands take the types of their calls from it. */
export type PurchasesOffering = Offering<Offer>;

/** The value of the event `paid`. */
export interface PaidOrder<Product extends string = string, Store extends string = string> {
  readonly order: number;
  readonly player: number;
  readonly store: Store;
  readonly product: Product;
  /** Says how many times the player has got, or has lost, the product's goods. */
  readonly quantity: number;
  /** No real money has moved. Grant nothing tradeable for such an order. */
  readonly isSandbox: boolean;
}

/** The result of `purchases()`. List it in `stock`, and pass it to `.on`. */
export interface Purchases<Product extends string = string, Store extends string = string>
  extends
    MadeStock<'purchases'>,
    Offers<
      FeatureOffer<'linearizable', Commands<Product, Store>, Offer['queries'], Offer['pushes']> & Pick<Offer, 'outside'>
    > {
  readonly guarantee: 'linearizable';
  /** `paid` follows each delivery. `refunded` follows only a delivered order. With `isOwed`, it has left a debt. */
  readonly parts: {
    readonly paid: Event<PaidOrder<Product, Store>>;
    readonly refunded: Event<PaidOrder<Product, Store> & { readonly isDispute: boolean; readonly isOwed: boolean }>;
  };
}

/** Each call ends in a question to a store, and the stores limit those. */
const pace = { everyMs: 2_000, burst: 10 };
const ownOrder = t.object({ ...shownToPlayer, address: address.optional });
const OUTCOMES = { Begin: takeBegun, Ask: takeAnswer, Redeem: takeRedeemed, Finish: takeFinish, List: takeList };

/**
 * Players buy goods for real money. Call it once, and list the result in `stock`.
 *
 * @example
 * const shop = purchases({ stores: { stripe }, products: { purse: { gives: { gold: 500 }, stripe: 'price_123' } } });
 */
export function purchases<Product extends string, Stores extends SomeStores = Record<'pretend', never>>(
  options: PurchaseOptions<Stores, Product>,
): Purchases<Product, keyof Stores & string> {
  const shop = readPurchaseOptions(options);
  const { kind, guarantee, parts, '~plan': bare } = purchaseFeature(shop);
  const made: MadeStock<'purchases'> = {
    kind,
    guarantee,
    parts,
    name: 'purchases',
    '~plan': {
      ...withOutcomes(bare, shop),
      storage: purchaseStorage,
      debts: { table: 'debts', run: collectDebts },
      repairsEvents: true,
    },
    '~helpers': () => [buyers],
    '~stock': (own) => refuseUnknownKinds(shop, catalogueIn(own.flatMap((each) => Object.values(each?.parts ?? {})))),
  };
  // The rules know the names of products and stores only as texts.
  return made as unknown as Purchases<Product, keyof Stores & string>;
}

function purchaseFeature(shop: Shop) {
  const [store, product] = [t.word(...shop.outlets.keys()), t.word(...shop.products.keys())];
  const effects = Array.from(shop.outlets, ([name, outlet]) => storeEffects(name, outlet));
  const parts: typeof purchaseParts = Object.assign({}, purchaseParts, ...effects);
  const inShop = <Context extends Desk>(desk: Context): Context & InShop => ({ ...desk, shop });
  return feature('linearizable', parts)
    .commands({
      /** Opens an order. The push `begun` and the query `mine` then have the address at which the player pays. */
      begin: call(
        {
          takes: { product, store, language: language.optional },
          returns: { order: t.int, tag: storeId },
          refuses: ['not-sold-there', 'link-first', 'too-many-orders'],
          pace,
        },
        (desk, asked) => beginOrder(inShop(desk), asked),
      ),
      /** Asks the store about a receipt now. The push `redeemed` has the result. */
      redeem: call({ takes: { store, receipt }, refuses: ['link-first', 'too-many-receipts'], pace }, (desk, asked) =>
        redeemReceipt(inShop(desk), asked),
      ),
      /** Tries the player's waiting deliveries now, as after they have made room. */
      collect: call({ pace }, ({ orders, player, now }) => {
        for (const { order } of orders.by('waiting', player, { max: LISTED_ORDERS_MAX }))
          orders.update(order, { dueAtMs: now });
      }),
    })
    .queries({
      mine: call({ returns: t.list(ownOrder, LISTED_ORDERS_MAX) }, (state) => ordersOf(state, state.player)),
      // A watch of both shared and owned rows would keep its player in the hub, so this is a query of its own.
      owed: call({ returns: debtList }, ({ debts, player }) => debts.by('player', player).slice(0, LISTED_DEBTS_MAX)),
    })
    .commandsBy('operator', { ...staffCommands(shop, store), ...testerCommands(shop) })
    .commandsBy('service', storeHooks(shop))
    .queriesBy('operator', { ...staffQueries, ...testerQueries })
    .onEvent(shopOpened, (desk) => {
      // Each backup must have the key and the lists' positions, also one from before the first order.
      sealKey(desk);
      for (const name of shop.outlets.keys()) followList(desk, name);
    })
    .onEvent(buyerFound, (desk, answer) => takeBuyer(inShop(desk), answer))
    .finished('pretendStore', (desk, { kind }, { order: key, news }) => {
      const order = desk.orders.get(key);
      if (kind === 'done' && order !== undefined) takePretended(inShop(desk), order, news);
    })
    .at('orders.dueAtMs', (desk, order) => tendOrder(inShop(desk), order))
    .at('orders.finishAtMs', finishOrder)
    .at('questions.askAtMs', askStore)
    .at('lists.readAtMs', (desk, list) => {
      noticeLoss(desk);
      readList(inShop(desk), list);
    })
    .at('losses.compareAtMs', compareGrants)
    .at('testers.endsAtMs', ({ testers }, { player }) => void testers.delete(player))
    .at('redeeming.endsAtMs', ({ redeeming }, { player }) => void redeeming.delete(player));
}

/** The stores' effects have names that the compiler doesn't know. */
function withOutcomes(bare: SomeFeature['~plan'], shop: Shop): SomeFeature['~plan'] {
  let plan = bare;
  for (const store of shop.outlets.keys()) {
    for (const [job, rule] of Object.entries(OUTCOMES)) {
      const run = (desk: Desk, outcome: never, input: never) =>
        (rule as Finished<never>)({ ...desk, shop }, store, outcome, input);
      plan = withFinished(plan, `${store}${job}`, run as FinishedRun);
    }
  }
  return plan;
}
