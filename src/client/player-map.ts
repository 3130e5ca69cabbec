// Shows a game the map that its player is on, with everything measured in tiles.
//
// `map-stay.ts` makes one for each map that the player comes to. Beneath it, the client computes in latitude and
// longitude, with the code by which the server checks steps.
import type { KnownChunks } from './known-chunks.ts';
import { areasOf, type LayerSource, type TileArea } from './map-layers.ts';
import type { Seen } from './motion.ts';
import type { Velocity } from '../base/dead-reckoning.ts';
import { InvalidInputError } from '../base/errors.ts';
import { drawnAt, GROUND, type Point, WATER } from '../base/tile-grid.ts';
import type { LayerDescription } from '../base/tile-layers.ts';
import type { ClosedTiles, TileMap, Walls } from '../base/tile-map.ts';
import { findPath, VISITS_MAX } from '../base/tile-path.ts';
import type { Place } from '../wire/calls/calls.ts';
import { coveredTiles, COVERS, type MapNews } from '../wire/space/map-calls.ts';
import type { SeenThing } from '../wire/space/things.ts';

/** No game has a reason to name a point farther from a map's corner, in tiles. */
const COORDINATE_MAX = 20_000;

/** Another player on the map, at their predicted position. The prediction stops at walls and closed doors. */
export interface MapPlayer<At extends Point = Point> extends Point {
  /** The player's velocity, in tiles per second, or on a level in metres per second. */
  readonly velocity: At;
}

/** A thing on the map, at its current position. */
export interface MapThing<At extends Point = Point> extends Point, Omit<SeenThing, 'place'> {
  /** The thing's velocity, in tiles per second, or on a level in metres per second. */
  readonly velocity: At;
}

/** The type of `me.position.map`: the map or instance that the player is on. Points are in tiles, but see `PlayerLevel`. */
export interface PlayerMap<At extends Point = Point> {
  /** The number of this map or instance. No other one ever gets it. */
  readonly id: number;
  /** The map's name in `tilemaps`. All its instances have the same one. */
  readonly name: string;
  /** Whether this is an instance, which closes at some time. */
  readonly isInstance: boolean;
  /** The number of tiles in a row. */
  readonly width: number;
  /** The number of rows. */
  readonly height: number;
  /** The length of a tile's side, in metres. */
  readonly metresPerTile: number;
  /** The player's top speed, in tiles per second. */
  readonly speed: number;
  /** The other players in sight, by player number. */
  readonly others: ReadonlyMap<number, MapPlayer<At> & At>;
  /** The things in sight, by the same numbers as in `position.things`. */
  readonly things: ReadonlyMap<number, MapThing<At> & At>;
  /** The client knows the layers in these areas around the player. All other tiles of a map with layers count as blocked. */
  readonly areas: readonly TileArea[];
  /** Returns the tile under a point as it's drawn, without layers. Everything outside the map is a wall. */
  tileAt(point: Point): 'ground' | 'water' | 'wall';
  /** Whether a door closes the tile under a point. A door that is out of sight counts as open. */
  isClosed(point: Point): boolean;
  /** Returns whether a player can stand at a point: on ground that no layer and no closed door blocks. */
  isFree(point: Point): boolean;
  /** Whether a player can walk the straight line. */
  canStep(from: Point, to: Point): boolean;
  /** Returns whether no wall, layer or closed door hides the straight line. Water doesn't stop sight. */
  canSee(from: Point, to: Point): boolean;
  /** Returns where a step ends: at `wanted` if the line is free, otherwise along the wall or in front of it. */
  slide(from: Point, wanted: Point): Point;
  /** Returns the ends of a path's straight legs, or `undefined` if a search of 65,536 tiles finds none. */
  path(from: Point, to: Point): readonly Point[] | undefined;
  /** Converts the value of a `t.place`, such as in a call's result, to a point. */
  pointOf(place: Place): At;
  /** Converts a point to the value of a `t.place`, such as for a call's arguments. */
  placeOf(point: At): Place;
}

/** Lists the players and things in sight, on any map. */
export interface Sight {
  others(): ReadonlyMap<number, Seen>;
  things(): ReadonlyMap<number, SeenThing>;
}

const STANDING: Velocity = { north: 0, east: 0 };

export class KnownMap implements PlayerMap, Walls, LayerSource {
  readonly #tiles: TileMap | undefined;
  /** A later push may change the speed and the door columns. */
  news: MapNews;
  readonly #sight: Sight;
  readonly #chunks: KnownChunks | undefined;
  #closed: ReadonlySet<number> | undefined;

  constructor(news: MapNews, tiles: TileMap | undefined, sight: Sight, chunks?: KnownChunks) {
    this.#chunks = chunks;
    this.news = news;
    this.#tiles = tiles;
    this.#sight = sight;
  }

