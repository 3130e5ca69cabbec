// Paints the tiles and objects that a studio has picked into rows of ground, water and walls.
//
// Layers are painted from the bottom up. A wall wins over water, and ground frees all that lies below it.
import type { Blocks, MapPick } from '../../base/map-blocks.ts';
import { GROUND, objectLabel, TILE_LETTERS, WALL, WATER } from '../../base/tile-grid.ts';
import { coveredTiles, rowsOf, runsBetweenTiles } from './covered-tiles.ts';
import type { InheritedTile } from './linked-files.ts';
import { propertiesOf } from './map-objects.ts';
import { checkTileCount, forEachTile, PAINTED_TILES_MAX } from './tile-layers.ts';
import type { DrawnLayer, TiledMap } from './tiled-map.ts';
import { editorOf } from './tiled-part.ts';

export const UNPICKED = -1;
/** Each edge of a shape is tried on each of its rows. This limits the time and the memory that a small file can take. */
const CROSSINGS_MAX = 4_000_000;

/** A pick sees this much of a tile or an object. */
export interface Traits {
  readonly type: string;
  readonly properties: Readonly<Record<string, unknown>>;
  readonly tile: InheritedTile | undefined;
}

/** The first pick that fits gives its value to the grid. */
export interface ValuedPick extends MapPick {
  readonly gives: number;
}

export interface Painting {
  readonly rows: readonly string[];
  /** The values of the picks that fit something. An empty layer counts for a pick that names it. */
  readonly found: ReadonlySet<number>;
}

/** Returns the value that a tile or an object paints. Asking for the traits of a tile reads its tileset. */
type ValueOf = (traits: () => Traits) => number;

export function paintBlocks(map: TiledMap, { walls, water, ground }: Blocks): Painting {
  const picksFor = (layer: DrawnLayer) => [
    ...giving(ground, GROUND),
    ...giving(layer.spared ?? [], UNPICKED),
    ...giving(walls, WALL),
    ...giving(water, WATER),
  ];
  return paint(map, (layer) => picksOn(layer, picksFor(layer)));
}

export function giving(picks: readonly MapPick[], gives: number): readonly ValuedPick[] {
  return picks.map((pick) => ({ ...pick, gives }));
}

export function picksOn<Pick extends MapPick>({ path, isArt }: DrawnLayer, picks: readonly Pick[]): readonly Pick[] {
  const possible = isArt === true ? picks.filter(({ property }) => property !== undefined) : picks;
  const namesFor = (layer = ''): readonly string[] => (layer.includes('/') ? [...path, path.join('/')] : path);
  return possible.filter(({ layer }) => namesFor(layer).some((name) => isNamed(name, layer)));
}

export function pickedValue(picks: readonly ValuedPick[], traits: () => Traits): number {
  return picks.find((pick) => isWholeLayer(pick) || fits(pick, traits()))?.gives ?? UNPICKED;
}

/** `picksOf` returns the picks that apply to a layer. Throws `InvalidInputError`. */
export function paint(map: TiledMap, picksOf: (layer: DrawnLayer) => readonly ValuedPick[]): Painting {
  const all = map.layers.map((layer) => ({ layer, picks: picksOf(layer) }));
  // Ground frees nothing below the first layer that blocks, so those layers stay packed.
  const first = all.findIndex(({ picks }) => picks.some(({ gives }) => gives !== GROUND));
  const picked = first < 0 ? [] : all.slice(first).filter(({ picks }) => picks.length > 0);
  const painter = new Painter(map, (below, value) => (value === GROUND ? GROUND : Math.max(below, value)));
  painter.paint(picked.map(({ layer, picks }) => [layer, (traits) => pickedValue(picks, traits)]));
  const named = picked.flatMap(({ picks }) => picks.flatMap(({ layer, gives }) => (layer === undefined ? [] : gives)));
  return { rows: lettersOf(withinFile(painter.grid, map), map), found: new Set([...painter.found, ...named]) };
}

/** The corners of a staggered map's grid lie outside its file, so they are walls. */
function withinFile(grid: Uint8Array, { projection: { staggered, tileOf } }: TiledMap): Uint8Array {
  if (staggered === undefined) return grid;
  const within = new Uint8Array(grid.length).fill(WALL);
  for (let y = 0; y < staggered.height; y++)
    for (let x = 0; x < staggered.width; x++) within[tileOf(x, y)] = grid[tileOf(x, y)] ?? WALL;
  return within;
}

function lettersOf(grid: Uint8Array, { size: { width, height } }: TiledMap): readonly string[] {
  const letters = Buffer.from(grid);
  for (let at = 0; at < letters.length; at++) letters[at] = TILE_LETTERS.charCodeAt(letters[at] ?? GROUND);
  return Array.from({ length: height }, (_, y) => letters.toString('latin1', y * width, (y + 1) * width));
}

export function traitsOf(tile: InheritedTile): Traits {
  return { type: tile.tile.className(), properties: Object.fromEntries(propertiesOf(tile.tile)), tile };
}

