// Counts each day's players, new players and returning players, from the sets that `attendance` keeps for 30 days.
//
// `chart-reader.ts` stores the counts of finished days. Players get rising numbers. So a day's new players are those
// above all earlier numbers, and two numbers describe them for ever. No stored count needs a list of players.
import { DAYS_KEPT } from '../../system/attendance.ts';
import { DAY_MS, dayOf } from '../../wire/accounts/attendance-calls.ts';
import { countPlayers, PLAYERS_A_PART, playersIn, type SetPart } from '../../wire/player-sets.ts';
import type { CohortDay } from '../../wire/staff/charts.ts';
import type { PlayerDay } from '../../wire/staff/daily-sums.ts';
import { daysFrom } from './economy-chart.ts';

/** A gateway that was cut off reports its players late. After this time, a day's count is final. */
const FINAL_AFTER_MS = 3_600_000;

export interface CountedDays {
  /** The known days and the new ones, up to today. */
  readonly days: readonly PlayerDay[];
  /** These new days won't change. */
  readonly finished: readonly PlayerDay[];
  /** It's false if the world didn't answer for some day. */
  readonly isWhole: boolean;
}

/** `attended` returns a day's players, or `undefined` if the world doesn't answer. */
export async function countPlayerDays(
  known: readonly PlayerDay[],
  nowMs: number,
  attended: (day: number) => Promise<readonly SetPart[] | undefined>,
): Promise<CountedDays> {
  const today = dayOf(nowMs);
  const days = new Map(known.map((each) => [each.day, each]));
  const finished: PlayerDay[] = [];
  const firstDay = Math.max(today - DAYS_KEPT + 1, (known.at(-1)?.day ?? 0) + 1);
  let highest = known.at(-1)?.highest;
  for (const day of daysFrom(firstDay, today)) {
    const parts = await attended(day);
    if (parts === undefined) return { days: [...days.values()], finished, isWhole: false };
    const counted = countDay(day, parts, { highest, days });
    ({ highest } = counted);
    days.set(day, counted);
    if (nowMs >= (day + 1) * DAY_MS + FINAL_AFTER_MS) finished.push(counted);
  }
  return { days: [...days.values()], finished, isWhole: true };
}

function countDay(
  day: number,
  parts: readonly SetPart[],
  { highest, days }: { readonly highest: number | undefined; readonly days: ReadonlyMap<number, PlayerDay> },
): PlayerDay {
  const players = countWithin(parts, 0, Infinity);
  const back = (later: number): number | null => {
    const [cohort, before] = [days.get(day - later), days.get(day - later - 1)];
    if (cohort === undefined || before === undefined || cohort.newPlayers === null) return null;
    return Math.min(cohort.newPlayers, countWithin(parts, before.highest, cohort.highest));
  };
  const last = parts.findLast((part) => countPlayers(part.players) > 0);
  return {
    day,
    players,
    // On the first day that is still known, nobody can tell who has played before.
    newPlayers: highest === undefined ? (players === 0 ? 0 : null) : countWithin(parts, highest, Infinity),
    highest: Math.max(highest ?? 0, ...(last === undefined ? [] : playersIn(last))),
    back1: back(1),
    back7: back(7),
    back30: back(30),
  };
}

/** Counts the players whose numbers are above `after`, and at most `upTo`. */
function countWithin(parts: readonly SetPart[], after: number, upTo: number): number {
  let count = 0;
  for (const part of parts) {
    const [first, last] = [part.part * PLAYERS_A_PART, (part.part + 1) * PLAYERS_A_PART - 1];
    if (first > after && last <= upTo) count += countPlayers(part.players);
    else if (last > after && first <= upTo)
      for (const player of playersIn(part)) count += Number(player > after && player <= upTo);
  }
  return count;
}

/** Lists each day with the later returns of its new players. Today's returns are left out, because more will come. */
export function cohortsOf(counted: readonly PlayerDay[], fromDay: number, today: number): readonly CohortDay[] {
  const days = new Map(counted.map((each) => [each.day, each]));
  const ended = (day: number): PlayerDay | undefined => (day < today ? days.get(day) : undefined);
  return daysFrom(fromDay, today).map((day) => ({
    day,
    players: days.get(day)?.players ?? null,
    newPlayers: days.get(day)?.newPlayers ?? null,
    day1: ended(day + 1)?.back1 ?? null,
    day7: ended(day + 7)?.back7 ?? null,
    day30: ended(day + 30)?.back30 ?? null,
  }));
}
