// Applies the option `divisible` of `world()`: the studio's features get findings, or the mark that forbids dividing.
//
// `world.ts` calls it before it builds the features.
import { InvalidInputError } from '../../base/errors.ts';
import type { Feature } from '../../world/core/feature.ts';
import { extended } from '../../world/findings/checked-feature.ts';
import { Findings } from '../../world/findings/findings.ts';
import type { SomeFeature } from '../core/plan.ts';

type Features = Readonly<Record<string, SomeFeature>>;

/** Returns the option's value, and the other options. Throws `InvalidInputError`. */
export function takeDivisible(options: unknown): { readonly isDivisible: boolean; readonly options: unknown } {
  if (!Object.hasOwn(Object(options), 'divisible')) return { isDivisible: true, options };
  const { divisible, ...others } = options as { readonly divisible: unknown };
  if (typeof divisible !== 'boolean')
    throw new InvalidInputError('divisible must be true or false: write divisible: false, or leave it out');
  return { isDivisible: divisible, options: Object.keys(others).length === 0 ? undefined : others };
}

/** A later check reports entries that aren't features. */
export function withFindings(features: Features): Features {
  const counting = Object.entries(features).map(([name, feature]) => {
    const plan = feature?.['~plan'];
    return [name, plan ? { ...feature, '~plan': { ...plan, findings: new Findings() } } : feature];
  });
  return Object.fromEntries(counting) as Features;
}

export function asIndivisible(feature: Feature): Feature {
  return typeof feature === 'object' && feature !== null ? extended(feature, { '~findings': 'off' }) : feature;
}
