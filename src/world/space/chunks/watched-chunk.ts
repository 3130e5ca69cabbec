// Keeps one chunk that players have around them, as the JSON that they get: whole, and as its last changes.
//
// `watched-chunks.ts` has one for all its viewers. It keeps no arrays, because most chunks pack much smaller.
import type { Point } from '../../../base/tile-grid.ts';
import type { LayerChunk } from '../../../base/tile-layers.ts';
import { type PackedChunk, type PackedPlane, packPlane, planesOf, unpackPlane } from '../../../wire/space/chunks.ts';

/** A viewer who has missed more changes gets the whole chunk. */
const CHANGES_MAX = 8;

export class WatchedChunk implements Point {
  readonly map: number;
  readonly x: number;
  readonly y: number;
  /** It's 0 until the first read, and rises with each change. */
  version = 0;
  #whole = '';
  /** The newest comes last. Together they are no longer than `#whole`. */
  readonly #changes: string[] = [];

  constructor(map: number, { x, y }: Point) {
    this.map = map;
    this.x = x;
    this.y = y;
  }

  /** Takes the chunk as the log has it now. Returns whether players would see a change. */
  update(chunk: LayerChunk): boolean {
    const planes = planesOf(chunk);
    const packed = planes.map((plane) => packPlane(plane));
    const [former, whole] = [this.#whole, this.#textOf(packed)];
    if (whole === former) return false;
    this.#whole = whole;
    this.version += 1;
    if (former === '') return true;
    const before = (JSON.parse(former) as PackedChunk).planes.map(unpackPlane);
    const change = planes.map((plane, at) => packPlane(plane, before[at]));
    const changes = this.#changes;
    changes.push(this.#textOf(change));
    while (changes.length > CHANGES_MAX || lengthOf(changes) > whole.length) changes.shift();
    return true;
  }

  /** Returns the pieces that bring a viewer from this version to the newest. */
  piecesSince(version: number): readonly string[] {
    const from = this.#changes.length - (this.version - version);
    return from < 0 ? [this.#whole] : this.#changes.slice(from);
  }

  #textOf(planes: readonly PackedPlane[]): string {
    return JSON.stringify({ x: this.x, y: this.y, planes } satisfies PackedChunk);
  }
}

export function lengthOf(pieces: readonly string[]): number {
  return pieces.reduce((sum, { length }) => sum + length, 0);
}
