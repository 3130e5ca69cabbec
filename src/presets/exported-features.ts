// Turns the list that a world file exports into the features that its world runs.
//
// The host calls it for a file and for kept code, and `simulate` for a test's world. The list may come from `world()`,
// or be written by hand. Either way its rules are sealed, and it gets only the stock features and goods that it names.
import { withGuards } from '../authoring/options/hand-written.ts';
import { isLoadingFormerCode } from '../base/former-code.ts';
import { asFeature, type Feature, type GivenFeature } from '../world/core/feature.ts';
import { SETUP, setupFeature } from '../world/core/world-setup.ts';

const WITHOUT_OPTIONS = setupFeature([], undefined, undefined, { allows: 'offers', guards: [] }) as Feature;

/**
 * Former code without options gets no `$setup`, so it keeps the frozen list of stock features and their welcome.
 * A later check reports entries that aren't features, by their position. So `$setup` comes last.
 */
export function exportedFeatures(
  list: readonly unknown[],
  isFormer: boolean = isLoadingFormerCode(),
): readonly Feature[] {
  const guards = { isDivisible: true, hasShortKeys: isFormer };
  const features = list.map((each) =>
    withGuards((usesGuaranteeField(each) ? asFeature(each) : each) as Feature, guards),
  );
  return isFormer || features.some((each) => each?.name === SETUP) ? features : [...features, WITHOUT_OPTIONS];
}

function usesGuaranteeField(value: unknown): value is GivenFeature {
  return typeof value === 'object' && value !== null && 'guarantee' in value && !('promise' in value);
}
