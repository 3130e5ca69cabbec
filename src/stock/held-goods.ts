// Lets a stock feature say which of its rows hold players' gold or items, and lets staff return them.
//
// A log asks before it removes the feature (`world/changes/removed-stock.ts`). The count reads the whole table, but only once.
import { tableNamed, type WithTables } from '../world/core/counting.ts';
import type { HeldGoods, StaffRight } from '../world/hooks/stock-traits.ts';
import { call, type DescribedCall } from '../authoring/builder/call.ts';
import { t } from '../wire/columns.ts';

/** Each return sends one event, so this leaves most of an outbox to players. */
const RETURNED_AT_ONCE_MAX = 1_000;

interface GoodsInRows<Row> {
  /** The name that the table is saved under. */
  readonly table: string;
  /** Names the goods and their rows, for one row and for several. The count replaces `#`. */
  readonly goods: readonly [one: string, several: string];
  /** Tells the operator how the goods get back to the players. */
  readonly advice: string;
  /** The goods never expire, so the feature has `returnGoods` for absent owners. */
  readonly needsOwners?: true;
  /** Returns whether this row holds goods. By default, every row does. */
  holds?(row: Row): boolean;
}

/** Returns the trait `heldGoods` for a feature that keeps its state in tables. */
export function goodsInRows<Row extends object>(rows: GoodsInRows<Row>): (state: unknown) => HeldGoods | undefined {
  return (state) => {
    let count = 0;
    for (const row of tableNamed<Row>(state as WithTables, rows.table)) if (rows.holds?.(row) ?? true) count += 1;
    if (count === 0) return undefined;
    const { advice, needsOwners } = rows;
    return { goods: rows.goods[count === 1 ? 0 : 1].replace('#', String(count)), advice, needsOwners };
  };
}

/**
 * Makes the operator's command `returnGoods`. `list` returns the goods that the feature keeps. `giveBack` starts the
 * return of one entry, or returns `false` if it can't now. A repeat returns nothing twice.
 */
export function returningGoods<State, Kept>(
  list: (state: State) => readonly Kept[],
  giveBack: (state: State, kept: Kept) => boolean,
): DescribedCall<State, undefined, { readonly sent: number; readonly left: number }> {
  return call({ returns: { sent: t.int, left: t.int } }, (state: State) => {
    const all = list(state);
    let sent = 0;
    for (const kept of all) if (sent < RETURNED_AT_ONCE_MAX && giveBack(state, kept)) sent += 1;
    return { sent, left: all.length - sent };
  });
}

export function rightToReturn(feature: string): StaffRight {
  return {
    role: 'lead',
    does: "return a feature's goods to players",
    calls: `${feature}.returnGoods`,
    needsSecond: true,
  };
}
