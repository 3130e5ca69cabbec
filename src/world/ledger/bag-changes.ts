// Keeps the bags of rows safe through a change of rules.
//
// `handed-over.ts` and `next-features.ts` call it in the entry that changes the rules. So a publish's trial finds a
// refusal too. `reachable-bags.ts` checks removed features and edited maps.
import { InvalidInputError } from '../../base/errors.ts';
import type { Bag } from '../../wire/economy/bags.ts';
import type { Feature } from '../core/feature.ts';
import type { MatchedTables } from '../tables/matched-tables.ts';
import type { AnyRow } from '../tables/row-form.ts';
import type { Table } from '../tables/table.ts';

interface HasState {
  readonly feature: Feature;
  readonly state: unknown;
}

/** Throws `InvalidInputError` if goods would lose their row, or if other values would become bags. */
export function mustKeepBags(former: HasState, { pairs, left }: MatchedTables): void {
  for (const table of left) for (const column of table.plan.bags ?? []) mustBeEmpty(former, table, column);
  for (const { table, source, columns } of pairs) {
    const [before = [], after = []] = [source.plan.bags, table.plan.bags];
    const bags = columns.filter(({ name }) => after.includes(name));
    for (const column of before) if (!bags.some((each) => each.source === column)) mustBeEmpty(former, source, column);
    const unfit = bags.find((each) =>
      each.source === undefined ? each.initial !== null : !before.includes(each.source),
    );
    if (unfit === undefined || source.size === 0) continue;
    throw new InvalidInputError(
      `${table.name}.${unfit.name} is a bag, and the existing rows have none: use a new column with .optional. ` +
        'Each row then gets its bag at its next update',
    );
  }
}

/** Returns the sentences that `up`, `publish`, `dev` and tests show about a file's bags. */
export function bagWarnings(features: readonly Feature[]): readonly string[] {
  return features.flatMap(({ bags }) => bags?.warnings ?? []);
}

/** Returns the highest count that a feature of the log has given to a bag. */
export function lastBagCount(parts: readonly HasState[]): number {
  return parts.reduce((last, { feature, state }) => Math.max(last, feature.bags?.lastCount(state) ?? 0), 0);
}

/** The change may remove the feature with the highest count, so each new state takes that count over. */
export function continueBags(before: readonly HasState[], next: readonly HasState[]): void {
  const last = lastBagCount(before);
  for (const part of next) if (last > 0 && !before.includes(part)) part.feature.bags?.countFrom(part.state, last);
}

function mustBeEmpty({ feature, state }: HasState, table: Table, column: string): void {
  for (const row of table as Iterable<AnyRow>) {
    if (row[column] === null || feature.bags?.isEmpty(state, row[column] as Bag) === true) continue;
    throw new InvalidInputError(
      `${table.name}.${column} is gone, and goods in ${String(row[column])} would lose their row: ` +
        'keep the column until your rules have emptied and deleted its rows',
    );
  }
}
