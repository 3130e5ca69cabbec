// Lets a system feature read a feature that its log may lack. `needs` can't do that, because it makes a feature
// mandatory.
//
// `group-machine.ts` attaches the log's features to the surroundings of commands and queries. They are the features in
// force at the current entry, so every copy and every replay sees the same.
import type { Surroundings } from './feature.ts';
import type { RunningFeature } from './running-features.ts';

/** A symbol keeps the features out of the type that studios see. */
const FEATURES: unique symbol = Symbol('parts');

interface WithFeatures {
  readonly [FEATURES]?: () => readonly RunningFeature[];
}

/** `parts` is a function, because a restore or a change of rules replaces the running features. */
export function withRunningFeatures(
  here: Surroundings,
  parts: () => readonly RunningFeature[],
): Surroundings & WithFeatures {
  return { ...here, [FEATURES]: parts };
}

/** Returns the features of the log that runs a call, with their states. Callers must not change these states. */
export function runningFeaturesOf({
  here,
}: {
  readonly here?: Surroundings & WithFeatures;
}): readonly RunningFeature[] {
  return here?.[FEATURES]?.() ?? [];
}
