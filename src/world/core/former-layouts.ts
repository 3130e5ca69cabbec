// Finds the code for a feature that an older release has removed from its log.
//
// Such a feature keeps its saved bytes and their version. Its kept code may plan other tables today, and so have another
// version. `host/core/kept-code.ts` then needs the same code with the tables of that time.
import type { FeatureVersion } from './feature-versions.ts';
import type { Feature } from './feature.ts';

export interface HasFormerLayout {
  /** Returns the feature with the tables that an older release has planned. It reads and saves them, and runs no rule. */
  '~formerLayout'?(): Feature;
}

/** Returns the feature among one file's that reads the bytes of this version, if there is one. */
export function featureThatReads(
  features: readonly (Feature & HasFormerLayout)[],
  { name, version }: Pick<FeatureVersion, 'name' | 'version'>,
): Feature | undefined {
  const named = features.find((each) => each.name === name);
  const found = named?.version === version ? named : named?.['~formerLayout']?.();
  return found?.version === version ? found : undefined;
}
