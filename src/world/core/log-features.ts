// Lets a system feature read a feature that its log may lack. `needs` can't do that, because it makes a feature
// mandatory.
//
// `feature-machine.ts` attaches the log's features to the surroundings of commands and queries. They are the features
// in force at the current entry, so every copy and every replay sees the same.
import type { Surroundings } from './feature.ts';
import type { RunningFeature } from './running-features.ts';
import { type Served, SERVICES } from './engine-services.ts';

export interface FeaturesService {
  /** It's a function, because a restore or a change of rules replaces the running features. */
  readonly features: () => readonly RunningFeature[];
}

/** Returns the features of the log that runs a call, with their states. Callers must not change these states. */
export function runningFeaturesOf({
  here,
}: {
  readonly here?: Surroundings & Served<FeaturesService>;
}): readonly RunningFeature[] {
  return here?.[SERVICES]?.features?.() ?? [];
}
