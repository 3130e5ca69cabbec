// Records which map or instance lies on each plot, and keeps that record in step with the world's code.
//
// 1. A map keeps its plot and its ID for as long as the code has its name, or gives that under `formerly`.
// 2. No ID is used twice, and no plot has two maps.
// 3. New code takes effect one entry before `settle` writes it down. Until then, reads answer as they will afterwards.
import { noteLimit } from '../../base/reached-limits.ts';
import type { LatLon } from '../../base/earth.ts';
import { invariant } from '../../base/errors.ts';
import { boolean, integer, list, nullable, text } from '../../wire/schema.ts';
import type { Surroundings } from '../core/feature.ts';
import { isRevised } from '../core/revision.ts';
import { type LayerCode, RegionLayers } from '../layers/region-layers.ts';
import { createTable } from '../tables/of-tables.ts';
import type { RowOf } from '../tables/plan.ts';
import type { Table } from '../tables/table.ts';
import type { UndoLog } from '../tables/undo-log.ts';
import { type Atlas, type Blueprint, blueprintFor, MAPS_MAX } from '../terrain/atlas.ts';
import { LaidMap } from './laid-map.ts';
import type { MapLayout } from './map-layout.ts';
import { PlacedRows } from '../terrain/placed-rows.ts';
import { FIRST_INSTANCE_PLOT, PLOT_COUNT, plotAt } from '../terrain/plot-grid.ts';
import { PLOTS } from '../terrain/terrain.ts';

/** No log has more features. */
export const FEATURES_MAX = 256;

/** A removed map's row gets this name, so that a later map of its name doesn't take the row. */
const VACANT = '$removed';
/** No map's ID is this high, because its objects' IDs wouldn't be safe integers. */
const CLEARING_IDS: number = 2 ** 40;
/** With realms, published maps count from here. Otherwise their IDs would depend on each realm's instances. */
const REALM_IDS: number = 2 ** 29;

const count = integer(0, Number.MAX_SAFE_INTEGER);
const name = text(0, 64);

const plotColumns = {
  id: count,
  plot: count,
  name,
  /** The name by which `maps.get` finds it. Instances, originals and removed maps have none. */
  listedAs: nullable(name),
  isInstance: boolean(),
  /** A closing map has sent its players away, and its rows are being deleted. */
  isClosing: boolean(),
  hash: name,
  edition: name,
  /** The stamp of its closing, which moves its players. */
  changed: count,
  /** The features whose `opened` has run for this edition. */
  told: list(name, FEATURES_MAX),
  /** When the other features get their `opened`. */
  opensAtMs: nullable(count),
  closesAtMs: nullable(count),
  emptySinceMs: nullable(count),
  /** When the instance may have to close, or the next slice of a closing is due. */
  dueAtMs: nullable(count),
};
export type PlotRow = RowOf<typeof plotColumns>;

/** `stamp` is the last number that a `move`, a closing or a publish has drawn. `settled` is that of the last publish. */
const totalColumns = { key: count, code: name, lastId: count, lastPlot: count, stamp: count, settled: count };
type Totals = RowOf<typeof totalColumns>;
const NO_TOTALS: Totals = { key: 0, code: '', lastId: 0, lastPlot: PLOT_COUNT - 1, stamp: 0, settled: 0 };
/**
 * Maps count in row 0 of the totals, and zones in row 1. Each further row is a mark. `sweep` says that channels have
 * work to do. `region` has the region's number as its `lastId`. The others say that the saved state has that table.
 */
const MARKS = {
  floors: 2,
  impulses: 3,
  seats: 4,
  sweep: 5,
  boosts: 6,
  departures: 7,
  region: 8,
  openers: 9,
  edits: 10,
  waitingMoves: 11,
  levelStays: 12,
};
type Mark = keyof typeof MARKS;

/** What one version of a world's code says about maps. */
export interface MapsCode {
  readonly atlas: Atlas;
  /** Changes with the maps, their options, and the features that have `opened`. */
  readonly digest: string;
  readonly layers?: readonly LayerCode[];
}

export class PlotRegister {
  readonly rows: Table<PlotRow, number>;
  readonly totals: Table<Totals, number>;
  readonly placed: PlacedRows = new PlacedRows();
  readonly layers: RegionLayers;
  readonly #code: MapsCode;
  /** By plot. */
  readonly #laid = new Map<number, LaidMap>();

  constructor(code: MapsCode, undoLog: UndoLog) {
    const hidden = { told: [], isFrozen: false } as const;
    this.#code = code;
    this.layers = new RegionLayers(code.layers ?? []);
    this.totals = createTable({ ...hidden, name: `${PLOTS}.totals`, columns: totalColumns, key: 'key' }, undoLog);
    this.rows = createTable(
      {
        ...hidden,
        name: `${PLOTS}.plots`,
        columns: plotColumns,
        key: 'id',
        unique: ['plot', 'listedAs'],
        by: ['isInstance'],
        ordered: ['opensAtMs', 'dueAtMs'],
      },
      undoLog,
    );
  }