  /** Throws on a level. So does each method that needs tiles. */
  get tiles(): TileMap {
    if (this.#tiles !== undefined) return this.#tiles;
    throw new InvalidInputError(
      `"${this.name}" is a level, and has no tiles. Use your game's physics there, and call position.moveTo({ x, y, z })`,
    );
  }

  /** A client knows no walls of a level. */
  get walls(): Walls | undefined {
    return this.#tiles && this;
  }

  get id(): number {
    return this.news.id;
  }

  get name(): string {
    return this.news.name;
  }

  get isInstance(): boolean {
    return this.news.isInstance;
  }

  get width(): number {
    return this.news.width;
  }

  get height(): number {
    return this.news.height;
  }

  get metresPerTile(): number {
    return this.news.metresPerTile;
  }

  get speed(): number {
    return this.news.speed / this.news.metresPerTile;
  }

  /** The set stays the same object until a door or a layer changes. */
  get closed(): ClosedTiles {
    this.#closed ??= new Set(
      [...this.#sight.things().values()]
        .filter(({ of, row }) => this.news.doors.some((door) => door.of === of && row[door.column] === true))
        .flatMap(({ place, row }) => coveredTiles(this.tiles.tileAt(place), row[COVERS], this.news)),
    );
    return this.#closed;
  }

  get others(): ReadonlyMap<number, MapPlayer> {
    const others = new Map<number, MapPlayer>();
    for (const [player, seen] of this.#sight.others()) {
      if (this.holds(seen)) others.set(player, { ...this.pointOf(seen), velocity: this.perSecond(seen) });
    }
    return others;
  }

  get things(): ReadonlyMap<number, MapThing> {
    const things = new Map<number, MapThing>();
    for (const [number, { place, ...thing }] of this.#sight.things()) {
      if (!this.holds(place)) continue;
      things.set(number, { ...thing, ...this.pointOf(place), velocity: this.perSecond(place.way ?? STANDING) });
    }
    return things;
  }

  /** It's `undefined` while the client has no chunks of this map. */
  get chunks(): KnownChunks | undefined {
    return this.#chunks?.belongTo(this.news) === true ? this.#chunks : undefined;
  }

  get areas(): readonly TileArea[] {
    return areasOf(this.chunks?.all ?? [], this);
  }

  get layers(): readonly LayerDescription[] {
    return this.chunks?.source?.layers ?? [];
  }

  codeAt(layer: number, x: number, y: number): number | undefined {
    return this.chunks?.valueAt(layer + 1, x, y);
  }

  /** Whether a place lies on this map, and not on another plot. */
  holds(place: Place): boolean {
    // Each frame asks this and `pointOf` for every figure, so both spare the getter.
    return (this.#tiles ?? this.tiles).tileAt(place) >= 0;
  }

  forgetDoors(): void {
    this.#closed = undefined;
  }

  tileAt(point: Point): 'ground' | 'water' | 'wall' {
    const tile = drawnAt(this.tiles.grid, this.#tileUnder(point));
    return tile === GROUND ? 'ground' : tile === WATER ? 'water' : 'wall';
  }

  isClosed(point: Point): boolean {
    return this.closed.has(this.#tileUnder(point));
  }

  isFree(point: Point): boolean {
    return this.tiles.isFree(this.#tileUnder(point), this.closed);
  }

  canStep(from: Point, to: Point): boolean {
    return this.tiles.canStep(this.placeOf(from), this.placeOf(to), this.closed);
  }

  canSee(from: Point, to: Point): boolean {
    return this.tiles.canSee(this.placeOf(from), this.placeOf(to), this.closed);
  }

  slide(from: Point, wanted: Point): Point {
    return this.pointOf(this.tiles.slide(this.placeOf(from), this.placeOf(wanted), this.closed));
  }

  path(from: Point, to: Point): readonly Point[] | undefined {
    return pathOn(this, this.placeOf(from), this.placeOf(to))?.map((end) => this.pointOf(end));
  }

  pointOf(place: Place): Point {
    return (this.#tiles ?? this.tiles).pointOf(place);
  }

  placeOf(point: Point): Place {
    return this.tiles.placeOf(checkedPoint(point));
  }

  #tileUnder(point: Point): number {
    return this.tiles.tileAt(this.placeOf(point));
  }

  protected perSecond({ north, east }: Velocity): Point {
    const { unitsPerTile } = this.news;
    return { x: east / unitsPerTile, y: (0 - north) / unitsPerTile };
  }
}

export function pathOn({ tiles, closed }: Walls, from: Place, to: Place): Place[] | undefined {
  return findPath(tiles, from, to, { closed, visitsMax: VISITS_MAX });
}

/** Throws `InvalidInputError` for anything but two numbers. */
export function checkedPoint(point: Point): Point {
  if (isCoordinate(point.x) && isCoordinate(point.y)) return point;
  throw new InvalidInputError(
    `x and y must be numbers within ${COORDINATE_MAX} tiles, but are ${point.x} and ${point.y}`,
  );
}

function isCoordinate(value: number): boolean {
  return Number.isFinite(value) && Math.abs(value) <= COORDINATE_MAX;
}
