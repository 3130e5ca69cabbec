// Spreads `$plots` over the logs of a region: stays travel with their players, and each log copies the register.
//
// `$zones` calls it. `plot-copies.ts` sends the news that it takes.
// Invariant: only the log that serves a plot runs `.opened` there. The next owner hears what has run, before it gets the plot.
import { decodeCarried } from '../partitions/carried-values.ts';
import { playerTable, TableZoning } from '../partitions/table-zoning.ts';
import type { CarriedRow, Copying, Partition } from '../partitions/zoning.ts';
import { DEPARTURES, departuresPlan } from './departures.ts';
import { BOOSTS, boostsPlan, IMPULSES, impulsesPlan } from './impulses.ts';
import { LEVEL_STAYS, levelStaysPlan } from './level-stays.ts';
import { type PlotNews, ZONED_IDS } from './plot-copies.ts';
import { isPlotIn } from '../terrain/plot-grid.ts';
import type { PlotRow } from './plot-register.ts';
import type { Plots } from './plots.ts';
import { SEATS, seatsPlan } from './seats.ts';
import { type StayRow, STAYS, staysPlan } from './stays.ts';
import { WAITING_MOVES, waitingMovesPlan } from './waiting-moves.ts';

/** A log saves these tables only once it has their mark. */
const MARK_OF = {
  [BOOSTS]: 'boosts',
  [DEPARTURES]: 'departures',
  [WAITING_MOVES]: 'waitingMoves',
  [LEVEL_STAYS]: 'levelStays',
} as const;

const copying: Copying<Plots> = {
  introduce({ copies, register, floors }, zone, link) {
    copies.link = link;
    copies.tellMaps(zone);
    copies.tell({ kind: 'opened', rows: register.rows.by('isInstance', true) }, zone);
    if (floors.rows.size > 0) copies.tell({ kind: 'floors', rows: [...floors.rows] }, zone);
    copies.reserveFor(zone);
  },
  hear(plots, news, link) {
    plots.copies.link = link;
    takeNews(plots, JSON.parse(news) as PlotNews, link.nowMs);
  },
  seals({ copies, register, channels }, tile, link) {
    channels?.sweepSoon();
    copies.link = link;
    const moving = [...register.rows].filter(({ plot }) => isPlotIn(plot, tile));
    const rows = moving.map(({ id, edition, told }) => ({ id, edition, told }));
    if (rows.length > 0) copies.tell({ kind: 'told', rows });
  },
  opens({ register: { rows, layers }, channels }, tile) {
    channels?.sweepSoon();
    layers.written.noteAll();
    for (const { id, isInstance, isClosing } of [...rows].filter(({ plot }) => isPlotIn(plot, tile))) {
      const dueAtMs = isInstance || isClosing ? 0 : null;
      rows.update(id, { opensAtMs: isClosing ? null : 0, emptySinceMs: null, dueAtMs });
    }
  },
};

export class PlotZoning extends TableZoning<Plots> {
  readonly copying: Copying<Plots> = copying;

  constructor() {
    // A seat and the heights arrive before their stay, which then checks them.
    super([
      playerTable(SEATS, seatsPlan),
      playerTable(LEVEL_STAYS, levelStaysPlan),
      playerTable(STAYS, staysPlan),
      playerTable(IMPULSES, impulsesPlan),
      playerTable(BOOSTS, boostsPlan),
      playerTable(DEPARTURES, departuresPlan),
      playerTable(WAITING_MOVES, waitingMovesPlan),
    ]);
  }

  override take(plots: Plots, partition: Partition): readonly CarriedRow[] {
    if (partition.kind !== 'player') return [];
    plots.stays.settle(partition.player);
    reviewSoon(plots, plots.stays.rows.get(partition.player));
    return super.take(plots, partition);
  }

