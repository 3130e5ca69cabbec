// Finds the accesses to one zoned table that an edge between zones could break.
//
// `row-watch.ts` calls it while a checked rule runs. In a divided log, it also notes each result that the log can't know.
import type { LatLon } from '../../base/earth.ts';
import type { FindingKind } from '../../world/findings/findings.ts';
import { reach } from '../../world/findings/rule-reach.ts';
import { plotAt } from '../../world/terrain/plot-grid.ts';
import type { AnyRow } from '../../world/tables/row-form.ts';
import type { Value } from '../../world/tables/slots.ts';
import type { Table } from '../../world/tables/table.ts';
import { keyText, type ZonedState, type ZonedTable } from '../../world/partitions/table-zoning.ts';
import { hasAllRows, hasRowsAround, isGone } from '../../world/zones/zone-knowledge.ts';
import { NEAR_METRES_MAX } from '../core/near-rows.ts';
import { ground, NO_MAP } from './rule-ground.ts';

/** `placeOfObject` is set only in a world with maps. */
export interface ReachedTable extends ZonedTable, Pick<ZonedState, 'placeOfObject'> {
  readonly stored: Table<AnyRow>;
  /** Says whether the world numbers its rows. */
  readonly hasId: boolean;
}

export class TableReach {
  /** It checks the table of the rows that these rows belong to. */
  anchors: TableReach | undefined;
  readonly #table: ReachedTable;
  readonly #aRow: string;
  readonly #byOwnKey: string;
  readonly #byNear: string;
  #run = -1;
  /** Most rules use one row of a table, so only further keys need a set. */
  #firstKey: Value | undefined;
  #moreKeys: Set<Value> | undefined;

  constructor(table: ReachedTable) {
    this.#table = table;
    this.#aRow = `a row of ${table.name}`;
    this.#byOwnKey = `uses ${table.name} by a key that is neither a t.id nor an object of the row's map`;
    this.#byNear = `calls ${table.name}.near()`;
  }

  /** The rule is a timer or a turn of this row, so it runs in the row's log. */
  startsAt(row: AnyRow): void {
    const { home, stored } = this.#table;
    if (home.kind === 'player') {
      ground.startAtPlayer(row[home.column] as number);
      return reach.touches(row[home.column] as number);
    }
    ground.startAtThing();
    if (this.anchors === undefined) this.#holds(stored.keyOf(row), row);
    else this.anchors.#holds(row[home.column] as Value);
  }

  /** The rule asks for the row with this key. `written` has the row's values if the rule writes it. */
  uses(key: Value, written?: AnyRow): void {
    const { home, stored, hasId, placeOfObject } = this.#table;
    // Only a write shows whether a row stands on the map that its key names.
    if (!this.#isNew(key) && (written === undefined || placeOfObject === undefined)) return;
    const row = stored.get(key);
    if (home.kind === 'player') {
      if (row === undefined || !reach.hasTouched(row[home.column]))
        this.#findsHereOnly('scan', `reads ${this.#table.name} by a key without its player`, row);
    } else if (!hasId) this.#usesOwnKey(key, row, written);
    else if (row === undefined) this.#misses(key);
    else if (this.anchors === undefined) ground.uses(this.#aRow, this.#plotOf(row));
    else this.anchors.uses(row[home.column] as Value);
  }

  /** The rule writes a row with this `t.id`. A new row stays in this log until the entry ends. */
  writes(key: Value): void {
    if (!this.#table.stored.has(key)) this.#isNew(key);
  }

  scans(how: string): void {
    this.#findsHereOnly('scan', `reads ${this.#table.name} ${how}`, undefined);
  }

  looksAround(place: LatLon, metres: number): void {
    if (this.#table.placeOfObject !== undefined) return ground.usesMap(this.#aRow, place);
    // `near` itself throws for such a radius.
    if (!(metres >= 0 && metres <= NEAR_METRES_MAX)) return;
    reach.finds('near', this.#byNear);
    if (ground.zone !== undefined && !hasRowsAround(ground.zone, place, metres)) reach.lacks('near', this.#byNear);
  }

  #holds(key: Value, row: AnyRow | undefined = this.#table.stored.get(key)): void {
    this.#isNew(key);
    ground.uses(this.#aRow, row === undefined ? NO_MAP : this.#plotOf(row));
  }

  #misses(key: Value): void {
    const { name } = this.#table;
    ground.uses(`a missing row of ${name}`, NO_MAP);
    if (ground.zone === undefined || isGone(ground.zone, name, keyText(key))) return;
    ground.guard?.insists?.();
    ground.lacks(this.#aRow, false);
  }

  #usesOwnKey(key: Value, row: AnyRow | undefined, written: AnyRow | undefined): void {
    const { home, placeOfObject } = this.#table;
    if (placeOfObject === undefined || typeof key !== 'number')
      return this.#findsHereOnly('own-key', this.#byOwnKey, row);
    const onMap = placeOfObject(key);
    const place = home.kind === 'place' ? ((written?.[home.column] ?? row?.[home.column]) as LatLon) : undefined;
    if (place !== undefined && (onMap === undefined || plotAt(onMap) !== plotAt(place)))
      this.#findsHereOnly('own-key', this.#byOwnKey, row);
    else if (onMap !== undefined) ground.usesMap(this.#aRow, onMap);
  }

  /** Nothing leads this access to another log. Its result is true only if it has found its row here. */
  #findsHereOnly(kind: FindingKind, access: string, found: AnyRow | undefined): void {
    reach.finds(kind, access);
    if (found === undefined && ground.zone !== undefined && !hasAllRows(ground.zone)) reach.lacks(kind, access);
  }

  #plotOf(row: AnyRow): number {
    const { home, placeOfObject } = this.#table;
    if (placeOfObject === undefined) return NO_MAP;
    const place = home.kind === 'object' ? placeOfObject(row[home.column] as number) : (row[home.column] as LatLon);
    return place === undefined ? NO_MAP : plotAt(place);
  }

  /** Returns whether the running rule uses this key for the first time. */
  #isNew(key: Value): boolean {
    if (this.#run !== ground.run) {
      this.#run = ground.run;
      this.#firstKey = key;
      this.#moreKeys = undefined;
      return true;
    }
    if (key === this.#firstKey || this.#moreKeys?.has(key) === true) return false;
    (this.#moreKeys ??= new Set()).add(key);
    return true;
  }
}
