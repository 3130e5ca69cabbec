// The part that a regional feature gets when it lists the result of `holdings.with()`.
//
// Its methods read the region's copies of bags, and place orders. The goods themselves never leave the economy.
import { type Decision, InvalidInputError, rejected } from '../../base/errors.ts';
import { addReadSteps, addSteps, STEPS_OF } from '../../base/step-budget.ts';
import { type Bag, BAG_BUSY, BAG_NOT_EMPTY, bagNumber, isBag } from '../../wire/economy/bags.ts';
import { stackCounts, stackList } from '../../wire/economy/goods.ts';
import { type Catalogue, CatalogueIndex } from '../../wire/economy/item-catalogue.ts';
import { DISBANDED } from '../../wire/economy/guild-bags.ts';
import { ORDERS } from '../../wire/economy/orders.ts';
import { bagColumnsOf } from '../goods/row-bags.ts';
import { type Capability, type DroppedBag, isCapability } from '../core/capability.ts';
import type { Call } from '../core/entry.ts';
import type { ItemStake } from '../goods/item-holdings.ts';
import { type FeaturePlan, isFeature } from '../core/plan.ts';
import type { RegionGoods } from './order-types.ts';
import { isBusy, isEmpty, type OrdersState } from './orders-state.ts';
import { checkedStake, RuleOrders } from './rule-orders.ts';
import { UNNUMBERED } from './bag-forecast.ts';
import { Foresight } from './foresight.ts';
import type { BagChange } from './bag-forecast.ts';
import { askedToFit, type CountedProducts, countIn, mustBeStake, productsIn } from '../goods/goods-arguments.ts';
import { type MoveOptions, offersEndedBy, type Owner } from '../goods/goods-moves.ts';
import type { SomeParts } from '../core/some-part.ts';
import { isTable } from '../core/table.ts';

type Reading = Pick<RegionGoods, 'of' | 'item' | 'kind' | 'isEmpty'>;

const NO_PRODUCTS: CountedProducts = { gold: 0, items: 0, stacks: [] };

export function regionPart(
  catalogue: Catalogue,
): Capability<RegionGoods, 'regional'> & { readonly catalogue: Catalogue; readonly index: CatalogueIndex } {
  const index = new CatalogueIndex(catalogue);
  return {
    kind: 'capability',
    of: ORDERS,
    guarantee: 'regional',
    readsTables: true,
    catalogue,
    index,
    open(needed, underWay) {
      const [state, call] = [needed as OrdersState, underWay as Call];
      const orders = (call.orders ??= new RuleOrders(state, call, index)) as RuleOrders;
      call.onNewBag = (bag) => state.add(bag, call.nowMs);
      // A guild's last leader gets the goods as the row's heir.
      call.onDroppedBag = (dropped) =>
        call.author?.rule === `${call.author?.feature} ${DISBANDED}` ? undefined : droppedRefusal(state, dropped);
      return { ...reading(state, index, orders), ...ordering(orders, call, index) };
    },
    look: (state) => ({ ...ONLY_LOOKS, ...reading(state as OrdersState, index) }),
  };
}

export function listsGoods(plan: { readonly parts: SomeParts }): boolean {
  return catalogueListedBy(plan) !== undefined;
}

export function catalogueListedBy({ parts }: { readonly parts: SomeParts }): CatalogueIndex | undefined {
  const goods = Object.values(parts).find((part) => isCapability(part) && part.of === ORDERS);
  return (goods as ReturnType<typeof regionPart> | undefined)?.index;
}

export function hasBags({ parts }: { readonly parts: SomeParts }): boolean {
  return Object.values(parts).some((part) => isTable(part) && bagColumnsOf(part.columns).length > 0);
}

/** Lists the refusals for a deleted row that a feature's commands may get, also through a feature that it lists. */
export function bagRefusalsOf(plan: Pick<FeaturePlan, 'parts' | 'guarantee'>): readonly string[] {
  const lent = Object.values(plan.parts).flatMap((part) => (isFeature(part) ? [part.parts] : []));
  if (![plan.parts, ...lent].some((parts) => hasBags({ parts }))) return [];
  return plan.guarantee === 'regional' ? [BAG_NOT_EMPTY, BAG_BUSY] : [BAG_NOT_EMPTY];
}

function refuseChange(): never {
  throw new InvalidInputError("goods can't be changed here: a query only reads, so make it a command");
}

function refusePlayer(): never {
  throw new InvalidInputError(
    "a region knows only the goods in its rows' bags: use costs or mirror(goods), or call holdings.mine from the client",
  );
}

