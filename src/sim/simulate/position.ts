// Where a player of a test stands, and what they see: `ann.position.enter(place)`, `ann.position.things`.
//
// `game.ts` gives each player one. Nobody walks in a test: the player stands there at once.
import { InvalidInputError } from '../../base/errors.ts';
import type { PlayerId } from '../../base/id.ts';
import type { Point } from '../../base/tile-grid.ts';
import { areasOf, layerOf, type LayerSource, type TileArea } from '../../client/map-layers.ts';
import { type Bounds, chunksAround, chunkUnder, isInBounds, pointsIn } from '../../wire/space/chunks.ts';
import type { Place } from '../../wire/calls/calls.ts';
import { typedThings } from '../../client/typed-things.ts';
import type { MapPoint } from '../../world/terrain/ground.ts';
import type { Stay } from '../../world/terrain/terrain.ts';
import type { ShownRow } from '../../world/hooks/shown-rows.ts';
import type { VirtualSpace } from '../cluster/virtual-space.ts';

/** A row that a player of a test sees. Comparisons of whole things skip `place` and `point`. */
export interface SeenThing<At = Point> extends Pick<ShownRow, 'of' | 'key' | 'row'> {
  /** Where the thing is now. */
  readonly place: Place;
  /** The same place on the map. It's `undefined` in a world without maps. */
  readonly point: At | undefined;
}

/** The map or instance that a player of a test is on. */
export interface SeenMap<At = Point> {
  /** No other map or instance has this number. */
  readonly id: number;
  /** The map's name in `tilemaps`. */
  readonly name: string;
  /** Whether `maps.open` has made it. */
  readonly isInstance: boolean;
  /** The player's top speed, in tiles per second. On a level, it's in metres per second. */
  readonly speed: number;
  /** Returns whether a door closes this point now. */
  isClosed(point: At): boolean;
  /** Returns whether a player can stand here: on ground that no layer and no closed door blocks. */
  isFree(point: At): boolean;
  /** The player sees the layers in these areas around them. */
  readonly areas: readonly TileArea[];
}

/** A player's position in a simulated world. Players don't walk there, but arrive immediately. */
export interface Position<At = Point> {
  /**
   * On maps, pass nothing: the player appears where the world has them. On the Earth, pass a place in the region that
   * the player is connected to.
   */
  enter(place?: Place): void;
  /**
   * Moves the player immediately, even past walls. On a map, pass a point or a place, which must be ground. On a level,
   * the player lands on the ground below it, unless a rule lets them fly or swim.
   */
  moveTo(to: Place | At): void;
  /** Takes the player out of the world. */
  leave(): void;
  /** Where the player stands, including moves by rules. It's `undefined` if the player isn't in the world. */
  readonly place: Place | undefined;
  /** The same place on the map. It's `undefined` unless the player is on one. */
  readonly point: At | undefined;
  /** The map or instance that the player is on. */
  readonly map: SeenMap<At> | undefined;
  /** The rows that the player sees. */
  readonly things: readonly SeenThing<At>[];
  /** The other players whom the player sees, by player number. */
  readonly others: ReadonlyMap<number, Place>;
}

export function positionIn(space: VirtualSpace, player: PlayerId): Position {
  const stay = (): Stay | undefined => space.stays?.of(player);
  const position: Position = {
    ...typedThings(() => position.things),
    get others() {
      return space.othersSeenBy(player);
    },
    enter(place) {
      if (space.stays === undefined) return space.stands(player, onEarth(place));
      if (place !== undefined) throw new InvalidInputError('the world has maps: call enter() without a place');
      space.stays.enter(player);
    },
    moveTo(to) {
      space.noteStop(player);
      if (space.stays === undefined) return space.stands(player, onEarth(to));
      const from = stay();
      if (from === undefined) throw new InvalidInputError('the player is on no map yet: call position.enter() first');
      space.stays.walk(player, from, groundOf(from, to));
    },
    // Only the world's type knows this method.
    ...{ layer: (name: string) => layerOf(name, () => layersAround(stay())) },
    leave: () => space.leave(player),
    get place() {
      return space.placeOf(player);
    },
    get point() {
      const now = stay();
      return now?.map.ground.pointOf(now.place);
    },
    get map() {
      const now = stay();
      return now && seenMap(now);
    },
    get things() {
      const ground = stay()?.map.ground;
      return space.seenBy(player).map((shown) => {
        const { of, key, row } = shown;
        const place = space.placeIn(shown) as Place;
        // Tests compare things with objects that have no place.
        const hidden = { place: { value: place }, point: { value: ground?.pointOf(place) } };
        return Object.defineProperties({ of, key, row }, hidden) as SeenThing;
      });
    },
  };
  return position;
}

function onEarth(place: Place | Point | undefined): Place {
  if (place !== undefined && 'lat' in place) return place;
  throw new InvalidInputError('the world has no maps: pass a place with lat and lon');
}

function groundOf({ map: { ground, name, level }, movement }: Stay, to: Place | MapPoint): Place {
  const place = 'lat' in to ? to : ground.placeOf(to);
  const landing = movement !== undefined && ground.isGround(place) ? place : ground.groundAt(place);
  if (landing !== undefined && (ground.hasRoom(landing) || ground.isInClosedDoor(landing))) return landing;
  const advice = level === undefined ? 'a tile of ground' : 'a point above free ground';
  throw new InvalidInputError(`nobody can stand at ${JSON.stringify(to)} on "${name}": choose ${advice}`);
}

function seenMap(stay: Stay): SeenMap {
  const { id, name, isInstance, metresPerTile, tiles, ground, layers } = stay.map;
  const isClosed = (point: Point): boolean => ground.isInClosedDoor(ground.placeOf(point));
  const isFree = (point: Point): boolean =>
    (layers === undefined || isInBounds(chunkUnder(point), chunksOf(stay))) && ground.isFree(ground.placeOf(point));
  const areas = layers === undefined ? [] : areasOf(pointsIn(chunksOf(stay)), tiles.grid);
  return { id, name, isInstance, speed: stay.speed / metresPerTile, isClosed, isFree, areas };
}

/** A real client gets these chunks when it appears. */
function chunksOf({ map: { tiles }, place }: Stay): Bounds {
  return chunksAround(chunkUnder(tiles.pointOf(place)), tiles.grid);
}

function layersAround(stay: Stay | undefined): LayerSource | undefined {
  if (stay?.map.layers === undefined) return undefined;
  const { layers, tiles } = stay.map;
  return {
    ...tiles.grid,
    layers: layers.described,
    codeAt: (layer, x, y) =>
      isInBounds(chunkUnder({ x, y }), chunksOf(stay)) ? layers.codesAt(x, y)[layer] : undefined,
  };
}
