// Seeded ill-formed input: JSON and bytes that are nearly what a schema asks for, so that they get past its first checks.
import type { Random } from '../../src/base/random.ts';
import type { Form } from '../../src/wire/schema.ts';

/** Stands for lists nested too deeply for `JSON.stringify`. `jsonOf` puts them in. */
const DEEP = '<deep>';
const DEEP_LEVELS = 7_000;
const LIST_MAX = 20;
const TEXT_MAX = 600;

const ODD: readonly unknown[] = [
  ...[null, true, 0, -1, 0.5, 2 ** 31, 2 ** 53, -(2 ** 53), 1e308],
  ...['', ' ', '1', '__proto__', 'constructor', '\u0000', '\ud800', '$&', 'x'.repeat(3_000), DEEP],
  ...[[], [null], [[]], [{ toString: 1 }], {}, { length: 2 ** 32 }, { toString: 1 }, { toString: 1, valueOf: 1 }],
  ...[{ toJSON: 1 }, { '~bytes': [{ valueOf: 1, toString: 1 }] }, JSON.parse('{"__proto__":{"player":1}}')],
];

/** Chooses one of a list that isn't empty. */
export function anyOf<Item>(random: Random, items: readonly Item[]): Item {
  return items[random.integer(0, items.length - 1)] as Item;
}

export function oddValue(random: Random): unknown {
  return anyOf(random, ODD);
}

/** A value of this form. Numbers and lengths are small, or stand at their limits. */
export function extremeOf(form: Form, random: Random): unknown {
  switch (form.kind) {
    case 'integer':
      return Math.min(form.max, Math.max(form.min, anyOf(random, [form.min, form.max, 1, 1, 2, 2, 3, 5])));
    case 'text': {
      const length = anyOf(random, [form.min, Math.min(form.max, TEXT_MAX), Math.min(form.max, form.min + 4)]);
      return anyOf(random, ['a', 'a', 'b', '7', '€']).repeat(length);
    }
    case 'flag':
      return random.chance(1, 2);
    case 'word':
      return anyOf(random, form.words);
    case 'optional':
      return random.chance(1, 3) ? null : extremeOf(form.of, random);
    case 'list':
      return Array.from({ length: Math.min(form.max, anyOf(random, [0, 1, 1, 2, LIST_MAX])) }, () =>
        extremeOf(form.of, random),
      );
    case 'object':
      return Object.fromEntries(Object.entries(form.fields).map(([name, each]) => [name, extremeOf(each, random)]));
    case 'any':
      return form.looks === undefined ? oddValue(random) : extremeOf(form.looks, random);
    case 'nothing':
      return null;
  }
}

/** The same value with one part replaced by an odd one, left out, or added. */
export function spoiled(value: unknown, random: Random): unknown {
  if (typeof value !== 'object' || value === null || random.chance(1, 8)) return oddValue(random);
  const entries = Object.entries(value);
  const at = random.integer(0, Math.max(0, entries.length - 1));
  const [name, part] = entries[at] ?? ['toString', null];
  const way = random.integer(1, 10);
  if (way === 1) entries.splice(at, 1);
  else if (way === 2) entries.push([anyOf(random, ['other', 'toString', 'length']), oddValue(random)]);
  else entries[at] = [name, spoiled(part, random)];
  return Array.isArray(value) ? entries.map(([, each]) => each) : Object.fromEntries(entries);
}

/** The text that a caller sends. */
export function jsonOf(value: unknown): string {
  // An escaped quote before the mark belongs to a longer text.
  return JSON.stringify(value).replace(
    new RegExp(`(?<!\\\\)"${DEEP}"`),
    '['.repeat(DEEP_LEVELS) + ']'.repeat(DEEP_LEVELS),
  );
}

/** The same bytes cut short, made longer, or with one of them changed. */
export function spoiledBytes(bytes: Uint8Array, random: Random): Uint8Array {
  const at = random.integer(0, Math.max(0, bytes.length - 1));
  const odd = anyOf(random, [0, 1, 0x7f, 0x80, 0xff, random.integer(0, 0xff)]);
  return anyOf(random, [
    () => bytes.slice(0, at),
    () => Uint8Array.from([...bytes, odd]),
    () => bytes.map((byte, place) => (place === at ? odd : byte)),
    () => Uint8Array.from([...bytes.slice(0, at), ...Array<number>(7).fill(0xff), 0x0f, ...bytes.slice(at + 1)]),
  ])();
}
