// Says which features a world has: the system's, the stock features that come with its file, and the studio's.
//
// Everything that starts, changes or simulates a world asks `worldFeatures`.
import { invariant } from '../base/errors.ts';
import { listedWilds } from '../demo/wilds.ts';
import { characters } from '../system/characters.ts';
import { emails } from '../system/emails.ts';
import { defaultFeatureNames } from '../system/frozen/released-features.ts';
import { systemFeatures } from '../system/system-features.ts';
import { isConvergent } from '../world/convergent/feature.ts';
import type { Feature } from '../world/core/feature.ts';
import { asOwn } from '../world/core/stock-mark.ts';
import { isSetup, type ListedFeature, mailerOf, setupOf } from '../world/core/world-setup.ts';
import { catalogueVersions, withCatalogue } from './catalogue-versions.ts';
import * as stock from './stock.ts';

/** Every stock feature without options that a world can list. One with options joins the studio's features. */
export const listableFeatures: readonly ListedFeature[] = Object.values(stock).filter(
  (each) => typeof each !== 'function',
);

const byName: ReadonlyMap<string, Feature> = new Map(
  [...systemFeatures, ...listableFeatures.flatMap(({ features }) => features)].map((each) => [each.name, each]),
);

/**
 * Lists the features of a world without a file, and of former code without options. This list never grows.
 *
 * @example
 * const faults = validateTopology(topology, stockFeatures);
 */
export const stockFeatures: readonly Feature[] = defaultFeatureNames.map((name) => {
  const feature = byName.get(name);
  invariant(feature !== undefined, `the released feature "${name}" still exists`);
  return feature;
});

/** These features run in logs. The others run in the CRDT store, on each of its replicas. */
export const logBackedFeatures: readonly Feature[] = stockFeatures.filter((feature) => !isConvergent(feature));

/** Each feature comes after the features that it needs. */
const allFeatures: readonly Feature[] = [...new Set([...stockFeatures, ...byName.values()])];

/** Returns the system or stock feature of this name, whether a world has it or not. */
export function findFeature(name: string): Feature | undefined {
  return ([characters, emails] as Feature[]).find((each) => each.name === name) ?? byName.get(name);
}

/** A world that lists one of these features gets this version. */
const listedVersions: readonly Feature[] = [listedWilds as Feature];

/** A log may name either version of these features, whichever the world has today. */
const otherVersions: readonly Feature[] = [...catalogueVersions, ...listedVersions].flatMap((each) => [
  each,
  byName.get(each.name) ?? each,
]);

/** Returns a version of a stock feature that a catalogue or a list brings or replaces. */
export function findOtherVersion(name: string, version: number): Feature | undefined {
  return otherVersions.find((each) => each.name === name && each.version === version);
}

/** Returns all features of a world whose file exports `own`. The studio's features come last. */
export function worldFeatures(own: readonly Feature[]): readonly Feature[] {
  const setup = setupOf(own);
  if (setup === undefined) return [...defaultsBeside(own.map(({ name }) => name)), ...own.map(asOwn)];
  const unlisted = listableFeatures.filter(({ name }) => !setup.stock.includes(name));
  const chosen = [
    ...(setup.characters === undefined ? [] : [characters as Feature]),
    ...(mailerOf(own) === undefined ? [] : [emails as Feature]),
  ];
  const studios = own.map((each) => (isSetup(each) ? { ...each, unlisted, otherVersions } : asOwn(each)));
  return [...withCatalogue(allBut(unlisted), setup.catalogue), ...chosen, ...studios];
}

/** Returns the names that must be stock features for this one to work: its own, and those it depends on. */
export function requiredStockNames({
  name,
  needs,
  sendsTo = [],
}: Pick<Feature, 'name' | 'needs' | 'sendsTo'>): readonly string[] {
  return [name, ...sendsTo, ...needs];
}

/** A studio's feature replaces the stock feature of the same name, and all stock features that depend on that one. */
export function defaultsBeside(ownNames: readonly string[]): readonly Feature[] {
  const out = new Set(ownNames);
  // In released worlds, this feature needed the stock `mail`.
  if (out.has('mail')) out.add('idle-holdings');
  return stockFeatures.filter((feature) => {
    if (requiredStockNames(feature).some((name) => out.has(name))) out.add(feature.name);
    return !out.has(feature.name);
  });
}

function allBut(unlisted: readonly ListedFeature[]): readonly Feature[] {
  const out = new Set(unlisted.flatMap(({ features }) => features));
  return allFeatures
    .filter((feature) => !out.has(feature))
    .map((feature) => listedVersions.find(({ name }) => name === feature.name) ?? feature);
}
