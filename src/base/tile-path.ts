// Finds a path around walls, water, edges and closed doors, and returns it as straight legs.
//
// Rules call it through `maps.walk`, and clients for a click. Replays depend on its results, so they must never change.
// Invariants: costs are integers, ties have a fixed order, and a diagonal step needs both tiles beside it.
// Source: A* (Hart, Nilsson and Raphael, 1968), with the octile distance as its estimate.
import type { LatLon } from './earth.ts';
import { edgeStops } from './tile-edges.ts';
import { GROUND, isBlank, type TileGrid } from './tile-grid.ts';
import { STOPS_STEPS } from './tile-layers.ts';
import type { ClosedTiles, TileMap } from './tile-map.ts';

/** No search visits more tiles, so that an entry of its queue fits into one number. */
export const VISITS_MAX = 65_536;

/** A search avoids these tiles, and gives up at this limit. */
export interface PathLimits {
  readonly closed: ClosedTiles;
  /** The search gives up after visiting this many tiles. */
  readonly visitsMax: number;
}

/**
 * Returns the ends of a path's straight legs. The last one is `to`, and each leg passes `canStep`. Returns `undefined`
 * if the search finds no path within its limits. As for a step, the tile under `from` may be blocked.
 */
export function findPath(map: TileMap, from: LatLon, to: LatLon, limits: PathLimits): LatLon[] | undefined {
  if (map.canStep(from, to, limits.closed)) return [to];
  if (!search.run(map, from, to, limits)) return undefined;
  const ends: LatLon[] = [];
  for (let step = 0; step < search.steps;) {
    step = search.lastInLine(ends.at(-1) ?? from, step);
    ends.push(search.placeOf(step));
  }
  return ends;
}

/**
 * Returns the end of the first leg of `findPath`. If `accepts` refuses that end, the leg gets shorter, down to one tile.
 * It calls `gaveUp` if the search ends at its limit.
 */
export function firstLeg(
  map: TileMap,
  from: LatLon,
  to: LatLon,
  limits: PathLimits & { accepts(end: LatLon): boolean; gaveUp?(): void },
): LatLon | undefined {
  if (map.canStep(from, to, limits.closed) && limits.accepts(to)) return to;
  if (!search.run(map, from, to, limits)) {
    if (search.hasGivenUp) limits.gaveUp?.();
    return undefined;
  }
  let step = search.lastInLine(from, 0);
  while (step > 1 && !limits.accepts(search.placeOf(step))) step--;
  return search.placeOf(step);
}

const STRAIGHT_COST = 5;
const DIAGONAL_COST = 7;
/** A visit finds at most this many tiles. */
const NEIGHBOURS = 8;
/** A search finds fewer tiles than this, and every estimate on a drawn map is below the second number. */
const NODES = 2 ** 19;
const ESTIMATES = 2 ** 14;
/** The cost of a node that was visited. No later path is cheaper. */
const VISITED = -1;

/** A binary heap of numbers. */
class Queue {
  size = 0;
  readonly #items: Float64Array;

  constructor(capacity: number) {
    this.#items = new Float64Array(capacity);
  }

  add(item: number): void {
    const items = this.#items;
    let at = this.size++;
    while (at > 0 && (items[(at - 1) >> 1] ?? 0) > item) {
      items[at] = items[(at - 1) >> 1] ?? 0;
      at = (at - 1) >> 1;
    }
    items[at] = item;
  }

  /** Removes the least item, and returns the node in its lowest bits. */
  takeNode(): number {
    const items = this.#items;
    const least = items[0] ?? 0;
    const last = items[--this.size] ?? 0;
    let at = 0;
    for (let child = 1; child < this.size; child = 2 * at + 1) {
      if (child + 1 < this.size && (items[child + 1] ?? 0) < (items[child] ?? 0)) child++;
      if ((items[child] ?? 0) >= last) break;
      items[at] = items[child] ?? 0;
      at = child;
    }
    items[at] = last;
    return least & (NODES - 1);
  }
}

