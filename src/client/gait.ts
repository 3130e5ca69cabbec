// Turns a game's frames into steps that the server accepts: within the player's speed, and along walls.
//
// `map-stay.ts` calls it for `position.walk` and `position.walkTo`. It's pure: time comes in.
// Invariant: however often a game calls, the steps never use more time than has passed, plus `FRAME_MS_MAX` once.
import { type KnownMap, pathOn } from './player-map.ts';
import { MM_PER_UNIT } from '../base/earth.ts';
import type { Point } from '../base/tile-grid.ts';
import type { ClosedTiles } from '../base/tile-map.ts';
import type { Place } from '../wire/calls/calls.ts';
import { type MapNews, STRIDE_MS_MAX } from '../wire/space/map-calls.ts';

/** A longer frame counts as this long, so that a player doesn't leap when a hidden page wakes up. */
const FRAME_MS_MAX = 500;

/** Says whether `position.walkTo` is still under way, has reached its target, or can't reach it. */
export type WalkProgress = 'walking' | 'arrived' | 'no-way';

/** One frame of a game, with the place where the player stands before it. */
export interface Frame {
  readonly map: KnownMap;
  readonly from: Place;
  readonly elapsedMs: number;
  /** In metres per second. Without it, the map's news give the speed. */
  readonly speed?: number | undefined;
  readonly nowMs: number;
}

/** A path holds for as long as the doors and the goal's tile stay, and nothing else moves the player. */
interface Route {
  readonly closed: ClosedTiles;
  readonly goal: number;
  /** The ends of the remaining legs. It's `undefined` if there is no path. */
  readonly ends: Place[] | undefined;
  at: Place;
}

export class Gait {
  #spareMs = FRAME_MS_MAX;
  #spareAtMs = 0;
  /** Places are whole units. These fractions carry over to the next frame, so that the frame rate doesn't matter. */
  #restX = 0;
  #restY = 0;
  #route: Route | undefined;

  /** Returns where the frame ends. A direction that is shorter than 1 walks more slowly. */
  walk(frame: Frame, { x, y }: Point): Place {
    const units = this.#take(frame) / Math.max(1, Math.sqrt(x * x + y * y));
    return this.#slide(frame.map, frame.from, x * units, y * units);
  }

  walkTo(frame: Frame, target: Place): { readonly place: Place; readonly progress: WalkProgress } {
    const { map } = frame;
    let place = frame.from;
    let units = isSame(place, target) ? this.#take(frame) : undefined;
    while (!isSame(place, target)) {
      const end = this.#nextEnd(map, place, target);
      if (end === undefined) return { place, progress: 'no-way' };
      // A frame without a way uses no time, so that the game can walk to another target in the same frame.
      units ??= this.#take(frame);
      const x = end.lon - place.lon;
      const y = place.lat - end.lat;
      const length = Math.sqrt(x * x + y * y);
      place = length <= units ? end : this.#slide(map, place, (x * units) / length, (y * units) / length);
      if (this.#route !== undefined) this.#route.at = place;
      if (length > units) break;
      units -= length;
    }
    return { place, progress: isSame(place, target) ? 'arrived' : 'walking' };
  }

  /** Returns how many units the player may walk in this frame. */
  #take({ map: { news }, elapsedMs, speed = news.speed, nowMs }: Frame): number {
    const spareMs = Math.min(
      news.hasDashes === true ? STRIDE_MS_MAX : FRAME_MS_MAX,
      this.#spareMs + nowMs - this.#spareAtMs,
    );
    const ms = Math.max(0, Math.min(elapsedMs, spareMs));
    this.#spareMs = spareMs - ms;
    this.#spareAtMs = nowMs;
    return (speed * unitsPerMetre(news) * ms) / 1_000;
  }

  /** A long frame slides in parts of half a tile, so that it ends where short frames would. */
  #slide({ tiles, closed }: KnownMap, from: Place, x: number, y: number): Place {
    const parts = Math.ceil((2 * Math.max(Math.abs(x), Math.abs(y))) / tiles.plot.unitsPerTile);
    let place = from;
    for (let part = 0; part < parts; part++) {
      this.#restX += x / parts;
      this.#restY += y / parts;
      const east = Math.trunc(this.#restX);
      const south = Math.trunc(this.#restY);
      this.#restX -= east;
      this.#restY -= south;
      place = tiles.slide(place, { lat: place.lat - south, lon: place.lon + east }, closed);
    }
    return place;
  }

  /** Returns the end of a free straight line towards the target. It's never `from` itself. */
  #nextEnd(map: KnownMap, from: Place, target: Place): Place | undefined {
    const { tiles, closed } = map;
    if (tiles.canStep(from, target, closed)) {
      this.#route = undefined;
      return target;
    }
    const goal = tiles.tileAt(target);
    const route = this.#route;
    if (route?.closed === closed && route.goal === goal && isSame(route.at, from)) {
      if (route.ends === undefined) return undefined;
      if (route.ends[0] !== undefined && isSame(route.ends[0], from)) route.ends.shift();
      // Rounding can put the player just behind a corner that the leg touches.
      const [end] = route.ends;
      if (end !== undefined && tiles.canStep(from, end, closed)) return end;
    }
    this.#route = { closed, goal, ends: pathOn(map, from, target), at: from };
    return this.#route.ends?.[0];
  }
}

/** A tile's side is rounded to whole units. The player keeps to the speed both in tiles and in metres. */
export function unitsPerMetre({ unitsPerTile, metresPerTile }: MapNews): number {
  return Math.min(unitsPerTile / metresPerTile, 1_000 / MM_PER_UNIT);
}

export function isSame(one: Place, other: Place): boolean {
  return one.lat === other.lat && one.lon === other.lon;
}
