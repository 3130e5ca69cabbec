// A player pays nothing for a command that can't succeed.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, reject, t, takes, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import { CAMP_OPTIONS, wares as goods } from '../../support/camp-world.ts';

const costs = () => ({ gold: 3 });
const bank = feature('linearizable', { goods });
const forge = feature('regional', { goods }).commands({
  craft: takes({}, (it) => it.goods.give(it.player, 'axe', { count: 99 }), { costs }),
  fail: takes({}, () => reject('no'), { costs: () => ({ gold: 1 }) }),
});

test('a command with costs costs nothing if its order is refused', async () => {
  const game = await simulate(world({ forge, bank }, CAMP_OPTIONS), { seed: 1 });
  const ann = await game.player('ann');
  await assert.rejects(async () => ann.forge.craft({}).orThrow(), /bag-full/);
  assert.equal((await ann.holdings.mine().orThrow()).gold, 10);
});

test('each call with costs throws its own error in a test, and a paused one says so', async () => {
  const fail = (why: string): never => assert.fail(why);
  const priced = ({ at }: { at: string }) => (at.startsWith('cost') ? fail(at) : { gold: 1 });
  const shop = feature('regional', { goods }).commands({
    buy: takes({ at: t.text(16) }, (_, { at }) => fail(at), { costs: priced }),
  });
  const game = await simulate(world({ shop, bank }, CAMP_OPTIONS), { seed: 1 });
  const [ann, bob] = [await game.player('ann'), await game.player('bob')];
  const fails = (buyer: typeof ann, at: string, message = new RegExp(at)) =>
    assert.rejects(async () => buyer.shop.buy({ at }), { message });
  await Promise.all([fails(ann, 'rule 1'), fails(bob, 'rule 2'), fails(ann, 'rule 3')]);
  for (const at of ['cost 1', 'cost 2', 'cost 3']) await fails(ann, at);
  await fails(ann, 'rule 4', /shop.buy was not tried/);
  await fails(bob, 'rule 5');
});

test('open reservations are refunded when the last regional feature drops the goods', async () => {
  const options = { ...CAMP_OPTIONS, newPlayers: { gold: 100, items: [] } };
  const game = await simulate(world({ forge, bank }, options), { seed: 1 });
  const ann = await game.player('ann', 'asia');
  const { player } = ann.session;
  const gold = async () => ((await game.call('holdings.of', { player }).orThrow()) as { gold: number }).gold;
  for (let count = 0; count < 20; count++) {
    void ann.forge.fail({});
    await game.pass('1 ms');
  }
  game.kill('primary of asia');
  assert.ok((await gold()) < 100, 'some gold is reserved');
  await game.publish(world({ forge: feature('regional', {}), bank }, options));
  await game.pass('1 s');
  assert.equal(await gold(), 100);
});
