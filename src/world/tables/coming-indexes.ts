// What a table needs under its next plan, built out of its rows while they go on being changed.
//
// New indexes are built here, and columns whose type takes less are checked. A log does it slice by slice before its rules change;
// a copy that had no time for it does the rest in the entry that changes them. Both come to the same: what stands here depends on
// the rows alone. Rows in slots below `#built` are in it, and each change of them is heard of; the others follow.
import { isReadBack } from '../../wire/schema.ts';
import { type ChangedColumn, indexable, originOf, valueOf } from './changed-columns.ts';
import { ComingMany, type ComingManyPlan } from './coming-many.ts';
import { OrderedIndex } from './ordered-index.ts';
import { type Fields, keyName, ordersOf, type Plan } from './plan.ts';
import { RingIndex } from './ring-index.ts';
import type { Value } from './slots.ts';
import { type TurnOf, UniqueIndex, type ValueIndex } from './value-index.ts';

type AnyRow = Readonly<Record<string, unknown>>;

/** The parts of an index grow at about the same time: small slices keep apart what that costs. */
const ROWS_PER_SLICE = 500;
/** Values that a refusal names. */
const NAMED_MAX = 3;

/** The rows as they are at each moment. */
export interface RowSlots {
  readonly slots: number;
  /** `undefined` where no row is. */
  at(slot: number): AnyRow | undefined;
  readonly turnOf: TurnOf;
}

/** One thing that is built. */
interface Coming {
  add(row: AnyRow, slot: number): void;
  remove(row: AnyRow, slot: number): void;
  clear(): void;
  /** Why the rows can't go over; `undefined` where they can. */
  fault(rows: RowSlots): string | undefined;
}

export interface ComingPlan {
  readonly plan: Plan<Fields>;
  readonly columns: readonly ChangedColumn[];
  /** Whether the table has such an index already. */
  readonly has: (kind: 'unique' | 'by', column: ChangedColumn) => boolean;
  readonly isOrdered: (column: ChangedColumn, of: ChangedColumn) => boolean;
  /** `undefined` if the table has the plan's indexes of `many` already. */
  readonly many: ComingManyPlan | undefined;
}

export class ComingIndexes {
  readonly byValue = new Map<string, ValueIndex>();
  readonly ordered = new Map<string, OrderedIndex>();
  readonly many: ComingMany | undefined;
  readonly #label: string;
  readonly #all = new Map<string, Coming>();
  readonly #rows: RowSlots;
  #built = 0;

