// The methods of `holdings.with()`: those of `holdings`, with stacks, item properties and equipment.
//
// `goods-parts.ts` hands them to rules. Each method checks everything before it changes anything.
import { InvalidInputError } from '../../base/errors.ts';
import { type StackCounts, stackCounts, stackList, type Stacks } from '../../wire/economy/goods.ts';
import type { Props } from '../../wire/economy/item-catalogue.ts';
import type { HeldTable } from '../../world/goods/held-rows.ts';
import type { BagRefusal, GiveRefusal, ItemLedger } from '../../world/ledger/item-ledger.ts';
import { withWholeGoods } from '../../world/shards/older/whole-goods.ts';
import { AbsentGoods } from './absent-goods.ts';
import type { CallUnderWay } from '../core/capability.ts';
import { noteStacks } from './held-record.ts';
import { kindsBy, namedItem } from './item-owners.ts';
import { type HeldItem, type Holdings, LedgerHoldings, type Stake, wholeStake } from './ledger-holdings.ts';
import { mustOwnLocks, takeOffRecords } from './own-locks.ts';
import { bagNumber, isBag } from '../../wire/economy/bags.ts';
import type { Restriction } from '../../wire/economy/restriction-calls.ts';
import {
  allOf,
  droppedRefusal,
  endOffers,
  holderIn,
  moveGoods,
  type MoveOptions,
  mustHaveHomes,
  type Owner,
  restrictedAs,
} from './goods-moves.ts';
import { askedToFit, countIn, mustBeStake, type Products, productsIn } from './goods-arguments.ts';
import { isRevised } from '../../world/core/revision.ts';

/** Names gold, items and stacks. A method handles all of them or none. */
export interface ItemStake extends Stake {
  /** Amounts by kind, such as `{ flask: 2, gems: 30 }`. A list of `{ kind, count }` works too. Name up to 16 kinds. */
  readonly stacks?: StackCounts | Stacks | undefined;
}

/** A numbered item with its properties. */
export interface ItemWithProps<P = Props> extends HeldItem {
  /** The item's properties. */
  readonly props: P;
}

/** A numbered item as its owner holds it. */
export interface OwnedItem<P = Props, Slot extends string = string> extends ItemWithProps<P> {
  /** The slot in which the item is equipped, or `null`. */
  readonly slot: Slot | null;
  /** Whether the item is set aside. */
  readonly locked: boolean;
}

type If<S, Field extends string, Reason> = Field extends keyof S ? Reason : never;
type Short<S> =
  | 'not-open'
  | If<S, 'gold', 'not-enough-gold'>
  | If<S, 'items', 'not-yours' | 'item-locked'>
  | If<S, 'stacks', 'unknown-kind' | 'not-enough-items'>;
type Full<S> = If<S, 'gold', 'too-much-gold'> | If<S, 'items' | 'stacks', 'too-many-items' | 'bag-full'>;
type Unmoved<S> =
  | Restriction
  | (S extends 'all'
      ? 'not-open' | BagRefusal
      : Short<S> | Full<S> | If<S, 'items', 'item-equipped'> | If<S, 'items' | 'stacks', 'untradeable'>);
/** These methods can refuse. */
const REFUSING = [
  'give',
  'take',
  'move',
  'hold',
  'pass',
  'pay',
  'useUp',
  'spend',
  'earn',
  'equip',
  'unequip',
  'setProps',
] as const;
type Unchanged = Pick<Holdings, 'has' | 'restriction' | 'pay' | 'useUp' | 'spend' | 'earn'>;

/**
 * The methods by which a rule reads and changes players' goods in a world with a catalogue. They refuse as those of
 * `Holdings` do. Queries can use only `of`, `has`, `kindsOf`, `kind`, `item` and `equipped`. `Kept` is the refusal
 * for untradeable goods, if the catalogue has any.
 */
