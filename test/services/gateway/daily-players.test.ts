// What a gateway reports of the players who are there on a day.
import assert from 'node:assert/strict';
import test from 'node:test';
import type { Outcome } from '../../../src/base/errors.ts';
import { DailyPlayers, TOGETHER_MS } from '../../../src/services/gateway/daily-players.ts';
import { dayOf, type AttendanceReport } from '../../../src/wire/accounts/attendance-calls.ts';
import { playersIn } from '../../../src/wire/player-sets.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

const DAY_MS = 86_400_000;

function open() {
  const clock = new VirtualClock(20_000 * DAY_MS + DAY_MS / 2);
  const here = new Set<number>();
  const reports: (readonly [day: number, players: readonly number[]])[] = [];
  const log = { isThere: true, isAway: false };
  const calls = {
    hasStock: () => log.isThere,
    serve(_name: string, _shape: unknown, args: unknown, settle: (outcome: Outcome<never>) => void) {
      const { day, parts } = args as AttendanceReport;
      if (!log.isAway) reports.push([day, parts.flatMap((part) => [...playersIn(part)])]);
      settle(log.isAway ? { kind: 'uncertain' } : ({ kind: 'done', value: null } as never));
    },
  };
  const daily = new DailyPlayers({ clock, calls, here: () => here });
  const enter = (...players: readonly number[]): void => {
    for (const player of players) {
      here.add(player);
      daily.entered(player);
    }
  };
  return { clock, here, reports, log, daily, enter, today: dayOf(clock.wallMs()) };
}

test('players who come within seconds are reported together, each once a day', () => {
  const { clock, reports, enter, today } = open();
  enter(7, 8, 7);
  clock.advance(TOGETHER_MS);
  enter(7, 9);
  clock.advance(TOGETHER_MS);
  enter(8);
  clock.advance(TOGETHER_MS);
  assert.deepEqual(reports, [
    [today, [7, 8]],
    [today, [9]],
  ]);
});

test('a player who stays past midnight is there on both days', () => {
  const { clock, here, reports, enter, today } = open();
  enter(7, 8);
  clock.advance(TOGETHER_MS);
  here.delete(8);
  clock.advance(DAY_MS / 2 + 2 * TOGETHER_MS);
  assert.deepEqual(reports, [
    [today, [7, 8]],
    [today + 1, [7]],
  ]);
});

test('a report is repeated until the log has it, and nothing is reported where no log keeps it', () => {
  const { clock, reports, log, daily, enter, today } = open();
  log.isThere = false;
  enter(7);
  clock.advance(TOGETHER_MS);
  log.isThere = true;
  log.isAway = true;
  daily.start();
  clock.advance(3 * TOGETHER_MS);
  assert.deepEqual(reports, []);
  log.isAway = false;
  clock.advance(TOGETHER_MS);
  assert.deepEqual(reports, [[today, [7]]]);
});
