// Logs tell gateways of changes: what a watch costs on shipped nodes, and that it stays right while the world changes.
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { feature, mirror, t, table, takes, world } from 'bluemarble';
import { type Game, simulate } from 'bluemarble/test';
import { rejected } from '../../../src/base/errors.ts';
import { Random } from '../../../src/base/random.ts';
import { RaftGroup } from '../../../src/runtime/raft-group.ts';
import { type CallAsk, GroupCalls } from '../../../src/services/calls/group-calls.ts';
import { LiveQueries } from '../../../src/services/gateway/live-queries.ts';
import { LiveRequests } from '../../../src/services/gateway/live-requests.ts';
import { decodeQuery } from '../../../src/wire/calls/command.ts';
import { callerOf } from '../../../src/wire/calls/query-caller.ts';
import { liveSeeds } from '../../support/live/property.ts';

const PARIS = { lat: 488_566_000, lon: 23_522_000 };
const BERLIN = { lat: 525_200_000, lon: 134_050_000 };
const own = table({ player: t.player.key, count: t.counter });
const heroes = feature('linearizable', { levels: own })
  .commands({ train: takes({ player: t.player }, ({ levels }, { player }) => void levels.add(player, { count: 1 })) })
  .queries({ mine: ({ levels, player }) => levels.get(player)?.count ?? 0 })
  .queries({ best: ({ levels, now }) => now && levels.all().map(({ count }) => count) }, { maxAgeMs: 2_000 });
const field = feature('regional', { wounds: own, levels: mirror(heroes, 'levels') })
  .commands({ hit: takes({ player: t.player }, ({ wounds }, { player }) => void wounds.add(player, { count: 1 })) })
  .queries({ me: ({ wounds, levels, player }) => [wounds.get(player)?.count ?? 0, levels.get(player)?.count ?? 0] });
const moods = feature('convergent', { smiles: own })
  .commands({ smile: ({ smiles, player }) => void smiles.add(player, { count: 1 }) })
  .queries({ count: ({ smiles }) => smiles.all().length });
const small = world({ heroes }, { stock: [] });
const large = world({ heroes, field, moods }, { stock: [] });

/** `take` returns what gateways have asked for watches since its last call. With `isUnknown`, logs lack the feature. */
function overhear({ mock }: TestContext) {
  const asked: string[] = [];
  const logs = { isUnknown: false, take: (end = '') => asked.splice(0).filter((each) => each.includes(end)) };
  const { ask } = GroupCalls.prototype;
  mock.method(GroupCalls.prototype, 'ask', function (this: GroupCalls, o: CallAsk<unknown>) {
    if (!/\$(run|news)$/.test(o.call.name)) return ask.call(this, o);
    const query = decodeQuery(o.body);
    const { call, player } = callerOf(query);
    asked.push(player === 0 ? call : `${call} for ${player}`);
    return logs.isUnknown ? o.settle(rejected('unknown-call')) : ask.call(this, o);
  });
  return logs;
}

/** A longer span would jump, and leave out the gateways' timers. */
async function pass(game: Pick<Game<unknown>, 'pass'>, ms: number): Promise<void> {
  for (let left = ms; left > 0; left -= 500) await game.pass(`${Math.min(left, 500)} ms`);
}

function watch<Value>(query: { watch(listener: (value: Value) => void): unknown }): () => Value | undefined {
  let shown: Value | undefined;
  query.watch((value) => (shown = value));
  return () => shown;
}

test('a gateway only renews its questions, and hears at once of changes in a group, a region and the store', async (context) => {
  const logs = overhear(context);
  const game = await simulate(large);
  const [ann, cyd, bob] = [await game.player('ann'), await game.player('cyd'), await game.player('bob', 'asia')];
  const { player } = ann.session;
  for (const each of [ann, cyd]) each.position.enter(PARIS);
  const [level, me, smiling] = [watch(ann.heroes.mine), watch(ann.field.me), watch(ann.moods.count)];
  watch(cyd.heroes.mine);
  watch(cyd.field.me);
  await pass(game, 2_000);
  logs.take();
  await pass(game, 3_000);
  assert.deepEqual(logs.take().sort(), ['field.$news', 'heroes.$news', 'moods.$news']);
  await bob.heroes.train({ player }).orThrow();
  await bob.moods.smile().orThrow();
  await game.pass('600 ms');
  assert.deepEqual([level(), me(), smiling()], [1, [0, 1], 1]);
  const runs = logs.take(' for ').filter((each) => !each.startsWith('moods'));
  assert.deepEqual(runs, [`heroes.mine for ${player}`, `field.me for ${player}`]);
});

test('a busy log repeats only the questions of the features that have changed', async (context) => {
  const calm = feature('linearizable', { rests: own })
    .commands({ rest: ({ rests, player }) => void rests.add(player, { count: 1 }) })
    .queries({ mine: ({ rests, player }) => rests.get(player)?.count ?? 0 });
  const game = await simulate(world({ heroes, calm }, { stock: [] }));
  const ann = await game.player('ann');
  const [level, rests] = [watch(ann.heroes.mine), watch(ann.calm.mine)];
  await pass(game, 1_000);
  const reads = context.mock.method(RaftGroup.prototype, 'read').mock;
  for (let step = 0; step < 20; step++) {
    await ann.heroes.train({ player: ann.session.player }).orThrow();
    await game.pass('100 ms');
  }
  const timesOf = (call: string) => reads.calls.filter((each) => decodeQuery(each.arguments[0]).call === call).length;
  assert.ok(timesOf('heroes.$news') >= 15 && timesOf('calm.$news') <= 1, `${timesOf('calm.$news')} needless reads`);
  await ann.calm.rest().orThrow();
  await game.pass('300 ms');
  assert.deepEqual([level(), rests()], [20, 1]);
});