export interface ItemHoldings<P = Props, Slot extends string = string, Kept extends string = never> extends Unchanged {
  /** Has the methods that can refuse. If one of these refuses, the rule may go on. */
  readonly try: Pick<ItemHoldings<P, Slot, Kept>, (typeof REFUSING)[number]>;
  /**
   * Moves goods between players and bags: all of them, or none. `'all'` includes equipment and the goods in a player's
   * offers. It leaves them their untradeable goods.
   */
  move<const S extends ItemStake | 'all'>(
    from: Owner,
    to: Owner,
    stake: S,
    options?: MoveOptions,
  ): Unmoved<S> | undefined;
  /** Returns the free goods of a player or a bag, with equipped items, or `undefined` if the player has no holdings. */
  of(
    player: Owner,
  ): { readonly gold: number; readonly items: readonly OwnedItem<P, Slot>[]; readonly stacks: StackCounts } | undefined;
  /** Returns each of these item IDs with its kind and properties. Name their `owner`, unless they are set aside. */
  kindsOf(items: readonly number[], owner?: Owner): readonly ItemWithProps<P>[];
  /** Returns whether a kind has numbered items or stacks, or `undefined` if the catalogue lacks it. */
  kind(name: string): 'item' | 'stack' | undefined;
  /** Returns an item of a player or a bag, or `undefined` if it isn't theirs. */
  item(player: Owner, item: number): OwnedItem<P, Slot> | undefined;
  /** Returns the items that a player wears, by slot. */
  equipped(player: number): { readonly [Name in Slot]?: ItemWithProps<P> };
  /** Creates items, a stack or a currency for an owner. `count` is 1 by default. Only numbered items have `props`. */
  give(
    player: Owner,
    kind: string,
    options?: { readonly count?: number; readonly props?: Partial<P> | null | undefined },
  ): 'not-open' | 'unknown-kind' | 'bag-full' | 'too-many-items' | undefined;
  /** Returns whether `give` would succeed. Ask it first if the rule must go on without the goods, as with loot. */
  fits(player: Owner, kind: string, options?: { readonly count?: number }): boolean;
  /** Returns whether all these goods fit together, such as `{ stacks: { ingot: 1, slag: 1 } }`. */
  fits(player: Owner, products: Products): boolean;
  /** Creates one numbered item and returns its ID. Throws if `give` would refuse, so call `room` first. */
  make(player: Owner, kind: string, props?: Partial<P>): number;
  /** Takes goods from a player or a bag, and removes them from the world. It takes equipped items too. */
  take<const S extends ItemStake | 'all'>(player: Owner, stake: S, options?: MoveOptions): Short<S> | undefined;
  /** Puts an item into the slot of its kind. The item that was there goes back to the bag. */
  equip(player: number, item: number): 'not-open' | 'not-yours' | 'item-locked' | 'not-equippable' | undefined;
  /** Puts an equipped item back into the bag. */
  unequip(player: number, item: number): 'not-open' | 'not-yours' | 'not-equipped' | 'bag-full' | undefined;
  /** Changes some properties of an item, if it belongs to `owner`. Throws for a value that the property doesn't allow. */
  setProps(item: number, changes: Partial<P>, owner?: Owner): 'no-such-item' | 'item-locked' | undefined;
  /** Returns whether a player may pass these goods on. Ask it after `hold`, before you offer them. */
  isTradeable(stake: ItemStake): boolean;
  /** Sets goods aside. The player still owns them, but can't spend them. */
  hold<const S extends ItemStake>(player: number, stake: S): Short<S> | If<S, 'items', 'item-equipped'> | undefined;
  /** Makes goods that were set aside spendable again. Throws unless this feature may free them. */
  free(player: number, stake: ItemStake): void;
  /** Gives goods that were set aside to another player. Throws unless this feature may free them. */
  pass<const S extends ItemStake>(
    from: number,
    to: number,
    stake: S,
  ): 'no-such-player' | Full<S> | If<S, 'items' | 'stacks', Kept> | undefined;
  /** Returns why a player can't take this much more, or `undefined` if they can. `items` is a count. */
  room(player: Owner, more: Products): 'not-open' | BagRefusal | undefined;
  /** No rule needs it: shards find a rule's goods by themselves. It returns `false`, unless they have no homes yet. */
  bring(player: number, stake: ItemStake, event: string, value: object): boolean;
}

