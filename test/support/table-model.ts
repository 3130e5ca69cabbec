// A table as a plain list of rows: what the manual promises, without indexes, bytes or merging.
//
// `test/authoring/table-model.test.ts` plays the same operations on it and on real tables. The message of each
// error here is a pattern that the real one must match.
export type ModelRow = Readonly<Record<string, unknown>>;

export interface ModelColumn {
  readonly isKey?: boolean;
  /** The world numbers it. */
  readonly isAuto?: boolean;
  readonly adds?: 'counter' | 'set';
  /** The value where a rule leaves it out. */
  readonly initial?: unknown;
}

interface Bounds {
  readonly from?: unknown;
  readonly below?: unknown;
  readonly max?: number;
  readonly descending?: boolean;
}

export class TableModel {
  /** In the order of insertion. */
  #rows: ModelRow[] = [];
  #lastId = 0;
  readonly #columns: readonly (readonly [string, ModelColumn])[];
  readonly #keys: readonly string[];
  readonly #isMerged: boolean;

  constructor(columns: Readonly<Record<string, ModelColumn>>, isMerged: boolean) {
    this.#columns = Object.entries(columns);
    this.#keys = this.#columns.filter(([, { isKey }]) => isKey).map(([name]) => name);
    this.#isMerged = isMerged;
  }

  get count(): number {
    return this.#rows.length;
  }

  get(key: unknown): ModelRow | undefined {
    return this.#rows.find((row) => this.#compare(row, this.#keyRow(key)) === 0);
  }

  all(after?: unknown, max?: number): readonly ModelRow[] {
    const rows = this.#rows.toSorted((a, b) => this.#compare(a, b));
    return rows.filter((row) => after === undefined || this.#compare(row, this.#keyRow(after)) > 0).slice(0, max);
  }

  newest(max: number): readonly ModelRow[] {
    return this.#rows.slice(Math.max(0, this.count - max));
  }

  oldest(max: number): readonly ModelRow[] {
    return this.#rows.slice(0, max);
  }

  by(column: string, value: unknown): readonly ModelRow[] {
    return (this.#isMerged ? this.all() : this.#rows).filter((row) => row[column] === value);
  }

  countBy(column: string, value: unknown): number {
    return this.by(column, value).length;
  }

  range(column: string, { from, below, max, descending }: Bounds): readonly ModelRow[] {
    const rows = this.all()
      .filter((row) => row[column] !== null)
      .filter((row) => from === undefined || compared(row[column], from) >= 0)
      .filter((row) => below === undefined || compared(row[column], below) < 0)
      .sort((a, b) => compared(a[column], b[column]));
    return (descending === true ? rows.reverse() : rows).slice(0, max);
  }

  insert(given: ModelRow): ModelRow {
    const row = this.#whole(given);
    if (this.get(row) !== undefined) throw new Error('has a row');
    return this.#write(row);
  }

  put(given: ModelRow): ModelRow {
    this.#refuseNullKey(given);
    const former = this.#keys.every((name) => name in given) ? this.get(given) : undefined;
    const counters = this.#isMerged ? this.#columns.filter(([, { adds }]) => adds === 'counter') : [];
    const kept = counters.map(([name]) => [name, former?.[name] ?? 0] as const);
    if (kept.some(([name, count]) => (given[name] ?? count) !== count)) throw new Error('is a counter');
    return this.#write(this.#whole({ ...given, ...Object.fromEntries(kept) }));
  }

  update(key: unknown, changes: ModelRow): ModelRow {
    return this.#write({ ...this.#existing(key), ...stated(changes) });
  }

  add(key: unknown, more: ModelRow): ModelRow {
    const isNumbered = this.#columns.some(([, { isKey, isAuto }]) => isKey && isAuto);
    const row = { ...(isNumbered ? this.#existing(key) : (this.get(key) ?? this.#whole(this.#keyRow(key)))) };
    for (const [name, { adds }] of this.#columns) {
      const value = more[name];
      if (value === undefined) continue;
      if (adds === 'counter') row[name] = Number(row[name]) + Number(value);
      else row[name] = adds === 'set' ? [...new Set([...(row[name] as unknown[]), value])] : value;
    }
    return this.#write(row);
  }

  remove(key: unknown, members: ModelRow): ModelRow {
    const row = { ...this.#existing(key) };
    for (const [name, member] of Object.entries(members)) {
      row[name] = (row[name] as unknown[]).filter((each) => each !== member);
    }
    return this.#write(row);
  }

  delete(key: unknown): boolean {
    const row = this.get(key);
    this.#rows = this.#rows.filter((each) => each !== row);
    return row !== undefined;
  }

  #existing(key: unknown): ModelRow {
    const row = this.get(key);
    if (row === undefined) throw new Error(key === null ? "has no .*row|null can't be the key" : 'has no .*row');
    return row;
  }

  #whole(given: ModelRow): ModelRow {
    const begun = this.#columns.map(([name, { isAuto, initial }]) => [name, isAuto ? this.#lastId + 1 : initial]);
    return { ...Object.fromEntries(begun), ...stated(given) };
  }

  #refuseNullKey(row: ModelRow): void {
    if (this.#keys.length === 1 && row[this.#keys[0] ?? ''] === null) throw new Error("null can't be the key");
  }

  #write(row: ModelRow): ModelRow {
    this.#refuseNullKey(row);
    const former = this.get(row);
    this.#rows = former === undefined ? [...this.#rows, row] : this.#rows.map((each) => (each === former ? row : each));
    for (const [name, { isAuto }] of this.#columns)
      if (isAuto) this.#lastId = Math.max(this.#lastId, Number(row[name]));
    return row;
  }

  #keyRow(key: unknown): ModelRow {
    return typeof key === 'object' && key !== null ? (key as ModelRow) : { [this.#keys[0] ?? '']: key };
  }

  #compare(a: ModelRow, b: ModelRow): number {
    return this.#keys.map((name) => compared(a[name], b[name])).find((order) => order !== 0) ?? 0;
  }
}

function stated(values: ModelRow): ModelRow {
  return Object.fromEntries(Object.entries(values).filter(([, value]) => value !== undefined));
}

/** `null` comes last. */
function compared(a: unknown, b: unknown): number {
  if (a === b) return 0;
  if (a === null || b === null) return a === null ? 1 : -1;
  return (a as number) < (b as number) ? -1 : 1;
}
