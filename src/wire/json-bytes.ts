// Writes a value as JSON, without making a text first.
//
// `audit-log.ts` does that for each entry on each copy. The bytes are those of `writer.text(JSON.stringify(value))`.
// Only plain values take the short way: lists, plain objects, finite numbers, `null`, and printable ASCII texts.
import type { ByteWriter } from '../base/bytes.ts';

const [QUOTE, BACKSLASH, COMMA, COLON, ZERO, SPACE, TILDE] = [0x22, 0x5c, 0x2c, 0x3a, 0x30, 0x20, 0x7e];
const [LIST_START, LIST_END, OBJECT_START, OBJECT_END] = [0x5b, 0x5d, 0x7b, 0x7d];

/** The length stands before the JSON, so the JSON goes here first. A typed array ignores writes beyond its end. */
const draft = new Uint8Array(16 * 1024);
/** Each function below returns where the draft goes on. Any place beyond the draft means that the short way failed. */
const FAILED = draft.length + 1;

/** Writes a varint length, then the JSON in UTF-8. */
export function writeJson(writer: ByteWriter, value: object): void {
  const end = putValue(0, value);
  if (end < FAILED) writer.bytes(draft.subarray(0, end));
  else writer.text(JSON.stringify(value));
}

function putValue(at: number, value: unknown): number {
  if (at >= FAILED) return FAILED;
  if (typeof value === 'string') return putText(at, value);
  if (typeof value === 'number') return putNumber(at, value);
  if (value === null) return putAscii(at, 'null');
  if (Array.isArray(value)) return putList(at, value);
  if (typeof value !== 'object' || Object.getPrototypeOf(value) !== Object.prototype) return FAILED;
  return putObject(at, value as Readonly<Record<string, unknown>>);
}

function putList(start: number, list: readonly unknown[]): number {
  let at = start;
  draft[at++] = LIST_START;
  for (let place = 0; place < list.length; place++) {
    if (place > 0) draft[at++] = COMMA;
    at = putValue(at, list[place]);
  }
  draft[at] = LIST_END;
  return at + 1;
}

function putObject(start: number, object: Readonly<Record<string, unknown>>): number {
  let at = start;
  draft[at++] = OBJECT_START;
  for (const name in object) {
    if (at > start + 1) draft[at++] = COMMA;
    at = putText(at, name);
    draft[at] = COLON;
    at = putValue(at + 1, object[name]);
  }
  draft[at] = OBJECT_END;
  return at + 1;
}

function putText(start: number, text: string): number {
  let at = start;
  draft[at++] = QUOTE;
  for (let place = 0; place < text.length; place++) {
    const unit = text.charCodeAt(place);
    if (unit < SPACE || unit > TILDE) return FAILED;
    // A column with a list or an object is JSON inside a text, so quotes are common.
    if (unit === QUOTE || unit === BACKSLASH) draft[at++] = BACKSLASH;
    draft[at++] = unit;
  }
  draft[at] = QUOTE;
  return at + 1;
}

function putNumber(start: number, value: number): number {
  if (value < 0 || (value | 0) !== value) return Number.isFinite(value) ? putAscii(start, String(value)) : FAILED;
  let end = start + 1;
  for (let rest = value | 0; rest >= 10; rest = (rest / 10) | 0) end += 1;
  for (let at = end - 1, rest = value | 0; at >= start; at--, rest = (rest / 10) | 0) draft[at] = ZERO + (rest % 10);
  return end;
}

function putAscii(start: number, text: string): number {
  for (let place = 0; place < text.length; place++) draft[start + place] = text.charCodeAt(place);
  return start + text.length;
}
