// Lays a grid of tiles on its plot of the Earth, and says which straight lines are free.
//
// The region's primary, the rules and the clients all decide by this code. It computes in whole units of latitude and
// longitude, so that the C# client gets the same results.
import type { LatLon } from './earth.ts';
import { edgeStops } from './tile-edges.ts';
import { drawnAt, GROUND, type Point, type TileGrid, WALL } from './tile-grid.ts';
import { STOPS_SIGHT, STOPS_STEPS, type TileCover } from './tile-layers.ts';

/** Where a map lies. */
export interface Plot {
  /** The map's top left corner. `x` grows eastward from there, and `y` southward. */
  readonly origin: LatLon;
  /** A tile's side, in whole units of 1e-7 degree. */
  readonly unitsPerTile: number;
}

/** The numbers of the tiles that doors close now. A closed door stops steps and sight. */
export interface ClosedTiles {
  has(tile: number): boolean;
}

/** A map's tiles, with the doors that are closed now. */
export interface Walls {
  readonly tiles: TileMap;
  readonly closed: ClosedTiles;
}

export const NO_DOORS: ClosedTiles = new Set();

export class TileMap {
  readonly grid: TileGrid;
  readonly plot: Plot;
  /** Layers add obstacles to the drawing. A map without layers has no cover. */
  readonly cover: TileCover | undefined;

  constructor(grid: TileGrid, plot: Plot, cover?: TileCover) {
    this.cover = cover;
    this.grid = grid;
    this.plot = plot;
  }

  /** Converts a place to tiles. */
  pointOf({ lat, lon }: LatLon): Point {
    const { origin, unitsPerTile } = this.plot;
    return { x: (lon - origin.lon) / unitsPerTile, y: (origin.lat - lat) / unitsPerTile };
  }

  /** Converts tiles to the nearest place. */
  placeOf({ x, y }: Point): LatLon {
    const { origin, unitsPerTile } = this.plot;
    return {
      lat: origin.lat - Math.floor(y * unitsPerTile + 0.5),
      lon: origin.lon + Math.floor(x * unitsPerTile + 0.5),
    };
  }

  /** Returns the number of the tile under a place, or -1 outside the map. */
  tileAt(place: LatLon): number {
    const { x, y } = this.pointOf(place);
    return this.#tile(Math.floor(x), Math.floor(y));
  }

  /** Whether somebody can stand on this tile. */
  isFree(tile: number, closed: ClosedTiles): boolean {
    if (drawnAt(this.grid, tile) !== GROUND || closed.has(tile)) return false;
    const { cover, grid } = this;
    return cover === undefined || (cover.stopsAt(tile % grid.width, Math.floor(tile / grid.width)) & STOPS_STEPS) === 0;
  }

  /** Whether somebody can walk the straight line. The first tile doesn't count, so a player can leave a closing door. */
  canStep(from: LatLon, to: LatLon, closed: ClosedTiles): boolean {
    return this.#clearShare(from, to, GROUND, closed) === 1;
  }

  /** Whether a free step can be taken back. Only a map with edges can have steps that can't. */
  canReturn(from: LatLon, to: LatLon, closed: ClosedTiles): boolean {
    return this.grid.edges === undefined || this.canStep(to, from, closed);
  }

  /** Returns the share of the line that lies before the first obstacle. It's 1 exactly if `canStep` is true. */
  freeShare(from: LatLon, to: LatLon, closed: ClosedTiles): number {
    return this.#clearShare(from, to, GROUND, closed);
  }

