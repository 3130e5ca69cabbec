// Lets the rows of `$goods` travel in slots: a realm's reservations with their player, and its heirs with their bag.
//
// `goods-feature.ts` adds this. The tables have no owner, because the rows of regions without a
// keeper stay in the hub. So a stored world changes no row when it gains a realm.
import { InvalidInputError } from '../../../base/errors.ts';
import { decodeWith, encodeWith } from '../../../wire/schema.ts';
import { isBagNumber, logOfBag } from '../../../wire/economy/bags.ts';
import { stackList } from '../../../wire/economy/goods.ts';
import { type Caller, GOODS } from '../../../wire/economy/orders.ts';
import { tableNamed } from '../../../world/core/counting.ts';
import { GOLD, type HeldTable, STACKS } from '../../../world/goods/held-rows.ts';
import type { SlotGuard, SlotPart } from '../../../world/partitions/slot-part.ts';
import { keyText, TableZoning } from '../../../world/partitions/table-zoning.ts';
import { keyName } from '../../../world/tables/plan.ts';
import type { AnyRow } from '../../../world/tables/row-form.ts';
import type { Table } from '../../../world/tables/table.ts';
import type { FeatureState } from '../../core/feature-state.ts';
import { noteFreed, noteHeld, noteStacks } from '../../goods/held-record.ts';
import type { ItemStake } from '../../goods/item-holdings.ts';
import { carriedRows } from '../../homes/table-slots.ts';
import { contentsIn, noteReturn } from './contents-feature.ts';

const RESERVATIONS = `${GOODS}.reservations`;
const OF_COSTS = [RESERVATIONS, `${GOODS}.forfeits`];
const OF_BAGS = [`${GOODS}.abandoned`, `${GOODS}.heirs`];

type Reservation = { readonly id: string; readonly by: Caller; readonly log: number; readonly stake: string };

/** `shared` is the part of a feature whose tables all stay in the hub. */
export function withCarriedRows(shared: SlotPart<FeatureState>): SlotPart<FeatureState> {
  let known: TableZoning<FeatureState> | undefined;
  const zoningOf = (state: FeatureState) => (known ??= zoningByKey(state));
  return {
    ...shared,
    hasBagRows: true,
    watch(state, guard) {
      shared.watch(state, guard);
      // A realm's work names its owners before it reads a row.
      for (const table of state.tables.filter(({ name }) => isCarried(name))) {
        const { onUse } = table;
        table.onUse = (...use) => (guard.isKeeper ? undefined : onUse?.(...use));
      }
    },
    take(state, owner) {
      const costs = reservationsOf(state, owner);
      const [tables, keys] = isBagNumber(owner) ? [OF_BAGS, [owner]] : [OF_COSTS, costs.map(({ id }) => id)];
      for (const cost of costs) takeOffRecord(state, cost);
      const rows = tables.flatMap((table) => keys.map((key) => ({ kind: 'row', table, key: keyText(key) }) as const));
      const taken = state.undoLog.moving(() => rows.flatMap((row) => zoningOf(state).take(state, row)));
      return taken.length === 0 ? undefined : encodeWith(carriedRows, taken);
    },
    put(state, owner, bytes) {
      if (isBagNumber(owner)) noteReturn(contentsIn(state), owner);
      if (bytes === undefined) return;
      for (const row of decodeWith(carriedRows, bytes)) {
        const why = state.undoLog.moving(() => zoningOf(state).put(state, row));
        if (why !== undefined) throw new InvalidInputError(why);
      }
      for (const cost of reservationsOf(state, owner)) putOnRecord(state, cost);
    },
  };
}

/** Returns the player or bag whose slot has a reservation or an heir. Returns 0 for a row that stays in the hub. */
export function carrierOf(row: AnyRow, guard: SlotGuard): number {
  const { bag, by, log } = row as Reservation & { readonly bag?: number };
  const travels = guard.shard > 0 || guard.keeperOf(bag === undefined ? log : logOfBag(bag)) !== undefined;
  return travels ? (bag ?? by.player) : 0;
}

function isCarried(table: string): boolean {
  return OF_COSTS.includes(table) || OF_BAGS.includes(table);
}

function zoningByKey({ tables }: FeatureState): TableZoning<FeatureState> {
  const carried = tables.filter(({ name }) => isCarried(name));
  return new TableZoning(
    carried.map(({ name, plan }) => ({ name, plan, home: { kind: 'row', column: keyName(plan), of: '' } })),
  );
}

function reservationsOf(state: FeatureState, player: number): readonly Reservation[] {
  const [table, { guard }] = [tableNamed(state, RESERVATIONS) as Table, contentsIn(state).ledger];
  if (guard === undefined || table.size === 0) return [];
  const own = table.groupedBy((row) => (row as Reservation).by.player).rowsOf([player]);
  return own.filter((row) => carrierOf(row, guard) > 0) as Reservation[];
}

/** Each shard numbers the kinds of stacks in its own way. So the record of held goods is written again on arrival. */
function takeOffRecord(state: FeatureState, { by: { player }, stake }: Reservation): void {
  const [{ ledger }, held] = [contentsIn(state), state.held as HeldTable];
  const { gold = 0, items = [], stacks } = JSON.parse(stake) as ItemStake;
  noteFreed(held, { player, item: GOLD }, gold);
  for (const item of items) noteFreed(held, { player, item }, 1);
  for (const { kind, count } of stackList(stacks))
    noteFreed(held, { player, item: STACKS + ledger.stacks.numberOf(kind) }, count);
}

function putOnRecord(state: FeatureState, { by: { player }, stake }: Reservation): void {
  const [{ ledger }, held] = [contentsIn(state), state.held as HeldTable];
  const { gold = 0, items = [], stacks } = JSON.parse(stake) as ItemStake;
  // One entry has locked all of these items.
  noteHeld(held, player, { gold, items }, ledger.copyOf(items[0] ?? 0)?.lockedIn ?? 0);
  noteStacks({ ledger, held }, player, stackList(stacks));
}
