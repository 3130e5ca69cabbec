// Keeps the daily sums of an archive in step with its rows. Both databases run these steps inside a transaction.
//
// Invariant: a log's sums include each move up to the highest `place` in `summed_days`, once, and no later one.
// An archive of an earlier release has moves without sums, and so has one that such a release still writes to. The sums
// then catch up from the table `moves`, in short steps: a single statement would block all writers for minutes.
import type { ArchiveBatch, ArchivedLog } from '../../runtime/ports.ts';
import { dayOf } from '../../wire/accounts/attendance-calls.ts';
import { erasedBy } from '../../wire/personal.ts';
import type { AuditLine } from '../../wire/staff/audit-log.ts';
import { EARNERS_DAYS_KEPT, type PlayerDay } from '../../wire/staff/daily-sums.ts';
import {
  EARNINGS,
  GOLD_DAYS,
  goldRowsOf,
  paymentRowsOf,
  PAYMENTS,
  PLAYER_DAYS,
  SUM_TABLES,
  SUMMED_DAYS,
} from './daily-rows.ts';
import type { Database, Steps } from './home-rows.ts';
import type { Row } from './rows.ts';
import { columnsOf, gapRemovals, linesOf, listOf, type MoveRow, onConflict, type Table } from './tables.ts';

/** One step of catching up reads so many moves, and the rest of their last entry. */
export const OLDER_MOVES_AT_ONCE = 20_000;
/** The counts of players stand under this name, because they come from no audit log. */
const ATTENDANCE = 'attendance';
const KEEPS_FIRST_PLACE = ' on conflict (log, day) do update set place = excluded.place, at = excluded.at';

interface Position {
  readonly place: number;
  readonly atMs: number;
}

/** Call it after the batch's own rows are entered. */
export function* sumBatch(batch: ArchiveBatch, database: Database): Steps<void> {
  const { log, after, upTo, atMs, lines } = batch;
  let summed = yield* summedUpTo(log);
  // An earlier release has rebuilt the archive, and left these tables alone.
  if (summed > after) {
    for (const { name } of [GOLD_DAYS, EARNINGS, SUMMED_DAYS]) yield [`delete from ${name} where log = $1`, log];
    summed = 0;
  }
  const end = { place: upTo, atMs };
  yield* summed === after ? addGold(log, lines, end, database) : sumOlderMoves(log, summed, end, database);
  yield* enter(PAYMENTS, log, paymentRowsOf(lines), database);
  const erased = lines.flatMap(erasedBy);
  if (erased.length === 0) return;
  const players = `select cast(value ->> 0 as bigint) from ${database.elements}`;
  yield [
    `delete from earnings where (log, day) in (select log, day from summed_days) and player in (${players})`,
    JSON.stringify(erased.map((player) => [player])),
  ];
}

/** Takes one step for a log whose sums are behind its rows. Returns `false` if there is none. */
export function* sumOlder(database: Database): Steps<boolean> {
  const summed = 'select coalesce(max(place), 0) from summed_days where summed_days.log = places.log';
  const [behind] = yield [`select log from places where place > (${summed}) limit 1`];
  if (behind === undefined) return false;
  const log = String(behind['log']);
  // Each writer changes this row first, so they take turns.
  yield ['update places set place = place where log = $1', log];
  const [standing] = yield [`select place, ${database.ms('at')} as at from places where log = $1`, log];
  const [from, end] = [yield* summedUpTo(log), positionOf(standing)];
  if (from < end.place) yield* sumOlderMoves(log, from, end, database);
  return true;
}

