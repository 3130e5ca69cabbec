// Says whether two places lie in one room: an area of ground between walls, water and doors.
//
// A new primary asks it for each player whom a gateway brings back. It explores each room once, and only on demand.
// Layers change rooms at any time, edges may join them in one direction, and a blank map is too large to explore.
// There it searches a short way instead. `level-rooms.ts` answers for levels.
import { hasHeight } from '../../../base/height.ts';
import { drawnAt, GROUND, isBlank } from '../../../base/tile-grid.ts';
import { findPath } from '../../../base/tile-path.ts';
import type { Place } from '../../../wire/calls/calls.ts';
import type { OpenMap } from '../../terrain/terrain.ts';
import { areJoinedOn, footingOn, isOneStep, type Mover } from './level-rooms.ts';
import { unitsBetween } from './lines.ts';

/** Beyond so many tiles, all rooms are forgotten and explored again. A tile takes four bytes. */
const KEPT_TILES_MAX: number = 2 ** 24;

/** Without fixed rooms, the primary saves a player after a walk of this length. So the way to search is short. */
export const UNSAVED_TILES_MAX = 32;
/** A search refuses a farther claim before it generates any chunk, and gives up after so many tiles. */
const CLAIM_TILES_MAX = 512;
const CLAIM_VISITS_MAX = 4_096;
/** Exploring a larger map would stall the primary, so the search comes first there. */
const QUICKLY_EXPLORED_TILES_MAX: number = 2 ** 16;

export function hasFixedRooms({ tiles, level }: OpenMap): boolean {
  return level === undefined && tiles.cover === undefined && tiles.grid.edges === undefined && !isBlank(tiles.grid);
}

/** Returns where a player goes on who was at this place, or `undefined` if nobody can be there. From the air, they land. */
export function footingOf(mover: Mover, place: Place): Place | undefined {
  const { map } = mover;
  if (map.level !== undefined) return footingOn(map.level, mover, place);
  return !hasHeight(place) && drawnAt(map.tiles.grid, map.tiles.tileAt(place)) === GROUND ? place : undefined;
}

/** Returns whether one straight step joins two places. It may pass open doors. */
export function canWalk(mover: Mover, from: Place, to: Place): boolean {
  const { level, tiles, closed } = mover.map;
  return level === undefined ? tiles.canStep(from, to, closed) : isOneStep(level, mover, [from, to], level.closed);
}

export class Rooms {
  /** Each tile's room, or 0 if it's unexplored. Instances with the same tiles and doors share an entry. */
  readonly #byLayout = new Map<string, Int32Array>();
  #keptTiles = 0;

  /** Returns whether a player can have got from one place to the other, without passing a door. */
  canReach(mover: Mover, saved: Place, claimed: Place): boolean {
    const { map } = mover;
    return map.level === undefined
      ? this.areJoined(map, saved, claimed)
      : areJoinedOn(map.level, mover, saved, claimed);
  }

  /** An open doorway belongs to the rooms beside it. A closed one belongs to none. */
  areJoined(map: OpenMap, saved: Place, claimed: Place): boolean {
    const from = map.tiles.tileAt(saved);
    const to = map.tiles.tileAt(claimed);
    if (from === to) return true;
    if (!hasFixedRooms(map)) return hasWay(map, saved, claimed);
    if (!map.tiles.isFree(to, map.closed)) return false;
    if (map.tiles.grid.tiles.length > QUICKLY_EXPLORED_TILES_MAX && hasWay(map, saved, claimed)) return true;
    const rooms = this.#roomsOf(map);
    const floorsOf = (tile: number): readonly number[] =>
      (map.doors.has(tile) ? beside(map, tile) : [tile]).filter((each) => isFloor(map, each));
    const own = floorsOf(from).map((tile) => explore(map, rooms, tile));
    return floorsOf(to).some((tile) => own.includes(rooms[tile] ?? 0));
  }

  forget(): void {
    this.#byLayout.clear();
    this.#keptTiles = 0;
  }

  #roomsOf({ hash, doors, tiles }: OpenMap): Int32Array {
    const layout = `${hash} ${[...doors].join()}`;
    const known = this.#byLayout.get(layout);
    if (known !== undefined) return known;
    const rooms = new Int32Array(tiles.grid.tiles.length);
    if (this.#keptTiles + rooms.length > KEPT_TILES_MAX) this.forget();
    this.#keptTiles += rooms.length;
    this.#byLayout.set(layout, rooms);
    return rooms;
  }
}

/** The way may end in an open doorway, but passes none. */
function hasWay({ tiles, doors, closed }: OpenMap, saved: Place, claimed: Place): boolean {
  if (unitsBetween(saved, claimed) > CLAIM_TILES_MAX * tiles.plot.unitsPerTile) return false;
  const goal = tiles.tileAt(claimed);
  const avoided = { has: (tile: number) => (tile === goal ? closed : doors).has(tile) };
  return findPath(tiles, saved, claimed, { closed: avoided, visitsMax: CLAIM_VISITS_MAX }) !== undefined;
}

/** Returns the number of a tile's room. */
function explore(map: OpenMap, rooms: Int32Array, start: number): number {
  const known = rooms[start] ?? 0;
  if (known !== 0) return known;
  const room = start + 1;
  const open = [start];
  rooms[start] = room;
  const { width } = map.tiles.grid;
  const visit = (tile: number): void => {
    if (rooms[tile] !== 0 || !isFloor(map, tile)) return;
    rooms[tile] = room;
    open.push(tile);
  };
  // A room can have four million tiles, so this loop makes no lists. It follows rows, which lie together in memory.
  for (let tile = open.pop(); tile !== undefined; tile = open.pop()) {
    if (tile >= width) visit(tile - width);
    if (tile + width < rooms.length) visit(tile + width);
    if (tile % width > 0) visit(tile - 1);
    if (tile % width < width - 1) visit(tile + 1);
  }
  return room;
}

function isFloor({ tiles, doors }: OpenMap, tile: number): boolean {
  return tiles.grid.tiles[tile] === GROUND && !doors.has(tile);
}

/** Numbers beyond the map's edge name no tile. */
function beside({ tiles }: OpenMap, tile: number): readonly number[] {
  const { width } = tiles.grid;
  const x = tile % width;
  return [tile - width, tile + width, x > 0 ? tile - 1 : -1, x < width - 1 ? tile + 1 : -1];
}
