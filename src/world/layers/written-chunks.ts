// Remembers which chunks rules have written lately, so that the primary rereads only those. It also notes new walls.
//
// No decision of a log reads it, and no snapshot has it.
import type { Point } from '../../base/tile-grid.ts';
import type { Bounds } from '../../wire/space/chunks.ts';
import type { ChunkAddress, ChunkChanges, NewWalls } from '../terrain/terrain.ts';

/** Beyond this many chunks, the older half is forgotten. A reader who is further behind rereads all their chunks. */
const KEPT_MAX = 8_192;
/** Nobody takes the walls of a replica. Beyond this many maps, they count as everywhere. */
const WALLED_MAPS_MAX = 256;
const EVERYWHERE: Bounds = [0, 0, Infinity, Infinity];

export class WrittenChunks implements ChunkChanges {
  count = 0;
  #kept: { readonly chunk: ChunkAddress; count: number }[] = [];
  #forgotten = 0;
  #walls: Map<number, Bounds> | 'everywhere' | undefined;

  note(chunk: ChunkAddress): void {
    this.count += 1;
    const last = this.#kept.at(-1);
    if (last?.chunk.map === chunk.map && last.chunk.x === chunk.x && last.chunk.y === chunk.y) last.count = this.count;
    else this.#kept.push({ chunk, count: this.count });
    if (this.#kept.length > KEPT_MAX) this.#forgotten = this.#kept.splice(0, KEPT_MAX / 2).at(-1)?.count ?? 0;
  }

  noteWall(map: number, { x, y }: Point): void {
    const walls = (this.#walls ??= new Map<number, Bounds>());
    if (walls === 'everywhere') return;
    const [left, top, right, bottom] = walls.get(map) ?? [x, y, x, y];
    walls.set(map, [Math.min(left, x), Math.min(top, y), Math.max(right, x), Math.max(bottom, y)]);
    if (walls.size > WALLED_MAPS_MAX) this.#walls = 'everywhere';
  }

  takeWalls(): NewWalls | undefined {
    const walls = this.#walls;
    this.#walls = undefined;
    return walls && ((map) => (walls === 'everywhere' ? EVERYWHERE : walls.get(map)));
  }

  /** Any chunk may have changed. */
  noteAll(): void {
    this.#walls = 'everywhere';
    this.#kept = [];
    this.#forgotten = ++this.count;
  }

  since(count: number): readonly ChunkAddress[] | undefined {
    if (count < this.#forgotten) return undefined;
    const later = this.#kept.slice(this.#kept.findLastIndex((each) => each.count <= count) + 1);
    return [...new Map(later.map(({ chunk }) => [`${chunk.map} ${chunk.x} ${chunk.y}`, chunk])).values()];
  }
}
