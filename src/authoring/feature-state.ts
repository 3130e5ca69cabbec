// The state of a feature in its log: a table for each of its parts, and two that no author sees.
//
// `logged-feature.ts` has it created. Commands get `parts`, and queries get `reading`. Other features of the log read
// `beside`, and their commands write `lent`.
import { supports } from '../base/api-level.ts';
import { withTimelessIndexes } from './sealed-features.ts';
import { InvalidInputError } from '../base/errors.ts';
import { savedTogether } from '../base/slices.ts';
import { type AnyColumn, type Columns, personalMarks, type Trait } from '../wire/columns.ts';
import { MIRRORS } from '../wire/events/mirrors.ts';
import { markOfFields } from '../wire/personal-marks.ts';
import { REGION_VISITS } from '../wire/accounts/region-visits.ts';
import { formOf, integer, layoutOf, text } from '../wire/schema.ts';
import type { Spot } from '../wire/spot.ts';
import type { Fact } from '../wire/staff/audit-log.ts';
import { isRevised } from '../world/core/revision.ts';
import { RowChanges } from '../world/tables/row-changes.ts';
import { describedVersion } from '../world/core/feature-versions.ts';
import type { NeededStates } from '../world/core/feature.ts';
import type { Ledger } from '../world/ledger/ledger.ts';
import { createHeldTable, type GoodsRecord, heldPlan, type HeldTable } from '../world/goods/held-rows.ts';
import { idIn } from '../wire/economy/journeys.ts';
import { isScanned } from '../world/personal/naming-columns.ts';
import { createTable, type TablesState } from '../world/tables/of-tables.ts';
import type { Fields, InnerFields, Plan } from '../world/tables/plan.ts';
import type { Table as Stored } from '../world/tables/table.ts';
import { UndoLog } from '../world/tables/undo-log.ts';
import type { WatchedPart } from '../world/watched/watched-parts.ts';
import type { MovingTimers, ZonedState } from '../world/partitions/table-zoning.ts';
import { mustAllowIndexes } from './compound-indexes.ts';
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
import { giveBack, lockedAmount } from './held-record.ts';
import { type HiddenTables, NAME_MAX } from './hidden-names.ts';
import { holdings } from './holdings.ts';
import { joinLayer } from './layers/rule-layers.ts';
import { storedParts } from './layers/world-layers.ts';
import { joinMaps, withPlotIndexes } from './maps/world-maps.ts';
import type { Copies } from './mirrors/copies.ts';
import { mirroredIn } from './mirrors/mirror-source.ts';
import type { Names } from './names.ts';
import type { FeaturePlan, SavedTable } from './plan.ts';
import { cellsOf, NEAR } from './near-rows.ts';
import type { Visitors, Waiting } from '../world/visits/region-visits.ts';
import { type Following, ReadRows, type Row, WrittenRows } from './rows.ts';
import { ranksOf } from './row-ranks.ts';
import type { Table } from './table.ts';
import { reachOf } from './shown-parts.ts';
import { FeatureZoning, objectPlaces } from './zones/feature-zoning.ts';
import { OwnerWatch } from './homes/owner-watch.ts';
import { BAG_COUNT, bagColumnsOf, type BagMeans, nextBag, RowBags } from './bags/row-bags.ts';
import type { Plots } from '../world/maps/plots.ts';
import { PLOTS } from '../world/terrain/terrain.ts';
import { ORDERS } from '../wire/economy/orders.ts';
import type { OrdersState } from './region-goods/orders-state.ts';
import { starterOf } from './effects/effect-rules.ts';
import { lostNumbers } from '../world/rewinds/lost-numbers.ts';

type Context = Readonly<Record<string, unknown>>;

