// Gives a studio's feature the command `$restore`, which sets rows of one table back.
//
// `bluemarble rows restore` sends it. Each row is a rule of its own, so a refused row stops no other.
// 1. A row changes only if it's still as the command has seen it.
// 2. No goods move. A row keeps its bags, a returning row gets empty ones, and a row with a filled bag stays.
// 3. In a divided region, only one log may add a given row. So no row exists twice.
import { type Decision, done } from '../../base/errors.ts';
import { exactDecimals } from '../../wire/decimals.ts';
import { counterOf } from '../../wire/economy/journeys.ts';
import { formOf } from '../../wire/schema.ts';
import type { Spot } from '../../wire/spot.ts';
import {
  isSameValue,
  packedResults,
  type RestoredRow,
  restoreRows,
  type RowResult,
  type RowsRestore,
} from '../../wire/staff/row-search.ts';
import type { Correctable, Restorable } from '../../world/rows/corrections.ts';
import { type Command, command, type CommandContext, type Feature } from '../../world/core/feature.ts';
import { runningFeaturesOf } from '../../world/core/log-features.ts';
import type { LaidMap } from '../../world/maps/laid-map.ts';
import { plotAt } from '../../world/terrain/plot-grid.ts';
import type { Table as Stored } from '../../world/tables/table.ts';
import { birthLog, hasId } from '../../world/zones/birth-logs.ts';
import { doubt, rowId } from '../../world/zones/pointers.ts';
import { type Home, keyText, type ZonedState } from '../../world/partitions/table-zoning.ts';
import { zoneHooksOf } from '../../world/division/zone-guard.ts';
import type { Zone } from '../../world/zones/zone.ts';
import type { RuleOptions } from '../core/entry.ts';
import type { FeatureState } from '../core/feature-state.ts';
import { WAITS_FOR_ROWS } from '../core/unpaid-waits.ts';
import { runForStaff } from '../pending/pending-command.ts';
import { nestedContextOf } from '../../world/core/nested-context.ts';
import type { Described } from '../core/described.ts';
import { type Row, WrittenRows } from '../core/rows.ts';
import { type Table, having } from '../core/table.ts';
import { tableHomes } from '../zones/table-homes.ts';
import { checkedKeyOf, orRefusal, refusal } from './correct-row.ts';
import type { WithPlots } from '../maps/world-maps.ts';

type Rules = Restorable & Pick<Correctable, 'plans'>;

export function restoreCommand(o: Described, rules: Rules, options: RuleOptions): Command<FeatureState> {
  // The command fetches players' rows. It doesn't follow things, because each may be in another zone.
  const staying = { ...options, staysHere: true } as const;
  const apply = (state: FeatureState, { table, rows }: RowsRestore, context: CommandContext): Decision<unknown> => {
    const features = runningFeaturesOf(context).map(({ feature }) => feature);
    const fault = rules.tableFault(table, features);
    if (fault !== undefined) return refusal(fault);
    const restore = new TableRestore({ ...o, rules, state, context, part: table, features });
    const [takeBack, results] = [nestedContextOf(context).mark(), new Array<RowResult>()];
    for (const row of rows) {
      const decision = runForStaff(state, context, staying, () => orRefusal(() => restore.put(row)));
      if (decision === WAITS_FOR_ROWS) {
        takeBack();
        return decision;
      }
      results.push(
        decision.kind === 'done' ? (decision.value as RowResult) : { refused: decision.detail ?? decision.reason },
      );
    }
    return done(packedResults(results));
  };
  return command('operator', restoreRows, apply as never);
}

interface TableRestoreOptions extends Described {
  readonly rules: Rules;
  readonly state: FeatureState;
  readonly context: CommandContext;
  readonly part: string;
  readonly features: readonly Feature[];
}

class TableRestore {
  readonly #o: TableRestoreOptions;
  readonly #table: Table;
  readonly #rows: WrittenRows;
  readonly #stored: Stored<Row>;
  readonly #home: Home | undefined;
  /** It's `undefined` unless zones share the feature's rows. */
  readonly #zone: Zone | undefined;

