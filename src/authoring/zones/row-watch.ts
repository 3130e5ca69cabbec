// Tells the guard of a zoned log which partitions a rule needs from one table.
//
// `rows.ts` calls it before each access, once `zoned-rules.ts` has attached it. It also passes each access to `table-reach.ts`.
// It reports keys and written values. A scan tells the guard nothing, and sees only the rows of its own log.
import type { LatLon } from '../../base/earth.ts';
import { reach } from '../../world/findings/rule-reach.ts';
import { compoundKey } from '../../world/tables/compound-key.ts';
import { keysOf } from '../../world/tables/plan.ts';
import type { AnyRow } from '../../world/tables/row-form.ts';
import { FOLLOWING_BYTES_MAX, ruleUse } from '../../world/tables/rule-use.ts';
import type { Value } from '../../world/tables/slots.ts';
import type { Table } from '../../world/tables/table.ts';
import { isPlaced, keyText } from '../../world/partitions/table-zoning.ts';
import type { ZoneGuard } from '../../world/partitions/zoning.ts';
import { ground } from './rule-ground.ts';
import type { ReachedTable, TableReach } from './table-reach.ts';
import type { AccessWatch } from '../core/rows.ts';

/** Holds the guard of the rule under way. */
export interface Guarded {
  guard: Pick<ZoneGuard, 'touches' | 'missed' | 'found' | 'looked'> | undefined;
  /** Unlike `guard`, it hears the same from every kind of rule. */
  waits?: Pick<ZoneGuard, 'reaches' | 'counts' | 'hasHolds' | 'isGathering' | 'hasMovingMap' | 'usesPlace'> | undefined;
  /** Makes the rule wait if this row lies on a map that moves in portions. */
  usesThing?(table: string, key: Value): void;
  /** Only a studio's test sets it. */
  readonly onScan: ((table: string, how: string) => void) | undefined;
}

export interface WatchedTable extends ReachedTable {
  /** The table of the rows that these rows belong to. */
  readonly anchors: Table<AnyRow> | undefined;
}

export class RowWatch implements AccessWatch {
  readonly #table: WatchedTable;
  readonly #keys: readonly string[];
  readonly #isKeyedByPartition: boolean;
  readonly #rule: Guarded;
  readonly #reach: TableReach | undefined;

  /** Without `reached`, the table has no findings. */
  constructor(table: WatchedTable, rule: Guarded, reached?: TableReach) {
    this.#reach = reached;
    this.#table = table;
    this.#keys = keysOf(table.plan);
    this.#isKeyedByPartition = !isPlaced(table.home) && this.#keys.includes(table.home.column);
    this.#rule = rule;
  }

