// The types by which a regional rule orders moves of goods, and reads a bag.
import type { Rejection } from '../../wire/calls/offer.ts';
import type { Bag } from '../../wire/economy/bags.ts';
import type { Props } from '../../wire/economy/item-catalogue.ts';
import type { Restriction } from '../../wire/economy/restriction-calls.ts';
import type { MoveOptions, MoveRefusal, Owner } from '../goods/goods-moves.ts';
import type { ItemHoldings, ItemStake, OwnedItem } from '../goods/item-holdings.ts';
import type { Products } from '../goods/goods-arguments.ts';
import type { BagRefusal } from '../../world/ledger/item-ledger.ts';
import type { CostRefusal } from './cost-types.ts';

/** The reasons for which an order can be refused. `no-such-bag` means that no row of this region has the bag. */
export type OrderRefusal = Exclude<MoveRefusal, Restriction> | 'no-such-bag';

/**
 * The economy decides an order after the rule has succeeded. It does all orders of a rule or none,
 * and a command's player gets their refusal.
 */
export interface Order<Reason extends string = OrderRefusal> {
  /** Only the compiler knows this field. The outcome doesn't exist yet while your rule runs. */
  readonly '~asked': void | (Reason extends string ? Rejection<Reason> : never);
  /** Passes the outcome and these values to the feature's rule `.reported(name, …)`. Returns the same order. */
  reportTo(name: string, values?: object): Order<Reason>;
  /** Lets the economy decide this order by itself, after the rule's others. Nobody waits for it. */
  alone(): Order<Reason>;
}

type GiveOptions<P> = Parameters<ItemHoldings<P>['give']>[2];

/** The methods of `holdings.with()` in a regional feature. Queries can use only `of`, `item` and `kind`. */
export interface RegionGoods<P = Props, Slot extends string = string> extends Pick<ItemHoldings, 'kind'> {
  /**
   * Returns the region's copy of a bag's goods, or `undefined` if no row here has the bag. It counts
   * the orders under way. Arriving goods that depend on a player count once the economy has moved them.
   */
  of(bag: Bag): ReturnType<ItemHoldings<P, Slot>['of']>;
  /** Returns an item from the region's copy of a bag. */
  item(bag: Bag, item: number): OwnedItem<P, Slot> | undefined;
  /** Returns whether a bag holds nothing and has no open order. A rule can then delete its row. */
  isEmpty(bag: Bag): boolean;
  /** Returns whether a bag has room for these goods, whatever becomes of its open orders. */
  fits(bag: Bag, kind: string, options?: { readonly count?: number }): boolean;
  /** Returns whether all these goods fit together, such as `{ stacks: { ingot: 1, slag: 1 } }`. */
  fits(bag: Bag, products: Products): boolean;
  /** Returns why these goods may not fit into a bag together, or `undefined` if they do. */
  room(bag: Bag, more: Products): BagRefusal | 'no-such-bag' | undefined;
  /** Orders new gold for a player or a bag. */
  earn(owner: Owner, gold: number): Order<'not-open' | 'too-much-gold' | 'no-such-bag'>;
  /** Orders a move between players and bags. The economy moves all of these goods, or none. */
  move(from: Owner, to: Owner, stake: ItemStake | 'all', options?: MoveOptions): Order;
  /** Orders new items, a stack or a currency for a player or a bag. */
  give(
    owner: Owner,
    kind: string,
    options?: GiveOptions<P>,
  ): Order<'not-open' | 'unknown-kind' | 'bag-full' | 'too-many-items' | 'no-such-bag'>;
  /** Orders the economy to destroy goods. After `take(bag, 'all')`, the same rule can delete the bag's row. */
  take(
    owner: Owner,
    stake: ItemStake | 'all',
    options?: MoveOptions,
  ): Order<Exclude<CostRefusal, 'item-equipped'> | 'no-such-bag'>;
}

/** A command's cost travels with its joined orders as the JSON of this value. */
export interface Payment {
  readonly kind: 'pay';
  /** Names the reservation. */
  readonly id: string;
  readonly cost: object;
}

/** An order travels as the JSON of this value. */
export type OrderedWork =
  | ({
      readonly kind: 'move';
      readonly from: Owner;
      readonly to: Owner;
      readonly stake: ItemStake | 'all';
    } & MoveOptions)
  | { readonly kind: 'give'; readonly to: Owner; readonly given: string; readonly options: GiveOptions<Props> }
  | { readonly kind: 'earn'; readonly to: Owner; readonly gold: number }
  | ({ readonly kind: 'take'; readonly from: Owner; readonly stake: ItemStake | 'all' } & MoveOptions);
