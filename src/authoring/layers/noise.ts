// `noise()`: gives each tile a number that looks random, and is the same on every machine.
//
// Worlds store no generated tile, so its results must never change. It computes only with whole numbers.
// Source: value noise with a cubic fade. The mixing steps are those that end MurmurHash3.
import { InvalidInputError } from '../../base/errors.ts';
import { addReadSteps, STEPS_OF } from '../../base/step-budget.ts';

const VALUES = 1_000;
const SIZE_MAX = 16_384;
/** A weight of this size stands for 1. */
const WHOLE = 4_096;

/**
 * Returns a whole number from 0 to 999 that depends only on the arguments. By default, all numbers are equally likely,
 * and neighbours are unrelated. With `size`, they form smooth hills about that many tiles wide. Each `seed` gives
 * another pattern.
 */
export function noise(x: number, y: number, options: { readonly size?: number; readonly seed?: number } = {}): number {
  const { size = 1, seed = 0 } = options;
  if (!Number.isSafeInteger(x) || !Number.isSafeInteger(y) || !Number.isSafeInteger(seed))
    throw new InvalidInputError(`noise() got ${x}, ${y} and the seed ${seed}: pass whole numbers`);
  if (!Number.isInteger(size) || size < 1 || size > SIZE_MAX)
    throw new InvalidInputError(`noise() got ${size} for size: pass a whole number from 1 to ${SIZE_MAX}`);
  addReadSteps(STEPS_OF.read);
  const salt = mix(mix(seed) ^ mix(Math.floor(seed / 2 ** 32) + 0x9e3779b9) ^ size);
  if (size === 1) return valueAt(x, y, salt);
  const left = Math.floor(x / size);
  const top = Math.floor(y / size);
  const across = fade(x - left * size, size);
  const upper = blend(valueAt(left, top, salt), valueAt(left + 1, top, salt), across);
  const lower = blend(valueAt(left, top + 1, salt), valueAt(left + 1, top + 1, salt), across);
  return Math.floor(blend(upper, lower, fade(y - top * size, size)) / (WHOLE * WHOLE));
}

function valueAt(x: number, y: number, salt: number): number {
  return (mix(mix(x ^ salt) + Math.imul(y, 0x9e3779b1) + salt) >>> 0) % VALUES;
}

function mix(number: number): number {
  const first = Math.imul(number ^ (number >>> 16), 0x85ebca6b);
  const second = Math.imul(first ^ (first >>> 13), 0xc2b2ae35);
  return second ^ (second >>> 16);
}

function fade(offset: number, size: number): number {
  const share = Math.floor((offset * WHOLE) / size);
  return Math.floor((share * share * (3 * WHOLE - 2 * share)) / (WHOLE * WHOLE));
}

function blend(from: number, to: number, weight: number): number {
  return from * (WHOLE - weight) + to * weight;
}
