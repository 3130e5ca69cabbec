// Which region a place belongs to: stretches between two meridians, from pole to pole.
//
// Regions refuse what lies outside their own stretch; the crowd asks whom to connect to. A stretch holds
// its western meridian and not its eastern one, so that a row of stretches leaves no place to two.
import type { Place } from '../../wire/calls/calls.ts';
import { normalLon } from '../../base/earth.ts';
import type { Cells } from './cells.ts';

/** West may be greater than east: it then crosses the antimeridian. Both equal: the whole Earth. */
export interface Meridians {
  readonly westLon: number;
  readonly eastLon: number;
}

/** Whether the longitude (units of 1e-7 degree) lies from west (included) to east (excluded). */
export function within(meridians: Meridians, lon: number): boolean {
  const west = normalLon(meridians.westLon);
  const east = normalLon(meridians.eastLon);
  const here = normalLon(lon);
  if (west === east) return true;
  return west < east ? here >= west && here < east : here >= west || here < east;
}

/** Whether the two stretches have a meridian in common. */
export function overlaps(one: Meridians, other: Meridians): boolean {
  return within(one, other.westLon) || within(other, one.westLon);
}

/** The first of `regions` that holds the place; `undefined` when none does. */
export function regionAt<Region extends Meridians>(regions: readonly Region[], place: Place): Region | undefined {
  return regions.find((region) => within(region, place.lon));
}

export interface Neighbour extends Meridians {
  /** The region's number. */
  readonly number: number;
}

/**
 * Which other regions look into a cell: those whose players may see who stands there.
 * A region's tick shows its neighbours the avatars of such cells as ghosts, and nobody else's. Edges are meridians,
 * so the antimeridian is an edge like others, and around a pole every region is a neighbour of every other one. The
 * answer for a cell never changes and is kept while the cell is occupied.
 * The numbers of those `others` that reach into a cell which is seen from this one.
 */
export function lookersInto(key: number, cells: Cells, others: readonly Neighbour[]): readonly number[] {
  const seen = cells.around(key).map((near) => cells.meridians(near));
  return others.filter((other) => seen.some((stretch) => overlaps(stretch, other))).map(({ number }) => number);
}
