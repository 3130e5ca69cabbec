// Finds the bag columns whose rows or owners can end without a rule, and whose goods would then wait for staff.
//
// `refuse-bags.ts` refuses such a column in a new file. Code that a world has kept gets the sentence as a warning.
import type { ColumnFacts } from '../../wire/columns.ts';
import type { FeaturePlan } from '../core/plan.ts';
import { economyCopiesIn } from '../mirrors/mirror-source.ts';
import { playerStatus } from '../players/player-status.ts';
import { placedColumnsOf } from '../maps/placed-columns.ts';
import { type Table, isTable } from '../core/table.ts';
import { playersOf } from '../zones/table-homes.ts';
import { bagFactsOf, hasHeir } from '../goods/row-bags.ts';

/** Returns a sentence for each such column, which says what to write. */
export function strandingRisks(feature: string, plan: FeaturePlan): readonly string[] {
  return Object.entries(plan.parts).flatMap(([name, part]) => {
    if (!isTable(part)) return [];
    return [...bagFactsOf(part.columns)].flatMap(([column, facts]) => {
      const risk =
        erasureRisk(part) ??
        mapRisk(plan, part, hasHeir(facts) ? undefined : heirAdvice(part, facts.bagSize)) ??
        ownerRisk(plan, [name, part], facts) ??
        guildRisk(plan, part, facts);
      return risk === undefined ? [] : [`${feature}.${name}.${column} would strand its goods ${risk}`];
    });
  });
}

/** Returns whether the world has channels, instanced maps or removed maps. */
export function mapsCanEnd(plan: FeaturePlan): boolean {
  return hasInstances(plan) || (plan.maps?.atlas.removed.length ?? 0) > 0;
}

function hasInstances({ maps }: FeaturePlan): boolean {
  if (maps?.atlas.channels !== undefined) return true;
  return maps?.atlas.blueprints.values().some(({ isInstanced }) => isInstanced) === true;
}

/** An erasure deletes a row if it can't blank one of its texts. */
function erasureRisk(table: Table): string | undefined {
  if (playersOf(table).length === 0) return undefined;
  const when = 'when an erasure deletes the row for the personal text in';
  for (const [name, column] of Object.entries(table.columns)) {
    const { personal, traits } = column['~column'];
    if (personal?.kind !== 'text') continue;
    if (traits.includes('key')) return `${when} its key "${name}": make the key a t.id`;
    // Two erased players can't have the same blank in a unique column.
    if (personal.blank !== null && traits.includes('unique'))
      return `${when} "${name}": end that column with .optional`;
  }
  return undefined;
}

/** Nothing may refuse an erasure, so the file must decide beforehand. `.changed` reaches no things in other zones. */
function ownerRisk(plan: FeaturePlan, [name, table]: readonly [string, Table], facts: ColumnFacts): string | undefined {
  if (facts.bagOwner === undefined || facts.ifOwnerGone === 'keep') return undefined;
  const { parts, due, changed = [] } = plan;
  const needsTimer = plan.guarantee === 'regional' && placedColumnsOf(table) !== undefined;
  const hasTimer = due.some(({ at, metres }) => at.startsWith(`${name}.`) && metres === undefined);
  if (hasTimer && Object.values(parts).includes(playerStatus)) return undefined;
  if (!needsTimer && changed.some(({ part }) => parts[part] === playerStatus)) return undefined;
  return (
    "when its owner is deleted or erased: add the option ifOwnerGone: 'keep' to leave them with that player. " +
    `Or add the part status: playerStatus, and decide in ${needsTimer ? "a timer of the bag's row" : ".changed('status', rule)"}`
  );
}

/** Only the studio knows whether a guild owns the bag. A column's name is the sign that it may. */
function guildRisk({ parts }: FeaturePlan, { columns }: Table, facts: ColumnFacts): string | undefined {
  if (facts.bagGuild !== undefined || facts.bagOwner !== undefined || economyCopiesIn(parts).length === 0)
    return undefined;
  const column = Object.keys(columns).find((name) => /guild|clan/i.test(name));
  return (
    column &&
    `when its guild disbands: add the option guild: '${column}' to pass them to the last leader, or guild: null if no guild owns the bag`
  );
}

/** `advice` is absent if the bag has an heir. */
function mapRisk(plan: FeaturePlan, table: Table, advice: string | undefined): string | undefined {
  const { guarantee, parts } = plan;
  if (guarantee !== 'regional' || !mapsCanEnd(plan)) return undefined;
  const when = hasInstances(plan)
    ? `when ${plan.maps?.atlas.channels ? 'a channel or ' : ''}an instance closes`
    : 'when a map is removed';
  if (endsWithMap(table)) return advice && `${when}: ${advice}`;
  const anchor = table.zoned?.of === undefined ? undefined : parts[table.zoned.of];
  if (anchor === undefined || (isTable(anchor) && !endsWithMap(anchor))) return undefined;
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
