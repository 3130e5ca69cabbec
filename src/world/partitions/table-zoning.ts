// Takes the rows of a partition out of a feature's tables, and puts them into those of another log.
//
// `authoring/zones` builds the `Zoning` of features with it, and so do the engine's regional features. It changes tables
// directly, so no rule runs and no counter of `t.id` moves.
// Invariant: every copy takes the same rows in the same order. A row with a place precedes the rows that belong to it.
import type { LatLon } from '../../base/earth.ts';
import { isInside, TILE_SHIFT_MIN, tileAt, type ZoneTile } from '../../base/zone-tiles.ts';
import { hasDecimals, storedDecimals } from '../../wire/decimals.ts';
import { type Form, formOf } from '../../wire/schema.ts';
import { hiddenIn, type Hiding } from '../tables/hidden-values.ts';
import { type Fields, type InnerFields, keyName, type Plan } from '../tables/plan.ts';
import type { AnyRow } from '../tables/row-form.ts';
import type { GroupOf, RowGroups } from '../tables/row-groups.ts';
import type { Value } from '../tables/slots.ts';
import type { Table } from '../tables/table.ts';
import type { UndoLog } from '../tables/undo-log.ts';
import type { MovingTimers } from './moving-timers.ts';
import {
  type CarriedValues,
  converted,
  decodeCarried,
  encodeCarried,
  fieldsOf,
  hasSameFields,
  renamesIn,
  withCarriedHidden,
} from './carried-values.ts';
import type { CarriedRow, Partition, Portion, Zoning } from './zoning.ts';

/** A seal counts the bytes only of things with more rows, because it must not encode a whole map. */
const UNWEIGHED_ROWS_MAX = 1_000;

/**
 * Says which column decides a row's partition. With `row`, the column has the key of a row in the table `of`. With
 * `object`, it has the ID of an object of a map.
 */
export type Home =
  | { readonly kind: 'place' | 'player' | 'object'; readonly column: string }
  | { readonly kind: 'row'; readonly column: string; readonly of: string };

export interface ZonedTable {
  /** The name under which its rows travel, such as `wilds.beasts`. */
  readonly name: string;
  readonly plan: Plan<Fields>;
  readonly home: Home;
  /** Selects the rows that move with their partition. Without it, all do. */
  readonly travels?: (row: AnyRow) => boolean;
}

export interface ZonedState {
  readonly undoLog: UndoLog;
  readonly tables: readonly Table[];
  /** Has further tables, which the state saves only while they have rows. */
  readonly whole?: { readonly tables: readonly Table[] };
  readonly timers?: MovingTimers | undefined;
  /** Returns what the last change of rules has hidden of a table. */
  readonly hidingOf?: ((table: string) => Hiding | undefined) | undefined;
  /** Returns a place on the map that has this object, or `undefined` if that map is gone. */
  readonly placeOfObject?: ((id: number) => LatLon | undefined) | undefined;
}

interface KnownTable extends ZonedTable {
  readonly fields: InnerFields;
  readonly names: Pick<CarriedValues, 'renames' | 'was'>;
  readonly groupOf: GroupOf;
  /** An insert would round the values of these columns. */
  readonly decimals: readonly (readonly [name: string, form: Form])[];
}

type Anchor = Required<CarriedRow>['anchor'];

/** No tile of the smallest size is this far from 0. */
const TILES_PER_SIDE: number = 2 ** 18;

/** Returns a key as pointers and carried rows have it. */
export function keyText(key: Value): string {
  return JSON.stringify(key);
}

/** Describes a table of the engine whose rows belong to the player in the column `player`. */
export function playerTable(name: string, plan: object): ZonedTable {
  return { name, plan: plan as Plan<Fields>, home: { kind: 'player', column: 'player' } };
}

export class TableZoning<State extends ZonedState> implements Zoning<State> {
  readonly faults: readonly string[];
  readonly #tables: readonly KnownTable[];

