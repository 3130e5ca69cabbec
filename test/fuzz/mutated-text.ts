// Mutates JSON value by value, and any other text word by word.
import type { Random } from '../../src/base/random.ts';
import { anyOf, jsonOf, oddValue } from '../support/odd-values.ts';

const NUMBERS = [0, -1, 1, 2, 0.5, 255, 2_048, 2_049, 32_767, 2 ** 32, 2 ** 53 - 1, 1e308, -1e308, 1e-308];
const SIGNS = [...'"\'[]{}<>,;:*/\\&= \n\0é\ud800', '/*', '<a>', '{"a":', '&#0;', '__proto__', 'constructor'];
const REPEATS = [1, 1, 1, 2, 40, 10_000];
/** A repeated part grows to about this size. */
const GROWN_CHARS_MAX = 200_000;

export function mutatedText(text: string, random: Random): string {
  const value = random.chance(3, 4) ? jsonIn(text) : undefined;
  return value === undefined ? withOtherWord(text, random) : mutatedJson(value, random);
}

/** Returns valid JSON, in which up to three values are different. */
export function mutatedJson(valid: unknown, random: Random): string {
  const root = [structuredClone(valid)];
  const places = placesIn(root);
  for (let left = anyOf(random, [1, 1, 2, 3]); left > 0; left--) {
    const [holder, key] = anyOf(random, places);
    const other: unknown = random.chance(1, 8)
      ? Reflect.get(...anyOf(random, places))
      : otherValue(Reflect.get(holder, key), random);
    Reflect.set(holder, key, structuredClone(other));
  }
  return jsonOf(root[0] ?? null);
}

/** A long list offers only its first items, so that it doesn't draw all changes. */
function placesIn(holder: unknown): readonly (readonly [object, string])[] {
  if (typeof holder !== 'object' || holder === null) return [];
  const entries = Object.entries(Array.isArray(holder) ? holder.slice(0, 8) : holder);
  return entries.flatMap(([key, value]) => [[holder, key] as const, ...placesIn(value)]);
}

function otherValue(value: unknown, random: Random): unknown {
  if (random.chance(1, 8)) return undefined;
  if (random.chance(1, 3)) return oddValue(random);
  if (typeof value === 'number') return anyOf(random, [...NUMBERS, value + 1, value - 1, -value]);
  if (typeof value === 'string') return withOtherWord(value, random);
  if (typeof value === 'boolean') return !value;
  if (!Array.isArray(value)) return oddValue(random);
  return Array.from({ length: repeatsOf(JSON.stringify(value), random) }, () => structuredClone(value)).flat();
}

function withOtherWord(text: string, random: Random): string {
  const words = [...text.matchAll(anyOf(random, [/\w+/g, /-?[\d.]+/g, /\W/g, /.+\n?/g]))];
  const { 0: word, index } = random.pick(words) ?? { 0: '', index: 0 };
  const sign = anyOf(random, SIGNS);
  const put = anyOf(random, [
    () => '',
    () => String(anyOf(random, NUMBERS)),
    () => random.pick(words)?.[0] ?? sign,
    () => word.repeat(1 + repeatsOf(word, random)),
    () => sign.repeat(repeatsOf(sign, random)) + word,
  ])();
  return text.slice(0, index) + put + (random.chance(1, 20) ? '' : text.slice(index + word.length));
}

function repeatsOf({ length }: string, random: Random): number {
  return Math.min(anyOf(random, REPEATS), Math.ceil(GROWN_CHARS_MAX / length));
}

function jsonIn(text: string): unknown {
  try {
    return /^[[{]/.test(text) ? JSON.parse(text) : undefined;
  } catch {
    return undefined;
  }
}
