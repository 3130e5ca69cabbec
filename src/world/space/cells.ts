// A grid of cells over the whole Earth, about as wide as high everywhere, for finding who is near.
//
// `interest` keeps players by cell. Rows run along the parallels and are equally high; each row has its
// own number of columns, as many as fit at its edge nearer to the pole, down to one around the pole.
// Invariants: (1) two places within sight of each other lie in cells that see each other, also across
// the antimeridian and over a pole; (2) seeing is mutual; (3) a cell's key is one safe integer.
import { invariant } from '../../base/errors.ts';
import type { Place } from '../../wire/calls/calls.ts';
import {
  cosine,
  distanceMm,
  EARTH_RADIUS_MM,
  LAT_MAX,
  LON_HALF_TURN,
  LON_TURN,
  MM_PER_UNIT,
  normalLon,
  RADIANS_PER_UNIT,
} from '../../base/earth.ts';

/** Below, columns times a turn of longitude would leave the safe integers. */
export const SIGHT_METRES_MIN = 20;
/** Above, the straight lines that are measured would differ from the ground by more than a cell's slack. */
export const SIGHT_METRES_MAX = 10_000;

const COLUMNS_MAX = 2 ** 21;
/** So many cells of a row, in so many rows, share a phase. */
const BLOCK_CELLS = 16;
/** Places that are farther apart in longitude are near a pole, and may be on any side of it. */
const ANYWHERE: number = LON_TURN / 4;
/** Rows are a little higher than sight: rounding and the Earth's curve stay within (1e-7 at 10 km). */
const SLACK = 1.000_001;
/** The columns of so many rows are remembered: the same ones are asked for again and again. */
const ROWS_KNOWN_MAX = 16_384;

/** The places between two parallels and two meridians, all included. Longitudes may reach beyond the antimeridian. */
export interface Box {
  readonly south: number;
  readonly north: number;
  readonly west: number;
  readonly east: number;
}

/** Returns a box that holds all places within so many metres of this box. */
export function widened({ south, north, west, east }: Box, metres: number): Box {
  const units = unitsOf(metres);
  const [low, high] = [Math.max(-LAT_MAX, south - units), Math.min(LAT_MAX, north + units)];
  const reach = reachUnits(units, Math.min(cosine(low), cosine(high)));
  return { south: low, north: high, west: west - reach, east: east + reach };
}

export function boxAt({ lat, lon }: Place): Box {
  return { south: lat, north: lat, west: lon, east: lon };
}

export class Cells {
  /** Height of a row in units; the northernmost takes the rest and is up to twice as high. */
  readonly #rowUnits: number;
  readonly #rows: number;
  readonly #columnsOf = new Map<number, number>();

  constructor(sightMetres: number) {
    invariant(
      sightMetres >= SIGHT_METRES_MIN && sightMetres <= SIGHT_METRES_MAX,
      `sight is from ${SIGHT_METRES_MIN} to ${SIGHT_METRES_MAX} metres`,
    );
    this.#rowUnits = unitsOf(sightMetres);
    this.#rows = Math.floor((2 * LAT_MAX) / this.#rowUnits);
  }

