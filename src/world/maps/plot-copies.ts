// Tells the other logs of a region what this log does to its register, and reserves plots so that any log can open instances.
//
// In a region with zones, each log has a copy of the whole register. `plot-zoning.ts` takes the news.
// 1. Only the region's own log hands out plots and IDs. A zone opens instances on the plots that are reserved for it.
// 2. An instance lives in the log that serves its plot, whichever log has opened it.
import type { TileOwners } from '../../base/zone-tiles.ts';
import { integer } from '../../wire/schema.ts';
import { createTable } from '../tables/of-tables.ts';
import type { RowOf } from '../tables/plan.ts';
import type { Table } from '../tables/table.ts';
import type { UndoLog } from '../tables/undo-log.ts';
import type { ZoneLink } from '../partitions/zoning.ts';
import type { Blueprint } from '../terrain/atlas.ts';
import type { Floor } from './floors.ts';
import type { Opener } from './openers.ts';
import { plotBeside } from '../terrain/plot-beside.ts';
import { FIRST_INSTANCE_PLOT, originOf, PLOT_COUNT } from '../terrain/plot-grid.ts';
import type { PlotRegister, PlotRow } from './plot-register.ts';
import { PLOTS } from '../terrain/terrain.ts';

/** A zone can open this many instances before it needs an answer from its region's log. */
export const RESERVED_PER_ZONE = 32;

const INSTANCE_PLOTS = PLOT_COUNT - FIRST_INSTANCE_PLOT;
/** Each instance lies a row and 81 columns from the last, so a few in a row land in all zones. It reaches every plot. */
const STRIDE = 209;
/** Instances count apart from maps in a region with zones. So each log gives a newly published map the same ID. */
export const ZONED_IDS: number = 2 ** 30;
const FIRST_TOTALS = { key: 1, code: '', lastId: ZONED_IDS, lastPlot: FIRST_INSTANCE_PLOT, stamp: 0, settled: 0 };

const count = integer(0, Number.MAX_SAFE_INTEGER);
const columns = { plot: count, id: count, log: count };
export type Reservation = RowOf<typeof columns>;

type Free = Pick<PlotRow, 'id' | 'plot'>;

export type PlotNews =
  /** Lists the region's maps and vacant plots. `isFirst` marks the first news that a zone gets. */
  | { readonly kind: 'maps'; readonly rows: readonly PlotRow[]; readonly lastId: number; readonly isFirst: boolean }
  | { readonly kind: 'opened'; readonly rows: readonly PlotRow[] }
  | { readonly kind: 'closes'; readonly id: number; readonly atMs: number }
  | { readonly kind: 'floors'; readonly rows: readonly Floor[] }
  | { readonly kind: 'opener'; readonly row: Opener }
  /** A player was on a floor of this dungeon. */
  | { readonly kind: 'visited'; readonly first: number }
  | { readonly kind: 'freed'; readonly id: number }
  /** Says which rules of `.opened` have run on plots that change logs. */
  | { readonly kind: 'told'; readonly rows: readonly Pick<PlotRow, 'id' | 'edition' | 'told'>[] }
  /** A zone of a world with channels needs reservations among its own plots. */
  | { readonly kind: 'wants'; readonly log: number }
  | { readonly kind: 'reserved' | 'returned'; readonly rows: readonly Reservation[] };

export class PlotCopies {
  /** The region's own log lists the reservations of all zones, and a zone its own. */
  readonly reserved: Table<Reservation, number>;
  /** Each way into `$plots` sets it first. It's `undefined` in a log without zones. */
  link: ZoneLink | undefined;
  readonly #plots: PlotRegister;
  #listed: { readonly owners: TileOwners; readonly logs: readonly number[] } | undefined;

  constructor(plots: PlotRegister, undoLog: UndoLog) {
    this.#plots = plots;
    this.reserved = createTable(
      { name: `${PLOTS}.reserved`, columns, key: 'plot', told: [], isFrozen: false },
      undoLog,
    );
  }

  /** Whether this log has ever had a reservation. */
  get isInUse(): boolean {
    return this.#plots.totals.has(FIRST_TOTALS.key);
  }

