// Converts the IntGrid, tile and auto layers of an LDtk level to the layers and tilesets that Tiled would write.
//
// `ldtk-project.ts` has one for each level. Each IntGrid value becomes a layer of its name, so a text in `blocks` picks it.
import type { Point } from '../../base/tile-grid.ts';
import { valueOfName } from '../tiled/map-walls.ts';
import { type MapSize, PAINTED_TILES_MAX } from '../tiled/tile-layers.ts';
import { type Fields, shown, type TiledPart } from '../tiled/tiled-part.ts';
import { doubtAbout, type GridValue, valuesOf } from './grid-values.ts';

/** Each tileset gets this many numbers. */
const TILESET_TILES_MAX: number = 2 ** 20;

export class LevelTiles {
  /** `side` is in pixels. */
  readonly grid: MapSize & { readonly side: number };
  readonly tilesets: Fields[] = [];
  /** Says why the names of the layers can't decide what blocks, and what to write. */
  doubt: string | undefined;
  readonly #definitions: TiledPart;
  /** The names of the level's IntGrid layers, values and groups. */
  readonly #gridNames: readonly string[];
  #work = 0;

  constructor(definitions: TiledPart, grid: LevelTiles['grid'], layers: readonly TiledPart[]) {
    this.#definitions = definitions;
    this.grid = grid;
    this.#gridNames = layers
      .filter((layer) => layer.text('__type') === 'IntGrid')
      .flatMap((layer) => [
        layer.text('__identifier'),
        ...this.#valuesOf(layer).flatMap(({ type, group }) => [type, group]),
      ]);
  }

