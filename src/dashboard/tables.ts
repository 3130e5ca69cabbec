// The tables of the world's features, as an operator may see them: which there are, and their rows, read again and again.
//
// `main.tsx` owns one, `features.tsx` shows it. While nobody looks, nothing is asked.
import type { StaffAnswer } from '../wire/staff/outside-call.ts';
import type { TablesAnswer, TablesQuestion } from '../wire/page/table-questions.ts';
import type { AuditFact } from '../wire/page/watch.ts';
import type { ShownFeature, ShownTable } from '../wire/calls/world-description.ts';
import { absentText, type FoundRows, typedValues } from '../wire/staff/row-search.ts';

const EVERY_MS = 500;
/** A copy reads a convergent table whole, so the page asks for it only once in this many turns. */
const TURNS_PER_MERGED_READ = 20;
/** This column shows the region or zone that has a row. */
export const IN_LOG = 'in log';
/** No date is later. */
const LAST_MS = 8.64e15;

export type Row = Readonly<Record<string, unknown>>;

export type DataTables = Extract<TablesAnswer, { kind: 'data-tables' }>;

export type RowsPlace = Omit<Extract<TablesQuestion, { kind: 'rows' }>, 'kind' | 'table'>;

export interface Rows {
  /** Has the same rows with their logs. */
  readonly found?: FoundRows;
  readonly rows: readonly Row[];
  /** Keys, as `keyOf` has them, of rows that came or changed with the last answer. */
  readonly fresh: ReadonlySet<string>;
  /** Why there are none. */
  readonly trouble: string | undefined;
}

export interface TablesOptions {
  /** `undefined` where the world doesn't answer, or the key is wrong. */
  ask(question: TablesQuestion): Promise<TablesAnswer | undefined>;
  changed(): void;
  /** Whether the page is in front. */
  isSeen(): boolean;
}

export class Tables {
  readonly #o: TablesOptions;
  #features: ReadonlyMap<string, ShownFeature> = new Map();
  readonly #rows = new Map<string, Rows>();
  /** What is looked at, as `feature.table`, with the region and the page. */
  readonly #watched = new Map<string, RowsPlace>();
  #timer: ReturnType<typeof setTimeout> | undefined;
  #isShown = false;
  #own: readonly string[] = [];
  #isKnown = true;
  #turns = 0;
  #data: DataTables | undefined;

  constructor(options: TablesOptions) {
    this.#o = options;
  }

  /** By name. */
  get features(): ReadonlyMap<string, ShownFeature> {
    return this.#features;
  }

  /** The designers' data of the running code. It's `undefined` until the world has answered. */
  get data(): DataTables | undefined {
    return this.#data;
  }

  rowsOf(table: string): Rows | undefined {
    return this.#rows.get(table);
  }

