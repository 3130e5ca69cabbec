// What becomes of rows when their table gets another plan: for each column, where its values come from.
//
// `handed-over.ts` asks before a table takes over rows. If a column's type no longer takes all former values, each row is checked
// (`coming-indexes.ts`).
import { type Form, formOf, type Schema } from '../../wire/schema.ts';
import { type Column, columnsOf, deepFrozen, valueIn } from './row-form.ts';
import { compoundKey, indexedValue } from './compound-key.ts';
import { hiddenAfter, hiddenIn, type Hiding, type ReturningPath, withHidden, withReturned } from './hidden-values.ts';
import { type Convert, required } from './inner-values.ts';
import { compoundName, compoundsOf, type Fields, keyName, keysOf, type Plan } from './plan.ts';
import type { Value } from './slots.ts';

export interface ChangedColumn extends Column {
  /** The column that has its values so far; `undefined` for a new one, which has `initial` in every row. */
  readonly source: string | undefined;
  /** `undefined` where the plan doesn't say. */
  readonly initial: unknown;
  /** Whether all former values fit; `other`: none can. */
  readonly fits: 'all' | 'some' | 'other';
  /** Of a key that is made of several columns: those that have its values so far. */
  readonly parts?: readonly string[];
  /** The columns of a compound index, if this stands for one. */
  readonly combined?: readonly ChangedColumn[];
  /** Turns a former value into one of this column, where the fields of its objects change. */
  readonly convert?: Convert;
  /** Equal for equal conversions of the same column. */
  readonly conversion?: string;
  /** Whether a value must pass the check of an insert. Else it only has to survive a save. */
  readonly isParsed?: boolean;
  /** It's absent unless the column or some of its fields are new. */
  readonly returning?: readonly ReturningPath[] | undefined;
}

type AnyRow = Readonly<Record<string, unknown>>;
type Bounds = Pick<Column, 'min' | 'max'>;

/** Finds each column by its name, then by its `.was`. Stock features go by this. */
export function changedColumns(from: Plan<Fields>, to: Plan<Fields>): readonly ChangedColumn[] {
  return columnsFrom(from, to, (name) =>
    [name, to.was?.[name]].find((each) => each !== undefined && Object.hasOwn(from.columns, each)),
  );
}

/** In the order of the new plan. */
export function columnsFrom(
  from: Plan<Fields>,
  to: Plan<Fields>,
  sourceOf: (name: string) => string | undefined,
): readonly ChangedColumn[] {
  const defaults: AnyRow | undefined = to.defaults;
  return columnsOf(to).map((column) => {
    const { name, schema } = column;
    const source = sourceOf(name);
    const initial = defaults?.[name];
    return {
      ...column,
      source,
      initial: initial === undefined ? undefined : deepFrozen(valueIn(column, initial)),
      fits: source === undefined ? 'all' : fitOf(schema, from.columns[source] as Schema<unknown>),
    };
  });
}

/** The value that a former row has in a column of the new plan. */
export function valueOf(column: ChangedColumn, row: AnyRow): unknown {
  const value = shownValueOf(column, row);
  if (column.returning === undefined || hiddenIn(row).length === 0) return value;
  return deepFrozen(withReturned(column, value, row).value);
}

function shownValueOf({ source, initial, parts, combined, convert }: ChangedColumn, row: AnyRow): unknown {
  if (combined !== undefined) return indexedValue(combined.map((column) => valueOf(column, row) as Value));
  if (parts !== undefined) return compoundKey(row, parts);
  if (source === undefined) return initial;
  return convert === undefined ? row[source] : convert(row[source]);
}

/** Returns all that an index can be on: the columns, a key of several columns, and the compound indexes. */
export function indexable(columns: readonly ChangedColumn[], plan: Plan<Fields>): readonly ChangedColumn[] {
  const compounds = [...compoundsOf(plan)].map(([name, names]): ChangedColumn => {
    const combined = names.flatMap((each) => columns.filter((column) => column.name === each));
    const sources = combined.flatMap(({ source }) => source ?? []);
    return {
      ...(combined[0] as ChangedColumn),
      name,
      source: sources.length === names.length ? compoundName(sources) : undefined,
      // With a new column, this tells two prepared indexes apart.
      initial: combined.map(originOf),
      returning: undefined,
      fits: 'all',
      combined,
    };
  });
  return [...withKey(columns, plan), ...compounds];
}

/** It's equal for two columns that get equal values from the same rows. */
export function originOf({ source, initial, returning, schema }: ChangedColumn): string {
  return source ?? JSON.stringify([initial, returning, returning && schema.form]);
}

/** The columns, and behind them the key if several of them make it. */
function withKey(columns: readonly ChangedColumn[], plan: Plan<Fields>): readonly ChangedColumn[] {
  const keys = keysOf(plan).flatMap((name) => columns.filter((column) => column.name === name));
  const [first] = keys;
  if (first === undefined || keys.length === 1) return columns;
  const parts = keys.map(({ source, name }) => source ?? name);
  return [...columns, { ...first, name: keyName(plan), source: parts.join('/'), fits: 'all', parts }];
}

