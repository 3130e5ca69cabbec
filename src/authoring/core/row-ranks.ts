// Ranks one row in each compound index of its table, for the console.
//
// `table-plans.ts` puts this into the table's plan, and `world/personal/find-rows.ts` calls it for a player's rows.
import type { RowRank } from '../../wire/personal.ts';
import type { Table } from '../../world/tables/table.ts';
import { Ranking } from './ranking.ts';
import type { Row } from './rows.ts';

/** An index doesn't say which end is the best, so each rank counts from both ends. */
export function ranksOf(table: Table<Row>, row: Row): readonly RowRank[] {
  return [...(table.plan.compound ?? [])].flatMap(([index, columns]) => {
    // No row with `null` is in the index.
    if (columns.some((name) => row[name] === null)) return [];
    // A shard has only a part of an index that crosses owners.
    if (table.onUse !== undefined && (table.plan.owner ?? columns[0]) !== columns[0]) return [];
    const ranking = new Ranking(table, index);
    const among = ranking.count(Object.fromEntries(columns.slice(0, -1).map((name) => [name, row[name]])));
    const [descending, ascending] = [ranking.rank(row, { descending: true }), ranking.rank(row, {})];
    return [{ index, columns, descending, ascending, among }];
  });
}
