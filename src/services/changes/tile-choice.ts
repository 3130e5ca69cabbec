// Chooses the tiles that a log hands to another: half of its players, the area around a place, or all that it has.
//
// `tile-mover.ts` calls it on the primary, which alone knows where the players stand.
// Invariant: the log owns each chosen tile whole, so one entry can seal it.
import { cosine, type LatLon, UNITS_PER_METRE } from '../../base/earth.ts';
import {
  isInside,
  quartersOf,
  smallestShift,
  tileAt,
  tileName,
  type TileOwners,
  type ZoneTile,
} from '../../base/zone-tiles.ts';
import { piecesOf, tilesOf } from '../../world/zones/tile-moves.ts';

/** Only one tile pauses at a time, so a busier tile moves in quarters. */
const PLAYERS_PER_MOVE_MAX = 500;
/** About 190 km. Larger tiles would take empty country along. */
const CHOSEN_SHIFT_MAX = 24;
/** A cut counts as even if it misses half of the players by less than this share. */
const EVEN_SHARE = 0.04;

/** What a primary knows when it chooses. */
export interface Ground {
  readonly log: number;
  readonly owners: TileOwners;
  readonly sightMetres: number;
  /** No smaller tile moves. A world with maps sets it to a plot's size. */
  readonly shiftMin?: number;
  /** The places of the players who stand in this log's tiles. */
  readonly places: readonly LatLon[];
}

interface Crowded {
  readonly tile: ZoneTile;
  readonly places: readonly LatLon[];
}

/** Returns tiles with about half of the players. It's empty if they all stand in one tile of the smallest size. */
export function halfOfPlayers(ground: Ground): readonly ZoneTile[] {
  const goal = ground.places.length / 2;
  const chosen: Crowded[] = [];
  let count = 0;
  // Tiles come in the order of the quadtree, so the chosen ones lie side by side.
  const take = (each: Crowded): boolean => {
    const after = count + each.places.length;
    if (after > goal * (1 + 2 * EVEN_SHARE) && canDivide(each.tile, ground)) return quarters(each).every(take);
    if (after - goal > goal - count && count > 0) return false;
    chosen.push(each);
    count = after;
    return count < goal * (1 - 2 * EVEN_SHARE);
  };
  const tops = Map.groupBy(ground.places, (place) => tileName(tileAt(place, CHOSEN_SHIFT_MAX)));
  [...tops.values()]
    .flatMap((places) => places.slice(0, 1).map((first) => ({ tile: tileAt(first, CHOSEN_SHIFT_MAX), places })))
    .toSorted((one, other) => one.tile.x - other.tile.x || one.tile.y - other.tile.y)
    .every(take);
  if (count === ground.places.length) return [];
  return chosen.flatMap((each) => movable(each, ground));
}

/** Returns the smallest tile around the first player. It has them all if `halfOfPlayers` finds nothing. */
export function tileOfCrowd(ground: Ground): readonly ZoneTile[] {
  const [place] = ground.places;
  if (place === undefined) return [];
  let tile = tileAt(place, CHOSEN_SHIFT_MAX);
  while (canDivide(tile, ground)) tile = tileAt(place, tile.shift - 1);
  return movable(crowdedIn(tile, ground.places), ground);
}

/** Returns the log's tiles that reach within `metres` of a place. */
export function tilesAround(ground: Ground, centre: LatLon, metres: number): readonly ZoneTile[] {
  const north = metres * UNITS_PER_METRE;
  const east = north / Math.max(cosine(centre.lat), 0.05);
  const fitting = Math.ceil(Math.log2(Math.max(east, 1) / 2));
  const shift = Math.min(Math.max(fitting, smallestShift(centre.lat, ground.sightMetres)), CHOSEN_SHIFT_MAX);
  const side = 2 ** shift;
  const tiles = new Map<string, ZoneTile>();
  for (let y = Math.floor((centre.lat - north) / side); y * side <= centre.lat + north; y++) {
    for (let x = Math.floor((centre.lon - east) / side); x * side <= centre.lon + east; x++) {
      const tile = tileAt({ lat: y * side, lon: x * side }, shift);
      tiles.set(tileName(tile), tile);
    }
  }
  return [...tiles.values()].flatMap((tile) => movable(crowdedIn(tile, ground.places), ground));
}

/** Returns all tiles of a zone. */
export function allTiles(ground: Ground): readonly ZoneTile[] {
  const own = tilesOf(ground.owners, ground.log);
  return own.flatMap(({ shift, x, y }) => movable(crowdedIn({ shift, x, y }, ground.places), ground));
}

/** Returns whether a log owns all of a tile, a part of it, or nothing. */
export function shareOf(tile: ZoneTile, { owners, log }: Pick<Ground, 'owners' | 'log'>): 'all' | 'part' | 'none' {
  const logs = piecesOf(owners, tile).map((piece) => piece.log);
  if (!logs.includes(log)) return 'none';
  return logs.every((each) => each === log) ? 'all' : 'part';
}

/** Divides a tile until the log owns each piece whole, and no piece has too many players. */
function movable(crowded: Crowded, ground: Ground): readonly ZoneTile[] {
  const { tile, places } = crowded;
  const share = shareOf(tile, ground);
  if (share === 'none') return [];
  const isBusy = places.length > PLAYERS_PER_MOVE_MAX && canDivide(tile, ground);
  return share === 'all' && !isBusy ? [tile] : quarters(crowded).flatMap((each) => movable(each, ground));
}

function quarters({ tile, places }: Crowded): readonly Crowded[] {
  return quartersOf(tile).map((quarter) => crowdedIn(quarter, places));
}

function crowdedIn(tile: ZoneTile, places: readonly LatLon[]): Crowded {
  return { tile, places: places.filter((place) => isInside(tileAt(place, tile.shift), tile)) };
}

function canDivide({ shift, y }: ZoneTile, { sightMetres, shiftMin = 0 }: Ground): boolean {
  return shift > Math.max(shiftMin, smallestShift((y + 0.5) * 2 ** shift, sightMetres));
}
