// A marked query that hangs in a regular expression costs that query alone.
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { Script } from 'node:vm';
import { LIMITED_MS, startQueryLimit } from '../../src/adapters/node/processes/query-limit.ts';
import { useQueryRunner } from '../../src/base/query-runner.ts';
import { ruleUnderWay } from '../../src/base/rule-guard.ts';
import { runDepth, skipInReads, skipKey } from '../../src/base/running-rule.ts';
import { feature, t, table, takes, world } from '../../src/index.ts';
import { AuthoredGroup } from '../support/authored-group.ts';
import { POISON } from '../support/hanging-world.ts';
import { VirtualClock } from '../support/virtual-clock.ts';

function markedShop(context: TestContext) {
  const clock = new VirtualClock();
  const mark = startQueryLimit(clock);
  context.after(() => useQueryRunner(undefined));
  const release = mark({ call: 'shop.find', player: 1 });
  const shop = feature('linearizable', { sales: table({ player: t.player.key, count: t.counter }) })
    .commands({ buy: ({ sales, player }) => sales.add(player, { count: 1 }).count })
    .queries({
      find: takes({ word: t.text(80) }, (_, { word }) => /^(a+)+$/.test(word)),
      // Waiting takes no processor time, as on a machine that is busy with other work.
      starved: () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 350),
      slow: ({ sales, player }) => {
        for (let round = 0; round < 100; round++) {
          sales.get(player);
          Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 4);
        }
        return true;
      },
    });
  const group = new AuthoredGroup(world({ shop }));
  const watch = (player: number, word: string): string =>
    group.query(0, 'shop.$run', { player, call: 'find', args: group.argsOf('shop.find', { word }) }).kind;
  return { clock, mark, release, watch, ann: group.player(1), bob: group.player(2), eve: group.player(3) };
}

test('a marked query that hangs is refused for its player, and the log goes on', (context) => {
  const { ann, bob } = markedShop(context);
  assert.equal(ann('shop.find', { word: POISON }), 'faulty-call');
  assert.deepEqual([runDepth, ruleUnderWay()], [0, '']);
  assert.equal(ann('shop.find', { word: 'a' }), 'faulty-call');
  assert.equal(bob('shop.find', { word: 'a' }), true);
  assert.equal(ann('shop.buy'), 1);
});

test('a query that hangs for two players is refused for all, for a while', (context) => {
  const { clock, mark, ann, bob, eve } = markedShop(context);
  for (const player of [ann, bob]) player('shop.find', { word: POISON });
  assert.equal(eve('shop.find', { word: 'a' }), 'faulty-call');
  clock.advance(LIMITED_MS);
  mark({ call: 'shop.find', player: 1 });
  assert.equal(ann('shop.find', { word: 'a' }), true);
});

test('a marked query that is only slow gets its answer', (context) => {
  const { mark, ann } = markedShop(context);
  mark({ call: 'shop.slow', player: 1 });
  assert.equal(ann('shop.slow'), true);
});

test('a marked query gets more time while the machine keeps it from running', (context) => {
  const { mark, ann } = markedShop(context);
  mark({ call: 'shop.starved', player: 1 });
  context.mock.method(process, 'cpuUsage', () => ({ user: 0, system: 0 }));
  assert.equal(ann('shop.starved'), 'timed-out');
});

test('a live query shares the limit of its player, and others go on watching', (context) => {
  const { watch, ann } = markedShop(context);
  ann('shop.find', { word: POISON });
  assert.deepEqual([watch(1, 'a'), watch(2, 'a')], ['rejected', 'done']);
});

test("a player's skipped query is skipped in their live query too", (context) => {
  const { watch } = markedShop(context);
  skipInReads(new Set([skipKey('shop.find', 1)]));
  context.after(() => skipInReads(new Set()));
  assert.deepEqual([watch(1, 'a'), watch(2, 'a')], ['rejected', 'done']);
});

test('a mark starts threads only for its player, and only until their last marked query is answered', (context) => {
  const { mark, release, ann, bob } = markedShop(context);
  const { mock } = context.mock.method(Script.prototype, 'runInContext');
  const startsThread = (player: typeof ann): boolean => {
    mock.resetCalls();
    assert.equal(player('shop.find', { word: 'a' }), true);
    return mock.callCount() > 0;
  };
  mark({ call: 'shop.find', player: 1 })();
  assert.deepEqual([ann, bob].map(startsThread), [true, false]);
  release();
  assert.equal(startsThread(ann), false);
});
