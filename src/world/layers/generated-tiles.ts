// Runs a layer's `generate` function for single tiles, and remembers the latest results.
//
// Copies of a log remember different tiles, because queries read them too, and restarts forget them.
// Invariant: the cache changes no outcome. Each tile has a budget of its own, a remembered tile costs its reader the
// same steps as a new one, and failures are never remembered.
import { InvalidInputError } from '../../base/errors.ts';
import { duringRule } from '../../base/rule-guard.ts';
import {
  addReadSteps,
  isWithinBudget,
  StepLimitError,
  type StepLimits,
  stepsTaken,
  useStepLimits,
  withinBudget,
} from '../../base/step-budget.ts';
import type { TileForm } from './tile-form.ts';

/** Logs replay by this figure. A chunk of endless tiles then takes a quarter of one rule's budget. */
export const GENERATE_STEPS_MAX = 5_000;
const LIMITS: StepLimits = { of: () => GENERATE_STEPS_MAX, exceeded() {} };
/** A layer remembers this many tiles, in 14 bytes each. A new tile replaces the one in its slot. */
const CACHED_TILES_MAX: number = 2 ** 15;

/** The argument of a layer's `generate`. */
export interface TileToGenerate {
  /** Counts whole tiles from the left edge that the map had before any shift. */
  readonly x: number;
  /** Counts whole tiles from the top edge that the map had before any shift. */
  readonly y: number;
  /** Names the map. Each instance has its own `id`, which you can use as a seed. */
  readonly map: { readonly id: number; readonly name: string };
}

/** A rollback can give an ID to another map, so the cache tells maps apart by `serial`, which is above 0. */
export interface GeneratedMap extends Pick<TileToGenerate, 'map'> {
  readonly serial: number;
}

export class GeneratedTiles {
  readonly #layer: string;
  readonly #rule: string;
  readonly #run: (tile: TileToGenerate) => number;
  readonly #serials = new Uint32Array(CACHED_TILES_MAX);
  readonly #points = new Int32Array(CACHED_TILES_MAX);
  readonly #codes = new Uint32Array(CACHED_TILES_MAX);
  readonly #steps = new Uint16Array(CACHED_TILES_MAX);
  #lastSteps = 0;

  constructor(layer: string, form: TileForm, generate: (tile: TileToGenerate) => unknown) {
    this.#layer = layer;
    this.#rule = `${layer} generate`;
    const encode = (tile: TileToGenerate): number => form.codeOf(layer, generate(tile));
    this.#run = (tile) => {
      const code = duringRule(this.#rule, encode, tile);
      this.#lastSteps = Math.min(stepsTaken(), GENERATE_STEPS_MAX);
      return code;
    };
  }

  /** Throws `InvalidInputError` if the function fails for this tile. */
  codeAt({ map, serial }: GeneratedMap, x: number, y: number): number {
    const point = (y << 16) | (x & 0xffff);
    // The tiles of any square with 181 a side get different slots.
    const slot = (y * 181 + x + Math.imul(serial, 0x9e3779b1)) & (CACHED_TILES_MAX - 1);
    if (this.#serials[slot] !== serial || this.#points[slot] !== point) {
      // Chunks for players would push out the tiles that rules need.
      if (!isWithinBudget()) return this.#generate(map, x, y);
      // A query's time limit may end this anywhere, so the slot counts only after the last write.
      this.#serials[slot] = 0;
      this.#codes[slot] = this.#generate(map, x, y);
      this.#steps[slot] = this.#lastSteps;
      this.#points[slot] = point;
      this.#serials[slot] = serial;
    }
    addReadSteps(this.#steps[slot] ?? 0);
    return this.#codes[slot] ?? 0;
  }

  #generate(map: GeneratedMap['map'], x: number, y: number): number {
    const outerLimits = useStepLimits(LIMITS);
    try {
      return withinBudget(this.#rule, this.#run, { x, y, map });
    } catch (cause) {
      addReadSteps(GENERATE_STEPS_MAX);
      const message = `${this.#layer} can't generate tile ${x}, ${y} of "${map.name}": ${reasonOf(cause)}`;
      throw new InvalidInputError(message, { cause });
    } finally {
      useStepLimits(outerLimits);
    }
  }
}

function reasonOf(cause: unknown): string {
  if (cause instanceof StepLimitError) return `it took more than ${GENERATE_STEPS_MAX} steps. Look for an endless loop`;
  if (cause instanceof Error) return cause.message;
  return typeof cause === 'string' ? cause : 'it threw a value that is no Error';
}
