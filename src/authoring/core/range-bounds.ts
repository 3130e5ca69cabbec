// Refuses a bound that doesn't sort among the values of its column.
//
// `rows.ts` and `merged-table.ts` ask it for `range` and `all`. A number is neither below nor above most texts, so a
// search for it would end wherever the index's layout leads. That layout may differ between copies.
import { InvalidInputError } from '../../base/errors.ts';
import { countsAsFormer } from '../../base/rule-memory.ts';
import { type Form, formOf, type Schema } from '../../wire/schema.ts';
import { required } from '../../world/tables/inner-values.ts';
import { shown } from '../../world/tables/row-form.ts';

const TYPES: Partial<Record<Form['kind'], 'string' | 'number' | 'boolean'>> = {
  text: 'string',
  word: 'string',
  integer: 'number',
  decimal: 'number',
  flag: 'boolean',
};
const TYPE_NAMES = { string: 'a text', number: 'a number', boolean: 'a flag' } as const;

interface BoundColumn {
  readonly table: string;
  readonly column: string;
  /** It's `undefined` if the table has no such column. */
  readonly schema: Pick<Schema<unknown>, 'form'> | undefined;
}

/** Throws `InvalidInputError` for a bound of another type. `option` is the bound's name in the rule's call. */
export function mustFitColumn({ table, column, schema }: BoundColumn, option: string, bound: unknown): void {
  // Nodes of the previous release take any bound: see the gate `bounded-rules`.
  if (bound === undefined || schema === undefined || countsAsFormer) return;
  const type = TYPES[required(formOf(schema)).kind];
  if (type === undefined || (typeof bound === type && !Number.isNaN(bound))) return;
  // An optional column's type allows `null`, which sorts like 0 on every copy.
  if (bound === null && type !== 'string') return;
  const given = typeof bound === 'number' ? bound : shown(bound);
  throw new InvalidInputError(
    `${table}.${column} needs ${TYPE_NAMES[type]} as ${option}, and got ${given}: convert it, or leave it out`,
  );
}
