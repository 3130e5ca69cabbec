// Divides the Earth into the tiles that zones own, and says which log owns a place.
//
// A tile is a square of a quadtree over latitude and longitude. The tree begins at 0°, so each plot of a map is a
// tile. Logs, gateways and the topology all keep `TileOwners`.
// Invariant: of all known tiles that hold a place, the highest generation names its owner. So the order of news doesn't matter.
import { cosine, type LatLon, normalLon, UNITS_PER_METRE } from './earth.ts';

/** A tile of this size is 182 m high. */
export const TILE_SHIFT_MIN = 14;
/** Four tiles of this size cover the Earth. */
export const TILE_SHIFT_MAX = 31;

/** The square from `x * 2 ** shift` eastwards and `y * 2 ** shift` northwards, in units of 1e-7 degree. */
export interface ZoneTile {
  readonly shift: number;
  readonly x: number;
  readonly y: number;
}

/** Says that a log got a tile. Each move raises the generation above all that were known inside that tile. */
export interface TileOwner extends ZoneTile {
  readonly log: number;
  readonly generation: number;
}

export function tileAt({ lat, lon }: LatLon, shift: number): ZoneTile {
  const side = 2 ** shift;
  // Adding 0 turns -0 into 0.
  return { shift, x: Math.floor(normalLon(lon) / side) + 0, y: Math.floor(lat / side) + 0 };
}

/** Returns the size of the smallest tile that a zone gets. It's twice as wide as players see, so nobody looks across it. */
export function smallestShift(lat: number, sightMetres: number): number {
  const units = (2 * sightMetres * UNITS_PER_METRE) / Math.max(cosine(lat), 0.05);
  let shift = TILE_SHIFT_MIN;
  while (2 ** shift < units) shift += 1;
  return shift;
}

/** Returns the name that operators see, such as `16/358/7455`. */
export function tileName({ shift, x, y }: ZoneTile): string {
  return `${shift}/${x}/${y}`;
}

/** Returns the larger tile of this size around a tile. */
export function tileAround({ shift, x, y }: ZoneTile, largerShift: number): ZoneTile {
  const times = 2 ** (largerShift - shift);
  return { shift: largerShift, x: Math.floor(x / times), y: Math.floor(y / times) };
}

/** Whether `inner` lies inside `outer`, or is the same tile. */
export function isInside(inner: ZoneTile, outer: ZoneTile): boolean {
  if (inner.shift > outer.shift) return false;
  const { x, y } = tileAround(inner, outer.shift);
  return x === outer.x && y === outer.y;
}

export function quartersOf({ shift, x, y }: ZoneTile): readonly ZoneTile[] {
  return [0, 1, 2, 3].map((at) => ({ shift: shift - 1, x: 2 * x + (at & 1), y: 2 * y + (at >> 1) }));
}

/** What is known of the owners of one region's tiles. It never changes: `with` returns a new one. */
export class TileOwners {
  /** The region's own log has every place that no tile holds. */
  readonly region: number;
  readonly all: readonly TileOwner[];
  readonly #byName: ReadonlyMap<string, TileOwner>;
  readonly #shifts: readonly number[];

  constructor(region: number, all: readonly TileOwner[] = []) {
    this.region = region;
    this.all = all;
    this.#byName = new Map(all.map((owner) => [tileName(owner), owner]));
    this.#shifts = [...new Set(all.map(({ shift }) => shift))];
  }

  /** Returns the number of the log that owns a place of this region. */
  logAt(place: LatLon): number {
    return this.newestAround(tileAt(place, TILE_SHIFT_MIN))?.log ?? this.region;
  }

  /** Returns the newest news that covers the whole tile. Newer news may cover a part of it. */
  newestAround(tile: ZoneTile): TileOwner | undefined {
    let newest: TileOwner | undefined;
    for (const shift of this.#shifts) {
      const owner = shift < tile.shift ? undefined : this.#byName.get(tileName(tileAround(tile, shift)));
      if (owner !== undefined && owner.generation > (newest?.generation ?? 0)) newest = owner;
    }
    return newest;
  }

  /** Returns the same object if the news is old. Otherwise it drops what the news has outdated. */
  with(news: TileOwner): TileOwners {
    if (news.generation <= (this.newestAround(news)?.generation ?? 0)) return this;
    const rest = this.all.filter((owner) => !isInside(owner, news) || owner.generation > news.generation);
    return new TileOwners(this.region, [...rest, news]);
  }
}
