// Publishes and totals take the goods of all shards into account, and not only the hub's.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, holdings, t, takes, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';

const [ALE, KEY] = [
  { kind: 'ale', stack: 20 },
  { kind: 'key', slot: 'hand' },
];
const GOLD = { gold: 1 };

function innOf(kinds: readonly { kind: string }[] = [ALE, KEY], bonusMax = 9) {
  const goods = holdings.with({ kinds, props: { bonus: t.int(0, bonusMax) } });
  const inn = feature('linearizable', { goods }).commands({
    visit: (it) => {
      it.goods.give(it.player, 'ale', { count: 3 });
      it.goods.equip(it.player, it.goods.make(it.player, 'key', { bonus: 9 }));
    },
  });
  return world({ inn }, { stock: [], topology: 'small', newPlayers: { gold: 100 } });
}

test("a catalogue must fit the goods of the hub's players, and those of another shard's", async () => {
  for (const holder of [0, 1]) {
    const game = await simulate(innOf(), { shards: 2 });
    const players = [await game.player('ann'), await game.player('bob')];
    await players[holder]?.inn.visit().orThrow();
    const refuses = (file: ReturnType<typeof innOf>, why: string) =>
      assert.rejects(game.publish(file), new RegExp(`In ${holder === 0 ? 'economy-2' : 'economy'}, ${why}`));
    await refuses(innOf([KEY]), 'players still hold "ale"');
    await refuses(innOf([{ kind: 'ale' }, KEY]), 'players hold stacks of "ale"');
    await refuses(innOf([ALE, KEY], 3), 'item \\d+ has 9');
    await refuses(innOf([ALE, { ...KEY, slot: 'head' } as typeof KEY]), 'players wear "key"');
    await game.publish(innOf([ALE, KEY, { kind: 'mug' }]));
  }
});

test('holdings.audit is exact while gold keeps moving between shards', async () => {
  const bank = feature('linearizable', { holdings }).commands({
    pay: takes(
      { to: t.player },
      (it, { to }) => it.holdings.hold(it.player, GOLD) ?? it.holdings.pass(it.player, to, GOLD),
    ),
  });
  const options = { stock: [], topology: 'small', newPlayers: { gold: 1_000 } } as const;
  const game = await simulate(world({ bank }, options), { shards: 2 });
  const [ann, bob] = [await game.player('ann'), await game.player('bob')];
  let isCounting = true;
  const pay = async (from: typeof ann, to: typeof ann): Promise<void> => {
    await from.bank.pay({ to: to.session.player }).orThrow();
    if (isCounting) await pay(from, to);
  };
  const payments = [ann, bob, ann, bob].map((from) => pay(from, from === ann ? bob : ann));
  const answers = [];
  try {
    while (answers.length < 10) answers.push(await game.call('holdings.audit'));
  } finally {
    isCounting = false;
  }
  await Promise.all(payments);
  for (const answer of answers) {
    assert.partialDeepStrictEqual(answer, { value: { goldMinted: 2_000, goldHeld: 2_000 } });
    assert.ok(!('incomplete' in answer));
  }
});

test('holdings.audit gives the same totals however many shards there are', async () => {
  const totalsWith = async (shards: number): Promise<unknown> => {
    const game = await simulate(innOf(), { shards });
    for (const name of ['ann', 'bob', 'cat', 'dan', 'eve']) await (await game.player(name)).inn.visit().orThrow();
    return game.call('holdings.audit').orThrow();
  };
  const whole = await totalsWith(1);
  assert.partialDeepStrictEqual(whole, {
    players: 5,
    goldHeld: 500,
    itemsHeld: 5,
    stacks: [{ kind: 'ale', held: 15 }],
  });
  assert.deepEqual(await totalsWith(3), whole);
});