  constructor(tables: readonly ZonedTable[], faults: readonly string[] = []) {
    this.faults = faults;
    this.#tables = tables.map((table) => {
      const { plan, home } = table;
      const fields = fieldsOf(plan);
      const groupOf: GroupOf =
        home.kind === 'place'
          ? (row) => numberOf(tileAt(row[home.column] as LatLon, TILE_SHIFT_MIN))
          : (row) => row[home.column] as Value;
      const forms = Object.entries(plan.columns).map(([name, schema]) => [name, formOf(schema)] as const);
      const decimals = forms.filter(([, form]) => hasDecimals(form));
      return { ...table, fields, groupOf, decimals, names: { renames: renamesIn(fields), was: plan.wasNamed } };
    });
  }

  get homes(): ReadonlyMap<string, string> {
    return new Map(this.#tables.map(({ name, home }) => [name, JSON.stringify(home)]));
  }

  take(state: State, partition: Partition): readonly CarriedRow[] {
    let room = partition.kind === 'player' ? (partition.max ?? Infinity) : Infinity;
    const portion = partition.kind === 'tile' ? partition.room : undefined;
    return this.#tables.flatMap((table) => {
      if (isFull(portion)) return [];
      const rows = this.#rowsIn(state, table, partition)
        .filter((row) => table.travels?.(row) !== false)
        .slice(0, room);
      room -= rows.length;
      if (isPlaced(table.home)) return this.#takeThings(state, table, rows, portion);
      return rows.map((row) => takeRow(state, table, row));
    });
  }

  hasLargeThing(state: State, tile: ZoneTile, max: Portion): boolean {
    return this.#tables.some((table) => {
      const others = this.#belongingTo(table);
      if (others.reduce((sum, other) => sum + storedIn(state, other).size, 0) <= UNWEIGHED_ROWS_MAX) return false;
      return this.#rowsIn(state, table, { kind: 'tile', tile }).some((row) => {
        const key = storedIn(state, table).keyOf(row);
        const rows = others.flatMap((other) => rowsWith(storedIn(state, other), other, key));
        if (rows.length <= UNWEIGHED_ROWS_MAX) return false;
        const bytesOf = (each: AnyRow): number =>
          encodeCarried({ row: each, timers: undefined, ...table.names }).length;
        return rows.length > max.rows || rows.reduce((sum, each) => sum + bytesOf(each), 0) > max.bytes;
      });
    });
  }

  put(state: State, { table: name, key, bytes }: CarriedRow): string | undefined {
    const values = decodeCarried(bytes);
    const table = values && this.#tableFor(name, values.was);
    if (values === undefined || table === undefined) return `the row ${key} of ${name} fits no table of this code`;
    const { row: shown, timers } = converted(values, table.fields);
    const { row, hidden } = withCarriedHidden(values, shown, table.plan, state.hidingOf?.(table.plan.name));
    const stored = storedIn(state, table);
    let inserted: AnyRow;
    try {
      for (const [column, form] of table.decimals) storedDecimals(form, row[column], `${table.name}.${column}`);
      inserted = stored.insert(row);
    } catch (cause) {
      // A table checks a row before it changes. A studio's `foundBy` may throw anything meanwhile.
      if (state.undoLog.isTorn) throw cause;
      return `the row ${key} of ${name} doesn't fit: ${cause instanceof Error ? cause.message : String(cause)}`;
    }
    if (hidden.length > 0) stored.setHidden(stored.keyOf(inserted), hidden);
    state.timers?.arrive(stored, inserted, timers);
    return undefined;
  }

  understands({ table: name, bytes }: CarriedRow): boolean {
    const table = this.#tables.find((each) => each.name === name);
    return table !== undefined && hasSameFields(decodeCarried(bytes)?.row, table.fields);
  }

  placed(state: State): ReturnType<Zoning['placed']> {
    return state.undoLog.changed().flatMap(({ table: name, key, row }) => {
      const table = this.#tables.find(({ plan }) => plan.name === name);
      const place = row === undefined || table === undefined ? undefined : placeOf(state, table.home, row as AnyRow);
      if (table === undefined || place === undefined) return [];
      const { lat, lon } = place;
      return [{ table: table.name, key: keyText(key), place: { lat, lon } }];
    });
  }

  removed(state: State): readonly Anchor[] {
    return state.undoLog.changed().flatMap(({ table: name, key, row }) => {
      const table = row === undefined ? this.#tables.find(({ plan }) => plan.name === name) : undefined;
      return table === undefined || table.home.kind === 'player' ? [] : [{ table: table.name, key: keyText(key) }];
    });
  }

  isEmpty(state: State): boolean {
    return this.#tables.every((table) => storedIn(state, table).size === 0);
  }

  hasRows(state: State, name: string): boolean {
    return this.#tables.some((table) => table.name === name && storedIn(state, table).size > 0);
  }

  #rowsIn(state: State, table: KnownTable, partition: Partition): readonly AnyRow[] {
    const { home, name } = table;
    const stored = storedIn(state, table);
    if (stored.size === 0) return [];
    switch (partition.kind) {
      case 'player':
        return home.kind === 'player' ? rowsWith(stored, table, partition.player) : [];
      case 'tile':
        if (home.kind === 'object')
          return [...stored].filter((row) => liesIn(placeOf(state, home, row), partition.tile));
        return home.kind === 'place' ? rowsInTile(stored.groupedBy(table.groupOf), partition.tile) : [];
      case 'row': {
        const row =
          home.kind !== 'player' && name === partition.table && stored.get(JSON.parse(partition.key) as Value);
        return row ? [row] : [];
      }
      case 'orphans': {
        if (home.kind === 'object') return [...stored].filter((row) => placeOf(state, home, row) === undefined);
        const anchors = home.kind === 'row' ? this.#tables.find((each) => each.name === home.of) : undefined;
        if (anchors === undefined) return [];
        return [...stored].filter((row) => !storedIn(state, anchors).has(row[home.column] as Value));
      }
    }
  }

  #belongingTo({ name }: KnownTable): readonly KnownTable[] {
    return this.#tables.filter(({ home }) => home.kind === 'row' && home.of === name);
  }

  #takeThings(state: State, table: KnownTable, rows: readonly AnyRow[], room?: Portion): readonly CarriedRow[] {
    const taken: CarriedRow[] = [];
    for (const row of rows) {
      if (isFull(room)) break;
      for (const carried of this.#takeWithOthers(state, table, row)) {
        taken.push(carried);
        if (room === undefined) continue;
        room.rows -= 1;
        room.bytes -= carried.bytes.length;
      }
    }
    return taken;
  }

  #takeWithOthers(state: State, table: KnownTable, row: AnyRow): readonly CarriedRow[] {
    const key = storedIn(state, table).keyOf(row);
    const anchor = { table: table.name, key: keyText(key) };
    const others = this.#belongingTo(table).flatMap((other) =>
      rowsWith(storedIn(state, other), other, key).map((each) => [other, each] as const),
    );
    return [[table, row] as const, ...others].map(([of, each]) => takeRow(state, of, each, anchor));
  }

  /** Either log may have the code in which the table, or its feature, was renamed. */
  #tableFor(name: string, was: string | undefined): KnownTable | undefined {
    const named = (wanted: string | undefined): KnownTable | undefined =>
      this.#tables.find((each) => each.name === wanted);
    return named(name) ?? this.#tables.find(({ plan }) => plan.wasNamed === name) ?? named(was);
  }
}

