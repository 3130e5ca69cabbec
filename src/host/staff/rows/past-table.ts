// Reads one table from the logs of a past moment, and gives its rows today's columns.
//
// `restore-command.ts` opens the logs. A row counts once for its region, whichever shard, zone or letter had it.
import { InvalidInputError } from '../../../base/errors.ts';
import type { RowValues } from '../../../wire/personal.ts';
import type { SortKey } from '../../../wire/staff/row-search.ts';
import type { Correctable } from '../../../world/rows/corrections.ts';
import type { Feature } from '../../../world/core/feature.ts';
import type { HeldFeature } from '../../../world/personal/declared-rows.ts';
import { landRows, type OpenedLog } from '../../../world/rows/rows-under-way.ts';
import { tableIn } from '../../../world/rows/search-rows.ts';
import { changedRow, columnFaults } from '../../../world/tables/changed-columns.ts';
import { matchTables, type TablePair } from '../../../world/tables/matched-tables.ts';
import { Table } from '../../../world/tables/table.ts';
import { UndoLog } from '../../../world/tables/undo-log.ts';

export interface PastRow {
  readonly region: string | null;
  readonly key: SortKey;
  readonly row: RowValues;
  /** The timers of these columns had run. */
  readonly ran: readonly string[];
}

/** Names a row among those of all regions. */
export function rowName({ region, key }: Pick<PastRow, 'region' | 'key'>): string {
  return JSON.stringify([region, key]);
}

export class PastTable {
  readonly rows: Map<string, PastRow> = new Map();
  /** These columns didn't exist then. */
  readonly newColumns: Set<string> = new Set();
  /** These columns don't exist any more. */
  readonly lostColumns: Set<string> = new Set();
  readonly #feature: Feature & Correctable;
  readonly #table: string;

  /** `feature` is today's. */
  constructor(feature: Feature & Correctable, table: string) {
    this.#feature = feature;
    this.#table = table;
  }

  /** Takes a region's logs, or a group's with its shards, and changes them. Throws `InvalidInputError` if rows don't fit. */
  add(region: string | null, logs: readonly OpenedLog[]): void {
    const { name, formerly } = this.#feature;
    const named = (parts: readonly HeldFeature[], wanted?: string) =>
      parts.find((each) => each.feature.name === wanted);
    const holders = logs.flatMap(({ parts }) => named(parts, name) ?? named(parts, formerly) ?? []);
    const names = new Set(holders.map(({ feature }) => feature.name));
    if (names.size !== 1) throw new InvalidInputError(`${name} was missing then, or a publish was renaming it`);
    for (const each of names) landRows(logs, each);
    for (const part of holders) this.#read(region, part);
  }

  #read(region: string | null, part: HeldFeature): void {
    const { table, source, columns } = this.#pairIn(part);
    const timers = part.feature.keeping?.timers(part.state);
    const converted = changedRow(columns, {});
    for (const column of columns) if (column.source === undefined) this.newColumns.add(column.name);
    for (const name of Object.keys(source.plan.columns))
      if (!columns.some((column) => column.source === name)) this.lostColumns.add(name);
    for (const former of source) {
      const row = converted(former) as RowValues;
      const progress = timers?.leave(source as Table<RowValues>, former as RowValues);
      part.feature.undoLog?.(part.state).commit();
      const ran = columns.flatMap((column) => (progress?.[column.source ?? ''] === null ? column.name : []));
      const past = { region, key: table.keyOf(row), row, ran };
      this.rows.set(rowName(past), past);
    }
  }

  /** Matches the tables as a publish would. */
  #pairIn(part: HeldFeature): TablePair {
    const { name, plans } = this.#feature;
    const today = new Map([...plans].map(([each, plan]) => [each, new Table(plan, new UndoLog())]));
    const formerNames = [...((part.feature as Partial<Correctable>).plans?.keys() ?? [])];
    const { pairs, faults } = matchTables(
      { feature: name, tables: new Map(formerNames.map((each) => [each, tableIn(part, each) as Table])) },
      { feature: name, tables: today },
      { removed: [], earlierNames: (path) => part.feature.renaming?.earlierNames(part.state, path) ?? [] },
    );
    const pair = pairs.find(({ table }) => table === today.get(this.#table));
    if (pair === undefined) throw new InvalidInputError(`${name} had no table ${this.#table} then`);
    const [fault] = [
      ...faults.filter((sentence) => sentence.includes(`${name}.${this.#table}`)),
      ...(pair.source.size === 0 ? [] : columnFaults(pair.source.plan, pair.table.plan, pair.columns)),
    ];
    if (fault !== undefined) throw new InvalidInputError(fault);
    return pair;
  }
}
