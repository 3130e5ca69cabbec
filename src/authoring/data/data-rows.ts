// Designers' data as rules have it: frozen rows, found by key and by index.
//
// `data-table.ts` describes it to the compiler. The rows are part of the code, so no log or snapshot has them.
import { InvalidInputError } from '../../base/errors.ts';
import type { Columns } from '../../wire/columns.ts';
import { soughtIn } from '../../wire/decimals.ts';
import { RowKey } from '../../world/tables/compound-key.ts';
import { type DataRow, namesWith } from './checked-rows.ts';
import type { Atlas } from '../../world/terrain/atlas.ts';
import type { OverridableSheet } from './overridable-sheet.ts';
import { type DataOrigin, type Reference, referencesInColumn, referencesOnMaps, refuseBroken } from './references.ts';

const NONE: readonly DataRow[] = Object.freeze([]);

export class DataRows {
  readonly columns: Columns;
  readonly count: number;
  readonly #rows: readonly DataRow[];
  readonly #origin: DataOrigin;
  readonly #keys: readonly string[];
  readonly #key: RowKey;
  readonly #byKey: ReadonlyMap<unknown, DataRow>;
  readonly #indexes = new Map<string, ReadonlyMap<unknown, readonly DataRow[]>>();
  readonly #sheet: OverridableSheet | undefined;

  /** Returns the sheet of a table with the option `overridable`, or `undefined` for any other value. */
  static sheetOf(table: unknown): OverridableSheet | undefined {
    return table instanceof DataRows ? table.#sheet : undefined;
  }

  constructor(rows: readonly DataRow[], columns: Columns, origin: DataOrigin, sheet?: OverridableSheet) {
    this.#sheet = sheet;
    this.#origin = origin;
    this.columns = columns;
    this.count = rows.length;
    this.#rows = rows;
    this.#keys = namesWith(columns, 'key');
    this.#key = new RowKey(this.#keys);
    const indexed = namesWith(columns, 'index');
    const nested = [...this.#keys, ...indexed].find((name) => rows.some((row) => row[name] instanceof Object));
    if (nested !== undefined) {
      throw new InvalidInputError(`"${nested}" has lists or objects, so it can't be a key or an index of a dataTable`);
    }
    this.#byKey = new Map(rows.map((row) => [this.#key.of(row), row]));
    for (const name of indexed) {
      const groups = Map.groupBy(rows, (row) => row[name]);
      for (const group of groups.values()) Object.freeze(group);
      this.#indexes.set(name, groups);
    }
    Object.freeze(this);
  }

  get(key: unknown): DataRow | undefined {
    if (this.#keys.length === 1) return this.#byKey.get(key);
    if (this.#keys.length === 0) throw new InvalidInputError('this dataTable has no key: write .key behind a column');
    if (typeof key === 'object' && key !== null) return this.#byKey.get(this.#key.of(key as DataRow));
    throw new InvalidInputError(`this dataTable has several key columns: write get({ ${this.#keys.join(', ')} })`);
  }

  all(): readonly DataRow[] {
    return this.#rows;
  }

  by(column: string, value: unknown): readonly DataRow[] {
    this.#sheet?.refuseInRule(column);
    const index = this.#indexes.get(column);
    if (index === undefined) throw new InvalidInputError(`"${column}" has no index: write .index behind the column`);
    return index.get(soughtIn(this.columns[column]?.['~column'].kept.form, value)) ?? NONE;
  }

  refersTo(target: unknown, column: string, options?: { readonly except?: readonly unknown[] }): this {
    const { except = [], ...unknown } = options ?? {};
    if (!(target instanceof DataRows) || !Array.isArray(except) || Object.keys(unknown).length > 0) {
      throw new InvalidInputError(
        "refersTo takes a dataTable and a column: write refersTo(ITEMS, 'kind'), perhaps with { except: ['gold'] }",
      );
    }
    const table = { rows: this.#rows, columns: this.columns, origin: this.#origin };
    target.#mustHave(referencesInColumn(column, table), except);
    this.#sheet?.refers(column, new Set([...target.#byKey.keys(), ...except]), target.#origin.name);
    return this;
  }

  describes(maps: { readonly '~atlas'?: Atlas } | undefined, type: unknown): this {
    if (maps?.['~atlas'] === undefined || typeof type !== 'string')
      throw new InvalidInputError(
        "describes takes the result of tilemaps() and a type: write describes(maps, 'monster')",
      );
    // An object's name is a text, even if the key is a number.
    this.#mustHave(referencesOnMaps(maps['~atlas'], type), Array.from(this.#byKey.keys(), String));
    return this;
  }

  #mustHave(references: readonly Reference[], further: readonly unknown[]): void {
    if (this.#keys.length !== 1)
      throw new InvalidInputError(`nothing can refer to ${this.#origin.name}: write .key behind exactly one column`);
    refuseBroken(references, new Set([...this.#byKey.keys(), ...further]), this.#origin);
  }

  [Symbol.iterator](): Iterator<DataRow> {
    return this.#rows[Symbol.iterator]();
  }
}
