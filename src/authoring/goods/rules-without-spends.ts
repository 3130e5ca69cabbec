// Finds the rules of a feature that may read or take players' goods without bringing them from other shards.
//
// It reads only declarations, and the result only warns an operator. `absent-goods.ts` catches the rules that lack goods.
import type { FeaturePlan } from '../core/plan.ts';

export function rulesWithoutSpends(feature: string, plan: FeaturePlan): readonly string[] {
  return undeclaredRules(feature, plan).flatMap(({ name, canDeclare }) => (canDeclare === true ? name : []));
}

/** Names the rules that can't declare `spends`. */
export function uncheckedRules(feature: string, plan: FeaturePlan): readonly string[] {
  return undeclaredRules(feature, plan).flatMap(({ name, canDeclare }) => (canDeclare === true ? [] : name));
}

interface NamedRule {
  readonly name: string;
  /** Whether this kind of rule has the option `spends`. */
  readonly canDeclare?: boolean;
}

function undeclaredRules(feature: string, plan: FeaturePlan): readonly NamedRule[] {
  const calls = Object.entries({ ...plan.commands, ...plan.requests }).filter(([, { spends }]) => spends === undefined);
  const handlers = plan.taken.filter(({ spends }) => spends === undefined);
  return [
    ...calls.map(([call]) => ({ name: `${feature}.${call}`, canDeclare: true })),
    ...Object.keys(plan.queries).map((call) => ({ name: `the query ${feature}.${call}` })),
    ...plan.due.map(({ at }) => ({ name: `${feature} at ${at}` })),
    ...handlers.map(({ event }) => ({ name: `${feature} on ${event}`, canDeclare: true })),
    ...plan.joined.map(() => ({ name: `${feature} joined` })),
    ...plan.left.map(() => ({ name: `${feature} left` })),
    ...(plan.changed ?? []).map(({ part }) => ({ name: `${feature} changed ${part}` })),
  ];
}
