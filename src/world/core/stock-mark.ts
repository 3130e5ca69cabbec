// Tells BlueMarble's own features from a studio's.
//
// The log trusts stock features more: it checks less of what they return, and no code digest names them.
import type { Feature } from './feature.ts';
import type { StockTraits } from '../hooks/stock-traits.ts';

const NO_TRAITS: StockTraits = {};

/** Returns true for a studio's feature. A renamed copy of a stock feature is the studio's too. */
export function isOwnFeature({ name, stockName }: Pick<Feature, 'name' | 'stockName'>): boolean {
  return stockName !== name;
}

/** Returns what a stock feature declares. A studio's feature declares nothing, even if it's a copy of a stock one. */
export function traitsOf(feature: Pick<Feature, 'name' | 'stockName' | 'stockTraits'>): StockTraits {
  return (isOwnFeature(feature) ? undefined : feature.stockTraits) ?? NO_TRAITS;
}

/** Returns the feature as a studio's, even if the studio copied it from a stock feature. */
export function asOwn(feature: Feature): Feature {
  if (isOwnFeature(feature)) return feature;
  // A spread would lose the methods in the feature's prototype.
  return Object.create(feature, { stockName: { value: undefined } }) as Feature;
}

/** Returns true if the list has this stock feature. A studio's feature of that name doesn't count. */
export function includesStock(features: readonly Feature[], name: string): boolean {
  return features.some((feature) => feature.name === name && !isOwnFeature(feature));
}

/** Returns the features that a studio wrote. It leaves out those that `world()` adds to its list, such as `$visits`. */
export function studioFeatures(features: readonly Feature[]): readonly Feature[] {
  return features.filter((feature) => isOwnFeature(feature) && !feature.name.startsWith('$'));
}
