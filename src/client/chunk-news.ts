// Reads the push that brings chunks of layers. A gateway of a later release may send more fields.
//
// `known-chunks.ts` calls it before it changes anything, so a damaged push has no effect.
import { isListOf, isObject } from '../wire/json-checks.ts';
import { knownFields } from './known-fields.ts';
import { InvalidInputError } from '../base/errors.ts';
import { BLANK_SIDE_TILES_MAX } from '../base/tile-grid.ts';
import { CHUNK_SIDE, CHUNK_TILES, CODE_BITS_MAX } from '../base/tile-layers.ts';
import { integer, list, object } from '../wire/schema.ts';
import { type ChunkNews, CHUNKS_PUSH, visitPlane } from '../wire/space/chunks.ts';

/** No map has more chunks in a row. */
export const SIDE_CHUNKS_MAX: number = BLANK_SIDE_TILES_MAX / CHUNK_SIDE;

const coordinate = integer(0, SIDE_CHUNKS_MAX - 1);
const address = object({ x: coordinate, y: coordinate });
const bounds = list(coordinate, 4);

/** Throws `InvalidInputError` for a value that no gateway sends. */
export function readChunkNews(value: unknown): ChunkNews {
  const { source, keep, chunks } = isObject(value) ? value : {};
  const hasBounds = keep === undefined || bounds.parse(keep, CHUNKS_PUSH).length === 4;
  if (!hasBounds || !(source === undefined || isSource(source)) || !isListOf(chunks, hasPlanes))
    throw new InvalidInputError(`${CHUNKS_PUSH} has a damaged field`);
  const news = value as ChunkNews;
  for (const chunk of news.chunks) {
    knownFields(address, chunk, CHUNKS_PUSH);
    for (const plane of chunk.planes) visitPlane(plane, () => {});
  }
  return news;
}

function isSource(source: unknown): boolean {
  const isLayer = (layer: unknown): boolean => isObject(layer) && isListOf(layer['columns'], isObject);
  return isObject(source) && isListOf(source['layers'], isLayer);
}

function hasPlanes(chunk: unknown): boolean {
  return isObject(chunk) && isListOf(chunk['planes'], (plane) => isListOf(plane, isItem));
}

function isItem(item: unknown): boolean {
  return item === null || (Number.isInteger(item) && Number(item) > -CHUNK_TILES && Number(item) < 2 ** CODE_BITS_MAX);
}
