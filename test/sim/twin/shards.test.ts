// The twin test finds each way in which shards of the older protocol change a game, and finds none of them with homes.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { event, feature, holdings, reject, t, table, takes, world } from '../../../src/index.ts';
import { SimulatedGame } from '../../../src/sim/simulate/game.ts';
import { type Game, type Player, simulate } from '../../../src/sim/simulate/index.ts';
import { playTwin } from '../../../src/sim/simulate/twin-play.ts';
import { describeDifference } from '../../../src/sim/twin/twin-report.ts';
import { farmWorld } from '../../support/farm-world.ts';

const goods = holdings.with({ kinds: [{ kind: 'sword' }, { kind: 'crown' }], props: { bonus: t.int(0, 9) }, bag: 24 });
const unless = (refused: string | undefined) => (refused === undefined ? undefined : reject(refused));

const ferry = feature('regional', { bought: event({ player: t.player }), used: event({ player: t.player }) }).commands({
  ride: ({ send, player }) => {
    send('bought', { player });
    send('used', { player });
  },
});
const inn = feature('linearizable', { goods, tickets: table({ player: t.player.key }) })
  .commands({
    pay: ({ goods, player }) => unless(goods.spend(player, 6)),
    crown: takes(
      {},
      ({ goods, player }) =>
        goods.of(player)?.items.some(({ kind }) => kind === 'crown')
          ? reject('has-one')
          : unless(goods.give(player, 'crown')),
      { spends: () => ({}) },
    ),
    duel: takes({ foe: t.player }, ({ goods, player }, { foe }) => unless(goods.pay(foe, player, 10)), {
      spends: ({ foe }) => ({ player: foe, gold: 10 }),
    }),
    look: takes({}, () => 'a fine inn', { spends: () => ({ gold: 1_000 }) }),
  })
  .on(ferry, 'bought', ({ goods, tickets }, { player }) => unless(goods.spend(player, 6)) ?? tickets.put({ player }), {
    spends: ({ player }) => ({ player, gold: 6 }),
  })
  .on(ferry, 'used', ({ tickets }, { player }) => void tickets.delete(player));
const town = world({ ferry, inn }, { stock: [], newPlayers: { gold: 100, items: ['sword'] } });

type Guest = Player<typeof town>;
const CASES: Record<string, readonly [(ann: Guest, bob: Guest) => PromiseLike<unknown>, RegExp]> = {
  'a rich player who looks poor': [(ann) => ann.inn.pay(), /^inn\.pay gives another answer.*whole: +done/s],
  'a bag that looks empty': [
    async (ann) => [await ann.inn.crown({}), await ann.inn.crown({})],
    /^inn\.crown gives another answer/,
  ],
  "a partner's missing gold": [
    (ann, bob) => ann.inn.duel({ foe: bob.session.player }),
    /^inn\.duel gives another answer.*whole: +done/s,
  ],
  'a refusal that no rule gave': [(ann) => ann.inn.look({}), /^inn\.look .*not-enough-gold.*a fine inn/s],
  'an event that overtakes another': [
    (ann) => ann.ferry.ride(),
    /^inn on ferry\.used runs in another order.*overtakes ferry\.bought/s,
  ],
};

for (const [fault, [play, expected]] of Object.entries(CASES)) {
  test(`the twin test finds ${fault} in shards without homes`, async () => {
    const simulated = new SimulatedGame(town, {
      seed: 1,
      regions: false,
      twin: {},
      isDrawn: true,
      hasOlderShards: true,
    });
    simulated.onUnasked = () => {};
    await simulated.start();
    const game = simulated as unknown as Game<typeof town>;
    const [ann, bob] = [await game.player('ann'), await game.player('bob')];
    await Promise.allSettled([play(ann, bob)]);
    const { difference } = await game.twin();
    assert.match(difference === null ? 'no difference' : describeDifference(difference), expected);
  });
}

test('owned rows, their timers, and the events and requests that zones send to homes make no difference', async () => {
  const { difference, rules } = await playTwin({ features: farmWorld, seed: 1, calls: 150 });
  assert.equal(difference && describeDifference(difference), null);
  assert.ok(rules.some(({ rule, runs, inHub }) => rule.includes(' on ') && (inHub ?? runs) < runs));
});

test('with homes the same calls make no difference, and the report says what keeps a rule in the hub', async () => {
  const game = await simulate(town, { twin: true });
  const [ann, bob] = [await game.player('ann'), await game.player('bob')];
  for (const [play] of Object.values(CASES)) await play(ann, bob);
  const { difference, rules } = await game.twin();
  const shareOf = (name: string) =>
    rules.flatMap(({ rule, runs, inHub, keptBy }) => (rule === name ? [runs, inHub, ...keptBy] : []));
  assert.equal(difference, null);
  assert.deepEqual(shareOf('inn.crown'), [2, 0]);
  assert.deepEqual(shareOf('inn on ferry.used'), [1, 1, 'inn.tickets']);
});

test('a twin test gives a newcomer no drained shard', () =>
  simulate(world({}, { stock: [], newPlayers: { gold: 7 } }), { twin: true }, async (game) => {
    await game.drainShard('economy-2');
    const ann = await game.player('ann');
    assert.equal((await ann.holdings.mine().orThrow()).gold, 7);
  }));

test('a filled bag is no difference in a twin test with one shard', async () => {
  const bank = feature('linearizable', { goods, vaults: table({ player: t.player.key, bag: goods.bag(4) }) }).commands({
    fill: ({ goods, vaults, player }) => unless(goods.give(vaults.put({ player }).bag, 'crown')),
  });
  await simulate(world({ bank }, { stock: [] }), { twin: true, shards: 1 }, async (game) => {
    await (await game.player('ann')).bank.fill().orThrow();
    assert.equal((await game.twin()).difference, null);
  });
});