  get isSettled(): boolean {
    return this.#totals.code === this.#code.digest;
  }

  /** The highest ID of a map, apart from those that count from `REALM_IDS`. Instances count too, until the region has zones. */
  get lastId(): number {
    return this.#totals.lastId;
  }

  /** No map has a higher ID. */
  get highestId(): number {
    return Math.max(this.lastId, ...this.rows.by('isInstance', false).map(({ id }) => id));
  }

  /** Lists the maps in the order of their removal. */
  get layout(): MapLayout {
    const rows = this.rows.by('isInstance', false).toSorted((one, other) => one.changed - other.changed);
    const maps = rows.map(({ id, plot, name: mapName, listedAs, isClosing }) => ({
      id,
      plot,
      name: mapName,
      isListed: listedAs !== null,
      isClosing,
    }));
    return { code: this.#totals.code, lastId: this.lastId, maps };
  }

  /** The stamp of the last publish that concerned maps. */
  get settledStamp(): number {
    return this.isSettled ? this.#totals.settled : this.#totals.stamp + 1;
  }

  get start(): LaidMap {
    const map = this.named(this.#code.atlas.start);
    invariant(map !== undefined, 'the start map has a plot');
    return map;
  }

  /** For a map with channels, it returns the first. */
  named(listedAs: string): LaidMap | undefined {
    return this.#lay(this.#listed(listedAs) ?? this.#coming().find((row) => row.listedAs === listedAs));
  }

  /** Returns `undefined` for a map without channels. */
  originalOf(mapName: string): LaidMap | undefined {
    if (this.#code.atlas.channels?.has(mapName) !== true) return undefined;
    return this.#lay(this.#originalIn([...this.rows.by('isInstance', false), ...this.#coming()], mapName));
  }

  firstChannelOf(map: LaidMap): LaidMap {
    const first = this.named(map.name);
    invariant(first !== undefined, 'a map with channels has a first one');
    return first;
  }

  /** Also finds a map that is closing. */
  withId(id: number): LaidMap | undefined {
    return this.#lay(this.rows.get(id) ?? this.#coming().find((row) => row.id === id));
  }

  /** Also finds a map that is closing. */
  at(place: LatLon): LaidMap | undefined {
    const plot = plotAt(place);
    return this.#lay(this.rows.by('plot', plot)[0] ?? this.#coming().find((row) => row.plot === plot));
  }

  /** Returns the map only if players can be on it. */
  open(id: number): LaidMap | undefined {
    const row = this.rows.get(id);
    if (row === undefined) return this.withId(id);
    return row.isClosing ? undefined : this.#lay(row);
  }

  allOpen(): readonly LaidMap[] {
    const rows = [...this.rows.by('isInstance', false), ...this.#coming(), ...this.rows.by('isInstance', true)];
    return rows.flatMap((row) => (row.isClosing || isOriginal(row) ? [] : (this.#lay(row) ?? [])));
  }

  get hasChannels(): boolean {
    return this.#code.atlas.channels !== undefined;
  }

  /** Lists a map's open channels, the oldest first. */
  channelsOf(mapName: string): readonly LaidMap[] {
    const rows = this.rows.by('isInstance', true).filter((row) => this.#blueprintOf(row)?.name === mapName);
    const further = rows.flatMap(({ id }) => this.open(id) ?? []).sort((one, other) => one.id - other.id);
    return [this.named(mapName) ?? [], further].flat();
  }

  /** The number of this log's region. It's `undefined` until `noteRegion`. */
  get region(): number | undefined {
    return this.totals.get(MARKS.region)?.lastId;
  }

  /** Whether the gate `lasting-places` is open. The state says it, because news of other zones comes without a context. */
  get isRevised(): boolean {
    return this.isMarked('region');
  }

  /** Call it before an entry changes maps or saves places. */
  noteRegion(here: Surroundings): void {
    if (this.isRevised || !isRevised(here, 'lasting-places')) return;
    this.totals.put({ ...NO_TOTALS, key: MARKS.region, lastId: here.zoneOf ?? here.number, lastPlot: 0 });
  }

  isMarked(mark: Mark): boolean {
    return this.totals.has(MARKS[mark]);
  }

  mark(mark: Mark): void {
    this.totals.put({ ...NO_TOTALS, key: MARKS[mark], lastPlot: 0 });
  }

  unmark(mark: Mark): void {
    this.totals.delete(MARKS[mark]);
  }

  /** Returns the stamp of the closing or the removal of a map, or else 0. */
  changeOf(id: number): number {
    const row = this.rows.get(id);
    if (row === undefined) return 0;
    return row.isClosing || this.#blueprintOf(row) !== undefined ? row.changed : this.settledStamp;
  }

  nextStamp(): number {
    return this.totals.put({ ...this.#totals, stamp: this.#totals.stamp + 1 }).stamp;
  }

  /** Writes down what new code has added, changed and removed. `opensAtMs` is `null` in regions without maps. */
  settle(nowMs: number, opensAtMs: number | null): void {
    const stamp = this.settledStamp;
    const coming = this.#coming();
    for (const row of [...this.rows].filter(({ isClosing }) => !isClosing)) {
      const blueprint = this.#blueprintOf(row);
      if (blueprint === undefined) {
        this.close(row.id, nowMs, stamp);
        continue;
      }
      const { hash, edition } = blueprint;
      const told = edition === row.edition ? row.told : [];
      this.rows.update(row.id, { ...namesOf(blueprint, row.listedAs !== null), hash, edition, told, opensAtMs });
    }
    for (const row of coming) this.rows.insert({ ...row, opensAtMs });
    const lastId = this.#totals.lastId + coming.length;
    this.totals.put({ ...this.#totals, code: this.#code.digest, lastId, stamp, settled: stamp });
  }

  /** Plots take turns, so that a late message about a closed instance concerns no new one. A floor has a `chosen` plot. */
  addInstance(blueprint: Blueprint, nowMs: number, chosen?: number): PlotRow {
    const { lastId, lastPlot } = this.#totals;
    let plot = lastPlot;
    do plot = plot + 1 === PLOT_COUNT ? FIRST_INSTANCE_PLOT : plot + 1;
    while (this.rows.count('plot', plot) > 0);
    this.totals.put({ ...this.#totals, lastId: lastId + 1, lastPlot: plot });
    return this.addReserved(blueprint, { id: lastId + 1, plot: chosen ?? plot }, nowMs);
  }

  addReserved(blueprint: Blueprint, { id, plot }: Pick<PlotRow, 'id' | 'plot'>, nowMs: number): PlotRow {
    return this.rows.insert({ ...newRow(blueprint, id, plot, true), opensAtMs: nowMs });
  }

  /** Inserts the row of another log, which may run other code. It replaces the rows that are in its way. */
  addCopy(copied: PlotRow, nowMs: number): void {
    const blueprint = copied.isClosing ? undefined : this.#blueprintOf(copied);
    const own = blueprint && {
      ...namesOf(blueprint, copied.listedAs !== null),
      hash: blueprint.hash,
      edition: blueprint.edition,
    };
    const row = { ...copied, ...own, changed: 0, told: [], opensAtMs: copied.isClosing ? null : nowMs };
    const namesakes = row.listedAs === null ? [] : this.rows.by('listedAs', row.listedAs);
    for (const other of [row, ...this.rows.by('plot', row.plot), ...namesakes]) this.free(other);
    this.rows.insert(row);
  }

  /** An empty register takes the layout of a region with the same code. */
  adopt({ maps, lastId }: MapLayout, nowMs: number): void {
    const { blueprint } = this.start;
    for (const { id, plot, name: mapName, isListed, isClosing } of maps) {
      const names = namesOf({ ...blueprint, name: isClosing ? VACANT : mapName }, isListed);
      this.rows.insert({
        ...newRow(blueprint, id, plot),
        ...names,
        isClosing,
        changed: isClosing ? this.nextStamp() : 0,
      });
    }
    this.countFrom(lastId);
    this.settle(nowMs, nowMs);
  }

  /** A zone numbers new maps as its region does. */
  countFrom(lastId: number): void {
    this.totals.put({ ...this.#totals, lastId });
  }

  /** After a restore, no ID or stamp of the `newest` state is given out again. */
  continueNumbers(newest: PlotRegister): void {
    for (const later of newest.totals) {
      const { code, settled } = this.totals.get(later.key) ?? NO_TOTALS;
      this.totals.put({ ...later, code, settled });
    }
  }

  close(id: number, nowMs: number, stamp: number): void {
    this.rows.update(id, { isClosing: true, listedAs: null, changed: stamp, opensAtMs: null, dueAtMs: nowMs });
  }

  /** Has the next entry clear a plot once more, if its map is gone. A free plot gets a closing instance for that. */
  clearIfClosed(plot: number, nowMs: number): void {
    const [row] = this.rows.by('plot', plot);
    if (row?.isClosing === true && row.dueAtMs === null) this.rows.update(row.id, { dueAtMs: nowMs });
    if (row !== undefined || plot < FIRST_INSTANCE_PLOT || plot >= PLOT_COUNT) return;
    const blank = newRow({ ...this.start.blueprint, name: VACANT, isInstanced: true }, CLEARING_IDS + plot, plot);
    this.rows.insert({ ...blank, isClosing: true, dueAtMs: nowMs });
  }

  /** The plots of removed maps, in the order of their removal. */
  get vacant(): readonly PlotRow[] {
    const rows = this.rows.by('isInstance', false).filter((row) => row.isClosing && row.name === VACANT);
    return rows.sort((one, other) => one.changed - other.changed);
  }

  /** Keeps the plots of the last `MAPS_MAX` removed maps empty. Otherwise places in other logs would lie on a new map. */
  keepVacant({ id }: PlotRow): void {
    this.rows.update(id, { name: VACANT, dueAtMs: null });
    for (const oldest of this.vacant.slice(0, -MAPS_MAX)) {
      noteLimit('removed-maps');
      this.free(oldest);
    }
  }

  free({ id, plot }: PlotRow): void {
    this.rows.delete(id);
    this.#laid.delete(plot);
  }

  get #totals(): Totals {
    return this.totals.get(NO_TOTALS.key) ?? NO_TOTALS;
  }

  /** A renamed map's row has the former name until `settle`. */
  #listed(listedAs: string): PlotRow | undefined {
    const [row] = this.rows.by('listedAs', listedAs);
    if (row !== undefined || this.isSettled) return row;
    const [former] = [...this.#code.atlas.renamed].find(([, today]) => today === listedAs) ?? [];
    return former === undefined ? undefined : this.rows.by('listedAs', former)[0];
  }

  /** Returns the rows that `settle` will insert. */
  #coming(): readonly PlotRow[] {
    if (this.isSettled) return [];
    const rows: PlotRow[] = [];
    const next = { usual: 0, large: PLOT_COUNT };
    const countsApart = this.#code.atlas.hasRealms === true && this.lastId > 0;
    const lastId = countsApart ? Math.max(REALM_IDS, this.highestId) : this.lastId;
    const add = (blueprint: Blueprint, listedAs: string | null): void => {
      const size = blueprint.isLarge === true ? 'large' : 'usual';
      while (this.rows.count('plot', next[size]) > 0) next[size] += 1;
      rows.push({ ...newRow(blueprint, lastId + rows.length + 1, next[size]++), listedAs });
    };
    const { blueprints, channels } = this.#code.atlas;
    for (const [mapName, blueprint] of blueprints)
      if (!blueprint.isInstanced && this.#listed(mapName) === undefined) add(blueprint, mapName);
    for (const [mapName, blueprint] of blueprints)
      if (channels?.has(mapName) === true && !this.#originalIn(this.rows.by('isInstance', false), mapName))
        add(blueprint, null);
    return rows;
  }

  #originalIn(rows: readonly PlotRow[], mapName: string): PlotRow | undefined {
    return rows.find((row) => isOriginal(row) && this.#blueprintOf(row)?.name === mapName);
  }

  #blueprintOf(row: PlotRow): Blueprint | undefined {
    const blueprint = blueprintFor(this.#code.atlas, row.name);
    if (blueprint === undefined || blueprint.isInstanced === row.isInstance) return blueprint;
    return this.#code.atlas.channels?.has(blueprint.name) === true ? blueprint : undefined;
  }

  #lay(row: PlotRow | undefined): LaidMap | undefined {
    const blueprint = row && this.#blueprintOf(row);
    if (row === undefined || blueprint === undefined) return undefined;
    const known = this.#laid.get(row.plot);
    // After a rollback, another instance may have the same ID and plot.
    if (known?.id === row.id && known.blueprint === blueprint) return known;
    const laid = new LaidMap({ ...row, isOriginal: isOriginal(row) }, blueprint, this.#code.atlas, this);
    this.#laid.set(row.plot, laid);
    return laid;
  }
}

function isOriginal({ listedAs, isInstance, isClosing }: PlotRow): boolean {
  return listedAs === null && !isInstance && !isClosing;
}

function namesOf({ name: mapName }: Blueprint, isListed: boolean): Pick<PlotRow, 'name' | 'listedAs'> {
  return { name: mapName, listedAs: isListed ? mapName : null };
}

function newRow(blueprint: Blueprint, id: number, plot: number, isInstance = blueprint.isInstanced): PlotRow {
  const { hash, edition } = blueprint;
  return {
    id,
    plot,
    ...namesOf(blueprint, !isInstance),
    isInstance,
    isClosing: false,
    hash,
    edition,
    changed: 0,
    told: [],
    opensAtMs: null,
    closesAtMs: null,
    emptySinceMs: null,
    dueAtMs: null,
  };
}
