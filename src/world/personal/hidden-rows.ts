// Finds and erases what only a row's hidden values say of a player: hidden texts, and the texts of rows without players.
//
// `find-rows.ts` lists them beside the player's rows, and `edit-rows.ts` applies the edits. The table's plan lacks the
// column of a hidden text, so an erasure deletes that value. Its column then returns with the default.
import type { PersonalRow, RowValues } from '../../wire/personal.ts';
import { hiddenIn } from '../tables/hidden-values.ts';
import { keysOf } from '../tables/plan.ts';
import type { Value } from '../tables/slots.ts';
import type { Table } from '../tables/table.ts';
import { isWriterNote, writersOf } from '../tables/text-writers.ts';

/** An edit sets this to the erased player. No column has such a name. */
export const HIDDEN_BY = '$hidden by';

/** Returns nothing unless the player wrote such texts. A hidden text has lost its marks, so exports only name it. */
export function hiddenRows(table: Table, row: RowValues, player: number): readonly PersonalRow[] {
  const own = hiddenIn(row).filter(({ authors }) => authors.includes(player));
  if (own.length === 0) return [];
  const hidden = own.filter((each) => !isWriterNote(each)).map(({ path }) => path);
  const texts = writtenBy(table, row, player).filter(([, { isUnexported }]) => isUnexported !== true);
  const shown = {
    ...Object.fromEntries(texts.map(([name]) => [name, row[name]])),
    ...(hidden.length > 0 && { hidden }),
  };
  // A shard finds a row that has left by its owner.
  const { owner } = table.plan;
  const was = owner === undefined ? {} : { [owner]: row[owner] };
  return [{ of: table.name, key: table.keyOf(row), row: shown, erased: { was, set: { [HIDDEN_BY]: player } } }];
}

/** Returns whether the row has changed. */
export function eraseHiddenValues(table: Table, key: Value, player: number): boolean {
  const row = table.get(key) as RowValues;
  const others = hiddenIn(row).filter(({ authors }) => !authors.includes(player));
  if (others.length === hiddenIn(row).length) return false;
  const texts = writtenBy(table, row, player);
  // As in rows that name their player, a key takes its row along.
  if (texts.some(([name]) => keysOf(table.plan).includes(name))) return table.delete(key);
  const blankOf = (name: string, blank: string | null): string | null =>
    blank !== null && table.plan.unique?.includes(name) === true ? `#${String(key)}` : blank;
  table.update(key, Object.fromEntries(texts.map(([name, { blank }]) => [name, blankOf(name, blank)])));
  table.setHidden(key, others);
  return true;
}

function writtenBy({ plan }: Table, row: RowValues, player: number) {
  const texts = Object.entries(plan.erased ?? {}).flatMap(([name, mark]) =>
    mark.kind === 'text' ? [[name, mark] as const] : [],
  );
  return texts.filter(([name]) => writersOf(row[name], hiddenIn(row)).includes(player));
}
