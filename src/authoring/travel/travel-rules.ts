// Turns a feature's `.departing` and `.travelled` rules into the hooks that the economy's hub calls.
//
// `logged-feature.ts` adds them. `travel-feature.ts` calls the first, and `world/homes/realm-moves.ts` the second.
// Invariant: such a feature needs `holdings`. So it shares a log and a rollback scope with the move.
import { done, InvalidInputError } from '../../base/errors.ts';
import { TRAVELLED, travellerSchema } from '../../wire/accounts/travel.ts';
import { shape } from '../../wire/calls/call-shape.ts';
import { nothing } from '../../wire/schema.ts';
import { command, type CommandContext, type Feature } from '../../world/core/feature.ts';
import { isErased } from '../../world/core/player-status.ts';
import { type Described, optionsOf } from '../core/described.ts';
import { runRule } from '../core/entry.ts';
import type { FeatureState } from '../core/feature-state.ts';
import type { FeaturePlan } from '../core/plan.ts';

/** Names the realm that a player leaves, and the one that they go to. */
export interface Trip {
  readonly from: string;
  readonly to: string;
}

/** A feature with `.departing` rules has this method. It returns the reason of the first rule that rejects. */
export interface GuardsTravel<State = unknown> {
  '~departing'?(state: State, trip: Trip, context: CommandContext): string | undefined;
}

export function hasTravelRules({ departing, travelled }: FeaturePlan): boolean {
  return (departing ?? travelled) !== undefined;
}

/** Node runs world files without checking their types. Throws `InvalidInputError`. */
export function refuseTravelRules(name: string, plan: FeaturePlan): void {
  for (const method of ['departing', 'travelled'] as const) {
    const rules = plan[method];
    if (rules === undefined) continue;
    const wrong = (rest: string): Error => new InvalidInputError(`"${name}" has .${method}(), which ${rest}`);
    if (plan.guarantee !== 'linearizable') throw wrong('runs in the economy: move it to a linearizable feature');
    if (rules.some((rule) => typeof rule !== 'function')) throw wrong(`needs a rule: write .${method}((context) => …)`);
  }
}

export function departingHook(o: Described): GuardsTravel<FeatureState> {
  const { departing: rules } = o.plan;
  if (rules === undefined) return {};
  const options = { ...optionsOf(o, `${o.name} departing`), hasCaller: true };
  return {
    '~departing'(state, trip, context) {
      for (const rule of rules) {
        const decision = runRule(state, context, options, (given) => rule(given, { ...trip }));
        if (decision.kind === 'rejected') return decision.reason;
        // An author who returns `false` or a reason means to forbid the travel, so it must not go through.
        if ((decision.value ?? undefined) !== undefined)
          throw new InvalidInputError(
            `${options.at} returned a value: return reject(…) to forbid a travel, or nothing`,
          );
      }
      return undefined;
    },
  };
}

export function travelledCommands(o: Described): Feature<FeatureState>['commands'] {
  const { travelled: rules } = o.plan;
  if (rules === undefined) return {};
  const options = optionsOf(o, `${o.name} travelled`);
  return {
    [TRAVELLED]: command('service', shape(travellerSchema, nothing, []), (state: FeatureState, moved, context) => {
      const { player, from, to } = moved;
      // A merge moves their goods too, and a rule would write new rows about them. A deleted character may return.
      if (isErased(context.here, player)) return done(null);
      for (const rule of rules) runRule(state, { ...context, player }, options, (given) => rule(given, { from, to }));
      return done(null);
    }),
  };
}
