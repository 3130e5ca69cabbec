// Counts the points that one log's rules award, and sends the totals to the hub and to the realm's own shard.
//
// Each shard, region and zone has one. `points.ts` writes to it.
// 1. A point needs no other log and no row of its player. So it counts during a cut, a travel or a move between zones.
// 2. A log's time never goes back. So once a period has ended here, its totals are complete.
// 3. A total waits in its row, and not in an outbox. So the hub's work has a limit, however many points players earn.
// 4. A log that may have gone back sends all totals again. So the ranking loses the points that the log has lost.
// 5. It does the same once it learns that the hub may have gone back.
import { nextTickMs } from '../../base/ticks.ts';
import { nullable } from '../../wire/schema.ts';
import { type EntryContext, type Feature, taker } from '../../world/core/feature.ts';
import { zoneHooksOf } from '../../world/division/zone-guard.ts';
import { eraOf } from '../../world/rewinds/lost-numbers.ts';
import { createTable } from '../../world/tables/of-tables.ts';
import type { RowOf } from '../../world/tables/plan.ts';
import { UndoLog } from '../../world/tables/undo-log.ts';
import type { Zone } from '../../world/zones/zone.ts';
import { helperFeature, OWN } from './helper-feature.ts';
import {
  AWAY_WAIT_MS,
  BOARD,
  type Calendar,
  calendarSent,
  count,
  POINTS_MAX,
  REGION_TALLY,
  reported,
  ROWS_PER_EVENT,
  seasonAt,
  sendRows,
  sharesSent,
  takesNews,
  TALLY,
  ZONES_MAX,
} from './season-news.ts';
import type { Schedule } from './season-options.ts';

// Logs replay by these figures, so they must stay.
const SEND_EVERY_MS = 10_000;
/** After a season's end, players wait for their prizes. */
const REPORT_EVERY_MS = 200;
const ROWS_PER_SEND = 8 * ROWS_PER_EVENT;
const DROPPED_PER_ENTRY = 1_000;
const DROP_EVERY_MS = 1_000;

const UNSENT =
  "a region has points of the season that it hasn't sent yet. First publish rules that list season.points but award " +
  'none. Remove that part a minute later';

const periodColumns = {
  id: count,
  from: count,
  endsAt: count,
  /** Numbers the changes of totals. */
  change: count,
  /** The last change before this period. */
  earlier: count,
  /** The log's era, and the last change before it. */
  era: count,
  beforeEra: count,
  /** The hub's last calendar has named this era. */
  hubEra: count,
  /** Nobody will ask for the totals of periods before this time. The log drops some at `dropAt`. */
  keepFrom: count,
  dropAt: nullable(count),
};
type Period = RowOf<typeof periodColumns>;

/** The log `to` has all changes up to `sent`. If `owesReport` is 1, the hub then waits for a report. */
const feedColumns = { to: count, sent: count, owesReport: count, dueMs: nullable(count) };
type Feed = RowOf<typeof feedColumns>;

function create(name: string, schedule: Schedule) {
  const undoLog = new UndoLog();
  const columns = { from: count, player: count, points: count, at: count, change: count };
  const named = {
    period: createTable({ ...OWN, name: `${name}.period`, columns: periodColumns, key: 'id' }, undoLog),
    feeds: createTable({ ...OWN, name: `${name}.feeds`, columns: feedColumns, key: 'to' }, undoLog),
    totals: createTable(
      { ...OWN, name: `${name}.totals`, columns, key: ['from', 'player'], ordered: ['change'] },
      undoLog,
    ),
  };
  return { undoLog, schedule, ...named, tables: Object.values(named) };
}
export type Tally = ReturnType<typeof create>;

export function tallyFeature(promise: 'linearizable' | 'regional', schedule: Schedule): Feature {
  const name = promise === 'regional' ? REGION_TALLY : TALLY;
  return helperFeature<Tally>({
    name,
    promise,
    needs: [],
    create: () => create(name, schedule),
    events: [taker(calendarSent, learn)],
    dueMs({ period, feeds }) {
      const { endsAt = 0, dropAt } = period.get(0) ?? {};
      let dueMs = Math.min(endsAt, dropAt ?? Infinity);
      for (const feed of feeds) dueMs = Math.min(dueMs, feed.dueMs ?? Infinity);
      return dueMs;
    },
    refusesRemoval: (tally) => (promise === 'regional' && hasUnsent(tally) ? UNSENT : undefined),
    work(tally, context) {
      const { dropAt } = periodNow(tally, context);
      for (const feed of Array.from(tally.feeds))
        if ((feed.dueMs ?? Infinity) <= context.nowMs) send(tally, feed, context);
      if ((dropAt ?? Infinity) <= context.nowMs) dropOld(tally, context.nowMs);
    },
  });
}

export function addPoints(tally: Tally, player: number, points: number, context: EntryContext): void {
  const [{ period, totals, feeds }, { nowMs }] = [tally, context];
  const { from, change } = periodNow(tally, context);
  const row = { from, player, points, at: nowMs, change: change + 1 };
  const before = totals.get(totals.keyOf(row))?.points ?? 0;
  totals.put({ ...row, points: Math.min(POINTS_MAX, before + points) });
  period.update(0, { change: row.change });
  for (const { to, dueMs } of feeds) if (dueMs === null) feeds.update(to, { dueMs: nextTickMs(nowMs, SEND_EVERY_MS) });
}

