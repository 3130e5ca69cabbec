// Lets a stock feature say which of its rows hold players' gold or items.
//
// A log asks before it removes the feature (`world/removed-stock.ts`). The count reads the whole table, but only once.
import { tableNamed, type WithTables } from '../world/counting.ts';
import type { HeldGoods } from '../world/stock-traits.ts';

const IF_OWNERS_STAY_AWAY =
  'No command does that for absent players. If they stay away, keep the feature and close its other calls';

interface GoodsInRows<Row> {
  /** The name that the table is saved under. */
  readonly table: string;
  /** Names the goods and their rows, for one row and for several. The count replaces `#`. */
  readonly goods: readonly [one: string, several: string];
  /** Tells the operator how the goods get back to the players. */
  readonly advice: string;
  /** Only the owners can take these goods out, and they never expire. */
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
    const advice = rows.needsOwners === true ? `${rows.advice}. ${IF_OWNERS_STAY_AWAY}` : rows.advice;
    return { goods: rows.goods[count === 1 ? 0 : 1].replace('#', String(count)), advice };
  };
}
