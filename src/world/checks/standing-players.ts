// Says whether simulated players must stand in a region, and where.
//
// `sim`, `chaos` and the rehearsal of `publish` use it. A regional feature with `joined` refuses players who stand
// nowhere, so a test without them would show nothing of its rules.
import { normalLon } from '../../base/earth.ts';
import type { Place } from '../../wire/calls.ts';
import { REGION_VISITS } from '../../wire/region-visits.ts';
import type { Feature } from '../feature.ts';
import type { Meridians } from '../space/region-map.ts';

/** One degree, which is far out of sight of the region's edge. */
const INSIDE = 10_000_000;

/** Returns whether a world's regions track which players stand in them. */
export function tracksPlayers(features: readonly Feature[]): boolean {
  return features.some(({ name }) => name === REGION_VISITS);
}

export function placeInside({ westLon }: Meridians): Place {
  return { lat: 0, lon: normalLon(westLon + INSIDE) };
}
