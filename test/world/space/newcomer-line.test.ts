import assert from 'node:assert/strict';
import test from 'node:test';
import { GIVEN_UP_MS, LINE_MAX, NewcomerLine } from '../../../src/world/space/newcomer-line.ts';

test('room goes to the front of the line, whoever asks first', () => {
  const line = new NewcomerLine();
  const ask = (...players: number[]): number[] => players.map((player) => line.ask(player, 0));
  assert.deepEqual(ask(1, 2, 3, 1), [1, 2, 3, 1]);
  line.advance(2, 0);
  assert.deepEqual(ask(4, 3, 2, 1), [2, 1, 0, 0]);
  line.advance(3, 0);
  assert.deepEqual(ask(5, 6, 4, 3), [0, 1, 0, 0]);
});

test('the line has a limit, and forgets players who have stopped asking', () => {
  const line = new NewcomerLine();
  for (let player = 1; player <= LINE_MAX + 9; player++)
    assert.equal(line.ask(player, 0), Math.min(player, LINE_MAX + 1));
  assert.equal(line.waiting, LINE_MAX);
  line.ask(77, 1);
  line.advance(0, GIVEN_UP_MS);
  assert.deepEqual([line.waiting, line.ask(77, GIVEN_UP_MS)], [1, 1]);
});
