// Says which features of a region run in its zones, and what keeps the region from having zones.
//
// Commands ask before they split a region. `$zones`, gateways and tables ask which features are zoned.
// Invariant: the answer depends only on the features, so every node and every copy gets the same.
import { REGION_VISITS } from '../../wire/accounts/region-visits.ts';
import type { Feature } from '../core/feature.ts';
import { INDIVISIBLE, isIndivisible } from '../findings/findings.ts';
import { PLOTS } from '../terrain/terrain.ts';
import { traitsOf } from '../core/stock-mark.ts';
import { ORDERS } from '../../wire/economy/orders.ts';

export interface ZonedFeatures {
  /** The features of a zone's log, in the order of the region's: the zoned ones, and those that every log has. */
  readonly features: readonly Feature[];
  /** These features' rows and calls are spread over the region's log and its zones. */
  readonly zoned: readonly Feature[];
  /** Each sentence names something that can't be zoned, and says what to write. */
  readonly faults: readonly string[];
}

/** `names` lists the features of the region's log, in its order. It defaults to all of `features`. */
export function zonedFeatures(features: readonly Feature[], names?: readonly string[]): ZonedFeatures {
  const inLog = names?.flatMap((name) => features.find((each) => each.name === name) ?? []) ?? features;
  const candidates = inLog.filter((each) => each.isEverywhere !== true && traitsOf(each).inZones === undefined);
  const reasons = joinedByNeeds(candidates);
  const zoned = candidates.filter((each) => reasons.has(each));
  return {
    features: inLog.filter(
      (each) => reasons.has(each) || each.isEverywhere === true || traitsOf(each).inZones === 'each',
    ),
    zoned,
    faults: isIndivisible(features) ? [INDIVISIBLE] : zoned.flatMap((each) => faultsOf(each, reasons.get(each))),
  };
}

/** Maps each zoned feature to the one that makes it so, which is the feature itself if it has to do with places. */
function joinedByNeeds(features: readonly Feature[]): ReadonlyMap<Feature, Feature> {
  const reasons = new Map(features.filter(hasPlaces).map((each) => [each, each]));
  // The loop also visits the entries that it adds.
  for (const feature of reasons.keys()) {
    for (const other of features) {
      const isJoined = other.needs.includes(feature.name) || feature.needs.includes(other.name);
      if (isJoined && !reasons.has(other)) reasons.set(other, feature);
    }
  }
  return reasons;
}

function hasPlaces({ name, seesPlaces, shown, looking }: Feature): boolean {
  return (
    seesPlaces === true || shown !== undefined || looking !== undefined || name === REGION_VISITS || name === PLOTS
  );
}

function faultsOf(feature: Feature, reason: Feature | undefined): readonly string[] {
  const faults = feature.zoning?.faults ?? [
    `"${feature.name}" writes its own bytes, so zones can't divide its state: write it with feature() and tables`,
  ];
  if (reason === undefined || reason === feature) return faults;
  return faults.map((fault) => `${fault}. It runs in zones because ${becauseOf(reason)}`);
}

function becauseOf({ name }: Feature): string {
  if (name === ORDERS) return 'it lists the goods';
  if (name === PLOTS) return 'the world has maps';
  if (name === REGION_VISITS) return 'it has .joined, .left or a mirror';
  return name.startsWith('$') ? 'the world has requests or mirrors' : `it shares tables with "${name}"`;
}
