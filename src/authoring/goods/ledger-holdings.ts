// The methods of `holdings`: gold and items of players, changed in one step with a feature's own tables.
import { InvalidInputError } from '../../base/errors.ts';
import { addSteps, STEPS_OF } from '../../base/step-budget.ts';
import { ItemLedger } from '../../world/ledger/item-ledger.ts';
import type { Holder, Ledger } from '../../world/ledger/ledger.ts';
import type { HeldTable } from '../../world/goods/held-rows.ts';
import { AbsentGoods } from './absent-goods.ts';
import type { CallUnderWay } from '../core/capability.ts';
import { noteHeld } from './held-record.ts';
import { kindsBy } from './item-owners.ts';
import { mustOwnLocks, needRecord, takeOffRecords, type Unlocking } from './own-locks.ts';
import { mustBeStake } from './goods-arguments.ts';

/** Names the gold and items that you pass to a method of `holdings`. The method handles all of them or none. */
export interface Stake {
  /** A whole amount, 0 or more. The default is 0. */
  readonly gold?: number;
  /** The IDs of the items. Name each item only once. */
  readonly items?: readonly number[];
}
/** An item that a player owns. */
export interface HeldItem {
  /** The item's ID. */
  readonly id: number;
  /** The kind of the item, such as `lantern`. */
  readonly kind: string;
}
type OfGold<S, Reason> = S extends { readonly gold: number } ? Reason : never;
type OfItems<S, Reason> = S extends { readonly items: readonly number[] } ? Reason : never;

/**
 * The methods by which a rule reads and changes players' gold and items. A method that can fail returns the reason, or
 * `undefined` on success. Check it: `if (refused) return reject(refused);`.
 *
 * `not-open` means that the player has no holdings. Queries can use only `of`, `has` and `kindsOf`.
 */
export interface Holdings {
  /** Returns the gold and items that a player can spend, or `undefined` if the player has no holdings. */
  of(player: number): { readonly gold: number; readonly items: readonly HeldItem[] } | undefined;
  /** Returns whether a player has holdings. */
  has(player: number): boolean;
  /** Returns each of these item IDs with its kind. Name their `owner`, unless they are set aside. */
  kindsOf(items: readonly number[], owner?: number): readonly HeldItem[];
  /**
   * Returns why a player can't give gold or items away now, or `undefined` if they can. A rule that gives them away
   * anyway is rejected. Queries can't call this.
   */
  restriction(player: number): 'goods-held' | 'may-not-give' | undefined;
  /** Sets gold and items aside. The player still owns them, but can't spend them. */
  hold<const S extends Stake>(
    player: number,
    stake: S,
  ): 'not-open' | OfGold<S, 'not-enough-gold'> | OfItems<S, 'not-yours' | 'item-locked'> | undefined;
  /** Makes gold and items that were set aside spendable again. Throws unless this feature may free them. */
  free(player: number, stake: Stake): void;
  /** Gives gold and items that were set aside to another player. Throws unless this feature may free them. */
  pass<const S extends Stake>(
    from: number,
    to: number,
    stake: S,
  ): 'no-such-player' | OfGold<S, 'too-much-gold'> | OfItems<S, 'too-many-items'> | undefined;
  /** Returns why a player can't take this much more gold and this many more items, or `undefined` if they can. */
  room(
    player: number,
    more: { readonly gold?: number; readonly items?: number },
  ): 'not-open' | 'too-much-gold' | 'too-many-items' | undefined;
  /** Gives spendable gold to another player. */
  pay(from: number, to: number, gold: number): 'not-open' | 'not-enough-gold' | 'too-much-gold' | undefined;
  /** No rule needs it: shards find a rule's goods by themselves. It returns `false`, unless they have no homes yet. */
  bring(player: number, stake: Stake, event: string, value: object): boolean;
  /** Destroys items of a player. */
  useUp(player: number, items: readonly number[]): 'not-open' | 'not-yours' | 'item-locked' | undefined;
  /** Takes gold from a player and removes it from the world. */
  spend(player: number, gold: number): 'not-open' | 'not-enough-gold' | undefined;
  /** Creates gold and gives it to a player. */
  earn(player: number, gold: number): 'not-open' | 'too-much-gold' | undefined;
  /** Creates an item for a player and returns its ID. Throws if the player has no room, so call `room` first. */
  make(player: number, kind: string): number;
}

type Reason =
  | 'not-open'
  | 'no-such-player'
  | 'not-enough-gold'
  | 'not-yours'
  | 'item-locked'
  | 'too-much-gold'
  | 'too-many-items';