type Reading = Pick<ItemHoldings, 'of' | 'has' | 'kindsOf' | 'kind' | 'item' | 'equipped'>;

/** Returns the methods that only read. */
export function readItems(ledger: ItemLedger): Reading {
  const { rows } = ledger;
  const item: Reading['item'] = (player, id) => {
    const row = ledger.itemOf(player, id);
    if (row === undefined) return undefined;
    const slot = ledger.equipment.slotOf(id) ?? null;
    return { id, kind: row.kind, props: ledger.propsOf(id), slot, locked: row.lockedIn !== 0 };
  };
  return {
    item,
    of(owner) {
      const player = isBag(owner) ? bagNumber(owner) : owner;
      const balance = isBag(owner) ? { gold: ledger.bag(player).gold.balance } : rows.balance(player);
      if (balance === undefined) return undefined;
      const items = rows.itemsOf(player).flatMap(({ id, lockedIn }) => (lockedIn === 0 ? (item(owner, id) ?? []) : []));
      return {
        gold: balance.gold,
        items,
        stacks: stackCounts(ledger.stacks.of(player).filter(({ count }) => count > 0)),
      };
    },
    has: (player) => rows.balance(player) !== undefined,
    kindsOf: (items, owner) => kindsBy(ledger, items, owner, (ids) => ledger.described(ids)),
    kind: (name) => (ledger.catalogue.isStack(name) ? 'stack' : ledger.catalogue.has(name) ? 'item' : undefined),
    equipped: (player) => ledger.equipped(player),
  };
}

/** Returns all methods. Rules may take them out of the object, so none uses `this`. */
export function changeItems(ledger: ItemLedger, call: CallUnderWay, held: HeldTable | undefined): ItemHoldings {
  const plain = new LedgerHoldings(ledger, call, held);
  const tools = { ledger, call, held, plain, absent: new AbsentGoods(ledger, call) };
  call.onDroppedBag = (dropped) => droppedRefusal(ledger, dropped);
  const methods = {
    ...reading(tools),
    ...creating(tools),
    ...wearing(tools),
    ...settingAside(tools),
    move(from: Owner, to: Owner, given: ItemStake | 'all', options?: MoveOptions) {
      const refusal = moveGoods(tools, {
        ...options,
        from,
        to,
        stake: given === 'all' ? given : fullStake(tools, given),
      });
      return refusal && call.refuse('holdings.move', refusal);
    },
    restriction: (player) => plain.restriction(player),
    pay: (from, to, gold) => plain.pay(from, to, gold),
    useUp: (player, items) => plain.useUp(player, items),
    spend: (player, gold) => plain.spend(player, gold),
    earn: (player, gold) => plain.earn(player, gold),
    bring(player, given, event, value) {
      const { stacks, ...stake } = withWholeGoods(given);
      const needed = { ...stake, stacks: stackList(stacks) };
      return plain.bring(player, needed, event, value);
    },
  } as ItemHoldings;
  const tried =
    (name: (typeof REFUSING)[number]) =>
    (...words: unknown[]): unknown =>
      call.trying(() => Reflect.apply(methods[name], undefined, words));
  return { ...methods, try: Object.fromEntries(REFUSING.map((name) => [name, tried(name)])) as ItemHoldings['try'] };
}

interface Tools {
  readonly ledger: ItemLedger;
  readonly call: CallUnderWay;
  readonly held: HeldTable | undefined;
  /** It handles the gold and the numbered items of a stake. */
  readonly plain: LedgerHoldings;
  readonly absent: AbsentGoods;
}

function reading({ ledger, absent }: Tools): Reading {
  const read = readItems(ledger);
  return {
    ...read,
    kindsOf: (items, ...further) => read.kindsOf(items, absent.ownerOf('holdings.kindsOf', items, further)),
    of: (player) => (isBag(player) ? read.of(player) : absent.guarded(read.of(player), player)),
    item(player, item) {
      if (!isBag(player) && ledger.guard === undefined && ledger.rows.item(item) === undefined)
        absent.noteRead('holdings.item', player);
      return read.item(player, item);
    },
    equipped(player) {
      absent.noteRead('holdings.equipped', player);
      return read.equipped(player);
    },
  };
}

