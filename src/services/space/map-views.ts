// Makes the dashboard's views of a world's maps: the list with its counts, and the scene of one map.
//
// The primary of the maps' region answers a supervisor with it. It keeps nothing, so it costs nothing while no page asks.
// A scene holds only what all players on that map could see.
import { toBase64Url } from '../../base/base64url.ts';
import { crc32c } from '../../base/crc32c.ts';
import { type PlayerId, playerId } from '../../base/id.ts';
import { firstWithin } from '../../base/reached-limits.ts';
import { isBlank } from '../../base/tile-grid.ts';
import type { Place } from '../../wire/calls/calls.ts';
import { packTiles, PAGE_TILES } from '../../wire/space/map-calls.ts';
import {
  type Figure,
  type ListedMap,
  type MapKind,
  type MapList,
  type MapsQuestion,
  type MapViews,
  type SceneRequest,
  SCENE_DOORS_MAX,
  SCENE_PLAYERS_MAX,
  SCENE_THINGS_MAX,
  type SceneMap,
  type SceneTable,
  type SeenRow,
} from '../../wire/page/map-views.ts';
import { placeAt } from '../../wire/spot.ts';
import type { InstanceCount } from '../../wire/status/status.ts';
import { type Thing, thingId } from '../../wire/space/things.ts';
import { INSTANCES_MAX } from '../../world/maps/instances.ts';
import type { OpenMap, Terrain } from '../../world/terrain/terrain.ts';
import { layersOf } from './layer-views.ts';
import type { PlacedThings } from './placed-things.ts';
import { topViewOf } from './top-view.ts';

/** Positions are rounded to a hundredth of a tile. */
const STEPS_PER_TILE = 100;
/** Pages take turns at the layers, each for this long. So more pages cost the primary no more tiles. */
const TURN_MS = 250;
const KEY_LENGTH_MAX = 256;
/** Only so many bytes of a thing's table and key count for its number. */
const ID_BYTES_MAX = 1_024;

const encoder = new TextEncoder();
const idBytes = new Uint8Array(ID_BYTES_MAX);

/** The region that holds the maps, at one moment. */
export interface WatchedMaps {
  readonly terrain: Terrain;
  readonly players: Iterable<Standing>;
  readonly things: PlacedThings;
  isHidden?(player: PlayerId): boolean;
  /** Things walk by this time, in Unix milliseconds. */
  readonly timeMs: number;
  /** Returns false for a place of another zone. */
  serves?(place: Place): boolean;
}

export interface Standing {
  readonly player: PlayerId;
  readonly place: Place;
}

export function mapViewsOf(watched: WatchedMaps, { wantsList, requests }: MapsQuestion): MapViews {
  const { terrain } = watched;
  const playersOn = Map.groupBy(watched.players, ({ place }) => terrain.mapAt(place)?.id);
  const open = [...terrain.all()];
  const asking = requests.filter(({ blocks }) => blocks);
  const inTurn = asking[Math.floor(watched.timeMs / TURN_MS) % asking.length];
  const scenes = requests.map((request) => {
    const map = request.map === null ? terrain.stayOf(request.player).map : open.find(({ id }) => id === request.map);
    const isSecret =
      request.map === null && request.player > 0 && watched.isHidden?.(playerId(request.player)) === true;
    const scene =
      map === undefined || isSecret ? null : sceneOf(topViewOf(map), playersOn.get(map.id) ?? [], request, watched);
    const isServed = map !== undefined && watched.serves?.(map.tiles.plot.origin) !== false;
    const layers = isServed && layersOf(map, (request === inTurn && request.blocks) || undefined);
    return { kind: 'scene', wish: request, map: scene && { ...scene, ...layers } } as const;
  });
  return { list: wantsList ? listOf(open, playersOn, watched) : undefined, scenes };
}

/** Counts the instances on the plots that a log serves. */
export function instancesIn(terrain: Terrain, isServed: (place: Place) => boolean = () => true): InstanceCount {
  let open = 0;
  for (const { isInstance, isFurtherChannel = false, tiles } of terrain.all())
    if ((isInstance || isFurtherChannel) && isServed(tiles.plot.origin)) open += 1;
  return { open, max: INSTANCES_MAX };
}

