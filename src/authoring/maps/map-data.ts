// Checks a map that an author gives to `tilemaps`: an imported Tiled file, or a plain grid.
//
// A replay runs these checks again on kept code. So a default must stay, and a new check calls `refuseNewCode`.
import { InvalidInputError } from '../../base/errors.ts';
import { EDGE_KINDS, type MapEdge, SIDES } from '../../base/tile-edges.ts';
import { type MapData, type MapObjectData, objectLabel, SIDE_TILES_MAX, TILE_LETTERS } from '../../base/tile-grid.ts';
import { quoted } from '../data/given-rows.ts';

const OBJECT_FIELDS = ['id', 'name', 'type', 'x', 'y', 'width', 'height', 'properties'];

/** An object of a plain grid. `x` and `y` are its middle, in tiles. The middle of the first tile is 0.5, 0.5. */
export interface PlainObject extends Partial<MapObjectData> {
  readonly type: string;
  readonly x: number;
  readonly y: number;
}

/** A map that is written in code, or converted from another editor. */
export interface PlainGrid {
  /** One text for each row from the top, with a letter for each tile: `.` is ground, `~` water and `#` a wall. */
  readonly rows: readonly string[];
  /** An object without an `id` gets its position in this list, from 1. */
  readonly objects?: readonly PlainObject[];
}

/** The default export of a Tiled map that ends in `.json`. */
export interface TiledJson {
  readonly tilewidth: number;
  readonly layers: readonly unknown[];
}

type Fields = Readonly<Record<string, unknown>>;

/** Returns a checked copy with all defaults. `name` is the map's key in `tilemaps`. Throws `InvalidInputError`. */
export function mapDataOf(map: unknown, name: string): MapData {
  if (!isFields(map) || !Array.isArray(map['rows'])) throw new InvalidInputError(whyNoMap(map, name));
  const file = map['kind'] === 'map' && typeof map['file'] === 'string' ? map['file'] : `The map "${name}"`;
  const rows = checkedRows(map['rows'], file);
  const objects = checkedObjects(map['objects'] ?? [], file, { width: rows[0]?.length ?? 0, height: rows.length });
  return { kind: 'map', file, rows, objects };
}

export function checkedObjects(
  listed: unknown,
  file: string,
  { width, height }: { readonly width: number; readonly height: number },
): readonly MapObjectData[] {
  if (!Array.isArray(listed)) throw new InvalidInputError(`${file}: objects must be a list, not ${quoted(listed)}.`);
  const objects = Array.from(listed, (object: unknown, index) => checkedObject(object, index + 1, file));
  const ids = new Set<number>();
  for (const object of objects) {
    const { id, x, y } = object;
    const subject = `${file}, ${objectLabel(object)}`;
    if (ids.has(id)) throw new InvalidInputError(`${subject}: another object has the same ID. Give each its own.`);
    ids.add(id);
    if (x >= 0 && x < width && y >= 0 && y < height) continue;
    throw new InvalidInputError(
      `${subject}: its middle is at x ${x}, y ${y}, outside the ${width} by ${height} tiles. Move it onto the map.`,
    );
  }
  return objects;
}

/** Checks one map's list of the option `edges`. */
export function checkedEdges(listed: unknown, { file, rows }: MapData): readonly MapEdge[] {
  return [listed ?? []].flat().map((given: unknown) => {
    const { x, y, side, kind } = Object(given) as MapEdge;
    const isOnMap = Number.isInteger(x) && Number.isInteger(y) && rows[y]?.[x] !== undefined;
    if (isOnMap && SIDES.includes(side) && EDGE_KINDS.includes(kind)) return { x, y, side, kind };
    throw new InvalidInputError(
      `${file} has ${JSON.stringify(given)} under edges. Write the whole x and y of one of its tiles, ` +
        `a side (${SIDES.join(', ')}) and a kind (${EDGE_KINDS.join(', ')}).`,
    );
  });
}

