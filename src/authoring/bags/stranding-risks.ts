// Finds the bag columns whose rows can end without a rule, and whose goods would then wait for staff.
//
// From API level 4 on, `refuse-bags.ts` refuses such a column. Older code gets the same sentence as a warning.
import type { FeaturePlan } from '../plan.ts';
import { placedColumnsOf } from '../maps/placed-columns.ts';
import type { Table } from '../table.ts';
import { having, playersOf } from '../zones/table-homes.ts';
import { bagFactsOf, hasHeir } from './row-bags.ts';

/** Returns a sentence for each such column, which says what to write. */
export function strandingRisks(feature: string, plan: FeaturePlan): readonly string[] {
  return Object.entries(plan.parts).flatMap(([name, part]) => {
    if (part.kind !== 'table') return [];
    return [...bagFactsOf(part.columns)].flatMap(([column, facts]) => {
      const risk =
        erasureRisk(part) ?? mapRisk(plan, part, hasHeir(facts) ? undefined : heirAdvice(part, facts.bagSize));
      return risk === undefined ? [] : [`${feature}.${name}.${column} would strand its goods ${risk}`];
    });
  });
}

/** Returns whether the world has instanced or removed maps. */
export function mapsCanEnd(plan: FeaturePlan): boolean {
  return hasInstances(plan) || (plan.maps?.atlas.removed.length ?? 0) > 0;
}

function hasInstances({ maps }: FeaturePlan): boolean {
  return maps?.atlas.blueprints.values().some(({ isInstanced }) => isInstanced) === true;
}

/** An erasure can't blank a key, so it deletes the row. */
function erasureRisk(table: Table): string | undefined {
  const key = having(table, 'key').find((name) => table.columns[name]?.['~column'].personal?.kind === 'text');
  if (key === undefined || playersOf(table).length === 0) return undefined;
  return `when an erasure deletes the row for the personal text in its key "${key}": make the key a t.id`;
}

/** `advice` is absent if the bag has an heir. */
function mapRisk(plan: FeaturePlan, table: Table, advice: string | undefined): string | undefined {
  const { guarantee, parts } = plan;
  if (guarantee !== 'regional' || !mapsCanEnd(plan)) return undefined;
  const when = hasInstances(plan) ? 'when an instance closes' : 'when a map is removed';
  if (endsWithMap(table)) return advice && `${when}: ${advice}`;
  const anchor = table.zoned?.of === undefined ? undefined : parts[table.zoned.of];
  if (anchor === undefined || (anchor.kind === 'table' && !endsWithMap(anchor))) return undefined;
  return `${when}, because its row belongs to "${table.zoned?.of}": give the table a t.place, and the bag an heir`;
}

function endsWithMap(table: Table): boolean {
  const placed = placedColumnsOf(table);
  return placed !== undefined && (!placed.outlivesMap || placed.objectKeys.length > 0);
}

function heirAdvice(table: Table, size: number | undefined): string {
  const [player] = playersOf(table);
  const first = player === undefined ? 'add a column owner: t.player, and ' : '';
  return `${first}write goods.bag(${size}, { heir: '${player ?? 'owner'}' }) to give them to that player, or { heir: null } to destroy them`;
}
