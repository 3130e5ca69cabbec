// A regional command asks the economy, and the player gets the economy's answer as that of one call.
import assert from 'node:assert/strict';
import test from 'node:test';
import { call, event, feature, holdings, type Outcome, reject, t, table, takes, world } from 'bluemarble';
import { type AnyCalls, simulate } from 'bluemarble/test';
import type { Call, OfferOf, Rejection } from '../../../src/wire/calls/offer.ts';

const shop = feature('linearizable', { holdings })
  .requests({
    buy: takes({ price: t.int(1, 9_999).default(10) }, ({ holdings: purses, player }, { price }) => {
      const refused = purses.spend(player, price);
      return refused ? reject(refused) : { paid: price };
    }),
    tip: ({ holdings: purses, player }) => void purses.earn(player, 1),
    pay: call({ takes: { gold: t.int }, returns: { left: t.int } }, (_, { gold }) => ({ left: gold, secret: 1 })),
  })
  .queries({ open: () => true });

const field = feature('regional', {
  wares: table({ player: t.player.key, reserved: t.counter, sold: t.counter }),
  seen: event({ player: t.player }),
})
  .commands({
    buy: takes({ price: t.int(1, 9_999), isClose: t.flag.default(true) }, ({ ask, wares, player }, args) => {
      if (!args.isClose) return reject('too-far');
      wares.add(player, { reserved: 1 });
      return ask(shop, 'buy', args);
    }),
    tip: ({ ask }) => ask(shop, 'tip'),
    tipLoudly: ({ ask, send, player }) => {
      send('seen', { player });
      return ask(shop, 'tip');
    },
    pay: call({ returns: { left: t.int } }, ({ ask }) => ask(shop, 'pay', { gold: 3 })),
  })
  .queries({ mine: ({ wares, player }) => [wares.get(player)?.reserved, wares.get(player)?.sold] })
  .replied(shop, 'buy', ({ wares, player }, outcome, { price }) => {
    wares.add(player, { reserved: -1, sold: outcome.kind === 'done' && outcome.value.paid === price ? 1 : 0 });
  });
const fame = feature('linearizable', {}).on(field, 'seen', () => {});
const town = world({ shop, field, fame }, { stock: [], newPlayers: { gold: 1_000, items: [] } });

const said = (outcome: Outcome<unknown>): unknown =>
  outcome.kind === 'done' ? outcome.value : outcome.kind === 'rejected' ? outcome.reason : outcome.kind;

type Same<A, B> = (<X>() => X extends A ? 1 : 2) extends <X>() => X extends B ? 1 : 2 ? true : false;
const holds = <_Held extends true>(): void => {};
type ResultOf<Made> = Made extends Call<unknown, infer Result> ? Result : never;
type Offer = OfferOf<typeof town>;
type Bought = ResultOf<Offer['field']['commands']['buy']>;
holds<Same<Extract<Bought, Rejection<string>>['reason'], 'too-far' | 'not-open' | 'not-enough-gold' | 'too-busy'>>();
holds<Same<Exclude<Bought, Rejection<string>>, { paid: number }>>();
const described = feature('regional', {}).commands({
  buy: call({ returns: { paid: t.int }, refuses: ['not-open', 'not-enough-gold'] }, ({ ask }) =>
    ask(shop, 'buy', { price: 1 }),
  ),
  wave: call({ refuses: ['shy'] }, () => reject('shy')),
});
type Described = OfferOf<ReturnType<typeof world<{ described: typeof described }>>>['described']['commands'];
type ReasonOf<Made> = Extract<ResultOf<Made>, Rejection<string>>['reason'];
holds<Same<ReasonOf<Described['buy']>, 'not-open' | 'not-enough-gold' | 'too-busy'>>();
holds<Same<ReasonOf<Described['wave']>, 'shy'>>();
holds<Same<keyof Offer['shop']['commands'], never>>();

test('a player gets the result or refusal of either rule, and nothing else moves gold', async () => {
  const game = await simulate(town);
  const ann = await game.player('ann');
  const gold = async (): Promise<number> => (await ann.holdings.mine().orThrow()).gold;
  assert.deepEqual(said(await ann.field.buy({ price: 100 })), { paid: 100 });
  assert.equal(said(await ann.field.buy({ price: 100, isClose: false })), 'too-far');
  assert.equal(said(await ann.field.buy({ price: 5_000 })), 'not-enough-gold');
  assert.deepEqual(await ann.field.mine().orThrow(), [0, 1]);
  assert.deepEqual(said(await ann.field.pay()), { left: 3 });
  const direct = (ann as unknown as AnyCalls)['shop']?.['buy'] ?? assert.fail();
  await assert.rejects(direct({ price: 1 }), /this world has no such call/);
  assert.equal(await gold(), 900);

  const sanction = { player: ann.session.player, reason: 'a test', by: 'mia', forMs: 3_600_000 };
  await game.call('moderation.hold', sanction).orThrow();
  assert.equal(said(await ann.field.buy({ price: 100 })), 'goods-held');
  assert.equal(said(await ann.field.tipLoudly()), null);
  assert.equal(said(await ann.field.tip()), null);
  assert.deepEqual([await gold(), await ann.field.mine().orThrow()], [902, [0, 1]]);
  game.check();
});

test('a request is done once while primaries, gateways and leaders die, and waits for a log that is away', async () => {
  const game = await simulate(town, { seed: 3 });
  const ann = await game.player('ann');
  game.kill('leader of economy');
  const bought = [1, 2, 3].map((price) => ann.field.buy({ price }));
  await game.pass('1 ms');
  assert.deepEqual(await ann.field.mine().orThrow(), [3, 0]);
  // This node is the player's gateway, too.
  game.kill('primary of eu');
  assert.deepEqual((await Promise.all(bought)).map(said), [{ paid: 1 }, { paid: 2 }, { paid: 3 }]);
  await game.heal();
  for (let killed = 0; killed < 3; killed++) {
    game.kill('leader of economy');
    // The region still has its lease, so it takes the request.
    await game.pass('500 ms');
  }
  assert.equal(said(await ann.field.buy({ price: 8 })), 'uncertain');
  await game.heal();
  await game.pass('5 s');
  assert.deepEqual([(await ann.holdings.mine().orThrow()).gold, await ann.field.mine().orThrow()], [986, [0, 4]]);
  game.check();
});

test('a world refuses requests in the wrong place', () => {
  const loose = (guarantee: 'regional' | 'linearizable') =>
    feature(guarantee, {}) as unknown as Record<'requests' | 'replied', (...words: unknown[]) => typeof fame>;
  const run = (): void => {};
  assert.throws(() => world({ own: loose('regional').requests({ run }) }), /only a linearizable feature answers/);
  assert.throws(() => world({ shop, own: loose('linearizable').replied(shop, 'buy', run) }), /only a regional/);
  assert.throws(() => world({ shop, own: loose('regional').replied(shop, 'sell', run) }), /has no request "sell"/);
  assert.throws(() => world({ field }), /add that feature to world/);
  assert.throws(() => world({ shop: shop.commands({ buy: run }) }), /is a request and a call/);
});
