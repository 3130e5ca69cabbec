// Finds out what one rule has written, by the undo logs of its feature and of the features that it lists.
//
// A command that needs no outcome costs only one mark for each of those logs.
import { hiddenIn } from '../../world/tables/hidden-values.ts';
import { bagNumber, isBag } from '../../wire/economy/bags.ts';
import type { Spot } from '../../wire/spot.ts';
import { isSameValue } from '../../wire/staff/row-search.ts';
import { keysOf } from '../../world/tables/plan.ts';
import type { Table } from '../../world/tables/table.ts';
import type { WrittenRow } from '../../world/tables/undo-log.ts';
import type { Call } from '../core/entry.ts';
import { DueRows } from '../core/due-rows.ts';
import type { FeatureState } from '../core/feature-state.ts';
import { type Row, WrittenRows } from '../core/rows.ts';
import { type TileWrite, tileWrites } from '../layers/tile-writes.ts';
import type { WithPlots } from '../maps/world-maps.ts';
import { zonedRulesOf } from '../zones/zoned-rules.ts';
import { type Change, type RowChange, subjectOf, type TileChange, type Use, useOfBag, useOfUnique } from './changes.ts';
import { authorsOf } from './erased-changes.ts';

/** A change, with the uses that later commands must respect. */
export interface Write {
  readonly change: Change;
  readonly uses: readonly Use[];
}

interface OwnTable {
  readonly state: FeatureState & WithPlots;
  readonly stored: Table<Row>;
  readonly rows: WrittenRows;
}

export class RuleWrites {
  readonly #states: readonly FeatureState[];
  readonly #marks: readonly number[];
  readonly #tiles: TileWrite[] = [];

  /** Call it before the rule. */
  constructor(state: FeatureState) {
    this.#states = state.writable;
    this.#marks = this.#states.map(({ undoLog }) => undoLog.mark());
  }

  during<Result>(rule: () => Result): Result {
    const outer = tileWrites.list;
    tileWrites.list = this.#tiles;
    try {
      return rule();
    } finally {
      tileWrites.list = outer;
      if (outer !== undefined) for (const tile of this.#tiles) outer.push(tile);
    }
  }

  /** Call it when the log has undone the rule. */
  forget(): void {
    this.#tiles.length = 0;
  }

  /** Counts the rule's steps in the undo logs that a refusal takes back. */
  get count(): number {
    return this.#states.reduce((sum, { undoLog }, at) => sum + undoLog.sizeSince(this.#marks[at] ?? 0), 0);
  }

  /** Lists each written row and tile once, also if it ends as it began. */
  all(): readonly Write[] {
    const rows = this.#states.flatMap((state, at) =>
      state.undoLog.writtenSince(this.#marks[at] ?? 0).flatMap((written) => {
        const table = ownTable(state, written.table);
        return table === undefined ? [] : rowWrite(table, written);
      }),
    );
    const tiles = new Map<string, TileChange>();
    for (const { layer, ...tile } of this.#tiles) {
      const change = { kind: 'tile', ...namesOf(layer), owner: 0, authors: [], ...tile } as const;
      const first = tiles.get(subjectOf(change));
      tiles.set(subjectOf(change), { ...change, before: (first ?? change).before });
    }
    return [...rows, ...Array.from(tiles, ([subject, change]) => ({ change, uses: [{ subject, owner: 0 }] }))];
  }
}

/** Describes a row that a rule has left as it was. */
export function unchangedRow(state: FeatureState, stored: Table<Row>, row: Row): readonly Write[] {
  const table = ownTable(state, stored.name);
  return table === undefined
    ? []
    : rowWrite(table, { table: stored.name, key: stored.keyOf(row), before: row, after: row });
}

export function namesOf(table: string): Pick<Change, 'feature' | 'part'> {
  const dot = table.lastIndexOf('.');
  return { feature: table.slice(0, dot), part: table.slice(dot + 1) };
}

/** Returns `undefined` for a hidden table, for a layer, and for a table with bytes that JSON can't hold. */
function ownTable(state: FeatureState, name: string): OwnTable | undefined {
  const [rows, stored] = [state.parts[namesOf(name).part], state.tables.find((each) => each.name === name)];
  if (!(rows instanceof WrittenRows) || stored === undefined) return undefined;
  const isPlain = Object.values(stored.plan.columns).every(({ form }) => form !== undefined);
  return isPlain ? { state, rows, stored: stored as Table<Row> } : undefined;
}

