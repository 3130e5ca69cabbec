import assert from 'node:assert/strict';
import test from 'node:test';
import { ReportedPlaces } from '../../../src/sim/play/reported-places.ts';

const at = (lat: number) => ({ lat, lon: 0 });
const [start, hairAway, farAway] = [at(0), at(5), at(10_000)];

test('a walker who has stood nearly still leaves all places of that rest at once', () => {
  const places = new ReportedPlaces();
  places.goTo(start, 1);
  places.goTo(hairAway, 2);
  places.goTo(farAway, 9);
  assert.deepEqual([places.leftUs(start), places.leftUs(hairAway), places.leftUs(farAway)], [9, 9, Infinity]);
});

test('a place that the walker has really left grows stale, even after they have passed it again', () => {
  const places = new ReportedPlaces();
  places.goTo(start, 1);
  assert.equal(places.leftUs(farAway), undefined);
  places.goTo(farAway, 2);
  places.goTo(hairAway, 8);
  places.leave(9);
  assert.deepEqual([places.leftUs(start), places.leftUs(farAway), places.leftUs(hairAway)], [2, 8, 9]);
});
