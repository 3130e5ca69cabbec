// Answers quickly which log of one region owns a place, and which logs own any part of a box.
//
// `territory.ts` makes a new one whenever a tile gets another owner. A primary asks it at each step of a player.
import { LON_HALF_TURN, LON_TURN, normalLon } from '../../base/earth.ts';
import {
  quartersOf,
  TILE_SHIFT_MAX,
  TILE_SHIFT_MIN,
  tileAround,
  tileAt,
  tileName,
  type TileOwner,
  type TileOwners,
  type ZoneTile,
} from '../../base/zone-tiles.ts';
import type { Place } from '../../wire/calls/calls.ts';
import type { Box } from './cells.ts';

/** The owners of this many of the smallest tiles are remembered. Then all are forgotten. */
const KNOWN_MAX = 65_536;
const SMALLEST: number = 2 ** TILE_SHIFT_MIN;
/** There are fewer rows of the smallest tiles. */
const ROWS: number = 2 ** 17;
const EARTH: readonly ZoneTile[] = [-1, 0].flatMap((x) => [-1, 0].map((y) => ({ shift: TILE_SHIFT_MAX, x, y })));

export class TileIndex {
  readonly owners: TileOwners;
  readonly #byName: ReadonlyMap<string, TileOwner>;
  /** The names of the tiles that have a smaller tile with an owner inside. */
  readonly #divided = new Set<string>();
  readonly #known = new Map<number, number>();

  constructor(owners: TileOwners) {
    this.owners = owners;
    this.#byName = new Map(owners.all.map((owner) => [tileName(owner), owner]));
    for (const tile of owners.all) {
      for (let shift = tile.shift + 1; shift <= TILE_SHIFT_MAX; shift++) {
        const name = tileName(tileAround(tile, shift));
        if (this.#divided.has(name)) break;
        this.#divided.add(name);
      }
    }
  }

  logAt(place: Place): number {
    const key = Math.floor(normalLon(place.lon) / SMALLEST) * ROWS + Math.floor(place.lat / SMALLEST);
    const known = this.#known.get(key);
    if (known !== undefined) return known;
    if (this.#known.size >= KNOWN_MAX) this.#known.clear();
    const log = this.owners.logAt(place);
    this.#known.set(key, log);
    return log;
  }

  /** Returns `undefined` for a place that has always been with the region's own log. */
  ownerAt(place: Place): TileOwner | undefined {
    return this.owners.newestAround(tileAt(place, TILE_SHIFT_MIN));
  }

  /** Returns the logs that own any part of the box, by rising number. */
  logsIn(box: Box): readonly number[] {
    const logs = new Set<number>();
    const visit = (tile: ZoneTile, around: TileOwner | undefined): void => {
      if (!touches(box, tile)) return;
      const name = tileName(tile);
      const own = this.#byName.get(name);
      const newest = own !== undefined && own.generation > (around?.generation ?? 0) ? own : around;
      if (this.#divided.has(name)) for (const quarter of quartersOf(tile)) visit(quarter, newest);
      else logs.add(newest?.log ?? this.owners.region);
    };
    for (const tile of EARTH) visit(tile, undefined);
    return [...logs].sort((a, b) => a - b);
  }
}

export function boxOfTile({ shift, x, y }: ZoneTile): Box {
  const side = 2 ** shift;
  return { south: y * side, north: (y + 1) * side - 1, west: x * side, east: (x + 1) * side - 1 };
}

export function touches(box: Box, tile: ZoneTile): boolean {
  const { south, north, west, east } = boxOfTile(tile);
  if (box.north < south || box.south > north) return false;
  // The largest tiles reach beyond the antimeridian, but hold no place there.
  const [first, last] = [Math.max(west, -LON_HALF_TURN), Math.min(east, LON_HALF_TURN - 1)];
  const overlaps = (turn: number): boolean => box.west + turn <= last && box.east + turn >= first;
  return first <= last && (overlaps(0) || overlaps(LON_TURN) || overlaps(-LON_TURN));
}