  /** The key of the cell that holds the place. */
  at(place: Place): number {
    const row = this.#rowOf(place.lat);
    return row * COLUMNS_MAX + columnOf(fromAntimeridian(place.lon), this.#columns(row));
  }

  /**
   * The cells that a viewer anywhere in this one must see, itself first, then by the distance of their
   * centres: 7 to 16 of them, and no place in them is farther than five times sight from the viewer.
   */
  around(key: number): readonly number[] {
    const keys: number[] = [];
    const row = Math.floor(key / COLUMNS_MAX);
    for (let other = row - 1; other <= row + 1; other++) {
      if (other >= 0 && other < this.#rows) this.#collectRow(key, other, keys);
    }
    const centre = this.centre(key);
    const far = new Map(keys.map((near) => [near, distanceMm(centre, this.centre(near))]));
    return keys.sort((a, b) => (far.get(a) ?? 0) - (far.get(b) ?? 0) || a - b);
  }

  /** The cells in which places within so many metres of this one can be, and perhaps some more; at most as far as sight can be. */
  within(place: Place, metres: number): readonly number[] {
    const keys: number[] = [];
    const units = unitsOf(metres);
    for (let row = this.#rowOf(place.lat - units); row <= this.#rowOf(place.lat + units); row++) {
      const reach = reachUnits(units, Math.min(cosine(place.lat), this.#cosine(row)));
      const lon = fromAntimeridian(place.lon);
      this.#collect(row, { west: lon - reach, east: lon + reach, isAll: reach >= ANYWHERE }, keys);
    }
    return keys;
  }

  /**
   * Which of `count` phases a cell belongs to: the same one for a block of neighbours, several times as
   * wide as sight, so that those who see each other mostly share theirs; the next block's is next to it.
   */
  phase(key: number, count: number): number {
    const row = Math.floor(key / COLUMNS_MAX);
    const blockRow = Math.floor(row / BLOCK_CELLS);
    // All rows of a block agree on its columns, so that its sides are straight.
    const blocks = Math.ceil(this.#columns(blockRow * BLOCK_CELLS) / BLOCK_CELLS);
    const blockColumn = Math.floor((((key % COLUMNS_MAX) + 0.5) * blocks) / this.#columns(row));
    return (blockRow + blockColumn) % count;
  }

  /** From which meridian (included) to which (excluded) a cell reaches; equal: around the Earth. */
  meridians(key: number): { readonly westLon: number; readonly eastLon: number } {
    const columns = this.#columns(Math.floor(key / COLUMNS_MAX));
    const column = key % COLUMNS_MAX;
    const lon = (units: number): number => normalLon(units - LON_HALF_TURN);
    return {
      westLon: lon(firstUnit(column, columns)),
      eastLon: lon(firstUnit(column + 1, columns)),
    };
  }

  box(key: number): Box {
    const [row, column] = [Math.floor(key / COLUMNS_MAX), key % COLUMNS_MAX];
    const lon = (at: number): number => firstUnit(at, this.#columns(row)) - LON_HALF_TURN;
    return { south: this.#south(row), north: this.#south(row + 1), west: lon(column), east: lon(column + 1) };
  }

  /** The middle of a cell; of the one cell around a pole it is on its middle parallel all the same. */
  centre(key: number): Place {
    const row = Math.floor(key / COLUMNS_MAX);
    const columns = this.#columns(row);
    const middle = Math.floor((((key % COLUMNS_MAX) + 0.5) * LON_TURN) / columns);
    const lat = Math.floor((this.#south(row) + this.#south(row + 1)) / 2);
    return { lat, lon: middle - LON_HALF_TURN };
  }

  /** Adds the columns of `row` that some place in the cell `key` can see. */
  #collectRow(key: number, row: number, keys: number[]): void {
    const ownRow = Math.floor(key / COLUMNS_MAX);
    const column = key % COLUMNS_MAX;
    const ownColumns = this.#columns(ownRow);
    const reach = reachUnits(this.#rowUnits, Math.min(this.#cosine(ownRow), this.#cosine(row)));
    const west = firstUnit(column, ownColumns) - reach;
    const east = firstUnit(column + 1, ownColumns) - 1 + reach;
    // Only the cell around a pole reaches everywhere: its neighbours' windows are below 200 degrees.
    this.#collect(row, { west, east, isAll: reach >= ANYWHERE }, keys);
  }

  #collect(
    row: number,
    { west, east, isAll }: { readonly west: number; readonly east: number; readonly isAll: boolean },
    keys: number[],
  ): void {
    const columns = this.#columns(row);
    const first = isAll ? 0 : columnOf(wrapped(west), columns);
    const last = isAll ? columns - 1 : columnOf(wrapped(east), columns);
    for (let seen = first; ; seen = (seen + 1) % columns) {
      keys.push(row * COLUMNS_MAX + seen);
      if (seen === last) return;
    }
  }

  #rowOf(lat: number): number {
    return Math.max(0, Math.min(Math.floor((lat + LAT_MAX) / this.#rowUnits), this.#rows - 1));
  }

  #columns(row: number): number {
    const known = this.#columnsOf.get(row);
    if (known !== undefined) return known;
    const aroundMm = 2 * Math.PI * EARTH_RADIUS_MM * this.#cosine(row);
    const columns = Math.max(1, Math.floor(aroundMm / (this.#rowUnits * MM_PER_UNIT)));
    if (this.#columnsOf.size >= ROWS_KNOWN_MAX) this.#columnsOf.clear();
    this.#columnsOf.set(row, columns);
    return columns;
  }

  /** Of the row's edge nearer to a pole, where its columns are narrowest. */
  #cosine(row: number): number {
    return Math.min(cosine(this.#south(row)), cosine(this.#south(row + 1)));
  }

  #south(row: number): number {
    return row === this.#rows ? LAT_MAX : row * this.#rowUnits - LAT_MAX;
  }
}

/** So many metres in units of latitude, and a little more. */
function unitsOf(metres: number): number {
  return Math.ceil((metres * 1_000 * SLACK) / MM_PER_UNIT) + 1;
}

/**
 * How far apart in longitude two places can be that are within so many units of latitude. `narrow`: the least cosine of where
 * they are. From the haversine, sin(d / 2) <= distance / (2 R cos), and an angle is never more than its tangent.
 */
function reachUnits(units: number, narrow: number): number {
  const sine = narrow === 0 ? 1 : (units * MM_PER_UNIT) / (2 * EARTH_RADIUS_MM * narrow);
  if (sine >= 0.6) return LON_TURN;
  const radians = (2 * sine) / Math.sqrt(1 - sine * sine);
  return Math.ceil(radians / RADIANS_PER_UNIT) + 1;
}

function fromAntimeridian(lon: number): number {
  return normalLon(lon) + LON_HALF_TURN;
}

function wrapped(units: number): number {
  return fromAntimeridian(units - LON_HALF_TURN);
}

function columnOf(units: number, columns: number): number {
  return Math.floor((units * columns) / LON_TURN);
}

/** The westernmost unit of a column: the least one that `columnOf` puts there. */
function firstUnit(column: number, columns: number): number {
  return Math.ceil((column * LON_TURN) / columns);
}
