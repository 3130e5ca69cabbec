// Counts and ends the bags of one region or zone, because its realm is merged into another.
//
// `orders-feature.ts` has these calls. A row ends as it does with its instance, so the end of the
// entry reports the heirs (`copied-bags.ts`).
// Invariant: a merged realm keeps no goods. A `.left` rule or a late event may fill a new bag there, which then ends too.
import { done } from '../../base/errors.ts';
import type { ColumnFacts } from '../../wire/columns.ts';
import { bagNumber, isBag } from '../../wire/economy/bags.ts';
import { COUNT_BAGS, type CountedBags, END_BAGS } from '../../wire/economy/realm-bags.ts';
import { command, type Feature, query, type Surroundings } from '../../world/core/feature.ts';
import { runningFeaturesOf } from '../../world/core/log-features.ts';
import type { AnyRow } from '../../world/tables/row-form.ts';
import type { Table } from '../../world/tables/table.ts';
import type { Described } from '../core/described.ts';
import { isTable } from '../core/table.ts';
import { bagFactsOf, heirOf } from '../goods/row-bags.ts';
import { isBusy, type OrdersState } from './orders-state.ts';

/** One entry deletes this many rows. */
const ENDED_MAX = 1_000;

export interface EndingCalls extends Pick<Feature<OrdersState>, 'commands' | 'queries'> {
  /** Deletes some rows with bags, and returns how many are left. */
  endSome(state: OrdersState, here: Surroundings): number;
}

interface BagTable {
  readonly table: Table<AnyRow>;
  readonly bags: ReadonlyMap<string, ColumnFacts>;
}

interface CopiedGoods {
  readonly gold: number;
  readonly items: readonly unknown[];
  readonly stacks: Readonly<Record<string, number>>;
}

/** `features` are those that list the goods. */
export function endingCalls(features: readonly Described[]): EndingCalls {
  const endSome = (state: OrdersState, here: Surroundings): number => {
    const tables = bagTables(features, here).map(({ table }) => table);
    state.endRows(tables, ENDED_MAX);
    return tables.reduce((sum, { size }) => sum + size, 0);
  };
  const endBags = command('service', END_BAGS.shape, (state: OrdersState, _none, { here }) =>
    done({ left: endSome(state, here) }),
  );
  const countBags = query('service', COUNT_BAGS.shape, (state: OrdersState, _none, { here }) => {
    const tables = here === undefined ? [] : bagTables(features, here).flatMap((table) => counted(state, table));
    return done({ tables, open: [...state.copies].filter(isBusy).length + state.costs.size + state.reviews.size });
  });
  return { commands: { endBags }, queries: { countBags }, endSome };
}

function bagTables(features: readonly Described[], here: Surroundings): readonly BagTable[] {
  return runningFeaturesOf({ here }).flatMap(({ feature, state }) => {
    const parts = features.find(({ name }) => name === feature.name)?.plan.parts ?? {};
    return (feature.tables?.(state) ?? []).flatMap((table) => {
      const part = table.plan.bags && parts[table.name.slice(feature.name.length + 1)];
      return part && isTable(part) ? [{ table: table as Table<AnyRow>, bags: bagFactsOf(part.columns) }] : [];
    });
  });
}

function counted({ copies }: OrdersState, { table, bags }: BagTable): readonly CountedBags[] {
  const sums = new Map<CountedBags['fate'], CountedBags>();
  for (const row of table) {
    for (const [column, facts] of bags) {
      const bag = row[column];
      const json = isBag(bag) ? copies.get(bagNumber(bag))?.json : undefined;
      if (!isBag(bag) || !json) continue;
      const heir = heirOf(facts, bag, row);
      const fate = heir === undefined ? 'staff' : heir === null ? 'destroyed' : 'heir';
      const sum = sums.get(fate) ?? { table: table.name, fate, bags: 0, gold: 0, items: 0 };
      sums.set(fate, withGoods(sum, JSON.parse(json) as CopiedGoods));
    }
  }
  return [...sums.values()];
}

function withGoods(sum: CountedBags, { gold, items, stacks }: CopiedGoods): CountedBags {
  const pieces = Object.values(stacks).reduce((all, count) => all + count, items.length);
  const capped = (amount: number): number => Math.min(amount, Number.MAX_SAFE_INTEGER);
  return { ...sum, bags: sum.bags + 1, gold: capped(sum.gold + gold), items: capped(sum.items + pieces) };
}
