// Keeps the chunks that the world has sent around the player, and says what each push has changed.
//
// `map-stay.ts` owns one. Only `CHUNKS_PUSH` changes it, so the primary knows what it holds, whenever news of maps arrive.
import { readChunkNews, SIDE_CHUNKS_MAX } from './chunk-news.ts';
import type { Point } from '../base/tile-grid.ts';
import {
  type Bounds,
  type ChunkSource,
  chunkUnder,
  indexInChunk,
  isInBounds,
  type PackedChunk,
  tileInChunk,
  unpackPlane,
  visitPlane,
} from '../wire/space/chunks.ts';
import type { MapNews } from '../wire/space/map-calls.ts';

/** `loaded` and `forgotten` count chunks, and `changed` counts tiles. */
export interface ChunksChange {
  readonly loaded: Point[];
  readonly changed: Point[];
  readonly forgotten: Point[];
}

interface Chunk extends Point {
  readonly planes: readonly Uint32Array[];
}

const NOWHERE: Bounds = [-1, -1, -1, -1];

export class KnownChunks {
  /** It stays the same object until the chunks belong to another map or to other layers. */
  source: ChunkSource | undefined;
  /** Says that all chunks around the player have been here at some time. */
  wasComplete = false;
  readonly #chunks = new Map<number, Chunk>();
  #keep = NOWHERE;

  get all(): Iterable<Point> {
    return this.#chunks.values();
  }

  belongTo({ id, hash }: MapNews): boolean {
    return this.source?.map === id && this.source.hash === hash;
  }

  /** Returns true while chunks around this point are still on their way. */
  areDueAt(point: Point): boolean {
    return !this.#isComplete || !isInBounds(chunkUnder(point), this.#keep);
  }

  /** Plane 0 has the stops. The tile must lie on the map. Returns `undefined` if its chunk is unknown. */
  valueAt(plane: number, x: number, y: number): number | undefined {
    return this.#chunks.get(keyOf(chunkUnder({ x, y })))?.planes[plane]?.[indexInChunk(x, y)];
  }

  /** Takes the value of `CHUNKS_PUSH`. Throws `InvalidInputError` if it's damaged. */
  heard(value: unknown): ChunksChange {
    const { source, keep, chunks } = readChunkNews(value);
    // After a failover the source is the same. The player walks on by the known chunks, until they are replaced.
    if (source !== undefined && JSON.stringify(source) !== JSON.stringify(this.source)) {
      this.forget();
      this.source = source;
    }
    this.#keep = keep ?? this.#keep;
    const forgotten = keep === undefined ? [] : [...this.all].filter((chunk) => !isInBounds(chunk, keep));
    for (const chunk of forgotten) this.#chunks.delete(keyOf(chunk));
    const change: ChunksChange = { loaded: [], changed: [], forgotten };
    for (const chunk of chunks) if (isInBounds(chunk, this.#keep)) this.#take(chunk, change);
    this.wasComplete ||= this.#isComplete;
    return change;
  }

  forget(): void {
    this.source = undefined;
    this.wasComplete = false;
    this.#keep = NOWHERE;
    this.#chunks.clear();
  }

  get #isComplete(): boolean {
    const [left, top, right, bottom] = this.#keep;
    return this.#chunks.size === (right - left + 1) * (bottom - top + 1);
  }

  #take(packed: PackedChunk, { loaded, changed }: ChunksChange): void {
    const { x, y, planes } = packed;
    const known = this.#chunks.get(keyOf(packed));
    if (known === undefined) {
      this.#chunks.set(keyOf(packed), { x, y, planes: planes.map(unpackPlane) });
      loaded.push({ x, y });
      return;
    }
    const tiles = new Set<number>();
    for (const [at, plane] of known.planes.entries()) {
      visitPlane(planes[at] ?? [], (tile, value) => {
        if (plane[tile] !== value) tiles.add(tile);
        plane[tile] = value;
      });
    }
    for (const tile of tiles) changed.push(tileInChunk(packed, tile));
  }
}

function keyOf({ x, y }: Point): number {
  return y * SIDE_CHUNKS_MAX + x;
}