  /** Returns the members of the group that stands for this layer. Throws `InvalidInputError`. */
  layersOf(layer: TiledPart): readonly Fields[] {
    const type = layer.text('__type');
    if (type === 'IntGrid') return [...this.#valueLayers(layer), ...this.#tileLayers(layer, 'autoLayerTiles', true)];
    if (type === 'Tiles') return this.#tileLayers(layer, 'gridTiles', false);
    if (type !== 'AutoLayer') throw layer.damage(`${shown(type)} is no type of layer`);
    // Rules draw shadows and shores beyond the value that the layer is named after.
    const isArt = this.#gridNames.some((name) => meansSame(name, layer.text('__identifier')));
    return this.#tileLayers(layer, 'autoLayerTiles', isArt);
  }

  /** `layersOf` moves cells by their layer's offset. That's exact only if the offset is whole tiles. */
  liesOnGrid(layer: TiledPart): boolean {
    const { x, y } = offsetOf(layer);
    return x % this.grid.side === 0 && y % this.grid.side === 0;
  }

  #valuesOf(layer: TiledPart): readonly GridValue[] {
    return valuesOf(this.#definition('layers', layer, 'layerDefUid'));
  }

  #valueLayers(layer: TiledPart): readonly Fields[] {
    const [name, values] = [layer.text('__identifier'), this.#valuesOf(layer)];
    const firstgid = this.#addTileset(
      name,
      values.map(({ id, type }) => ({ id, type })),
    );
    const [cells, columns, side] = [
      layer.numbers('intGridCsv'),
      layer.integer('__cWid', 1),
      layer.integer('__gridSize', 1),
    ];
    if (cells.length !== columns * layer.integer('__cHei', 1)) throw layer.damage("its values don't fill its grid");
    const planes = new Map(Array.from(new Set(cells).add(0), (value) => [value, this.#newPlane(layer)]));
    const unknown = planes.keys().find((value) => value !== 0 && !values.some(({ id }) => id === value));
    if (unknown !== undefined) throw layer.damage(`its value ${unknown} isn't defined`);
    for (const [at, value] of cells.entries()) {
      const plane = planes.get(value);
      if (value === 0 || plane === undefined) continue;
      for (const tile of this.#covered(layer, (at % columns) * side, Math.floor(at / columns) * side))
        plane[tile] = firstgid + value;
    }
    this.doubt ??= doubtAbout(name, values, (id) => planes.has(id));
    return values.map(({ id, type, group }) => {
      const own = { type: 'tilelayer', name: type, data: planes.get(id) ?? planes.get(0) };
      return group === '' ? own : { type: 'group', name: group, layers: [own] };
    });
  }

  /** LDtk stacks tiles in one cell, and each height becomes a layer. An enum tag becomes a property. */
  #tileLayers(layer: TiledPart, list: string, isArt: boolean): readonly Fields[] {
    if (!layer.has('__tilesetDefUid')) return [];
    const tileset = this.#definition('tilesets', layer, '__tilesetDefUid');
    const tags = tileset
      .parts('enumTags', [])
      .flatMap((tag) => tag.numbers('tileIds').map((id) => ({ id, name: tag.text('enumValueId'), value: true })));
    if (isArt && tags.length === 0) return [];
    const tagged = Array.from(
      Map.groupBy(tags, ({ id }) => id),
      ([id, properties]) => ({ id, properties }),
    );
    const firstgid = this.#addTileset(tileset.text('identifier'), tagged);
    const [planes, heights] = [[this.#newPlane(layer)], this.#newPlane(layer)];
    for (const drawn of layer.parts(list)) {
      const [x = 0, y = 0] = drawn.numbers('px');
      for (const tile of this.#covered(layer, x, y)) {
        const height = heights[tile] ?? 0;
        heights[tile] = height + 1;
        (planes[height] ??= this.#newPlane(layer))[tile] = firstgid + drawn.integer('t', 0);
      }
    }
    return planes.map((data) => ({ type: 'tilelayer', name: layer.text('__identifier'), data, isArt }));
  }

  #definition(list: string, layer: TiledPart, field: string): TiledPart {
    const found = this.#definitions.parts(list).find((each) => each.number('uid') === layer.number(field));
    if (found === undefined) throw layer.damage(`its "${field}" names none of the project's ${list}`);
    return found;
  }

  /** Returns the number of its first tile. */
  #addTileset(name: string, tiles: readonly Fields[]): number {
    const firstgid = 1 + this.tilesets.length * TILESET_TILES_MAX;
    this.tilesets.push({ firstgid, name, tiles });
    return firstgid;
  }

  #newPlane(layer: TiledPart): number[] {
    const count = this.grid.width * this.grid.height;
    this.#count(layer, count);
    return new Array<number>(count).fill(0);
  }

  /** Returns the map's tiles whose middles a cell covers, and at least the one under its own middle. */
  #covered(layer: TiledPart, left: number, top: number): readonly number[] {
    const { width, height, side } = this.grid;
    const length = layer.integer('__gridSize', 1);
    const spanOf = (from: number, max: number): readonly [number, number] => {
      const own = Math.floor((from + length / 2) / side);
      if (length <= side) return [Math.max(0, own), Math.min(max, own + 1)];
      return [Math.max(0, Math.round(from / side)), Math.min(max, Math.round((from + length) / side))];
    };
    const { x: across, y: down } = offsetOf(layer);
    const [[fromX, toX], [fromY, toY]] = [spanOf(left + across, width), spanOf(top + down, height)];
    const tiles: number[] = [];
    for (let y = fromY; y < toY; y++) for (let x = fromX; x < toX; x++) tiles.push(y * width + x);
    this.#count(layer, tiles.length);
    return tiles;
  }

  #count(layer: TiledPart, tiles: number): void {
    this.#work += tiles;
    if (this.#work > PAINTED_TILES_MAX)
      throw layer.refusal(`the level's layers and values take more than ${PAINTED_TILES_MAX} tiles. Split it in LDtk.`);
  }
}

export function offsetOf(layer: TiledPart): Point {
  return { x: layer.number('__pxTotalOffsetX', 0), y: layer.number('__pxTotalOffsetY', 0) };
}

function meansSame(one: string, other: string): boolean {
  return (valueOfName(one) ?? one.toLowerCase()) === (valueOfName(other) ?? other.toLowerCase());
}
