// Refuses a change of rules that would lose owned rows, or leave a slot that no log can take or move.
//
// `log-division.ts` asks in the entry that changes the rules. So a publish's trial finds it before any log changes.
// The hub judges by the code alone, because rows may lie in any home or letter.
import { HOMES } from '../../wire/economy/homes.ts';
import type { Surroundings } from '../core/feature.ts';
import { match } from '../changes/handed-over.ts';
import { type RunningFeature, type RunningFeatures, RulesRefused } from '../core/running-features.ts';
import { isOwnFeature } from '../core/stock-mark.ts';
import { columnFaults } from '../tables/changed-columns.ts';
import { keysOf } from '../tables/plan.ts';
import type { AnyRow } from '../tables/row-form.ts';
import type { Table } from '../tables/table.ts';
import { OWNED_ROWS_MAX } from '../partitions/slot-part.ts';
import { homeHooksOf } from '../division/home-hooks.ts';
import type { HomeLog } from './home-log.ts';
import type { Shard } from './shard.ts';

/** Throws `RulesRefused` with all reasons why the log can't change from `before` to `next`. */
export function checkOwnedChange(before: RunningFeatures, next: RunningFeatures, here: Surroundings): void {
  const { shard = 0 } = here;
  const known = before.all.flatMap(ownedTables).map(ownerPath);
  const reasons = next.all
    .flatMap(ownedTables)
    .flatMap((table) => (known.includes(ownerPath(table)) ? [] : crowded(table)));
  for (const former of before.all.some(({ feature }) => feature.name === HOMES) ? before.all : []) {
    // A home without rows must be able to go back, if the hub has refused a publish.
    const spread = ownedTables(former).filter(({ size }) => shard === 0 || size > 0);
    const successor = next.all.find(({ feature }) => feature.name === former.feature.name);
    if (successor !== former) reasons.push(...spread.flatMap((table) => stranded(table, former, successor)));
  }
  const homes = homeHooksOf({ here }) as HomeLog | undefined;
  if (homes?.shard.isHub === true) reasons.push(...unlistable(homes.shard, before, next));
  if (homes !== undefined && reasons.length === 0) reasons.push(...lostRecords(homes.shard, before, next));
  if (reasons.length > 0) throw new RulesRefused(reasons.join('. '));
}

function ownedTables({ feature, state }: RunningFeature): readonly Table[] {
  return isOwnFeature(feature) ? (feature.tables?.(state).filter(({ plan }) => plan.owner !== undefined) ?? []) : [];
}

/** Returns the owned tables that rules with `perRealm` can read. */
function listedTables({ all }: RunningFeatures): readonly Table[] {
  const names = all.flatMap(({ feature: { name, needs, slots } }) => (slots?.perRealm?.length ? [name, ...needs] : []));
  return all.filter(({ feature }) => names.includes(feature.name)).flatMap(ownedTables);
}

/** Newly owned rows reach their homes one by one, and a realm's lists would lack them meanwhile. */
function unlistable(hub: Shard, before: RunningFeatures, next: RunningFeatures): readonly string[] {
  const known = listedTables(before).map(ownerPath);
  return listedTables(next).flatMap((table) => {
    const isHere = (row: AnyRow): boolean => hub.holds(row[table.plan.owner ?? ''] as number);
    if (known.includes(ownerPath(table)) || Iterator.from(table as Iterable<AnyRow>).every(isHere)) return [];
    return (
      `${table.name} has rows that haven't reached their owners' realms, so rules with perRealm would miss them. ` +
      'Publish .ownedBy first, and perRealm once the rows have moved. Or add another table, and let your rules fill it'
    );
  });
}

/** Only the hub can release the goods of a removed feature. So it must have the whole record by then. */
function lostRecords({ isHub, state, layout }: Shard, before: RunningFeatures, next: RunningFeatures): string[] {
  const sweep = state.sweep.get();
  const isSweeping = sweep.isOfAll || sweep.layout !== layout;
  const carries = ({ feature }: RunningFeature): boolean =>
    feature.goods !== undefined && feature.slots?.take !== undefined;
  return before.all.filter(carries).flatMap(({ feature: { name, goods }, state: own }) => {
    if (next.all.some((each) => each.feature.name === name && carries(each))) return [];
    const record = goods?.rowsOf(own);
    if (isHub && record?.plan.isInSlots === true)
      return `"${name}" records held goods in all shards, so it must keep its holdings while it has owned tables`;
    if (isHub ? !isSweeping : record?.size === 0) return [];
    return `other shards may still record goods that "${name}" holds. Keep its parts for now, and publish again later`;
  });
}

function ownerPath({ name, plan }: Table): string {
  return `${name}.${plan.owner}`;
}

function crowded(table: Table): readonly string[] {
  const { owner = '' } = table.plan;
  const counts = new Map<unknown, number>();
  for (const { [owner]: player } of keysOf(table.plan).length > 1 ? (table as Iterable<AnyRow>) : []) {
    const count = (counts.get(player) ?? 0) + 1;
    counts.set(player, count);
    if (count > OWNED_ROWS_MAX)
      return [
        `player ${String(player)} has over ${OWNED_ROWS_MAX} rows in ${table.name}: delete some before you add .ownedBy`,
      ];
  }
  return [];
}

function stranded(table: Table, former: RunningFeature, successor: RunningFeature | undefined): readonly string[] {
  const { name, plan } = table;
  const says = (why: string): readonly string[] => [`${name} has rows in all shards, so ${why}`];
  const removal = `To delete the rows, first publish \`${name.split('.')[1]}: removed\``;
  if (successor === undefined) return says(`its feature can't be removed or renamed. ${removal}`);
  const pair = match(successor, former).pairs.find(({ source }) => source === table);
  if (pair === undefined) return successor.feature.removed?.includes(name) ? [] : says(`it must stay. ${removal}`);
  if (pair.columns.find((column) => column.name === pair.table.plan.owner)?.source !== plan.owner)
    return says(`it must keep .ownedBy('${plan.owner}'). Add another table, and let your rules fill it`);
  // A row under way finds its table by name.
  if (pair.table.name !== name && successor.feature.slots?.owned.includes(name))
    return says('no other table can take its name at once. Publish the rename first');
  return columnFaults(plan, pair.table.plan, pair.columns);
}