/** Returns the running period. A log begins the next one by itself, because it may be cut off. */
function periodNow(tally: Tally, context: EntryContext): Period {
  const [{ period, feeds, schedule }, { here, nowMs }] = [tally, context];
  const era = eraOf(here);
  let last = period.get(0);
  if (last !== undefined && era > last.era) last = beginEra(tally, era, context);
  if (last !== undefined && nowMs < last.endsAt) return last;
  const { change = 0, earlier = 0, beforeEra = 0, hubEra = 0, keepFrom = 0, dropAt = null } = last ?? {};
  if (last === undefined && here.realm !== undefined)
    feeds.put({ to: here.realm.shard, sent: 0, owesReport: 0, dueMs: null });
  // A restored hub may lack totals that it once had. So it gets all of the ended period again.
  oweReport(tally, earlier, context);
  const from = last === undefined ? nowMs : Math.max(last.endsAt, schedule.lastEnd(nowMs));
  const endsAt = schedule.nextEnd(nowMs);
  return period.put({ id: 0, from, endsAt, change, earlier: change, era, beforeEra, hubEra, keepFrom, dropAt });
}

function beginEra(tally: Tally, era: number, context: EntryContext): Period {
  const { period, feeds } = tally;
  for (const { to } of Array.from(feeds)) feeds.update(to, { sent: 0, dueMs: context.nowMs });
  oweReport(tally, 0, context);
  return period.update(0, { era, beforeEra: (period.get(0) as Period).change });
}

function hasUnsent({ feeds, totals }: Tally): boolean {
  return Array.from(feeds).some(({ sent }) => totals.inOrder('change', { from: sent + 1, max: 1 }).length > 0);
}

function oweReport({ feeds }: Tally, after: number, { here, nowMs }: EntryContext): void {
  const to = here.hub ?? here.homeOf(BOARD) ?? 0;
  feeds.put({ to, sent: Math.min(after, feeds.get(to)?.sent ?? 0), owesReport: 1, dueMs: nowMs });
}

/** The hub decides when a season ends, because a publish reaches the logs at different times. */
function learn(tally: Tally, { seasons, wantsAll, hubEra }: Calendar, context: EntryContext): void {
  const { period, feeds } = tally;
  // The second round corrects the period that the first one has begun.
  for (let round = 0; round < 2; round++) {
    const season = seasonAt(seasons, periodNow(tally, context).from);
    if (season !== undefined) period.update(0, { endsAt: season.endsAt });
  }
  const ended = seasons.filter(({ endsAt }) => endsAt <= context.nowMs);
  const keepFrom = (ended.find(({ state }) => state !== 'final') ?? ended.at(-1))?.beginsAt ?? 0;
  if (keepFrom > periodNow(tally, context).keepFrom) period.update(0, { keepFrom, dropAt: context.nowMs });
  const isNewEra = hubEra !== periodNow(tally, context).hubEra;
  if (isNewEra) period.update(0, { hubEra });
  if (isNewEra || (wantsAll && Array.from(feeds).every(({ owesReport }) => owesReport === 0)))
    oweReport(tally, 0, context);
}

function send({ period, totals, feeds }: Tally, feed: Feed, context: EntryContext): void {
  const [{ to }, { here, nowMs }] = [feed, context];
  if (!takesNews(context, to)) return void feeds.update(to, { dueMs: nowMs + AWAY_WAIT_MS });
  const { from, earlier, era, beforeEra, hubEra } = period.get(0) as Period;
  const rows = totals.inOrder('change', { from: feed.sent + 1, max: ROWS_PER_SEND });
  const shares = rows.map(({ player, points, at, from }) => ({
    player,
    points,
    at,
    from,
    era,
    log: here.number,
    isOut: null,
  }));
  sendRows(context, sharesSent, shares, to);
  const [sent, hasMore] = [rows.at(-1)?.change ?? feed.sent, rows.length === ROWS_PER_SEND];
  if (feed.owesReport === 1 && hasMore && sent < Math.max(earlier, beforeEra))
    return void feeds.update(to, { sent, dueMs: nextTickMs(nowMs, REPORT_EVERY_MS) });
  if (feed.owesReport === 1) {
    const [region, isShard] = [here.zoneOf ?? here.number, here.holds === undefined];
    const report = { name: here.name, region, isShard, through: from, era, hubEra, zones: zonesOf(context) };
    context.emit(reported, report, { to, keep: 'always' });
  }
  feeds.update(to, { sent, owesReport: 0, dueMs: hasMore ? nextTickMs(nowMs, SEND_EVERY_MS) : null });
}

/** The hub may never have heard of a zone that a cut realm has opened. */
function zonesOf(context: EntryContext): readonly number[] {
  const zone = zoneHooksOf(context)?.zone as Zone | undefined;
  if (zone?.isRegion !== true || zone.zoned.every(({ feature }) => feature.name !== REGION_TALLY)) return [];
  return Array.from(zone.state.peers, ({ log }) => log).slice(0, ZONES_MAX);
}

/** An ended period changes no more, so its totals come first. */
function dropOld({ period, totals }: Tally, nowMs: number): void {
  const { keepFrom } = period.get(0) as Period;
  const old = totals.inOrder('change', { max: DROPPED_PER_ENTRY }).filter(({ from }) => from < keepFrom);
  for (const row of old) totals.delete(totals.keyOf(row));
  period.update(0, { dropAt: old.length === DROPPED_PER_ENTRY ? nowMs + DROP_EVERY_MS : null });
}
