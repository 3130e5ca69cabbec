// The ground of a map of tiles on its plot.
//
// `laid-map.ts` makes one for each such plot. Replays depend on its results, so they must never change.
import type { LatLon } from '../../base/earth.ts';
import { drawnAt, GROUND, type Point } from '../../base/tile-grid.ts';
import type { ClosedTiles, TileMap, Walls } from '../../base/tile-map.ts';
import type { Spot } from '../../wire/spot.ts';
import type { Atlas } from '../terrain/atlas.ts';
import type { Gates } from '../terrain/gates.ts';
import type { Ground, GroundRay, Pace, RayPlan } from '../terrain/ground.ts';
import { rayOnTiles } from './tile-rays.ts';
import { walkOnTiles } from './tile-walks.ts';

export class TileGround implements Ground, Walls {
  readonly tiles: TileMap;
  readonly closed: ClosedTiles;
  readonly metresPerTile: number;
  readonly #gates: Gates | undefined;

  constructor({ tiles, closed }: Walls, metresPerTile: number = 1, gates?: Gates) {
    this.tiles = tiles;
    this.closed = closed;
    this.metresPerTile = metresPerTile;
    this.#gates = gates;
  }

  holds(place: LatLon): boolean {
    return this.tiles.tileAt(place) >= 0;
  }

  pointOf(place: LatLon): Point {
    return this.tiles.pointOf(place);
  }

  placeOf(point: Point): LatLon {
    return this.tiles.placeOf(point);
  }

  metresBetween(from: LatLon, to: LatLon): number {
    return metresOnTiles(from, to, { unitsPerTile: this.tiles.plot.unitsPerTile, metresPerTile: this.metresPerTile });
  }

  isGround(place: LatLon): boolean {
    return drawnAt(this.tiles.grid, this.tiles.tileAt(place)) === GROUND;
  }

  keptAt(place: LatLon): LatLon | undefined {
    return this.isGround(place) ? place : undefined;
  }

  hasRoom(place: LatLon): boolean {
    return this.isFree(place);
  }

  isFree(place: LatLon): boolean {
    return this.tiles.isFree(this.tiles.tileAt(place), this.closed);
  }

  groundAt(place: LatLon): LatLon | undefined {
    return this.isGround(place) ? { lat: place.lat, lon: place.lon } : undefined;
  }

  landingAt(place: LatLon): LatLon | undefined {
    return this.groundAt(place);
  }

  whyNoLanding(place: LatLon, mapName: string): string {
    const { x, y } = this.tiles.pointOf(place);
    return `on tile ${Math.floor(x)}, ${Math.floor(y)} of "${mapName}": choose a tile of ground`;
  }

  isInClosedDoor(place: LatLon): boolean {
    return this.closed.has(this.tiles.tileAt(place));
  }

  isDoorway(place: LatLon): boolean {
    return this.#gates?.isDoorway(this.tiles.tileAt(place)) === true;
  }

  /** A layer's tile can itself be seen, and so can a closed gate from any side. */
  canSee(from: LatLon, to: LatLon): boolean {
    const { tiles, closed } = this;
    const last = tiles.tileAt(to);
    const gates = closed.has(last) ? this.#gates : undefined;
    const has = (tile: number): boolean => tile !== last && closed.has(tile) && gates?.closes(tile, last) !== true;
    return tiles.canSee(from, to, { has });
  }

  ray(start: LatLon, plan: RayPlan): GroundRay {
    return rayOnTiles(this, start, plan);
  }

  walk(start: LatLon, end: LatLon, pace: Pace): Spot | undefined {
    return walkOnTiles(this, start, end, pace);
  }
}

export function metresOnTiles(from: LatLon, to: LatLon, scale: Pick<Atlas, 'unitsPerTile' | 'metresPerTile'>): number {
  const north = to.lat - from.lat;
  const east = to.lon - from.lon;
  return (Math.sqrt(north * north + east * east) / scale.unitsPerTile) * scale.metresPerTile;
}
