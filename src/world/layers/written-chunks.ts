// Remembers which chunks rules have written lately, so that the primary rereads only those.
//
// No decision of a log reads it, and no snapshot has it.
import type { ChunkAddress, ChunkChanges } from '../maps/terrain.ts';

/** Beyond this many chunks, the older half is forgotten. A reader who is further behind rereads all their chunks. */
const KEPT_MAX = 8_192;

export class WrittenChunks implements ChunkChanges {
  count = 0;
  #kept: { readonly chunk: ChunkAddress; count: number }[] = [];
  #forgotten = 0;

  note(chunk: ChunkAddress): void {
    this.count += 1;
    const last = this.#kept.at(-1);
    if (last?.chunk.map === chunk.map && last.chunk.x === chunk.x && last.chunk.y === chunk.y) last.count = this.count;
    else this.#kept.push({ chunk, count: this.count });
    if (this.#kept.length > KEPT_MAX) this.#forgotten = this.#kept.splice(0, KEPT_MAX / 2).at(-1)?.count ?? 0;
  }

  /** Any chunk may have changed. */
  noteAll(): void {
    this.#kept = [];
    this.#forgotten = ++this.count;
  }

  since(count: number): readonly ChunkAddress[] | undefined {
    if (count < this.#forgotten) return undefined;
    const later = this.#kept.slice(this.#kept.findLastIndex((each) => each.count <= count) + 1);
    return [...new Map(later.map(({ chunk }) => [`${chunk.map} ${chunk.x} ${chunk.y}`, chunk])).values()];
  }
}
