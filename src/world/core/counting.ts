// Counts over whole tables that pause between slices, so that `status` never stops a node.
//
// A stock feature gives its audit query such a count. `services/counts/auditor` runs it in place of the query.
// Invariant: a count sees the rows of the moment of its first slice, whatever is applied afterwards.
import { invariant } from '../../base/errors.ts';
import type { Query } from './feature.ts';
import type { Table } from '../tables/table.ts';

/** Less than a millisecond of work. */
const ROWS_PER_SLICE = 2_000;

/** Yields between two slices, and returns the query's value. It must be run to its end. */
export type Counting<Value> = Generator<undefined, Value>;

export interface CountedQuery<State> extends Query<State> {
  count(state: State): Counting<unknown>;
}

export function isCounted<State>(query: Query<State>): query is CountedQuery<State> {
  return 'count' in query;
}

/** The feature, with a count that gives the same value as its query `audit`. */
export function withCountedAudit<Audited extends { readonly queries: Readonly<Record<string, object>> }>(
  feature: Audited,
  count: (state: never) => Counting<unknown>,
): Audited {
  const { audit } = feature.queries;
  invariant(audit !== undefined, 'a feature with a count has the query audit');
  return { ...feature, queries: { ...feature.queries, audit: { ...audit, count } } };
}

export function* eachInSlices<Row>(rows: Iterable<Row>, visit: (row: Row) => void): Counting<void> {
  let visited = 0;
  for (const row of rows) {
    visit(row);
    if (++visited % ROWS_PER_SLICE === 0) yield undefined;
  }
}

/** Runs `count` over the rows that the table has now. */
export function* overFrozen<Row extends object, Value>(
  table: Pick<Table<Row>, 'snapshot'>,
  count: (rows: Iterable<Row>) => Counting<Value>,
): Counting<Value> {
  const frozen = table.snapshot();
  try {
    return yield* count(frozen.rows());
  } finally {
    frozen.end();
  }
}

export interface WithTables {
  readonly tables: readonly { readonly name: string }[];
}

/** A table of a feature that is written with `feature()`, by the name that it's saved under. The caller knows its rows. */
export function tableNamed<Row extends object>({ tables }: WithTables, name: string): Table<Row> {
  const table = tables.find((each) => each.name === name);
  invariant(table !== undefined, `the feature has the table ${name}`);
  return table as Table<Row>;
}
