// Compound indexes as an author declares them: `table({ … }).index({ board: ['season', 'points'] })`.
//
// `table.ts` checks each declaration here, and uses these types for `range` and `rank`. `ranking.ts` reads the rows.
// The compiler knows an index as the pair `[name, columns]` among a table's `Found`.
import { InvalidInputError } from '../../base/errors.ts';
import type { Columns } from '../../wire/columns.ts';
import { formOf } from '../../wire/schema.ts';
import { isSortable } from '../../world/tables/row-form.ts';

/** Each column makes the index's entry for a row longer, and each write slower. */
const COLUMNS_MAX = 4;

/** The columns of each compound index, by its name. */
export type CompoundIndexes = Readonly<Record<string, readonly string[]>>;

/** The names of the columns that an index can sort by. */
export type Sortable<Row> = {
  [Name in keyof Row]: Row[Name] extends number | string | boolean | null ? Name : never;
}[keyof Row];
/** The names of a table's compound indexes. */
export type CompoundName<Found> = Found extends readonly [infer Name, unknown] ? Name : never;
type ColumnList<Found, Name> = Found extends readonly [infer Own, infer List]
  ? Name extends Own
    ? List
    : never
  : never;
type Among<List> = List extends readonly (infer Name)[] ? Name : never;
/** The columns of an index, which is an indexed column or a compound index. */
export type SortedBy<Row, Found, Name> = (Name & keyof Row) | (Among<ColumnList<Found, Name>> & keyof Row);
type Prefixes<Row, List> = List extends readonly [...infer Earlier, unknown]
  ? { readonly [Name in Among<List> & keyof Row]: Row[Name] } | Prefixes<Row, Earlier>
  : Readonly<Record<string, never>>;
/** Values for the first columns of a compound index. */
export type Leading<Row, Found, Name> = Prefixes<Row, ColumnList<Found, Name>>;

/** Node runs world files without checking their types. Throws `InvalidInputError` with a sentence for the author. */
export function mustBeIndexes(given: unknown, columns: Columns): CompoundIndexes {
  if (typeof given !== 'object' || given === null || Array.isArray(given))
    throw new InvalidInputError("give each index a name and its columns: .index({ board: ['season', 'points'] })");
  for (const [name, list] of Object.entries(given)) {
    const fault = faultOf(name, list, columns);
    if (fault !== undefined) throw new InvalidInputError(`the index "${name}" ${fault}`);
  }
  return given as CompoundIndexes;
}

function faultOf(name: string, list: unknown, columns: Columns): string | undefined {
  if (Object.hasOwn(columns, name)) return 'has the name of a column: give it another name';
  if (!Array.isArray(list) || list.length === 0 || list.length > COLUMNS_MAX)
    return `needs a list of 1 to ${COLUMNS_MAX} columns, such as ['season', 'points']`;
  for (const [place, each] of (list as readonly string[]).entries()) {
    const column = Object.hasOwn(columns, each) ? columns[each] : undefined;
    if (column === undefined) return `names "${each}", but the table only has ${Object.keys(columns).join(', ')}`;
    if (list.indexOf(each) !== place) return `names "${each}" twice: name each column once`;
    if (!isSortable(formOf(column['~column'].kept))) return `can't sort by "${each}": use a number, text, word or flag`;
  }
  return undefined;
}

/** Throws `InvalidInputError` if a feature can't have the table's compound indexes. `path` is `feature.table`. */
export function mustAllowIndexes(
  path: string,
  { compound, found }: { readonly compound: CompoundIndexes; readonly found: object },
  guarantee: string,
): void {
  for (const name of Object.keys(compound)) {
    const says = (fault: string): Error => new InvalidInputError(`${path} has the index "${name}", ${fault}`);
    if (guarantee === 'convergent' || guarantee === 'tunable')
      throw says(`but a ${guarantee} feature keeps no rows in order: make the feature linearizable or regional`);
    if (Object.hasOwn(found, name)) throw says('and .foundBy uses that name too: rename one of them');
  }
}