/** Takes a log back to the end of the day before, and returns that position. Only a file without rows can do that. */
export function* dropLastDay(log: string, database: Database): Steps<ArchivedLog> {
  const ends = `select day, place, ${database.ms('at')} as at from summed_days where log = $1`;
  const [last, before] = yield [`${ends} order by day desc limit 2`, log];
  const [day, end] = [Number(last?.['day'] ?? 0), positionOf(before)];
  for (const { name } of SUM_TABLES) yield [`delete from ${name} where log = $1 and day >= $2`, log, day];
  yield ['update payments set refund_day = null, refunded = 0 where log = $1 and refund_day >= $2', log, day];
  for (const removal of gapRemovals('$')) yield [removal, log, end.place];
  yield [`update places set place = $2, at = ${database.time('$3')} where log = $1`, log, end.place, end.atMs];
  return end;
}

export function* keepPlayerDays(days: readonly PlayerDay[], database: Database): Steps<null> {
  const rows = days.map(({ day, players, newPlayers, highest, back1, back7, back30 }) => {
    return { day, players, new_players: newPlayers, highest, back_1: back1, back_7: back7, back_30: back30 };
  });
  yield* enter(PLAYER_DAYS, ATTENDANCE, rows, database);
  return null;
}

function* summedUpTo(log: string): Steps<number> {
  const [last] = yield ['select max(place) as place from summed_days where log = $1', log];
  return Number(last?.['place'] ?? 0);
}

function* sumOlderMoves(log: string, after: number, end: Position, database: Database): Steps<void> {
  const [later, at] = ['from moves where log = $1 and place > $2', `${database.ms('at')} as at`];
  const [last] = yield [
    `select place, ${at} ${later} order by place limit 1 offset ${OLDER_MOVES_AT_ONCE}`,
    log,
    after,
  ];
  const upTo = last === undefined ? end : positionOf(last);
  const columns = `log, place, ${at}, call, by_player, command, from_player, to_player, is_locked, gold`;
  // The sum keeps a planner away from the indexes of players, which hold all moves of the mint.
  const ofMint = 'gold is not null and from_player + to_player in (from_player, to_player)';
  const moves = yield [
    `select ${columns} ${later} and place <= $3 and ${ofMint} order by place`,
    log,
    after,
    upTo.place,
  ];
  const lines = linesOf(moves as unknown as readonly MoveRow[]).map(({ line }) => line);
  yield* addGold(log, lines, upTo, database);
}

function* addGold(log: string, lines: readonly AuditLine[], end: Position, database: Database): Steps<void> {
  const { rules, earnings } = goldRowsOf(lines);
  yield* enter(GOLD_DAYS, log, rules, database);
  yield* enter(EARNINGS, log, earnings, database);
  if (earnings.length > 0)
    yield ['delete from earnings where log = $1 and day <= $2', log, dayOf(end.atMs) - EARNERS_DAYS_KEPT];
  const days = new Map<number, { day: number; first_place: number; place: number; at: number }>();
  for (const { order: place, atMs: at } of [...lines, { order: end.place, atMs: end.atMs }]) {
    const day = dayOf(at);
    const known = days.get(day) ?? { day, first_place: place, place, at };
    [known.place, known.at] = [place, at];
    days.set(day, known);
  }
  yield* enter(SUMMED_DAYS, log, [...days.values()], database);
}

function* enter(table: Table, log: string, rows: readonly Row[], { dialect, elements, time }: Database): Steps<void> {
  if (rows.length === 0) return;
  const conflict = table === SUMMED_DAYS ? KEEPS_FIRST_PLACE : onConflict(table);
  const columns = Object.entries({ ...table.key, ...table.columns });
  const values = columns.map(([, type], at) =>
    type === 'time' ? time(`cast(value ->> ${at} as bigint)`) : `cast(value ->> ${at} as ${dialect[type]})`,
  );
  const given = `select $2, ${values.join(', ')} from ${elements} where true`;
  yield [
    `insert into ${table.name} (${listOf(Object.keys(columnsOf(table)))}) ${given}${conflict}`,
    JSON.stringify(rows.map((row) => columns.map(([name]) => row[name]))),
    log,
  ];
}

function positionOf(row: Row | undefined): Position {
  return { place: Number(row?.['place'] ?? 0), atMs: Number(row?.['at'] ?? 0) };
}
