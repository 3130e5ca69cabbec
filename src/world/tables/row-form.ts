// The form of a table's rows: what a new row and a changed value must be, before the table takes them.
import { InvalidInputError } from '../../base/errors.ts';
import { copyTemplate, flatCopy } from '../../base/flat-copy.ts';
import { type Form, formOf, type Schema } from '../../wire/schema.ts';
import { required } from './inner-values.ts';
import { type Fields, keysOf, type Plan } from './plan.ts';

export type AnyRow = Readonly<Record<string, unknown>>;
/** Of an error: a longer value is cut. */
const SHOWN_MAX = 64;

export class RowForm {
  readonly columns: readonly Column[];
  /** What rows are made of, so that all have one shape to the engine. */
  readonly blank: AnyRow;
  readonly isFrozen: boolean;
  readonly #table: string;
  /** A copy of `blank`, of which new rows are fast copies. */
  readonly #empty: AnyRow;
  /** The columns that the archive keeps beside the key. */
  readonly #archived: readonly string[];
  readonly #byName: ReadonlyMap<string, Column>;

  constructor(plan: Plan<Fields>) {
    this.#table = plan.name;
    this.columns = columnsOf(plan);
    this.#byName = new Map(this.columns.map((column) => [column.name, column]));
    this.#archived = this.columns.filter(({ isTold, isKey }) => isTold && !isKey).map(({ name }) => name);
    this.blank = blankOf(Object.keys(plan.columns));
    this.#empty = copyTemplate(this.blank);
    this.isFrozen = plan.isFrozen !== false;
  }

