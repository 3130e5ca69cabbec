// Paints a map's layers over its ground. A word gives a tile its colour, which is strong if the tile blocks.
//
// `map-stage.ts` calls it after `ground-painter.ts`, and the legend shows the same colours.
import { CHUNK_SIDE, type LayerDescription, STOPS_SIGHT, tileOf } from '../../base/tile-layers.ts';
import { type PackedChunk, unpackPlane } from '../../wire/space/chunks.ts';
import { colourOf } from '../look.ts';
import { pixelOf } from './ground-painter.ts';
import type { LayerBlocks } from './layer-blocks.ts';
import type { MapCamera } from './map-camera.ts';

/** Players have the first colour of the regions. Further words repeat these. */
const HUES = ['region-6', 'region-7', 'region-8', 'region-3', 'region-5', 'region-2', 'region-4'];
const BLOCKING_ALPHA = 190;
const FREE_ALPHA = 60;

/** A tile has this colour if a column of the layer with this index holds the word. */
export interface WordHue {
  readonly layer: number;
  readonly column: string;
  readonly word: string;
  readonly hue: string;
}

/** Each layer's first column of words counts. Its first word has no colour, so that lower layers show through. */
export function wordHues(layers: readonly LayerDescription[]): readonly WordHue[] {
  const words = layers.flatMap(({ columns }, layer) => {
    const column = columns.find((each) => each.kind === 'word');
    return column?.words.slice(1).map((word) => ({ layer, column: column.name, word })) ?? [];
  });
  return words.map((each, at) => ({ ...each, hue: HUES[at % HUES.length] ?? '' }));
}

export class LayerPainter {
  #pictures = new WeakMap<PackedChunk, HTMLCanvasElement>();

  themed(): void {
    this.#pictures = new WeakMap();
  }

  paint(
    pen: CanvasRenderingContext2D,
    camera: MapCamera,
    blocks: LayerBlocks,
    layers: readonly LayerDescription[],
  ): void {
    const side = CHUNK_SIDE * blocks.step;
    pen.imageSmoothingEnabled = false;
    for (const block of blocks.all) {
      const picture = this.#pictures.get(block) ?? pictureOf(block, layers);
      this.#pictures.set(block, picture);
      const from = camera.pixelOf({ x: block.x * side, y: block.y * side });
      const to = camera.pixelOf({ x: (block.x + 1) * side, y: (block.y + 1) * side });
      // Whole pixels leave no seams between blocks.
      const [left, top] = [Math.round(from.x), Math.round(from.y)];
      pen.drawImage(picture, left, top, Math.round(to.x) - left, Math.round(to.y) - top);
    }
  }
}

function pictureOf({ planes }: PackedChunk, layers: readonly LayerDescription[]): HTMLCanvasElement {
  const [stops = [], ...codes] = planes.map(unpackPlane);
  const hues = wordHues(layers);
  const image = new ImageData(CHUNK_SIDE, CHUNK_SIDE);
  const pixels = new Uint32Array(image.data.buffer);
  const known = new Map<string, number>();
  const pixelFor = (stop: number, tileCodes: readonly number[]): number => {
    const tiles = layers.map(({ columns }, at) => tileOf(columns, tileCodes[at] ?? 0));
    const hue = hues.findLast(({ layer, column, word }) => tiles[layer]?.[column] === word)?.hue;
    if (hue !== undefined) return pixelOf(colourOf(hue), stop === 0 ? FREE_ALPHA : BLOCKING_ALPHA);
    return stop === 0 ? 0 : pixelOf(colourOf((stop & STOPS_SIGHT) === 0 ? 'water' : 'wall'));
  };
  for (const [index, stop] of stops.entries()) {
    const tileCodes = codes.map((plane) => plane[index] ?? 0);
    const key = `${stop} ${tileCodes.join()}`;
    const pixel = known.get(key) ?? pixelFor(stop, tileCodes);
    known.set(key, pixel);
    pixels[index] = pixel;
  }
  const picture = Object.assign(document.createElement('canvas'), { width: CHUNK_SIDE, height: CHUNK_SIDE });
  picture.getContext('2d')?.putImageData(image, 0, 0);
  return picture;
}
