// Describes a level: a map in three dimensions, made of triangles, with objects on it.
//
// A glTF file becomes a `LevelData`. Worlds keep these values with their code, so the shape can only grow.
// A level has glTF's axes: `x` leads east, `y` up and `z` south.

/** A level lies within this many centimetres of its origin, along each axis. */
export const LEVEL_CM_MAX = 204_800;

/** A position on a level, in metres. `y` leads up. */
export interface Point3 {
  /** The distance east of the level's origin. */
  readonly x: number;
  /** The height above the origin. For a player or a creature, it's that of the feet. */
  readonly y: number;
  /** The distance south of the origin. */
  readonly z: number;
}

/** A position on a level, in whole centimetres. */
export interface At {
  readonly x: number;
  readonly y: number;
  readonly z: number;
}

/** Triangles in whole centimetres. Seen from its front, a triangle's corners run counter-clockwise. */
export interface Mesh {
  /** The `x`, `y` and `z` of each point. */
  readonly points: Int32Array;
  /** The numbers of three points for each triangle. */
  readonly corners: Uint32Array;
}

/** The height of a creature, and of the highest step that it walks up. Both are whole centimetres. */
export interface CreatureSize {
  readonly heightCm: number;
  readonly stepCm: number;
}

/** The triangles that creatures walk on. */
export interface FloorMesh extends Mesh {
  /** The bake has left room for this size. By default, it's that of `USUAL_BODY`. */
  readonly creature?: CreatureSize;
}

/** An upright box, which may be turned around `y`. All numbers are whole centimetres. */
export interface Box {
  /** The middle of its bottom. */
  readonly foot: At;
  /** Leads from the middle to one side, as `x` and `z`. */
  readonly across: readonly [x: number, z: number];
  /** Leads from the middle to the next side. */
  readonly along: readonly [x: number, z: number];
  readonly height: number;
}

/** A marked node of a level. `x`, `y` and `z` are its origin, or the middle of its box's bottom. */
export interface LevelObjectData extends Point3 {
  /** Unique within the level, and the same after the level is edited. */
  readonly id: number;
  readonly name: string;
  readonly type: string;
  /** The space that a door, a portal or water fills. A point has none. */
  readonly box?: Box;
  readonly properties: Readonly<Record<string, string | number | boolean>>;
}

/** The default export of a `.glb` or `.gltf` file. Pass it to `tilemaps`. */
export interface LevelData {
  readonly kind: 'level';
  /** The file's path, for messages. */
  readonly file: string;
  /** The solids and the walkable floor, as `packLevel` writes them. */
  readonly packed: string;
  readonly objects: readonly LevelObjectData[];
}

/** The unpacked triangles of a level. */
export interface LevelMeshes {
  /** These stop players and sight, from both sides. */
  readonly solids: Mesh;
  readonly floor: FloorMesh;
}

/** The measures of a player, as the game's physics has them. */
export interface Body {
  /** In metres. The default is 0.4. */
  readonly radius: number;
  /** In metres. The default is 1.8. */
  readonly height: number;
  /** The highest step that a player walks up, in metres. The default is 0.4. */
  readonly step: number;
  /** The steepest slope that a player walks up, in degrees. The default is 45. */
  readonly slope: number;
  /** How high a player jumps, in metres. The default is 1.25. */
  readonly jump: number;
  /** In metres per second squared. The default is 20. */
  readonly gravity: number;
}

export const USUAL_BODY: Body = { radius: 0.4, height: 1.8, step: 0.4, slope: 45, jump: 1.25, gravity: 20 };

/** How a player may move on a level. A swimmer floats only inside objects of the type `water`. */
export type Movement = 'walk' | 'swim' | 'fly';
export const MOVEMENTS: readonly Movement[] = ['walk', 'swim', 'fly'];
