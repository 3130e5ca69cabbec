// Decides what blocks on a Tiled map: by the option `blocks`, or else by the names of its layers.
//
// It never chooses between candidates that disagree. Such a map gets a sentence that names them.
// Layers named walls and water give the rows that 0.2.0 read, also when in doubt. So unchanged files keep their digest.
import { InvalidInputError } from '../../base/errors.ts';
import type { Blocks, MapPick } from '../../base/map-blocks.ts';
import { WALL, WATER } from '../../base/tile-grid.ts';
import { fits, paint, paintBlocks, type Traits, traitsOf } from './blocked-rows.ts';
import { forEachTile } from './tile-layers.ts';
import type { DrawnLayer, TiledMap } from './tiled-map.ts';
import { shown } from './tiled-part.ts';

const BLOCKING = new Map(Object.entries({ walls: WALL, wall: WALL, water: WATER }));
const COLLISIONS = /^\s*collisions?\s*$/i;
/** A layer, class or property with such a name may be meant to block. */
const SUSPECT = /colli[sd]|^(?:is_?)?(?:solid|blocked|blocking|impassable)$/i;
const LISTED_MAX = 12;

export interface UsualRows {
  /** It's empty if no layer can be taken for the walls. */
  readonly rows: readonly string[];
  /** Says why `tilemaps` needs the option `blocks`. */
  readonly doubt: string | undefined;
}

/** Reads a map without the option. */
export function usualRows(map: TiledMap): UsualRows {
  const rows = orRefusal(() => namedRows(map));
  // The option may pick other layers, so the import must not fail.
  if (rows instanceof InvalidInputError) return { rows: [], doubt: rows.message };
  const why = rows.length === 0 ? 'no layer is named walls, water or collisions' : whyInDoubt(map, rows);
  if (why === undefined) return { rows, doubt: undefined };
  return { rows: map.layers.some(valueByName) ? rows : [], doubt: `${map.file}: ${why}. ${adviceFor(map)}` };
}

/** Throws `InvalidInputError` if the option finds nothing, because a name is probably misspelled. */
export function pickedRows(map: TiledMap, blocks: Blocks): readonly string[] {
  const { rows, found } = paintBlocks(map, blocks);
  const { walls, water } = blocks;
  const isWaterEnough = found.has(WATER) && walls.every(({ layer }) => layer === undefined);
  if (found.has(WALL) || isWaterEnough || walls.length + water.length === 0) return rows;
  throw map.part.refusal(
    `nothing in it fits ${listed((walls.length > 0 ? walls : water).map(asCode))}. ${adviceFor(map)}`,
  );
}

/** The innermost name counts. */
function valueByName({ path, hasTiles }: DrawnLayer): number | undefined {
  return hasTiles ? path.map((name) => BLOCKING.get(name.trim().toLowerCase())).findLast(Boolean) : undefined;
}

function isCollisions({ path }: DrawnLayer): boolean {
  return path.some((name) => COLLISIONS.test(name));
}

function namedRows(map: TiledMap): readonly string[] {
  const valueOf = map.layers.some(valueByName)
    ? valueByName
    : (layer: DrawnLayer) => (isCollisions(layer) ? WALL : undefined);
  if (!map.layers.some(valueOf)) return [];
  return paint(map, (layer) => [valueOf(layer) ?? []].flat().map((gives) => ({ gives }))).rows;
}

function whyInDoubt(map: TiledMap, rows: readonly string[]): string | undefined {
  const mixed = map.layers.some(valueByName)
    ? undefined
    : map.layers.find((layer) => isCollisions(layer) && kindsOn(map, layer) > 1);
  if (mixed !== undefined)
    return `the layer ${shown(mixed.path.join('/'))} has different ${mixed.hasTiles ? 'tiles' : 'classes'}, and some may be ground`;
  const taken = rows.join('');
  const rival = suspectsIn(map).find((pick) => {
    const other = orRefusal(() => paintBlocks(map, { walls: [pick], water: [], ground: [] }).rows.join(''));
    if (other instanceof InvalidInputError) return true;
    // A painted layer of collisions also says where walls are only art.
    const isComplete = COLLISIONS.test(pick.layer ?? '') && other.includes('#');
    return blocksMore(other, taken) || (isComplete && blocksMore(taken, other));
  });
  return rival && `it's unclear what blocks, because ${asCode(rival)} gives other walls than the names of its layers`;
}

