// Gathers the nodes' refused orders and risky rules for `status`.
//
// `view.ts` and `screen.ts` call it. It's pure.
import type { RefusedOrders } from '../../wire/status/order-counts.ts';
import type { NodeStatus } from '../../wire/status/status.ts';
import type { WorldView } from '../../wire/status/world-view.ts';
import { describeUnhandled } from '../../world/findings/order-alerts.ts';

type Fields = 'refusedOrders' | 'riskyRules';

/** Each copy of a log counts the same refusals, so a log gets the highest count of any node. */
export function ordersView(statuses: readonly Pick<NodeStatus, Fields>[]): Pick<WorldView, Fields> {
  if (statuses.every(({ refusedOrders }) => refusedOrders === undefined)) return {};
  const all = statuses.flatMap(({ refusedOrders = [] }) => refusedOrders).toSorted((a, b) => a.times - b.times);
  const byLog = new Map(all.map((each) => [`${each.log} ${each.rule} ${each.reason}`, each]));
  const sums = new Map<string, RefusedOrders>();
  for (const { rule, reason, ...more } of byLog.values()) {
    const { times = 0, unhandled = 0 } = sums.get(`${rule} ${reason}`) ?? {};
    sums.set(`${rule} ${reason}`, { rule, reason, times: times + more.times, unhandled: unhandled + more.unhandled });
  }
  return {
    refusedOrders: [...sums.values()].toSorted((a, b) => b.times - a.times),
    riskyRules: [...new Set(statuses.flatMap(({ riskyRules = [] }) => riskyRules))].toSorted(),
  };
}

/** Handled refusals belong to ordinary play, so they share one sentence. */
export function orderSentences({ refusedOrders = [], riskyRules = [] }: Pick<WorldView, Fields>): readonly string[] {
  const handled = refusedOrders.reduce((sum, { times, unhandled }) => sum + times - unhandled, 0);
  return [
    ...refusedOrders.flatMap((each) =>
      each.unhandled > 0 ? `${describeUnhandled(each)} (times: ${each.unhandled})` : [],
    ),
    ...riskyRules,
    ...(handled > 0 ? [`Refused orders that a caller or a rule has handled: ${handled}. --json lists them`] : []),
  ];
}