function rowWrite(table: OwnTable, { key, before, after }: WrittenRow): readonly Write[] {
  const [{ state, stored, rows }, row] = [table, after ?? before];
  if (row === undefined) return [];
  const zoned = zonedRulesOf(state.call as Call);
  const owner = zoned?.ownerOf(stored.name, row) ?? 0;
  const tally = before === undefined ? blankTally(table, row) : undefined;
  const first = before ?? tally;
  const place = after === undefined ? WrittenRows.placeIn(rows, row) : undefined;
  const both = [before, after].filter((each) => each !== undefined);
  const change: RowChange = {
    kind: 'row',
    ...namesOf(stored.name),
    owner,
    key,
    before: first ?? null,
    after: after ?? null,
    authors: [...new Set(both.flatMap((each) => authorsOf(stored.plan.erased ?? stored.plan.personal ?? {}, each)))],
    ran: before !== undefined && state.due instanceof DueRows ? state.due.haveRun(stored, before) : [],
    ...(tally && { isTally: true }),
    ...(before !== undefined && hiddenIn(before).length > 0 && { hidden: hiddenIn(before) }),
    ...standing(state, place),
  };
  const use = {
    subject: subjectOf(change),
    owner,
    ...(tally && { isTally: true as const }),
    ...finding(table, before, after),
  };
  const unique = (stored.plan.unique ?? [])
    .filter((name) => before?.[name] !== after?.[name])
    .flatMap((name) =>
      both.flatMap((each) => (each[name] === null ? [] : useOfUnique(`${stored.name}.${name}`, each[name], owner))),
    );
  const things = [...new Set(both.flatMap((each) => zoned?.thingOf(stored.name, each) ?? []))];
  const writeOf = (uses: readonly Use[]): readonly Write[] => [
    { change, uses: things.length === 0 ? uses : uses.map((each) => ({ ...each, things })) },
  ];
  if (first !== undefined && after !== undefined)
    return writeOf([{ ...use, columns: columnUses(rows, first, after) }, ...unique]);
  const bags = after === undefined ? [] : (stored.plan.bags ?? []).map((column) => after[column]).filter(isBag);
  return writeOf([use, ...unique, ...bags.map((bag) => useOfBag(bagNumber(bag)))]);
}

/** Says which searches give another result if the change goes back. */
function finding({ stored: { name, plan }, rows }: OwnTable, before?: Row, after?: Row): Partial<Use> {
  const both = [before, after].filter((each) => each !== undefined);
  const indexed = [keysOf(plan), plan.unique, plan.by, plan.ordered].flatMap((each) => each ?? []);
  const changed = indexed.filter((column) => !isSameValue(before?.[column], after?.[column]));
  const places = both.flatMap((row) => WrittenRows.placeIn(rows, row) ?? []);
  return {
    table: name,
    found: Object.fromEntries(changed.map((column) => [column, both.map((row) => row[column])])),
    ...(!isSameValue(places[0], places[1]) && { places }),
  };
}

function standing({ plots }: WithPlots, place: Spot | undefined): Pick<RowChange, 'on'> {
  const map = place && plots?.mapAt(place);
  return map === undefined ? {} : { on: { map: map.id, place: map.spawn } };
}

/** Returns a new row with the defaults in its counters, if it differs from the defaults only there. */
function blankTally({ stored: { plan }, rows }: OwnTable, row: Row): Row | undefined {
  const [keys, counters] = [keysOf(plan), WrittenRows.countersOf(rows)];
  const changed = Object.keys(row).filter(
    (name) => !keys.includes(name) && !isSameValue(row[name], plan.defaults?.[name] ?? null),
  );
  if (changed.length === 0 || WrittenRows.hasId(rows) || !changed.every((name) => counters.has(name))) return undefined;
  return { ...row, ...Object.fromEntries(changed.map((name) => [name, plan.defaults?.[name] ?? 0])) };
}

function columnUses(rows: WrittenRows, before: Row, after: Row): NonNullable<Use['columns']> {
  const counters = WrittenRows.countersOf(rows);
  const changed = Object.keys(after).filter((name) => !isSameValue(before[name], after[name]));
  const wayOf = (name: string) => (Number(after[name]) > Number(before[name]) ? 'raised' : 'lowered');
  return Object.fromEntries(changed.map((name) => [name, counters.has(name) ? wayOf(name) : 'set']));
}
