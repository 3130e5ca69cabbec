// Guards the built-in functions that can make a huge value out of small ones, such as `repeat` and `flat`.
//
// The loader of a studio's code installs them for good. Each works out the size first, so the rule ends before the heap is
// full. A guard sees the value that a method is called on, which `sized-values.ts` can't wrap.
// BlueMarble's own code calls these functions too, and may remember a result. So only large values count.
// Logs replay by these figures. Change one only together with the revision (`world/core/revision.ts`).
import { bytesMax, countsAsFormer } from './rule-memory.ts';
import { type BuiltIn, type Guard, guardOf, type Words } from './sealing/guard.ts';
import { isSealed } from './sealing/stand-in.ts';
import { needBytes, takeBytes } from './step-budget.ts';
import { BYTES_OF, bytesOfList, bytesWithin } from './value-sizes.ts';

const LARGE_BYTES = 65_536;
/** A replacement up to this length lets a text grow only a little. */
const SHORT_REPLACEMENT = 8;

type BytesOf<Self> = (self: Self, words: Words) => number;

export function sizeGuards(): readonly Guard[] {
  const [text, list] = [String.prototype, Array.prototype];
  const ofText = (name: string, bytesOf: BytesOf<string>, count = takeBytes): Guard[] =>
    guarded(text, name, count, (self, words) => (typeof self === 'string' ? bytesOf(self, words) : 0));
  const ofList = (name: string, bytesOf: BytesOf<readonly unknown[]>, count = takeBytes): Guard[] =>
    guarded(list, name, count, (self, words) => (Array.isArray(self) ? bytesOf(self, words) : 0));
  // A text of an asked length costs as much as a list, because a spread makes it one.
  return [
    ofText('repeat', (self, [times]) => self.length * countIn(times) * BYTES_OF.element),
    ...['padStart', 'padEnd'].map((name) =>
      ofText(name, (self, [length]) => (countIn(length) - self.length) * BYTES_OF.element),
    ),
    ...['replace', 'replaceAll'].map((name) =>
      ofText(name, (self, words) => bytesOfReplacements(self, words, name === 'replaceAll')),
    ),
    ofText('split', bytesOfPieces, needBytes),
    ofText('concat', (self, words) => (self.length + charactersIn(words)) * BYTES_OF.character, needBytes),
    ofList('join', bytesOfJoined),
    ofList('flat', (self, [depth = 1]) => elementsIn(self, countIn(depth), 0) * BYTES_OF.element),
    ofList('concat', (self, words) => elementsIn(words, 1, self.length) * BYTES_OF.element, needBytes),
    ofList('fill', bytesOfList, needBytes),
    guarded(Array, 'from', needBytes, (_, [source]) => askedLength(source) * BYTES_OF.element),
    guardOf(list, 'flatMap', countingFlatMap),
  ].flat();
}

function applies(): boolean {
  return isSealed() && !countsAsFormer;
}

function guarded(holder: object, name: string, count: typeof takeBytes, bytesOf: BytesOf<unknown>): Guard[] {
  return guardOf(
    holder,
    name,
    (original) =>
      function guard(...words) {
        const bytes = applies() ? bytesOf(this, words) : 0;
        if (bytes >= LARGE_BYTES) count(bytes, guard);
        return Reflect.apply(original, this, words);
      },
  );
}

/** Only the callback knows the sizes, so each of its lists counts before the result takes it. */
function countingFlatMap(original: BuiltIn): BuiltIn {
  return function guard(...words) {
    const [map, self] = words;
    if (!applies() || typeof map !== 'function') return Reflect.apply(original, this, words);
    let bytes = 0;
    return original.call(this, (...given: Words) => {
      const part: unknown = Reflect.apply(map, self, given);
      if (Array.isArray(part) && (bytes += bytesOfList(part)) >= LARGE_BYTES) {
        takeBytes(bytes, guard);
        bytes = 0;
      }
      return part;
    });
  };
}

/** It converts no object, because that would run a studio's `valueOf` twice. */
function countIn(asked: unknown): number {
  return typeof asked === 'number' || typeof asked === 'string' ? Math.trunc(Number(asked)) || 0 : 0;
}

function askedLength(source: unknown): number {
  if (typeof source === 'string') return source.length;
  return typeof source === 'object' && source !== null
    ? countIn(Object.getOwnPropertyDescriptor(source, 'length')?.value)
    : 0;
}

/** Any value but a text counts as a few characters. */
function charactersIn(parts: Words): number {
  let characters = 0;
  for (const part of parts) characters += typeof part === 'string' ? part.length : 4;
  return characters;
}

function bytesOfJoined(list: Words, [separator]: Words): number {
  const between = list.length * (typeof separator === 'string' ? separator.length : 1);
  // A list can have billions of holes.
  if (bytesOfList(list) > bytesMax) return Infinity;
  const parts = list.some(Array.isArray) ? bytesWithin(list) : charactersIn(list) * BYTES_OF.character;
  return between * BYTES_OF.character + parts;
}

/** Adds the elements that `flat` visits to `before`. It stops beyond the budget, because lists can share their parts. */
function elementsIn(list: Words, depth: number, before: number): number {
  let count = before + list.length;
  for (let at = 0; depth > 0 && at < list.length && count * BYTES_OF.element <= bytesMax; at++) {
    const part = list[at];
    if (Array.isArray(part)) count = elementsIn(part, depth - 1, count);
  }
  return count;
}

function bytesOfPieces(text: string, [separator, limit]: Words): number {
  if (typeof separator !== 'string' || text.length * BYTES_OF.entry < LARGE_BYTES) return 0;
  return Math.min(occurrences(text, separator), countIn(limit) || Infinity) * BYTES_OF.entry;
}

function bytesOfReplacements(text: string, [pattern, replacement]: Words, isForAll: boolean): number {
  if (typeof replacement !== 'string') return 0;
  // Each of $` and $' stands for a side of the text.
  const sides = replacement.includes('$') ? occurrences(replacement, '$`') + occurrences(replacement, "$'") : 0;
  const length = replacement.length + sides * text.length;
  if (length <= SHORT_REPLACEMENT || text.length * length * BYTES_OF.character < LARGE_BYTES) return 0;
  let count = 1;
  if (pattern instanceof RegExp && pattern.global) count = text.match(pattern)?.length ?? 0;
  else if (typeof pattern === 'string' && isForAll) count = occurrences(text, pattern);
  return count * length * BYTES_OF.character;
}

function occurrences(text: string, part: string): number {
  if (part === '') return text.length;
  let count = 0;
  for (let at = text.indexOf(part); at >= 0; at = text.indexOf(part, at + part.length)) count += 1;
  return count;
}
