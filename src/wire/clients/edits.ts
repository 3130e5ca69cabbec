// Finds the fields that differ between two results of a live query, and applies them to the former result.
//
// `services/gateway/live-query.ts` finds edits, and `client/watches.ts` applies them. An edit only replaces a value that
// exists. An object that gains or loses a field is replaced whole, so its fields keep the order that the query gave them.
import { type Difference, patched } from './differences.ts';

/** Deeper values are replaced whole. This bounds the work, because each level writes its value as text. */
const DEPTH_MAX = 8;
/** A new row is compared with so many rows that have left its place. */
const CANDIDATES_MAX = 3;

type Container = Readonly<Record<string | number, unknown>>;

/** A path of places and field names, followed by the new value there. Or the rows that leave and join a list. */
export type Edit =
  | readonly unknown[]
  | { readonly gone?: readonly number[] | null; readonly put?: readonly (readonly [number, unknown])[] | null };

/** Returns the edits from one JSON text to another, with commas between them. */
export function valueEdits(before: string, after: string): string {
  return editsAt('', JSON.parse(before), JSON.parse(after), 0);
}

/** Returns the edits from one list of JSON texts to another, with commas between them. */
export function listEdits(before: readonly string[], after: readonly string[], { gone, put }: Difference): string {
  const left = new Set(gone);
  const [joined, changed]: [string[], string[]] = [[], []];
  let next = 0;
  // A row can become another one if both have the same number of unchanged rows before them.
  const unchangedBefore = (index: number): number => (gone[index] ?? Infinity) - index;
  for (const [index, place] of put.entries()) {
    while (unchangedBefore(next) < place - index) next++;
    const row = after[place] ?? 'null';
    const whole = `[${place},${row}]`;
    let best: { readonly index: number; readonly text: string } | undefined;
    for (let each = next; each < next + CANDIDATES_MAX && unchangedBefore(each) === place - index; each++) {
      const text = editsAt(`${place},`, JSON.parse(before[gone[each] ?? 0] ?? 'null'), JSON.parse(row), 1);
      if (text.length < (best?.text.length ?? Infinity)) best = { index: each, text };
    }
    if (best === undefined) {
      joined.push(whole);
      continue;
    }
    left.delete(gone[best.index] ?? 0);
    changed.push(best.text);
    next = best.index + 1;
  }
  const rows = left.size + joined.length === 0 ? '' : `{"gone":[${[...left].join()}],"put":[${joined.join()}]}`;
  return [rows, ...changed].filter((text) => text !== '').join();
}

/** Returns the new result, and leaves `value` as it is. Skips an edit whose path doesn't exist. */
export function edited(value: unknown, edits: readonly Edit[]): unknown {
  let result = value;
  for (const edit of edits) {
    if (isList(edit)) result = edit.length === 0 ? result : replaced(result, edit, 0);
    else if (isList(result)) result = patched(result, { gone: edit?.gone ?? [], put: edit?.put ?? [] });
  }
  return result;
}

/** `path` ends with a comma, unless it's empty. Returns the shorter one of the parts that differ and the whole value. */
function editsAt(path: string, before: unknown, after: unknown, depth: number): string {
  if (before === after) return '';
  const whole = `[${path}${JSON.stringify(after)}]`;
  if (!isContainer(before) || !isContainer(after) || !haveSameKeys(before, after)) return whole;
  if (depth === DEPTH_MAX) return JSON.stringify(before) === JSON.stringify(after) ? '' : whole;
  let parts = '';
  for (const key of Object.keys(after)) {
    const step = isList(after) ? key : JSON.stringify(key);
    const part = editsAt(`${path}${step},`, before[key], after[key], depth + 1);
    if (part !== '') parts += parts === '' ? part : `,${part}`;
    if (parts.length >= whole.length) return whole;
  }
  return parts;
}

function haveSameKeys(before: Container, after: Container): boolean {
  const [former, keys] = [Object.keys(before), Object.keys(after)];
  return (
    isList(before) === isList(after) && former.length === keys.length && keys.every((key, at) => key === former[at])
  );
}

function replaced(value: unknown, edit: readonly unknown[], depth: number): unknown {
  const step = edit[depth];
  if (depth === edit.length - 1) return step;
  if (isList(value)) return value.map((item, place) => (place === step ? replaced(item, edit, depth + 1) : item));
  if (!isContainer(value) || typeof step !== 'string' || !Object.hasOwn(value, step)) return value;
  // A computed name in a literal makes a plain field, also of `__proto__`.
  return { ...value, [step]: replaced(value[step], edit, depth + 1) };
}

function isContainer(value: unknown): value is Container {
  return typeof value === 'object' && value !== null;
}

function isList(value: unknown): value is readonly unknown[] {
  return Array.isArray(value);
}
