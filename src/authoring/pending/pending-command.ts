// Runs a player's regional command so that a later refusal can take its rows back.
//
// `logged-calls.ts` runs such commands through it, in worlds with orders or requests.
// 1. If the command waits for the economy, its changes are kept until the outcome.
// 2. A command that would build on such a change is undone, and runs again later. It builds on each change that it
//    overwrites, and on its own player's changes that it reads.
import { type Decision, rejected } from '../../base/errors.ts';
import { PENDING_ROWS, UNDER_WAY } from '../../wire/zones/zones.ts';
import type { CommandContext } from '../../world/core/feature.ts';
import { nestedContextOf } from '../../world/core/nested-context.ts';
import { isRevised } from '../../world/core/revision.ts';
import { type RuleOptions, runRule } from '../core/entry.ts';
import type { FeatureState } from '../core/feature-state.ts';
import { zonedRulesOf } from '../zones/zoned-rules.ts';
import { mustWait, type Use, useOfBag } from './changes.ts';
import { lockersIn, PendingRule } from './pending-rule.ts';
import { UnsettledReads } from './unsettled-reads.ts';

/** The decision of a command that has changed nothing, because it must wait for the outcome of another. */
export const WAITS_FOR_ROWS: Decision<never> = rejected(UNDER_WAY, PENDING_ROWS);

export type RunCommand = (state: FeatureState, context: CommandContext, work: Work) => Decision<unknown>;
type Work = (context: object) => unknown;

/** With `keepsRows`, the command's changes stay after a refusal. It still waits for the rows of other commands. */
export function pendingCommand(options: RuleOptions, keepsRows: boolean): RunCommand {
  return (state, context, work) => {
    if (!isRevised(context.here, 'rows-taken-back')) return runRule(state, context, options, work);
    const lockers = lockersIn(context);
    const takeBack = lockers.length === 0 ? undefined : nestedContextOf(context).mark();
    const command = new PendingRule(state, context, keepsRows);
    const unsettled = lockers.flatMap((each) => each.changesOf(context.player));
    const reads = unsettled.length === 0 ? undefined : new UnsettledReads(unsettled);
    const decision = reads?.during(() => command.run(options, work)) ?? command.run(options, work);
    if (decision.kind !== 'done' || (takeBack === undefined && command.outstanding === undefined)) return decision;
    const writes = command.changed();
    const uses = [...writes.flatMap((write) => write.uses), ...(state.call.orders?.bags() ?? []).map(useOfBag)];
    const isLocked = (use: Use) =>
      lockers.some((each) => each.usesOf(use.subject).some((first) => mustWait(use, first)));
    if (uses.some(isLocked) || reads?.mustWait(uses) === true) {
      takeBack?.();
      return WAITS_FOR_ROWS;
    }
    command.keep(options.at, writes);
    return decision;
  };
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
