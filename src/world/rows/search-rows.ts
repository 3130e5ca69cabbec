// Answers `$find-rows` with the rows that one log has, in the order of their keys.
//
// `feature-reads.ts` asks here, without the guard of a shard or zone. So a search moves no row.
// Invariant: one answer reads about `READ_MAX` rows at most, whatever the table's size.
import { done, InvalidInputError } from '../../base/errors.ts';
import { shortened } from '../../base/shortened.ts';
import type { QueryEnvelope } from '../../wire/calls/command.ts';
import type { RowValues } from '../../wire/personal.ts';
import { compareKeys, findRows, type LogRows, type RowSearch } from '../../wire/staff/row-search.ts';
import { type Correctable, SENTENCE_MAX } from './corrections.ts';
import { type HeldFeature, tablesOf } from '../personal/declared-rows.ts';
import { READ_MAX } from '../personal/find-rows.ts';
import { argsOf, mayAsk, refusal, valueReply } from '../core/replies.ts';
import { behindPrefix, compoundValue } from '../tables/compound-key.ts';
import { compoundsOf, keysOf } from '../tables/plan.ts';
import type { Table } from '../tables/table.ts';
import { RowFilter } from './row-filter.ts';
import { trafficOf } from './rows-under-way.ts';

export function searchReply(query: QueryEnvelope, parts: readonly HeldFeature[], index: number): Uint8Array {
  if (!mayAsk('service', query.player > 0)) return refusal('not-allowed', index);
  const search = argsOf(findRows.args, query.args);
  if (search instanceof InvalidInputError) return refusal('invalid-input', index, search.message);
  const [name, table = ''] = search.of.split('.');
  const part = parts.find(({ feature }) => feature.name === name);
  const stored = part && tableIn(part, table);
  if (stored === undefined) return refusal('unknown-call', index);
  try {
    return valueReply(findRows.value, done({ ...searched(stored, search), traffic: trafficOf(parts) }), index);
  } catch (cause) {
    if (!(cause instanceof InvalidInputError)) throw cause;
    return refusal('invalid-input', index, shortened(cause.message, SENTENCE_MAX));
  }
}

/** Finds a table by the name that its feature's rules use. */
export function tableIn(part: HeldFeature, table: string): Table<RowValues> | undefined {
  const name = (part.feature as Partial<Correctable>).plans?.get(table)?.name;
  return tablesOf(part).find((each) => each.name === name) as Table<RowValues> | undefined;
}

function searched(table: Table<RowValues>, search: RowSearch): LogRows {
  const { after, max } = search;
  const filter = new RowFilter(table.plan, search);
  const keys = keysOf(table.plan);
  const leading = filter.leading(keys);
  const start = leading.length === 0 ? undefined : keys.length === 1 ? leading[0] : compoundValue(leading);
  const few = leading.length === keys.length ? [table.get(start ?? null) ?? []].flat() : fewByIndex(table, filter);
  if (few !== undefined) {
    const rest = few
      .map((row) => ({ row, key: table.keyOf(row) }))
      .filter(({ key }) => after === null || compareKeys(key, after) > 0)
      .sort((one, other) => compareKeys(one.key, other.key))
      .map(({ row }) => row);
    return filter.page(rest, true, max);
  }
  const looked = table.inOrder(undefined, {
    ...(after === null ? { from: start } : { from: after, afterKey: after }),
    below: start === undefined ? undefined : behindPrefix(String(start)),
    max: READ_MAX,
  });
  return filter.page(looked, looked.length < READ_MAX, max);
}

/** Returns the rows of an index that narrows the search. With more rows, sorting them for each page costs more than a scan. */
function fewByIndex(table: Table<RowValues>, filter: RowFilter): readonly RowValues[] | undefined {
  const { by = [], unique = [], ordered = [] } = table.plan;
  for (const [name, value] of filter.columns) {
    const isIndexed = value !== null && [...by, ...unique, ...ordered].includes(name);
    if (isIndexed && table.count(name, value) <= READ_MAX) return table.by(name, value);
  }
  for (const [name, text] of filter.found) {
    const values = String(Number(text)) === text ? [text, Number(text)] : [text];
    if (values.every((value) => table.count(name, value) <= READ_MAX))
      return [...new Set(values.flatMap((value) => table.by(name, value)))];
  }
  for (const [index, columns] of compoundsOf(table.plan)) {
    const leading = filter.leading(columns);
    // The index lacks each row with `null` in one of its columns.
    const isWhole = leading.length === columns.length || table.countBefore(index, undefined) === table.size;
    if (leading.length === 0 || leading.includes(null) || !isWhole) continue;
    const from = compoundValue(leading);
    const rows = table.inOrder(index, { from, below: behindPrefix(from), max: READ_MAX + 1 });
    if (rows.length <= READ_MAX) return rows;
  }
  return undefined;
}
