// Describes the calls by which staff find, correct and restore rows.
//
// Gateways answer `$find-rows` from all logs that may have the table. Each feature of a studio has the two commands.
import { InvalidInputError } from '../../base/errors.ts';
import { parseJson, parseWhole } from '../../base/typed-amounts.ts';
import { shape } from '../calls/call-shape.ts';
import { COMMAND_BYTES_MAX } from '../calls/command.ts';
import { checkedFields, checkedKey, checkedKeyOrColumns, isObject } from '../json-checks.ts';
import { EDITS_MAX, jsonText, type RowValues } from '../personal.ts';
import { boolean, type Infer, integer, list, nothing, nullable, object, type Schema, text } from '../schema.ts';
import type { RowTraffic } from './row-traffic.ts';

export const FIND_ROWS = '$find-rows';
/** These follow a feature's name, as in `farm.$correct`. */
export const CORRECT = '$correct';
export const RESTORE = '$restore';
export const CHANGED_SINCE = 'changed-since';
export const NOT_CORRECTABLE = 'not-correctable';
/** A page has this many rows at most. */
export const FOUND_MAX = 1_000;

/** Travels as JSON, and the log checks it again. */
function checkedJson<Value>(parse: Schema<Value>['parse']): Schema<Value> {
  const json = jsonText<Value>(COMMAND_BYTES_MAX, parse);
  return { ...json, decode: (reader) => parse(json.decode(reader), 'args') };
}

/** Tables sort their rows by it. A key of several columns is one text. */
export type SortKey = ReturnType<typeof checkedKey>;

const name = text(1, 256);
const values = checkedJson(checkedFields);
/** A field that is left out must neither add nor delete a row. */
const valuesOrNull = checkedJson((input, path) => (input === null ? null : checkedFields(input, path)));
const search = object({
  /** Names the table as `feature.table`. */
  of: name,
  /** Has a value for some columns, or for names of `.foundBy`. A text may stand for a number or a flag. */
  where: nullable(checkedJson((input, path) => checkedKeyOrColumns(checkedFields(input, path), path) as RowValues)),
  /** Holds `next` of the page before. */
  after: nullable(checkedJson(checkedKey)),
  max: nullable(integer(1, FOUND_MAX)),
  /** Includes the columns with `.withheld` or `.unexported`. */
  hidden: nullable(boolean()),
});
export type RowSearch = Infer<typeof search>;

/** One log answers a search with this. */
export interface LogRows {
  /** `player` is the first one whom the row names. */
  readonly rows: readonly { readonly key: SortKey; readonly row: RowValues; readonly player?: number | undefined }[];
  /** The log has looked at all rows up to this key. It's `null` at the table's end. */
  readonly next: SortKey;
  readonly traffic?: RowTraffic | undefined;
}

export interface FoundRow {
  readonly key: SortKey;
  readonly row: RowValues;
  /** Names the group, shard, region or zone that has the row. */
  readonly log: string;
  /** It's `null` unless the feature is regional. */
  readonly region: string | null;
}

/** A gateway answers a search with this. A page may be empty and not the last. */
export interface FoundRows {
  readonly rows: readonly FoundRow[];
  readonly next: SortKey;
  /** The page lacks rows of these logs. */
  readonly absent: readonly { readonly log: string; readonly why: string }[];
  /** Rows kept moving between logs, so the page may lack one that was under way at each look. */
  readonly isMoving: boolean;
  /** These columns hold texts. */
  readonly texts: readonly string[];
  /** These hold numbers with fractions. A gateway of the previous release names none. */
  readonly fractions?: readonly string[];
}

/** Returns a sentence for each log whose rows a page lacks. */
export function absentText({ absent }: FoundRows): string {
  return absent.map(({ log, why }) => `Rows of ${log} are missing, because ${why}.`).join(' ');
}

export const findRows = shape(checkedJson(search.parse), jsonText<LogRows>(Number.MAX_SAFE_INTEGER), ['invalid-input']);

