// Tells the guard of a zoned log which slots a rule needs from one table.
//
// `rows.ts` calls it before each access, but only in a log with zones: `zoned-rules.ts` attaches it there.
// It reports keys and written values. Scans report nothing, and see only the rows of their own log.
import { compoundKey } from '../../world/tables/compound-key.ts';
import { keysOf } from '../../world/tables/plan.ts';
import type { AnyRow } from '../../world/tables/row-form.ts';
import type { Value } from '../../world/tables/slots.ts';
import type { Table } from '../../world/tables/table.ts';
import { keyText, type ZonedTable } from '../../world/zones/table-zoning.ts';
import type { ZoneGuard } from '../../world/zones/zoning.ts';

/** Holds the guard of the rule under way. */
export interface Guarded {
  guard: Pick<ZoneGuard, 'touches' | 'missed'> | undefined;
}

export interface WatchedTable extends ZonedTable {
  readonly stored: Table<AnyRow>;
  /** The table of the rows that these rows belong to. */
  readonly anchors: Table<AnyRow> | undefined;
  /** Whether the world numbers its rows. */
  readonly hasId: boolean;
}

export class RowWatch {
  readonly #table: WatchedTable;
  readonly #keys: readonly string[];
  readonly #rule: Guarded;

  constructor(table: WatchedTable, rule: Guarded) {
    this.#table = table;
    this.#keys = keysOf(table.plan);
    this.#rule = rule;
  }

  /** The rule asks for the row with this key, in the form that `get` takes. */
  finds(key: Value | AnyRow): void {
    const values = typeof key === 'object' && key !== null ? key : { [this.#keys[0] as string]: key };
    const { kind, column } = this.#table.home;
    if (kind !== 'place' && this.#keys.includes(column)) this.searches(column, values[column]);
    else if (kind !== 'player') this.#needsRow(values);
  }

  /** The rule writes these columns of a row. */
  writes(values: AnyRow): void {
    const { home, hasId } = this.#table;
    // Another log may have a row with this key already.
    if (home.kind === 'place' && !hasId) this.#needsRow(values);
    else this.searches(home.column, values[home.column]);
  }

  /** The rule asks for the rows with this value in a column. */
  searches(column: string | undefined, value: unknown): void {
    const { home, anchors } = this.#table;
    if (column !== home.column || value === undefined || value === null) return;
    if (home.kind === 'row' && anchors?.has(value as Value) === false)
      this.#rule.guard?.missed(home.of, keyText(value as Value));
    // Arguments may hold any number, and nobody has one below 1.
    if (home.kind === 'player' && Number.isSafeInteger(value) && (value as number) > 0)
      this.#rule.guard?.touches(value as number);
  }

  /** The rule reads a part of an index. `where` has the values of a compound index's first columns. */
  ranges(where: unknown): void {
    const { column } = this.#table.home;
    if (typeof where === 'object' && where !== null) this.searches(column, (where as AnyRow)[column]);
  }

  #needsRow(values: AnyRow): void {
    const keys = this.#keys;
    if (keys.some((name) => values[name] === undefined)) return;
    const key = keys.length === 1 ? (values[keys[0] as string] as Value) : compoundKey(values, keys);
    if (!this.#table.stored.has(key)) this.#rule.guard?.missed(this.#table.name, keyText(key));
  }
}
