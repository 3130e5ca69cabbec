// Finds the rows that players could write after a change, and that the previous file would refuse.
//
// `log-trial.ts` calls it once it has taken a change back. That trial only shows that today's rows fit.
import { match } from '../../world/changes/handed-over.ts';
import type { RunningFeature } from '../../world/core/running-features.ts';
import { isOwnFeature } from '../../world/core/stock-mark.ts';
import { columnFaults } from '../../world/tables/changed-columns.ts';
import type { TablePair } from '../../world/tables/matched-tables.ts';

/** Returns a clause for each state of the `changed` features from which a log can't return to the `previous` ones. */
export function rollbackObstacles(
  changed: readonly RunningFeature[],
  previous: readonly RunningFeature[],
): readonly string[] {
  const named = (name: string | undefined): RunningFeature | undefined =>
    previous.find(({ feature }) => feature.name === name);
  return changed.flatMap((former) => {
    const { name, formerly, goods } = former.feature;
    const back = named(name) ?? named(formerly);
    if (back === undefined || !isOwnFeature(former.feature) || name.startsWith('$')) return [];
    const { pairs, left } = match(back, former);
    return [
      ...left
        .filter((table) => back.feature.removed?.includes(table.name) !== true)
        .map((table) => `${table.name} has rows`),
      ...pairs.flatMap(tableObstacles),
      ...(goods !== undefined && back.feature.goods === undefined ? [`"${name}" holds gold or items`] : []),
    ];
  });
}

function tableObstacles({ table, source: changed, columns, dropped = [] }: TablePair): readonly string[] {
  if (columnFaults(changed.plan, table.plan, columns).length > 0) return [`${changed.name} has rows`];
  const stuck = dropped
    .filter(({ fate }) => fate === 'stuck')
    .map(({ from }) => `${changed.name}.${from.join('.')} has values`);
  const misfits = columns.flatMap(({ name, source, fits, schema }) => {
    if (source === undefined) return [];
    const path = `${changed.name}.${source}`;
    // The values of a studio's own type always count as unsure, even if the type is the same.
    const isSameType = JSON.stringify(schema.form) === JSON.stringify(changed.plan.columns[source]?.form);
    const wasUnique = table.plan.unique?.includes(name) === true && changed.plan.unique?.includes(source) !== true;
    return [
      ...(fits === 'all' || isSameType ? [] : [`${path} has a value that the previous file doesn't allow`]),
      ...(wasUnique ? [`two rows have the same ${path}`] : []),
    ];
  });
  return [...stuck, ...misfits];
}