  /** The rule asks for the row with this key, in the form that `get` takes. */
  finds(key: Value | AnyRow): void {
    const { kind, column } = this.#table.home;
    const isRow = typeof key === 'object' && key !== null;
    if (this.#isKeyedByPartition)
      return this.#needsPartition(isRow ? key[column] : this.#keys[0] === column ? key : undefined);
    if (kind === 'player') this.#rule.onScan?.(this.#table.name, 'by a key without its player');
    this.#needsRow(isRow ? this.#keyIn(key) : this.#keys.length === 1 ? key : undefined);
  }

  /** The rule is a timer or a turn of this row. */
  startsAt(row: AnyRow): void {
    this.#checked?.startsAt(row);
  }

  /** The rule writes these columns of a row. */
  writes(values: AnyRow): void {
    const { home, hasId } = this.#table;
    // Another log may have a row with this key already.
    if (isPlaced(home) && !hasId) return this.#needsRow(this.#keyIn(values), values);
    this.#needsPartition(values[home.column]);
    const key = hasId ? this.#keyIn(values) : undefined;
    if (key !== undefined) this.#checked?.writes(key);
  }

  wrote(row: AnyRow): void {
    const { home, stored } = this.#table;
    if (home.kind !== 'player' || this.#rule.waits === undefined) return;
    const groups = stored.groupedBy(this.#partitionOf);
    if (groups.bytesOf(this.#partitionOf(row)) > FOLLOWING_BYTES_MAX) ruleUse.overfullWrites += 1;
  }

  readonly #partitionOf = (row: AnyRow): Value => row[this.#table.home.column] as Value;

  /** The rule asks for the rows with this value in an index. For a compound index, it has the first columns' values. */
  searches(index: string, value: unknown): void {
    const partition = this.#partitionIn(index, value);
    if (partition === undefined) this.scans(`by "${index}"`);
    else this.#needsPartition(partition);
  }

  /** The rule counts the rows that it has scanned or searched. No list reports them. */
  counts(index: string = '', value?: unknown): void {
    const { waits } = this.#rule;
    if (waits?.hasHolds() === true && this.#partitionIn(index, value) === undefined) waits.counts(this.#table.name);
  }

  /** Returns `undefined` unless a search stays within one partition. */
  #partitionIn(index: string, value: unknown): unknown {
    const { column } = this.#table.home;
    if (typeof value !== 'object') return index === column ? value : undefined;
    return value !== null && this.#table.plan.compound?.has(index) === true ? (value as AnyRow)[column] : undefined;
  }

  /** The rule reads rows of any partition. `how` ends a sentence for the author. */
  scans(how: string): void {
    this.#rule.onScan?.(this.#table.name, how);
    this.#checked?.scans(how);
  }

  /** The rule asks for the rows around a place. */
  looksAround(place: LatLon, metres: number): void {
    if (this.#table.home.kind !== 'place') return this.scans('by place');
    this.#rule.guard?.looked(place);
    this.#rule.waits?.usesPlace?.(place);
    this.#checked?.looksAround(place, metres);
  }

  get #checked(): TableReach | undefined {
    return ground.isChecked ? this.#reach : undefined;
  }

  /** The rule gets these rows in a list. */
  lists(rows: readonly AnyRow[]): void {
    const { waits } = this.#rule;
    const { name, stored } = this.#table;
    if (waits?.hasHolds() === true) for (const row of rows) waits.reaches(name, stored.keyOf(row), 'list');
  }

  /** Returns whether the rule will be undone, and should run on without a player's row. */
  get isGathering(): boolean {
    return this.#table.home.kind === 'player' && this.#rule.waits?.isGathering() === true;
  }

  /** `value` is that of the column which decides the partition. */
  #needsPartition(value: unknown): void {
    const { home, anchors } = this.#table;
    if (value === undefined || value === null) return;
    if (home.kind === 'player') touch(this.#rule, value);
    if (home.kind !== 'row') return;
    this.#looksUp(home.of, anchors, value as Value);
    this.#checked?.anchors?.uses(value as Value);
  }

  #keyIn(values: AnyRow): Value | undefined {
    const keys = this.#keys;
    if (keys.length === 1) return values[keys[0] as string] as Value | undefined;
    return keys.some((name) => values[name] === undefined) ? undefined : compoundKey(values, keys);
  }

  #needsRow(key: Value | undefined, written?: AnyRow): void {
    if (key === undefined) return;
    const { name, stored, home } = this.#table;
    if (home.kind !== 'player') this.#looksUp(name, stored, key);
    this.#checked?.uses(key, written);
  }

  #looksUp(name: string, table: Table<AnyRow> | undefined, key: Value): void {
    this.#rule.waits?.reaches(name, key, 'key');
    if (this.#rule.waits !== undefined) this.#rule.usesThing?.(name, key);
    if (this.#rule.guard === undefined) return;
    if (table?.has(key) === true) this.#rule.guard.found();
    else this.#rule.guard.missed(name, keyText(key));
  }
}

/** Reports that a rule needs a player's rows. Arguments may hold any value, and no player has a number below 1. */
export function touch({ guard }: Guarded, player: unknown): void {
  if (!Number.isSafeInteger(player) || (player as number) < 1) return;
  guard?.touches(player as number);
  reach.touches(player as number);
}