  override put(plots: Plots, carried: CarriedRow): string | undefined {
    if (carried.table === IMPULSES) {
      plots.impulses.use();
      return super.put(plots, carried);
    }
    const { register } = plots;
    const mark = MARK_OF[carried.table];
    if (mark !== undefined) {
      register.mark(mark);
      return super.put(plots, carried);
    }
    if (carried.table === SEATS) {
      register.mark('seats');
      // A publish counts a visitor whose other rows are still under way.
      plots.seats.rows.delete(Number(carried.key));
      return super.put(plots, carried);
    }
    const stay = decodeCarried(carried.bytes)?.row ?? {};
    const map = Number(stay['map']);
    // Otherwise this log would take the map for removed, and send the player to the start.
    const isUnknown = register.rows.get(map)?.isClosing === false && register.withId(map) === undefined;
    const isLater = map > register.lastId && !(register.hasChannels && map > ZONED_IDS) && map > register.highestId;
    if (isUnknown || isLater) return `player ${carried.key} is on a map that this log's code lacks`;
    reviewSoon(plots, { map, instance: Number(stay['instance']) });
    const fault = super.put(plots, carried);
    if (fault === undefined) plots.channels?.recount(Number(carried.key));
    return fault;
  }
}

/** An instance or a channel may have become empty, or may have a player again. */
function reviewSoon({ register }: Plots, stay: Pick<StayRow, 'map' | 'instance'> | undefined): void {
  const { map = 0, instance = 0 } = stay ?? {};
  if (register.rows.get(instance)?.isClosing === false) register.rows.update(instance, { dueAtMs: 0 });
  if (register.hasChannels && register.open(map)?.isFurtherChannel === true) register.rows.update(map, { dueAtMs: 0 });
}

function takeNews(plots: Plots, news: PlotNews, nowMs: number): void {
  const { register, instances, copies } = plots;
  switch (news.kind) {
    case 'maps':
      return takeMaps(plots, news, nowMs);
    case 'opened':
      for (const row of news.rows) takeInstance(plots, row, nowMs);
      return;
    case 'closes':
      return instances.closeAt(news.id, news.atMs, nowMs);
    case 'floors':
      return instances.join(news.rows, nowMs);
    case 'opener':
      return void instances.takeOpener(news.row, nowMs);
    case 'visited':
      return instances.noteVisit(news.first, nowMs);
    case 'freed':
      plots.channels?.closes(news.id);
      return instances.forget(news.id, nowMs);
    case 'told':
      for (const { id, edition, told } of news.rows)
        if (register.rows.get(id)?.edition === edition) register.rows.update(id, { told });
      return;
    case 'wants':
      return copies.reserveOwn(news.log);
    case 'reserved':
      return copies.take(news.rows);
    case 'returned':
      return copies.release(news.rows);
  }
}

/** A zone has laid out its code's maps by itself. After the first news, it nearly always agrees with its region. */
function takeMaps({ register }: Plots, { rows, lastId, isFirst }: PlotNews & { kind: 'maps' }, nowMs: number): void {
  for (const own of register.rows.by('isInstance', false)) {
    const isRemoved =
      register.withId(own.id) === undefined && !rows.some(({ id, isClosing }) => id === own.id && !isClosing);
    if (isFirst) register.free(own);
    else if (isRemoved && !own.isClosing) register.close(own.id, nowMs, register.nextStamp());
  }
  for (const row of rows) if (register.rows.get(row.id)?.plot !== row.plot) register.addCopy(row, nowMs);
  register.countFrom(isFirst ? lastId : Math.max(lastId, register.lastId));
}

function takeInstance({ register, instances, copies }: Plots, row: PlotRow, nowMs: number): void {
  register.addCopy(row, nowMs);
  instances.begin(row, nowMs);
  const opener = copies.reserved.get(row.plot)?.log;
  if (opener === undefined) return;
  copies.reserved.delete(row.plot);
  if (register.hasChannels) copies.reserveOwn(opener);
  // Floors would otherwise use up all of a zone's reservations in one log.
  copies.reserveFor(opener, row.plot);
}
