// Reads a map in Tiled's JSON format, and refuses by name what a world can't use.
//
// `node/code/data-imports.ts` calls it. A world keeps the result, so a change here never reaches a replay.
// Only layers block, not the classes or properties of tiles: the same tile may be a wall, a roof or a secret passage.
// Source: "JSON Map Format" in Tiled's manual, up to version 1.12.
import { InvalidInputError } from '../../base/errors.ts';
import { GROUND, type MapData, type MapObjectData, type Point, WALL, WATER } from '../../base/tile-grid.ts';
import { parseWithOrigins } from '../json/json-origins.ts';
import { isXml, LinkedFiles, type ReadText } from './linked-files.ts';
import { mapObjectOf } from './map-objects.ts';
import { rowsOf, type TileLayer } from './tile-layers.ts';
import { DEPTH_MAX, shown, TiledPart } from './tiled-part.ts';

const BLOCKING = new Map(Object.entries({ walls: WALL, wall: WALL, water: WATER }));
/** Many objects can inherit one large template, so a small file could give a huge map. */
const OBJECT_CHARS_MAX: number = 16 * 1024 * 1024;

interface PlacedLayer extends TileLayer {
  /** In pixels, with the offsets of its groups. */
  readonly offset: Point;
}

/** `read` returns the tilesets and templates that objects need. Throws `InvalidInputError`. */
export function readTiledMap(text: string, file: string, read: ReadText): MapData {
  if (isXml(text)) {
    throw new InvalidInputError(
      `${file} is in Tiled's XML format, which isn't supported. ` +
        'In Tiled, choose File > Save As and "JSON map files". Then import the .tmj file.',
    );
  }
  const map = new TiledPart(parseWithOrigins(text, file), file);
  checkShape(map);
  const layers = layersIn({ layer: map, value: GROUND, offset: { x: 0, y: 0 } }, file, []);
  const tileLayers = layers.filter(({ layer }) => layer.text('type') === 'tilelayer');
  checkBlocking(map, tileLayers);
  const rows = rowsOf(map, tileLayers);
  const isOnMap = ({ x, y }: Point): boolean => rows[Math.floor(y)]?.[Math.floor(x)] !== undefined;
  // Authors leave notes and art beside the map. An object with a class stays, so that `tilemaps` reports it.
  const objects = objectsOf(map, layers, read).filter((object) => object.type !== '' || isOnMap(object));
  return { kind: 'map', file, rows, objects };
}

function checkShape(map: TiledPart): void {
  if (map.text('type', 'map') !== 'map' || !map.has('layers')) {
    throw map.refusal('this is no Tiled map. Import the file that Tiled saves for a map, under "JSON map files".');
  }
  const orientation = map.text('orientation', 'orthogonal');
  if (orientation !== 'orthogonal') {
    throw map.refusal(
      `${orientation} maps aren't supported. In Tiled, set Orientation to Orthogonal under Map > Map Properties.`,
    );
  }
  const [width, height] = [map.integer('tilewidth', 1), map.integer('tileheight', 1)];
  if (width !== height) {
    throw map.refusal(
      `its tiles are ${width} by ${height} pixels, but they must be square. ` +
        'In Tiled, make Tile Width and Tile Height equal under Map > Map Properties.',
    );
  }
}

/** Returns the layers of a group and of all groups in it. Hidden layers count too. */
function layersIn(group: PlacedLayer, file: string, path: readonly string[]): readonly PlacedLayer[] {
  if (path.length > DEPTH_MAX) throw group.layer.refusal('its groups are nested too deeply. Ungroup some in Tiled.');
  return group.layer.parts('layers').flatMap((given) => {
    const name = given.text('name');
    const layer = given.at(`${file}, layer "${[...path, name].join('/')}"`);
    const named = BLOCKING.get(name.trim().toLowerCase());
    const offset = { x: group.offset.x + layer.number('offsetx', 0), y: group.offset.y + layer.number('offsety', 0) };
    const placed = { layer, value: named ?? group.value, offset };
    const type = layer.text('type');
    if (type === 'group') return layersIn(placed, file, [...path, name]);
    if (type === 'tilelayer') return [placed];
    if (type !== 'objectgroup' && type !== 'imagelayer') throw layer.damage(`${shown(type)} is no type of layer`);
    if (named === undefined) return type === 'objectgroup' ? [placed] : [];
    throw layer.refusal(
      `only tile layers block, and this is an ${type === 'objectgroup' ? 'object' : 'image'} layer. ` +
        'In Tiled, rename it, and paint what blocks on a tile layer of this name.',
    );
  });
}

function checkBlocking(map: TiledPart, layers: readonly PlacedLayer[]): void {
  const blocking = layers.filter(({ value }) => value !== GROUND);
  if (blocking.length === 0) {
    const names = layers.map(({ layer }) => shown(layer.text('name'))).join(', ');
    throw map.refusal(
      `no tile layer is named walls or water, so nothing would stop players. Its tile layers are: ${names || 'none'}. ` +
        'In Tiled, rename the layer that blocks, or add an empty tile layer named walls.',
    );
  }
  const shifted = blocking.find(({ offset }) => offset.x !== 0 || offset.y !== 0);
  if (shifted === undefined) return;
  throw shifted.layer.refusal(
    `it blocks, so it can't have an offset, but it has ${shifted.offset.x}, ${shifted.offset.y} pixels. ` +
      'In Tiled, set the offsets of the layer and its groups to 0.',
  );
}

function objectsOf(map: TiledPart, layers: readonly PlacedLayer[], read: ReadText): readonly MapObjectData[] {
  const shared = {
    file: map.place,
    tilesets: map.parts('tilesets', []),
    links: new LinkedFiles(read),
    pixelsPerTile: map.number('tilewidth'),
  };
  const objects: MapObjectData[] = [];
  let chars = 0;
  for (const { layer, offset } of layers) {
    if (layer.text('type') !== 'objectgroup') continue;
    for (const given of layer.parts('objects')) {
      const object = mapObjectOf(given, { ...shared, offset });
      chars += JSON.stringify(object).length;
      if (chars > OBJECT_CHARS_MAX) {
        throw map.refusal(`its objects exceed ${OBJECT_CHARS_MAX / 1024 / 1024} MB. Remove objects or properties.`);
      }
      objects.push(object);
    }
  }
  return objects;
}
