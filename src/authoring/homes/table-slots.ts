// Tells the guard of a shard which tables a rule uses, and moves a player's owned rows with their slot.
//
// `logged-feature.ts` gives one to each linearizable feature. A table is shared unless its plan names an owner.
import { InvalidInputError } from '../../base/errors.ts';
import { decodeWith, encodeWith, list, object, octets, text } from '../../wire/schema.ts';
import type { SlotGuard, SlotPart } from '../../world/partitions/slot-part.ts';
import { keyName } from '../../world/tables/plan.ts';
import type { Table } from '../../world/tables/table.ts';
import { TableZoning } from '../../world/partitions/table-zoning.ts';
import { DueRows } from '../core/due-rows.ts';
import type { Row } from '../core/rows.ts';
import type { FeatureState } from '../core/feature-state.ts';
import { reach } from '../../world/findings/rule-reach.ts';
import type { Described } from '../core/described.ts';
import type { TablePlans } from '../core/table-plans.ts';
import { HELD, putHeld, takeHeld } from './held-slots.ts';
import { perRealmRules } from './per-realm.ts';

const MANY = Number.MAX_SAFE_INTEGER;
export const carriedRows = list(object({ table: text(0, MANY), key: text(0, MANY), bytes: octets(MANY) }), MANY);

/** `removed` names the tables whose rows a publish has deleted. */
export function tableSlots(
  o: Described,
  { authored: plans, recordsInSlots }: TablePlans,
  removed: readonly string[],
): SlotPart<FeatureState> {
  const owned = plans.flatMap((plan) =>
    plan.owner === undefined ? [] : [{ name: plan.name, plan, home: { kind: 'player', column: plan.owner } as const }],
  );
  const watch = ({ tables }: FeatureState, guard: SlotGuard): void => {
    for (const table of tables) if (plans.some(({ name }) => name === table.name)) watchTable(o.name, table, guard);
  };
  const shared = new Set(plans.flatMap(({ name, owner }) => (owner === undefined ? name : [])));
  const watchShared = ({ tables }: FeatureState): void => {
    for (const table of tables)
      if (table.onUse === undefined && shared.has(table.name)) table.onUse = () => reach.realm?.needsHub(table.name);
  };
  const watching = { watch, watchShared, perRealm: perRealmRules(o) };
  if (owned.length + removed.length === 0) return { ...watching, owned: [] };
  const rows = new TableZoning<FeatureState>(owned);
  return {
    ...watching,
    // An offer may expire at home during a pledge, and its goods must then meet the debts.
    needsWholeSlot: o.plan.debts !== undefined,
    owned: [...owned.map(({ name }) => name), ...(recordsInSlots ? [`${o.name}.${HELD}`] : [])],
    take(state, player, isInHub) {
      // Once a feature has no owned table any more, its record returns to the hub and stays there.
      const taken = state.undoLog.moving(() => [
        ...rows.take(state, { kind: 'player', player }),
        ...(recordsInSlots || !isInHub ? takeHeld(state, player) : []),
      ]);
      return taken.length === 0 ? undefined : encodeWith(carriedRows, taken);
    },
    adopt({ tables, due }, player) {
      if (watching.perRealm.length === 0 || !(due instanceof DueRows)) return;
      for (const table of tables as readonly Table<Row>[])
        for (const row of table.plan.owner === undefined ? [] : table.peek(table.plan.owner, player))
          due.wake(table, row);
    },
    put(state, player, bytes) {
      for (const row of bytes === undefined ? [] : decodeWith(carriedRows, bytes)) {
        if (removed.includes(row.table)) continue;
        const why = state.undoLog.moving(() =>
          row.table === HELD ? putHeld(state, player, row) : rows.put(state, row),
        );
        if (why !== undefined) throw new InvalidInputError(why);
      }
    },
  };
}

function watchTable(feature: string, table: Table, guard: SlotGuard): void {
  const { name, plan } = table;
  const key = keyName(plan);
  table.onUse = (index, value) => {
    if (plan.owner === undefined) return guard.shares(feature, name, index === key ? value : undefined);
    return index === plan.owner && guard.touches(value as number, feature);
  };
}
