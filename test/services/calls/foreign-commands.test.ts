// A player's command runs in one region: where they stand, or else in the same one at every gateway.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { event, feature, reject, t, table, takes, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';

const PARIS = { lat: 488_566_000, lon: 23_522_000 };
const TOKYO = { lat: 356_762_000, lon: 1_396_503_000 };

const post = feature('linearizable', { sent: event({ player: t.player }) }).commands({
  send: ({ send, player }) => send('sent', { player }, { player }),
});
const gift = feature('regional', { claims: table({ player: t.player.key }) })
  .on(post, 'sent', ({ claims }, { player }) => void claims.put({ player }))
  .commands({
    claim: ({ claims, player }) => (claims.get(player) ? reject('claimed') : void claims.insert({ player })),
    wave: takes({}, ({ here }) => here.name, { anyRegion: true }),
  })
  .queries({ count: ({ claims }) => claims.count });
const gifts = world({ post, gift }, { topology: 'small', stock: [] });

test('a player without a position has the same rows at every gateway, and gets their events there', async () => {
  const game = await simulate(gifts, { seed: 1 });
  const [ann, bob] = [await game.player('ann', 'asia'), await game.player('bob', 'na-west')];
  await ann.gift.claim().orThrow();
  await bob.post.send().orThrow();
  await game.pass('1 s');
  assert.deepEqual([await ann.gift.count().orThrow(), await bob.gift.count().orThrow()], [2, 2]);
  assert.partialDeepStrictEqual(await ann.gift.claim(null, { region: 'asia' }), { reason: 'not-here' });
  assert.equal(await ann.gift.count(null, { region: 'asia' }).orThrow(), 0);
});

test('a player who stands in a region makes commands only there, unless one has anyRegion', async () => {
  const game = await simulate(gifts, { seed: 1 });
  const ann = await game.player('ann', 'asia');
  ann.position.enter(TOKYO);
  await game.pass('1 s');
  await ann.gift.claim(null, { region: 'asia' }).orThrow();
  for (const region of ['eu', 'na-west'])
    assert.partialDeepStrictEqual(await ann.gift.claim(null, { region }), { reason: 'not-here' });
  assert.equal(await ann.gift.wave({}, { region: 'na-west' }).orThrow(), 'na-west');
});

test('with the shipped client, a command reaches the region that its player has just left, but not later', async () => {
  const game = await simulate(gifts, { seed: 1, walking: true });
  const [ann, bob] = [await game.player('ann', 'asia'), await game.player('bob', 'asia')];
  await bob.gift.claim().orThrow();
  await ann.position.enter(PARIS);
  assert.equal(await ann.gift.count().orThrow(), 1);
  await ann.position.enter(TOKYO);
  await ann.gift.claim(null, { region: 'eu' }).orThrow();
  await game.pass('10 s');
  assert.partialDeepStrictEqual(await ann.gift.claim(null, { region: 'eu' }), { reason: 'not-here' });
});
