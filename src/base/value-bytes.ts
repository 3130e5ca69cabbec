// Estimates the memory of a stored value, alike on every copy.
//
// Players' shares of storage go by it. Logs replay by these figures, so change one only together with the revision.

const HEAD_BYTES = 16;
const FIELD_BYTES = 8;
const CHARACTER_BYTES = 2;

/** Numbers, flags and `null` take only their field, which the row or list counts. */
export function valueBytes(value: unknown): number {
  if (typeof value === 'string') return HEAD_BYTES + CHARACTER_BYTES * value.length;
  if (typeof value !== 'object' || value === null) return 0;
  if (value instanceof Uint8Array) return HEAD_BYTES + value.length;
  let bytes = HEAD_BYTES;
  if (Array.isArray(value)) for (const each of value) bytes += FIELD_BYTES + valueBytes(each);
  else for (const name in value) bytes += FIELD_BYTES + valueBytes((value as Record<string, unknown>)[name]);
  return bytes;
}