  serves(plot: number): boolean {
    return this.link === undefined || this.logOf(plot) === this.link.number;
  }

  logOf(plot: number): number | undefined {
    return this.link?.owners.logAt(originOf(plot));
  }

  /** Lists the logs that serve plots for instances. A region without zones lists none. */
  logsWithPlots(): readonly number[] {
    const owners = this.link?.owners;
    if (owners === undefined) return [];
    if (this.#listed?.owners !== owners) {
      const logs = Array.from({ length: INSTANCE_PLOTS }, (_, at) => owners.logAt(originOf(FIRST_INSTANCE_PLOT + at)));
      this.#listed = { owners, logs: [...new Set(logs)] };
    }
    return this.#listed.logs;
  }

  /** Returns a plot of that log on which this one may open an instance. */
  freePlotIn(log: number): number | undefined {
    if (!this.logsWithPlots().includes(log)) return undefined;
    const free =
      this.link?.number === this.link?.region
        ? this.#freeAfter((this.#plots.totals.get(FIRST_TOTALS.key)?.lastId ?? 0) * STRIDE)
        : Array.from(this.reserved, ({ plot }) => plot).values();
    return free.find((plot) => this.logOf(plot) === log);
  }

  askForOwnPlots(): void {
    const { link } = this;
    if (link === undefined || link.number === link.region || !this.logsWithPlots().includes(link.number)) return;
    if (this.#ownReservations(link.number) < RESERVED_PER_ZONE) this.tell({ kind: 'wants', log: link.number });
  }

  /** The region's own log reserves a zone's own plots for it. So a player who changes maps stays in their zone. */
  reserveOwn(log: number): void {
    if (this.link?.number !== this.link?.region) return;
    this.#reserve(log, RESERVED_PER_ZONE - this.#ownReservations(log), () =>
      this.freePlotIn(log) === undefined ? undefined : this.#nextFree(undefined, log),
    );
  }

  tell(news: PlotNews, to?: number): void {
    this.link?.tell(PLOTS, JSON.stringify(news), to);
  }