export interface FeatureState extends TablesState, Waiting {
  readonly tables: readonly Stored[];
  readonly call: Call;
  readonly due: DueWork;
  /** The progress of `due`, for rows that change zones. It's absent if the rows hold all of it. */
  readonly timers: MovingTimers | undefined;
  readonly placeOfObject: ZonedState['placeOfObject'];
  /** It's `undefined` in a world without maps. */
  readonly plots: Plots | undefined;
  /** Rows whose rules look around first. */
  readonly turns: TimedRows;
  /** What commands get. */
  readonly parts: Context;
  readonly reading: Context;
  readonly beside: Context;
  /** The tables that commands of other features change. Stock features and code of the first API level lend none. */
  readonly lent: Context | undefined;
  /** Of what is in `reading`. */
  readonly watched: ReadonlyMap<string, WatchedPart>;
  /** What the archive keeps of deleted rows. */
  readonly last: RowChanges;
  /** Absent in a feature that saves its tables and nothing else. */
  readonly hidden: HiddenTables | undefined;
  /** This table records the goods that the feature has set aside, if it keeps one. */
  readonly held: HeldTable | undefined;
  /** It's absent unless the feature uses `holdings` in the economy. */
  readonly ledger: Ledger | undefined;
  /** The players in the region, if the feature is regional and hears of them. */
  readonly visitors: Visitors | undefined;
  /** Only a regional feature that lists the goods has it. */
  readonly orders: OrdersState | undefined;
}

/** Of the tables that no author sees, and of how values are written: another number for another way. */
const FORMAT = 1;
/** Of a row, as JSON. */
const KEY_MAX = 65_536;
const MAX: number = Number.MAX_SAFE_INTEGER;

/** The plans of a feature's tables: those of its author by part, then its own. */
export class TablePlans {
  /** Only a regional feature has it. */
  readonly zoning: FeatureZoning | undefined;
  readonly #of: readonly { readonly part: string; readonly table: Table; readonly plan: Plan<Fields> }[];
  readonly #reached: Plan<Fields>;
  readonly #again: Plan<Fields>;
  readonly #name: string;
  readonly #plan: FeaturePlan;
  readonly #names: Names;

