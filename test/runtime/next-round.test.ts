// A busy leader holds commands until its next round, in virtual time.
import assert from 'node:assert/strict';
import test from 'node:test';
import { HELD_MAX, HELD_MS_MAX, NextRound } from '../../src/runtime/next-round.ts';
import { VirtualClock } from '../support/virtual-clock.ts';

function leaderWith(uncommitted: number, commands: number) {
  const clock = new VirtualClock();
  const round = new NextRound(clock, (work) => work());
  const proposed: number[] = [];
  round.awaits(uncommitted);
  for (let number = 1; number <= commands; number++) round.join(() => proposed.push(number));
  return { clock, round, proposed };
}

test('a quiet leader proposes each command at once', () => {
  assert.deepEqual(leaderWith(1, 2).proposed, [1, 2]);
});

test('a busy leader proposes its held commands in order when its entries are committed, and only once', () => {
  const { clock, round, proposed } = leaderWith(10, 3);
  round.awaits(10);
  assert.equal(proposed.length, 0);
  round.awaits(0);
  assert.deepEqual([proposed, clock.timers], [[1, 2, 3], 0]);
});

test('a slow quorum holds a command for a limited time', () => {
  const { clock, proposed } = leaderWith(10, 2);
  clock.advance(HELD_MS_MAX);
  assert.deepEqual(proposed, [1, 2]);
});

test('a full round leaves at once', () => {
  assert.equal(leaderWith(10, HELD_MAX).proposed.length, HELD_MAX);
});