  /**
   * A copy with all columns and no others, each of its form. Values of `former`, a row of the table, are so already. Throws
   * `InvalidInputError`.
   */
  checked(given: AnyRow, former?: AnyRow): AnyRow {
    const row = flatCopy(this.#empty);
    const { columns } = this;
    let known = 0;
    for (let at = 0; at < columns.length; at++) {
      const column = columns[at] as Column;
      const value = given[column.name];
      if (value !== undefined) known += 1;
      const same = former?.[column.name];
      row[column.name] = same !== undefined && same === value ? same : this.valueIn(column, value);
    }
    for (const name in given) if (given[name] !== undefined) known -= 1;
    if (known !== 0) {
      const other = Object.keys(given).find((name) => given[name] !== undefined && !this.#byName.has(name));
      if (other !== undefined) throw this.#noColumn(other);
      throw new InvalidInputError(`a new row of ${this.#table} has its values in itself, not in its prototype`);
    }
    return this.isFrozen ? Object.freeze(row) : row;
  }

  columnToChange(name: string): Column {
    const column = this.#byName.get(name);
    if (column === undefined) throw this.#noColumn(name);
    if (!column.isKey) return column;
    throw new InvalidInputError(`the key of a row of ${this.#table} never changes: delete the row and insert another`);
  }

  valueIn(column: Column, value: unknown): unknown {
    const checked = valueIn(column, value);
    return this.isFrozen && column.isNested ? deepFrozen(checked) : checked;
  }

  /** The numbers and texts that the archive keeps of a row. */
  archived(row: AnyRow): Record<string, number | string> {
    const values: Record<string, number | string> = {};
    for (let at = 0; at < this.#archived.length; at++) {
      const name = this.#archived[at] as string;
      const value = row[name];
      if (value === null) continue;
      values[name] = typeof value === 'number' || typeof value === 'string' ? value : JSON.stringify(value);
    }
    return values;
  }

  #noColumn(name: string): InvalidInputError {
    return new InvalidInputError(
      `${this.#table} has no column ${shown(name)}: it has ${[...this.#byName.keys()].join(', ')}`,
    );
  }
}

export function shown(value: unknown): string {
  const text = JSON.stringify(value) ?? 'undefined';
  return text.length > SHOWN_MAX ? `${text.slice(0, SHOWN_MAX)}...` : text;
}

/**
 * JSON is read into objects that have room for all their fields inside, and a field that has held a text and nothing takes
 * every value from then on without a new shape.
 */
function blankOf(names: readonly string[]): AnyRow {
  const filled = (value: string): string => `{${names.map((name) => `${JSON.stringify(name)}:${value}`).join()}}`;
  JSON.parse(filled('"text"'));
  JSON.parse(filled('1'));
  return JSON.parse(filled('null')) as AnyRow;
}

/** A column as its table works with it. */
export interface Column {
  readonly name: string;
  /** As errors name it. */
  readonly path: string;
  readonly schema: Schema<unknown>;
  readonly isKey: boolean;
  readonly isIndexed: boolean;
  readonly isUnique: boolean;
  /** Whether functions of `many` may read it. */
  readonly isInMany: boolean;
  /** Whether the archive has it. */
  readonly isTold: boolean;
  /** Its values are lists or objects, which can be changed in place unless they are frozen. */
  readonly isNested: boolean;
  /** Bounds of whole numbers, so that most need no call to be checked; no number fits those of other columns. */
  readonly min: number;
  readonly max: number;
}

/** An index can have `sorted` values, so `compound-key.ts` must keep their order. `nested` values need freezing. */
const SHAPES: Readonly<Record<Form['kind'], 'sorted' | 'nested' | 'other'>> = {
  integer: 'sorted',
  decimal: 'sorted',
  text: 'sorted',
  word: 'sorted',
  flag: 'sorted',
  list: 'nested',
  object: 'nested',
  any: 'nested',
  nothing: 'other',
  optional: 'other',
};

/** Whether rows can be found and sorted by values of this form. */
export function isSortable(form: Form): boolean {
  return SHAPES[required(form).kind] === 'sorted';
}

export function columnsOf(plan: Plan<Fields>): readonly Column[] {
  const { name: table, unique = [], by = [], ordered = [], timer, told, many = {}, manyOf } = plan;
  const keys = keysOf(plan);
  const indexed = new Set<string>([
    ...keys,
    ...unique,
    ...by,
    ...ordered,
    ...[...(plan.compound?.values() ?? [])].flat(),
    ...(timer === undefined ? [] : [timer.column, timer.of]),
  ]);
  for (const name of indexed) {
    if (!Object.hasOwn(plan.columns, name))
      throw new InvalidInputError(`${table} has no column "${name}" to find rows by`);
  }
  return Object.entries(plan.columns).map(([name, schema]) => {
    const form = formOf(schema);
    const isIndexed = indexed.has(name);
    if (isIndexed && !isSortable(form)) {
      throw new InvalidInputError(
        `rows of ${table} can't be found by "${name}": it must be a number, text, word or flag`,
      );
    }
    return {
      ...columnOf(table, name, schema),
      isKey: keys.includes(name),
      isIndexed,
      isUnique: unique.includes(name),
      isInMany: Object.keys(many).length > 0 && manyOf?.includes(name) !== false,
      isTold: told === undefined || told.includes(name),
    };
  });
}

/** One that nobody finds rows by. */
export function columnOf(table: string, name: string, schema: Schema<unknown>): Column {
  if (name in Object.prototype)
    throw new InvalidInputError(`a column of ${table} can't be named "${name}": choose another name`);
  const form = formOf(schema);
  const { min, max } = form.kind === 'integer' ? form : { min: 1, max: 0 };
  const isNested = SHAPES[required(form).kind] === 'nested';
  return {
    name,
    path: `${table}.${name}`,
    schema,
    isKey: false,
    isIndexed: false,
    isUnique: false,
    isInMany: false,
    isTold: true,
    isNested,
    min,
    max,
  };
}

/** The value as the column keeps it; throws `InvalidInputError` for one that would be saved as another. */
export function valueIn(column: Column, value: unknown): unknown {
  // Adding zero turns -0 into 0.
  if (typeof value === 'number' && value >= column.min && value <= column.max && Number.isSafeInteger(value))
    return value + 0;
  return column.schema.parse(value, column.path);
}

/** With everything within it. Bytes can't be frozen, so rows of studios don't have them. */
export function deepFrozen<Thing>(thing: Thing): Thing {
  if (typeof thing !== 'object' || thing === null || Object.isFrozen(thing)) return thing;
  if (ArrayBuffer.isView(thing))
    throw new InvalidInputError('bytes can be changed in place: keep them as text or as a list of numbers');
  for (const inner of Object.values(thing)) deepFrozen(inner);
  return Object.freeze(thing);
}
