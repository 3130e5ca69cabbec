// Plugs effects into the core. Rules get a starter, their feature handles the outcomes, and `$effects` runs the tries.
import type { Feature } from '../../world/core/feature.ts';
import { formOfColumns } from '../core/argument-shapes.ts';
import type { PartKind } from '../core/part-kind.ts';
import type { Effect } from './effect.ts';
import { effectsOf, starterOf, withOutcomeHandlers } from './effect-rules.ts';
import { effectsFeature } from './effects-feature.ts';

export const effectKind: PartKind<Effect> = {
  name: 'effect',
  open: (part, name, { feature, call }) => ({ written: starterOf(`${feature.name}.${name}`, part['~effect'], call) }),
  forms: ({ '~effect': { takes, returns } }) => [formOfColumns(takes), formOfColumns(returns)],
  extendPlan: withOutcomeHandlers,
  helpers(features) {
    const effects = effectsOf(features);
    return effects.size === 0 ? [] : [effectsFeature(effects) as Feature];
  },
};
