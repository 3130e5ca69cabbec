// Checks that a level can be played on, and prepares it for its plots. A refusal names the file and the object.
//
// `tilemaps` calls it. A replay runs these checks again on kept code, so a new check calls `refuseNewCode`.
import { InvalidInputError } from '../../base/errors.ts';
import { BoxIndex } from '../../base/levels/box-index.ts';
import { Footing } from '../../base/levels/footing.ts';
import { LevelFrame } from '../../base/levels/level-frame.ts';
import {
  type At,
  type Body,
  type Box,
  LEVEL_CM_MAX,
  type LevelData,
  type LevelObjectData,
  type Point3,
} from '../../base/levels/level.ts';
import { Openings } from '../../base/levels/openings.ts';
import { objectLabel } from '../../base/tile-grid.ts';
import { type Blueprint, type BlueprintObject, OBJECT_IDS } from '../../world/terrain/atlas.ts';
import { knownLevels } from '../../world/terrain/known-grids.ts';
import { prepareLevel } from '../../world/terrain/known-level.ts';
import { digestOf, editionOf, type MapUse } from './blueprint.ts';

const NO_TILES = { width: 0, height: 0, tiles: new Uint8Array(0) };
const FRAME = new LevelFrame({ lat: 0, lon: 0 });
/** On a level without a spawn point, this many objects and triangles of the floor are tried. */
const TRIES_MAX = 256;

export function isLevel(given: unknown): given is LevelData {
  return (given as Partial<LevelData> | null | undefined)?.kind === 'level';
}

export function levelBlueprintOf({ file, packed, objects: listed }: LevelData, use: MapUse, body: Body): Blueprint {
  const { name, isInstanced } = use;
  if (typeof packed !== 'string' || !Array.isArray(listed))
    throw new InvalidInputError(`The level "${name}" lacks its triangles or objects. Pass the import of its file.`);
  const known = knownLevels.of(
    name,
    [packed],
    () => knownLevels.find(packed) ?? prepareLevel(packed, digestOf(packed)),
  );
  const objects = checkedObjects(listed, file);
  const water = new BoxIndex(objects.flatMap(({ type, box }) => (type === 'water' && box ? [box] : [])));
  const given = use.spawns?.get(name);
  const marks = [...objects, ...(given ? [{ ...given, z: given.z ?? 0 }] : [])].filter(isWithinLevel).map(atOf);
  const footing = new Footing({ ...known, body }, marks);
  const level = { file, known, body, water, footing, openings: new Openings(objects) };
  const spawn = spawnOf(level, objects, use);
  // The primary checks its players again when the hash changes, and tells them their body.
  const hash = digestOf([known.digest, body, water.boxes]);
  const edition = editionOf({ hash, objects, spawn }, use);
  return { name, isInstanced, grid: NO_TILES, shift: { x: 0, y: 0 }, level, objects, spawn, hash, edition };
}

/** All instances of a level share its objects, so a rule must not change one. */
function checkedObjects(listed: readonly LevelObjectData[], file: string): readonly (BlueprintObject & Point3)[] {
  const ids = new Set<number>();
  return listed.map((object) => {
    const { id, name, type, x, y, z, box, properties } = object;
    const refuse = (fault: string): never => {
      throw new InvalidInputError(`${file}, ${objectLabel(object)}: ${fault}`);
    };
    if (!Number.isInteger(id) || id < 0 || id >= OBJECT_IDS) refuse(`give it a whole ID below ${OBJECT_IDS}.`);
    if (ids.has(id)) refuse('another object has the same ID. Give each its own.');
    if (!isWithinLevel(object)) refuse(`it lies over ${LEVEL_CM_MAX / 100} metres from the origin. Move it closer.`);
    if (box !== undefined && !(Math.min(sideOf(box.across), sideOf(box.along), box.height) > 0))
      refuse('its box is flat. Give it a width, a height and a depth.');
    ids.add(id);
    const size = box ? { width: sideOf(box.across), height: box.height / 100, depth: sideOf(box.along) } : NO_SIZE;
    const own = box && { box: copyOf(box) };
    return Object.freeze({ id, name, type, x, y, z, ...size, ...own, properties: Object.freeze({ ...properties }) });
  });
}

const NO_SIZE = { width: 0, height: 0, depth: 0 };

/** Returns metres. */
function sideOf([x, z]: Box['across']): number {
  return Math.round(2 * Math.sqrt(x * x + z * z)) / 100;
}

function copyOf({ foot: { x, y, z }, across, along, height }: Box): Box {
  return { foot: { x, y, z }, across: [across[0], across[1]], along: [along[0], along[1]], height };
}

function isWithinLevel({ x, y, z }: Point3): boolean {
  return [x, y, z].every((metres) => typeof metres === 'number' && Math.abs(metres) <= LEVEL_CM_MAX / 100);
}

/** Rounds as a place does. */
function atOf(point: Point3): At {
  return FRAME.atOf(FRAME.placeOf(point));
}

type Level = Pick<Required<Blueprint>['level'], 'file' | 'footing'>;

function spawnOf(level: Level, objects: readonly LevelObjectData[], use: MapUse): Point3 {
  const { file } = level;
  const given = use.spawns?.get(use.name);
  if (given !== undefined) return dropped(level, { ...given, z: given.z ?? 0 }, `${file}, its point under spawns`);
  const advice = " If it isn't for players, set spawns in the options of tilemaps().";
  const [drawn] = objects
    .filter(({ type }) => type === 'spawn' && use.spawns === undefined)
    .map((object) => dropped(level, object, `${file}, ${objectLabel(object)}`, advice));
  if (drawn !== undefined) return drawn;
  if (!use.isStart && !use.isInstanced) return anyGround(level, objects);
  const role = use.isStart ? 'the start map' : 'instanced';
  const byObject = use.spawns === undefined ? 'add a node of type spawn above the ground, or ' : '';
  const unmarked = objects.length === 0 ? '. It has no marks at all. In Blender, export with Custom Properties' : '';
  throw new InvalidInputError(
    `${file} has no spawn point, but "${use.name}" is ${role}: ${byObject}give it a point under spawns in the options of tilemaps()${unmarked}`,
  );
}

function dropped({ footing }: Level, point: Point3, subject: string, advice: string = ''): Point3 {
  const at = isWithinLevel(point) ? atOf(point) : undefined;
  const ground = at && footing.landing(at);
  if (ground !== undefined) return FRAME.pointOf(FRAME.placeAt(ground));
  const fault =
    at && (!footing.room.fits(at) || footing.isInBlock(at))
      ? 'it lies in a wall or a floor'
      : 'no ground for a player lies below it';
  throw new InvalidInputError(
    `${subject}: ${fault}, at x ${point.x}, y ${point.y}, z ${point.z}. Move it above free ground.${advice}`,
  );
}

/** A portal's target or a monster stands on better ground than a roof. Nobody gets onto a level without any ground. */
function anyGround({ footing }: Level, objects: readonly LevelObjectData[]): Point3 {
  const points = objects.filter(({ box }) => box === undefined).map(atOf);
  for (const at of [...points.slice(0, TRIES_MAX), ...footing.usedFloor().take(TRIES_MAX)]) {
    const ground = footing.landing(FRAME.atOf(FRAME.placeAt(at)));
    if (ground !== undefined) return FRAME.pointOf(FRAME.placeAt(ground));
  }
  return { x: 0, y: 0, z: 0 };
}
