// Runs a player's regional command so that a later refusal can take it back.
//
// `logged-calls.ts` runs such commands through it, in worlds with orders or requests.
// A command that would build on an unpaid change is undone, and its gateway asks again.
import type { Decision } from '../../base/errors.ts';
import type { CommandContext } from '../../world/core/feature.ts';
import { nestedContextOf } from '../../world/core/nested-context.ts';
import { isRevised } from '../../world/core/revision.ts';
import { type RuleOptions, runRule } from '../core/entry.ts';
import type { FeatureState } from '../core/feature-state.ts';
import { zonedRulesOf } from '../zones/zoned-rules.ts';
import { waitingRunOf, WAITS_FOR_ROWS } from '../core/unpaid-waits.ts';
import { PendingRule } from './pending-rule.ts';

export type RunCommand = (state: FeatureState, context: CommandContext, work: Work) => Decision<unknown>;
type Work = (context: object) => unknown;

const FINAL = { isFinal: true } as const;

/** With `keepsRows`, the command's changes stay after a refusal. It still waits for the rows of other commands. */
export function pendingCommand(options: RuleOptions, keepsRows: boolean): RunCommand {
  return (state, context, work) => {
    if (!isRevised(context.here, 'rows-taken-back')) return runRule(state, context, options, work);
    const command = new PendingRule(state, context, keepsRows);
    const decision = command.runOrWait(options, work);
    if (decision.kind === 'done' && command.outstanding !== undefined) command.keep(options.at, command.changed());
    return decision;
  };
}

/** Runs a command of staff or of a service. It waits for unpaid rows too, but no refusal takes it back. */
export function runForStaff(
  state: FeatureState,
  context: CommandContext,
  options: RuleOptions,
  work: Work,
): Decision<unknown> {
  return askedAgain(waitingRunOf(state)(context, options, work, FINAL), state, context);
}

/** Lets the entry's own command count as not asked, if it has to wait. Its gateway then asks again. */
export function askedAgain(decision: Decision<unknown>, state: FeatureState, context: CommandContext): typeof decision {
  if (decision !== WAITS_FOR_ROWS) return decision;
  // A zone remembers answers by itself, so its guard must undo the command.
  const guard = zonedRulesOf(state.call)?.follow(context);
  if (guard === undefined) nestedContextOf(context).undo();
  else guard.awaitsMap?.();
  return decision;
}