function creating(tools: Tools) {
  const { ledger, call, absent } = tools;
  const room: ItemHoldings['room'] = (player, { gold = 0, items = 0, stacks }) => {
    const holder = holderIn(tools, player);
    return holder === undefined ? 'not-open' : ledger.bagRefusal(holder, { gold, items, stacks: stackList(stacks) });
  };
  const make: ItemHoldings['make'] = (player, kind, props) => {
    const [holder, refusal] = [ledger.owner(player), room(player, { items: 1 })];
    if (holder !== undefined && refusal === undefined) return ledger.mintItem(kind, holder, props).id;
    throw new InvalidInputError(`player ${player} can't take an item (${refusal}): ask holdings.room() first`);
  };
  const giveRefusal = (player: Owner, kind: string, count: number) => {
    const stacks = stackList([{ kind, count }]);
    if (!ledger.catalogue.has(kind)) return 'unknown-kind';
    return room(player, ledger.catalogue.isStack(kind) ? { stacks } : { items: count });
  };
  return {
    room: (player: Owner, more: Products) =>
      room(player, isRevised(call.here, 'all-goods-count') ? productsIn(more, call.author, ledger.catalogue) : more),
    make,
    fits(player: Owner, ...asked: Parameters<typeof askedToFit>[0]) {
      const products = askedToFit(asked, call.author, ledger.catalogue);
      return products !== undefined && room(player, products) === undefined;
    },
    give(player: Owner, kind: string, options: Parameters<ItemHoldings['give']>[2] = {}) {
      const [count, { props }] = [countIn(options), options];
      const refusal = giveRefusal(player, kind, count);
      const isStack = ledger.catalogue.isStack(kind);
      if (isStack && Object.keys(props ?? {}).length > 0) {
        throw new InvalidInputError(`"${kind}" stacks, so it has no properties: leave props out`);
      }
      if (refusal !== undefined) return call.refuse('holdings.give', refusal);
      if (isStack) ledger.stacks.mint(isBag(player) ? bagNumber(player) : player, stackList([{ kind, count }]));
      else for (let made = 0; made < count; made++) make(player, kind, props ?? {});
      return undefined;
    },
    take(owner: Owner, given: ItemStake | 'all', options?: MoveOptions) {
      if (given === 'all') mustHaveHomes(tools);
      const [holder, named] = [holderIn(tools, owner), given === 'all' ? undefined : fullStake(tools, given)];
      if (holder === undefined) return call.refuse('holdings.take', 'not-open');
      const takeBack = endOffers(tools, { ...options, from: owner, to: null, stake: named ?? 'all' });
      const [{ player }, stake] = [holder, named ?? allOf(ledger, holder, true)];
      const refusal = ledger.takeRefusal(holder, stake);
      if (refusal !== undefined) takeBack?.();
      if (refusal !== undefined) return absent.refuse('holdings.take', refusal, player, stake.gold);
      if (stake.gold + stake.items.length + stake.stacks.length > 0)
        for (const each of restrictedAs(owner)) call.takesFrom(each, 'otherwise');
      ledger.move(holder.gold, ledger.mint, stake.gold);
      for (const id of stake.items) ledger.burn(id);
      ledger.stacks.burn(player, stake.stacks);
      return undefined;
    },
  };
}