function refuseFits(): never {
  throw new InvalidInputError("a query can't ask fits() or room(): ask in the rule that gives the goods");
}

function checkedBag(bag: unknown): Bag {
  return isBag(bag) ? bag : refusePlayer();
}

const ONLY_LOOKS = {
  move: refuseChange,
  give: refuseChange,
  take: refuseChange,
  earn: refuseChange,
  fits: refuseFits,
  room: refuseFits,
  has: refusePlayer,
  kindsOf: refusePlayer,
  equipped: refusePlayer,
};

/** A query has no `orders`. It leaves out items without a number, because no client could name them. */
function reading(state: OrdersState, index: CatalogueIndex, orders?: RuleOrders): Reading {
  // A publish may have added properties since the economy sent a copy.
  const defaults = index.unpack('');
  const of: Reading['of'] = (bag) => {
    const held = (orders?.foresight() ?? new Foresight(state, index)).of(checkedBag(bag))?.least;
    if (held === undefined) return undefined;
    const items = held.items.filter(({ id, kind }) => kind !== '' && (id !== UNNUMBERED || orders !== undefined));
    addSteps(STEPS_OF.read + items.length);
    const owned = items.map(({ id, kind, props }) => ({
      id,
      kind,
      props: { ...defaults, ...props },
      slot: null,
      locked: id === UNNUMBERED,
    }));
    return { gold: held.gold, items: owned, stacks: stackCounts(held.stacks) };
  };
  return {
    of,
    item: (bag, item) => of(bag)?.items.find(({ id }) => id === item),
    kind: (name) => (index.isStack(name) ? 'stack' : index.has(name) ? 'item' : undefined),
    isEmpty(bag) {
      const copy = state.find(bagNumber(checkedBag(bag)));
      return copy !== undefined && isEmpty(copy) && orders?.foresight().changes.has(copy.bag) !== true;
    },
  };
}

/** A wrong argument throws here, where the rule can still be undone. */
function ordering(orders: RuleOrders, call: Call, index: CatalogueIndex): Omit<RegionGoods, keyof Reading> {
  const checked = (stake: ItemStake | 'all'): ItemStake | 'all' => {
    if (stake === 'all') return stake;
    mustBeStake(stake, call.author, index);
    return checkedStake(stake);
  };
  const leaving = (from: Owner, stake: ItemStake | 'all', options?: MoveOptions) => ({
    stake: checked(stake),
    endOffers: offersEndedBy({ ...options, from, stake }, call.here),
  });
  const room = (bag: Bag, products: CountedProducts) => {
    addReadSteps(STEPS_OF.read);
    return orders.foresight().room(checkedBag(bag), products);
  };
  return {
    move: (from, to, stake, options) =>
      orders.place({ kind: 'move', from, to, ...leaving(from, stake, options) }) as never,
    take: (from, stake, options) => orders.place({ kind: 'take', from, ...leaving(from, stake, options) }) as never,
    give(to, given, options = {}) {
      const [count, { props }] = [countIn(options), options];
      stackList([{ kind: given, count }]);
      index.pack(props ?? {});
      if (index.isStack(given) && Object.keys(props ?? {}).length > 0)
        throw new InvalidInputError(`"${given}" stacks, so it has no properties: leave props out`);
      // The rule may change its own object later.
      return orders.place({ kind: 'give', to, given, options: { count, props: props && { ...props } } }) as never;
    },
    earn(to, gold) {
      return orders.place({ kind: 'earn', to, gold: checkedStake({ gold: gold ?? NaN }).gold }) as never;
    },
    fits(bag: Bag, ...asked: Parameters<typeof askedToFit>[0]) {
      const products = askedToFit(asked, call.author, index);
      return room(bag, products ?? NO_PRODUCTS) === undefined && products !== undefined;
    },
    room: (bag, more) => room(bag, productsIn(more, call.author, index)),
  };
}

function droppedRefusal(state: OrdersState, { bag, table, hasHeir }: DroppedBag): Decision<never> | undefined {
  const copy = state.copies.get(bagNumber(bag));
  if (copy === undefined || isEmpty(copy) || (isBusy(copy) && copy.isEmptying)) return undefined;
  const lastChanges = JSON.parse(state.expectedOf(copy.bag).at(-1)?.changes ?? '[]') as readonly BagChange[];
  if (hasHeir && lastChanges.at(-1)?.kind === 'empties') return undefined;
  return isBusy(copy)
    ? rejected(BAG_BUSY, `a row of ${table} can't be deleted while its bag has an open order`)
    : rejected(BAG_NOT_EMPTY, `a row of ${table} can't be deleted while its bag holds goods`);
}
