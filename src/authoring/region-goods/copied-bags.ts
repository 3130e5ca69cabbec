// Keeps each copy of a bag with its row: when the row changes zones, ends without a rule, or is restored.
//
// `logged-feature.ts` and `orders-feature.ts` call it.
// Invariant: if a row is gone and its bag holds goods, the economy hears of it.
import { bagNumber, isBag } from '../../wire/economy/bags.ts';
import { bequeathed, reviewed } from '../../wire/economy/orders.ts';
import type { EntryContext } from '../../world/core/feature.ts';
import { hasSpareRoom, NO_ROOM_MS } from '../../world/visits/spare-room.ts';
import type { Fields, Plan } from '../../world/tables/plan.ts';
import type { AnyRow } from '../../world/tables/row-form.ts';
import { decodeCarried } from '../../world/partitions/carried-values.ts';
import { keyText, TableZoning, type ZonedState } from '../../world/partitions/table-zoning.ts';
import type { CarriedRow, Partition } from '../../world/partitions/zoning.ts';
import {
  copiesPlan,
  economyOf,
  expectedPlan,
  type OrdersState,
  sendToEconomy,
  type WithOrders,
} from './orders-state.ts';
import { bagFactsOf, heirOf } from '../goods/row-bags.ts';
import type { Table } from '../core/table.ts';
import { FeatureZoning } from '../zones/feature-zoning.ts';
import type { SomeParts } from '../core/some-part.ts';

/** One entry doubts this many copies, and the next entry goes on. */
const CHECKED_PER_ENTRY_MAX = 4_096;

type BagsState = ZonedState & WithOrders;

const CARRIED_PLANS = [copiesPlan, expectedPlan] as readonly object[] as readonly Plan<Fields>[];

/** No partition has these rows by itself. `takeCopies` takes them one by one. */
export const copiesZoning: TableZoning<ZonedState> = new TableZoning(
  CARRIED_PLANS.map((plan) => ({ name: plan.name, plan, home: { kind: 'row', column: 'bag', of: '' } })),
);

/** Moves the copy of each bag together with its row. */
export class ZoningWithBags extends FeatureZoning<BagsState> {
  override take(state: BagsState, partition: Partition): readonly CarriedRow[] {
    const rows = super.take(state, partition);
    return state.orders === undefined ? rows : rows.flatMap((row) => [row, ...takeCopies(state, row, partition)]);
  }

  override put(state: BagsState, row: CarriedRow): string | undefined {
    return state.orders !== undefined && copiesZoning.understands(row)
      ? copiesZoning.put(state.orders.whole, row)
      : super.put(state, row);
  }

  override understands(row: CarriedRow): boolean {
    return super.understands(row) || copiesZoning.understands(row);
  }
}

/** Takes the copies of a row that leaves the log. */
function takeCopies(
  { orders, tables }: BagsState,
  { table, bytes, anchor }: CarriedRow,
  partition: Partition,
): readonly CarriedRow[] {
  const plan = tables.find(({ name }) => name === table)?.plan;
  if (orders === undefined || plan?.bags === undefined) return [];
  return bagsIn(plan, decodeCarried(bytes)?.row).flatMap((bag) => {
    if (partition.kind === 'player') orders.carried.put({ bag, player: partition.player });
    const taken = CARRIED_PLANS.flatMap(({ name }) =>
      copiesZoning.take(orders.whole, { kind: 'row', table: name, key: keyText(bag) }),
    );
    return taken.map((copy) => (anchor === undefined ? copy : { ...copy, anchor }));
  });
}

/** Forgets the bags of the rows that the entry has deleted, by a rule or otherwise. */
export function forgetDeleted({ orders, tables, undoLog }: BagsState, parts: SomeParts): void {
  for (const table of tables) {
    for (const row of table.plan.bags === undefined ? [] : undoLog.deletedFrom(table.name)) {
      // A row can leave and return in one entry.
      const kept = bagsIn(table.plan, table.get(table.keyOf(row)));
      const { columns } = parts[table.name.slice(table.name.lastIndexOf('.') + 1)] as Table;
      for (const [column, facts] of bagFactsOf(columns)) {
        const bag = row[column];
        if (isBag(bag) && !kept.includes(bagNumber(bag))) orders?.forget(bagNumber(bag), heirOf(facts, bag, row));
      }
    }
  }
}

/** Asks the economy again for the copies that may have missed news. */
export function checkCopies(state: OrdersState): void {
  const { copies, doubts } = state;
  const beforeMs = doubts.get(0)?.beforeMs;
  if (beforeMs === undefined) return;
  const doubted = copies.inOrder('trustedMs', { below: beforeMs, max: CHECKED_PER_ENTRY_MAX });
  for (const { bag } of doubted) {
    // The question counts as the bag's only open order, because the answers to earlier ones may be lost.
    copies.update(bag, { openOrders: 1, isEmptying: false, trustedMs: beforeMs });
    state.expected.delete(bag);
    state.review(bag, false);
  }
  if (doubted.length < CHECKED_PER_ENTRY_MAX) doubts.delete(0);
}

export function sendReviews({ reviews, heirs }: OrdersState, context: EntryContext): void {
  for (let row = reviews.oldest; row !== undefined && row.dueMs <= context.nowMs; row = reviews.oldest) {
    const { bag, isGone } = row;
    const bequest = isGone ? heirs.get(bag) : undefined;
    const isSent =
      hasSpareRoom(context, economyOf(context)) &&
      (bequest ? sendToEconomy(bequeathed, bequest, context) : sendToEconomy(reviewed, { bag, isGone }, context));
    if (isSent && isGone) heirs.delete(bag);
    if (isSent) reviews.delete(bag);
    else reviews.update(bag, { dueMs: context.nowMs + NO_ROOM_MS });
  }
}

function bagsIn({ bags = [] }: Plan<Fields>, row: object | undefined): readonly number[] {
  return bags
    .map((column) => (row as AnyRow | undefined)?.[column])
    .filter(isBag)
    .map(bagNumber);
}