function wearing({ ledger, call, absent }: Tools): Pick<ItemHoldings, 'equip' | 'unequip' | 'setProps'> {
  return {
    equip(player, item) {
      const holder = ledger.holder(player);
      if (holder === undefined) return call.refuse('holdings.equip', 'not-open');
      const refusal = ledger.takeRefusal(holder, { gold: 0, items: [item] });
      if (refusal !== undefined)
        return absent.refuse('holdings.equip', refusal === 'item-locked' ? refusal : 'not-yours', player);
      const slot = ledger.catalogue.slotOf(ledger.rows.item(item)?.kind ?? '');
      if (slot === undefined) return call.refuse('holdings.equip', 'not-equippable');
      ledger.equipment.putOn({ item, player, slot });
      return undefined;
    },
    unequip(player, item) {
      const holder = ledger.holder(player);
      if (holder === undefined) return call.refuse('holdings.unequip', 'not-open');
      if (ledger.itemOf(player, item) === undefined) return absent.refuse('holdings.unequip', 'not-yours', player);
      if (ledger.equipment.slotOf(item) === undefined) return call.refuse('holdings.unequip', 'not-equipped');
      if (ledger.bagRefusal(holder, { items: 1 }) === 'bag-full') return call.refuse('holdings.unequip', 'bag-full');
      ledger.equipment.takeOff(item);
      return undefined;
    },
    setProps(item, changes, ...further) {
      const row = namedItem(ledger, item, absent.ownerOf('holdings.setProps', [item], further));
      if (row === undefined) return call.refuse('holdings.setProps', 'no-such-item');
      if (row.lockedIn !== 0) return call.refuse('holdings.setProps', 'item-locked');
      ledger.setProps(item, changes);
      return undefined;
    },
  };
}

function settingAside(tools: Tools) {
  const { ledger, call, held, plain, absent } = tools;
  const free = (player: number, given: ItemStake): void => {
    const stake = lockedStake(tools, player, given);
    plain.free(player, stake);
    takeOffRecords(tools, player, stacksAlone(stake));
    ledger.stacks.unlock(player, stake.stacks);
  };
  return {
    free,
    isTradeable(given: ItemStake): boolean {
      return (
        ledger.catalogue.data.untradeable === undefined || ledger.tradeRefusal(fullStake(tools, given)) === undefined
      );
    },
    hold(player: number, given: ItemStake): GiveRefusal | 'not-open' | undefined {
      const [holder, stake] = [ledger.holder(player), fullStake(tools, given)];
      const refusal = holder === undefined ? 'not-open' : ledger.giveRefusal(holder, stake);
      if (refusal !== undefined) return absent.refuse('holdings.hold', refusal, player, stake.gold);
      plain.hold(player, stake);
      if (stake.stacks.length > 0) call.takesFrom(player, 'given');
      ledger.stacks.lock(player, stake.stacks);
      noteStacks({ ledger, held }, player, stake.stacks);
      return undefined;
    },
    pass(from: number, to: number, given: ItemStake) {
      if (from === to) return void free(from, given);
      const [taker, stake] = [ledger.holder(to), lockedStake(tools, from, given)];
      // Stock features ask when they set goods aside, so older letters and lots still end as promised.
      const kept = call.author && ledger.tradeRefusal(stake);
      const refusal = kept ?? (taker && ledger.bagRefusal(taker, { ...stake, items: stake.items.length }));
      const refused = refusal === undefined ? plain.pass(from, to, stake) : call.refuse('holdings.pass', refusal);
      if (refused !== undefined) return refused;
      if (stake.stacks.length > 0) call.takesFrom(from, 'otherwise');
      takeOffRecords(tools, from, stacksAlone(stake));
      ledger.stacks.pass(from, to, stake.stacks);
      return undefined;
    },
  };
}

type FullStake = Required<Stake> & { readonly stacks: Stacks };

function fullStake({ call, ledger }: Tools, stake: ItemStake): FullStake {
  mustBeStake(stake, call.author, ledger.catalogue);
  const { gold, items } = stake;
  return { ...wholeStake({ gold: gold ?? 0, items: items ?? [] }), stacks: stackList(stake.stacks) };
}

function stacksAlone({ stacks }: FullStake): FullStake {
  return { gold: 0, items: [], stacks };
}

/** Throws for stacks that aren't set aside, or whose lock belongs to another feature. */
function lockedStake(tools: Tools, player: number, given: ItemStake): FullStake {
  const stake = fullStake(tools, given);
  for (const { kind, count } of stake.stacks) {
    const locked = tools.ledger.stacks.locked(player, kind);
    if (locked >= count) continue;
    throw new InvalidInputError(
      `player ${player} has ${locked} of "${kind}" set aside, and not ${count}: hold() it first`,
    );
  }
  mustOwnLocks(tools, player, stacksAlone(stake));
  return stake;
}
