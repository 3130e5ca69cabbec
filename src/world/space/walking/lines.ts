// Measures straight lines on a map, and finds where a wall ends them.
//
// The other files of this folder share it. Distances here ignore the Earth's curve.
import type { Track } from '../../../base/dead-reckoning.ts';
import { climbMm, hasHeight } from '../../../base/height.ts';
import { LEVEL_UNITS_PER_METRE } from '../../../base/levels/level-frame.ts';
import type { Place } from '../../../wire/calls/calls.ts';
import type { OpenMap } from '../../terrain/terrain.ts';

/** A search by halving ends within a 256th of its line. */
const HALVINGS = 8;

export function mmPerUnit(map: OpenMap): number {
  return (map.metresPerTile * 1_000) / map.tiles.plot.unitsPerTile;
}

/** It ignores heights. */
export function unitsBetween(from: Place, to: Place): number {
  const north = to.lat - from.lat;
  const east = to.lon - from.lon;
  return Math.sqrt(north * north + east * east);
}

/** On a level, it counts the height too. */
export function unitsApart(from: Place, to: Place): number {
  const flat = unitsBetween(from, to);
  const climb = unitsUp(from, to);
  return climb === 0 ? flat : Math.sqrt(flat * flat + climb * climb);
}

/** Returns how far a player must walk or climb for a line. A fall takes no effort. */
export function unitsOnFoot(from: Place, to: Place): number {
  return Math.max(unitsBetween(from, to), unitsUp(from, to));
}

export function unitsAlong(from: Place, bends: readonly Place[], to: Place): number {
  let last = from;
  let units = 0;
  for (const bend of bends) {
    units += unitsBetween(last, bend);
    last = bend;
  }
  return units + unitsBetween(last, to);
}

/** Returns the place at a share of the line, from 0 to 1. */
export function along(from: Place, to: Place, share: number): Place {
  const lat = from.lat + Math.trunc((to.lat - from.lat) * share);
  const lon = from.lon + Math.trunc((to.lon - from.lon) * share);
  return hasHeight(from) ? { lat, lon, up: from.up + Math.trunc((climbMm(from, to) / 10) * share) } : { lat, lon };
}

/** Returns a far place of the line that `accepts` takes, or else `from`. */
export function farthest(from: Place, to: Place, accepts: (place: Place) => boolean): Place {
  let best = from;
  for (let share = 0, step = 0.5, left = HALVINGS; left > 0; left--, step /= 2) {
    const place = along(from, to, share + step);
    if (!accepts(place)) continue;
    best = place;
    share += step;
  }
  return best;
}

/** Returns `to` itself if the line is free. Otherwise returns a place just before the first obstacle. */
export function untilWall({ tiles, closed }: OpenMap, from: Place, to: Place): Place {
  const share = tiles.freeShare(from, to, closed);
  if (share === 1) return to;
  const end = along(from, to, share);
  // Rounding can move the line onto a corner that it only touched. Then the slow search decides.
  return tiles.canStep(from, end, closed) ? end : tiles.reach({ lat: from.lat, lon: from.lon }, end, closed);
}

/** Also ends before a one-way edge. Otherwise a client could claim a velocity, act beyond the edge, and turn back. */
export function untilLedge(map: OpenMap, from: Place, to: Place): Place {
  const { tiles, closed } = map;
  const end = untilWall(map, from, to);
  if (tiles.canReturn(from, end, closed)) return end;
  const isOpen = (place: Place): boolean => tiles.canStep(from, place, closed) && tiles.canReturn(from, place, closed);
  return farthest({ lat: from.lat, lon: from.lon }, end, isOpen);
}

export function standing(place: Place, atMs: number): Track {
  const { lat, lon } = place;
  if (hasHeight(place)) return { lat, lon, up: place.up, north: 0, east: 0, rise: 0, atMs };
  return { lat, lon, north: 0, east: 0, atMs };
}

function unitsUp(from: Place, to: Place): number {
  return (climbMm(from, to) * LEVEL_UNITS_PER_METRE) / 1_000;
}
