// The record of the gold and items that one feature has set aside.
//
// `authoring/goods/held-record.ts` writes it, and `removed-goods.ts` reads it once the feature is removed. It is a hidden table. It is
// saved first, so that it can be read without the feature's other rows.
import { ByteReader } from '../../base/bytes.ts';
import { atOnce, type Slices } from '../../base/slices.ts';
import type { GoodsCount } from '../../wire/economy/held-goods.ts';
import { integer } from '../../wire/schema.ts';
import { compoundKey } from '../tables/compound-key.ts';
import type { Fields, Plan } from '../tables/plan.ts';
import type { Value } from '../tables/slots.ts';
import { Table } from '../tables/table.ts';
import { UndoLog } from '../tables/undo-log.ts';

/** Stands for gold in the column `item`. */
export const GOLD = 0;
/** This plus the number of a kind stands for a stack in the column `item`. No item gets such a high ID. */
export const STACKS: number = 2 ** 52;
const KEY = ['player', 'item'];

export interface HeldRow {
  readonly player: number;
  readonly item: number;
  /** The amount of gold or of a stack, or the number of the entry that locked the item. */
  readonly held: number;
  /** The amount that the feature has freed or passed on beyond its record. Another feature may have set it aside. */
  readonly beyond: number;
}

/** Stands behind the last row that a release in several entries has yet to look at. No player has the number 0. */
export const END_OF_PASS: HeldRow = { player: 0, item: GOLD, held: 0, beyond: 0 };

export type HeldTable = Table<HeldRow>;

export interface HeldRows {
  readonly rows: HeldTable;
  readonly undoLog: UndoLog;
}

/** A feature with such a record offers this to its log. */
export interface GoodsRecord<State = unknown> {
  /** The feature that has the players' gold and items. */
  readonly keeper: string;
  rowsOf(state: State): HeldTable;
  /** Saves a state that has this record and no other row. */
  saveAlone(rows: HeldTable): Slices;
  /** Returns how much of the row's gold or stack its player has locked, whoever has locked it. */
  lockedAmount(keeperState: unknown, row: HeldRow): number;
  /** Frees what is still locked as the row says. Returns the amount, or 1 for an item. */
  giveBack(keeperState: unknown, row: HeldRow): number;
}

export function heldPlan(feature: string): Plan<Fields> {
  const number = integer(0, Number.MAX_SAFE_INTEGER);
  const columns = { player: number, item: number, held: number, beyond: number };
  return { name: `${feature}.$held`, columns, key: KEY, told: [], isFrozen: false };
}

export function heldKey(player: number, item: number): Value {
  return compoundKey({ player, item }, KEY) as Value;
}

export function createHeldTable(feature: string, undoLog: UndoLog = new UndoLog(), isInSlots = false): HeldTable {
  return new Table<HeldRow>({ ...heldPlan(feature), isInSlots }, undoLog);
}

/** `state`: the bytes of a whole feature. */
export function loadHeldTable(feature: string, state: Uint8Array): HeldRows {
  const undoLog = new UndoLog();
  const rows = createHeldTable(feature, undoLog);
  atOnce(rows.load(new ByteReader(state)));
  return { rows, undoLog };
}

/** Returns whether the row records gold or a stack, which have no identity. */
export function isAmount({ item }: Pick<HeldRow, 'item'>): boolean {
  return item === GOLD || item > STACKS;
}

/** Each piece of a stack counts as an item. */
export function countHeld(rows: Iterable<HeldRow>): GoodsCount {
  let [gold, items] = [0, 0];
  for (const { item, held } of rows) {
    if (item === GOLD) gold += held;
    else items += item > STACKS ? held : 1;
  }
  return { gold: Math.min(gold, Number.MAX_SAFE_INTEGER), items: Math.min(items, Number.MAX_SAFE_INTEGER) };
}
