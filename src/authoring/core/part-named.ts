// Finds a running feature by a name that an earlier entry has stored.
import type { EventContext } from '../../world/core/feature.ts';
import { runningFeaturesOf } from '../../world/core/log-features.ts';
import type { RunningFeature } from '../../world/core/running-features.ts';

/** A publish may have renamed or removed the feature since. */
export function partNamed(feature: string, context: Pick<EventContext, 'here'>): RunningFeature | undefined {
  const parts = runningFeaturesOf(context);
  return parts.find((part) => part.feature.name === feature) ?? parts.find((part) => part.feature.formerly === feature);
}
