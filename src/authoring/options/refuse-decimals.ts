// Refuses a feature that has a `t.decimal` below its API level.
//
// `world.ts` asks for each feature. `t.decimal` itself can't, because it runs before the world file names its level.
import { FIRST_LEVELS, supports } from '../../base/api-level.ts';
import { InvalidInputError } from '../../base/errors.ts';
import { hasDecimals } from '../../wire/decimals.ts';
import { formOf } from '../../wire/schema.ts';
import { shapeOf } from '../core/arguments.ts';
import type { FeaturePlan } from '../core/plan.ts';
import { kindOf } from '../core/part-kind.ts';

/** Throws `InvalidInputError` with a sentence for the author. */
export function refuseDecimals(name: string, plan: FeaturePlan): void {
  if (supports(plan, 'decimals')) return;
  const parts = Object.entries(plan.parts).map(([own, part]) => ({
    own,
    forms: kindOf(plan, part).forms?.(part) ?? [],
  }));
  const calls = [plan.commands, plan.queries, plan.requests ?? {}]
    .flatMap((runs) => Object.entries(runs))
    .map(([own, run]) => {
      const { args, value } = shapeOf(run);
      return { own, forms: [formOf(args), formOf(value)] };
    });
  const found = [...parts, ...calls].find(({ forms }) => forms.some(hasDecimals));
  if (found === undefined) return;
  throw new InvalidInputError(
    `${name}.${found.own} has a t.decimal, which needs a newer API level: write { apiLevel: ${FIRST_LEVELS.decimals} } in world()`,
  );
}
