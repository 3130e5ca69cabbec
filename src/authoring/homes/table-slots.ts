// Tells the guard of a shard which tables a rule uses, and moves a player's owned rows with their slot.
//
// `logged-feature.ts` gives one to each linearizable feature. A table is shared unless its plan names an owner.
import { InvalidInputError } from '../../base/errors.ts';
import { decodeWith, encodeWith, list, object, octets, text } from '../../wire/schema.ts';
import type { SlotGuard, SlotPart } from '../../world/partitions/slot-part.ts';
import { type Fields, keyName, type Plan } from '../../world/tables/plan.ts';
import type { Table } from '../../world/tables/table.ts';
import { TableZoning } from '../../world/partitions/table-zoning.ts';
import type { FeatureState } from '../core/feature-state.ts';

const MANY = Number.MAX_SAFE_INTEGER;
const carriedRows = list(object({ table: text(0, MANY), key: text(0, MANY), bytes: octets(MANY) }), MANY);

/** `plans` describes the author's tables. `removed` names those whose rows a publish has deleted. */
export function tableSlots(
  feature: string,
  plans: readonly Plan<Fields>[],
  removed: readonly string[],
): SlotPart<FeatureState> {
  const owned = plans.flatMap((plan) =>
    plan.owner === undefined ? [] : [{ name: plan.name, plan, home: { kind: 'player', column: plan.owner } as const }],
  );
  const watch = ({ tables }: FeatureState, guard: SlotGuard): void => {
    for (const table of tables) if (plans.some(({ name }) => name === table.name)) watchTable(feature, table, guard);
  };
  if (owned.length + removed.length === 0) return { owned: [], watch };
  const rows = new TableZoning<FeatureState>(owned);
  return {
    owned: owned.map(({ name }) => name),
    watch,
    take(state, player) {
      const taken = state.undoLog.moving(() => rows.take(state, { kind: 'player', player }));
      return taken.length === 0 ? undefined : encodeWith(carriedRows, taken);
    },
    put(state, _player, bytes) {
      for (const row of bytes === undefined ? [] : decodeWith(carriedRows, bytes)) {
        if (removed.includes(row.table)) continue;
        const why = state.undoLog.moving(() => rows.put(state, row));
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
