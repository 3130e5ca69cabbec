// Edits rows of features, as the command `$edit-rows` says: an erasure blanks what a player wrote, and staff correct what went wrong.
//
// `entry-work` has it done for each rollback scope. The command names each row and its new values, so all copies do the same, whatever their
// release would look for. Gold and items aren't rows here: only the ledger moves them.
// Invariant: an edit that doesn't fit its table changes nothing.
import { InvalidInputError } from '../../base/errors.ts';
import type { CommandEnvelope } from '../../wire/calls/command.ts';
import type { Fact } from '../../wire/staff/audit-log.ts';
import { areEdits, EDIT_ROWS, editRows, ERASED, type RowEdit } from '../../wire/personal.ts';
import { ZONES } from '../../wire/zones/zones.ts';
import type { Value } from '../tables/slots.ts';
import { argsOf, mayCommand } from '../core/replies.ts';
import { type HeldFeature, personalRulesOf, tablesOf } from './declared-rows.ts';
import { editSkipped, keepsEvents, SKIPPED_ROWS } from './skipped-rows.ts';
import { eraseHiddenValues, HIDDEN_BY } from './hidden-rows.ts';
import { writtenColumns } from './written-columns.ts';
import { HOMES } from '../../wire/economy/homes.ts';

type Row = Readonly<Record<string, unknown>>;

/** `undefined` for any other command, and for one that may not edit rows: it is answered like any that no feature has. */
export function editsIn(command: CommandEnvelope): readonly RowEdit[] | undefined {
  if (command.call !== EDIT_ROWS || !mayCommand('service', command)) return undefined;
  const edits = argsOf(editRows.args, command.args);
  return areEdits(edits) ? edits : undefined;
}

/** An edit of nothing: the log has no row of the player any more, and its audit log says so. */
export function erasuresIn(
  edits: readonly RowEdit[],
  parts: () => readonly HeldFeature[],
  revision?: number,
): readonly Fact[] {
  return edits.flatMap(({ of, key }) =>
    of === ERASED && typeof key === 'number' ? [{ of, key, row: writtenColumns(parts(), revision) }] : [],
  );
}

/** The feature that has the table; `undefined` where none of these has. */
export function holderOf<Part extends HeldFeature>(
  parts: readonly Part[],
  { of }: Pick<RowEdit, 'of'>,
): Part | undefined {
  if (of === SKIPPED_ROWS) return parts.find(keepsEvents);
  if (of === ERASED) return parts.find(({ feature }) => feature.name === ZONES || feature.name === HOMES);
  return parts.find((part) => part.feature.name === of || tablesOf(part).some(({ name }) => name === of));
}

/** Whether the row has changed. `log` is the log's name. If this throws, `entry-work` rolls the edit back. */
export function editRow(part: HeldFeature, edit: RowEdit, log: string): boolean {
  if (edit.of === SKIPPED_ROWS) return editSkipped(part, edit);
  const table = tablesOf(part).find(({ name }) => name === edit.of);
  if (table === undefined) return personalRulesOf(part).edit?.(part.state, edit, log) === true;
  const key = edit.key as Value;
  const row = table.get(key) as Row | undefined;
  if (row === undefined || !isStill(row, edit.was)) return false;
  if (edit.set === null) return table.delete(key);
  try {
    if (Object.hasOwn(edit.set, HIDDEN_BY)) return eraseHiddenValues(table, key, Number(edit.set[HIDDEN_BY]));
    return table.update(key, edit.set) !== row;
  } catch (cause) {
    // Tables look at all of it before they change anything.
    if (cause instanceof InvalidInputError) return false;
    throw cause;
  }
}

function isStill(row: Row, was: Row): boolean {
  return Object.entries(was).every(
    ([name, value]) => row[name] === value || JSON.stringify(row[name]) === JSON.stringify(value),
  );
}
