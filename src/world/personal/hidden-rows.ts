// Finds and erases what only a row's hidden values say of a player: hidden texts, and the texts of rows without players.
//
// `find-rows.ts` lists them beside the player's rows, and `edit-rows.ts` applies the edits. The table's plan lacks the
// column of a hidden text, so an erasure deletes that value. Its column then returns with the default.
import { hasTexts, type PersonalMark, textsIn, withoutTexts } from '../../wire/personal-marks.ts';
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
  const isOthers = (text: unknown): boolean => !writersOf(text, hiddenIn(row)).includes(player);
  // The rest of a list or an object may be another player's.
  const ownPart = (mark: PersonalMark, value: unknown): unknown => {
    const typed = textsIn({ value: mark }, { value }).flatMap(({ text }) => (isOthers(text) ? [] : [text]));
    return mark.kind === 'text' ? value : typed;
  };
  const shown = {
    ...Object.fromEntries(texts.map(([name, mark]) => [name, ownPart(mark, row[name])])),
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
  const blankOf = (name: string, mark: PersonalMark): unknown => {
    const blank = withoutTexts(mark, row[name], (text) => writersOf(text, hiddenIn(row)).includes(player));
    return blank !== null && table.plan.unique?.includes(name) === true ? `#${String(key)}` : blank;
  };
  table.update(key, Object.fromEntries(texts.map(([name, mark]) => [name, blankOf(name, mark)])));
  table.setHidden(key, others);
  return true;
}

function writtenBy({ plan }: Table, row: RowValues, player: number) {
  const texts = Object.entries(plan.erased ?? {}).filter(([, mark]) => hasTexts(mark));
  return texts.filter(([name]) => writersOf(row[name], hiddenIn(row)).includes(player));
}