function blocksMore(one: string, other: string): boolean {
  for (let at = 0; at < one.length; at++) if (one[at] !== '.' && other[at] === '.') return true;
  return false;
}

function kindsOn(map: TiledMap, { part, hasTiles, objects }: DrawnLayer): number {
  const kinds = new Set<string | number>(objects.map(({ data }) => data.type));
  if (hasTiles) forEachTile(map.part, part, (_x, _y, gid) => kinds.add(gid));
  return kinds.size;
}

/** The properties of objects don't count, because rules read them, as for a door. */
function suspectsIn(map: TiledMap): readonly MapPick[] {
  const suspect = (names: readonly string[]): readonly string[] =>
    [...new Set(names)].filter((name) => SUSPECT.test(name));
  const tiles = describedTiles(map);
  const objects = map.layers.flatMap((layer) => layer.objects.map(({ data }) => data));
  const objectLayers = map.layers.flatMap(({ hasTiles, path }) => (hasTiles ? [] : path.slice(-1)));
  const layers = [...suspect(map.layers.flatMap(({ path }) => path)), ...new Set(objectLayers.filter(isBlockingName))];
  return [
    ...layers.map((layer) => ({ layer })),
    ...suspect([...objects, ...tiles].map(({ type }) => type)).map((type) => ({ class: type })),
    ...suspect(tiles.flatMap(({ properties }) => Object.keys(properties))).map((property) => ({ property })),
  ];
}

function isBlockingName(name: string): boolean {
  return BLOCKING.has(name.trim().toLowerCase());
}

/** Skips the tilesets that can't be read. A server needs none for a map that blocks by layers. */
export function describedTiles(map: TiledMap): readonly Traits[] {
  return map.tilesets.flatMap((tileset) => {
    const tiles = orRefusal(() => map.links.tilesIn(tileset, map).map(traitsOf));
    return tiles instanceof InvalidInputError ? [] : tiles;
  });
}

function adviceFor(map: TiledMap): string {
  const names = [...new Set(map.layers.flatMap(({ path }) => path))];
  const named = names.filter(isBlockingName).map((layer) => ({ layer }));
  const shapes = [{ hasShape: true }].filter((pick) => describedTiles(map).some((tile) => fits(pick, tile)));
  const candidates = [...new Set([...suspectsIn(map), ...named, ...shapes].map(asCode))];
  const [first] = candidates;
  if (first !== undefined)
    return `The candidates are ${listed(candidates)}. Choose in the options of tilemaps(), as in blocks: ${first}.`;
  return (
    `Its layers are: ${listed(names.map(shown)) || 'none'}. Name the layer that blocks in the options of tilemaps(), ` +
    'as in blocks: "walls". If nothing blocks on this map, give it an empty layer of that name.'
  );
}

function asCode(pick: MapPick): string {
  const fields = Object.entries(pick).map(([field, value]) => `${field}: ${JSON.stringify(value)}`);
  return fields.length === 1 && pick.layer !== undefined ? JSON.stringify(pick.layer) : `{ ${fields.join(', ')} }`;
}

function listed(texts: readonly string[]): string {
  return (
    texts.slice(0, LISTED_MAX).join(', ') + (texts.length > LISTED_MAX ? ` and ${texts.length - LISTED_MAX} more` : '')
  );
}

function orRefusal<Value>(read: () => Value): Value | InvalidInputError {
  try {
    return read();
  } catch (cause) {
    if (cause instanceof InvalidInputError) return cause;
    throw cause;
  }
}
