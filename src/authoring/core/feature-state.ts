// Creates the state of a feature in its log: its tables, its timers, and what its rules find under each part's name.
//
// Commands get `parts`, and queries get `reading`. Other features of the log read `beside`, and their commands write
// `lent`. Subjects plug in at two points: a `PartKind` opens one part, and a `StateExtension` sees the whole state.
import { invariant } from '../../base/errors.ts';
import type { Fact } from '../../wire/staff/audit-log.ts';
import { RowChanges } from '../../world/tables/row-changes.ts';
import type { NeededStates } from '../../world/core/feature.ts';
import { createHeldTable, type HeldTable } from '../../world/goods/held-rows.ts';
import { idIn } from '../../wire/economy/journeys.ts';
import { createTable, type TablesState } from '../../world/tables/of-tables.ts';
import type { Fields, Plan } from '../../world/tables/plan.ts';
import type { Table as Stored } from '../../world/tables/table.ts';
import { UndoLog } from '../../world/tables/undo-log.ts';
import type { WatchedPart } from '../../world/watched/watched-parts.ts';
import type { MovingTimers } from '../../world/partitions/moving-timers.ts';
import {
  type AgainRow,
  type DueColumn,
  DueRows,
  type DueWork,
  Reached,
  type ReachedRow,
  TimedRows,
} from './due-rows.ts';
import { Call } from './entry.ts';
import { aliasesOf, formerColumnNames, type HiddenTables } from './hidden-names.ts';
import { type FeaturePlan, isPerRealm, type SavedTable, type SavedState } from './plan.ts';
import { type Following, ReadRows, type Row, WrittenRows } from './rows.ts';
import { lostNumbers } from '../../world/rewinds/lost-numbers.ts';
import type { Described } from './described.ts';
import { kindOf, type PartRows } from './part-kind.ts';
import type { Reach } from './sight.ts';
import type { TablePlans } from './table-plans.ts';
import type { OwnTable, NewState, StateExtension } from './state-extension.ts';

type Context = Readonly<Record<string, unknown>>;

export interface FeatureState extends TablesState {
  readonly tables: readonly Stored[];
  readonly call: Call;
  readonly due: DueWork;
  /** The progress of `due`, for rows that change logs. It's absent if the rows hold all of it. */
  readonly timers: MovingTimers | undefined;
  /** Has the rows whose timers look around first. */
  readonly turns: TimedRows;
  readonly parts: Context;
  readonly reading: Context;
  readonly beside: Context;
  /** The tables that commands of other features change. */
  readonly lent: Context;
  /** Tells live queries how each part of `reading` changes. */
  readonly watched: ReadonlyMap<string, WatchedPart>;
  /** Collects the values that the archive keeps of deleted rows. */
  readonly last: RowChanges;
  /** It's absent in a feature with `.savedAs()`, which saves only its author's tables. */
  readonly hidden: HiddenTables | undefined;
  /** This table records what the feature's capabilities have set aside, if it keeps one. */
  readonly held: HeldTable | undefined;
}

export interface StateOptions {
  readonly plans: TablePlans;
  /** Says what rules can ask about places. */
  readonly reach: Reach;
  readonly extensions: readonly StateExtension[];
}

export function createState(feature: Described, needed: NeededStates, o: StateOptions): FeatureState {
  const { name, plan } = feature;
  const undoLog = new UndoLog();
  const call = new Call();
  const held = o.plans.recordsGoods ? createHeldTable(name, undoLog, o.plans.recordsInSlots) : undefined;
  const contexts = { parts: emptyContext(plan), reading: emptyContext(plan), beside: emptyContext(plan) };
  const { parts, reading, beside } = contexts;
  const created = o.plans.planned.map(({ part, table, plan: planned }) => {
    const bound = boundTo({ needed, reading }, planned, plan.saved?.tables[part]);
    return { part, table, stored: createTable(bound, undoLog) as unknown as Stored<Row> };
  });
  const watched = new Map<string, WatchedPart>(created.map(({ part }) => [part, { undoLog, readsTables: true }]));
  const last = new RowChanges(undoLog);
  const columns = dueColumns(plan, created, false);
  const { due, hidden, followingOf } =
    plan.saved === undefined
      ? withHiddenTables(columns, { ...o, undoLog, call })
      : withoutHiddenTables(plan.saved, columns, { call, last });
  const tables = created.map((each) => ({ ...each, views: addRows(feature, each, followingOf(each), contexts) }));
  const state: NewState = { feature, needed, undoLog, call, held, tables, watched, members: {} };
  openParts(state, contexts);
  const fields = o.extensions.map((extension) => extension.open?.(state));
  call.sees({ ...state.members, ...parts }, o.reach);
  const all = [
    held ?? [],
    created.map(({ stored }) => stored),
    hidden === undefined ? [] : [hidden.reached, hidden.again],
  ];
  const own: FeatureState = {
    undoLog,
    tables: all.flat() as unknown as readonly Stored[],
    call,
    due,
    timers: due instanceof DueRows ? due : undefined,
    turns: new TimedRows(dueColumns(plan, created, true)),
    parts,
    reading,
    beside,
    lent: Object.freeze(Object.fromEntries(created.map(({ part }) => [part, parts[part]]))),
    watched,
    last,
    hidden,
    held,
  };
  return Object.assign(own, ...fields) as FeatureState;
}

/** Returns the table `feature.part`. It ignores the name of the feature, which may be a former one. */
export function tableNamed({ tables }: FeatureState, of: string): Stored | undefined {
  const part = of.slice(of.indexOf('.'));
  return tables.find(({ name }) => name.endsWith(part));
}

