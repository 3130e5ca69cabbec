// Regional rules of an ordinary game: a held player fights, and a vendor stands at a fixed place.
import assert from 'node:assert/strict';
import test from 'node:test';
import { call, event, feature, holdings, positions, reject, t, table, takes, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import { DEMO_GOODS } from '../support/demo-options.ts';

function huntingWorld() {
  const hunt = feature('regional', {
    shot: event({ player: t.player }),
    paid: event({ player: t.player, to: t.player }),
  }).commands({
    shoot: ({ send, player }) => send('shot', { player }),
    pay: takes({ to: t.player }, ({ send, player }, { to }) => send('paid', { player, to })),
  });
  const spoils = feature('linearizable', { holdings })
    .on(hunt, 'shot', ({ holdings: purses }, { player }) => void purses.earn(player, 1))
    .on(hunt, 'paid', ({ holdings: purses }, { player, to }) => void purses.pay(player, to, 50), {
      spends: ({ player }) => ({ player, gold: 50 }),
    });
  return world({ hunt, spoils }, DEMO_GOODS);
}

async function withHeldPlayer() {
  const game = await simulate(huntingWorld());
  const [ann, bob] = [await game.player('ann'), await game.player('bob')];
  const gold = () => Promise.all([ann, bob].map(async (each) => (await each.holdings.mine().orThrow()).gold));
  await ann.hunt.pay({ to: bob.session.player }).orThrow();
  await game.pass('1 s');
  await game
    .call('moderation.hold', { player: ann.session.player, reason: 'a test', by: 'mia', forMs: 3_600_000 })
    .orThrow();
  await game.pass('1 s');
  return { game, ann, bob, gold };
}

test('a held player fights and gets loot, but no event takes their gold', async () => {
  const { game, ann, bob, gold } = await withHeldPlayer();
  assert.deepEqual(await gold(), [950, 1_050]);
  await ann.hunt.shoot().orThrow();
  await ann.hunt.pay({ to: bob.session.player }).orThrow();
  await game.pass('1 s');
  assert.deepEqual(await gold(), [951, 1_050]);
  game.check();
});

const STALL = { lat: 488_566_000, lon: 23_522_000 };

function townWorld() {
  const stall = feature('regional', { positions }).commands({
    buy: takes({ metres: t.int }, ({ isNear }, { metres }) =>
      isNear({ ...STALL, lat: STALL.lat + 900 }, metres) ? 'sold' : reject('too-far'),
    ),
  });
  const guide = feature('regional', { positions }).commands({
    locate: call({ returns: t.int }, ({ standsAt }) => standsAt?.lat ?? 0),
  });
  const bell = feature('regional', { rings: table({ id: t.id }) }).commands({ ring: ({ rings }) => rings.insert({}) });
  return world({ stall, guide, bell }, DEMO_GOODS);
}

test('a feature without a table of places asks where its caller stands', async () => {
  const game = await simulate(townWorld());
  const ann = await game.player('ann');
  ann.position.enter(STALL);
  await game.pass('11 s');
  assert.equal(await ann.stall.buy({ metres: 15 }).orThrow(), 'sold');
  assert.partialDeepStrictEqual(await ann.stall.buy({ metres: 5 }), { reason: 'too-far' });
  assert.equal(await ann.guide.locate().orThrow(), STALL.lat);
});

test('only features that list positions get them', () => {
  assert.deepEqual(
    townWorld().flatMap(({ name, seesPlaces }) => (seesPlaces ? [name] : [])),
    ['stall', 'guide'],
  );
});
