// Finds a setting or a sheet's cell by its name, and checks values for it.
//
// The calendar checks what staff plan with it. Each log checks again by its own code, which may be older or newer.
import { InvalidInputError } from '../../base/errors.ts';
import type { AnyColumn } from '../../wire/columns.ts';
import type { Form } from '../../wire/form.ts';
import { formOf, innerForms } from '../../wire/schema.ts';
import type { SomePart } from '../core/some-part.ts';
import { frozen } from '../data/checked-rows.ts';
import type { OverridableSheet } from '../data/overridable-sheet.ts';

/** The part that `settings()` makes, without its types. */
export interface DeclaredSettings extends SomePart {
  readonly kind: 'settings';
  readonly columns: ReadonlyMap<string, AnyColumn>;
  readonly defaults: Readonly<Record<string, unknown>>;
  readonly sheets: ReadonlyMap<string, OverridableSheet>;
}

/** By the names of their parts. */
export type WorldSettings = ReadonlyMap<string, DeclaredSettings>;

/** A setting or a cell. */
export interface Tunable {
  /** Its name among the settings of its part. A cell has that of its sheet. */
  readonly own: string;
  readonly column: AnyColumn;
  /** The value in the code or in the file. */
  readonly initial: unknown;
  readonly cell?: { readonly sheet: OverridableSheet; readonly place: number; readonly column: string };
}

/** A key may have dots, but the other pieces of a name have none. */
export function tunableNamed(all: WorldSettings, name: string): Tunable | undefined {
  const [part = '', own = '', ...rest] = name.split('.');
  const declared = all.get(part);
  if (rest.length === 0) {
    const column = declared?.columns.get(own);
    return column && { own, column, initial: declared?.defaults[own] };
  }
  const sheet = declared?.sheets.get(own);
  const [place, named = ''] = [
    rest.length > 1 ? sheet?.places.get(rest.slice(0, -1).join('.')) : undefined,
    rest.at(-1),
  ];
  if (sheet === undefined || place === undefined || !sheet.overridable.includes(named)) return undefined;
  const { rows, columns } = sheet.file;
  const column = columns[named] as AnyColumn;
  return { own, column, initial: rows[place]?.[named], cell: { sheet, place, column: named } };
}

/** Returns the value as rules get it, or the error that says why it doesn't fit. */
export function valueFor({ column, cell }: Tunable, given: unknown): unknown {
  try {
    const value = checkedValue(column, given);
    cell?.sheet.checkReferences(cell.column, value);
    return value;
  } catch (cause) {
    if (cause instanceof InvalidInputError) return cause;
    throw cause;
  }
}

/** Returns a frozen copy. Throws `InvalidInputError` with a sentence about "it". */
export function checkedValue({ '~column': { schema, kept } }: AnyColumn, given: unknown): unknown {
  // Versions of Node may judge visible text differently, and all copies must agree.
  return frozen((hasVisibleText(formOf(schema)) ? kept : schema).parse(given, 'it'));
}

/** Lists the names of a sheet's cells, row by row. */
export function* cellNames(sheetName: string, { places, overridable }: OverridableSheet): Generator<string> {
  for (const key of places.keys()) for (const column of overridable) yield `${sheetName}.${key}.${column}`;
}

function hasVisibleText(form: Form): boolean {
  return form.kind === 'text' ? form.isShown === true : innerForms(form).some(hasVisibleText);
}
