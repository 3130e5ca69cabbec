// What lies where on the globe: regions, land with its owners, and the nodes on each side of a line. Pure.
import type { ParcelFacts, RegionFacts } from '../wire/page/watch.ts';
import type { LatLon, Point } from './globe/camera.ts';

const UNITS = 1e7;

/** The region's place in the world's list; `undefined` where no region reaches. */
export function regionAt({ lon }: Pick<LatLon, 'lon'>, regions: readonly RegionFacts[]): number | undefined {
  const at = regions.findIndex(({ westLon, eastLon }) => {
    return westLon < eastLon ? lon >= westLon && lon < eastLon : lon >= westLon || lon < eastLon;
  });
  return at < 0 ? undefined : at;
}

/** In units of 1e-7 degree. */
export function parcelAt(place: LatLon, parcels: readonly ParcelFacts[]): ParcelFacts | undefined {
  return parcels.find((parcel) => isWithin(place, parcel));
}

/** The corners in units of 1e-7 degree, in turn. */
export function cornersOf({ lat, lon, corners }: ParcelFacts): readonly LatLon[] {
  return corners.flatMap((north, at) =>
    at % 2 === 0 ? [{ lat: lat + north, lon: lon + (corners[at + 1] ?? 0) }] : [],
  );
}

/** Of a parcel as seen from far. */
export function degreesOf({ lat, lon }: LatLon): LatLon {
  return { lat: lat / UNITS, lon: lon / UNITS };
}

/** Cells are convex: who is within has all edges on the same hand. */
function isWithin(place: LatLon, parcel: ParcelFacts): boolean {
  const corners = cornersOf(parcel);
  const hands = corners.map((corner, at) => {
    const next = corners[(at + 1) % corners.length] ?? corner;
    return (next.lat - corner.lat) * (place.lon - corner.lon) - (next.lon - corner.lon) * (place.lat - corner.lat) >= 0;
  });
  return hands.every((hand) => hand === hands[0]);
}

interface Seen extends Point {
  readonly name: string;
}

/**
 * Whom a line on the globe cuts off: of the nodes that are seen, those on the side where there are fewer. Nobody where all stand on one side: then the line parts nothing.
 */
export function sidesOf(seen: readonly Seen[], from: Point, to: Point): readonly string[] {
  const [x, y] = [to.x - from.x, to.y - from.y];
  const left = seen.filter((at) => x * (at.y - from.y) > y * (at.x - from.x));
  const right = seen.filter((at) => !left.includes(at));
  const smaller = left.length < right.length ? left : right;
  return smaller.map(({ name }) => name);
}