  constructor(name: string, plan: FeaturePlan, names: Names) {
    this.#name = name;
    this.#plan = plan;
    this.#names = names;
    const { formerly = name } = plan;
    const former = (part: string, before?: string): Pick<Plan<Fields>, 'wasNamed'> =>
      before === undefined && formerly === name ? {} : { wasNamed: `${formerly}.${before ?? part}` };
    this.#of = Object.entries(storedParts(plan.parts)).flatMap(([part, each]) =>
      each.kind === 'table'
        ? [
            {
              part,
              table: each,
              plan: savedAs(
                {
                  ...withPlotIndexes(tablePlan(`${name}.${part}`, withTimelessIndexes(each, plan)), each, plan.maps),
                  ...toldOf(part, each, plan),
                  ...former(part, each.formerly),
                  isFrozen: plan.isStock !== true,
                  isOrdered: plan.isStock !== true || isScanned(tablePlan(part, each)),
                  ...plan.storage?.[part],
                },
                plan.saved?.tables[part],
              ),
            },
          ]
        : [],
    );
    for (const { part, table } of this.#of) mustAllowIndexes(`${name}.${part}`, table, plan);
    for (const { at, metres } of plan.due) if (metres === undefined) this.#timeColumn(at);
    const own = (part: string) => ({ name: `${name}.${part}`, ...former(part), told: [], isFrozen: false }) as const;
    const key = text(0, KEY_MAX);
    const time = integer(0, MAX);
    this.#reached = { ...own('$reached'), columns: { name: text(0, NAME_MAX), count: time, key }, key: 'name' };
    const again = { at: text(0, NAME_MAX), key, atMs: time, forMs: time };
    this.#again = { ...own('$again'), columns: again, key: ['at', 'key'], by: ['at'], ordered: ['atMs'] };
    this.zoning = plan.guarantee === 'regional' ? new FeatureZoning(name, plan, this.#of) : undefined;
  }

  /** Another number for other bytes, and for nothing else. */
  get version(): number {
    if (this.#plan.saved !== undefined) return this.#plan.saved.version;
    const held = this.#recordsGoods ? [heldPlan(this.#name)] : [];
    const tables = [...held, ...this.#otherPlans].map(({ name, columns }) => {
      const layouts = Object.entries(columns).map(([column, schema]) => [column, layoutOf(formOf(schema))]);
      return [name.slice(this.#name.length), layouts];
    });
    return describedVersion(JSON.stringify([FORMAT, tables]));
  }

  get goods(): GoodsRecord<FeatureState> | undefined {
    if (!this.#recordsGoods) return undefined;
    return {
      keeper: holdings.of,
      rowsOf: ({ held }) => held as HeldTable,
      giveBack: (ledger, row) => giveBack(ledger as Ledger, row),
      lockedAmount: (ledger, row) => lockedAmount(ledger as Ledger, row),
      saveAlone: (rows) => {
        const empty = this.#otherPlans.map((plan) => createTable(plan, new UndoLog()));
        return savedTogether([rows, ...empty].map((table) => table.slices()));
      },
    };
  }

  get #recordsGoods(): boolean {
    const { apiLevel, saved, parts } = this.#plan;
    const setsAside = Object.values(parts).some((part) => part.kind === 'capability' && part.setsAside === true);
    return supports({ apiLevel }, 'held-goods') && saved === undefined && setsAside;
  }

  /** Lists the plans of the author's tables. */
  get authored(): readonly Plan<Fields>[] {
    return this.#of.map(({ plan }) => plan);
  }

  /** Has the same plans, by the names that rules use. */
  get byPart(): ReadonlyMap<string, Plan<Fields>> {
    return new Map(this.#of.map(({ part, plan }) => [part, plan]));
  }

  /** All but the record of goods, in the order in which they are saved. */
  get #otherPlans(): readonly Plan<Fields>[] {
    return [...this.authored, this.#reached, this.#again];
  }

  create(needed: NeededStates): FeatureState {
    const { apiLevel } = this.#plan;
    const undoLog = new UndoLog();
    const call = new Call();
    const held = this.#recordsGoods ? createHeldTable(this.#name, undoLog) : undefined;
    const [parts, reading, beside]: Record<string, unknown>[] = Array.from({ length: 3 }, () => this.#emptyContext());
    const tables = this.#of.map(({ part, table, plan }) => ({
      part,
      table,
      stored: createTable(
        boundTo({ needed, reading: reading as Context }, plan, this.#plan.saved?.tables[part]),
        undoLog,
      ) as unknown as Stored<Row>,
    }));
    const watched = new Map<string, WatchedPart>(tables.map(({ part }) => [part, { undoLog, readsTables: true }]));
    const last = new RowChanges(undoLog);
    const { due, tables: own, hidden, followingOf } = this.#remembered(tables, { undoLog, call, last });
    for (const { part, table, stored } of tables) {
      Object.assign(parts as object, {
        [part]: new WrittenRows(stored, table.columns, followingOf({ part, table, stored }), apiLevel),
      });
      Object.assign(reading as object, {
        [part]: new ReadRows(stored, 'a query only reads, so make it a command', apiLevel),
      });
      Object.assign(beside as object, {
        [part]: new ReadRows(stored, `only calls of "${this.#name}" change its tables`, apiLevel),
      });
      if (table.owner !== undefined)
        for (const each of [parts, reading, beside] as readonly Context[])
          (each[part] as ReadRows).watch = new OwnerWatch(stored, table.owner);
    }
    this.#addNeeded({ parts: parts as Context, reading: reading as Context, call, held }, needed, watched);
    call.zoned = this.zoning?.rulesOf(tables, [parts, reading, beside] as readonly Context[], needed);
    this.#addLayers(tables, [parts, reading, beside] as readonly Context[], { needed, call, watched });
    const all = [held ?? [], tables.map(({ stored }) => stored), own].flat() as unknown as readonly Stored[];
    const visitors = needed.get(REGION_VISITS) as Visitors | undefined;
    if (visitors !== undefined) watched.set(REGION_VISITS, { undoLog: visitors.undoLog, readsTables: true });
    call.sees({ ...joinMaps(this.#plan, needed, { tables, undoLog, call }), ...parts }, reachOf(this.#plan));
    const turns = new TimedRows(this.#dueColumns(tables, true));
    return {
      undoLog,
      tables: all,
      call,
      due,
      timers: due instanceof DueRows ? due : undefined,
      turns,
      parts: parts as Context,
      reading: reading as Context,
      beside: beside as Context,
      lent: this.#lent(parts as Context),
      watched,
      last,
      hidden,
      held,
      visitors,
      waitsFor: this.#waiting(needed),
      ...engineStates(needed),
    };
  }

  /** A feature with mirrors waits for a player's first rows. */
  #waiting(needed: NeededStates): Waiting['waitsFor'] {
    const sources = mirroredIn(this.#plan.parts);
    return sources.length === 0 ? undefined : (player) => !(needed.get(MIRRORS) as Copies).hasAll(player, sources);
  }

  /** Adds the parts whose states belong to other features, and notes their undo logs. */
  #addNeeded(
    { parts, reading, call, held }: Pick<FeatureState, 'parts' | 'reading' | 'call' | 'held'>,
    needed: NeededStates,
    watched: Map<string, WatchedPart>,
  ): void {
    for (const [part, each] of Object.entries(this.#plan.parts)) {
      if (each.kind === 'capability') {
        Object.assign(parts, { [part]: each.open(needed.get(each.of), call, held) });
        Object.assign(reading, { [part]: each.look(needed.get(each.of)) });
        const { undoLog } = needed.get(each.of) as Partial<TablesState>;
        watched.set(part, { undoLog, readsTables: each.readsTables === true });
      } else if (each.kind === 'effect') {
        Object.assign(parts, { [part]: starterOf(`${this.#name}.${part}`, each['~effect'], call) });
      } else if (each.kind === 'feature') {
        const other = needed.get(this.#names.of(each as never, this.#name)) as FeatureState;
        Object.assign(parts, { [part]: other.lent ?? other.beside });
        Object.assign(reading, { [part]: other.beside });
        if (other.lent !== undefined) call.borrowsFrom(other.call);
        watched.set(part, { undoLog: other.undoLog, readsTables: true });
      }
    }
  }

  /** Rules get a layer's tiles in place of its table. */
  #addLayers(
    tables: readonly OwnTable[],
    contexts: readonly Context[],
    { needed, call, watched }: { needed: NeededStates; call: Call; watched: Map<string, WatchedPart> },
  ): void {
    for (const { part, stored } of tables.filter((each) => this.#plan.parts[each.part]?.kind === 'layer')) {
      const [written, read] = joinLayer(this.#plan, needed, stored, call);
      for (const [at, context] of contexts.entries()) Object.assign(context, { [part]: at === 0 ? written : read });
      // A tile also depends on whether its map is open.
      watched.set(PLOTS, { undoLog: (needed.get(PLOTS) as TablesState | undefined)?.undoLog, readsTables: true });
    }
  }

  #lent(parts: Context): Context | undefined {
    if (!supports(this.#plan, 'lent-parts')) return undefined;
    return Object.freeze(Object.fromEntries(this.#of.map(({ part }) => [part, parts[part]])));
  }

  /**
   * A part named `__proto__` needs its field beforehand, or it would become the prototype. Rules of earlier API levels never
   * got such a part, and their entries must replay as they were decided.
   */
  #emptyContext(): Record<string, unknown> {
    const { apiLevel, parts } = this.#plan;
    return supports({ apiLevel }, 'any-part-name') && Object.hasOwn(parts, '__proto__')
      ? { ['__proto__']: undefined }
      : {};
  }

  /** What the state has besides its author's tables. */
  #remembered(
    tables: readonly OwnTable[],
    { undoLog, call, last }: Pick<FeatureState, 'undoLog' | 'call' | 'last'>,
  ): Remembered {
    const columns = this.#dueColumns(tables, false);
    const { saved } = this.#plan;
    if (saved !== undefined) {
      const savedRows = ({ part, stored }: OwnTable): Following => ({
        nextId: () => call.order + (saved.tables[part]?.skipsLostNumbers ? lostNumbers(call.here) : 0),
        nowMs: () => call.nowMs,
        deleted(row) {
          const kept = saved.tables[part]?.archivedLast?.(row as never);
          if (kept !== undefined) last.note(stored.name, stored.keyOf(row) as Fact['key'], kept);
        },
      });
      return { due: new TimedRows(columns), tables: [], hidden: undefined, followingOf: savedRows };
    }
    const reachedTable = createTable(this.#reached, undoLog) as unknown as Stored<ReachedRow>;
    const againTable = createTable(this.#again, undoLog) as unknown as Stored<AgainRow>;
    const reached = new Reached(reachedTable);
    const due = new DueRows(columns, reached, againTable);
    const all = [reachedTable, againTable] as unknown as readonly Stored[];
    return {
      due,
      tables: all,
      hidden: { reached: reachedTable, again: againTable, aliases: this.#aliases() },
      followingOf: (of) => {
        const isTimed = columns.some(({ table }) => table === of.stored);
        const names = this.#namesOf(of.part, of.table.formerly);
        return followingOf({ ...of, call, due: isTimed ? due : undefined, reached, names });
      },
    };
  }

  /** Code of the first API level may find its hidden state under a former name. Newer code always finds it moved. */
  #namesOf(name: string, formerly: string | undefined): readonly string[] {
    return formerly === undefined || supports(this.#plan, 'renames') ? [name] : [name, formerly];
  }

  #columnNames(part: string, { formerly, columns }: Table, column: string): readonly string[] {
    const ofColumn = this.#namesOf(column, columns[column]?.['~column'].formerly);
    return this.#namesOf(part, formerly).flatMap((name) => ofColumn.map((each) => `${name}.${each}`));
  }

  #aliases(): HiddenTables['aliases'] {
    const all = this.#of.flatMap(({ part, table }) => [
      this.#namesOf(part, table.formerly),
      ...Object.keys(table.columns).map((column) => this.#columnNames(part, table, column)),
    ]);
    const inUse = new Set(all.map(([name]) => name));
    return new Map(
      all.flatMap(([name = '', ...former]) => former.filter((each) => !inUse.has(each)).map((each) => [each, name])),
    );
  }

  #dueColumns(tables: readonly OwnTable[], isSeeing: boolean): readonly DueColumn[] {
    const timed = this.#plan.due.filter(
      ({ sees, metres }) => metres === undefined && (sees !== undefined) === isSeeing,
    );
    return timed.map(({ at }) => {
      const { part, column } = this.#timeColumn(at);
      const { table, stored } = tables.find((each) => each.part === part) as OwnTable;
      const [tableWas = part, columnWas = column] = [table.formerly, table.columns[column]?.['~column'].formerly];
      const formerNames = [`${tableWas}.${columnWas}`, `${tableWas}.${column}`, `${part}.${columnWas}`];
      return { names: this.#columnNames(part, table, column), formerNames, table: stored, column };
    });
  }

  #timeColumn(at: string): { readonly part: string; readonly column: string } {
    const [part = '', column = ''] = at.split('.');
    const found = this.#of.find((each) => each.part === part)?.table.columns[column]?.['~column'];
    if (found?.traits.includes('time') === true) return { part, column };
    throw new InvalidInputError(`"${this.#name}" waits for ${at}, which is no column of time: make it t.time`);
  }
}

function engineStates(needed: NeededStates): Pick<FeatureState, 'plots' | 'ledger' | 'orders' | 'placeOfObject'> {
  return {
    plots: needed.get(PLOTS) as Plots | undefined,
    ledger: needed.get(holdings.of) as Ledger | undefined,
    orders: needed.get(ORDERS) as OrdersState | undefined,
    placeOfObject: objectPlaces(needed),
  };
}

interface OwnTable {
  readonly part: string;
  readonly table: Table;
  readonly stored: Stored<Row>;
}

interface Remembered {
  readonly due: DueWork;
  readonly tables: readonly Stored[];
  readonly hidden: HiddenTables | undefined;
  followingOf(table: OwnTable): Following;
}

function followingOf(
  o: OwnTable & {
    readonly call: Call;
    /** Absent where no rule waits for a time in the table. */
    readonly due: DueRows | undefined;
    readonly reached: Reached;
    readonly names: readonly string[];
  },
): Following {
  const { part, names, table, stored, call, due, reached } = o;
  const bags: BagMeans = {
    nextNumber() {
      const { count, number } = nextBag(call.here, call.nowMs);
      reached.set(BAG_COUNT, { count, key: null });
      const bag = call.tap?.id(number) ?? number;
      call.onNewBag?.(bag);
      return bag;
    },
    dropped: (dropped) => call.dropsBag(dropped),
  };
  return {
    bags: bagColumnsOf(table.columns).length === 0 ? undefined : new RowBags(stored.name, table.columns, bags),
    nextId() {
      const count = (reached.of(names)?.count ?? 0) + 1;
      reached.set(part, { count, key: null });
      const id = idIn(call.here, count);
      return call.tap?.id(id) ?? id;
    },
    // Release 0.2.0 refused every number.
    isNextId: (id) => isRevised(call.here, 'next-ids') && id === idIn(call.here, (reached.of(names)?.count ?? 0) + 1),
    skipIds(count) {
      if (count > (reached.of(names)?.count ?? 0)) reached.set(part, { count, key: null });
    },
    nowMs: () => call.nowMs,
    needsWholeKey: true,
    written: due === undefined ? undefined : (key, former, row) => due.written(stored, key, { former, row }),
    deleted: () => undefined,
  };
}

export function tablePlan(name: string, { columns, found, compound, owner }: Table): Plan<Fields> {
  const having = (...traits: readonly Trait[]): readonly string[] =>
    Object.keys(columns).filter((each) => traits.some((trait) => columns[each]?.['~column'].traits.includes(trait)));
  const facts = Object.entries(columns).map(([column, { '~column': fact }]) => [column, fact] as const);
  const [place] = having('place');
  const defaults = facts
    .filter(([, { initial }]) => initial !== undefined)
    .map(([column, { initial }]) => [column, initial]);
  const was = facts.flatMap(([column, { formerly: before }]) => (before === undefined ? [] : [[column, before]]));
  const personal = markOfFields(personalMarks(columns));
  return {
    name,
    columns: fieldsOf(columns),
    key: having('key'),
    unique: having('unique'),
    ...(having('bag').length === 0 ? {} : { bags: having('bag') }),
    by: owner === undefined || having('key').length === 1 ? having('index') : [...new Set([owner, ...having('index')])],
    ...(owner === undefined ? {} : { owner }),
    ...(place === undefined || Object.keys(found ?? {}).length > 0 ? {} : { manyOf: [place] }),
    many: (place === undefined
      ? found
      : { ...found, [NEAR]: (row: Row) => cellsOf(row[place] as Spot | null) }) as Required<Plan<Fields>>['many'],
    ordered: having('index', 'time'),
    ...(Object.keys(compound).length === 0 ? {} : { compound: new Map(Object.entries(compound)), ranksOf }),
    isOrdered: true,
    defaults: Object.fromEntries(defaults) as Row,
    was: Object.fromEntries(was) as Readonly<Record<string, string>>,
    inner: Object.fromEntries(facts.map(([column, { fields }]) => [column, innerFields(fields)])),
    ...(personal?.kind === 'fields' ? { personal: personal.of } : {}),
  };
}

/**
 * The archive has neither raw bytes, nor places and the times of rules that look around: each step of a creature would be a line of the
 * audit log, which nobody removes.
 */
function toldOf(part: string, { columns }: Table, { due, parts }: FeaturePlan): Pick<Plan<Fields>, 'told'> {
  // A layer's row holds hundreds of tiles.
  if (parts[part]?.kind === 'layer') return { told: [] };
  const looking = due.flatMap(({ at, sees }) => (sees === undefined ? [] : [at]));
  const isArchived = ({ traits, schema: { form } }: AnyColumn['~column']): boolean =>
    !traits.includes('place') && form !== undefined;
  const told = Object.entries(columns).flatMap(([name, column]) =>
    isArchived(column['~column']) && !looking.includes(`${part}.${name}`) ? [name] : [],
  );
  return told.length === Object.keys(columns).length ? {} : { told };
}

function savedAs(plan: Plan<Fields>, saved: SavedTable | undefined): Plan<Fields> {
  if (saved === undefined) return plan;
  const { timer, columns: _bound, archived: _computed, archivedLast: _last, delayed: _delayed, ...same } = saved;
  const timed = timer === undefined ? {} : { timer: { ...timer, isBehind: true } };
  return { ...plan, ...same, ...timed };
}

/** `reading`: what queries get, once the state is there. */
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

function innerFields(fields: Columns | undefined): InnerFields | undefined {
  if (fields === undefined) return undefined;
  const described = Object.entries(fields).map(([name, { '~column': facts }]) => {
    return [name, { was: facts.formerly, initial: facts.initial, inner: innerFields(facts.fields) }] as const;
  });
  return Object.fromEntries(described);
}

function fieldsOf(columns: Columns): Fields {
  return Object.fromEntries(
    Object.entries(columns).map(([name, each]: readonly [string, AnyColumn]) => [name, each['~column'].kept]),
  );
}

/** Returns the table `feature.part`. It ignores the name of the feature, which may be a former one. */
export function tableNamed({ tables }: FeatureState, of: string): Stored | undefined {
  const part = of.slice(of.indexOf('.'));
  return tables.find(({ name }) => name.endsWith(part));
}
