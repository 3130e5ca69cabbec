// The tables of a feature as others see them.
//
// Gateways describe them. Operators look into them: `bluemarble feature call auction.rows-of '{"table":"lots"}'`, and how many rows
// there are, which `/v1/audit` shows of each copy.
import { type Decision, done, InvalidInputError, rejected } from '../../base/errors.ts';
import { formOf, type Infer, integer, nothing, nullable, object, type Schema, text } from '../../wire/schema.ts';
import type { Trait } from '../../wire/columns.ts';
import { checkedKeyOrColumns, parsedJson } from '../../wire/json-checks.ts';
import { SHOWN_ROWS, type ShownTable } from '../../wire/calls/world-description.ts';
import { type Query, query } from '../../world/core/feature.ts';
import { anything, plain } from '../core/answer.ts';
import type { FeatureState } from '../core/feature-state.ts';
import { type Key, ReadRows } from '../core/rows.ts';
import { type Table, isTable } from '../core/table.ts';
import type { SomeParts } from '../core/some-part.ts';

const ROWS_MAX = 1_000;
export const rowKey: Schema<unknown> = {
  ...anything,
  parse: checkedKeyOrColumns,
  decode: (reader) => checkedKeyOrColumns(parsedJson(reader.text(), 'after'), 'after'),
};
/** `after`: the key of the last row that was shown. */
const page = object({ table: text(1, 64), after: nullable(rowKey), max: nullable(integer(1, ROWS_MAX)) });

export const shownTables: Readonly<Record<string, Query<FeatureState>>> = {
  'row-counts': query('operator', { args: nothing, value: anything, refusals: [] }, (state: FeatureState) =>
    done(Object.fromEntries([...tablesIn(state)].map(([name, rows]) => [name, ReadRows.countInLog(rows)]))),
  ),
  'rows-of': { by: 'operator', args: page, value: anything, refusals: ['no-such-table'], read: rowsOf },
};

function rowsOf(state: FeatureState, { table, after, max }: Infer<typeof page>): Decision<unknown> {
  const tables = tablesIn(state);
  const rows = tables.get(table);
  if (rows === undefined) return rejected('no-such-table', `there are ${[...tables.keys()].join(', ')}`);
  try {
    return done(
      plain(
        ReadRows.inLog(rows)
          .all((after ?? undefined) as Key | undefined, max ?? SHOWN_ROWS)
          .map(withoutBytes),
      ),
    );
  } catch (cause) {
    // The key doesn't fit this table, or the page is too long. The caller can fix both.
    if (!(cause instanceof InvalidInputError)) throw cause;
    return rejected('invalid-input', cause.message);
  }
}

/** Raw bytes say nothing to people, and may be long. */
function withoutBytes(row: object): object {
  const fields = Object.entries(row);
  return fields.some(([, value]) => value instanceof Uint8Array)
    ? Object.fromEntries(fields.filter(([, value]) => !(value instanceof Uint8Array)))
    : row;
}

/** `readBy`: whether the feature has the queries above. `seenOf`: the columns that players see of a table's things. */
export function tablesShown(
  parts: SomeParts,
  readBy: ShownTable['readBy'],
  seenOf: (table: string) => ShownTable['seen'] = () => undefined,
): Readonly<Record<string, ShownTable>> {
  return Object.fromEntries(
    Object.entries(parts).flatMap(([name, part]): [string, ShownTable][] =>
      isTable(part) ? [[name, shownTable(part, readBy, seenOf(name))]] : [],
    ),
  );
}

function shownTable({ columns }: Table, readBy: ShownTable['readBy'], seen: ShownTable['seen']): ShownTable {
  const facts = Object.entries(columns).map(([name, { '~column': column }]) => ({ name, ...column }));
  const having = (...any: readonly Trait[]): readonly string[] =>
    facts.flatMap(({ name, traits }) => (traits.some((trait) => any.includes(trait)) ? [name] : []));
  return {
    columns: Object.fromEntries(facts.map(({ name, schema }) => [name, formOf(schema)])),
    key: having('key'),
    indexes: having('index', 'time'),
    unique: having('unique'),
    readBy,
    ...(seen === undefined ? {} : { seen }),
  };
}

function tablesIn({ reading }: FeatureState): ReadonlyMap<string, ReadRows> {
  return new Map(
    Object.entries(reading).flatMap(([name, part]) => (part instanceof ReadRows ? [[name, part] as const] : [])),
  );
}