function listOf(
  open: readonly OpenMap[],
  playersOn: ReadonlyMap<number | undefined, readonly Standing[]>,
  { terrain, things }: WatchedMaps,
): MapList {
  const thingsOn = new Map<number | undefined, number>();
  for (const { place, count } of things.counts()) {
    const id = terrain.mapAt(place)?.id;
    thingsOn.set(id, (thingsOn.get(id) ?? 0) + count);
  }
  const listed = ({ id }: OpenMap): ListedMap => [id, playersOn.get(id)?.length ?? 0, thingsOn.get(id) ?? 0];
  const kinds = Array.from(
    Map.groupBy(open, ({ name }) => name),
    ([name, maps]): MapKind => ({ name, isInstance: maps[0]?.isInstance === true, open: maps.map(listed) }),
  );
  return { kind: 'maps', kinds, instancesMax: INSTANCES_MAX };
}

function sceneOf(map: OpenMap, players: readonly Standing[], request: SceneRequest, watched: WatchedMaps): SceneMap {
  const { id, name, isInstance, hash, metresPerTile, tiles } = map;
  const { width, height } = tiles.grid;
  const middle = tiles.placeOf({ x: width / 2, y: height / 2 });
  const things = watched.things.within(middle, (Math.max(width, height) * metresPerTile) / 2);
  const shownThings = things.slice(0, SCENE_THINGS_MAX);
  const selectedFirst = players.toSorted(
    (a, b) => Number(b.player === request.player) - Number(a.player === request.player),
  );
  const shownPlayers = selectedFirst.slice(0, SCENE_PLAYERS_MAX);
  const selected = [
    ...(request.thing === null ? [] : things.filter((thing) => numberOf(thing) === request.thing)),
    ...(shownPlayers[0]?.player === request.player ? watched.things.movingWith(playerId(request.player)) : []),
  ];
  return {
    ...{ id, name, isInstance, hash, width, height, metresPerTile },
    ...(isBlank(tiles.grid) && { isBlank: true }),
    ...(map.level && { isLevel: true }),
    ...pageOf(map, request.tilesFrom),
    doors: firstWithin([...map.doors], SCENE_DOORS_MAX, 'listed-rows', 'the dashboard').map((tile) => [
      tile,
      map.closed.has(tile),
    ]),
    players: shownPlayers.map(({ player, place }) => figureOf(player, place, map)),
    tables: tablesOf(shownThings, map, watched),
    omitted: players.length - shownPlayers.length + things.length - shownThings.length,
    selected: selected.map(({ of, key, row }): SeenRow => ({ of, key: key.slice(0, KEY_LENGTH_MAX), row })),
  };
}

function pageOf({ tiles: { grid } }: OpenMap, from: number | null): Pick<SceneMap, 'page'> {
  if (from === null || from >= grid.tiles.length) return {};
  const next = from + PAGE_TILES < grid.tiles.length ? from + PAGE_TILES : null;
  return { page: { tiles: toBase64Url(packTiles(grid.tiles, from)), next } };
}

function tablesOf(things: readonly Thing[], map: OpenMap, { terrain, timeMs }: WatchedMaps): readonly SceneTable[] {
  return Array.from(
    Map.groupBy(things, ({ of }) => of),
    ([of, rows]) => ({
      of,
      isDoors: terrain.doorColumns.some((door) => door.of === of),
      things: rows.map((thing) => figureOf(numberOf(thing), placeAt(thing.place, timeMs), map)),
    }),
  );
}

function figureOf(number: number, place: Place, { tiles }: OpenMap): Figure {
  const { x, y } = tiles.pointOf(place);
  return [number, Math.round(x * STEPS_PER_TILE) / STEPS_PER_TILE, Math.round(y * STEPS_PER_TILE) / STEPS_PER_TILE];
}

/** Every primary gives a thing the same number, so a selection survives a failover. */
function numberOf(thing: Thing): number {
  return crc32c(idBytes, 0, encoder.encodeInto(thingId(thing), idBytes).written) >>> 0;
}
