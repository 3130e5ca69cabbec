// Keeps the values of columns that a table's plan lacks, such as after a rollback.
//
// A row carries them under a symbol. So they move, go back and end with their row, and no rule or answer has them.
// `dropped-values.ts` says which values a change hides, and `table-bytes.ts` saves them.
// 1. Only a value that differs from its column's default is hidden.
// 2. A value returns with a column of its name that can take it. Until then it stays hidden.
import { blankedIn, type PersonalMarks, playersNamedIn } from '../../wire/personal-marks.ts';
import { isReadBack, type Schema } from '../../wire/schema.ts';
import { type HiddenValue, writersOf } from './text-writers.ts';

type Row = Readonly<Record<string, unknown>>;

const HIDDEN: unique symbol = Symbol('hidden values');
const NONE: readonly HiddenValue[] = [];

export type { HiddenValue };

/** A column or field that the next plan lacks. */
export interface DroppedPath {
  /** Leads to the value in a former row. */
  readonly from: readonly string[];
  /** Has the names that the next plan gives the objects around it. */
  readonly path: string;
  readonly initial: unknown;
  readonly hide?: HiddenAs['hide'];
}

/** A schema has these if its values mean something only beside other columns of their row. */
export interface HiddenAs {
  readonly hide?: ((value: unknown, row: Row) => unknown) | undefined;
  /** Returns the value for the row as it is now, or `undefined` if there is none. */
  readonly show?: ((hidden: unknown, row: Row, initial: unknown) => unknown) | undefined;
}

/** Says what a change of plans does to the hidden values of each row. */
export interface Hiding {
  readonly dropped: readonly DroppedPath[];
  /** The marks of the former plan. */
  readonly marks: PersonalMarks;
  /** The author deletes the values at these paths. */
  readonly removed: readonly string[];
}

/** A new column or field, which takes a hidden value if its row has one. */
export interface ReturningPath {
  /** Its own path, and that of its `.was`. */
  readonly paths: readonly string[];
  /** Leads from its column to the field. */
  readonly fields: readonly string[];
}

/** A column of the next plan. */
export interface TakingColumn {
  readonly schema: Schema<unknown> & HiddenAs;
  readonly returning?: readonly ReturningPath[] | undefined;
}

export function hiddenIn(row: object): readonly HiddenValue[] {
  return (row as { readonly [HIDDEN]?: readonly HiddenValue[] })[HIDDEN] ?? NONE;
}

/** Returns a copy of the row with exactly these hidden values. */
export function withHidden(row: object, hidden: readonly HiddenValue[]): Row {
  const { [HIDDEN]: _former, ...shown } = row as Row & { readonly [HIDDEN]?: unknown };
  return hidden.length === 0 ? shown : { ...shown, [HIDDEN]: hidden };
}

/** Returns the hidden values that a former row has under the next plan, which has these columns. */
export function hiddenAfter(row: Row, hiding: Hiding, taken: readonly HiddenValue[]): readonly HiddenValue[] {
  const added = hiding.dropped.flatMap(({ from, path, initial, hide }): readonly HiddenValue[] => {
    const value = valueAt(row, from);
    if (!holdsValue(value, initial)) return [];
    return [{ path, value: hide?.(value, row) ?? value, authors: authorsOf(row, from, hiding.marks) }];
  });
  const isOver = ({ path }: HiddenValue): boolean =>
    hiding.removed.some((each) => isWithin(path, each)) || added.some((each) => each.path === path);
  return [...hiddenIn(row).filter((each) => !taken.includes(each) && !isOver(each)), ...added];
}

/** Puts hidden values into a column's value. Returns the result, and the hidden values that it has taken. */
export function withReturned(
  { schema, returning = [] }: TakingColumn,
  given: unknown,
  row: Row,
  hidden: readonly HiddenValue[] = hiddenIn(row),
): { readonly value: unknown; readonly taken: readonly HiddenValue[] } {
  let value = given;
  const taken: HiddenValue[] = [];
  for (const { paths, fields } of returning) {
    const found = paths.map((path) => hidden.find((each) => each.path === path)).find((each) => each !== undefined);
    const next = found && withValueAt(value, fields, schema.show ? schema.show(found.value, row, given) : found.value);
    if (found === undefined || !takes(schema, next)) continue;
    value = next;
    taken.push(found);
  }
  return { value, taken };
}

export function isWithin(path: string, outer: string): boolean {
  return path === outer || path.startsWith(`${outer}.`);
}

/** Whether a value says more than its column's default. */
export function holdsValue(value: unknown, initial: unknown): boolean {
  return value !== undefined && value !== initial && JSON.stringify(value) !== JSON.stringify(initial);
}

function valueAt(row: unknown, path: readonly string[]): unknown {
  return path.reduce((value, name) => (value as Row | null | undefined)?.[name], row);
}

/** An object that has become `null` stays so. */
function withValueAt(outer: unknown, [name, ...rest]: readonly string[], value: unknown): unknown {
  if (name === undefined) return value;
  return outer === null ? null : { ...(outer as Row), [name]: withValueAt((outer as Row)[name], rest, value) };
}

function authorsOf(row: Row, path: readonly string[], marks: PersonalMarks): readonly number[] {
  const wrote = (player: number): boolean =>
    valueAt({ ...row, ...blankedIn(marks, row, player) }, path) !== valueAt(row, path);
  return [...new Set([...playersNamedIn(marks, row).filter(wrote), ...writersOf(valueAt(row, path), hiddenIn(row))])];
}

function takes(schema: Schema<unknown>, value: unknown): boolean {
  try {
    schema.parse(value, 'a hidden value');
    return isReadBack(schema, value);
  } catch {
    // Whatever it throws, the column can't save this value and read it again.
    return false;
  }
}
