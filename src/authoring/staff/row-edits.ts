// Whether staff can correct a row of a feature by hand: its columns say what a value may be, and its author what the row promises.
//
// Gateways ask before they have a log change the row (`services/outside/row-calls.ts`). The row then has to be as it was when this was asked.
import { InvalidInputError } from '../../base/errors.ts';
import { personalMarks } from '../../wire/columns.ts';
import { exactDecimals } from '../../wire/decimals.ts';
import type { PersonalMark } from '../../wire/personal-marks.ts';
import { formOf } from '../../wire/schema.ts';
import type { EditableColumns } from '../../wire/staff/support-questions.ts';
import type { Correctable, Correction } from '../../world/rows/corrections.ts';
import { type Table, isTable } from '../core/table.ts';
import type { SomeParts } from '../core/some-part.ts';
import { isCapability } from '../core/capability.ts';

export function correctable(parts: SomeParts, plans: Correctable['plans']): Correctable {
  return {
    plans,
    editFault: (edit) => editFaultIn(parts, edit),
    editableColumns: (table) => editableColumns(parts, table),
    playersIn: (table, row) => playersIn(parts, table, row),
  };
}

/** Why it can't be changed so, in a sentence; `undefined` if it can. */
export function editFaultIn(parts: SomeParts, { table: name, before, set, nowMs }: Correction): string | undefined {
  const table = tableIn(parts, name);
  if (table === undefined) return `there is no table ${name}`;
  // What stands there now is compared with it. So a column that is left out could have any value.
  const unseen = Object.entries(table.columns).find(
    ([each, column]) => !Object.hasOwn(before, each) && column['~column'].personal?.isWithheld !== true,
  );
  if (unseen !== undefined) return `"was" has all columns of the row as it was seen, and ${unseen[0]} is missing`;
  const { check } = table;
  const unchecked = uncheckedGoods(parts, name);
  if (unchecked !== undefined) return unchecked;
  for (const [column, value] of Object.entries(set ?? {})) {
    const { kept, traits } = table.columns[column]?.['~column'] ?? {};
    if (kept === undefined || traits === undefined) return `${name} has no column ${column}`;
    if (traits.includes('key') || traits.includes('auto')) return `${column} tells rows apart, and stays`;
    if (traits.includes('bag')) return `${column} is the row's bag, and stays`;
    try {
      kept.parse(exactDecimals(formOf(kept), value, column), column);
    } catch (cause) {
      if (!(cause instanceof InvalidInputError)) throw cause;
      return cause.message;
    }
    // Rules have seen to all times before now.
    if (traits.includes('time') && value !== null && Number(value) <= nowMs) return `${column} has to be in the future`;
  }
  return check?.(before as never, (set === null ? undefined : { ...before, ...set }) as never) ?? undefined;
}

/** Returns a sentence if the table's rows may stand for goods, and nothing checks a correction. */
function uncheckedGoods(parts: SomeParts, name: string): string | undefined {
  const hasGoods = Object.values(parts).some((part) => isCapability(part) && part.of === 'holdings');
  if (!hasGoods || tableIn(parts, name)?.check !== undefined) return undefined;
  return `rows of ${name} may promise gold or items: its author can say by checkedBy(…) which changes are safe`;
}

function editableColumns(parts: SomeParts, name: string): EditableColumns {
  const forms = Object.entries(tableIn(parts, name)?.columns ?? {}).flatMap(([each, { '~column': column }]) =>
    column.traits.some((trait) => ['key', 'auto', 'bag'].includes(trait)) ? [] : [[each, formOf(column.kept)] as const],
  );
  return uncheckedGoods(parts, name) ?? Object.fromEntries(forms);
}

/** Whom a row is about, by its columns. */
function playersIn(parts: SomeParts, table: string, row: Correction['before']): readonly number[] {
  const marks = Object.entries(personalMarks(tableIn(parts, table)?.columns ?? {}));
  return marks
    .flatMap(([name, mark]) => playersBy(mark, row[name]))
    .filter((player): player is number => Number.isSafeInteger(player) && Number(player) > 0);
}

/** `value` comes from outside, and may be anything. */
function playersBy(mark: PersonalMark | undefined, value: unknown): readonly unknown[] {
  if (mark?.kind === 'player') return [value];
  if (mark?.kind === 'list') return Array.isArray(value) ? value.flatMap((each) => playersBy(mark.of, each)) : [];
  if (mark?.kind !== 'fields' || typeof value !== 'object' || value === null) return [];
  return Object.entries(mark.of).flatMap(([name, of]) =>
    playersBy(of, (value as Readonly<Record<string, unknown>>)[name]),
  );
}

export function tableIn(parts: SomeParts, name: string): Table | undefined {
  const part = Object.hasOwn(parts, name) ? parts[name] : undefined;
  return isTable(part) ? part : undefined;
}
