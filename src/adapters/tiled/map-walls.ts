// Decides what blocks on a Tiled map by the names of its layers, and advises on the option `blocks`.
//
// It never chooses between candidates that disagree. Such a map gets a sentence that names them.
// Layers named walls and water give the rows that 0.2.0 read, also when in doubt. So unchanged files keep their digest.
import { InvalidInputError } from '../../base/errors.ts';
import type { MapPick } from '../../base/map-blocks.ts';
import { WALL, WATER } from '../../base/tile-grid.ts';
import { fits, giving, paint, paintBlocks, type Traits, traitsOf, UNPICKED } from './blocked-rows.ts';
import { isPicked } from './line-edges.ts';
import { doubtAboutGroups } from './rival-groups.ts';
import { forEachTile } from './tile-layers.ts';
import type { DrawnLayer, TiledMap } from './tiled-map.ts';
import { shown } from './tiled-part.ts';

const BLOCKING = new Map(Object.entries({ walls: WALL, wall: WALL, water: WATER }));
export const COLLISIONS: RegExp = /^\s*collisions?\s*$/i;
/** A layer, class or property with such a name may be meant to block. */
const SUSPECT = /colli[sd]|^(?:is_?)?(?:solid|blocked|blocking|impassable)$/i;
const LISTED_MAX = 12;

export interface UsualRows {
  /** It's empty if no layer can be taken for the walls. */
  readonly rows: readonly string[];
  /** Says why `tilemaps` needs the option `blocks`. */
  readonly doubt: string | undefined;
  /** No layer has a name that blocks. */
  readonly isUnnamed?: boolean;
  /** A layer of collisions, or another group, gives other walls. */
  readonly isContradicted?: boolean;
}

/** Reads a map without the option. */
export function usualRows(map: TiledMap): UsualRows {
  const rows = orRefusal(() => namedRows(map));
  // The option may pick other layers, so the import must not fail.
  if (rows instanceof InvalidInputError) return { rows: [], doubt: rows.message };
  const doubted = (why: string): string => `${map.file}: ${why}. ${adviceFor(map)}`;
  if (rows.length === 0)
    return { rows, doubt: doubted('no layer is named walls, water or collisions'), isUnnamed: true };
  if (map.doubt !== undefined) return { rows: [], doubt: `${map.file}: ${map.doubt}` };
  const mixed = whyMixed(map);
  if (mixed !== undefined) return { rows: [], doubt: doubted(mixed) };
  const rival = rivalOf(map, rows);
  if (rival === undefined) {
    const doubt = doubtAboutGroups(map, valueByName);
    return { rows, doubt: doubt && `${map.file}: ${doubt}`, isContradicted: doubt !== undefined };
  }
  return {
    rows: map.layers.some(valueByName) ? rows : [],
    doubt: doubted(`it's unclear what blocks, because ${asCode(rival)} gives other walls than the names of its layers`),
    isContradicted: namesCollisions(rival),
  };
}

/** Returns whether any candidate for `blocks` would give walls. */
export function seemsToBlock(map: TiledMap): boolean {
  const open = paint(map, () => []).rows.join('');
  return candidatesIn(map).some((pick) => wallsBy(map, pick) !== open);
}

/** The innermost name counts. */
function valueByName({ path, hasTiles, isArt }: DrawnLayer): number | undefined {
  return hasTiles && isArt !== true ? path.map(valueOfName).findLast(Boolean) : undefined;
}

function isCollisions({ path, isArt }: DrawnLayer): boolean {
  return isArt !== true && path.some((name) => COLLISIONS.test(name));
}

function namedRows(map: TiledMap): readonly string[] {
  const valueOf = map.layers.some(valueByName)
    ? valueByName
    : (layer: DrawnLayer) => (isCollisions(layer) ? WALL : undefined);
  if (!map.layers.some(valueOf)) return [];
  return paint(map, (layer) => {
    const gives = valueOf(layer);
    return gives === undefined ? [] : [...giving(layer.spared ?? [], UNPICKED), { gives }];
  }).rows;
}