type Contexts = Readonly<Record<'parts' | 'reading' | 'beside', Record<string, unknown>>>;

/** A part named `__proto__` needs its field beforehand, or it would become the prototype. */
function emptyContext(plan: FeaturePlan): Record<string, unknown> {
  return Object.hasOwn(plan.parts, '__proto__') ? { ['__proto__']: undefined } : {};
}

/** Gives each context the rows of a table, and returns these views. */
function addRows(
  { name }: Described,
  { part, table, stored }: OwnTable,
  following: Following,
  { parts, reading, beside }: Contexts,
): readonly ReadRows[] {
  parts[part] = new WrittenRows(stored, table.columns, following);
  reading[part] = new ReadRows(stored, 'a query only reads, so make it a command');
  beside[part] = new ReadRows(stored, `only calls of "${name}" change its tables`);
  return Object.hasOwn(parts, part) ? ([parts[part], reading[part], beside[part]] as ReadRows[]) : [];
}

function openParts(state: NewState, { parts, reading, beside }: Contexts): void {
  const { plan } = state.feature;
  for (const [name, part] of Object.entries(plan.parts)) {
    const kind = kindOf(plan, part);
    const [written, read] = [parts[name] as WrittenRows, reading[name] as ReadRows];
    const rows = (): PartRows => {
      const own = state.tables.find((each) => each.part === name);
      invariant(own !== undefined, 'only a kind with a table asks for its rows');
      return { written, read, unwatched: own.stored };
    };
    const opened = kind.open?.(part, name, { ...state, rows });
    if (opened === undefined) continue;
    parts[name] = opened.written;
    if ('read' in opened) reading[name] = opened.read;
    // Other features see only the parts that are stored.
    if (kind.table !== undefined) beside[name] = opened.read;
  }
}

/** Numbers a feature's rows, and remembers which timers have run. */
interface Bookkeeping extends Pick<FeatureState, 'due' | 'hidden'> {
  followingOf(table: OwnTable): Following;
}

/** With `.savedAs()`, log positions number the rows, and each row holds its own timer. */
function withoutHiddenTables(
  saved: SavedState,
  columns: readonly DueColumn[],
  { call, last }: Pick<FeatureState, 'call' | 'last'>,
): Bookkeeping {
  const followingOf = ({ part, stored }: OwnTable): Following => ({
    nextId: () => call.order + (saved.tables[part]?.skipsLostNumbers ? lostNumbers(call.here) : 0),
    nowMs: () => call.nowMs,
    deleted(row) {
      const kept = saved.tables[part]?.archivedLast?.(row as never);
      if (kept !== undefined) last.note(stored.name, stored.keyOf(row) as Fact['key'], kept);
    },
  });
  return { due: new TimedRows(columns), hidden: undefined, followingOf };
}

function withHiddenTables(
  columns: readonly DueColumn[],
  { plans, extensions, undoLog, call }: StateOptions & Pick<FeatureState, 'undoLog' | 'call'>,
): Bookkeeping {
  const hidden = {
    reached: createTable(plans.reached, undoLog) as unknown as Stored<ReachedRow>,
    again: createTable(plans.again, undoLog) as unknown as Stored<AgainRow>,
    aliases: aliasesOf(plans.planned),
  };
  const reached = new Reached(hidden.reached);
  const due = new DueRows(columns, reached, hidden.again);
  const followingOf = (own: OwnTable): Following => {
    const { part, stored } = own;
    const isTimed = columns.some((column) => column.table === stored);
    return {
      filler: extensions.map((each) => each.fillerOf?.(own, call, reached)).find((filler) => filler !== undefined),
      nextId() {
        const count = (reached.of(part)?.count ?? 0) + 1;
        reached.set(part, { count, key: null });
        const id = idIn(call.here, count);
        return call.tap?.id(id) ?? id;
      },
      skipIds(count) {
        if (count > (reached.of(part)?.count ?? 0)) reached.set(part, { count, key: null });
      },
      nowMs: () => call.nowMs,
      needsWholeKey: true,
      written: isTimed ? (key, former, row) => due.written(stored, key, { former, row }) : undefined,
      deleted: () => undefined,
    };
  };
  return { due, hidden, followingOf };
}

/** Returns the columns of the timers that look around, or of those that don't. */
function dueColumns(plan: FeaturePlan, tables: readonly OwnTable[], isSeeing: boolean): readonly DueColumn[] {
  const timed = plan.due.filter(({ sees, metres }) => metres === undefined && (sees !== undefined) === isSeeing);
  return timed.map(({ at, run }) => {
    const [part = '', column = ''] = at.split('.');
    const { table, stored } = tables.find((each) => each.part === part) as OwnTable;
    return {
      at,
      formerNames: formerColumnNames(part, table, column),
      table: stored,
      column,
      isPerRealm: isPerRealm(run),
    };
  });
}

/** Gives the functions of `.savedAs()` the states that they read. `reading` is filled later. */
function boundTo(
  { needed, reading }: { readonly needed: NeededStates; readonly reading: Context },
  plan: Plan<Fields>,
  { columns, archived }: Partial<SavedTable> = {},
): Plan<Fields> {
  const bound = {
    ...plan,
    columns: { ...plan.columns, ...(typeof columns === 'function' ? columns(needed) : columns) },
  };
  return archived === undefined ? bound : { ...bound, archived: (row) => archived(row as never, reading as never) };
}