export function isFull(room: Portion | undefined): boolean {
  return room !== undefined && (room.rows <= 0 || room.bytes <= 0);
}

/** Whether the rows live in a tile by themselves. */
export function isPlaced({ kind }: Home): boolean {
  return kind === 'place' || kind === 'object';
}

function placeOf(state: ZonedState, { kind, column }: Home, row: AnyRow): LatLon | undefined {
  if (kind === 'object') return state.placeOfObject?.(row[column] as number);
  return kind === 'place' ? (row[column] as LatLon) : undefined;
}

function liesIn(place: LatLon | undefined, tile: ZoneTile): boolean {
  return place !== undefined && isInside(tileAt(place, tile.shift), tile);
}

function takeRow(state: ZonedState, table: KnownTable, row: AnyRow, anchor?: Anchor): CarriedRow {
  const stored = storedIn(state, table);
  const key = stored.keyOf(row);
  const hidden = hiddenIn(row).length === 0 ? undefined : hiddenIn(row);
  const bytes = encodeCarried({ row, timers: state.timers?.leave(stored, row), ...table.names, hidden });
  stored.delete(key);
  return { table: table.name, key: keyText(key), ...(anchor === undefined ? {} : { anchor }), bytes };
}

function storedIn(state: ZonedState, { plan }: ZonedTable): Table<AnyRow> {
  return (state.whole ?? state).tables.find(({ name }) => name === plan.name) as unknown as Table<AnyRow>;
}

/** Returns the rows with this value in the column that decides their partition. */
function rowsWith(stored: Table<AnyRow>, { plan, home, groupOf }: KnownTable, value: Value): readonly AnyRow[] {
  if (keyName(plan) === home.column) return [stored.get(value) ?? []].flat();
  if (plan.by?.includes(home.column) === true) return stored.by(home.column, value);
  return stored.groupedBy(groupOf).rowsOf([value]);
}

/** Visits the tile's smallest tiles, or all that have rows, whichever are fewer. */
function rowsInTile(groups: RowGroups, tile: ZoneTile): readonly AnyRow[] {
  const side = 2 ** (tile.shift - TILE_SHIFT_MIN);
  if (side * side > groups.size)
    return groups.rowsOf([...groups.names()].filter((number) => isInside(tileOf(number as number), tile)));
  const numberAt = (at: number): number =>
    numberOf({ x: tile.x * side + (at % side), y: tile.y * side + Math.floor(at / side) });
  return groups.rowsOf(Array.from({ length: side * side }, (_, at) => numberAt(at)));
}

function numberOf({ x, y }: Pick<ZoneTile, 'x' | 'y'>): number {
  return (x + TILES_PER_SIDE) * 2 * TILES_PER_SIDE + y + TILES_PER_SIDE;
}

function tileOf(number: number): ZoneTile {
  const [x, y] = [Math.floor(number / (2 * TILES_PER_SIDE)), number % (2 * TILES_PER_SIDE)];
  return { shift: TILE_SHIFT_MIN, x: x - TILES_PER_SIDE, y: y - TILES_PER_SIDE };
}
