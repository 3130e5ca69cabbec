// Moves the record of a player's goods that are set aside with their slot.
//
// `table-slots.ts` calls it. Each shard numbers the kinds of stacks by itself, so a stack travels under its name.
import { decodeWith, encodeWith, integer, object, text } from '../../wire/schema.ts';
import { type HeldTable, STACKS } from '../../world/goods/held-rows.ts';
import { ItemLedger } from '../../world/ledger/item-ledger.ts';
import type { Ledger } from '../../world/ledger/ledger.ts';
import type { CarriedRow } from '../../world/partitions/zoning.ts';
import type { GroupOf } from '../../world/tables/row-groups.ts';

/** The rows travel under this name, whatever their feature is called. */
export const HELD = '$held';

const count = integer(0, Number.MAX_SAFE_INTEGER);
const carried = object({ item: count, kind: text(0, Number.MAX_SAFE_INTEGER), held: count, beyond: count });
const playerOf: GroupOf = (row) => row['player'] as number;

export interface Recording {
  readonly held: HeldTable | undefined;
  readonly ledger?: Ledger | undefined;
}

export function takeHeld({ held: rows, ledger }: Recording, player: number): readonly CarriedRow[] {
  if (rows === undefined || rows.size === 0) return [];
  const own = rows.groupedBy(playerOf).rowsOf([player]) as unknown as ReturnType<HeldTable['by']>;
  return own.map((row) => {
    rows.delete(rows.keyOf(row));
    const kind = row.item > STACKS && ledger instanceof ItemLedger ? ledger.stacks.kindNumbered(row.item - STACKS) : '';
    const values = { ...row, item: Math.min(row.item, STACKS), kind: kind ?? '' };
    return { table: HELD, key: '', bytes: encodeWith(carried, values) };
  });
}

/** The player's goods must have arrived. Returns why the row doesn't fit, if it doesn't. */
export function putHeld({ held: rows, ledger }: Recording, player: number, { bytes }: CarriedRow): string | undefined {
  if (rows === undefined)
    return `player ${player} has goods set aside by a feature without holdings: add that part again`;
  const { item: given, kind, held, beyond } = decodeWith(carried, bytes);
  const item = given === STACKS && ledger instanceof ItemLedger ? STACKS + ledger.stacks.numberOf(kind) : given;
  // A kind without a number has no pieces here, so none of them is locked.
  if (item !== STACKS) rows.put({ player, item, held, beyond });
  return undefined;
}
