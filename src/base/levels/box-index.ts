// Finds boxes by where they lie, so that a level may have thousands of doors.
//
// `level-doors.ts` and a level's water use it. Invariant: `near` lists its results in the order of the given list.
import type { Barriers } from './boxes.ts';
import type { At, Box } from './level.ts';

const SQUARE_CM = 800;
/** No position is this many squares from the origin. */
const SQUARES = 2 ** 12;
/** A box that covers more squares, such as a lake, is checked by each query. */
const COVERED_MAX = 64;

/** A rectangle on the ground plane, in centimetres. */
export interface Span {
  readonly west: number;
  readonly east: number;
  readonly north: number;
  readonly south: number;
}

interface Entry {
  readonly order: number;
  readonly box: Box;
  readonly span: Span;
}

const NONE: readonly Box[] = [];
const NO_ENTRIES: readonly Entry[] = [];

export class BoxIndex implements Barriers {
  readonly boxes: readonly Box[];
  readonly #all: readonly Entry[];
  readonly #wide: Entry[] = [];
  readonly #squares = new Map<number, Entry[]>();

  constructor(boxes: readonly Box[]) {
    this.boxes = boxes;
    this.#all = boxes.map((box, order) => ({ order, box, span: spanOf(box) }));
    for (const entry of this.#all) {
      const squares = squaresOf(entry.span, COVERED_MAX);
      if (squares === undefined) this.#wide.push(entry);
      for (const square of squares ?? []) {
        const entries = this.#squares.get(square) ?? [];
        entries.push(entry);
        this.#squares.set(square, entries);
      }
    }
  }

  near(from: At, to: At, marginCm: number): readonly Box[] {
    if (this.boxes.length === 0) return this.boxes;
    const span = spanAround(from, to, marginCm);
    if (this.#isClear(span)) return NONE;
    const squares = squaresOf(span, this.#all.length);
    const listed = squares?.flatMap((square) => this.#squares.get(square) ?? []).concat(this.#wide) ?? this.#all;
    const found = listed.filter((entry) => overlap(entry.span, span));
    if (found.length > 1) found.sort((one, other) => one.order - other.order);
    return found.filter((entry, at) => entry !== found[at - 1]).map(({ box }) => box);
  }

  /** The primary asks for each sweep, and nearly all are short and far from any box. So this makes no lists. */
  #isClear(span: Span): boolean {
    if (span.east - span.west > 2 * SQUARE_CM || span.south - span.north > 2 * SQUARE_CM) return false;
    for (const entry of this.#wide) if (overlap(entry.span, span)) return false;
    for (let z = Math.floor(span.north / SQUARE_CM); z * SQUARE_CM <= span.south; z++)
      for (let x = Math.floor(span.west / SQUARE_CM); x * SQUARE_CM <= span.east; x++)
        for (const entry of this.#squares.get(z * 2 * SQUARES + x) ?? NO_ENTRIES)
          if (overlap(entry.span, span)) return false;
    return true;
  }
}

/** A margin widens a turned box along its own sides, so its corners reach half as far again. */
export function spanAround(from: At, to: At, marginCm: number): Span {
  const margin = 1.5 * marginCm;
  return {
    west: Math.min(from.x, to.x) - margin,
    east: Math.max(from.x, to.x) + margin,
    north: Math.min(from.z, to.z) - margin,
    south: Math.max(from.z, to.z) + margin,
  };
}

export function spanOf({ foot, across, along }: Box): Span {
  const [x, z] = [Math.abs(across[0]) + Math.abs(along[0]), Math.abs(across[1]) + Math.abs(along[1])];
  return { west: foot.x - x, east: foot.x + x, north: foot.z - z, south: foot.z + z };
}

export function overlap(one: Span, other: Span): boolean {
  return one.west <= other.east && other.west <= one.east && one.north <= other.south && other.north <= one.south;
}

/** Returns `undefined` if they are more than `max`. */
function squaresOf({ west, east, north, south }: Span, max: number): readonly number[] | undefined {
  const [left, right] = [Math.floor(west / SQUARE_CM), Math.floor(east / SQUARE_CM)];
  const [top, bottom] = [Math.floor(north / SQUARE_CM), Math.floor(south / SQUARE_CM)];
  if ((right - left + 1) * (bottom - top + 1) > max) return undefined;
  const squares: number[] = [];
  for (let z = top; z <= bottom; z++) for (let x = left; x <= right; x++) squares.push(z * 2 * SQUARES + x);
  return squares;
}
