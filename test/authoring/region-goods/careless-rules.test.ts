// A careless rule gives no player goods or buildings that they haven't earned.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, table, takes, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import { reasonOf } from '../../support/asked-group.ts';
import { CAMP_OPTIONS, wares as goods } from '../../support/camp-world.ts';
import { LinkedHomes } from '../../support/linked-homes.ts';

const named = { from: t.list(t.text(40), 1) };
const yard = feature('regional', { goods, chests: table({ id: t.id, bag: goods.bag(4) }) })
  .commands({
    build: (it) => {
      it.chests.insert({});
      return it.goods.take(it.player, { gold: 99 });
    },
    buy: (it) => {
      it.goods.give(it.player, 'axe');
      return it.goods.take(it.player, { gold: 99 });
    },
    hoard: (it) => {
      const { bag } = it.chests.insert({});
      it.goods.move(it.player, bag, 'all').reportTo('moved');
      return bag;
    },
  })
  .reported('moved', {}, () => {})
  .commandsBy('service', { deliver: (it) => it.goods.give(1, 'axe', { count: 99 }) })
  .queriesBy('operator', { count: ({ chests }) => chests.count });
const bank = feature('linearizable', { goods })
  .commands({ draw: takes(named, (it, { from }) => it.goods.move(from[0] as never, it.player, 'all')) })
  .queries({ peek: takes(named, (it, { from }) => it.goods.of(from[0] as never)?.gold ?? 0) });
const careless = world({ yard, bank }, CAMP_OPTIONS);

for (const command of ['build', 'buy']) {
  test(`a player who can't pay the order that "${command}" returns gets nothing`, () => {
    const logs = new LinkedHomes(careless, 1);
    logs.enter(1, logs.hub);
    const answer = logs.play(1, `yard.${command}`, null, logs.region);
    assert.deepEqual([logs.region.query(0, 'yard.count').value, logs.goodsOf(1).items], [0, []]);
    assert.equal(reasonOf(answer), 'not-enough-gold');
  });
}

test('a service gets no `done` for an order that the economy may refuse', () => {
  const logs = new LinkedHomes(careless, 1);
  assert.equal(reasonOf(logs.region.serve('yard.deliver', null)), 'faulty-call');
  assert.match(String(logs.faults[0]?.cause), /only a player can wait/);
});

test("a player's text opens no bag, even in a rule that passes it on", async () => {
  const game = await simulate(careless, { seed: 1 });
  const [ann, bob] = [await game.player('ann'), await game.player('bob')];
  const from = [await ann.yard.hoard().orThrow()];
  await game.pass('1 s');
  await assert.rejects(async () => bob.bank.peek({ from }).orThrow(), /no caller may name/);
  await assert.rejects(async () => bob.bank.draw({ from }).orThrow(), /no caller may name/);
  assert.equal(await bob.bank.peek({ from: ['bag:1:4'] }).orThrow(), 0);
});
