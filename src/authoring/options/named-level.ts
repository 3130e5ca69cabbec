// Applies the API level that a world file names: `world({ … }, { apiLevel: 3 })`.
//
// `world.ts` calls it before it builds the features. So a test and a server give the same file the same level.
import {
  API_LEVEL,
  loadingApiLevel,
  NAMED_API_LEVEL,
  needApiLevel,
  NEWEST_API_LEVEL,
  supports,
} from '../../base/api-level.ts';
import { InvalidInputError } from '../../base/errors.ts';
import { standIn } from '../../base/sealing/stand-in.ts';
import type { Feature } from '../../world/core/feature.ts';
import { checkedFeature, withWrappedHooks } from '../../world/findings/checked-feature.ts';
import type { SomeFeature } from '../core/plan.ts';
import { sealedFeature, sealedPlan } from './sealed-features.ts';
import { isSagaFeature, UNIQUE_KEYS } from '../../world/sagas/feature.ts';

interface GivenWorld {
  readonly features: Readonly<Record<string, SomeFeature>>;
  readonly options: unknown;
  /** The features that write their own bytes. */
  readonly others: readonly Feature[];
  /** It's absent if the file names no level. */
  readonly apiLevel?: number;
}

/** Returns the features at the named level, and the other options. Throws `InvalidInputError`. */
export function takeNamedLevel(given: GivenWorld, isDivisible: boolean): GivenWorld {
  if (!Object.hasOwn(Object(given.options), 'apiLevel')) return given;
  const { apiLevel: named, ...others } = given.options as { readonly apiLevel: unknown };
  const apiLevel = readLevel(named);
  needApiLevel(apiLevel, `apiLevel: ${apiLevel}`);
  const isSealed = supports({ apiLevel }, 'sealed-code');
  if (isSealed) standIn?.prepareSealing?.();
  const planOf: typeof sealedPlan = isSealed ? sealedPlan : (_name, plan) => plan;
  // A later check reports entries that aren't features.
  const levelled = Object.entries(given.features).map(([name, feature]) => [
    name,
    feature?.['~plan'] === undefined
      ? feature
      : { ...feature, '~plan': planOf(name, { ...feature['~plan'], apiLevel }) },
  ]);
  const uniform = supports({ apiLevel }, 'uniform-advance') ? given.others.map(withUniformAdvance) : given.others;
  const keyed = supports({ apiLevel }, 'unique-saga-keys') ? uniform.map(withUniqueKeys) : uniform;
  const sealed = isSealed ? keyed.map((each) => sealedFeature(each, apiLevel)) : keyed;
  const isChecked = isDivisible && supports({ apiLevel }, 'findings');
  return {
    apiLevel,
    features: Object.fromEntries(levelled),
    options: Object.keys(others).length === 0 ? undefined : others,
    others: isChecked ? sealed.map((each) => checkedFeature(each, apiLevel)) : sealed,
  };
}

/** Nodes read a world's level from its features. If no logged feature carries it, the first of the list does. */
export function withCarriedLevel(features: readonly Feature[], authoredLevel: number = API_LEVEL): readonly Feature[] {
  if (authoredLevel < NAMED_API_LEVEL || features.some((each) => Object(each).authoredLevel === authoredLevel))
    return features;
  if (features.length === 0)
    throw new InvalidInputError('apiLevel has no effect on an empty world: add a feature, or the option stock');
  // A later check reports entries that aren't features.
  return features.map((each, at) => (at === 0 && each?.name ? withWrappedHooks(each, { authoredLevel }) : each));
}

/** Logs pass only as much as `advance.length` asks for, so `advance(...args)` would get no context and no timer. */
function withUniformAdvance(feature: Feature): Feature {
  const isLogged = feature?.promise === 'linearizable' || feature?.promise === 'regional';
  // A later check refuses an `advance` that is missing or asynchronous.
  if (!isLogged || Object.prototype.toString.call(feature.advance) !== '[object Function]') return feature;
  // oxlint-disable-next-line eslint/max-params -- logs count these parameters
  const advance: Feature['advance'] = (state, nowMs, tell, here, context) =>
    feature.advance(state, nowMs, tell, here, context);
  return withWrappedHooks(feature, { advance });
}

function withUniqueKeys(feature: Feature): Feature {
  return isSagaFeature(Object(feature)) ? withWrappedHooks(feature, UNIQUE_KEYS) : feature;
}

function readLevel(named: unknown): number {
  if (typeof named !== 'number' || !Number.isInteger(named) || named < API_LEVEL) {
    throw new InvalidInputError(
      `apiLevel must be a whole number from ${API_LEVEL}: write apiLevel: ${NEWEST_API_LEVEL}`,
    );
  }
  if (named > NEWEST_API_LEVEL) {
    throw new InvalidInputError(
      `apiLevel ${named} needs a newer BlueMarble: install one, or write apiLevel: ${NEWEST_API_LEVEL}`,
    );
  }
  if (loadingApiLevel() >= API_LEVEL) return named;
  throw new InvalidInputError(
    'this world still has API level 1: run all machines with this release and the previous file, then publish this one',
  );
}