  /** Whether somebody looks at them. */
  show(isShown: boolean): void {
    if (isShown === this.#isShown) return;
    this.#isShown = isShown;
    clearTimeout(this.#timer);
    if (isShown) void this.#turn();
  }

  /** The world has these features of its studio's, or other code of them. */
  expect(own: readonly string[]): void {
    this.#own = own;
    this.#data = undefined;
    this.#isKnown = own.length === 0;
    if (this.#isShown) void this.#describe();
  }

  /** Whether there is anything to see. */
  get areExpected(): boolean {
    return this.#own.length > 0;
  }

  async #describe(): Promise<void> {
    const own = this.#own;
    const answer = await this.#o.ask({ kind: 'describe' });
    if (answer?.kind !== 'described' || answer.world === undefined || own !== this.#own) return;
    const { features } = answer.world;
    this.#features = new Map(
      own.flatMap((name) => (Object.hasOwn(features, name) ? [[name, features[name] as ShownFeature]] : [])),
    );
    // What the compiler knows of calls comes a moment after a save.
    this.#isKnown = this.#features.size === own.length;
    this.#o.changed();
  }

  /** From now on these rows are shown; `undefined` for none. */
  watch(table: string, place: RowsPlace | undefined): void {
    if (place === undefined) {
      this.#watched.delete(table);
      return;
    }
    if (JSON.stringify(this.#watched.get(table)) === JSON.stringify(place)) return;
    this.#watched.set(table, place);
    this.#rows.delete(table);
    void this.#read(table);
  }

  async #turn(): Promise<void> {
    if (!this.#isKnown) await this.#describe();
    if (this.#data === undefined && this.areExpected) await this.#readData();
    const readsAll = ++this.#turns % TURNS_PER_MERGED_READ === 0;
    const due = [...this.#watched.keys()].filter((table) => readsAll || this.#described(table)?.readBy === 'operator');
    if (this.#o.isSeen()) await Promise.all(due.map((table) => this.#read(table)));
    if (this.#isShown) this.#timer = setTimeout(() => void this.#turn(), EVERY_MS);
  }

  async #readData(): Promise<void> {
    const own = this.#own;
    const answer = await this.#o.ask({ kind: 'data-tables' });
    if (answer?.kind !== 'data-tables' || own !== this.#own) return;
    this.#data = answer;
    this.#o.changed();
  }

  #described(table: string): ShownTable | undefined {
    const [feature = '', name = ''] = table.split('.');
    return this.#features.get(feature)?.tables?.[name];
  }

  async #read(table: string): Promise<void> {
    const place = this.#watched.get(table);
    const answer = await this.#o.ask({ kind: 'rows', table, ...place });
    if (answer?.kind !== 'rows' || this.#watched.get(table) !== place) return;
    const shown = this.#described(table);
    const [before, { found, outcome }] = [this.#rows.get(table), answer];
    const next = shown && (found ? foundAfter(before, found, shown) : rowsAfter(before, outcome, shown));
    if (next === undefined) return;
    this.#rows.set(table, next);
    this.#o.changed();
  }
}

/** What is shown of a table after an answer; what came or changed since `before` is fresh. Pure. */
export function rowsAfter(before: Rows | undefined, outcome: StaffAnswer, table: ShownTable): Rows {
  if (outcome.kind !== 'done' || !Array.isArray(outcome.value)) {
    return {
      rows: before?.rows ?? [],
      fresh: new Set(),
      trouble: outcome.kind === 'rejected' ? (outcome.detail ?? outcome.reason) : 'Nobody can read it at the moment.',
    };
  }
  const rows = outcome.value as readonly Row[];
  const known = new Map(before?.rows.map((row) => [keyOf(row, table), JSON.stringify(row)]));
  const changed = rows.filter((row) => known.get(keyOf(row, table)) !== JSON.stringify(row));
  return {
    rows,
    fresh: new Set(before === undefined ? [] : changed.map((row) => keyOf(row, table))),
    trouble: undefined,
  };
}

export function keyOf(row: Row, { key }: Pick<ShownTable, 'key'>): string {
  return JSON.stringify(key.map((column) => row[column]));
}

/** `2026-12-24 10:00` for a column such as `endsAtMs`; `undefined` for all others, and for numbers that mean never. */
export function timeIn(column: string, value: unknown): string | undefined {
  const isTime = column.endsWith('AtMs') && typeof value === 'number' && value > 0 && value <= LAST_MS;
  return isTime ? new Date(value).toISOString().slice(0, 16).replace('T', ' ') : undefined;
}

/** Adds each row's log, and names the logs whose rows are missing. */
export function foundAfter(before: Rows | undefined, found: FoundRows, table: ShownTable): Rows {
  const isRegional = found.rows.some(({ region }) => region !== null);
  const value = found.rows.map(({ row, log }) => (isRegional ? { ...row, [IN_LOG]: log } : row));
  const key = isRegional ? [...table.key, IN_LOG] : table.key;
  return {
    ...rowsAfter(before, { kind: 'done', value }, { ...table, key }),
    found,
    trouble: absentText(found) || undefined,
  };
}

/** Returns the region with most rows of a page, which the table then opens on. */
export function fullestRegion(found: FoundRows | undefined): string | undefined {
  const byRegion = [...Map.groupBy(found?.rows ?? [], ({ region }) => region)];
  return byRegion.sort(([, one], [, other]) => other.length - one.length)[0]?.[0] ?? undefined;
}

/** Reads a search such as `player=7 name=Old Tom`. A value without a column is one of the key's first column. */
export function searchIn(text: string, { key: [first] }: ShownTable): Row {
  const words = text.trim().split(/\s+(?=[^\s=:]+:?=)/);
  return typedValues(words.filter(Boolean).map((word) => (/^[^\s=:]+:?=/.test(word) ? word : `${first}=${word}`)));
}

/** Nodes count all rows now and then. A page that has all wanted rows is newer. */
export function countText(read: Rows | undefined, place: RowsPlace | undefined, total: number | undefined): string {
  const isWhole = read?.found?.next === null && read.trouble === undefined && place?.after === undefined;
  const count = isWhole ? read.rows.length : total;
  return count === undefined
    ? ''
    : `${count.toLocaleString('en')} ${count === 1 ? 'row' : 'rows'}${isWhole ? '' : ' in all'}`;
}

export function noRowsText(read: Rows | undefined, place: RowsPlace | undefined): string {
  if (read === undefined) return 'Reading …';
  if (read.trouble !== undefined) return '';
  if (read.found?.next !== null) return 'None so far. Next rows searches on';
  return Object.keys(place?.where ?? {}).length === 0 ? 'No rows yet' : 'No such row';
}

/** How many rows there are, by `feature.table`, as nodes have counted them. */
export function countsIn(audits: readonly AuditFact[]): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const { call, value } of audits) {
    const [feature, query] = call.split('.');
    if (query !== 'row-counts' || typeof value !== 'object' || value === null) continue;
    for (const [table, count] of Object.entries(value))
      counts.set(`${feature}.${table}`, (counts.get(`${feature}.${table}`) ?? 0) + Number(count));
  }
  return counts;
}
