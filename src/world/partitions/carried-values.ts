// Writes a row for another log, and reads it there. Values travel under their names, because the logs may run other code.
//
// `table-zoning.ts` calls it. Names are matched as a publish matches them: `tables/matched-names.ts`.
import { ByteReader, ByteWriter } from '../../base/bytes.ts';
import { InvalidInputError } from '../../base/errors.ts';
import { returningAt } from '../tables/dropped-values.ts';
import { hiddenAfter, type HiddenValue, type Hiding, withHidden, withReturned } from '../tables/hidden-values.ts';
import { matchNames } from '../tables/matched-names.ts';
import type { Fields, InnerFields, Plan } from '../tables/plan.ts';
import type { AnyRow } from '../tables/row-form.ts';

/** By column: when the rule for its time runs next, or `null` if it has run. Other times wait for their rule as usual. */
export type CarriedTimers = Readonly<Record<string, number | null>>;

/** The former names that the sender knows. It lists only fields that have one, or contain one. */
type Renames = Readonly<Record<string, { readonly was?: string | undefined; readonly inner?: Renames | undefined }>>;

export interface CarriedValues {
  readonly row: AnyRow;
  readonly timers?: CarriedTimers | undefined;
  readonly renames?: Renames | undefined;
  /** The table's former name in the sender's code. */
  readonly was?: string | undefined;
  /** It's absent unless the row has hidden values. */
  readonly hidden?: readonly HiddenValue[] | undefined;
}

/** Returns a table's columns in the form of an object's fields. */
export function fieldsOf({ columns, was, defaults, inner }: Plan<Fields>): InnerFields {
  const fields = Object.keys(columns).map((name) => {
    return [name, { was: was?.[name], initial: defaults?.[name], inner: inner?.[name] }] as const;
  });
  return Object.fromEntries(fields);
}

export function renamesIn(fields: InnerFields | undefined): Renames | undefined {
  const renamed = Object.entries(fields ?? {})
    .map(([name, { was, inner }]) => [name, { was, inner: renamesIn(inner) }] as const)
    .filter(([, { was, inner }]) => was !== undefined || inner !== undefined);
  return renamed.length === 0 ? undefined : Object.fromEntries(renamed);
}

export function encodeCarried(values: CarriedValues): Uint8Array {
  return new ByteWriter().text(JSON.stringify(values)).finish();
}

/** Returns `undefined` for bytes that `encodeCarried` didn't write. */
export function decodeCarried(bytes: Uint8Array): CarriedValues | undefined {
  try {
    const values: unknown = JSON.parse(new ByteReader(bytes).text());
    return isObject(values) && isObject(values['row']) ? (values as unknown as CarriedValues) : undefined;
  } catch (cause) {
    if (cause instanceof InvalidInputError || cause instanceof SyntaxError) return undefined;
    throw cause;
  }
}

/** Returns the row and its timers under the receiver's names. New columns get their defaults, and deleted ones go. */
export function converted({ row, timers = {}, renames }: CarriedValues, fields: InnerFields): Converted {
  const moved = [...sourcesOf(row, renames, fields)].filter(([, source]) => Object.hasOwn(timers, source));
  return {
    row: convertedValue(row, renames, fields) as AnyRow,
    timers: Object.fromEntries(moved.map(([name, source]) => [name, timers[source] ?? null])),
  };
}

/** Gives the columns that the sender lacks their hidden values, and hides those of `hiding`. `row` is the converted one. */
export function withCarriedHidden(
  { row: sent, renames, hidden = [] }: CarriedValues,
  row: AnyRow,
  plan: Plan<Fields>,
  hiding: Hiding | undefined,
): { readonly row: AnyRow; readonly hidden: readonly HiddenValue[] } {
  if (hidden.length === 0 && hiding === undefined) return { row, hidden };
  const sources = sourcesOf(sent, renames, fieldsOf(plan));
  const returned = Object.entries(plan.columns)
    .filter(([name]) => !sources.has(name))
    .map(([name, schema]) => ({
      name,
      ...withReturned({ schema, returning: returningAt(plan, [name]) }, row[name], row, hidden),
    }));
  return {
    row: { ...row, ...Object.fromEntries(returned.map(({ name, value }) => [name, value])) },
    hidden: hiddenAfter(
      withHidden(sent, hidden),
      hiding ?? { dropped: [], marks: {}, removed: plan.removedColumns ?? [] },
      returned.flatMap(({ taken }) => taken),
    ),
  };
}

interface Converted {
  readonly row: AnyRow;
  readonly timers: CarriedTimers;
}

/** Whether a value has exactly these fields, so that it needs no conversion. */
export function hasSameFields(value: unknown, fields: InnerFields | undefined): boolean {
  if (fields === undefined || !isObject(value)) return true;
  if (Array.isArray(value)) return value.every((each) => hasSameFields(each, fields));
  const names = Object.keys(fields);
  return (
    names.length === Object.keys(value).length &&
    names.every((name) => Object.hasOwn(value, name) && hasSameFields(value[name], fields[name]?.inner))
  );
}

function convertedValue(value: unknown, renames: Renames | undefined, fields: InnerFields | undefined): unknown {
  if (fields === undefined || !isObject(value) || hasSameFields(value, fields)) return value;
  if (Array.isArray(value)) return value.map((each) => convertedValue(each, renames, fields));
  const sources = sourcesOf(value, renames, fields);
  const values = Object.entries(fields).map(([name, { initial, inner }]) => {
    const source = sources.get(name);
    return [name, source === undefined ? initial : convertedValue(value[source], renames?.[source]?.inner, inner)];
  });
  return Object.fromEntries(values);
}

function sourcesOf(value: AnyRow, renames: Renames | undefined, fields: InnerFields): ReadonlyMap<string, string> {
  const former = new Map(Object.keys(value).map((name) => [name, [renames?.[name]?.was ?? []].flat()]));
  const next = new Map(Object.entries(fields).map(([name, { was }]) => [name, was]));
  return matchNames(former, next, { path: '' }).sources;
}

function isObject(value: unknown): value is AnyRow {
  return typeof value === 'object' && value !== null;
}