function whyMixed(map: TiledMap): string | undefined {
  const mixed = map.layers.some(valueByName)
    ? undefined
    : map.layers.find((layer) => isCollisions(layer) && kindsOn(map, layer) > 1);
  return (
    mixed &&
    `the layer ${shown(mixed.path.join('/'))} has different ${mixed.hasTiles ? 'tiles' : 'classes'}, and some may be ground`
  );
}

function namesCollisions({ layer = '' }: MapPick): boolean {
  return COLLISIONS.test(layer);
}

function wallsBy(map: TiledMap, pick: MapPick): string | InvalidInputError {
  return orRefusal(() => paintBlocks(map, { walls: [pick], water: [], ground: [] }).rows.join(''));
}

/** Returns a pick that gives other walls. A layer of collisions comes first. */
function rivalOf(map: TiledMap, rows: readonly string[]): MapPick | undefined {
  const taken = rows.join('');
  const suspects = suspectsIn(map).toSorted(
    (one, other) => Number(namesCollisions(other)) - Number(namesCollisions(one)),
  );
  return suspects.find((pick) => {
    const other = wallsBy(map, pick);
    if (other instanceof InvalidInputError) return true;
    // A painted layer of collisions also says where walls are only art.
    const isComplete = namesCollisions(pick) && other.includes('#');
    return blocksMore(other, taken) || (isComplete && blocksMore(taken, other));
  });
}

function blocksMore(one: string, other: string): boolean {
  for (let at = 0; at < one.length; at++) if (one[at] !== '.' && other[at] === '.') return true;
  return false;
}

function kindsOn(map: TiledMap, layer: DrawnLayer): number {
  const { part, hasTiles, objects, spared = [] } = layer;
  const whole = objects.filter((object) => !isPicked(object, layer, spared));
  const kinds = new Set<string | number>(whole.map(({ data }) => data.type));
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

/** Returns `WALL` or `WATER` for a name that blocks by default. */
export function valueOfName(name: string): number | undefined {
  return BLOCKING.get(name.trim().toLowerCase());
}

function isBlockingName(name: string): boolean {
  return valueOfName(name) !== undefined;
}

/** Skips the tilesets that can't be read. A server needs none for a map that blocks by layers. */
export function describedTiles(map: TiledMap): readonly Traits[] {
  return map.tilesets.flatMap((tileset) => {
    const tiles = orRefusal(() => map.links.tilesIn(tileset, map).map(traitsOf));
    return tiles instanceof InvalidInputError ? [] : tiles;
  });
}

function layerNames(map: TiledMap): readonly string[] {
  return [...new Set(map.layers.flatMap(({ path }) => path))];
}

function candidatesIn(map: TiledMap): readonly MapPick[] {
  const named = layerNames(map)
    .filter(isBlockingName)
    .map((layer) => ({ layer }));
  const shapes = [{ hasShape: true }].filter((pick) => describedTiles(map).some((tile) => fits(pick, tile)));
  return [...suspectsIn(map), ...named, ...shapes];
}

export function adviceFor(map: TiledMap): string {
  const candidates = [...new Set(candidatesIn(map).map(asCode))];
  const [first] = candidates;
  if (first !== undefined)
    return `The candidates are ${listed(candidates)}. Choose in the options of tilemaps(), as in blocks: ${first}.`;
  return (
    `Its layers are: ${listed(layerNames(map).map(shown)) || 'none'}. Name the layer that blocks in the options of tilemaps(), ` +
    'as in blocks: "walls". If nothing blocks on this map, give it an empty layer of that name.'
  );
}

export function asCode(pick: MapPick): string {
  const fields = Object.entries(pick).map(([field, value]) => `${field}: ${JSON.stringify(value)}`);
  return fields.length === 1 && pick.layer !== undefined ? JSON.stringify(pick.layer) : `{ ${fields.join(', ')} }`;
}

export function listed(texts: readonly string[]): string {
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
