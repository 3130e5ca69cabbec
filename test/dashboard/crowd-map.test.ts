// How a crowd is laid out on the globe.
import assert from 'node:assert/strict';
import test from 'node:test';
import { CrowdMap, DOT_FLOATS } from '../../src/dashboard/crowd-map.ts';
import { type Crowd, type Dot, stepsOf } from '../../src/wire/page/watch.ts';

const frame = (isWhole: boolean, ...dots: readonly Dot[]): Crowd => ({ isWhole, dots });
const at = (player: number, lat: number, lon: number): Dot => {
  return { player, ...stepsOf({ lat: lat * 1e7, lon: lon * 1e7 }), region: 0, walks: player % 2 === 0 };
};
const gone = (player: number): Dot => ({ ...at(player, 0, 0), region: undefined });
const rankOf = (map: CrowdMap, place: number): number | undefined => map.dots()[place * DOT_FLOATS + 2];

test('players of one town stand around its middle, each in a seed of his own that he keeps', () => {
  const map = new CrowdMap();
  map.take(frame(true, at(1, 30.05, 31.25), at(2, 30.06, 31.26), at(3, 30.04, 31.24)));
  assert.deepEqual(
    [0, 1, 2].map((place) => rankOf(map, place)),
    [0, 1, 2],
  );
  assert.equal(map.townNear({ lat: 0, lon: 0 })?.players, 3);
  map.take(frame(false, gone(1), at(4, 30.05, 31.25)));
  assert.deepEqual(map.placeOf(4), map.placeOf(2));
  assert.deepEqual(
    [0, 1, 2].map((place) => rankOf(map, place)),
    [1, 2, 0],
    'the free seed is taken first',
  );
});

test('a town on the antimeridian is one town', () => {
  const map = new CrowdMap();
  map.take(frame(true, at(1, -17, 179.95), at(2, -17, -179.95)));
  assert.equal(map.townNear({ lat: -17, lon: 180 })?.players, 2);
});

test('who travels is in another town, and an empty town is none', () => {
  const map = new CrowdMap();
  map.take(frame(true, at(1, 50, 10)));
  map.take(frame(false, at(1, 10, 50)));
  const town = map.townNear({ lat: 50, lon: 10 });
  assert.deepEqual([town?.players, Math.round(town?.lat ?? 0)], [1, 10]);
  map.take(frame(false, gone(1)));
  assert.equal(map.townNear({ lat: 50, lon: 10 }), undefined);
  assert.equal(map.dots().length, 0);
});