/** Takes amounts as authors give them: what the ledger would take for a broken promise is refused with a sentence. */
export class LedgerHoldings {
  readonly #ledger: Ledger;
  readonly #call: CallUnderWay;
  readonly #held: HeldTable | undefined;
  readonly #unlocking: Unlocking;
  readonly #absent: AbsentGoods;

  constructor(ledger: Ledger, call: CallUnderWay, held: HeldTable | undefined) {
    this.#held = held;
    this.#ledger = ledger;
    this.#call = call;
    this.#unlocking = { ledger, call, held };
    this.#absent = new AbsentGoods(ledger, call);
  }

  of(player: number): ReturnType<Holdings['of']> {
    return this.#absent.guarded(heldBy(this.#ledger, player), player);
  }

  has(player: number): boolean {
    return this.#ledger.rows.balance(player) !== undefined;
  }

  kindsOf(items: readonly number[], ...further: readonly unknown[]): readonly HeldItem[] {
    const owner = this.#absent.ownerOf('holdings.kindsOf', items, further);
    return kindsBy(this.#ledger, items, owner, (ids) => this.#ledger.told(ids));
  }

  restriction(player: number): ReturnType<Holdings['restriction']> {
    return this.#call.restrictionOf(player);
  }

  hold(player: number, stake: Stake): Reason | undefined {
    mustBeStake(stake, this.#call.author);
    const { gold, items } = wholeStake(stake);
    const holder = this.#ledger.holder(player);
    if (holder === undefined) return this.#call.refuse('holdings.hold', 'not-open');
    const refusal = this.#ledger.stakeRefusal(holder, { gold, items });
    if (refusal !== undefined) return this.#absent.refuse('holdings.hold', refusal, player, gold);
    needRecord(this.#unlocking);
    if (gold + items.length > 0) this.#call.takesFrom(player, 'given');
    this.#ledger.move(holder.gold, holder.goldLocked, gold);
    for (const id of items) this.#ledger.lock(id, this.#call.order);
    if (this.#held !== undefined) noteHeld(this.#held, player, { gold, items }, this.#call.order);
    return undefined;
  }

  free(player: number, stake: Stake): void {
    mustBeStake(stake, this.#call.author);
    const { gold, items } = wholeStake(stake);
    const holder = this.#heldAside(player, { gold, items });
    takeOffRecords(this.#unlocking, player, { gold, items });
    this.#ledger.move(holder.goldLocked, holder.gold, gold);
    for (const id of items) this.#ledger.lock(id, 0);
  }

  pass(from: number, to: number, stake: Stake): Reason | undefined {
    mustBeStake(stake, this.#call.author);
    const { gold, items } = wholeStake(stake);
    const [giver, taker] = [this.#heldAside(from, { gold, items }), this.#ledger.holder(to)];
    if (taker === undefined) return this.#call.refuse('holdings.pass', 'no-such-player');
    const refusal = this.#ledger.roomRefusal(taker, { gold, items: items.length });
    if (refusal !== undefined) return this.#call.refuse('holdings.pass', refusal);
    // These goods were set aside while their owner could still give them.
    if (from !== to && gold + items.length > 0) this.#call.takesFrom(from, 'otherwise');
    takeOffRecords(this.#unlocking, from, { gold, items });
    this.#ledger.move(giver.goldLocked, taker.gold, gold);
    for (const id of items) this.#ledger.pass(id, taker);
    return undefined;
  }

  room(
    player: number,
    { gold = 0, items = 0 }: { readonly gold?: number; readonly items?: number },
  ): Reason | undefined {
    const holder = this.#ledger.holder(player);
    return holder === undefined ? 'not-open' : this.#ledger.roomRefusal(holder, { gold, items });
  }

  pay(from: number, to: number, gold: number): 'not-open' | 'not-enough-gold' | 'too-much-gold' | undefined {
    const [giver, taker] = [this.#ledger.holder(from), this.#ledger.holder(to)];
    if (giver === undefined || taker === undefined) return this.#call.refuse('holdings.pay', 'not-open');
    if (giver.gold.balance < amount(gold)) return this.#absent.refuse('holdings.pay', 'not-enough-gold', from, gold);
    if (this.#ledger.roomRefusal(taker, { gold, items: 0 }) !== undefined)
      return this.#call.refuse('holdings.pay', 'too-much-gold');
    if (from !== to && gold > 0) this.#call.takesFrom(from, 'given');
    this.#ledger.move(giver.gold, taker.gold, gold);
    return undefined;
  }

  bring(player: number, stake: Stake, event: string, value: object): boolean {
    const { others, guard } = this.#ledger;
    // Older rules name an item's owner only here.
    guard?.touches(player);
    const isComing = others?.fetch({ player, ...stake }, this.#call.event(event), value, undefined) === true;
    if (isComing) this.#call.bringsGoods(player);
    return isComing;
  }

  useUp(player: number, items: readonly number[]): Reason | undefined {
    const holder = this.#ledger.holder(player);
    if (holder === undefined) return this.#call.refuse('holdings.useUp', 'not-open');
    const [ledger, stake] = [this.#ledger, wholeStake({ items })];
    // Equipped items can be used up too.
    const refusal =
      ledger instanceof ItemLedger ? ledger.takeRefusal(holder, stake) : ledger.stakeRefusal(holder, stake);
    if (refusal !== undefined) return this.#absent.refuse('holdings.useUp', refusal as Reason, player);
    if (items.length > 0) this.#call.takesFrom(player, 'otherwise');
    for (const id of items) this.#ledger.burn(id);
    return undefined;
  }

  spend(player: number, gold: number): Reason | undefined {
    const holder = this.#ledger.holder(player);
    if (holder === undefined) return this.#call.refuse('holdings.spend', 'not-open');
    if (holder.gold.balance < amount(gold))
      return this.#absent.refuse('holdings.spend', 'not-enough-gold', player, gold);
    if (gold > 0) this.#call.takesFrom(player, 'otherwise');
    this.#ledger.move(holder.gold, this.#ledger.mint, gold);
    return undefined;
  }

  earn(player: number, gold: number): Reason | undefined {
    const holder = this.#ledger.holder(player);
    if (holder === undefined) return this.#call.refuse('holdings.earn', 'not-open');
    const refusal = this.#ledger.roomRefusal(holder, { gold: amount(gold), items: 0 });
    if (refusal !== undefined) return this.#call.refuse('holdings.earn', refusal);
    this.#ledger.move(this.#ledger.mint, holder.gold, gold);
    return undefined;
  }

  make(player: number, kind: string): number {
    const holder = this.#ledger.holder(player);
    const refusal = this.room(player, { items: 1 });
    if (holder !== undefined && refusal === undefined) return this.#ledger.mintItem(kind, holder).id;
    throw new InvalidInputError(`player ${player} can't take an item (${refusal}): ask holdings.room() first`);
  }

  /** Throws for goods that aren't set aside, or whose lock belongs to another feature. */
  #heldAside(player: number, { gold, items }: Required<Stake>): Holder {
    needRecord(this.#unlocking);
    const holder = this.#ledger.holder(player);
    if (holder === undefined)
      throw new InvalidInputError(`player ${player} has no holdings, so nothing of theirs is set aside`);
    const { balance } = holder.goldLocked;
    if (balance < gold)
      throw new InvalidInputError(`player ${player} has ${balance} gold set aside, and not ${gold}: hold() it first`);
    const { rows } = this.#ledger;
    const free = items.find((id) => rows.item(id)?.owner !== player || rows.item(id)?.lockedIn === 0);
    if (free !== undefined)
      throw new InvalidInputError(`player ${player} has no item ${free} set aside: hold() it first`);
    mustOwnLocks(this.#unlocking, player, { gold, items });
    return holder;
  }
}

export function heldBy(ledger: Ledger, player: number): ReturnType<Holdings['of']> {
  const balance = ledger.rows.balance(player);
  if (balance === undefined) return undefined;
  const free = ledger.rows.itemsOf(player).filter(({ lockedIn }) => lockedIn === 0);
  addSteps(STEPS_OF.read + free.length);
  return { gold: balance.gold, items: free.map(({ id, kind }) => ({ id, kind })) };
}

export function wholeStake({ gold = 0, items = [] }: Stake): Required<Stake> {
  if (items.length > 1 && new Set(items).size < items.length)
    throw new InvalidInputError(`an item stands twice among ${items.join(', ')}: name each once`);
  return { gold: amount(gold), items };
}

/** Each method that moves goods checks its amount here, so this counts its steps. */
function amount(gold: number): number {
  addSteps(STEPS_OF.write);
  if (Number.isSafeInteger(gold) && gold >= 0) return gold;
  throw new InvalidInputError(`gold is counted in whole amounts from 0, and not ${gold}`);
}
