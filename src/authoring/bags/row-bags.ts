// Fills the bag columns of a table, and keeps rules from changing them.
//
// `rows.ts` calls it for each write to such a table.
// 1. A row keeps its bags until it's deleted. `put` keeps them too.
// 2. No two bags of a world get the same number. Each log has its own span, and counts on from its time at least. So a
//    log that has lost entries, or was restored, repeats no number.
import { InvalidInputError } from '../../base/errors.ts';
import type { Columns } from '../../wire/columns.ts';
import { type Bag, BAG_SPAN, bagOf, FIRST_BAG } from '../../wire/economy/bags.ts';
import type { Surroundings } from '../../world/feature.ts';
import { runningFeaturesOf } from '../../world/log-features.ts';
import { lastBagCount } from '../../world/ledger/bag-changes.ts';

type Row = Readonly<Record<string, unknown>>;

/** A feature keeps the count of its last bag under this name, beside those of its `t.id` columns. */
export const BAG_COUNT = '$bags';

/** Describes the bag of a row that a rule deletes. */
export interface DroppedBag {
  readonly bag: Bag;
  /** Names the table as `feature.part`. */
  readonly table: string;
  readonly row: Row;
}

export interface BagMeans {
  nextNumber(): number;
  dropped(dropped: DroppedBag): void;
}

export function bagColumnsOf(columns: Columns): readonly string[] {
  return Object.keys(columns).filter((name) => columns[name]?.['~column'].traits.includes('bag'));
}

/** Returns the next bag's count, which the feature must keep, and its number. */
export function nextBag(here: Surroundings, nowMs: number): { readonly count: number; readonly number: number } {
  const count = Math.max(nowMs, lastBagCount(runningFeaturesOf({ here })) + 1);
  if (count >= BAG_SPAN) throw new InvalidInputError('this log has no numbers left for bags: check its clock');
  return { count, number: FIRST_BAG + here.number * BAG_SPAN + count };
}

export class RowBags {
  readonly #table: string;
  readonly #sizes: ReadonlyMap<string, number>;
  readonly #means: BagMeans;

  constructor(table: string, columns: Columns, means: BagMeans) {
    this.#table = table;
    this.#sizes = new Map(bagColumnsOf(columns).map((name) => [name, columns[name]?.['~column'].bagSize ?? 1]));
    this.#means = means;
  }

  /** Returns the written columns with the row's bags. A new row gets new bags, even if it's a copy of another row. */
  filled(written: Row, former: Row | undefined): Row {
    const filled = { ...written };
    for (const [name, size] of this.#sizes) {
      if (former !== undefined && (written[name] ?? former[name]) !== former[name]) {
        throw new InvalidInputError(
          `${this.#table}.${name} is a bag, which stays with its row: leave it out, and move the goods with move()`,
        );
      }
      filled[name] = former?.[name] ?? bagOf(this.#means.nextNumber(), size);
    }
    return filled;
  }

  deleted(row: Row): void {
    for (const name of this.#sizes.keys())
      if (row[name] !== null) this.#means.dropped({ bag: row[name] as Bag, table: this.#table, row });
  }
}
