// Waiting players take turns, and a turn is as long as the round has room for.
import assert from 'node:assert/strict';
import test from 'node:test';
import { WaitingLine } from '../../src/runtime/waiting-line.ts';

/** Each digit is a call of that player. Returns the digits in the order in which the calls leave. */
function served(joined: string, roundCalls?: number): string {
  const line = new WaitingLine();
  for (const player of joined) line.join({ player: Number(player), sinceMs: 0, refuse: () => assert.fail('refused') });
  return Array.from(joined, () => line.next(roundCalls)?.player).join('');
}

test('a player with many waiting calls gets one in each turn, if the round has no room for more', () => {
  assert.equal(served('111122223'), '123121212');
  assert.equal(served('11112222', 3), '12121212');
});

test("a player's calls leave together, up to an equal part of the round", () => {
  assert.equal(served('111111222222', 6), '111222111222');
});

test('every waiting player is served within one round', () => {
  assert.equal(served(`${'1'.repeat(50)}234`, 8).slice(0, 5), '11234');
});
