// Converts the IntGrid, tile and auto layers of an LDtk level to the layers and tilesets that Tiled would write.
//
// `ldtk-project.ts` has one for each level. Each IntGrid value becomes a layer of its name, so a text in `blocks` picks it.
import { isBlockingName } from '../tiled/map-walls.ts';
import { type MapSize, PAINTED_TILES_MAX } from '../tiled/tile-layers.ts';
import { type Fields, shown, type TiledPart } from '../tiled/tiled-part.ts';

/** Each tileset gets this many numbers. */
const TILESET_TILES_MAX: number = 2 ** 20;

export class LevelTiles {
  /** `side` is in pixels. */
  readonly grid: MapSize & { readonly side: number };
  readonly tilesets: Fields[] = [];
  /** Says why the names of the layers can't decide what blocks. */
  doubt: string | undefined;
  readonly #definitions: TiledPart;
  #work = 0;

  constructor(definitions: TiledPart, grid: LevelTiles['grid']) {
    this.#definitions = definitions;
    this.grid = grid;
  }

  /** Returns the members of the group that stands for this layer. Throws `InvalidInputError`. */
  layersOf(layer: TiledPart): readonly Fields[] {
    const type = layer.text('__type');
    if (type === 'IntGrid') return this.#valueLayers(layer);
    if (type !== 'Tiles' && type !== 'AutoLayer') throw layer.damage(`${shown(type)} is no type of layer`);
    if (!layer.has('__tilesetDefUid')) return [];
    return this.#tileLayers(layer, layer.parts(type === 'Tiles' ? 'gridTiles' : 'autoLayerTiles'));
  }

  #valueLayers(layer: TiledPart): readonly Fields[] {
    const name = layer.text('__identifier');
    const values = valuesOf(this.#definition('layers', layer, 'layerDefUid'));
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
    const unclear = values.find(({ id, type, group }) => planes.has(id) && ![type, group].some(isBlockingName));
    if (unclear !== undefined && values.length > 1 && (isBlockingName(name) || /^collisions?$/i.test(name)))
      this.doubt ??= `the value ${shown(unclear.type)} of the layer ${shown(name)} may be ground`;
    return values.map(({ id, type, group }) => {
      const own = { type: 'tilelayer', name: type, data: planes.get(id) ?? planes.get(0) };
      return group === '' ? own : { type: 'group', name: group, layers: [own] };
    });
  }

  /** LDtk stacks tiles in one cell, and each height becomes a layer. An enum tag becomes a property. */
  #tileLayers(layer: TiledPart, tiles: readonly TiledPart[]): readonly Fields[] {
    const tileset = this.#definition('tilesets', layer, '__tilesetDefUid');
    const tags = tileset
      .parts('enumTags', [])
      .flatMap((tag) => tag.numbers('tileIds').map((id) => ({ id, name: tag.text('enumValueId'), value: true })));
    const tagged = Array.from(
      Map.groupBy(tags, ({ id }) => id),
      ([id, properties]) => ({ id, properties }),
    );
    const firstgid = this.#addTileset(tileset.text('identifier'), tagged);
    const [planes, heights] = [[this.#newPlane(layer)], this.#newPlane(layer)];
    for (const drawn of tiles) {
      const [x = 0, y = 0] = drawn.numbers('px');
      for (const tile of this.#covered(layer, x, y)) {
        const height = heights[tile] ?? 0;
        heights[tile] = height + 1;
        (planes[height] ??= this.#newPlane(layer))[tile] = firstgid + drawn.integer('t', 0);
      }
    }
    return planes.map((data) => ({ type: 'tilelayer', name: layer.text('__identifier'), data }));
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
    const [[fromX, toX], [fromY, toY]] = [spanOf(left, width), spanOf(top, height)];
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

/** A value without an identifier is named by its number. */
function valuesOf(definition: TiledPart): readonly { id: number; type: string; group: string }[] {
  const groups = definition.parts('intGridValuesGroups', []);
  return definition.parts('intGridValues').map((value) => {
    const id = value.integer('value', 1);
    const group = groups.find((each) => each.number('uid') === value.number('groupUid', 0));
    return { id, type: value.text('identifier') || String(id), group: group?.text('identifier') ?? '' };
  });
}
