// Shipped nodes turn homes on in every shard, and keep the homes' features in step with the hub's.
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { feature, holdings, t, table, takes, world } from 'bluemarble';
import { done, command, nothing, type Feature } from 'bluemarble/feature';
import { simulate } from 'bluemarble/test';
import type { Outcome } from '../../../src/base/errors.ts';
import { HomeHolder } from '../../../src/world/homes/home-holder.ts';
import type { HomeState } from '../../../src/world/homes/home-state.ts';
import { sampleOf } from '../../support/sample.ts';
import { olderShards } from '../../support/older-shards.ts';
import { DEMO_OPTIONS } from '../../support/demo-options.ts';

function valueOf<Value>(outcome: Outcome<Value>): Value {
  assert.ok(outcome.kind === 'done', JSON.stringify(outcome));
  return outcome.value;
}

/** No rule declares `spends`, so it works only where its player's whole slot is. */
function shopAt(price: number) {
  const shop = feature('linearizable', { holdings }).commands({
    buy: takes({ count: t.int }, ({ holdings: goods, player }, { count }) => {
      goods.spend(player, count * price);
      return goods.of(player)?.gold ?? -1;
    }),
  });
  return world({ shop }, DEMO_OPTIONS);
}

for (const shards of [1, 3]) {
  test(`a world that begins with ${shards} shards needs no \`spends\` in an added one, also after a publish`, async () => {
    const game = await simulate(shopAt(1), { shards });
    const ann = await game.player('ann');
    const gold = valueOf(await ann.shop.buy({ count: 1 }));
    await game.moveToShard(ann, await game.addShard({ name: `economy-${shards + 1}` }));
    assert.equal(valueOf(await ann.shop.buy({ count: 2 })), gold - 2);
    await game.publish(shopAt(10));
    assert.equal(valueOf(await ann.shop.buy({ count: 1 })), gold - 12);
  });
}

/** The result returns the states of `$homes` in all copies of all shards. */
function watchHomes({ mock }: TestContext): () => readonly HomeState[] {
  const settle = mock.method(HomeHolder.prototype, 'settle');
  return () =>
    settle.mock.calls.flatMap((call) => ((call.this as HomeHolder).part?.state as HomeState | undefined) ?? []);
}

const STAGES: Readonly<Record<string, (state: HomeState) => boolean>> = {
  'the hub has joined': () => true,
  'the hub has paused': ({ switching }) => switching.get().round > 0,
  'a round was quiet': ({ switching }) => switching.get().quietRounds > 1,
  'the hub has begun': ({ head }) => head.get().isOn,
  'the first slot has passed the hub': ({ residents }) => residents.size > 0,
};

for (const [stage, isReached] of sampleOf(Object.entries(STAGES))) {
  test(`older shards switch while players give, although two leaders die once ${stage}`, async (context) => {
    const states = watchHomes(context);
    const game = await simulate(shopAt(1), olderShards(3));
    const [ann, bob] = [await game.player('ann'), await game.player('bob')];
    const { gold } = valueOf(await ann.holdings.mine());
    const switched = game.switchShards();
    const gifts = [];
    for (let ms = 0; !states().some(isReached); ms++) {
      assert.ok(ms < 5_000, 'the switch reaches the stage');
      if (ms % 40 === 0) gifts.push(ann.trade.give({ to: bob.session.player, gold: 1, items: [] }));
      await game.pass('1 ms');
    }
    game.kill('leader of economy');
    await game.pass('1 s');
    game.kill('leader of economy-2');
    await switched;
    await game.heal();
    const given = (await Promise.all(gifts)).map(valueOf).length;
    await game.switchShards();
    assert.equal(valueOf(await ann.shop.buy({ count: 1 })), gold - given - 1);
    assert.equal(valueOf(await bob.shop.buy({ count: 1 })), gold + given - 1);
  });
}

test('a drain outlives the leader of the hub, and a cancelled one lets the shard take players again', async (context) => {
  const states = watchHomes(context);
  const game = await simulate(shopAt(1), { shards: 2 });
  const ann = await game.player('ann');
  const gold = valueOf(await ann.shop.buy({ count: 1 }));
  await assert.rejects(game.drainShard('economy'), /is the hub/);
  const drained = game.drainShard('economy-2');
  await game.pass('100 ms');
  game.kill('leader of economy');
  await drained;
  await game.heal();
  for (const name of ['bob', 'cyd']) await game.player(name);
  // Only the copy of the killed node may still list anybody.
  assert.ok(new Set(states().filter(({ residents }) => residents.size > 0)).size <= 1);
  assert.equal(valueOf(await ann.shop.buy({ count: 1 })), gold - 1);
  await assert.rejects(game.moveToShard(ann, 'economy-2'), /is drained/);
  await assert.rejects(game.addShard(), /--cancel/);
  await game.drainShard('economy-2', { cancel: true });
  await game.moveToShard(ann, 'economy-2');
  assert.equal(valueOf(await ann.shop.buy({ count: 1 })), gold - 2);
});

/** No log can undo a run of it. */
function handWritten(needs: readonly string[]): Feature<object> {
  const commands = { ring: command('player', { args: nothing, value: nothing, refusals: [] }, () => done(null)) };
  const stateless = {
    create: () => ({}),
    advance() {},
    save() {},
    *load() {
      yield undefined;
      return {};
    },
  };
  return { name: 'bell', promise: 'linearizable', version: 1, needs, commands, queries: {}, ...stateless } as never;
}

test('a world with homes refuses a feature that no guard can watch, and one whose calls would change their log', async () => {
  const game = await simulate([handWritten([])], { shards: 2 });
  await assert.rejects(game.publish([handWritten(['holdings'])]), /take back a run of "bell"/);
  const bell = feature('linearizable', {})
    .commands({ ring() {} })
    .savedAs(1, {});
  await assert.rejects(game.publish(world({ bell }, { stock: [] })), /a repeated call could run twice/);
});

test('a world with such a feature gets shards of the older protocol, which neither switch nor drain', async () => {
  const game = await simulate([handWritten(['holdings'])]);
  await assert.rejects(game.addShard(), /without `spends`: bell.ring/);
  const shard = await game.addShard({ acceptMissingSpends: true });
  await assert.rejects(game.switchShards(), /take back a run of "bell"/);
  await assert.rejects(game.drainShard(shard), /shard switch/);
});

test("the hub answers a query of a stock feature that no home has, although it reads only its player's goods", async () => {
  const game = await simulate(shopAt(1), { shards: 2 });
  assert.deepEqual(valueOf(await (await game.player('ann')).freight.mine()), []);
});

test('a publish that gives a table an owner sends its rows home without any call of their player', async (context) => {
  const scores = table({ player: t.player.key, count: t.counter });
  const scoring = (rows: typeof scores) => {
    const darts = feature('linearizable', { rows })
      .commands({ score: (state) => void state.rows.add(state.player, { count: 1 }) })
      .queries({ mine: (state) => state.rows.get(state.player)?.count ?? 0 });
    return world({ darts }, { stock: [] });
  };
  const states = watchHomes(context);
  const game = await simulate(scoring(scores), { shards: 2 });
  const ann = await game.player('ann');
  valueOf(await ann.darts.score());
  const layouts = () => [
    ...new Set(states().flatMap(({ residents }) => Array.from(residents, ({ layout }) => layout))),
  ];
  const before = layouts();
  await game.publish(scoring(scores.ownedBy('player') as never));
  await game.pass('900 ms');
  assert.ok(
    layouts().some((layout) => !before.includes(layout)),
    'her slot has passed the hub',
  );
  assert.equal(valueOf(await ann.darts.mine()), 1);
});
