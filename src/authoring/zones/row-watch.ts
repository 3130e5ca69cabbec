// Tells the guard of a zoned log which partitions a rule needs from one table.
//
// `rows.ts` calls it before each access, but only in a log with zones: `zoned-rules.ts` attaches it there.
// It reports keys and written values. A scan tells the guard nothing, and sees only the rows of its own log.
import type { LatLon } from '../../base/earth.ts';
import { compoundKey } from '../../world/tables/compound-key.ts';
import { keysOf } from '../../world/tables/plan.ts';
import type { AnyRow } from '../../world/tables/row-form.ts';
import type { Value } from '../../world/tables/slots.ts';
import type { Table } from '../../world/tables/table.ts';
import { isPlaced, keyText, type ZonedTable } from '../../world/zones/table-zoning.ts';
import type { ZoneGuard } from '../../world/zones/zoning.ts';

/** Holds the guard of the rule under way. */
export interface Guarded {
  guard: Pick<ZoneGuard, 'touches' | 'missed' | 'found' | 'looked'> | undefined;
  /** Unlike `guard`, it hears the same from every kind of rule. */
  waits?: Pick<ZoneGuard, 'reaches' | 'hasHolds' | 'isGathering'> | undefined;
  /** Only a studio's test sets it. */
  readonly onScan: ((table: string, how: string) => void) | undefined;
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
    if (!isPlaced(this.#table.home) && this.#keys.includes(column)) this.#needsPartition(values[column]);
    else if (kind === 'player') this.scans('by a key without its player');
    else this.#needsRow(values);
  }

  /** The rule writes these columns of a row. */
  writes(values: AnyRow): void {
    const { home, hasId } = this.#table;
    // Another log may have a row with this key already.
    if (isPlaced(home) && !hasId) this.#needsRow(values);
    else this.#needsPartition(values[home.column]);
  }

  /** The rule asks for the rows with this value in an index. For a compound index, it has the first columns' values. */
  searches(index: string, value: unknown): void {
    const { column } = this.#table.home;
    const wanted = typeof value === 'object' && value !== null ? (value as AnyRow)[column] : undefined;
    if (index === column && typeof value !== 'object' && value !== undefined) this.#needsPartition(value);
    else if (wanted !== undefined && this.#table.plan.compound?.has(index) === true) this.#needsPartition(wanted);
    else this.scans(`by "${index}"`);
  }

  /** The rule reads rows of any partition. `how` ends a sentence for the author. */
  scans(how: string): void {
    this.#rule.onScan?.(this.#table.name, how);
  }

  /** The rule asks for the rows around a place. */
  looksAround(place: LatLon): void {
    if (this.#table.home.kind === 'place') this.#rule.guard?.looked(place);
    else this.scans('by place');
  }

  /** The rule gets these rows in a list. */
  lists(rows: readonly AnyRow[]): void {
    const { waits } = this.#rule;
    const { name, stored } = this.#table;
    if (waits?.hasHolds() === true) for (const row of rows) waits.reaches(name, stored.keyOf(row), 'list');
  }

  /** Whether the rule will be undone, and should run on without a player's row. */
  get isGathering(): boolean {
    return this.#table.home.kind === 'player' && this.#rule.waits?.isGathering() === true;
  }

  /** `value` is that of the column which decides the partition. */
  #needsPartition(value: unknown): void {
    const { home, anchors } = this.#table;
    if (value === undefined || value === null) return;
    if (home.kind === 'player') touch(this.#rule, value);
    else if (home.kind === 'row') this.#looksUp(home.of, anchors, value as Value);
  }

  #needsRow(values: AnyRow): void {
    const keys = this.#keys;
    if (keys.some((name) => values[name] === undefined)) return;
    const key = keys.length === 1 ? (values[keys[0] as string] as Value) : compoundKey(values, keys);
    this.#looksUp(this.#table.name, this.#table.stored, key);
  }

  #looksUp(name: string, table: Table<AnyRow> | undefined, key: Value): void {
    this.#rule.waits?.reaches(name, key, 'key');
    if (table?.has(key) === true) this.#rule.guard?.found();
    else this.#rule.guard?.missed(name, keyText(key));
  }
}

/** Reports that a rule needs a player's rows. Arguments may hold any value, and no player has a number below 1. */
export function touch({ guard }: Guarded, player: unknown): void {
  if (Number.isSafeInteger(player) && (player as number) > 0) guard?.touches(player as number);
}