  /** Returns whether no wall and no closed door lies on the line. A layer never hides the line's last tile. */
  canSee(from: LatLon, to: LatLon, closed: ClosedTiles): boolean {
    const { grid, plot, cover } = this;
    if (cover === undefined) return this.#clearShare(from, to, WALL - 1, closed) === 1;
    const last = this.tileAt(to);
    const stopsAt = (x: number, y: number): number => (this.#tile(x, y) === last ? 0 : cover.stopsAt(x, y));
    return new TileMap(grid, plot, { stopsAt }).#clearShare(from, to, WALL - 1, closed) === 1;
  }

  /** Returns `wanted` if the step is free. Otherwise the step goes along the wall, or ends in front of it. */
  slide(from: LatLon, wanted: LatLon, closed: ClosedTiles): LatLon {
    const tries = [wanted, { lat: from.lat, lon: wanted.lon }, { lat: wanted.lat, lon: from.lon }];
    const moves = ({ lat, lon }: LatLon): boolean => lat !== from.lat || lon !== from.lon;
    return tries.find((to) => moves(to) && this.canStep(from, to, closed)) ?? this.reach(from, wanted, closed);
  }

  /** Returns `to` if the step is free. Otherwise returns a place on the line just before the first obstacle. */
  reach(from: LatLon, to: LatLon, closed: ClosedTiles, stops: 'steps' | 'sight' = 'steps'): LatLon {
    const highest = stops === 'steps' ? GROUND : WALL - 1;
    if (this.#clearShare(from, to, highest, closed) === 1) return to;
    const north = to.lat - from.lat;
    const east = to.lon - from.lon;
    const units = Math.max(Math.abs(north), Math.abs(east));
    let reached = from;
    // A binary search over the units of the line's longer side.
    for (let free = 0, blocked = units; blocked - free > 1;) {
      const middle = Math.floor((free + blocked) / 2);
      const lat = from.lat + Math.trunc((north * middle) / units);
      const lon = from.lon + Math.trunc((east * middle) / units);
      if (this.#clearShare(from, { lat, lon }, highest, closed) === 1) {
        free = middle;
        reached = { lat, lon };
      } else blocked = middle;
    }
    return reached;
  }

  /** Visits the tiles of a line in order. Through an exact corner, both tiles beside it must be clear too. */
  #clearShare(from: LatLon, to: LatLon, highest: number, closed: ClosedTiles): number {
    const { origin, unitsPerTile: side } = this.plot;
    const hasEdges = this.grid.edges !== undefined;
    const u = from.lon - origin.lon;
    const v = origin.lat - from.lat;
    const du = to.lon - from.lon;
    const dv = from.lat - to.lat;
    const endX = Math.floor((u + du) / side);
    const endY = Math.floor((v + dv) / side);
    const stepX = Math.sign(du);
    const stepY = Math.sign(dv);
    let x = Math.floor(u / side);
    let y = Math.floor(v / side);
    // These count half units from the middle of the first unit to the next edge. So a line and its reverse agree.
    let toEdgeX = du > 0 ? 2 * ((x + 1) * side - u) - 1 : 2 * (u - x * side) + 1;
    let toEdgeY = dv > 0 ? 2 * ((y + 1) * side - v) - 1 : 2 * (v - y * side) + 1;
    while (x !== endX || y !== endY) {
      const order = x === endX ? 1 : y === endY ? -1 : toEdgeX * Math.abs(dv) - toEdgeY * Math.abs(du);
      if (order === 0 && (this.#stops(x + stepX, y, highest, closed) || this.#stops(x, y + stepY, highest, closed)))
        return toEdgeX / (2 * Math.abs(du));
      const lastX = x;
      const lastY = y;
      if (order <= 0) {
        x += stepX;
        toEdgeX += 2 * side;
      }
      if (order >= 0) {
        y += stepY;
        toEdgeY += 2 * side;
      }
      const isBarred = hasEdges && edgeStops(this.grid, this.#tile(lastX, lastY), x - lastX, y - lastY) > highest;
      if (isBarred || this.#stops(x, y, highest, closed))
        return order <= 0 ? (toEdgeX / 2 - side) / Math.abs(du) : (toEdgeY / 2 - side) / Math.abs(dv);
    }
    return 1;
  }

  #stops(x: number, y: number, highest: number, closed: ClosedTiles): boolean {
    const tile = this.#tile(x, y);
    if (drawnAt(this.grid, tile) > highest || closed.has(tile)) return true;
    const { cover } = this;
    return cover !== undefined && (cover.stopsAt(x, y) & (highest === GROUND ? STOPS_STEPS : STOPS_SIGHT)) !== 0;
  }

  #tile(x: number, y: number): number {
    const { width, height } = this.grid;
    return x < 0 || y < 0 || x >= width || y >= height ? -1 : y * width + x;
  }
}
