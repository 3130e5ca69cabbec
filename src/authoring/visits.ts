// What a feature does when players come and go: the commands by which its log has it hear of them.
//
// `logged-feature.ts` adds them, `world.ts` the feature of the log that decides them (`authoring/visits-feature.ts`).
import { done } from '../base/errors.ts';
import { nothing } from '../wire/schema.ts';
import { JOINED, LEFT, visitor } from '../wire/visit-calls.ts';
import { type Command, command, type CommandContext } from '../world/feature.ts';
import { runRule, type RuleOptions } from './entry.ts';
import type { FeatureState } from './feature-state.ts';
import type { FeaturePlan, Run } from './plan.ts';

export function hearsOfPlayers({ joined, left }: Pick<FeaturePlan, 'joined' | 'left'>): boolean {
  return joined.length + left.length > 0;
}

/** `optionsOf` has the options of a rule by its name. */
export function hearing(
  { joined, left }: FeaturePlan,
  optionsOf: (at: string) => RuleOptions,
): Readonly<Record<string, Command<FeatureState>>> {
  return {
    ...(joined.length === 0 ? {} : { [JOINED]: heard(joined, optionsOf('joined')) }),
    ...(left.length === 0 ? {} : { [LEFT]: heard(left, optionsOf('left')) }),
  };
}

function heard(runs: readonly Run[], options: RuleOptions): Command<FeatureState> {
  const apply = (state: FeatureState, { player }: { readonly player: number }, context: CommandContext) => {
    for (const run of runs) runRule(state, { ...context, player }, options, (given) => run(given));
    return done(null);
  };
  return command('service', { args: visitor, value: nothing, refusals: [] }, apply);
}
