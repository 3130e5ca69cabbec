// Remembers who wrote each text whose row doesn't name them, such as a message with only its sender's name.
//
// A rule's write notes it among the row's hidden values, and erasures ask here. A note has the text's checksum instead
// of its column, so it outlasts renames.
import { sumOfText } from '../../wire/personal-marks.ts';
import type { Fact } from '../../wire/staff/audit-log.ts';

export interface HiddenValue {
  /** Names a column, or a field as `column.field`. */
  readonly path: string;
  readonly value: unknown;
  /** An erasure of one of these players deletes the value. */
  readonly authors: readonly number[];
}

/** No column has this name. */
const WRITER = '$writer';

/** Returns the players who wrote this text, or one in this list or object. */
export function writersOf(texts: unknown, hidden: readonly HiddenValue[]): readonly number[] {
  const notes = hidden.filter(isWriterNote);
  const sums = notes.length === 0 ? undefined : sumsIn(texts);
  return notes.flatMap(({ value, authors }) => (sums?.has(value) === true ? authors : []));
}

/** The player is 0 if nobody needs a note. */
interface WrittenText {
  readonly text: unknown;
  readonly player: number;
}

/** Returns the hidden values after a rule has written the texts `written`. `staying` has all texts of the row. */
export function withWriters(
  hidden: readonly HiddenValue[],
  { written, staying }: { readonly written: readonly WrittenText[]; readonly staying: readonly unknown[] },
): readonly HiddenValue[] {
  if (hidden.length === 0 && written.every(({ player }) => player <= 0)) return hidden;
  const values = hidden.filter((each) => !isWriterNote(each));
  const kept = sumsIn([...staying, ...values.map(({ value }) => value)]);
  const notes = hidden.filter((each) => isWriterNote(each) && kept.has(each.value));
  const added = written
    .filter(({ text, player }) => player > 0 && typeof text === 'string' && !writersOf(text, notes).includes(player))
    .map(({ text, player }) => ({ path: WRITER, value: sumOfText(text), authors: [player] }));
  return [...values, ...notes, ...added];
}

/** Returns the notes for an audit line, which outlasts the row. */
export function writersIn(hidden: readonly HiddenValue[]): Fact['writers'] {
  const notes = hidden.filter(isWriterNote);
  if (notes.length === 0) return undefined;
  return notes.flatMap(({ value, authors }) => authors.map((player) => [player, value as number] as const));
}

export function isWriterNote({ path }: HiddenValue): boolean {
  return path === WRITER;
}

function sumsIn(value: unknown, sums = new Set<unknown>()): ReadonlySet<unknown> {
  if (typeof value === 'string') sums.add(sumOfText(value));
  else if (typeof value === 'object' && value !== null) for (const each of Object.values(value)) sumsIn(each, sums);
  return sums;
}
