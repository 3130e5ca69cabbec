// Daily players and retention, against a count over plain lists of players.
import assert from 'node:assert/strict';
import test from 'node:test';
import { Random } from '../../../src/base/random.ts';
import { daysFrom } from '../../../src/host/charts/economy-chart.ts';
import { cohortsOf, countPlayerDays } from '../../../src/host/charts/player-counts.ts';
import { DAYS_KEPT } from '../../../src/system/attendance.ts';
import { DAY_MS } from '../../../src/wire/accounts/attendance-calls.ts';
import { PlayerSet } from '../../../src/wire/player-sets.ts';
import type { PlayerDay } from '../../../src/wire/staff/daily-sums.ts';

const [FIRST, LAST] = [1_000, 1_060];
const noon = (day: number): number => (day + 0.5) * DAY_MS;

/** Numbers jump once, as after a restore. */
function played() {
  const [random, all] = [new Random('days'), [] as number[]];
  const days = daysFrom(FIRST, LAST).map((day) => {
    const first = (all.at(-1) ?? 0) + (day === FIRST + 20 ? 10_000_000 : 1);
    const fresh = Array.from({ length: day % 9 === 0 ? 0 : random.integer(1, 90) }, (_, at) => first + at);
    const present = [...all.filter(() => random.integer(1, 4) === 1), ...fresh];
    all.push(...fresh);
    return [day, { fresh, present: new Set(present) }] as const;
  });
  const history = new Map(days);
  const attendedAt = (today: number) => async (day: number) =>
    new PlayerSet(day > today - DAYS_KEPT ? history.get(day)?.present : []).parts;
  return { history, attendedAt };
}

test('stored counts give exact retention, although the world forgets each day after 30', async () => {
  const { history, attendedAt } = played();
  const stored: PlayerDay[] = [];
  for (const today of [FIRST + 3, FIRST + 25, FIRST + 50])
    stored.push(...(await countPlayerDays(stored, noon(today), attendedAt(today))).finished);
  const { days } = await countPlayerDays(stored, noon(LAST), attendedAt(LAST));
  const expected = Array.from(history, ([day, { fresh, present }]) => {
    const back = (later: number) =>
      day + later < LAST ? fresh.filter((player) => history.get(day + later)?.present.has(player)).length : null;
    return { day, players: present.size, newPlayers: fresh.length, day1: back(1), day7: back(7), day30: back(30) };
  });
  assert.deepEqual(cohortsOf(days, FIRST, LAST), expected);
});

test("an older world doesn't call its veterans new", async () => {
  const { days } = await countPlayerDays([], noon(LAST), played().attendedAt(LAST));
  const [unknown, first, second] = cohortsOf(days, LAST - DAYS_KEPT, LAST);
  assert.deepEqual([unknown?.players, first?.newPlayers, first?.day1], [null, null, null]);
  assert.equal(second?.newPlayers, played().history.get(LAST - DAYS_KEPT + 2)?.fresh.length);
});

test("no day is stored while gateways may still report it, or after a day that the world hasn't answered", async () => {
  const { attendedAt } = played();
  const early = await countPlayerDays([], (FIRST + 2) * DAY_MS + 60_000, attendedAt(FIRST + 2));
  assert.equal(early.finished.at(-1)?.day, FIRST);
  const cut = await countPlayerDays([], noon(FIRST + 5), async (day) => (day === FIRST + 2 ? undefined : []));
  assert.deepEqual([cut.finished.at(-1)?.day, cut.isWhole], [FIRST + 1, false]);
});
