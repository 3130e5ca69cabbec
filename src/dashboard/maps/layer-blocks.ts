// Keeps the blocks of a map's layers that are in view, and says which row the page needs next.
//
// `map-model.ts` owns one. It's pure: time comes in.
import type { Point } from '../../base/tile-grid.ts';
import { CHUNK_SIDE } from '../../base/tile-layers.ts';
import { type BlockRow, ROW_BLOCKS_MAX, type SceneMap } from '../../wire/page/map-views.ts';
import { type Bounds, isInBounds, type PackedChunk, pointsIn } from '../../wire/space/chunks.ts';

/** The page asks again for a block of this age. Samples cost the primary more, and show few changes. */
const CLOSE_AGE_MS = 500;
const SAMPLED_AGE_MS = 15_000;

export class LayerBlocks {
  /** A block shows every so many tiles. */
  step = 1;
  /** Rises whenever the picture may differ. */
  edition = 0;
  readonly #blocks = new Map<string, PackedChunk & { readonly atMs: number }>();
  #view: Bounds | undefined;
  #source = '';

  get all(): Iterable<PackedChunk> {
    return this.#blocks.values();
  }

  /** Takes the tiles in view, and forgets the blocks beyond them. */
  lookAt([left, top, right, bottom]: Bounds): void {
    let step = 1;
    const blockOf = (tile: number): number => Math.floor(tile / (CHUNK_SIDE * step));
    while (Math.max(blockOf(right) - blockOf(left), blockOf(bottom) - blockOf(top)) >= ROW_BLOCKS_MAX) step *= 2;
    const view: Bounds = [blockOf(left), blockOf(top), blockOf(right), blockOf(bottom)];
    for (const [key, block] of this.#blocks)
      if (step !== this.step || !isInBounds(block, view)) this.#blocks.delete(key);
    this.step = step;
    this.#view = view;
  }

  /** Returns the row with a missing block, or else with the oldest one that is due. */
  wanted(nowMs: number): BlockRow | undefined {
    if (this.#view === undefined) return undefined;
    const [left, , right] = this.#view;
    let oldestMs = nowMs - (this.step === 1 ? CLOSE_AGE_MS : SAMPLED_AGE_MS);
    let y: number | undefined;
    for (const at of pointsIn(this.#view)) {
      const atMs = this.#blocks.get(keyOf(at))?.atMs ?? -Infinity;
      if (atMs < oldestMs) [oldestMs, y] = [atMs, at.y];
    }
    return y === undefined ? undefined : { step: this.step, x: left, y, count: right - left + 1 };
  }

  heard({ id, hash, layers, blocks }: SceneMap, step: number | undefined, atMs: number): void {
    const source = JSON.stringify([id, hash, layers]);
    if (source !== this.#source || blocks !== undefined) this.edition += 1;
    if (source !== this.#source) this.#blocks.clear();
    this.#source = source;
    if (step === this.step) for (const block of blocks ?? []) this.#blocks.set(keyOf(block), { ...block, atMs });
  }
}

function keyOf({ x, y }: Point): string {
  return `${x} ${y}`;
}