  /** The region's own log tells all zones after a publish, and a zone `to` that is new. */
  tellMaps(to?: number): void {
    const { link } = this;
    if (link === undefined || link.number !== link.region) return;
    const open = this.#plots.rows.by('isInstance', false).filter(({ isClosing }) => !isClosing);
    const rows = [...this.#plots.vacant, ...open];
    this.tell({ kind: 'maps', rows, lastId: this.#plots.lastId, isFirst: to !== undefined }, to);
  }

  /** Returns `undefined` if this log has no plot left. If it can, it takes a plot in the same log as the plot `beside`. */
  addInstance(blueprint: Blueprint, nowMs: number, beside?: number): PlotRow | undefined {
    const { link } = this;
    if (link === undefined) {
      const { lastId, hasChannels } = this.#plots;
      // A split takes whole tiles, so it can divide only channels that are scattered.
      const [scattered] = hasChannels ? this.#freeAfter(lastId * STRIDE) : [];
      return this.#plots.addInstance(blueprint, nowMs, this.#freeBeside(beside, lastId) ?? scattered);
    }
    // Events from queues run in the region's own log, so that log deals its instances out. A zone with channels keeps its own.
    const free =
      link.number === link.region
        ? this.#nextFree(beside, this.#logInTurn())
        : this.#nextReserved(beside ?? (this.#plots.hasChannels ? this.freePlotIn(link.number) : undefined));
    if (free === undefined) return undefined;
    this.reserved.delete(free.plot);
    return this.#plots.addReserved(blueprint, free, nowMs);
  }

  /** The region's own log fills up a zone's reservations, as far as plots are free. */
  reserveFor(log: number, beside?: number): void {
    const held = [...this.reserved].filter((each) => each.log === log).length;
    this.#reserve(log, RESERVED_PER_ZONE - held, () => this.#nextFor(log, beside));
  }

  /** A zone takes what its region has reserved for it. With channels, its own plots replace those of other logs. */
  take(rows: readonly Reservation[]): void {
    this.#plots.totals.put(FIRST_TOTALS);
    for (const row of rows) this.reserved.put(row);
    const surplus = this.#plots.hasChannels ? Math.max(0, this.reserved.size - RESERVED_PER_ZONE) : 0;
    const returned = [...this.reserved].filter(({ plot }) => !this.serves(plot)).slice(0, surplus);
    this.release(returned);
    if (returned.length > 0) this.tell({ kind: 'returned', rows: returned });
  }

  release(rows: readonly Reservation[]): void {
    for (const { plot, id } of rows) if (this.reserved.get(plot)?.id === id) this.reserved.delete(plot);
  }

  #reserve(log: number, max: number, next: () => Free | undefined): void {
    const rows: Reservation[] = [];
    while (rows.length < max) {
      const free = next();
      if (free === undefined) break;
      rows.push(this.reserved.insert({ ...free, log }));
    }
    if (rows.length > 0) this.tell({ kind: 'reserved', rows }, log);
  }

  /** Each split halves the region's plots, so chance would give the first zone half of all instances. */
  #logInTurn(): number | undefined {
    if (this.link === undefined) return undefined;
    const logs = this.logsWithPlots();
    return logs[(this.#plots.totals.get(FIRST_TOTALS.key)?.lastId ?? 0) % logs.length];
  }

  /** Takes a plot of the log in which this zone has the fewest reservations. It prefers one near `beside`. */
  #nextFor(zone: number, beside: number | undefined): Free | undefined {
    if (this.link === undefined) return this.#nextFree(beside);
    const own = [...this.reserved].filter(({ log }) => log === zone);
    const byLog = Map.groupBy(own, ({ plot }) => this.logOf(plot));
    const heldIn = (log: number | undefined): number => byLog.get(log)?.length ?? 0;
    const [log] = this.logsWithPlots().toSorted((one, other) => heldIn(one) - heldIn(other));
    const isBeside = beside !== undefined && heldIn(this.logOf(beside)) <= heldIn(log);
    return this.#nextFree(isBeside ? beside : undefined, log);
  }

  #ownReservations(log: number): number {
    return [...this.reserved].filter((each) => each.log === log && this.logOf(each.plot) === log).length;
  }

  #nextReserved(beside: number | undefined): Reservation | undefined {
    const { reserved, link } = this;
    const near =
      beside === undefined
        ? undefined
        : plotBeside(
            beside,
            Array.from(reserved, ({ plot }) => plot),
            link?.owners,
          );
    return near === undefined ? reserved.oldest : reserved.get(near);
  }

  /** Prefers a plot near `beside`, and then one that `log` serves. */
  #nextFree(beside: number | undefined, log?: number): Free | undefined {
    const { totals } = this.#plots;
    const before = totals.get(FIRST_TOTALS.key) ?? FIRST_TOTALS;
    const near = this.#freeBeside(beside, before.lastId);
    const inTurn = (): Generator<number> => this.#freeAfter(before.lastPlot - FIRST_INSTANCE_PLOT);
    const wanted = near ?? (log === undefined ? undefined : inTurn().find((each) => this.logOf(each) === log));
    const [plot] = wanted === undefined ? inTurn() : [wanted];
    if (plot === undefined) return undefined;
    const lastPlot = near === undefined ? plot : before.lastPlot;
    return { id: totals.put({ ...before, lastId: before.lastId + 1, lastPlot }).lastId, plot };
  }

  /** Each search starts elsewhere, so that a plot seldom gets a new floor right after its last one has closed. */
  #freeBeside(beside: number | undefined, lastId: number): number | undefined {
    return beside === undefined ? undefined : plotBeside(beside, this.#freeAfter(lastId), this.link?.owners);
  }

  *#freeAfter(start: number): Generator<number> {
    for (let step = 1; step <= INSTANCE_PLOTS; step++) {
      const plot = FIRST_INSTANCE_PLOT + ((start + step * STRIDE) % INSTANCE_PLOTS);
      if (this.#plots.rows.count('plot', plot) === 0 && !this.reserved.has(plot)) yield plot;
    }
  }
}
