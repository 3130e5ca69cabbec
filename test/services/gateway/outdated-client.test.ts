// A client from before 0.2.0 sends a whole parcel where today's clients send a place.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, table, takes, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';

const roads = feature('linearizable', { built: table({ id: t.id, player: t.player }) })
  .commands({
    build: takes({ legs: t.list(t.parcel, 2) }, ({ built, player }) => void built.add({ player })),
  })
  .queries({ count: ({ built }) => built.count });

test('an outdated client is told to update, and nothing changes for its player', () =>
  simulate(world({ roads }, { stock: [] }), { seed: 1 }, async (game) => {
    const ann = await game.player('ann');
    const place = { lat: 488_566_000, lon: 23_522_000 };
    const parcel = { cell: '89754e64993ffff', isLand: true, place };
    const refused = await ann.session.client.ask('roads.build', { legs: [parcel] });
    assert.partialDeepStrictEqual(refused, { kind: 'rejected', reason: 'bad-arguments' });
    assert.match(JSON.stringify(refused), /Update the game's BlueMarble client/);
    assert.equal(await ann.roads.count().orThrow(), 0);
    await ann.roads.build({ legs: [place] }).orThrow();
    assert.equal(await ann.roads.count().orThrow(), 1);
  }));
