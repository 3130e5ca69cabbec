// Turns the rule by which `purchases` collects debts into the hook that `debt-collector.ts` calls.
//
// `logged-feature.ts` adds the hook. Other players' gains cost one look into a table, which no guard or watch hears of.
import { noteCall } from '../../base/rule-call.ts';
import type { KeepsDebts } from '../../world/core/debt-collector.ts';
import { type Described, optionsOf } from '../core/described.ts';
import { runRule } from '../core/entry.ts';
import { type FeatureState, tableNamed } from '../core/feature-state.ts';

export function debtHook(o: Described): KeepsDebts<FeatureState> {
  const { debts } = o.plan;
  if (debts === undefined) return {};
  const name = `${o.name}.${debts.table}`;
  const options = optionsOf(o, name);
  return {
    '~collect'(state, gains, context) {
      const table = tableNamed(state, name);
      if (table === undefined || table.unwatchedSize === 0) return;
      for (const [player, own] of Map.groupBy(gains, ({ to }) => to)) {
        if (table.peek('player', player).length === 0) continue;
        noteCall(name, player);
        runRule(state, { ...context(), player }, options, (given) => debts.run(given, own));
      }
    },
  };
}
