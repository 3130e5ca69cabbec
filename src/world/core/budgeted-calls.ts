// Runs the commands and the `after` of a hand-written feature within a budget of steps.
//
// `entry-work.ts` calls it for every feature.
import type { Decision } from '../../base/errors.ts';
import { withinBudget } from '../../base/step-budget.ts';
import { isOwnFeature } from './stock-mark.ts';
import type { Command, CommandContext, Feature } from './feature.ts';
import type { LocatedCall } from './rollback-scope.ts';
import type { RunningFeature } from './running-features.ts';

/** Features with tables give each rule its budget themselves. A studio's other features get one here. */
export function needsBudget(feature: Feature): boolean {
  return feature.tables === undefined && isOwnFeature(feature);
}

export function finish({ feature, state }: RunningFeature, context: CommandContext): void {
  if (needsBudget(feature)) withinBudget(`${feature.name}.after`, () => feature.after?.(state, context));
  else feature.after?.(state, context);
}

export function applyCall(
  { part, call }: LocatedCall<Command>,
  name: string,
  args: unknown,
  context: CommandContext,
): Decision<unknown> {
  if (!needsBudget(part.feature)) return call.apply(part.state, args, context);
  return withinBudget(name, call.apply.bind(call, part.state, args, context));
}
