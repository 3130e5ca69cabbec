// The types by which a studio's rules use maps. `rule-maps.ts` implements them.
import type { Point } from '../../base/tile-grid.ts';
import type { Place } from '../../wire/calls/calls.ts';
import type { Spot } from '../../wire/spot.ts';

/** An object that the map's author has placed, such as a monster or a door. `x` and `y` are its middle, in tiles. */
export interface MapObject extends Point {
  /** No other object of any map or instance has this number. It stays the same when you edit the map. */
  readonly id: number;
  /** The object's name in the map editor. */
  readonly name: string;
  /** The object's class or type in the map editor. */
  readonly type: string;
  /** The object's middle, for a `t.place` column or for `move`. */
  readonly place: Place;
  /** The width in tiles. A point has 0. */
  readonly width: number;
  /** The height in tiles. A point has 0. */
  readonly height: number;
  /** The object's custom properties. */
  readonly properties: Readonly<Record<string, string | number | boolean>>;
}

/** A map, or one instance of a map. */
export interface GameMap<Name extends string = string> {
  /** No other map or instance ever gets this number. */
  readonly id: number;
  /** The name that you gave the map in `tilemaps`. */
  readonly name: Name;
  /** Whether `maps.open` has made it. */
  readonly isInstance: boolean;
  /** The place of the `spawn` object. On a map without one, it's the first tile of ground. */
  readonly spawn: Place;
  /** The width in tiles. */
  readonly width: number;
  /** The height in tiles. */
  readonly height: number;
  /** Returns the objects of one type, or all objects. After an edit, the map of `.opened` has only the changed ones. */
  objects(type?: string): readonly MapObject[];
  /** Converts a place to tiles. For a thing that walks, pass `placeAt(place, now)`. */
  pointOf(place: Place): Point;
  /** Converts tiles to a place. The middle of the top left tile is `{ x: 0.5, y: 0.5 }`. */
  placeOf(point: Point): Place;
}

/** The options of `maps.ray`. */
export interface RayOptions {
  /** The ray's length if nothing stops it, up to 500. */
  readonly metres: number;
  /** With `sight`, the default, the ray passes water and fences. With `steps`, it ends where a walker must stop. */
  readonly stops?: 'sight' | 'steps';
  /** On a level, a ray of sight begins this many metres above its place. The default is the height of a player's eyes. */
  readonly startHeight?: number;
}

/** The free part of a straight line, as `maps.ray` returns it. */
export interface Ray {
  /** The ray's last place. It lies just before the obstacle, if there is one. */
  readonly end: Place;
  /** The distance from the start to `end`. */
  readonly metres: number;
  /** Whether an obstacle has ended the ray early. */
  readonly isBlocked: boolean;
  /**
   * Returns after how many metres the ray passes a place within `radius` metres, or `undefined` if it misses. On a level,
   * the target stands on its place, and is `height` metres tall. The default is a player's height.
   */
  hits(place: Spot | null | undefined, radius: number, height?: number): number | undefined;
}

/** Rules use the maps of `tilemaps` through these methods. Queries have those that only read, apart from paths and rays. */
export interface Maps<Name extends string = string, Instanced extends string = string> {
  /** Returns the map with this name. Throws for an unknown name, and for a map that is instanced. */
  get(name: Name | (string & Record<never, never>)): GameMap<Name>;
  /** Returns the map or instance that holds a place. Throws if none does. */
  at(place: Spot): GameMap<Name>;
  /** Returns the map or instance that a player is on, even if they are offline. */
  of(player: number): GameMap<Name>;
  /** Returns `undefined` if a publish has removed the object, or its instance is gone. */
  object(id: number): MapObject | undefined;
  /** Returns the straight distance in metres. It's `Infinity` between two maps, or if a place is missing. */
  distance(from: Spot | null | undefined, to: Spot | null | undefined): number;
  /**
   * Returns the first straight leg of a path around walls, water and closed doors. Write it into the row, and ask again
   * at the next turn. Returns `undefined` if a search of 2,048 tiles finds no path, or if a place is missing.
   */
  walk(from: Spot | null | undefined, to: Spot | null | undefined, metresPerSecond: number): Spot | undefined;
  /** Returns whether two places lie on one map, with no wall and no closed door between them. */
  canSee(from: Spot | null | undefined, to: Spot | null | undefined): boolean;
  /**
   * Follows a straight line until a wall, a closed door or a layer stops it. `{ x: 1, y: 0 }` leads right. Returns
   * `undefined` if `from` is missing or on no map.
   */
  ray(from: Spot | null | undefined, direction: Point, options: RayOptions): Ray | undefined;
  /** Returns whether a player can stand at a place: on the ground of an open map, and in no closed door. */
  isFree(place: Spot | null | undefined): boolean;
  /** Returns the place on the ground under a place, or `undefined` if there is none. Doors and layers don't count. */
  groundAt(place: Spot | null | undefined): Place | undefined;
  /**
   * Opens an instance of a map. It closes after `lastsMs`, or after five minutes without players. Returns `undefined` if
   * 2,000 instances are open. With `partOf`, it's a further floor of that instance: a player on any floor keeps all open.
   */
  open(
    name: Instanced,
    options?: { readonly lastsMs?: number; readonly partOf?: Pick<GameMap, 'id'> | undefined },
  ): GameMap<Name> | undefined;
  /** Closes an instance now, or after `inMs` at the latest. Its players go back, and its things are deleted. */
  close(instance: Pick<GameMap, 'id'>, options?: { readonly inMs?: number }): void;
  /** Sets a player's top speed, from 0 to 15 metres per second. It lasts until you set another. */
  setSpeed(player: number, metresPerSecond: number): void;
  /**
   * Multiplies a player's speed for up to an hour, but not beyond 15 metres per second. A `times` below 1 slows them, and
   * 0 stuns them. Among boosts of one `name`, the strongest slow and the strongest haste count. Different names multiply.
   * A `times` of 1 ends the boosts of its name.
   */
  boost(player: number, options: { readonly times: number; readonly forMs: number; readonly name?: string }): void;
  /** Returns a player's top speed with all their boosts, in metres per second. It's 0 while they can't move. */
  speedOf(player: number): number;
  /** Lists a player's boosts, apart from those that a stronger and longer one covers. A missing name is `''`. */
  boostsOf(player: number): readonly { readonly name: string; readonly times: number; readonly endsAt: number }[];
  /**
   * Lets a player go up to 20 metres farther than they can walk, within the next two seconds. Their client does that with
   * `position.dash`. It needs `dashes: true` in the options of `tilemaps`. A player without speed gets no dash.
   */
  allowDash(player: number, options: { readonly metres: number }): void;
  /**
   * Knocks a player back by up to 20 metres, or until an obstacle. Rules see them there at once, and their client glides
   * there in `overMs`: 200 by default, and 1,000 at most. Returns the way, or `undefined` if `placeOf` doesn't know the
   * player.
   */
  shove(
    player: number,
    direction: Point,
    options: { readonly metres: number; readonly overMs?: number },
  ): Ray | undefined;
}
