// Holds the tile layers of a region's log, and lays them over each map.
//
// `$plots` has one `RegionLayers`. A layer's edits belong to the state of its feature, which hands its table over.
// Invariant: a tile is its edit if it has one, and otherwise the result of its layer's `generate`.
import { InvalidInputError } from '../../base/errors.ts';
import { noteLimit } from '../../base/reached-limits.ts';
import { addReadSteps, countStep, STEPS_OF } from '../../base/step-budget.ts';
import type { Point } from '../../base/tile-grid.ts';
import {
  CHUNK_SIDE,
  CHUNK_TILES,
  type LayerChunk,
  type LayerDescription,
  STOPS_SIGHT,
  STOPS_STEPS,
  type TileCover,
} from '../../base/tile-layers.ts';
import { chunkUnder } from '../../wire/space/chunks.ts';
import type { Blueprint } from '../terrain/atlas.ts';
import type { MapOnPlot } from '../terrain/plot-grid.ts';
import type { MapLayers } from '../terrain/terrain.ts';
import type { Table } from '../tables/table.ts';
import { type GeneratedMap, GeneratedTiles, type TileToGenerate } from './generated-tiles.ts';
import { type EditsRow, LayerEdits } from './layer-edits.ts';
import type { Tile, TileForm } from './tile-form.ts';
import { WrittenChunks } from './written-chunks.ts';

/** A layer as the world's code has it. */
export interface LayerCode {
  /** Names the feature and the part. */
  readonly name: string;
  readonly form: TileForm;
  /** Names the maps that have the layer. */
  readonly on: readonly string[];
  readonly generate: (tile: TileToGenerate) => unknown;
}

export interface RunningLayer extends LayerCode {
  edits: LayerEdits | undefined;
  /** The first read makes it, because most regions hold no maps. */
  generated: GeneratedTiles | undefined;
}

interface LayeredMap extends MapOnPlot {
  readonly blueprint: Blueprint;
}

export function describeLayer({ name, form }: LayerCode): LayerDescription {
  return { name, columns: form.seen };
}

export class RegionLayers {
  readonly all: readonly RunningLayer[];
  readonly written: WrittenChunks = new WrittenChunks();
  #serial = 0;

  constructor(layers: readonly LayerCode[]) {
    this.all = layers.map((layer) => ({ ...layer, edits: undefined, generated: undefined }));
  }

  /** A feature's new state hands over the table of a layer, which has the layer's name. */
  join(rows: Table<EditsRow, number>): RunningLayer | undefined {
    const layer = this.all.find(({ name }) => name === rows.name);
    if (layer !== undefined) layer.edits = new LayerEdits(rows, layer.form);
    this.written.noteAll();
    return layer;
  }

  /** Returns `undefined` for a map without layers. */
  over(map: LayeredMap): LaidLayers | undefined {
    const layers = this.all.filter(({ on }) => on.includes(map.blueprint.name));
    return layers.length === 0 ? undefined : new LaidLayers(map, layers, this.written, ++this.#serial);
  }
}

/** The layers of one map. `x` and `y` name a tile that lies on the map. */
export class LaidLayers implements MapLayers, TileCover {
  readonly all: readonly RunningLayer[];
  readonly described: readonly LayerDescription[];
  readonly #map: LayeredMap;
  readonly #generated: GeneratedMap;
  readonly #blocking: readonly RunningLayer[];
  readonly #seen: readonly RunningLayer[];
  readonly #written: WrittenChunks;

  constructor(map: LayeredMap, all: readonly RunningLayer[], written: WrittenChunks, serial: number) {
    this.all = all;
    this.#map = map;
    this.#generated = { serial, map: Object.freeze({ id: map.id, name: map.blueprint.name }) };
    this.#blocking = all.filter(({ form }) => form.canBlock);
    this.#seen = all.filter(({ form }) => form.seen.length > 0);
    this.#written = written;
    this.described = this.#seen.map(describeLayer);
  }

  get canBlock(): boolean {
    return this.#blocking.length > 0;
  }

  /** Throws `InvalidInputError` if the tile has no edit, and its generator fails. */
  codeAt(layer: RunningLayer, x: number, y: number): number {
    const { shift } = this.#map.blueprint;
    const edited = layer.edits?.codeAt(this.#map, x - shift.x, y - shift.y);
    if (edited !== undefined) return edited;
    layer.generated ??= new GeneratedTiles(layer.name, layer.form, layer.generate);
    return layer.generated.codeAt(this.#generated, x - shift.x, y - shift.y);
  }

  /** Returns `undefined` for a tile without an edit. */
  editAt(layer: RunningLayer, { x, y }: Point): Tile | undefined {
    const { shift } = this.#map.blueprint;
    const code = layer.edits?.codeAt(this.#map, x - shift.x, y - shift.y);
    return code === undefined ? undefined : layer.form.tileOf(code);
  }

  /** Stores a checked tile, or deletes the edit for `undefined`. Returns whether the tile had an edit. */
  write(layer: RunningLayer, { x, y }: Point, tile: Tile | undefined): boolean {
    const { shift } = this.#map.blueprint;
    this.#written.note({ map: this.#map.id, ...chunkUnder({ x, y }) });
    if (layer.form.mayStopSteps(tile)) this.#written.noteWall(this.#map.id, { x, y });
    return layer.edits?.write(this.#map, { x: x - shift.x, y: y - shift.y }, tile) === true;
  }

  stopsAt(x: number, y: number): number {
    let stops = 0;
    addReadSteps(STEPS_OF.read * this.#blocking.length);
    // A long path reads millions of tiles, so the rule's budget must be able to end it.
    countStep();
    for (const layer of this.#blocking) stops |= stopsOf(layer, this.#tryCode(layer, x, y));
    return stops;
  }

  codesAt(x: number, y: number): readonly number[] {
    return this.#seen.map((layer) => layer.form.seenCodeOf(this.#tryCode(layer, x, y) ?? 0));
  }

  chunkAt(column: number, row: number): LayerChunk {
    const { width, height } = this.#map.blueprint.grid;
    const stops = new Uint8Array(CHUNK_TILES);
    const codes = this.#seen.map(() => new Uint32Array(CHUNK_TILES));
    for (const layer of new Set([...this.#seen, ...this.#blocking])) {
      const shown = codes[this.#seen.indexOf(layer)];
      for (let at = 0; at < CHUNK_TILES; at++) {
        const x = column * CHUNK_SIDE + (at % CHUNK_SIDE);
        const y = row * CHUNK_SIDE + Math.floor(at / CHUNK_SIDE);
        if (x < 0 || y < 0 || x >= width || y >= height) continue;
        const code = this.#tryCode(layer, x, y);
        stops[at] = (stops[at] ?? 0) | stopsOf(layer, code);
        if (shown !== undefined) shown[at] = layer.form.seenCodeOf(code ?? 0);
      }
    }
    return { stops, codes };
  }

  /** Steps and paths have no caller to refuse, so the node reports a failed generator. */
  #tryCode(layer: RunningLayer, x: number, y: number): number | undefined {
    try {
      return this.codeAt(layer, x, y);
    } catch (cause) {
      if (!(cause instanceof InvalidInputError)) throw cause;
      noteLimit('failed-tiles', layer.name);
      return undefined;
    }
  }
}

/** A tile whose generator has failed might be a wall. */
function stopsOf({ form }: LayerCode, code: number | undefined): number {
  if (code !== undefined) return form.stopsOf(code);
  return form.canBlock ? STOPS_STEPS | STOPS_SIGHT : 0;
}
