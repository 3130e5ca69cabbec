// Applies the API level that a world file names: `world({ … }, { apiLevel: 3 })`.
//
// `world.ts` calls it before it builds the features. So a test and a server give the same file the same level.
import { API_LEVEL, loadingApiLevel, NAMED_API_LEVEL, needApiLevel, NEWEST_API_LEVEL } from '../base/api-level.ts';
import { InvalidInputError } from '../base/errors.ts';
import type { SomeFeature } from './plan.ts';

interface GivenWorld {
  readonly features: Readonly<Record<string, SomeFeature>>;
  readonly options: unknown;
}

/** Returns the features at the named level, and the other options. Throws `InvalidInputError`. */
export function takeNamedLevel(given: GivenWorld): GivenWorld {
  if (!Object.hasOwn(Object(given.options), 'apiLevel')) return given;
  const { apiLevel: named, ...others } = given.options as { readonly apiLevel: unknown };
  const apiLevel = readLevel(named);
  needApiLevel(NAMED_API_LEVEL, 'the option apiLevel');
  // A later check reports entries that aren't features.
  const levelled = Object.entries(given.features).map(([name, feature]) => [
    name,
    feature?.['~plan'] === undefined ? feature : { ...feature, '~plan': { ...feature['~plan'], apiLevel } },
  ]);
  return { features: Object.fromEntries(levelled), options: Object.keys(others).length === 0 ? undefined : others };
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
