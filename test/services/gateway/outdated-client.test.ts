// A client from before 0.2.0 sends a whole parcel where today's clients send a place.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, table, takes, world } from 'bluemarble';
import { cellOf, PARCEL_RESOLUTION } from '../../../src/adapters/earth/land.ts';
import { TinyWorld } from '../../support/tiny-world.ts';

const PARIS = { lat: 488_566_000, lon: 23_522_000 };
const roads = feature('linearizable', { built: table({ player: t.player.key }) })
  .commands({
    build: takes({ legs: t.list(t.parcel, 2) }, ({ built, player }) => void built.insert({ player })),
  })
  .queries({ count: ({ built }) => built.count });

test('an outdated client is told to update, and nothing changes for its player', async () => {
  const ports = { parcelOf: (place: typeof PARIS) => cellOf(place, PARCEL_RESOLUTION) };
  const tiny = new TinyWorld(undefined, world({ roads }, { stock: [] }), undefined, ports);
  const { link, session } = await tiny.loggedIn('ann');
  const parcel = { cell: '89754e64993ffff', isLand: true, place: PARIS };
  const refused = await link.call('roads.build', { legs: [parcel] }, `${session}.1`, 1);
  assert.partialDeepStrictEqual(refused, { kind: 'rejected', reason: 'bad-arguments' });
  assert.match(String(refused['detail']), /Update the game's BlueMarble client/);
  assert.equal((await link.call('roads.count', null))['value'], 0);
  assert.equal((await link.call('roads.build', { legs: [PARIS] }, `${session}.2`, 2))['kind'], 'done');
  assert.equal((await link.call('roads.count', null))['value'], 1);
});