/** Whether former rows are those of the new plan as they are. */
export function areSameRows(from: Plan<Fields>, columns: readonly ChangedColumn[]): boolean {
  const names = Object.keys(from.columns);
  return (
    names.length === columns.length &&
    columns.every(({ name, source, convert }, at) => name === names[at] && source === name && convert === undefined)
  );
}

/** What makes a former row one of the new plan; `blank`: what its rows are made of. */
export function changedRow(columns: readonly ChangedColumn[], blank: AnyRow, hiding?: Hiding): (row: object) => object {
  return (row) => {
    const next: Record<string, unknown> = { ...blank };
    for (const column of columns) next[column.name] = valueOf(column, row as AnyRow);
    const hidden = hiddenIn(row);
    if (hiding === undefined || hiding.dropped.length + hidden.length === 0) return next;
    const taken = columns.flatMap((column) =>
      column.returning === undefined
        ? []
        : withReturned(column, shownValueOf(column, row as AnyRow), row as AnyRow).taken,
    );
    return withHidden(next, hiddenAfter(row as AnyRow, hiding, taken));
  };
}

/** Why no row can go over: sentences for the author. A new column needs no default if all `rows` have hidden values for it. */
export function columnFaults(
  from: Plan<Fields>,
  to: Plan<Fields>,
  columns: readonly ChangedColumn[],
  rows: Iterable<object> = [{}],
): readonly string[] {
  const keys = keysOf(to).map((key) => columns.find(({ name }) => name === key)?.source ?? key);
  if (keys.join('/') !== keyName(from)) {
    return [
      `${from.name} had the key "${keyName(from)}", and has the key "${keyName(to)}" now: a key stays, so give the new table another name`,
    ];
  }
  return columns.flatMap((column) => {
    const { name, path, source, initial, fits, schema } = column;
    const lacksValue = (row: object): boolean => valueOf(column, row as AnyRow) === undefined;
    if (source === undefined && initial === undefined && Iterator.from(rows).some(lacksValue)) {
      return [
        `${path} is new, and the rows that are there have no value for it: say which one, with ${name}: ….default(value)`,
      ];
    }
    if (fits !== 'other' || source === undefined) return [];
    const [was, is] = [formOf(from.columns[source] as Schema<unknown>), formOf(schema)].map(kindOf);
    return [
      `${path} was ${was} and is ${is} now, which its rows don't have: leave it as it was, add a column with another name, and ` +
        'have a rule fill that one',
    ];
  });
}

/** A column can change to another kind with the same name, if its rows fit. */
const KINDS: Readonly<Record<Form['kind'], string>> = {
  integer: 'a number',
  decimal: 'a number',
  text: 'text',
  flag: 'a flag',
  nothing: 'nothing',
  word: 'a word',
  list: 'a list',
  object: 'an object',
  optional: 'optional',
  any: 'of its own type',
};

export function kindOf(form: Form): string {
  return KINDS[required(form).kind];
}

function fitOf(schema: Schema<unknown>, former: Schema<unknown>): ChangedColumn['fits'] {
  const [form, other] = [formOf(schema), formOf(former)];
  if (takes(form, other)) return 'all';
  return kindOf(form) === kindOf(other) ? 'some' : 'other';
}

/** Whether every value of the former one is also one of this. */
export function takes(form: Form, former: Form): boolean {
  switch (form.kind) {
    case 'optional':
      return takes(form.of, former.kind === 'optional' ? former.of : former);
    case 'integer':
      return former.kind === 'integer' && spans(form, former);
    case 'decimal':
      return (
        (former.kind === 'integer' || (former.kind === 'decimal' && former.places <= form.places)) &&
        spans(form, former)
      );
    case 'text':
      return former.kind === 'text' && spans(form, former) && (form.rule === undefined || form.rule === former.rule);
    case 'word':
      return former.kind === 'word' && former.words.every((word) => form.words.includes(word));
    case 'list':
      if (former.kind !== 'list' || form.max < former.max || (form.isDistinct === true && former.isDistinct !== true))
        return false;
      return takes(form.of, former.of);
    case 'object':
      return former.kind === 'object' && takesFields(form.fields, former.fields);
    case 'flag':
    case 'nothing':
      return form.kind === former.kind;
    case 'any':
      return false;
  }
}

function spans(form: Bounds, former: Bounds): boolean {
  return form.min <= former.min && form.max >= former.max;
}

function takesFields(fields: Readonly<Record<string, Form>>, former: Readonly<Record<string, Form>>): boolean {
  const names = Object.keys(fields);
  const isSame = names.join() === Object.keys(former).join();
  return isSame && names.every((name) => takes(fields[name] as Form, former[name] as Form));
}
