// Maps that aren't the Earth: flat ground around the place where the equator meets the first meridian.
//
// Games with a map of their own place things in metres. A map that is 100 km wide is true to 2 cm within sight.
import { type LatLon, MM_PER_UNIT } from './earth.ts';

/**
 * Converts metres east and north of the centre of a flat map to `{ lat, lon }`. Use it if your game has its own map.
 */
export function flat(east: number, north: number): LatLon {
  return { lat: unitsOf(north), lon: unitsOf(east) };
}

/** Converts `{ lat, lon }` to metres east and north of the centre of a flat map. It's the inverse of `flat`. */
export function metresOf({ lat, lon }: LatLon): { readonly east: number; readonly north: number } {
  return { east: (lon * MM_PER_UNIT) / 1_000, north: (lat * MM_PER_UNIT) / 1_000 };
}

function unitsOf(metres: number): number {
  // Plus zero, since rounding makes a negative zero, which is another value to some.
  return Math.round((metres * 1_000) / MM_PER_UNIT) + 0;
}
