// A region's rules keep seeing a player who walks over its border, however late the next region shows them.
import assert from 'node:assert/strict';
import test from 'node:test';
import { playerId } from '../../../src/base/id.ts';
import { tileAt } from '../../../src/base/zone-tiles.ts';
import { FORGET_AFTER_MS } from '../../../src/wire/space/motion.ts';
import { UNSEEN_MS } from '../../../src/world/space/region.ts';
import { ASIA, EU, NA_EAST } from '../../support/planet.ts';
import { METRE, OTHER_ZONE, ZonedPlanet } from '../../support/zoned-planet.ts';

const ANN = playerId(1);

/** Ann stands in `eu`, just east of its border and south of a zone. Each message arrives twice. */
function atBorder() {
  const planet = new ZonedPlanet();
  const lon = planet.region('eu').westLon;
  const tile = tileAt({ lat: 488_566_000, lon }, 20);
  planet.open(OTHER_ZONE, tile);
  planet.publish();
  const ann = planet.arrive(ANN, { lat: tile.y * 2 ** 20 - 2_000, lon: lon + Math.round(METRE / 2) });
  planet.clock.advance(UNSEEN_MS + 1_000);
  planet.doubled = 1_000;
  const isSeenBy = (log: number): boolean => planet.primary(log).near(log, ann.place, 20)?.length === 1;
  return { planet, ann, isSeenBy, next: planet.region('na-east').number };
}

test('the former region and its zones see a player until the next region shows them', () => {
  const { planet, ann, isSeenBy, next } = atBorder();
  const check = (): void => assert.deepEqual([planet.eu, OTHER_ZONE].map(isSeenBy), [true, true]);
  planet.isCut = (from, to) => from === NA_EAST && to !== ASIA;
  planet.walk(ann, -10, check);
  assert.deepEqual(planet.logsOf(ANN), [next]);
  planet.isCut = () => false;
  planet.walk(ann, -40, check);
});

test('the former region forgets a player whom the next region never shows', () => {
  const { planet, ann, isSeenBy } = atBorder();
  planet.isCut = (from, to) => from === NA_EAST && to !== ASIA;
  planet.walk(ann, -2);
  planet.clock.advance(FORGET_AFTER_MS + 200);
  assert.deepEqual([planet.eu, OTHER_ZONE].map(isSeenBy), [false, false]);
});

test('the next region keeps seeing a player who turns back before its answer arrives', () => {
  const { planet, ann, isSeenBy, next } = atBorder();
  planet.isCut = (from, to) => from === NA_EAST || (from === EU && to === NA_EAST);
  planet.walk(ann, -2);
  assert.equal(planet.logsOf(ANN).length, 2);
  planet.walk(ann, 5, () => assert.ok(isSeenBy(next)));
  assert.deepEqual(planet.logsOf(ANN), [planet.eu]);
});

test('a player who leaps away from a border is gone at once', () => {
  const { planet, ann } = atBorder();
  ann.enter({ lat: 400_000_000, lon: -740_000_000 });
  planet.clock.advance(100);
  assert.equal(planet.primary(planet.eu).seenAt(planet.eu, ANN), undefined);
});
