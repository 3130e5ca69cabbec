// Connects the tables of a regional feature's state with the guard of its log, before each rule.
//
// Each such state has one. In a log without zones, tables are watched only for findings.
import { reach } from '../../world/findings/rule-reach.ts';
import { runningFeaturesOf } from '../../world/core/log-features.ts';
import type { RunningFeature } from '../../world/core/running-features.ts';
import { zoneGuardOf } from '../../world/division/zone-guard.ts';
import { rowId } from '../../world/zones/pointers.ts';
import { keyText } from '../../world/partitions/table-zoning.ts';
import { zonedFeatures } from '../../world/zones/zoned-features.ts';
import type { ZoneGuard } from '../../world/partitions/zoning.ts';
import type { ReadRows, Row } from '../core/rows.ts';
import { type Guarded, RowWatch, touch, type WatchedTable } from './row-watch.ts';
import { ground, type Movement, type RuleContext } from './rule-ground.ts';
import { TableReach } from './table-reach.ts';
import type { LatLon } from '../../base/earth.ts';
import type { Plots } from '../../world/maps/plots.ts';
import type { Value } from '../../world/tables/slots.ts';
import type { RuleGuard, Call } from '../core/entry.ts';

export interface ViewedTable extends WatchedTable {
  /** The objects by which rules reach the table. */
  readonly views: readonly ReadRows[];
}

function playersOnly(guard: ZoneGuard): Guarded['guard'] {
  return { touches: (player) => guard.touches(player), missed() {}, found() {}, looked() {} };
}

export class ZonedRules implements Guarded, RuleGuard {
  guard: Guarded['guard'];
  waits: Guarded['waits'];
  onScan: Guarded['onScan'];
  /** It's set in a world with maps. */
  plots: Plots | undefined;
  readonly #feature: string;
  readonly #tables: readonly ViewedTable[];
  /** The rules also reach the tables of these states. */
  readonly #needed: readonly ZonedRules[];
  #isWatching = false;
  #isChecking = false;
  /** A publish replaces the log's features, and may change which features are zoned. */
  #parts: readonly RunningFeature[] | undefined;
  #isZoned = false;

  constructor(feature: string, tables: readonly ViewedTable[] = [], needed: readonly ZonedRules[] = []) {
    this.#feature = feature;
    this.#tables = tables;
    this.#needed = needed;
  }

  /**
   * Reports what the next rule touches, and returns the guard. Returns `undefined` unless the feature is zoned here.
   * `staysHere` marks a rule that can't go to another log, such as a timer. Rows that have left are simply gone for it.
   */
  follow(context: RuleContext, staysHere?: boolean): ZoneGuard | undefined {
    // A time limit may have cut a query off on this node alone. Its checks must not reach this rule's guard.
    reach.stop();
    const found = zoneGuardOf(context);
    if (found === undefined && this.guard === undefined) return undefined;
    const guard = found !== undefined && this.#isZonedIn(context) ? found : undefined;
    const heard = guard && staysHere === true ? playersOnly(guard) : guard;
    this.#tell(heard, guard);
    for (const other of this.#needed) other.#tell(heard, guard);
    return guard;
  }

  touches(player: number): void {
    this.guard?.touches(player);
  }

  /** Reports the row of a timer or turn, and its owner. The rule has the row without asking for it. */
  runsFor(name: string, row: Row): void {
    const table = this.#tables.find((each) => each.name === name);
    if (table === undefined) return;
    const { home, stored } = table;
    this.waits?.reaches(name, stored.keyOf(row), 'key');
    if (home.kind === 'player') touch(this, row[home.column]);
    else if (home.kind === 'row') this.waits?.reaches(home.of, row[home.column], 'key');
    this.usesThing(name, stored.keyOf(row));
  }

  usesThing(name: string, key: Value): void {
    const table = this.waits?.hasMovingMap?.() === true ? this.#tables.find((each) => each.name === name) : undefined;
    if (table === undefined || table.home.kind === 'player') return;
    const { home, stored, hasId, placeOfObject } = table;
    const value = stored.get(key)?.[home.column];
    if (home.kind === 'row') return value === undefined ? undefined : this.usesThing(home.of, value as Value);
    const own = home.kind === 'place' ? (value as LatLon | undefined) : undefined;
    const place = own ?? (hasId || typeof key !== 'number' ? undefined : placeOfObject?.(key));
    if (place !== undefined) this.waits?.usesPlace?.(place);
  }

  /** Returns the player with whom this row travels, if it has one. */
  ownerOf(name: string, row: Row): number | undefined {
    const home = this.#tables.find((each) => each.name === name)?.home;
    return home?.kind === 'player' ? (row[home.column] as number) : undefined;
  }

  /** Names the thing with which this row travels, as a pointer does. That may be the row itself. */
  thingOf(name: string, row: Row): string | undefined {
    const { home, stored } = this.#tables.find((each) => each.name === name) ?? {};
    if (home === undefined || stored === undefined || home.kind === 'player') return undefined;
    return home.kind === 'row'
      ? rowId(home.of, keyText(row[home.column] as Value))
      : rowId(name, keyText(stored.keyOf(row)));
  }

  /** Looks for findings in the rule that has just begun, if the feature would run in zones. */
  check(context: RuleContext, movement: Movement): void {
    if (!this.#isZonedIn(context)) return;
    if (!this.#isChecking) for (const rules of [this, ...this.#needed]) rules.#watch();
    this.#isChecking = true;
    ground.begin(context, movement, this.plots);
  }

  /** Reports each scan of the feature's tables from now on, also in a log without zones. */
  reportScans(onScan: NonNullable<Guarded['onScan']>): void {
    this.onScan = onScan;
    this.#watch();
  }

  #isZonedIn(context: RuleContext): boolean {
    const parts = runningFeaturesOf(context as Parameters<typeof runningFeaturesOf>[0]);
    if (parts !== this.#parts) {
      const { zoned } = zonedFeatures(parts.map(({ feature }) => feature));
      [this.#parts, this.#isZoned] = [parts, zoned.some(({ name }) => name === this.#feature)];
    }
    return this.#isZoned;
  }

  #tell(guard: Guarded['guard'], waits: Guarded['waits']): void {
    this.waits = waits;
    this.guard = guard;
    if (guard !== undefined) this.#watch();
  }

  #watch(): void {
    if (this.#isWatching) return;
    this.#isWatching = true;
    const reaches = new Map(this.#tables.map((table) => [table.name, new TableReach(table)]));
    for (const table of this.#tables) {
      const reached = reaches.get(table.name);
      if (reached !== undefined && table.home.kind === 'row') reached.anchors = reaches.get(table.home.of);
      const watch = new RowWatch(table, this, reached);
      for (const view of table.views) view.watch = watch;
    }
  }
}

/** Returns `undefined` unless the call belongs to a regional feature. */
export function zonedRulesOf(call: Call | undefined): ZonedRules | undefined {
  return call?.guard as ZonedRules | undefined;
}
