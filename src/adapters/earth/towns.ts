// The towns of the real Earth with their population, from the folder `earth`.
//
// Only the crowd loads them. Coasts are coarser than towns, so a town that seems to lie in the water is brought ashore.
// Source: GeoNames (CC BY 4.0).
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { UNITS_PER_METRE } from '../../base/earth.ts';
import type { Place } from '../../wire/calls/calls.ts';

export const TOWNS_FILE: string = fileURLToPath(new URL('../../../earth/towns.tsv', import.meta.url));
/** The file has no smaller towns. They would change nothing among the largest cities, and there are a hundred thousand. */
export const TOWN_POPULATION_MIN = 20_000;
/** A town farther out than this is on an island that our coasts do not have, and is left out. */
export const ASHORE_METRES_MAX = 5_000;

const UNITS_PER_DEGREE = 1e7;
const LON_HALF_TURN = 1_800_000_000;
const ASHORE_STEP_METRES = 1_000;
const ASHORE_DIRECTIONS = 8;

/** `country` is the ISO 3166 code of two letters; the place is in units of 1e-7 degree. */
export interface Town {
  readonly name: string;
  readonly country: string;
  readonly population: number;
  readonly lat: number;
  readonly lon: number;
}

/** Returns the towns in the order of the file, each with its place on land. */
export function loadTowns(isLand: (place: Place) => boolean): readonly Town[] {
  const lines = readFileSync(TOWNS_FILE, 'utf8').trimEnd().split('\n');
  return lines.flatMap((line) => {
    const [name = '', country = '', population, lat, lon] = line.split('\t');
    const place = ashore(inUnits({ lat: Number(lat), lon: Number(lon) }), isLand);
    return place === undefined ? [] : { name, country, population: Number(population), ...place };
  });
}

function inUnits(degrees: Place): Place {
  const lon = Math.round(degrees.lon * UNITS_PER_DEGREE);
  return {
    lat: Math.round(degrees.lat * UNITS_PER_DEGREE),
    lon: lon === LON_HALF_TURN ? -LON_HALF_TURN : lon,
  };
}

/** The place itself or the nearest land found on circles around it. */
function ashore(place: Place, isLand: (place: Place) => boolean): Place | undefined {
  if (isLand(place)) return place;
  const lonPerLat = 1 / Math.cos((place.lat / LON_HALF_TURN) * Math.PI);
  for (let metres = ASHORE_STEP_METRES; metres <= ASHORE_METRES_MAX; metres += ASHORE_STEP_METRES) {
    for (let direction = 0; direction < ASHORE_DIRECTIONS; direction++) {
      const angle = (direction * 2 * Math.PI) / ASHORE_DIRECTIONS;
      const lat = place.lat + Math.round(Math.cos(angle) * metres * UNITS_PER_METRE);
      const east = Math.round(Math.sin(angle) * metres * UNITS_PER_METRE * lonPerLat);
      const tried = { lat, lon: turned(place.lon + east) };
      if (isLand(tried)) return tried;
    }
  }
  return undefined;
}

function turned(lon: number): number {
  if (lon >= LON_HALF_TURN) return lon - 2 * LON_HALF_TURN;
  return lon < -LON_HALF_TURN ? lon + 2 * LON_HALF_TURN : lon;
}
