// Finds out whether a channel's closed doors would shut in a player who comes from the same spot of another channel.
//
// `stays.ts` asks. Each channel has its own doors, so the player may never have opened these.
import type { LatLon } from '../../base/earth.ts';
import { isSamePlace } from '../../base/height.ts';
import { BoxIndex } from '../../base/levels/box-index.ts';
import type { Barriers } from '../../base/levels/boxes.ts';
import { connectionOf } from '../../base/levels/floor-connection.ts';
import { LEVEL_CM_MAX } from '../../base/levels/level.ts';
import { edgeStops } from '../../base/tile-edges.ts';
import { drawnAt, GROUND, type TileGrid } from '../../base/tile-grid.ts';
import type { ClosedTiles } from '../../base/tile-map.ts';
import { coveredTiles } from '../../wire/space/map-calls.ts';
import type { LaidMap } from './laid-map.ts';
import type { LevelGround } from './level-ground.ts';
import type { PlotRegister } from './plot-register.ts';

// Logs are replayed to what they came to, so this figure stays as it is.
/** An area with more tiles is no closed room. That keeps a log-in's search below about 10 ms. */
const ROOM_TILES_MAX: number = 2 ** 18;
/** On a level, a perch that creatures can't reach may lie in a closed room if a closed door is this near. */
const PERCH_CM = 5_000;

const STEPS = [
  [1, 0],
  [0, 1],
  [-1, 0],
  [0, -1],
] as const;

/** An area that only a portal reaches doesn't count, unless it has a closed door. */
export function isBehindClosedDoors(register: PlotRegister, channel: LaidMap, place: LatLon): boolean {
  if (!register.placed.hasDoors || !channel.isGround(place)) return false;
  if (channel.level !== undefined) return isShutInOnLevel(register, channel, channel.level, place);
  const closed = closedTilesOf(register, channel);
  if (closed === undefined) return false;
  const { tiles, spawn } = channel;
  const [start, goal] = [tiles.tileAt(place), tiles.tileAt(spawn)];
  if (start !== goal && closed.has(start)) return true;
  // With one-way edges, the way in and the way out differ.
  const directions = tiles.grid.edges === undefined ? [false] : [false, true];
  return directions.some((isBackwards) => endsAtDoor(tiles.grid, closed, { start, goal, isBackwards }));
}

function isShutInOnLevel(register: PlotRegister, channel: LaidMap, level: LevelGround, place: LatLon): boolean {
  const [start, goal] = [level.frame.atOf(place), level.frame.atOf(channel.spawn)];
  const closed = level.closed.boxes().length > 0 ? level.closed : assumedDoors(register, channel, level);
  if (isSamePlace(place, channel.spawn) || closed.near(start, goal, LEVEL_CM_MAX).length === 0) return false;
  if (level.meets(closed, start)) return true;
  const connection = connectionOf(level, start, goal, closed);
  const isPerch = connection === 'apart' || connection === 'no-floor';
  return connection === 'shut' || (isPerch && closed.near(start, start, PERCH_CM).length > 0);
}

/** As on tiles, all doors count as closed if this log lacks the channel's own. */
function assumedDoors(register: PlotRegister, { name }: LaidMap, { doorways }: LevelGround): Barriers {
  const known = register
    .channelsOf(name)
    .values()
    .map(({ level }) => level?.closed.boxes() ?? []);
  return new BoxIndex([...new Set([...doorways.boxes, ...(known.find(({ length }) => length > 0) ?? [])])]);
}

/** This log lacks the doors of a new channel, and of another zone's. There, every door of the map counts as closed. */
function closedTilesOf(register: PlotRegister, channel: LaidMap): ClosedTiles | undefined {
  const own = doorTilesOf(register, channel);
  if (own.length > 0) {
    const closed = new Set(own.filter((tile) => channel.closed.has(tile)));
    return closed.size === 0 ? undefined : closed;
  }
  const known = register.channelsOf(channel.name).values();
  const doors = new Set(known.map((each) => doorTilesOf(register, each)).find(({ length }) => length > 0));
  if (doors.size === 0 && !channel.blueprint.objects.some(({ type }) => type === 'door')) return undefined;
  return { has: (tile) => doors.has(tile) || channel.gates.isDoorway(tile) };
}

function doorTilesOf({ placed }: PlotRegister, { plot, tiles, gates }: LaidMap): readonly number[] {
  return placed
    .doorsOn(plot)
    .flatMap((door) => coveredTiles(tiles.tileAt(door.place), gates.coversOf(door), tiles.grid));
}

interface Search {
  readonly start: number;
  readonly goal: number;
  /** It finds the tiles from which a player can walk to `start`. */
  readonly isBackwards: boolean;
}

/** Returns whether the area around `start` lacks `goal`, and borders on a closed door. */
function endsAtDoor(grid: TileGrid, closed: ClosedTiles, { start, goal, isBackwards }: Search): boolean {
  const { width, height } = grid;
  const isSeen = new Uint8Array(width * height);
  const found = [start];
  let hasDoor = false;
  isSeen[start] = 1;
  for (const tile of found) {
    if (tile === goal || found.length > ROOM_TILES_MAX) return false;
    for (const [across, down] of STEPS) {
      const x = (tile % width) + across;
      const next = tile + down * width + across;
      if (x < 0 || x >= width || isSeen[next] !== 0 || drawnAt(grid, next) !== GROUND) continue;
      const edge = isBackwards ? edgeStops(grid, next, -across, -down) : edgeStops(grid, tile, across, down);
      if (edge !== GROUND) continue;
      isSeen[next] = 1;
      if (closed.has(next)) hasDoor = true;
      else found.push(next);
    }
  }
  return hasDoor;
}
