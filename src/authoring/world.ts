// A world out of its features: the list of `Feature`s that `bluemarble up --world` runs, which still knows its types.
import { InvalidInputError } from '../base/errors.ts';
import type { Offering } from '../wire/offer.ts';
import type { Feature } from '../world/feature.ts';
import { visits } from './visits-feature.ts';
import type { OfferedBy } from './feature.ts';
import { loggedFeature } from './logged-feature.ts';
import { mergingFeature } from './merging-feature.ts';
import { Names } from './names.ts';
import type { SomeFeature } from './plan.ts';
import { hearsOfPlayers } from './visits.ts';

type Features = Readonly<Record<string, SomeFeature>>;

/** The list of features that `world()` returns. Clients and tests take the types of their calls from it. */
export interface World<F extends Features>
  extends ReadonlyArray<Feature>, Offering<{ readonly [Name in keyof F]: OfferedBy<F[Name]> }> {}

/**
 * Builds a world from features, and gives each feature its name. Make the result the default export of your world file.
 * Pass features that write their own bytes, and those from `convergentFeature()` and `sagaFeature()`, as further
 * arguments.
 */
export function world<F extends Features>(features: F, ...others: readonly Feature[]): World<F> {
  const names = new Names(features);
  const all = Object.entries(features).map(([name, feature]) => featureOf(name, feature, { features, names }));
  const hears = Object.values(features).some(({ '~plan': plan }) => hearsOfPlayers(plan));
  return [...(hears ? [visits as Feature] : []), ...all, ...others] as unknown as World<F>;
}

function featureOf(
  name: string,
  feature: SomeFeature,
  o: { readonly features: Features; readonly names: Names },
): Feature {
  const { '~plan': plan, guarantee } = feature;
  refuseNames(name, feature);
  if (guarantee === 'ephemeral') {
    throw new InvalidInputError(`"${name}" is ephemeral, but only positions are so far: make it regional`);
  }
  if (hearsOfPlayers(plan) && guarantee !== 'linearizable')
    throw new InvalidInputError(`"${name}" is ${guarantee}: only a linearizable feature hears of players`);
  const isMerging = guarantee === 'convergent' || guarantee === 'tunable';
  if (isMerging && Object.values(plan.callers).some((caller) => caller !== 'player')) {
    throw new InvalidInputError(
      `"${name}" is ${guarantee}: operators and services call linearizable and regional features only`,
    );
  }
  if (isMerging) return mergingFeature(name, guarantee, plan);
  const takersOf = (event: string): readonly string[] =>
    Object.entries(o.features).flatMap(
      ([
        taker,
        {
          '~plan': { taken },
        },
      ]) => (taken.some((each) => each.event === event && each.from?.parts === plan.parts) ? [taker] : []),
    );
  return loggedFeature({ name, plan, names: o.names, takersOf }) as Feature;
}

/** Clients find features by name beside their own face, and a promise has a `then`. */
const NAMES_TAKEN: readonly string[] = ['session', 'position', 'then'];

/** Clients find calls and pushes of a feature by one name each. */
function refuseNames(feature: string, { parts, '~plan': { commands, queries } }: SomeFeature): void {
  const pushes = Object.entries(parts).flatMap(([name, { kind }]) => (kind === 'push' ? [name] : []));
  const names = [...Object.keys(commands), ...Object.keys(queries), ...pushes];
  if (NAMES_TAKEN.includes(feature)) {
    throw new InvalidInputError(`clients have a "${feature}" of their own: give your feature another name`);
  }
  if (names.includes('then')) throw new InvalidInputError(`await would call ${feature}.then: give it another name`);
  const twice = names.find((name, place) => names.indexOf(name) !== place);
  if (twice === undefined) return;
  throw new InvalidInputError(`players would find two things as ${feature}.${twice}: give one of them another name`);
}
