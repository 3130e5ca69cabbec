// Widens a door to the rectangle of its map object. Such a door is a gate.
//
// `laid-map.ts` has one for each map. A row is an object's gate if it stands at the object's place, and either has the
// object's ID in its key, or the object's type is `door`. Any other row closes only its own tile.
// Invariant: each answer comes from the rows, so it stays right through writes and rollbacks.
import type { MapObjectData } from '../../base/tile-grid.ts';
import type { TileMap } from '../../base/tile-map.ts';
import type { Covers } from '../../wire/space/map-calls.ts';
import { type Blueprint, OBJECT_IDS } from './atlas.ts';
import type { Door } from './placed-rows.ts';

/** Outlines are found by squares. Each is 16 tiles wide at least, and a map has at most 64 in a row. */
const SQUARE_TILES_MIN = 16;
const SQUARES = 64;
const NONE: readonly Outline[] = [];

/** Holds the tiles that an object covers. `right` and `bottom` lie just beyond them. */
interface Outline {
  readonly object: MapObjectData;
  readonly left: number;
  readonly top: number;
  readonly right: number;
  readonly bottom: number;
}

interface GatedMap {
  readonly id: number;
  readonly blueprint: Blueprint;
  readonly tiles: TileMap;
}

/** All instances of a map share its outlines. */
const knownOutlines = new WeakMap<Blueprint, ReadonlyMap<number, readonly Outline[]>>();

export class Gates {
  /** Returns the closed doors whose rows stand on a tile. */
  readonly closedAt: (tile: number) => readonly Door[];
  readonly #map: GatedMap;
  readonly #squareTiles: number;
  #outlines: ReadonlyMap<number, readonly Outline[]> | undefined;

  constructor(map: GatedMap, closedAt: (tile: number) => readonly Door[]) {
    const { width, height } = map.blueprint.grid;
    this.#map = map;
    this.closedAt = closedAt;
    this.#squareTiles = Math.max(SQUARE_TILES_MIN, Math.ceil(Math.max(width, height) / SQUARES));
  }

  /** Returns whether one closed gate covers both tiles. */
  closes(tile: number, other: number = tile): boolean {
    const { tiles } = this.#map;
    for (const outline of this.#around(tile)) {
      if (!this.#holds(outline, tile) || !this.#holds(outline, other)) continue;
      const middle = tiles.tileAt(tiles.placeOf(outline.object));
      if (this.closedAt(middle).some((door) => this.#outlineOf(door, middle) === outline)) return true;
    }
    return false;
  }

  /** Returns whether the map's author has drawn a door over this tile. Every zone knows that. */
  isDoorway(tile: number): boolean {
    return this.#around(tile).some((outline) => outline.object.type === 'door' && this.#holds(outline, tile));
  }

  /** Returns `undefined` for a door of one tile. */
  coversOf(door: Door): Covers | undefined {
    const tile = this.#map.tiles.tileAt(door.place);
    const { width } = this.#map.blueprint.grid;
    const outline = this.#outlineOf(door, tile);
    if (outline === undefined) return undefined;
    const { left, top, right, bottom } = outline;
    return [left - (tile % width), top - Math.floor(tile / width), right - left, bottom - top];
  }

  /** If several objects have the door's place, the one in its key counts. */
  #outlineOf({ place, keys }: Door, tile: number): Outline | undefined {
    const { id, tiles } = this.#map;
    const here = this.#around(tile).filter((outline) => {
      const { lat, lon } = tiles.placeOf(outline.object);
      return place.lat === lat && place.lon === lon && isWide(outline);
    });
    const own = here.find(({ object }) => keys.includes(id * OBJECT_IDS + object.id));
    return own ?? here.find(({ object }) => object.type === 'door');
  }

  #holds({ left, top, right, bottom }: Outline, tile: number): boolean {
    const { width } = this.#map.blueprint.grid;
    const x = tile % width;
    const y = (tile - x) / width;
    return x >= left && x < right && y >= top && y < bottom;
  }

  #around(tile: number): readonly Outline[] {
    const { blueprint } = this.#map;
    const { width } = blueprint.grid;
    const side = this.#squareTiles;
    this.#outlines ??= outlinesOf(blueprint, side);
    return this.#outlines.get(Math.floor(tile / width / side) * SQUARES + Math.floor((tile % width) / side)) ?? NONE;
  }
}

function outlinesOf(blueprint: Blueprint, side: number): ReadonlyMap<number, readonly Outline[]> {
  const known = knownOutlines.get(blueprint);
  if (known !== undefined) return known;
  const squares = new Map<number, Outline[]>();
  for (const object of blueprint.objects) {
    const [left, right] = spanOf(object.x, object.width, blueprint.grid.width);
    const [top, bottom] = spanOf(object.y, object.height, blueprint.grid.height);
    const outline = { object, left, top, right, bottom };
    if (!isWide(outline) && object.type !== 'door') continue;
    for (let y = Math.floor(top / side); y * side < bottom; y++) {
      for (let x = Math.floor(left / side); x * side < right; x++) {
        const square = squares.get(y * SQUARES + x) ?? [];
        square.push(outline);
        squares.set(y * SQUARES + x, square);
      }
    }
  }
  knownOutlines.set(blueprint, squares);
  return squares;
}

/** A tile counts if the object covers its middle. So a rectangle that is a few pixels off closes the same tiles. */
function spanOf(middle: number, length: number, tiles: number): readonly [number, number] {
  const own = Math.floor(middle);
  const [from, to] = [Math.round(middle - length / 2), Math.round(middle + length / 2)];
  return [Math.max(0, Math.min(own, from)), Math.min(tiles, Math.max(own + 1, to))];
}

function isWide({ left, top, right, bottom }: Outline): boolean {
  return right - left > 1 || bottom - top > 1;
}
