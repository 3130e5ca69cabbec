// Works out where a zone's tiles lie on the page, and from where the camera sees them all. Pure.
//
// `zone-layer.ts` draws the shapes over the globe.
import { tileAround, tileName, type ZoneTile } from '../base/zone-tiles.ts';
import { type Camera, type LatLon, normal, type Point } from './globe/camera.ts';

const UNITS = 1e7;
const RAD: number = Math.PI / 180;
/** A tile that is lower than this many pixels isn't drawn. */
const PIXELS_MIN = 2;
/** A tile that is lower has no room for a name. */
const NAMED_PIXELS_MIN = 24;
/** The edges of larger tiles are visibly curved, so they're drawn in pieces. */
const STRAIGHT_SHIFT_MAX = 19;
const PIECES_MAX = 16;
/** An area is a tile of about 750 km. */
const AREA_SHIFT = 26;

export interface ZoneShape {
  /** An SVG path. It's empty if no tile is in view, or large enough. */
  readonly path: string;
  /** The middle of the largest tile in view, if a name fits there. */
  readonly nameAt: Point | undefined;
}

/** `tiles` must be sorted largest first. */
export function shapeOf(tiles: readonly ZoneTile[], camera: Camera): ZoneShape {
  const pixelsOf = ({ shift }: ZoneTile): number => (2 ** shift / UNITS) * RAD * camera.radius;
  const isWithin = ({ x, y }: Point, margin: number): boolean =>
    Math.abs(x - camera.x) < camera.x + margin && Math.abs(y - camera.y) < camera.y + margin;
  let path = '';
  let nameAt: Point | undefined;
  for (const tile of tiles) {
    const pixels = pixelsOf(tile);
    if (pixels < PIXELS_MIN) break;
    const middle = camera.project(placeIn(tile, 0.5, 0.5));
    if (middle === undefined || !isWithin(middle, pixels)) continue;
    const points = outlineOf(tile).flatMap((place) => camera.project(place) ?? []);
    if (points.length > 0) path += `M${points.map(({ x, y }) => `${x.toFixed(1)} ${y.toFixed(1)}`).join('L')}Z`;
    if (pixels >= NAMED_PIXELS_MIN && isWithin(middle, 0)) nameAt ??= middle;
  }
  return { path, nameAt };
}

/** Groups tiles that lie near each other. A zone may have several cities, which no close view shows at once. */
export function areasOf(tiles: readonly ZoneTile[]): readonly (readonly ZoneTile[])[] {
  return [...Map.groupBy(tiles, (tile) => tileName(tileAround(tile, Math.max(tile.shift, AREA_SHIFT)))).values()];
}

/** Returns the middle of these tiles, and how many degrees of the Earth's surface they span. */
export function extentOf(tiles: readonly ZoneTile[]): (LatLon & { readonly degrees: number }) | undefined {
  const corners = tiles.flatMap((tile) => [placeIn(tile, 0, 0), placeIn(tile, 1, 1)]);
  const [first] = corners;
  if (first === undefined) return undefined;
  const lats = corners.map(({ lat }) => lat);
  // Counted from the first corner, a zone may lie across the antimeridian.
  const lons = corners.map(({ lon }) => normal(lon - first.lon));
  const [south, north, west, east] = [Math.min(...lats), Math.max(...lats), Math.min(...lons), Math.max(...lons)];
  const lat = (south + north) / 2;
  const degrees = Math.max(north - south, (east - west) * Math.cos(lat * RAD));
  return { lat, lon: normal(first.lon + (west + east) / 2), degrees };
}

function outlineOf(tile: ZoneTile): readonly LatLon[] {
  const pieces = Math.min(PIECES_MAX, 2 ** Math.max(0, tile.shift - STRAIGHT_SHIFT_MAX));
  const steps = Array.from({ length: pieces }, (_, at) => at / pieces);
  return [
    ...steps.map((step) => placeIn(tile, step, 0)),
    ...steps.map((step) => placeIn(tile, 1, step)),
    ...steps.map((step) => placeIn(tile, 1 - step, 1)),
    ...steps.map((step) => placeIn(tile, 0, 1 - step)),
  ];
}

/** `east` and `north` go from 0 to 1 across the tile. The result is in degrees. */
function placeIn({ shift, x, y }: ZoneTile, east: number, north: number): LatLon {
  const side = 2 ** shift / UNITS;
  return { lat: (y + north) * side, lon: (x + east) * side };
}
