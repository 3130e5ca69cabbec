// A player's trail passes each row once, whatever their client claims.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Spot } from '../../../src/wire/spot.ts';
import { PassedRows } from '../../../src/world/space/passed-rows.ts';
import { Trail } from '../../../src/world/space/trail.ts';

const at = (east: number, north = 0) => ({ lat: north * 90, lon: east * 90 });
const track = (metres: number, speed: number, atMs: number) => ({ ...at(metres), north: 0, east: speed * 90, atMs });
const rule = { at: 'traps.place', of: 'x.traps', column: 'place', metres: 0.5, sees: 0.5 };

/** Returns a function that looks at a time, and lists the places that the trail has newly passed. */
function watch(trail: Trail, ...places: readonly Spot[]) {
  const all = () => places.map((place, key) => ({ key: `${key}`, place }));
  const [passed, rules] = [new PassedRows(), [{ feature: 'x', rule, rows: { all, around: all } }]];
  return (toMs: number, max = 9) =>
    passed.along(trail.take(toMs), { rules, fromMs: toMs - 100, toMs }, max).map(({ key }) => Number(key));
}

test('a leap after a silence passes the rows on its way in order, also around a bend', () => {
  const trail = new Trail(track(0, 0, 0));
  const look = watch(trail, at(15, 5), at(5, 5), at(2, 2), at(10));
  trail.turns(track(20, 0, 0), [at(10, 10)]);
  assert.deepEqual(look(100), [2, 1, 0]);
});

test('steps that come late pass no row a second time', () => {
  const trail = new Trail(track(0, 10, 0));
  const look = watch(trail, at(5), at(15));
  assert.deepEqual(look(2_500), [0]);
  for (const second of [0.2, 1.2, 2.2]) trail.turns(track(10 * second, 10, 1_000 * second));
  assert.deepEqual(look(2_600), [1]);
});

test('many small steps with old times pass no row unnoticed', () => {
  const trail = new Trail(track(0, 0, 0));
  const look = watch(trail, at(5));
  look(1_000);
  for (let step = 1; step <= 50; step++) trail.turns({ ...track(0, -15, 0), lon: 18 * step });
  trail.turns(track(10, 0, 0));
  assert.deepEqual(look(1_100), [0]);
});

test('a row that flies past meets a player who stands', () => {
  const arrow = { ...at(-5), way: { north: 0, east: 9_000, since: 0, until: 1_000 } };
  assert.deepEqual(watch(new Trail(track(0, 0, 0)), arrow)(100), [0]);
});

test('rows beyond the limit are met at the next look', () => {
  const look = watch(new Trail(track(0, 0, 0)), at(0), at(0), at(0));
  assert.deepEqual([look(100, 2), look(200, 2), look(300, 2)], [[0, 1], [2], []]);
});