  constructor(options: TableRestoreOptions) {
    const { name, plan, rules, state, context, part } = options;
    const zone = zoneHooksOf(context)?.zone as Zone | undefined;
    this.#o = options;
    this.#table = plan.parts[part] as Table;
    this.#rows = state.parts[part] as WrittenRows;
    this.#stored = state.tables.find((each) => each.name === rules.plans.get(part)?.name) as Stored<Row>;
    this.#home = plan.guarantee === 'regional' ? tableHomes(name, plan).homes.get(part) : undefined;
    this.#zone = zone?.zoned.some(({ feature }) => feature.name === name) === true ? zone : undefined;
  }

  put(edit: RestoredRow): RowResult | Decision<never> {
    const { rules, part, features, context } = this.#o;
    const { was, set } = edit;
    const key = checkedKeyOf(this.#stored.plan, was ?? set ?? {});
    for (const [name, schema] of Object.entries(this.#stored.plan.columns))
      if (set !== null && Object.hasOwn(set, name)) schema.parse(exactDecimals(formOf(schema), set[name], name), name);
    this.#rows.watch?.writes(was ?? set ?? {});
    const before = this.#rows.get(key);
    if (before === undefined && this.#isElsewhere(key, was === null)) return 'elsewhere';
    if (!isSameValue(before ?? null, was)) return 'changed';
    if (set !== null && this.#lacksAnchor(set)) return 'elsewhere';
    const fault = rules.rowFault(part, edit, features, context.nowMs) ?? this.#mapFault({ ...was, ...set });
    if (fault !== undefined) return refusal(fault);
    if (set === null) this.#rows.delete(key);
    else this.#setTimers(was === null ? this.#insert(set) : this.#rows.update(key, set), edit.ran);
    return 'done';
  }

  /** Only the log that numbered a thing knows for sure that it's gone. */
  #isElsewhere(key: Row, isReturning: boolean): boolean {
    const [zone, table] = [this.#zone, `${this.#o.name}.${this.#o.part}`];
    if (zone === undefined || this.#home?.kind === 'player') return false;
    const id = rowId(table, keyText(this.#stored.keyOf(key)));
    const pointer = zone.state.pointers.get(id);
    if (pointer !== undefined) doubt(zone, pointer);
    if (pointer !== undefined || !isReturning) return pointer !== undefined;
    // This log would otherwise go on answering that the row is gone.
    zone.state.ended.delete(id);
    return hasId(zone, table) ? birthLog(zone, id) !== undefined : this.#home?.kind !== 'row' && !zone.isRegion;
  }

  #lacksAnchor(set: Row): boolean {
    const home = this.#home;
    if (home?.kind !== 'row' || set[home.column] === undefined) return false;
    const anchors = this.#o.state.parts[home.of.slice(this.#o.name.length + 1)] as WrittenRows;
    return anchors.get(set[home.column] as never) === undefined;
  }

  /** Another instance may lie on the same plot by now, and its rows must stay as they are. */
  #mapFault(row: Row): string | undefined {
    const { plots, placeOfObject }: ZonedState & WithPlots = this.#o.state;
    if (plots === undefined) return undefined;
    const places =
      this.#home?.kind === 'object'
        ? [placeOfObject?.(Number(row[this.#home.column]))]
        : having(this.#table, 'place').flatMap((name) => (row[name] as Spot | null) ?? []);
    const lasts = (map: LaidMap | undefined): boolean => map?.isInstance === false && !map.isFurtherChannel;
    const isLasting = places.every((place) => place && (plotAt(place) < 0 || lasts(plots.mapAt(place))));
    return isLasting ? undefined : 'it lies in an instance, or on a map that is gone';
  }

  #insert(row: Row): Row {
    // The whole world may have gone back since, and the table would then give these numbers again.
    for (const name of having(this.#table, 'auto')) {
      const counter = counterOf(this.#o.context.here, Number(row[name]));
      if (counter !== undefined) WrittenRows.skipIds(this.#rows, counter);
    }
    return WrittenRows.insertAsIs(this.#rows, row);
  }

  /** The row's timers go on from where they stood, as if it had come from another zone. */
  #setTimers(row: Row, ran: readonly string[]): void {
    const { state, context } = this.#o;
    const over = ran.filter((column) => Number(row[column]) <= context.nowMs);
    state.timers?.leave(this.#stored, row);
    state.timers?.arrive(this.#stored, row, Object.fromEntries(over.map((column) => [column, null])));
  }
}
