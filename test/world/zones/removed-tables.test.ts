// A divided region gives up an empty table, and loses no row that is under way.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, table, world } from '../../../src/index.ts';
import { placeIn } from '../../sim/steps/zones/zone-game.ts';
import { by, SEAL, text, zoned } from '../../support/zoned-logs.ts';

const placed = () => table({ id: t.id, place: t.place.seen });
const previous = world({ camp: feature('regional', { fires: placed() }) });
const withTents = world({
  camp: feature('regional', { fires: placed(), tents: placed() }).commands({
    pitch: ({ tents }) => void tents.insert({ place: placeIn(0) }),
  }),
});

test('a row that arrives after its table has gone is reported, and returns with the table', () => {
  const { all, region, east, settle, standing } = zoned(withTents);
  region.append('$zones.seal', SEAL);
  settle();
  assert.equal(all.publish(east, previous).kind, 'done');
  assert.equal(region.append('camp.pitch', null, by(1, 1)).kind, 'done');
  settle();
  assert.match(JSON.stringify(standing(east.number)), /camp\.tents fits no table/);
  assert.match(text(all.publish(region, previous)), /camp\.tents can't be removed/);
  assert.equal(all.publish(east, withTents).kind, 'done');
  assert.match(text(all.publish(east, previous)), /^rules-refused/);
  settle(2_000);
  assert.equal(east.rows('camp.tents').length, 1);
});
