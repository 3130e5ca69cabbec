// Gives a hand-written feature the guards and checks that rules of `feature()` have.
//
// `world()` calls it for its further arguments, and `presets/exported-features.ts` for a plain list. A later check reports
// whatever is malformed, so that passes unchanged.
import type { Feature } from '../../world/core/feature.ts';
import { SETUP } from '../../world/core/world-setup.ts';
import { checkedFeature, withWrappedHooks } from '../../world/findings/checked-feature.ts';
import { isSagaFeature, UNIQUE_KEYS } from '../../world/sagas/feature.ts';
import { sealedFeature } from './sealed-features.ts';

const guarded = new WeakSet<Feature>();

interface Guards {
  /** Only a divisible world has findings. */
  readonly isDivisible: boolean;
  /** See `former-level.ts`. */
  readonly hasShortKeys: boolean;
}

/** Returns the feature itself if it has its guards already. */
export function withGuards(feature: Feature, { isDivisible, hasShortKeys }: Guards): Feature {
  if (guarded.has(feature) || feature?.name === SETUP) return feature;
  const uniform = withUniformAdvance(feature);
  const sealed = sealedFeature(hasShortKeys ? uniform : withUniqueKeys(uniform));
  return markGuarded(isDivisible ? checkedFeature(sealed) : sealed);
}

/** Notes that the feature needs no further guards, and returns it. */
export function markGuarded(feature: Feature): Feature {
  if (typeof feature === 'object' && feature !== null) guarded.add(feature);
  return feature;
}

/** Logs pass only as much as `advance.length` asks for, so `advance(...args)` would get no context and no timer. */
function withUniformAdvance(feature: Feature): Feature {
  const isLogged = feature?.promise === 'linearizable' || feature?.promise === 'regional';
  if (!isLogged || Object.prototype.toString.call(feature.advance) !== '[object Function]') return feature;
  // oxlint-disable-next-line eslint/max-params -- logs count these parameters
  const advance: Feature['advance'] = (state, nowMs, tell, here, context) =>
    feature.advance(state, nowMs, tell, here, context);
  return withWrappedHooks(feature, { advance });
}

function withUniqueKeys(feature: Feature): Feature {
  return isSagaFeature(Object(feature)) ? withWrappedHooks(feature, UNIQUE_KEYS) : feature;
}
