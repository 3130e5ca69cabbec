// Lists for staff the bags in which a feature's rules have left the goods of a deleted or erased owner.
//
// `logged-feature.ts` adds the query. It stores nothing, so a bag leaves the list once it's empty or its owner is restored.
import { type Decision, done, rejected } from '../../base/errors.ts';
import { bagNumber, isBag, playerOfBag } from '../../wire/economy/bags.ts';
import { type Infer, nullable, object, text } from '../../wire/schema.ts';
import { tableNamed } from '../../world/core/counting.ts';
import type { Query, QueryContext } from '../../world/core/feature.ts';
import { READ_MAX, rowsBehind } from '../../world/personal/find-rows.ts';
import { isGone } from '../../world/core/player-status.ts';
import type { AnyRow } from '../../world/tables/row-form.ts';
import type { Table } from '../../world/tables/table.ts';
import { anything } from '../core/answer.ts';
import type { FeatureState } from '../core/feature-state.ts';
import type { FeaturePlan } from '../core/plan.ts';
import { rowKey } from '../staff/shown-tables.ts';
import { isFilled } from './bag-hooks.ts';
import { bagFactsOf } from '../goods/row-bags.ts';
import { isTable } from '../core/table.ts';

/** `after` is the `next` of the previous page. */
const page = object({ table: text(1, 64), after: nullable(rowKey) });

/** Returns no query unless a rule must decide about some bag's gone owner. */
export function goneOwnerQueries(feature: string, plan: FeaturePlan): Readonly<Record<string, Query<FeatureState>>> {
  const tables = ruledBagsOf(plan);
  const read = (
    state: FeatureState,
    { table: name, after }: Infer<typeof page>,
    { here }: QueryContext,
  ): Decision<unknown> => {
    const columns = tables.get(name);
    if (columns === undefined) return rejected('no-such-table', `name one of these: ${[...tables.keys()].join(', ')}`);
    const table = tableNamed(state, `${feature}.${name}`) as Table;
    const rows: readonly AnyRow[] = rowsBehind(table, after);
    const bags = rows
      .flatMap((row) => columns.map((column) => row[column]).filter(isBag))
      .filter((bag) => isGone(here ?? {}, playerOfBag(bag) ?? 0) && isFilled(state, bag))
      .map((bag) => ({ bag: bagNumber(bag), player: playerOfBag(bag) }));
    const last = rows[READ_MAX - 1];
    return done({ bags, next: last === undefined ? null : table.keyOf(last) });
  };
  if (tables.size === 0) return {};
  return { 'abandoned-bags': { by: 'operator', args: page, value: anything, refusals: ['no-such-table'], read } };
}

/** Returns the columns whose bags have an owner but no `ifOwnerGone`, by their table. */
function ruledBagsOf({ parts }: FeaturePlan): ReadonlyMap<string, readonly string[]> {
  return new Map(
    Object.entries(parts).flatMap(([name, part]) => {
      const bags = isTable(part) ? [...bagFactsOf(part.columns)] : [];
      const ruled = bags.filter(([, { bagOwner, ifOwnerGone }]) => bagOwner !== undefined && ifOwnerGone === undefined);
      return ruled.length === 0 ? [] : [[name, ruled.map(([column]) => column)] as const];
    }),
  );
}
