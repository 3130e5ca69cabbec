// Who was there on which day, as gateways report it.
import assert from 'node:assert/strict';
import test from 'node:test';
import { fromBase64Url } from '../../src/base/base64url.ts';
import { dayOf } from '../../src/wire/accounts/attendance-calls.ts';
import { PARTS_MAX, playersIn, PlayerSet } from '../../src/wire/player-sets.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { attendance, DAYS_KEPT } from '../../src/system/attendance.ts';
import { answersOf } from '../support/asked-copies.ts';
import { AskedGroup } from '../support/asked-group.ts';
import { OF_ALL_TABLES } from '../support/seen-refusals.ts';

const DAY_MS = 86_400_000;
const group = new AskedGroup([attendance as Feature]);
const today = dayOf(group.timeMs);

function report(day: number, ...players: readonly number[]): void {
  group.serve('attendance.report', { day, parts: new PlayerSet(players).parts });
}

function on(day: number, from = 0): { readonly players: readonly number[]; readonly more: boolean } {
  const answer = group.query(0, 'attendance.on', { day, from });
  const { parts, more } =
    answer.kind === 'done'
      ? (answer.value as { parts: readonly { part: number; players: string }[]; more: boolean })
      : assert.fail(answer.reason);
  return {
    players: parts.flatMap(({ part, players }) => [...playersIn({ part, players: fromBase64Url(players) })]),
    more,
  };
}

test('a player is there on each day on which any gateway reports them, and days are forgotten after a month', () => {
  report(today, 5_000, 7);
  report(today, 7, 8);
  report(today - 1, 9);
  // Clocks that are wrong make no days.
  for (const day of [today - 2, today + 2]) report(day, 3);
  assert.deepEqual([on(today).players, on(today - 1).players, on(today - 2).players], [[7, 8, 5_000], [9], []]);
  group.restart();
  group.timeMs += DAYS_KEPT * DAY_MS;
  report(today + DAYS_KEPT, 1);
  assert.deepEqual([on(today).players, on(today + DAYS_KEPT).players], [[], [1]]);
});

test('many players are read in pages', () => {
  const day = dayOf(group.timeMs);
  const players = Array.from({ length: PARTS_MAX + 1 }, (_, place) => (place + 1) * 1_024);
  report(day, ...players.slice(0, PARTS_MAX));
  report(day, ...players.slice(PARTS_MAX));
  const first = on(day);
  assert.equal(first.more, true);
  assert.deepEqual(on(day, Math.floor((first.players.at(-1) ?? 0) / 1_024) + 1), {
    players: players.slice(PARTS_MAX - 1),
    more: false,
  });
});

test('no call is refused', () => {
  for (const [call, answers] of [...answersOf(attendance, 'service'), ...answersOf(attendance, 'operator')]) {
    if (!OF_ALL_TABLES.includes(call.slice('attendance.'.length)))
      assert.deepEqual(group.reasons.get(call), answers, call);
  }
});
