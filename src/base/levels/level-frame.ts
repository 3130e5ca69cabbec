// Converts between places and the coordinates of a level. Servers and clients share it.
//
// Invariant: `placeAt(atOf(place))` is that place again, because a unit of latitude is longer than a centimetre.
import type { LatLon } from '../earth.ts';
import { type HighPlace, LEVEL_UP } from '../height.ts';
import type { At, Point3 } from './level.ts';

/** A metre of a level is this many units of latitude or longitude. */
export const LEVEL_UNITS_PER_METRE = 90;

export class LevelFrame {
  /** The place at which `x` and `z` are 0. */
  readonly origin: LatLon;

  constructor(origin: LatLon) {
    this.origin = origin;
  }

  pointOf({ lat, lon, up = 0 }: LatLon): Point3 {
    const { origin } = this;
    return {
      x: (lon - origin.lon) / LEVEL_UNITS_PER_METRE,
      y: (up - LEVEL_UP) / 100,
      z: (origin.lat - lat) / LEVEL_UNITS_PER_METRE,
    };
  }

  placeOf({ x, y, z }: Point3): HighPlace {
    const { origin } = this;
    return {
      lat: origin.lat - nearest(z * LEVEL_UNITS_PER_METRE),
      lon: origin.lon + nearest(x * LEVEL_UNITS_PER_METRE),
      up: LEVEL_UP + nearest(y * 100),
    };
  }

  atOf({ lat, lon, up = 0 }: LatLon): At {
    const { origin } = this;
    return {
      x: nearest(((lon - origin.lon) * 100) / LEVEL_UNITS_PER_METRE),
      y: up - LEVEL_UP,
      z: nearest(((origin.lat - lat) * 100) / LEVEL_UNITS_PER_METRE),
    };
  }

  /** The place may lie half a centimetre beside the position. */
  placeAt({ x, y, z }: At): HighPlace {
    return this.placeOf({ x: x / 100, y: y / 100, z: z / 100 });
  }
}

/** Every language rounds halves alike this way, and none gives a negative zero. */
function nearest(value: number): number {
  return Math.floor(value + 0.5);
}