export function fits(pick: MapPick, { type, properties, tile }: Traits): boolean {
  const isWanted = ([name, value]: readonly [string, unknown]): boolean =>
    isNamed(name, pick.property) &&
    (pick.value === undefined ? !/^(?:false|0|)$/i.test(String(value)) : String(value) === String(pick.value));
  return (
    isNamed(type, pick.class) &&
    (pick.property === undefined || Object.entries(properties).some(isWanted)) &&
    (pick.tileset === undefined || (tile !== undefined && isNamed(tile.tileset.text('name'), pick.tileset))) &&
    (pick.tile === undefined || pick.tile === tile?.id) &&
    (pick.hasShape === undefined || pick.hasShape === hasShape(tile))
  );
}

function hasShape(tile: InheritedTile | undefined): boolean {
  return tile?.tile.has('objectgroup') === true && tile.tile.part('objectgroup').parts('objects', []).length > 0;
}

/** A regular expression would backtrack for hours over a name with many stars. */
export function isNamed(name: string, pattern: string | undefined): boolean {
  if (pattern === undefined) return true;
  const text = name.trim().toLowerCase();
  const [first = '', ...pieces] = pattern.trim().toLowerCase().split('*');
  const last = pieces.pop();
  if (last === undefined) return text === first;
  let end = first.length;
  for (const piece of pieces) {
    const at = text.indexOf(piece, end);
    if (at < 0) return false;
    end = at + piece.length;
  }
  return text.startsWith(first) && text.slice(end).endsWith(last);
}

/** Such a pick needs no tileset. */
function isWholeLayer(pick: ValuedPick): boolean {
  return Object.keys(pick).every((field) => field === 'layer' || field === 'gives');
}

/** Paints a byte for each tile. */
export class Painter {
  /** Has each value that a tile or an object has given. */
  readonly found: Set<number> = new Set();
  readonly grid: Uint8Array;
  readonly #map: TiledMap;
  readonly #mix: (below: number, value: number) => number;
  #covered = 0;
  #crossings = 0;

  constructor(map: TiledMap, mix: (below: number, value: number) => number) {
    this.#map = map;
    this.#mix = mix;
    this.grid = new Uint8Array(map.size.width * map.size.height);
  }

  paint(layers: readonly (readonly [DrawnLayer, ValueOf])[]): void {
    checkTileCount(
      this.#map.part,
      layers.flatMap(([layer]) => (layer.hasTiles ? layer.part : [])),
    );
    for (const [layer, valueOf] of layers) {
      if (layer.hasTiles) this.#paintTiles(layer, valueOf);
      else this.#paintObjects(layer, valueOf);
    }
  }

  #paintTiles({ part, offset }: DrawnLayer, valueOf: ValueOf): void {
    const map = this.#map;
    const values = new Map<number, number>();
    forEachTile(map.part, part, (x, y, gid) => {
      let value = values.get(gid);
      if (value === undefined) {
        value = valueOf(() => traitsOf(map.links.tileWith(gid, map, part)));
        values.set(gid, value);
        this.found.add(value);
      }
      if (value !== UNPICKED) this.#put(map.projection.tileOf(x, y), value);
    });
    if ((offset.x === 0 && offset.y === 0) || values.values().every((value) => value === UNPICKED)) return;
    throw part.refusal(
      editorOf(map.file) === 'LDtk'
        ? `it blocks, but its offset of ${offset.x}, ${offset.y} pixels puts it between tiles. ` +
            "In LDtk, set the layer's offsets to 0. If they are 0, move the level's left and top edges onto the layer's grid."
        : `it blocks, so it can't have an offset, but it has ${offset.x}, ${offset.y} pixels. ` +
            'In Tiled, set the offsets of the layer and its groups to 0.',
    );
  }

  #paintObjects({ part, objects }: DrawnLayer, valueOf: ValueOf): void {
    const { size } = this.#map;
    for (const { data, tile, shape } of objects) {
      const value = valueOf(() => ({ ...data, tile }));
      if (value === UNPICKED) continue;
      this.found.add(value);
      if (value !== GROUND && runsBetweenTiles(shape, size)) {
        throw part.refusal(
          `${objectLabel(data)} is a line between tiles, so it covers none. ` +
            'Pick it under fences or thinWalls in the option blocks, beside your walls, or move it onto tiles.',
        );
      }
      this.#crossings += shape.points.length * rowsOf(shape, size).length;
      if (this.#crossings > CROSSINGS_MAX)
        throw part.refusal('its shapes have too many corners for their height. Simplify them, or paint tiles.');
      for (const [y, left, right] of coveredTiles(shape, size)) {
        for (let x = left; x < right; x++) this.#put(y * size.width + x, value);
        this.#covered += right - left;
        if (this.#covered > PAINTED_TILES_MAX)
          throw part.refusal(`its objects cover more than ${PAINTED_TILES_MAX} tiles. Remove those that overlap.`);
      }
    }
  }

  #put(tile: number, value: number): void {
    this.grid[tile] = this.#mix(this.grid[tile] ?? GROUND, value);
  }
}
