// Turns the size of a value that a built-in function makes into steps. So a rule runs out of steps before the heap is full.
//
// `adapters/node/code/sized-values.ts` finds such values in a studio's code. Only code of API level 4 pays for them.
// Logs replay by these figures. Change one only together with the API level (`api-level.ts`).
import { isSealed } from './sealing/stand-in.ts';
import { countKeptBytes } from './step-budget.ts';

/** `length` is the argument that says how long a new list will be. */
export type SizeKind = 'length' | 'list' | 'text' | 'object';

const BYTES_OF = { character: 2, element: 8, entry: 32 } as const;

/** Each counter returns its value unchanged, or throws because the rule has used up its steps. */
export const SIZE_COUNTERS: Readonly<Record<SizeKind, <Value>(value: Value) => Value>> = {
  length: counterOf((asked) => lengthIn(asked) * BYTES_OF.element),
  list: counterOf(bytesOfList),
  text: counterOf((text) => (typeof text === 'string' ? text.length * BYTES_OF.character : 0)),
  object: counterOf((object) => Object.keys(object ?? {}).length * BYTES_OF.entry),
};

function counterOf(bytesOf: (value: unknown) => number): <Value>(value: Value) => Value {
  return function counter(value) {
    if (isSealed()) countKeptBytes(bytesOf(value), counter);
    return value;
  };
}

/** A wrong length counts as nothing, so that the built-in function reports it. */
function lengthIn(asked: unknown): number {
  const length = typeof asked === 'object' && asked !== null && 'length' in asked ? asked.length : asked;
  return typeof length === 'number' && length > 0 && length < Infinity ? length : 0;
}

/** A slice of a text shares its characters, so it counts as nothing. */
function bytesOfList(list: unknown): number {
  if (Array.isArray(list)) return list.length * BYTES_OF.element;
  if (list instanceof Map || list instanceof Set) return list.size * BYTES_OF.entry;
  return ArrayBuffer.isView(list) ? list.byteLength : 0;
}