/** One search at a time. Its arrays only grow, so a drawn map costs no allocation. A node is a found tile. */
class Search {
  /** How many steps the last path has. */
  steps = 0;
  #map: TileMap | undefined;
  #closed: ClosedTiles | undefined;
  #to: LatLon = { lat: 0, lon: 0 };
  #ground: Uint8Array = new Uint8Array(0);
  /** The grid, if it has edges. */
  #edged: TileGrid | undefined;
  #width = 0;
  #height = 0;
  #goalX = 0;
  #goalY = 0;
  #nodes = 0;
  /** By tile. An entry counts only if `#tileOf` points back to it, so nothing needs clearing. */
  #nodeOf = new Int32Array(0);
  /** A blank map is too large for `#nodeOf`, so its search uses this instead. */
  #sparseNodeOf: Map<number, number> | undefined;
  #tileOf = new Int32Array(0);
  #costOf = new Int32Array(0);
  #parentOf = new Int32Array(0);
  /** The tiles of the last path, by step. */
  #path = new Int32Array(0);
  #queue = new Queue(0);
  readonly #probe = { lat: 0, lon: 0 };
  /** Whether the last search ended with tiles left to visit. */
  hasGivenUp = false;

  /** Returns whether it has found a path. */
  run(map: TileMap, from: LatLon, to: LatLon, { closed, visitsMax }: PathLimits): boolean {
    this.hasGivenUp = false;
    const start = map.tileAt(from);
    const goal = map.tileAt(to);
    if (start < 0 || (goal !== start && !map.isFree(goal, closed))) return false;
    const visits = Math.min(visitsMax, VISITS_MAX);
    this.#begin(map, goal, visits);
    this.#closed = closed;
    this.#to = to;
    this.#reach(start % this.#width, Math.floor(start / this.#width), 0, -1);
    for (let left = visits; left > 0 && this.#queue.size > 0;) {
      const node = this.#queue.takeNode();
      if (this.#costOf[node] === VISITED) continue;
      if (this.#tileOf[node] === goal) {
        this.#trace(node);
        return true;
      }
      this.#visit(node);
      left--;
    }
    this.hasGivenUp = this.#queue.size > 0;
    return false;
  }

  /** Returns the last step after `step` up to which a straight line from `from` reaches every step. */
  lastInLine(from: LatLon, step: number): number {
    const map = this.#map;
    const closed = this.#closed;
    if (map === undefined || closed === undefined) return this.steps;
    let last = step + 1;
    while (last < this.steps && map.canStep(from, this.#point(last + 1), closed)) last++;
    return last;
  }

  /** Returns the middle of a step's tile, or the goal itself for the last step. */
  placeOf(step: number): LatLon {
    const { lat, lon } = this.#point(step);
    return { lat, lon };
  }

  /** The next call overwrites the result. */
  #point(step: number): LatLon {
    if (step >= this.steps || this.#map === undefined) return this.#to;
    const { origin, unitsPerTile: side } = this.#map.plot;
    const tile = this.#path[step] ?? 0;
    this.#probe.lat = origin.lat - Math.floor(tile / this.#width) * side - (side >> 1);
    this.#probe.lon = origin.lon + (tile % this.#width) * side + (side >> 1);
    return this.#probe;
  }

  #begin(map: TileMap, goal: number, visits: number): void {
    const { width, height, tiles } = map.grid;
    this.#map = map;
    this.#ground = tiles;
    this.#edged = map.grid.edges === undefined ? undefined : map.grid;
    this.#width = width;
    this.#height = height;
    this.#goalX = goal % width;
    this.#goalY = Math.floor(goal / width);
    this.#nodes = 0;
    this.#queue.size = 0;
    this.#sparseNodeOf = isBlank(map.grid) ? new Map() : undefined;
    if (this.#nodeOf.length < tiles.length) this.#nodeOf = new Int32Array(tiles.length);
    const capacity = Math.ceil(visits) * NEIGHBOURS + 1;
    if (this.#tileOf.length >= capacity) return;
    this.#costOf = new Int32Array(capacity);
    this.#parentOf = new Int32Array(capacity);
    this.#path = new Int32Array(capacity);
    this.#queue = new Queue(capacity);
    // This comes last, because a query's time limit may end the search anywhere.
    this.#tileOf = new Int32Array(capacity);
  }

  /** The order of the neighbours decides between equal paths. */
  #visit(node: number): void {
    const tile = this.#tileOf[node] ?? 0;
    const x = tile % this.#width;
    const y = Math.floor(tile / this.#width);
    const straight = (this.#costOf[node] ?? 0) + STRAIGHT_COST;
    const diagonal = (this.#costOf[node] ?? 0) + DIAGONAL_COST;
    this.#costOf[node] = VISITED;
    const north = this.#isFree(x, y - 1);
    const east = this.#isFree(x + 1, y);
    const south = this.#isFree(x, y + 1);
    const west = this.#isFree(x - 1, y);
    if (north) this.#reach(x, y - 1, straight, node);
    if (east) this.#reach(x + 1, y, straight, node);
    if (south) this.#reach(x, y + 1, straight, node);
    if (west) this.#reach(x - 1, y, straight, node);
    if (north && east && this.#isFree(x + 1, y - 1)) this.#reach(x + 1, y - 1, diagonal, node);
    if (south && east && this.#isFree(x + 1, y + 1)) this.#reach(x + 1, y + 1, diagonal, node);
    if (south && west && this.#isFree(x - 1, y + 1)) this.#reach(x - 1, y + 1, diagonal, node);
    if (north && west && this.#isFree(x - 1, y - 1)) this.#reach(x - 1, y - 1, diagonal, node);
  }

  #isFree(x: number, y: number): boolean {
    if (x < 0 || y < 0 || x >= this.#width || y >= this.#height) return false;
    const tile = y * this.#width + x;
    const sparse = this.#sparseNodeOf;
    if (sparse === undefined && this.#ground[tile] !== GROUND) return false;
    // Asking for a door or a layer is dear, and every node but the first is known to be free.
    const node = (sparse === undefined ? this.#nodeOf[tile] : sparse.get(tile)) ?? 0;
    if (node > 0 && node < this.#nodes && this.#tileOf[node] === tile) return true;
    return this.#closed?.has(tile) !== true && ((this.#map?.cover?.stopsAt(x, y) ?? 0) & STOPS_STEPS) === 0;
  }

  #isBarred(grid: TileGrid, node: number, x: number, y: number): boolean {
    const from = this.#tileOf[node] ?? 0;
    return edgeStops(grid, from, x - (from % grid.width), y - Math.floor(from / grid.width)) !== GROUND;
  }

  /** Queues a tile, unless an edge bars the step, or a path to it is known that costs no more. */
  #reach(x: number, y: number, cost: number, parent: number): void {
    if (this.#edged !== undefined && parent >= 0 && this.#isBarred(this.#edged, parent, x, y)) return;
    const tile = y * this.#width + x;
    const sparse = this.#sparseNodeOf;
    let node = (sparse === undefined ? this.#nodeOf[tile] : sparse.get(tile)) ?? 0;
    if (node >= this.#nodes || this.#tileOf[node] !== tile) {
      node = this.#nodes++;
      if (sparse === undefined) this.#nodeOf[tile] = node;
      else sparse.set(tile, node);
      this.#tileOf[node] = tile;
    } else if ((this.#costOf[node] ?? 0) <= cost) return;
    this.#costOf[node] = cost;
    this.#parentOf[node] = parent;
    const across = Math.abs(x - this.#goalX);
    const down = Math.abs(y - this.#goalY);
    const estimate = STRAIGHT_COST * Math.abs(across - down) + DIAGONAL_COST * Math.min(across, down);
    // The cheapest whole path comes first, then the tile nearest to the goal, then the tile that was found first.
    this.#queue.add(((cost + estimate) * ESTIMATES + Math.min(estimate, ESTIMATES - 1)) * NODES + node);
  }

  #trace(goal: number): void {
    this.steps = 0;
    for (let node = goal; node > 0; node = this.#parentOf[node] ?? 0) this.steps++;
    for (let node = goal, step = this.steps; step > 0; node = this.#parentOf[node] ?? 0, step--)
      this.#path[step] = this.#tileOf[node] ?? 0;
  }
}

const search = new Search();
