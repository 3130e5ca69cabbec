// Refuses what a kind's table can't do, because only a part made with `table()` can.
//
// `world()` asks for each feature. Sight, doors, bags and merging look only at such parts, and would ignore this table.
import { InvalidInputError } from '../../base/errors.ts';
import { storedTables } from '../core/part-kind.ts';
import type { FeaturePlan } from '../core/plan.ts';
import { having, isTable, type Table } from '../core/table.ts';

/** Throws `InvalidInputError` with a sentence for the author. */
export function refuseKindTables(feature: string, plan: FeaturePlan): void {
  for (const [name, table] of storedTables(plan)) {
    const fault = isTable(plan.parts[name]) ? undefined : faultOf(plan, table);
    if (fault !== undefined) throw new InvalidInputError(`${feature}.${name} ${fault}`);
  }
}

function faultOf({ guarantee }: FeaturePlan, table: Table): string | undefined {
  if (guarantee === 'convergent' || guarantee === 'tunable')
    return `needs a log, but its feature is ${guarantee}: make the feature linearizable or regional`;
  const [column = table.audience] = (['seen', 'blocks', 'bag'] as const).flatMap((trait) => having(table, trait));
  if (column === undefined) return undefined;
  return `can't show rows, block tiles or hold a bag: move "${column}" to a part made with table()`;
}
