// Keeps the chunks that a primary's players have around them, and reads each again when rules have written it.
//
// `services/space/chunk-feed.ts` has one, and decides how much it reads at once.
// Invariant: a chunk is kept or queued only while somebody watches it. So the players bound both queues.
import type { Point } from '../../../base/tile-grid.ts';
import type { ChunkAddress, ChunkChanges, OpenMap } from '../../terrain/terrain.ts';
import { WatchedChunk } from './watched-chunk.ts';

export interface ChunkWatcher {
  readonly map: OpenMap;
  /** The chunk has a new version. */
  changed(chunk: WatchedChunk): void;
}

interface Watch {
  readonly chunk: WatchedChunk;
  readonly watchers: Set<ChunkWatcher>;
}

export class WatchedChunks {
  readonly changes: ChunkChanges;
  readonly #watches = new Map<string, Watch>();
  readonly #unread = new Set<Watch>();
  readonly #written = new Set<Watch>();
  #count: number;

  constructor(changes: ChunkChanges) {
    this.changes = changes;
    this.#count = changes.count;
  }

  watch(watcher: ChunkWatcher, at: Point): WatchedChunk {
    const key = keyOf({ map: watcher.map.id, ...at });
    const watch = this.#watches.get(key) ?? { chunk: new WatchedChunk(watcher.map.id, at), watchers: new Set() };
    if (watch.watchers.size === 0) this.#unread.add(watch);
    this.#watches.set(key, watch);
    watch.watchers.add(watcher);
    return watch.chunk;
  }

  unwatch(watcher: ChunkWatcher, chunk: WatchedChunk): void {
    const watch = this.#watches.get(keyOf(chunk));
    watch?.watchers.delete(watcher);
    if (watch === undefined || watch.watchers.size > 0) return;
    this.#watches.delete(keyOf(chunk));
    this.#unread.delete(watch);
    this.#written.delete(watch);
  }

  /** Reads at least one chunk, and more while `hasTime`. New and written chunks take turns, so that neither starve. */
  read(hasTime: () => boolean): void {
    this.#queueWritten();
    do {
      for (const [watch] of [this.#written, this.#unread]) if (watch !== undefined) this.#readOne(watch);
    } while (this.#written.size + this.#unread.size > 0 && hasTime());
  }

  #queueWritten(): void {
    if (this.changes.count === this.#count) return;
    const keys = this.changes.since(this.#count)?.map(keyOf) ?? this.#watches.keys();
    this.#count = this.changes.count;
    for (const key of keys) {
      const watch = this.#watches.get(key);
      if (watch !== undefined) this.#written.add(watch);
    }
  }

  #readOne(watch: Watch): void {
    this.#unread.delete(watch);
    this.#written.delete(watch);
    const { chunk, watchers } = watch;
    const [first] = watchers;
    const tiles = first?.map.layers?.chunkAt(chunk.x, chunk.y);
    if (tiles !== undefined && chunk.update(tiles)) for (const watcher of watchers) watcher.changed(chunk);
  }
}

function keyOf({ map, x, y }: ChunkAddress): string {
  return `${map} ${x} ${y}`;
}
