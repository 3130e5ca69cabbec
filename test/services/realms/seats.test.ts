// A realm's queue is fair and bounded.
import assert from 'node:assert/strict';
import test from 'node:test';
import { QUEUE_MAX, Seats } from '../../../src/services/realms/seats.ts';
import { NO_PLACE, SEATED } from '../../../src/wire/peers/seat-requests.ts';

/** Returns a function that gives the realm's one seat at a time in seconds. */
function oneSeat(...players: number[]): (seconds: number) => Seats {
  const seats = new Seats();
  const at = (seconds: number): Seats => (seats.advance(seconds * 1_000, 1), seats);
  for (const player of players) at(0).take(player);
  return at;
}

test('a free seat goes to the head of the queue, even if others ask first', () => {
  const at = oneSeat(1, 2, 3);
  at(0).free(1);
  assert.deepEqual([at(0).reserve(5), at(0).take(4), at(0).take(3), at(0).take(2)], [NO_PLACE, 2, 1, SEATED]);
});

test('a silent player holds nobody up, and keeps their place for two minutes', () => {
  const at = oneSeat(1, 2, 3, 4);
  assert.equal(at(59).take(3), 2);
  assert.deepEqual([at(60).take(3), at(60).take(5), at(100).take(2)], [SEATED, 3, 1]);
  at(100).keep(3);
  assert.deepEqual([at(120).take(5), at(120).take(4)], [2, 3]);
});

test('a seat that a traveller never takes is free again', () => {
  const at = oneSeat();
  assert.deepEqual([at(0).reserve(1), at(19).take(2), at(20).take(2)], [SEATED, 1, SEATED]);
});

test('a full queue takes nobody else, and keeps those who wait', () => {
  const at = oneSeat(...Array.from({ length: QUEUE_MAX + 1 }, (_, player) => player));
  assert.deepEqual([at(1).take(QUEUE_MAX + 1), at(1).take(QUEUE_MAX)], [NO_PLACE, QUEUE_MAX]);
  assert.deepEqual(at(1).load, { players: 1, waiting: QUEUE_MAX });
});
