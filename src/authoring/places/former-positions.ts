// Gives positions to kept code that was written before a feature could declare them.
//
// `world.ts` calls it. Release 0.2.0 searched each command's source for `isNear` and `standsAt`, and so does this.
import { isLoadingFormerCode } from '../../base/former-code.ts';
import type { FeaturePlan, SomeFeature } from '../core/plan.ts';

type Features = Readonly<Record<string, SomeFeature>>;

/** A file that names this `apiLevel` or a higher one has declared its positions. */
const DECLARING_LEVEL = 3;

/** `options` is the second argument of `world()`. A new file keeps its features as they are. */
export function withFormerPositions(features: Features, options: unknown): Features {
  if (!isLoadingFormerCode() || Object(options).apiLevel >= DECLARING_LEVEL) return features;
  const all = Object.entries(features).map(([name, feature]) => {
    // `world()` says later what is wrong with a value that is no feature.
    const plan: FeaturePlan | undefined = feature?.['~plan'];
    return [
      name,
      plan !== undefined && mentionsPositions(plan)
        ? { ...feature, '~plan': { ...plan, needsPositions: true } }
        : feature,
    ];
  });
  return Object.fromEntries(all) as Features;
}

function mentionsPositions({ commands, parts }: FeaturePlan): boolean {
  const names = ['isNear', 'standsAt'].filter((name) => !Object.hasOwn(parts, name));
  const words = Object.values(commands).flatMap((run) => String(run.written ?? run).split(/\W+/));
  return words.some((word) => names.includes(word));
}