function whyNoMap(given: unknown, name: string): string {
  if (isFields(given) && Array.isArray(given['layers']) && 'tilewidth' in given) {
    return `The map "${name}" is a copy of a Tiled file's JSON. Pass the import itself, as in import map from './map.json'.`;
  }
  if (isFields(given) && 'jsonVersion' in given)
    return `The map "${name}" is an LDtk project that was read as plain JSON. Rename its file to end in .ldtk, and import that.`;
  if (isFields(given) && Object.values(given).some((level) => isFields(level) && level['kind'] === 'map'))
    return `The map "${name}" holds several maps. Pass each of them, as in tilemaps({ ...${name} }, options).`;
  return (
    `The map "${name}" is ${quoted(given)}, which is no map. ` +
    `Pass an imported file, as in import map from './map.tmj', or a grid like { rows: ['###', '#.#', '###'] }.`
  );
}

function checkedRows(rows: readonly unknown[], file: string): readonly string[] {
  const width = typeof rows[0] === 'string' ? rows[0].length : 0;
  if (rows.length === 0 || rows[0] === '') throw new InvalidInputError(`${file} has no tiles in its first row.`);
  if (Math.max(width, rows.length) > SIDE_TILES_MAX) {
    throw new InvalidInputError(
      `${file} has ${width} by ${rows.length} tiles, but a side can have at most ${SIDE_TILES_MAX}. Split the map.`,
    );
  }
  const strange = new RegExp(`[^${TILE_LETTERS}]`, 'u');
  return Array.from(rows, (row, y) => {
    const subject = `${file}: rows[${y}]`;
    if (typeof row !== 'string')
      throw new InvalidInputError(`${subject} must be a text like '#..#', not ${quoted(row)}.`);
    const found = strange.exec(row);
    if (found !== null) {
      throw new InvalidInputError(
        `${subject} has ${quoted(found[0])} at x ${found.index}. Use . for ground, ~ for water and # for a wall.`,
      );
    }
    if (row.length === width) return row;
    throw new InvalidInputError(`${subject} has ${row.length} tiles, but the first row has ${width}.`);
  });
}

function checkedObject(given: unknown, position: number, file: string): MapObjectData {
  const subject = `${file}: objects[${position - 1}]`;
  const wrong = (field: string, wanted: string, value: unknown): InvalidInputError =>
    new InvalidInputError(`${subject}${field} must be ${wanted}, not ${quoted(value)}.`);
  if (!isFields(given)) throw wrong('', `like { type: 'spawn', x: 1.5, y: 1.5 }`, given);
  const unknown = Object.keys(given).find((field) => !OBJECT_FIELDS.includes(field));
  if (unknown !== undefined) {
    throw new InvalidInputError(`${subject} has the unknown field "${unknown}". Put your own fields into properties.`);
  }
  const { id = position, name = '', type, x, y, width = 0, height = 0, properties = {} } = given;
  if (!isNumber(id) || !Number.isSafeInteger(id) || id < 0) throw wrong('.id', 'a whole number from 0', id);
  if (typeof name !== 'string') throw wrong('.name', 'a text', name);
  if (typeof type !== 'string') throw wrong('.type', `a text like 'spawn'`, type);
  if (!isNumber(x)) throw wrong('.x', 'a number of tiles', x);
  if (!isNumber(y)) throw wrong('.y', 'a number of tiles', y);
  if (!isNumber(width) || width < 0) throw wrong('.width', 'a number from 0', width);
  if (!isNumber(height) || height < 0) throw wrong('.height', 'a number from 0', height);
  if (!isFields(properties)) throw wrong('.properties', 'an object', properties);
  const checked = Object.entries(properties).map(([key, value]) => {
    if (typeof value === 'string' || typeof value === 'boolean' || isNumber(value)) return [key, value] as const;
    throw wrong(`.properties.${key}`, 'a text, a number or a boolean', value);
  });
  // All instances of a map share its objects, so a rule must not change one.
  return Object.freeze({ id, name, type, x, y, width, height, properties: Object.freeze(Object.fromEntries(checked)) });
}

function isNumber(value: unknown): value is number {
  return Number.isFinite(value);
}

function isFields(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
