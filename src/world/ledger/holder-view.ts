// Gives features live views of a player's accounts and items in the ledger.
//
// Rows are immutable, and a feature may keep a holder while it moves their goods. So each changeable field is read from
// the tables on access. The fields have no setters, so even a cast can't change them. Read-only features use the rows
// directly, which is cheaper.
import type { ItemId, PlayerId } from '../../base/id.ts';

/** An account holds a player's gold. */
export interface Account {
  /** This is 0 for the mint and the vault. */
  readonly player: number;
  /** Gold in a locked account can't be spent. */
  readonly isLocked?: boolean;
  readonly balance: number;
}

/** Describes an item that a player owns. */
export interface HeldItem {
  readonly id: ItemId;
  readonly kind: string;
  readonly owner: PlayerId;
  /** The item is locked in the offer with this number. It's 0 for a free item. */
  readonly lockedIn: number;
}

/** Describes everything that a player owns. */
export interface Holder {
  readonly player: PlayerId;
  /** The player can spend this gold. */
  readonly gold: Account;
  /** This gold is locked in the player's open offers. */
  readonly goldLocked: Account;
  /** Includes both free and locked items. */
  readonly items: ReadonlySet<HeldItem>;
  /** Only a row's bag has it: the number of its places. */
  readonly size?: number;
}

export interface BalanceRow {
  readonly player: number;
  readonly gold: number;
  readonly goldLocked: number;
}

/** Reads the current balances and items. */
export interface HeldRows {
  balance(player: number): BalanceRow | undefined;
  item(id: number): HeldItem | undefined;
  /** Returns the player's items in order of arrival. */
  itemsOf(player: number): readonly HeldItem[];
  countOf(player: number): number;
}

export class HolderView implements Holder {
  readonly player: PlayerId;
  readonly #rows: HeldRows;

  constructor(player: PlayerId, rows: HeldRows) {
    this.player = player;
    this.#rows = rows;
  }

  get gold(): Account {
    return new AccountView(this.player, false, this.#rows);
  }

  get goldLocked(): Account {
    return new AccountView(this.player, true, this.#rows);
  }

  get items(): ReadonlySet<HeldItem> {
    return new HeldItems(this.player, this.#rows);
  }
}

class AccountView implements Account {
  readonly player: number;
  readonly isLocked: boolean;
  readonly #rows: HeldRows;

  constructor(player: number, isLocked: boolean, rows: HeldRows) {
    this.player = player;
    this.isLocked = isLocked;
    this.#rows = rows;
  }

  get balance(): number {
    const row = this.#rows.balance(this.player);
    return (this.isLocked ? row?.goldLocked : row?.gold) ?? 0;
  }
}

/** Builds a live item. Features spread and send items, so all fields are own properties, though that costs more. */
export function itemView(row: HeldItem, rows: Pick<HeldRows, 'item'>): HeldItem {
  const { id, kind } = row;
  // A consumed item keeps its last values.
  const now = (): HeldItem => (row = rows.item(id) ?? row);
  return {
    id,
    kind,
    get owner() {
      return now().owner;
    },
    get lockedIn() {
      return now().lockedIn;
    },
  };
}

class HeldItems implements ReadonlySet<HeldItem> {
  readonly #player: number;
  readonly #rows: HeldRows;

  constructor(player: number, rows: HeldRows) {
    this.#player = player;
    this.#rows = rows;
  }

  get size(): number {
    return this.#rows.countOf(this.#player);
  }

  has({ id }: HeldItem): boolean {
    return this.#rows.item(id)?.owner === this.#player;
  }

  /** Skips items that are given away during the iteration. */
  *[Symbol.iterator](): SetIterator<HeldItem> {
    for (const item of this.#rows.itemsOf(this.#player)) if (this.has(item)) yield itemView(item, this.#rows);
  }

  keys(): SetIterator<HeldItem> {
    return this[Symbol.iterator]();
  }

  values(): SetIterator<HeldItem> {
    return this[Symbol.iterator]();
  }

  entries(): SetIterator<[HeldItem, HeldItem]> {
    return this.#now().entries();
  }

  forEach(each: (item: HeldItem, same: HeldItem, items: ReadonlySet<HeldItem>) => void): void {
    for (const item of this) each(item, item, this);
  }

  union<Other>(other: ReadonlySetLike<Other>): Set<HeldItem | Other> {
    return this.#now().union(other);
  }

  intersection<Other>(other: ReadonlySetLike<Other>): Set<HeldItem & Other> {
    return this.#now().intersection(other);
  }

  difference<Other>(other: ReadonlySetLike<Other>): Set<HeldItem> {
    return this.#now().difference(other);
  }

  symmetricDifference<Other>(other: ReadonlySetLike<Other>): Set<HeldItem | Other> {
    return this.#now().symmetricDifference(other);
  }

  isSubsetOf(other: ReadonlySetLike<unknown>): boolean {
    return this.#now().isSubsetOf(other);
  }

  isSupersetOf(other: ReadonlySetLike<unknown>): boolean {
    return this.#now().isSupersetOf(other);
  }

  isDisjointFrom(other: ReadonlySetLike<unknown>): boolean {
    return this.#now().isDisjointFrom(other);
  }

  #now(): Set<HeldItem> {
    return new Set(this);
  }
}