test('a busy log sends ten messages a second, a query with maxAgeMs rests, and no watch is reviewed', async (context) => {
  const logs = overhear(context);
  const game = await simulate(small);
  const [ann, bob] = [await game.player('ann'), await game.player('bob', 'asia')];
  const best = watch(ann.heroes.best);
  await game.pass('500 ms');
  logs.take();
  const told = context.mock.method(LiveQueries.prototype, 'told').mock;
  const reviews = context.mock.method(LiveRequests.prototype, 'requestFor').mock;
  for (let step = 0; step < 100; step++) {
    void bob.heroes.train({ player: 1 }).orThrow();
    await game.pass('40 ms');
  }
  assert.ok(told.callCount() >= 30 && told.callCount() <= 44, `${told.callCount()} messages in 4 s`);
  assert.deepEqual([logs.take('best').length, reviews.callCount()], [2, 0]);
  await game.pass('1 h');
  assert.deepEqual(best(), [100]);
  assert.throws(() => heroes.queries({}, { maxAgeMs: -1 }), /maxAgeMs is -1: give a whole number/);
});

test('a watch with maxAgeMs shows its result as soon as its player has joined the region', async () => {
  const camp = feature('regional', { visits: own })
    .joined(({ visits, player }) => void visits.add(player, { count: 1 }))
    .queries({ mine: ({ visits, player }) => visits.get(player)?.count }, { maxAgeMs: 60_000 });
  const game = await simulate(world({ camp }, { stock: [] }));
  const ann = await game.player('ann');
  const visits = watch(ann.camp.mine);
  await game.pass('500 ms');
  assert.equal(visits(), undefined);
  ann.position.enter(PARIS);
  await pass(game, 2_000);
  assert.equal(visits(), 1);
});

test('a watch stays right if news is lost, and after its log has lacked the feature', async (context) => {
  const logs = overhear(context);
  const game = await simulate(small);
  const [ann, bob] = [await game.player('ann'), await game.player('bob', 'asia')];
  const level = watch(ann.heroes.mine);
  const train = async ({ session: { player } }: typeof ann, ms: number): Promise<number | undefined> => {
    await bob.heroes.train({ player }).orThrow();
    await pass(game, ms);
    return level();
  };
  assert.equal(await train(ann, 500), 1);
  const told = context.mock.method(LiveQueries.prototype, 'told').mock;
  told.mockImplementationOnce(() => {});
  await train(ann, 200);
  assert.equal(await train(bob, 400), 2, 'the next news shows the gap');
  told.mockImplementationOnce(() => {});
  assert.equal(await train(ann, 3_300), 3, 'so does the renewal');
  logs.isUnknown = true;
  told.mockImplementation(() => {});
  assert.deepEqual([await train(ann, 3_300), await train(ann, 1_300)], [3, 3]);
  logs.isUnknown = false;
  told.restore();
  assert.equal(await train(ann, 3_500), 6);
  logs.take();
  await train(bob, 1_300);
  assert.deepEqual(logs.take(' for '), []);
});

test('a watch equals its query through zones, shards and failovers, and a move runs no bystander', async (context) => {
  const logs = overhear(context);
  for (const seed of liveSeeds(1)) {
    await simulate(large, { seed }, async (game) => {
      const random = new Random(seed);
      const players = [
        await game.player('ann'),
        await game.player('bob'),
        await game.player('cyd'),
        await game.player('dan'),
      ];
      for (const [place, each] of players.entries()) each.position.enter(place === 1 ? BERLIN : PARIS);
      const pick = () => players[random.integer(0, players.length - 1)] ?? assert.fail();
      const shown = players.map((each) => ({ each, level: watch(each.heroes.mine), me: watch(each.field.me) }));
      const play = async (ms: number): Promise<void> => {
        for (let round = 0; round < 3; round++) {
          await pick().field.hit({ player: pick().session.player });
          await pick().heroes.train({ player: pick().session.player });
        }
        // The calls above may all miss a zone that fails over. A watch's time begins once its log answers.
        for (const each of players) await each.field.me().orThrow();
        await pass(game, ms);
        for (const { each, level, me } of shown)
          assert.deepEqual([level(), me()], [await each.heroes.mine().orThrow(), await each.field.me().orThrow()]);
      };
      await play(600);
      const zone = await game.split('eu', { at: BERLIN, km: 1 });
      await play(1_000);
      const [ann = assert.fail(), ...others] = players;
      await pass(game, 3_000);
      for (const [place, { session }] of others.slice(0, 2).entries()) {
        logs.take();
        await ann.field.hit({ player: session.player }).orThrow();
        await game.pass('500 ms');
        assert.deepEqual(logs.take(`me for ${others[2]?.session.player}`), [], `hit ${place}`);
      }
      const deeds = [
        async () => game.moveToShard(pick(), await game.addShard()),
        () => game.kill('leader of economy'),
        () => game.kill(`primary of ${zone}`),
      ];
      while (deeds.length > 0) {
        await deeds.splice(random.integer(0, deeds.length - 1), 1)[0]?.();
        await play(2_000);
        await game.heal();
      }
      await game.merge(zone);
      await play(1_000);
      // The same check fails for watches that stand still.
      for (const each of shown) {
        const last = each.me();
        each.me = () => last;
      }
      await assert.rejects(play(1_000), assert.AssertionError);
    });
  }
});