/** `was` is the row as a search has shown it. `set` has the new values, and `null` deletes the row. */
const correction = object({ table: name, was: values, set: valuesOrNull });
export type RowCorrection = Infer<typeof correction>;
export const correctRow = shape(checkedJson(correction.parse), nothing, [CHANGED_SINCE, NOT_CORRECTABLE]);

/** `was` is `null` for a row that returns. The timers of the columns in `ran` had run, and must not run again. */
const restored = object({ was: valuesOrNull, set: valuesOrNull, ran: list(name, 64) });
export type RestoredRow = Infer<typeof restored>;
/** `at` is only for people who read the record. */
const restoring = object({ table: name, at: text(0, 64), rows: list(restored, EDITS_MAX) });
export type RowsRestore = Infer<typeof restoring>;
/** `elsewhere` means that another log of the region must decide. */
export type RowResult = 'done' | 'changed' | 'elsewhere' | { readonly refused: string };
/** A log remembers each answer, so it has one character for each row: `=`, `!`, `>`, or a digit for a reason. */
export interface RestoreAnswer {
  readonly rows: string;
  readonly reasons: readonly string[];
}
export const restoreRows = shape(checkedJson(restoring.parse), jsonText<RestoreAnswer>(COMMAND_BYTES_MAX), [
  NOT_CORRECTABLE,
]);

const MARKS = { done: '=', changed: '!', elsewhere: '>' } as const;
const REASONS_MAX = 9;

export function packedResults(results: readonly RowResult[]): RestoreAnswer {
  const all = new Set(results.flatMap((each) => (typeof each === 'string' ? [] : each.refused)));
  const reasons = [...all].slice(0, REASONS_MAX);
  const marks = results.map((each) => (typeof each === 'string' ? MARKS[each] : reasons.indexOf(each.refused) + 1));
  return { rows: marks.join(''), reasons };
}

export function unpackedResults({ rows, reasons }: RestoreAnswer): readonly RowResult[] {
  const words = Object.keys(MARKS) as readonly (keyof typeof MARKS)[];
  return Array.from(
    rows,
    (mark) =>
      words.find((word) => MARKS[word] === mark) ?? {
        refused: reasons[Number(mark) - 1] ?? 'its log has refused it. Restore it alone to see why',
      },
  );
}

export function compareKeys(one: SortKey, other: SortKey): number {
  return one === other ? 0 : (one as number) < (other as number) ? -1 : 1;
}

/** Compares two values of a column. The order of an object's fields doesn't count. */
export function isSameValue(one: unknown, other: unknown): boolean {
  if (Array.isArray(one) && Array.isArray(other))
    return one.length === other.length && one.every((each, at) => isSameValue(each, other[at]));
  if (!isObject(one) || !isObject(other)) return one === other;
  return Object.keys({ ...one, ...other }).every((field) => isSameValue(one[field], other[field]));
}

/** Reads words such as `player=7`. `read` makes the value of a text. `name:=null` gives JSON. Throws `InvalidInputError`. */
export function typedValues(
  words: readonly string[],
  read: (text: string, column: string) => unknown = (typed) => typed,
): RowValues {
  const pairs = words.map((word) => {
    const [, column, colon, typed = ''] = /^([^=:]+)(:?)=(.*)$/s.exec(word) ?? [];
    if (column === undefined) throw new InvalidInputError(`"${word}" names no column: write it like player=7`);
    return [column, colon === '' ? read(typed, column) : jsonOrText(typed)] as const;
  });
  return Object.fromEntries(pairs);
}

/** Returns the text itself if it's no JSON. Its column then says what is wrong. */
export function jsonOrText(typed: string): unknown {
  // Some countries write a thousand as `1.000`.
  const value = /^-?[1-9]\d{0,2}\.000$/.test(typed) ? undefined : (parseWhole(typed) ?? parseJson(typed));
  return value === undefined ? typed : value;
}

/** Works like `jsonOrText`, for a number with a fraction. `1,250` may mean 1.25 there, so it stays a text. */
export function fractionOrText(typed: string): unknown {
  return typed.includes(',') ? typed : jsonOrText(typed);
}
