// Stamps a place with its instance or channel, so that it never leads to the next map on that plot.
//
// `authoring/maps/saved-places.ts` stamps each place that a closing map can't find, and `rule-maps.ts` reads the stamps.
// A stamp is a way that lasts no time, and begins 70,000 years from now. So every row, event, mirror, client and backup
// carries it without a new format, and `placeAt` takes the place for one that stands still.
import type { LatLon } from '../../base/earth.ts';
import { placeAt, type Spot } from '../../wire/spot.ts';
import type { LaidMap } from './laid-map.ts';
import type { PlotRegister } from './plot-register.ts';

// Rows keep stamps for good, so these figures stay as they are.
/** An instance's stamp counts from here. It names the region too, because each realm numbers its own instances. */
const OF_INSTANCE: number = 2 ** 51;
const IDS_PER_REGION: number = 2 ** 33;
/** A channel's stamp counts from here. It names the map's original, which has the same ID in every realm. */
const OF_CHANNEL: number = OF_INSTANCE + 2 ** 50;

export function isStamped(place: Spot | null | undefined): boolean {
  return (place?.way?.since ?? 0) >= OF_INSTANCE;
}

/** Returns the same object if it needs no stamp. A place that is still walking gets none, because that would stop it. */
export function stamped(register: PlotRegister, place: Spot, nowMs: number): Spot {
  if ((place.way?.until ?? 0) > nowMs) return place;
  const stamp = stampOf(register, register.at(place));
  return stamp === undefined ? place : withStamp({ ...place, ...placeAt(place, nowMs) }, stamp);
}

/** Returns whether the place is stamped for a map that no longer lies under it. */
export function isOutdated(register: PlotRegister, place: Spot | null | undefined): boolean {
  return !!place && isStamped(place) && stampOf(register, register.at(place)) !== place.way?.since;
}

/** Returns the same spot of the map's original for the place of a channel, or else `undefined`. It keeps the stamp. */
export function onOriginal(register: PlotRegister, place: Spot): Spot | undefined {
  const stamp = place.way?.since ?? 0;
  const original = stamp >= OF_CHANNEL ? register.open(stamp - OF_CHANNEL) : undefined;
  return original && { ...place, ...original.spotFromPlotOf(place) };
}

function stampOf(register: PlotRegister, map: LaidMap | undefined): number | undefined {
  const { region } = register;
  if (map === undefined || region === undefined) return undefined;
  if (map.isInstance) return OF_INSTANCE + region * IDS_PER_REGION + map.id;
  const original = map.isFurtherChannel ? register.originalOf(map.name) : undefined;
  return original && OF_CHANNEL + original.id;
}

function withStamp(place: LatLon, stamp: number): Spot {
  return { ...place, way: { north: 0, east: 0, since: stamp, until: stamp } };
}
