// Checks the columns of a convergent table, and encodes their keys and set members for the CRDT store.
//
// `merged-table.ts`, `stored-rows.ts` and `merging-feature.ts` call it. The store takes texts and numbers from 0 up as keys.
// Other values lie there as JSON, and the column's type says which is meant.
import { InvalidInputError } from '../../base/errors.ts';
import { refuseNewCode } from '../../base/former-code.ts';
import { type Key, TEXT_LENGTH_MAX } from '../../protocols/crdt/scalars.ts';
import type { AnyColumn, ColumnFacts, Columns, Trait } from '../../wire/columns.ts';
import { type Form, formOf, innerForms, isScalarForm } from '../../wire/schema.ts';

/** The store's key for the value of a key column, or for a member of a set. */
export function storedKey(value: unknown): Key {
  return typeof value === 'string' || (typeof value === 'number' && value >= 0) ? value : JSON.stringify(value);
}

/** Undoes `storedKey`. `form`: of the key column, or of the set. */
export function valueOfKey(key: Key, form: Form): unknown {
  switch (form.kind) {
    case 'optional':
    case 'list':
      return valueOfKey(key, form.of);
    case 'integer':
    case 'decimal':
    case 'flag':
      return typeof key === 'string' ? JSON.parse(key) : key;
    case 'text':
    case 'word':
    case 'nothing':
    case 'object':
    case 'any':
      return key;
    default:
      return form satisfies never;
  }
}

export function hasTrait(column: AnyColumn | undefined, trait: Trait): boolean {
  return column?.['~column'].traits.includes(trait) === true;
}

/** Returns whether a register stores this column's values unchanged. It stores all others as JSON. */
export function isScalar({ '~column': { kept } }: AnyColumn): boolean {
  const form = formOf(kept);
  return isScalarForm(form.kind === 'optional' ? form.of : form);
}

/** Throws `InvalidInputError` for a text that the store can't hold. `path` names its column. */
export function mustFitStore(stored: unknown, path: string): void {
  if (typeof stored !== 'string' || stored.length <= TEXT_LENGTH_MAX) return;
  throw new InvalidInputError(
    `${path} takes ${stored.length} characters as JSON, and a convergent column holds ${TEXT_LENGTH_MAX}: spread it over several rows`,
  );
}

/** Refuses a column that allows values which copies can't merge. `table` is `feature.table`. */
export function mustBeMergeable(table: string, columns: Columns): void {
  for (const [name, { '~column': facts }] of Object.entries(columns)) {
    const fault = faultOf(facts);
    if (fault !== undefined) refuseNewCode(`${table}.${name} ${fault}`);
  }
}

function faultOf({ kept, traits, initial }: ColumnFacts): string | undefined {
  const longest = longestText(formOf(kept));
  if (longest > TEXT_LENGTH_MAX) {
    return `allows ${longest} characters, and a convergent column holds ${TEXT_LENGTH_MAX}: lower the bound, or use a linearizable feature`;
  }
  if (traits.includes('counter') && initial !== 0) {
    return 'is a convergent counter, which begins at 0: remove .default and .optional';
  }
  if (traits.includes('set') && traits.includes('optional')) {
    return "is a convergent set, which can be empty but can't be null: remove .optional";
  }
  return undefined;
}

function longestText(form: Form): number {
  return form.kind === 'text' ? form.max : Math.max(0, ...innerForms(form).map(longestText));
}
