// Describes values whose limit has risen since 0.3.0, such as the number of a log.
//
// A log reads its older entries under the former limits, so it refuses the same commands in the same words.
import { integer, list, type Schema } from './schema.ts';

export const FORMER_NODES_MAX = 2_048;
export const FORMER_LOGS_MAX = 1_000;

let isFormer = false;
const formerForms = new Map<unknown, unknown>();

/** Returns the form by which a log reads its older entries. Any other value stays as it is. */
export function formerFormOf(form: unknown): unknown {
  return formerForms.get(form) ?? form;
}

/** While `read` runs, these schemas decode by their former limits. */
export function underFormerLimits<Value, Read>(
  read: (schema: Schema<Value>, bytes: Uint8Array) => Read,
  schema: Schema<Value>,
  bytes: Uint8Array,
): Read {
  const before = isFormer;
  isFormer = true;
  try {
    return read(schema, bytes);
  } finally {
    isFormer = before;
  }
}

export function widenedInteger(min: number, formerMax: number, max: number): Schema<number> {
  return widened(integer(min, formerMax), integer(min, max));
}

export function widenedList<Value>(of: Schema<Value>, formerMax: number, max: number): Schema<readonly Value[]> {
  return widened(list(of, formerMax), list(of, max));
}

function widened<Value>(former: Schema<Value>, now: Schema<Value>): Schema<Value> {
  formerForms.set(now.form, former.form);
  return { ...now, decode: (reader) => (isFormer ? former : now).decode(reader) };
}
