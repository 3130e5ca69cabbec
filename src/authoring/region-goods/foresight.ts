// Plays a rule's orders on the region's copies of bags, to learn early what the economy will decide.
//
// `joined-orders.ts` uses one for each set of orders that it sends, and `rule-orders.ts` one for the rule's reads.
// It changes no table. Only the economy's decision moves goods.
import { type Bag, bagNumber, bagSize, isBag } from '../../wire/economy/bags.ts';
import { stackList } from '../../wire/economy/goods.ts';
import type { CatalogueIndex } from '../../wire/economy/item-catalogue.ts';
import type { ItemStake } from '../goods/item-holdings.ts';
import { type BagChange, BagForecast, type BagGoods, NO_GOODS, UNNUMBERED } from './bag-forecast.ts';
import type { OrderedWork } from './order-types.ts';
import type { OrdersState } from './orders-state.ts';
import type { CountedProducts } from '../goods/goods-arguments.ts';
import type { BagRefusal } from '../../world/ledger/item-ledger.ts';
import { isGift } from '../goods/goods-moves.ts';

type Leaving = Extract<OrderedWork, { readonly kind: 'move' | 'take' }>;

export class Foresight {
  /** The economy will refuse this order, whatever becomes of the others under way. */
  refused: { readonly reason: string; readonly work: OrderedWork } | undefined;
  /** The outcome depends on an unsure order under way. */
  isInDoubt = false;
  /** Lists what the played orders do to each bag. */
  readonly changes = new Map<number, BagChange[]>();
  readonly #state: OrdersState;
  readonly #index: CatalogueIndex;
  readonly #forecasts = new Map<number, BagForecast>();

  constructor(state: OrdersState, index: CatalogueIndex) {
    this.#state = state;
    this.#index = index;
  }

  /** Returns `undefined` if no row of this log has the bag. */
  of(bag: Bag): BagForecast | undefined {
    const number = bagNumber(bag);
    const copy = this.#state.find(number);
    if (copy !== undefined && !this.#forecasts.has(number))
      this.#forecasts.set(number, new BagForecast(copy, this.#state.expectedOf(number)));
    return this.#forecasts.get(number);
  }

  room(to: Bag, { gold, items: count, stacks }: CountedProducts): BagRefusal | 'no-such-bag' | undefined {
    const [forecast, size] = [this.of(to), bagSize(to)];
    if (forecast === undefined) return 'no-such-bag';
    const items = Array.from({ length: Math.min(count, size + 1) }, () => ({ id: UNNUMBERED, kind: '' }));
    return forecast.roomRefusal({ gold, items, stacks }, size, this.#index);
  }

  /** Later orders count on this one if it's joined with them. A refused order counts too, so that a rule's loop ends. */
  play(work: OrderedWork, isJoined: boolean = true): void {
    if (work.kind === 'give' && !this.#index.has(work.given)) this.refused ??= { reason: 'unknown-kind', work };
    const goods = work.kind === 'give' || work.kind === 'earn' ? this.#made(work) : this.#leave(work, isJoined);
    if (work.kind === 'take' || !isBag(work.to)) return;
    const forecast = this.of(work.to);
    if (forecast === undefined) return;
    if (goods === undefined) this.isInDoubt = true;
    else this.#judge(work, forecast, forecast.roomRefusal(goods, bagSize(work.to), this.#index));
    this.#change(work.to, goods === undefined ? { kind: 'adds-unknown' } : { kind: 'adds', goods }, isJoined);
  }

  #made(work: Exclude<OrderedWork, Leaving>): BagGoods {
    if (work.kind === 'earn') return { ...NO_GOODS, gold: work.gold };
    const { to, given: kind, options: { count = 1, props } = {} } = work;
    const stacks = stackList([{ kind, count }]);
    if (this.#index.isStack(kind)) return { ...NO_GOODS, stacks };
    const filled = this.#index.unpack(this.#index.pack(props ?? {}));
    // One item too many is enough for a refusal.
    const length = isBag(to) ? Math.min(count, bagSize(to) + 1) : 0;
    return { ...NO_GOODS, items: Array.from({ length }, () => ({ id: UNNUMBERED, kind, props: filled })) };
  }

  /** Returns the goods that leave, if the region knows them. */
  #leave(work: Leaving, isJoined: boolean): BagGoods | undefined {
    const { from, stake } = work;
    const forecast = isBag(from) ? this.of(from) : undefined;
    if (!isBag(from) || forecast === undefined) return stake === 'all' ? undefined : goodsIn(stake, NO_GOODS);
    if (stake === 'all') {
      // A player's own bag keeps their untradeable goods.
      const isWhole = work.kind === 'take' || !isGift(work);
      const all = isWhole && forecast.isExact && !forecast.isBlind ? forecast.least : undefined;
      this.#change(from, { kind: 'empties' }, isJoined && isWhole);
      return all;
    }
    const goods = goodsIn(stake, forecast.least);
    this.#judge(work, forecast, forecast.takeRefusal(goods, this.#index));
    this.#change(from, { kind: 'removes', goods }, isJoined);
    return goods;
  }

  #judge(work: OrderedWork, { isBlind, isExact }: BagForecast, reason: string | undefined): void {
    if (isBlind || (reason !== undefined && !isExact)) this.isInDoubt = true;
    else if (reason !== undefined) this.refused ??= { reason, work };
  }

  #change(bag: Bag, change: BagChange, isJoined: boolean): void {
    const changes = this.changes.get(bagNumber(bag)) ?? [];
    changes.push(change);
    this.changes.set(bagNumber(bag), changes);
    this.of(bag)?.apply(change, isJoined);
  }
}

function goodsIn({ gold = 0, items = [], stacks }: ItemStake, held: BagGoods): BagGoods {
  const described = items.map((id) => held.items.find((item) => item.id === id) ?? { id, kind: '' });
  return { gold, items: described, stacks: stackList(stacks) };
}