  constructor({ plan, columns, has, isOrdered, many }: ComingPlan, rows: RowSlots) {
    this.#rows = rows;
    const { unique = [], by = [], timer } = plan;
    const all = indexable(columns, plan);
    for (const column of all) {
      const { name } = column;
      const from = originOf(column);
      if (column.fits === 'some')
        this.#all.set(
          `${name} fits ${JSON.stringify([column.schema.form, from, column.conversion, column.isParsed])}`,
          new Misfits(column),
        );
      const kind = unique.includes(name) ? 'unique' : 'by';
      if ((kind === 'unique' || by.includes(name)) && !has(kind, column)) {
        const index = kind === 'unique' ? new UniqueIndex() : new RingIndex(rows.turnOf);
        this.byValue.set(name, index);
        this.#all.set(
          `${name} ${kind} ${from}`,
          index instanceof UniqueIndex ? new Uniques(column, index) : valuesOf(column, index),
        );
      }
      const isTimer = timer?.column === name;
      if (!isTimer && !ordersOf(plan).includes(name)) continue;
      const of = all.find((each) => each.name === (isTimer ? timer.of : keyName(plan))) as ChangedColumn;
      if (isOrdered(column, of)) continue;
      const index = new OrderedIndex();
      this.ordered.set(name, index);
      this.#all.set(`${name} ordered ${from} ${of.source}`, inOrderOf(column, of, index));
    }
    this.many = many && new ComingMany(many, rows.turnOf);
    const sources = columns.map((column) => [column.name, originOf(column), column.conversion]);
    if (this.many !== undefined) this.#all.set(`many ${JSON.stringify(sources)}`, this.many);
    this.#label = [...this.#all.keys()].join('\n');
  }

  /** Whether both build the same from the same rows. */
  isLike(other: ComingIndexes): boolean {
    return this.#label === other.#label && this.many?.functions === other.many?.functions;
  }

  get isEmpty(): boolean {
    return this.#all.size === 0;
  }

  /** In slices; the last one ends with everything built. */
  *build(): Generator<undefined, undefined> {
    if (this.isEmpty) return;
    while (this.#built < this.#rows.slots) {
      const end = Math.min(this.#built + ROWS_PER_SLICE, this.#rows.slots);
      for (let slot = this.#built; slot < end; slot++) {
        const row = this.#rows.at(slot);
        if (row !== undefined) for (const coming of this.#all.values()) coming.add(row, slot);
      }
      this.#built = end;
      yield undefined;
    }
  }

  add(slot: number, row: AnyRow): void {
    if (slot < this.#built) for (const coming of this.#all.values()) coming.add(row, slot);
  }

  remove(slot: number, row: AnyRow): void {
    if (slot < this.#built) for (const coming of this.#all.values()) coming.remove(row, slot);
  }

  /** All rows are added again next. */
  clear(): void {
    for (const coming of this.#all.values()) coming.clear();
  }

  /** Of what was built. */
  faults(): readonly string[] {
    return [...this.#all.values()].flatMap((coming) => coming.fault(this.#rows) ?? []);
  }
}

function valuesOf(column: ChangedColumn, index: ValueIndex): Coming {
  return {
    add: (row, slot) => index.add(valueOf(column, row) as Value, slot),
    remove: (row, slot) => index.remove(valueOf(column, row) as Value, slot),
    clear: () => index.clear(),
    fault: () => undefined,
  };
}

function inOrderOf(column: ChangedColumn, of: ChangedColumn, index: OrderedIndex): Coming {
  return {
    add: (row, slot) => index.add(valueOf(column, row) as Value, valueOf(of, row) as Value, slot),
    remove: (row) => index.remove(valueOf(column, row) as Value, valueOf(of, row) as Value),
    clear: () => index.clear(),
    fault: () => undefined,
  };
}

/** An index that may have each value once, over rows that still may have it several times. */
class Uniques implements Coming {
  readonly #column: ChangedColumn;
  readonly #index: UniqueIndex;
  /** By value: all its rows but the one that the index has. */
  readonly #others = new Map<Value, Set<number>>();

  constructor(column: ChangedColumn, index: UniqueIndex) {
    this.#column = column;
    this.#index = index;
  }

  add(row: AnyRow, slot: number): void {
    const value = valueOf(this.#column, row) as Value;
    if (value === null) return;
    if (this.#index.count(value) === 0) return this.#index.add(value, slot);
    const others = this.#others.get(value);
    if (others === undefined) this.#others.set(value, new Set([slot]));
    else others.add(slot);
  }

  remove(row: AnyRow, slot: number): void {
    const value = valueOf(this.#column, row) as Value;
    if (value === null) return;
    const others = this.#others.get(value);
    if (others === undefined) return this.#index.remove(value);
    if (!others.delete(slot)) {
      const [next = slot] = others;
      others.delete(next);
      this.#index.add(value, next);
    }
    if (others.size === 0) this.#others.delete(value);
  }

  clear(): void {
    this.#index.clear();
    this.#others.clear();
  }

  fault(): string | undefined {
    if (this.#others.size === 0) return undefined;
    const { path } = this.#column;
    const named = leastOf(this.#others.keys())
      .map((value) => JSON.stringify(value))
      .join(', ');
    const more = this.#others.size > NAMED_MAX ? ` and ${this.#others.size - NAMED_MAX} more` : '';
    return `${path} can't be unique, because several rows have the same: ${named}${more}. Change those rows first`;
  }
}

/** Rows whose value the column doesn't take any more. */
class Misfits implements Coming {
  readonly #column: ChangedColumn;
  readonly #slots = new Set<number>();

  constructor(column: ChangedColumn) {
    this.#column = column;
  }

  add(row: AnyRow, slot: number): void {
    if (!this.#fits(row)) this.#slots.add(slot);
  }

  remove(_row: AnyRow, slot: number): void {
    this.#slots.delete(slot);
  }

  clear(): void {
    this.#slots.clear();
  }

  fault({ at, turnOf }: RowSlots): string | undefined {
    const { path } = this.#column;
    let first: number | undefined;
    for (const slot of this.#slots) if (first === undefined || turnOf(slot) < turnOf(first)) first = slot;
    if (first === undefined) return undefined;
    const stored = valueOf(this.#column, at(first) ?? {});
    const value = shown((this.#column.schema as PackedSchema).misfitIn?.(stored) ?? stored);
    const rows = this.#slots.size === 1 ? '1 row has a value' : `${this.#slots.size} rows have values`;
    return `${rows} that ${path} doesn't take any more, such as ${value}. Let the column take them, or change those rows first`;
  }

  #fits(row: AnyRow): boolean {
    const { schema, isParsed, path } = this.#column;
    const value = valueOf(this.#column, row);
    if (value === null) return schema.form?.kind === 'optional';
    try {
      if (isParsed === true) schema.parse(value, path);
      return isReadBack(schema, value);
    } catch {
      // Whatever it throws: a value that can't be saved and read again doesn't fit.
      return false;
    }
  }
}

/** A schema that packs many values into one can name the value that doesn't fit. */
export interface PackedSchema {
  misfitIn?(packed: unknown): unknown;
}

/** The least few, numbers first: the same on every copy, whatever the order in which they came. */
function leastOf(values: Iterable<Value>): readonly Value[] {
  const least: Value[] = [];
  for (const value of values) {
    const place = least.findIndex((other) => isBefore(value, other));
    if (place < 0 && least.length >= NAMED_MAX) continue;
    least.splice(place < 0 ? least.length : place, 0, value);
    least.length = Math.min(least.length, NAMED_MAX);
  }
  return least;
}

function isBefore(value: Value, other: Value): boolean {
  if (typeof value !== typeof other) return typeof value === 'number';
  return (value as number) < (other as number);
}

const SHOWN_MAX = 64;

function shown(value: unknown): string {
  const text = JSON.stringify(value) ?? 'nothing';
  return text.length > SHOWN_MAX ? `${text.slice(0, SHOWN_MAX)}...` : text;
}
