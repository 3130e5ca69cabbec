// Knows which chunks one client has, in which versions, and makes the next batch for it.
//
// `services/space/chunk-feed.ts` makes one for each stay on a map with layers. A new one sends every chunk whole.
// Invariant: a client that takes all batches in order has the newest version of each chunk around its player.
import type { Point } from '../../../base/tile-grid.ts';
import { CHUNK_SIDE } from '../../../base/tile-layers.ts';
import {
  type Bounds,
  type ChunkNews,
  chunksAround,
  chunkUnder,
  isInBounds,
  pointsIn,
} from '../../../wire/space/chunks.ts';
import type { OpenMap } from '../../terrain/terrain.ts';
import { lengthOf, type WatchedChunk } from './watched-chunk.ts';
import type { ChunkWatcher, WatchedChunks } from './watched-chunks.ts';

/** The window follows a player who is this far outside its middle chunk. So pacing over an edge sends nothing. */
const SLACK_TILES = 8;
/** A batch ends with the chunk that passes this length. */
export const BATCH_BYTES: number = 48 * 1024;

export class ChunkWindow implements ChunkWatcher {
  readonly map: OpenMap;
  readonly #chunks: WatchedChunks;
  /** The client has these versions once it has taken the last batch. */
  readonly #versions = new Map<WatchedChunk, number>();
  readonly #due = new Set<WatchedChunk>();
  #middle: Point | undefined;
  #keep: Bounds | undefined;
  #untold: Omit<ChunkNews, 'chunks'> | undefined;

  constructor(map: OpenMap, chunks: WatchedChunks) {
    this.map = map;
    this.#chunks = chunks;
    this.#untold = { source: { map: map.id, hash: map.hash, layers: map.layers?.described ?? [] } };
  }

  get hasNews(): boolean {
    return this.#due.size > 0 || this.#untold !== undefined;
  }

  /** `point` is the last place that the primary has accepted. */
  follow(point: Point): void {
    if (this.#middle !== undefined && tilesFrom(this.#middle, point) <= CHUNK_SIDE / 2 + SLACK_TILES) return;
    this.#middle = chunkUnder(point);
    const [former, keep] = [this.#keep, chunksAround(this.#middle, this.map.tiles.grid)];
    this.#keep = keep;
    this.#untold = { ...this.#untold, keep };
    for (const chunk of this.#versions.keys()) if (!isInBounds(chunk, keep)) this.#drop(chunk);
    const added = pointsIn(keep).filter((at) => former === undefined || !isInBounds(at, former));
    for (const at of added.sort((one, other) => tilesFrom(one, point) - tilesFrom(other, point))) {
      const chunk = this.#chunks.watch(this, at);
      this.#versions.set(chunk, 0);
      if (chunk.version > 0) this.#due.add(chunk);
    }
  }

  changed(chunk: WatchedChunk): void {
    this.#due.add(chunk);
  }

  /** Returns the pieces of one push, as `chunk-messages.ts` describes them. */
  takeBatch(): readonly string[] {
    const pieces = [this.#untold === undefined ? '' : `${JSON.stringify(this.#untold).slice(1, -1)},`];
    this.#untold = undefined;
    let bytes = 0;
    for (const chunk of this.#due) {
      const news = chunk.piecesSince(this.#versions.get(chunk) ?? 0);
      pieces.push(...news);
      this.#versions.set(chunk, chunk.version);
      this.#due.delete(chunk);
      bytes += lengthOf(news);
      if (bytes >= BATCH_BYTES) break;
    }
    return pieces;
  }

  close(): void {
    for (const chunk of this.#versions.keys()) this.#drop(chunk);
  }

  #drop(chunk: WatchedChunk): void {
    this.#chunks.unwatch(this, chunk);
    this.#versions.delete(chunk);
    this.#due.delete(chunk);
  }
}

/** Measures from the middle of a chunk, along the longer axis. */
function tilesFrom(chunk: Point, { x, y }: Point): number {
  return Math.max(Math.abs((chunk.x + 0.5) * CHUNK_SIDE - x), Math.abs((chunk.y + 0.5) * CHUNK_SIDE - y));
}
