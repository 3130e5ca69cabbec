// Describes a stock feature so that a world can list it. `stock.ts` calls it once for each feature.
import { isSystemName } from '../system/system-features.ts';
import type { Feature } from '../world/core/feature.ts';
import type { ListedFeature } from '../world/core/world-setup.ts';

/**
 * `features` holds the feature and its internal helpers. `partners` names further features that a world must list.
 * They aren't in `sendsTo`, because a world without options has always been allowed to replace one partner alone.
 */
export function listed<Name extends string>(
  name: Name,
  features: readonly Feature[],
  partners: readonly string[] = [],
): ListedFeature<Name> {
  const used = new Set([...features.flatMap(({ needs, sendsTo = [] }) => [...needs, ...sendsTo]), ...partners]);
  const needs = [...used].filter((need) => !isSystemName(need) && !features.some((each) => each.name === need));
  return { kind: 'stock', name, needs, features };
}
