// Says whether simulated players must stand in a region, and where.
//
// `sim`, `chaos` and the rehearsal of `publish` use it. A regional feature with `joined` refuses players who stand
// nowhere, so a test without them would show nothing of its rules.
import type { Place } from '../../wire/calls/calls.ts';
import { REGION_VISITS } from '../../wire/accounts/region-visits.ts';
import type { Feature } from '../core/feature.ts';
import { type Meridians, within } from '../space/region-map.ts';

/** Real regions let players enter only on land. Each region of the default topology has one of these places. */
const ON_LAND: readonly Place[] = [
  { lat: 400_000_000, lon: -1_050_000_000 },
  { lat: 400_000_000, lon: -830_000_000 },
  { lat: 500_000_000, lon: 90_000_000 },
  { lat: 480_000_000, lon: 1_070_000_000 },
];

/** Returns whether a world's regions track which players stand in them. */
export function tracksPlayers(features: readonly Feature[]): boolean {
  return features.some(({ name }) => name === REGION_VISITS);
}

/** Returns a place in the region. In another topology it may be at sea, which only simulated regions allow. */
export function placeInside(region: Meridians): Place {
  return ON_LAND.find(({ lon }) => within(region, lon)) ?? { lat: 0, lon: region.westLon };
}
