// Finds the cells and map objects that name a row which a data table lacks.
//
// `data-rows.ts` calls it while a world file loads. Both tables exist by then, so they can refer to each other.
import { InvalidInputError } from '../../base/errors.ts';
import type { Columns } from '../../wire/columns.ts';
import type { Atlas } from '../../world/terrain/atlas.ts';
import { type DataRow, FAULTS_MAX, mistakesError } from './checked-rows.ts';
import { type GivenRows, quoted } from './given-rows.ts';
import { isMisspelling } from '../../base/misspelling.ts';

/** Says where a table's rows come from. */
export interface DataOrigin {
  /** Names the table in messages. */
  readonly name: string;
  /** Reads the file again. Only messages need the places of its cells, so no table keeps them. */
  given(): GivenRows;
}

export interface Reference {
  readonly value: unknown;
  /** Returns the place and the name of the value. */
  describe(): string;
}

/** Lists the values of a column, or of a field in its objects. Empty cells refer to nothing. */
export function referencesInColumn(
  path: string,
  o: { readonly rows: readonly DataRow[]; readonly columns: Columns; readonly origin: DataOrigin },
): readonly Reference[] {
  const names = String(path).split('.');
  let columns: Columns | undefined = o.columns;
  for (const name of names) {
    if (columns === undefined || !Object.hasOwn(columns, name))
      throw new InvalidInputError(`${o.origin.name} has no column "${path}": give refersTo one of its columns`);
    columns = columns[name]?.['~column'].fields;
  }
  let given: GivenRows | undefined;
  return o.rows.flatMap((row, number) =>
    valuesAt(row, names).map((value) => ({
      value,
      describe: () => `${(given ??= o.origin.given()).rows[number]?.placeOf(names[0])}: ${path}`,
    })),
  );
}

/** Lists the names of the maps' objects of one type. */
export function referencesOnMaps({ blueprints }: Atlas, type: string): readonly Reference[] {
  return [...blueprints].flatMap(([map, { objects }]) =>
    objects
      .filter((object) => object.type === type)
      .map(({ id, name }) => ({ value: name, describe: () => `The map "${map}", object ${id}: ${type}` })),
  );
}

/** Throws `InvalidInputError` with a line for each value that isn't among the keys. */
export function refuseBroken(references: readonly Reference[], keys: ReadonlySet<unknown>, target: DataOrigin): void {
  const broken = references.filter(({ value }) => !keys.has(value)).slice(0, FAULTS_MAX + 1);
  if (broken.length === 0) return;
  throw mistakesError(
    broken.map(
      ({ value, describe }) => `${describe()} ${quoted(value)} isn't in ${target.name}. ${adviceFor(value, keys)}.`,
    ),
  );
}

/** Lists the values that a cell has under a path of fields. */
export function valuesAt(value: unknown, names: readonly string[]): readonly unknown[] {
  if (value === null || value === '') return [];
  if (Array.isArray(value)) return value.flatMap((each) => valuesAt(each, names));
  const [name, ...inner] = names;
  return name === undefined ? [value] : valuesAt((value as DataRow)[name], inner);
}

function adviceFor(value: unknown, keys: ReadonlySet<unknown>): string {
  const text = String(value).toLowerCase();
  const near =
    keys.values().find((key) => String(key).toLowerCase() === text) ??
    keys.values().find((key) => typeof key === 'string' && isMisspelling(text, key.toLowerCase()));
  if (near === undefined) return 'Correct it, or add that row';
  return typeof near === typeof value ? `Write ${quoted(near)}, or add that row` : 'Give both columns the same type';
}
