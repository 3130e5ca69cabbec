// Opens a Tiled map, lists its layers and objects, and refuses by name what a world can't use.
//
// `node/code/map-files.ts` calls it, and `map-walls.ts` decides what blocks. A world keeps the result, so a change here
// never reaches a replay. Source: "JSON Map Format" in Tiled's manual, up to version 1.12.
import { InvalidInputError } from '../../base/errors.ts';
import type { MapPick } from '../../base/map-blocks.ts';
import type { MapObjectData, Point } from '../../base/tile-grid.ts';
import { LinkedFiles, type ReadPart, type TileOwner } from './linked-files.ts';
import { type DrawnObject, drawnObjectOf } from './map-objects.ts';
import { type Projection, projectionOf } from './projection.ts';
import { type MapSize, mapSizeOf } from './tile-layers.ts';
import { DEPTH_MAX, shown, type TiledPart } from './tiled-part.ts';

/** Many objects can inherit one large template, so a small file could give a huge map. */
const OBJECT_CHARS_MAX: number = 16 * 1024 * 1024;
/** An object that repeats an ID gets one this much higher. Objects that Tiled adds later don't change it. */
export const REPEATED_IDS = 500_000;
/** An object on the far edge moves this far inside, in tiles. Its place then rounds onto the map. */
const INSIDE = 0.125;

interface PlacedLayer {
  readonly part: TiledPart;
  /** The names of its groups, and then its own. */
  readonly path: readonly string[];
  /** In pixels, with the offsets of its groups. */
  readonly offset: Point;
}

export interface DrawnLayer extends PlacedLayer {
  readonly hasTiles: boolean;
  readonly objects: readonly DrawnObject[];
  /** LDtk's rules have drawn it over an IntGrid. Its name means that IntGrid, so it blocks only by properties. */
  readonly isArt?: boolean;
  /** The tiles and objects that fit these picks block only at their edges. */
  readonly spared?: readonly MapPick[];
}

export interface TiledMap extends TileOwner {
  readonly part: TiledPart;
  readonly size: MapSize;
  /** The tile layers and object layers, from the bottom up. Hidden layers count too. */
  readonly layers: readonly DrawnLayer[];
  readonly links: LinkedFiles;
  readonly projection: Projection;
  /** Says why the names of the layers can't decide what blocks, and what to write. Only a converted level has it. */
  readonly doubt?: string | undefined;
  /** Each group at the top has its own meaning, as the IntGrids of LDtk do. */
  readonly areGroupsApart?: boolean;
}

/** `read` returns the map, its tilesets and its templates. Throws `InvalidInputError`. */
export function openTiledMap(file: string, read: ReadPart): TiledMap {
  const part = read(file);
  if (part === undefined) throw new InvalidInputError(`${file} doesn't exist. Name a .tmx or .tmj file.`);
  if (part.has('jsonVersion') && !part.has('layers'))
    throw part.refusal('this is an LDtk project. Rename the file to end in .ldtk.');
  if (part.text('type', 'map') !== 'map' || !part.has('layers'))
    throw part.refusal('this is no Tiled map. Import the .tmx or .tmj file that Tiled saves for a map.');
  const tile = { x: part.integer('tilewidth', 1), y: part.integer('tileheight', 1) };
  const placed = layersIn({ part, path: [], offset: { x: 0, y: 0 } }, file);
  const tileLayers = placed.map((layer) => layer.part).filter((layer) => layer.text('type') === 'tilelayer');
  const shared = {
    file,
    tilesets: part.parts('tilesets', []),
    links: new LinkedFiles(read),
    projection: projectionOf(part, tile, mapSizeOf(part, tileLayers)),
  };
  let chars = 0;
  const layers = placed.map((layer): DrawnLayer => {
    const hasTiles = layer.part.text('type') === 'tilelayer';
    const objects = (hasTiles ? [] : layer.part.parts('objects')).map((given) => {
      const object = drawnObjectOf(given, { ...shared, offset: layer.offset });
      chars += JSON.stringify(object.data).length;
      if (chars <= OBJECT_CHARS_MAX) return object;
      throw part.refusal(`its objects exceed ${OBJECT_CHARS_MAX / 1024 / 1024} MB. Remove objects or properties.`);
    });
    return { ...layer, hasTiles, objects };
  });
  return { ...shared, part, layers, size: shared.projection.size };
}

/** Returns the objects that rules get. */
export function objectsOn({ layers, size }: TiledMap): readonly MapObjectData[] {
  const objects = layers
    .flatMap((layer) => layer.objects)
    .flatMap(({ data }) => {
      if (data.x >= 0 && data.x < size.width && data.y >= 0 && data.y < size.height) return [data];
      // Authors leave notes and art beside the map. An object with a class stays, so that `tilemaps` reports it.
      if (data.type === '') return [];
      const [x, width] = cutToMap(data.x, data.width, size.width);
      const [y, height] = cutToMap(data.y, data.height, size.height);
      return [{ ...data, x, y, width, height }];
    });
  return withOwnIds(objects);
}

/** Returns the middle and the length of the part on the map. They stay if the object doesn't touch the map. */
function cutToMap(middle: number, length: number, side: number): readonly [number, number] {
  const [from, to] = [Math.max(0, middle - length / 2), Math.min(side, middle + length / 2)];
  return from > to ? [middle, length] : [Math.min((from + to) / 2, side - INSIDE), to - from];
}

/** Merged and hand-edited files repeat IDs, and Tiled opens them without a word. */
function withOwnIds(objects: readonly MapObjectData[]): readonly MapObjectData[] {
  const taken = new Set(objects.map(({ id }) => id));
  const nextIds = new Map<number, number>();
  return objects.map((object) => {
    let id = nextIds.get(object.id);
    while (id !== undefined && taken.has(id)) id += 1;
    nextIds.set(object.id, id ?? object.id + REPEATED_IDS);
    if (id === undefined) return object;
    taken.add(id);
    return { ...object, id };
  });
}

/** Returns the layers of a group and of all groups in it. */
function layersIn(group: PlacedLayer, file: string): readonly PlacedLayer[] {
  if (group.path.length > DEPTH_MAX)
    throw group.part.refusal('its groups are nested too deeply. Ungroup some in Tiled.');
  return group.part.parts('layers').flatMap((given) => {
    const path = [...group.path, given.text('name')];
    const part = given.at(`${file}, layer "${path.join('/')}"`);
    const offset = { x: group.offset.x + part.number('offsetx', 0), y: group.offset.y + part.number('offsety', 0) };
    const type = part.text('type');
    if (type === 'group') return layersIn({ part, path, offset }, file);
    if (type === 'tilelayer' || type === 'objectgroup') return [{ part, path, offset }];
    if (type === 'imagelayer') return [];
    throw part.damage(`${shown(type)} is no type of layer`);
  });
}
