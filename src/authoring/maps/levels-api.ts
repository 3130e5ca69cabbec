// The types by which a studio's rules use maps in a world that has levels. They add `z` to those of `maps-api.ts`.
import type { Movement, Point3 } from '../../base/levels/level.ts';
import type { Point } from '../../base/tile-grid.ts';
import type { Place } from '../../wire/calls/calls.ts';
import type { Spot } from '../../wire/spot.ts';
import type { Capability } from '../core/capability.ts';
import type { GameMap, MapObject, Maps, Ray, RayOptions } from './maps-api.ts';

/** A marked node of a level. `x`, `y` and `z` are its origin, or the middle of its box's bottom, in metres. */
export interface LevelObject extends MapObject, Point3 {
  /** The distance east of the level's origin. */
  readonly x: number;
  /** The height above the origin. */
  readonly y: number;
  /** The width of its box in metres. A point has 0. */
  readonly width: number;
  /** The height of its box in metres. A point has 0. */
  readonly height: number;
  /** The depth of its box in metres. A point has 0. */
  readonly depth: number;
}

/** A level, or one instance of a level. */
export interface GameLevel<Name extends string = string> extends GameMap<Name> {
  /** The size of all its solids along `x`, in metres. */
  readonly width: number;
  /** Their size along `y`. */
  readonly height: number;
  /** Their size along `z`. */
  readonly depth: number;
  /** Returns the objects of one type, or all objects. After an edit, the map of `.opened` has only the changed ones. */
  objects(type?: string): readonly LevelObject[];
  /** Converts a place to metres. For a thing that walks, pass `placeAt(place, now)`. A place without its `up` lies far below. */
  pointOf(place: Place): Point3;
  /** Converts metres to a place. `y` leads up. */
  placeOf(point: Point3): Place;
}

interface WithoutZ {
  readonly z?: undefined;
}

/** A map of tiles in a world that also has levels. Tell the two apart by `name`. */
interface MapOfTiles<Name extends string> extends GameMap<Name> {
  objects(type?: string): readonly (MapObject & WithoutZ)[];
  pointOf(place: Place): Point & WithoutZ;
}

type IfAny<Names, Then> = [Names] extends [never] ? never : Then;

type MapNamed<Name extends string, Level> =
  | IfAny<Extract<Name, Level>, GameLevel<Extract<Name, Level>>>
  | IfAny<Exclude<Name, Level>, MapOfTiles<Exclude<Name, Level>>>;

type Direction<Name, Level> = Point3 | IfAny<Exclude<Name, Level>, Point>;

type Retyped = 'get' | 'at' | 'of' | 'object' | 'ray' | 'open' | 'shove';

/** Rules use the maps of `tilemaps` through these methods, if some are levels. `Level` has their names. */
export interface LevelMaps<Name extends string = string, Instanced extends string = string, Level = Name> extends Omit<
  Maps<Name, Instanced>,
  Retyped
> {
  /** Returns the map with this name. Throws for an unknown name, and for a map that is instanced. */
  get<Given extends Name | (string & Record<never, never>)>(
    name: Given,
  ): MapNamed<[Given] extends [Name] ? Given : Name, Level>;
  /** Returns the map or instance that holds a place. Throws if none does. */
  at(place: Spot): MapNamed<Name, Level>;
  /** Returns the map or instance that a player is on, even if they are offline. */
  of(player: number): MapNamed<Name, Level>;
  /** Returns `undefined` if a publish has removed the object, or its instance is gone. */
  object(id: number): LevelObject | IfAny<Exclude<Name, Level>, MapObject & WithoutZ> | undefined;
  /**
   * Follows a straight line from the eyes of somebody at `from`, until a solid or a closed door stops it. With
   * `stops: 'steps'`, a body follows the ground instead. Returns `undefined` if `from` is missing or on no map.
   */
  ray(from: Spot | null | undefined, direction: Direction<Name, Level>, options: RayOptions): Ray | undefined;
  /** Opens an instance of a map, as `Maps.open` does. */
  open<Given extends Instanced>(name: Given, options?: Parameters<Maps['open']>[1]): MapNamed<Given, Level> | undefined;
  /** Knocks a player back, as `Maps.shove` does. On a level they follow the ground, so the direction's `y` doesn't count. */
  shove(player: number, direction: Direction<Name, Level>, options: Parameters<Maps['shove']>[2]): Ray | undefined;
  /** Lets a player swim in objects of the type `water`, or fly, or only walk again. It lasts until you set another. */
  setMovement(player: number, movement: Movement): void;
  /** Returns how a player may move on levels. It's `walk` until a rule sets another. */
  movementOf(player: number): Movement;
}

/** The names of the levels among the maps of `tilemaps`. A map of the type `any` counts as tiles. */
export type LevelNames<Given> = 0 extends 1 & Given
  ? never
  : {
      [Name in keyof Given & string]: 0 extends 1 & Given[Name]
        ? never
        : Given[Name] extends { readonly kind: 'level' }
          ? Name
          : never;
    }[keyof Given & string];

type LevelsOf<Part> =
  Part extends Capability<infer Api, string>
    ? Api extends { movementOf: unknown; of(player: number): infer Map }
      ? Map
      : never
    : never;

/** The map that `.opened` gets in a feature with these parts. */
export type OpenedMap<Parts> = [LevelsOf<Parts[keyof Parts]>] extends [never] ? GameMap : LevelsOf<Parts[keyof Parts]>;
