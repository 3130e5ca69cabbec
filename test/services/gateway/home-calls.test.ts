// Players' calls and watches in a world with homes, through shipped nodes and the shipped client's session.
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { type Player, simulate } from 'bluemarble/test';
import { RaftGroup } from '../../../src/runtime/raft-group.ts';
import {
  decodeCommand,
  decodeQuery,
  serviceCommand,
  serviceQuery,
  serviceValue,
} from '../../../src/wire/calls/command.ts';
import { callerOf } from '../../../src/wire/calls/query-caller.ts';
import { homeGame, inns } from '../../support/home-game.ts';
import { PREVIEW, previewCall } from '../../../src/wire/calls/preview.ts';

type Guest = Player<typeof inns>;

/** The returned function lists the logs whose leaders have got a call, since it was last asked about that call. */
function overhear({ mock }: TestContext): (call: string) => readonly string[] {
  const heard = new Map<string, string[]>();
  for (const method of ['propose', 'query'] as const) {
    const real = RaftGroup.prototype[method];
    mock.method(RaftGroup.prototype, method, function (this: RaftGroup, ...words: Parameters<RaftGroup['propose']>) {
      const { call } = method === 'query' ? callerOf(decodeQuery(words[0])) : decodeCommand(words[0]);
      if (this.isLeader) heard.set(call, [...(heard.get(call) ?? []), this.name]);
      real.apply(this, words);
    });
  }
  return (call) => heard.get(call)?.splice(0) ?? [];
}

function watch<Value>(query: { watch(listener: (value: Value) => void): unknown }): Value[] {
  const shown: Value[] = [];
  query.watch((value) => shown.push(value));
  return shown;
}

async function lootBuyAndTrade(ann: Guest, bob: Guest): Promise<void> {
  const to = bob.session.player;
  await ann.inn.loot().orThrow();
  await ann.inn.buy().orThrow();
  const [worn = 0, sold = 0] = (await ann.holdings.mine().orThrow()).items.map(({ id }) => id);
  await ann.inn.wield({ item: worn }).orThrow();
  await ann.trade.give({ to, gold: 1, items: [] }).orThrow();
  await ann.trade.offer({ to, give: { gold: 0, items: [sold] }, want: { gold: 20, items: [] } }).orThrow();
  const offers = await bob.trade.offers().orThrow();
  assert.equal(offers.length, 1);
  await bob.trade.accept({ offer: offers[0]?.offer ?? 0 }).orThrow();
  assert.deepEqual([await ann.inn.purse().orThrow(), await bob.inn.purse().orThrow()], [114, 81]);
}

for (const fault of ['the hub is stopped', 'their site is cut off']) {
  test(`players of two homes loot, buy, equip, trade and watch while ${fault}`, async () => {
    const { game, wait, stop, cutSite } = await homeGame();
    await game.addShard({ name: 'economy-3', members: game.topology.members['economy-2'] ?? [] });
    await wait(200);
    const [ann, bob] = [await game.player('ann', 'asia'), await game.player('bob', 'asia')];
    ann.position.enter({ lat: 356_800_000, lon: 1_396_900_000 });
    await wait(1_000);
    const mend = fault === 'the hub is stopped' ? void stop('economy') : cutSite();
    const purse = watch(ann.inn.purse);
    await wait(3_000);
    await lootBuyAndTrade(ann, bob);
    assert.equal((await ann.inn.tippers()).kind, 'unavailable');
    assert.equal(purse.at(-1), 114);
    assert.equal((await ann.inn.tip()).kind, 'uncertain');
    assert.equal((await ann.inn.tip()).kind, 'unavailable');
    await ann.town.buy().orThrow();
    mend?.();
    await game.heal();
    assert.deepEqual(await ann.inn.tab().orThrow(), [109, 0]);
    game.check();
  });
}

test('while a home is stopped, its players read shared tables, and nobody sees their goods as empty', async () => {
  const { game, early, wait, stop } = await homeGame();
  const ann = await game.player('ann', 'asia');
  await early.inn.tip().orThrow();
  await wait(1_000);
  stop('economy-2');
  const [tippers, tab] = [watch(ann.inn.tippers), watch(ann.inn.tab)];
  assert.equal(await ann.inn.tippers().orThrow(), 1);
  const ofStaff = game.call('holdings.of', { player: ann.session.player });
  const outcomes = await Promise.all([ann.holdings.mine(), ann.inn.tab(), early.inn.wealth({ upTo: 2 }), ofStaff]);
  assert.deepEqual(new Set(outcomes.map(({ kind }) => kind)), new Set(['unavailable']));
  assert.deepEqual([tippers, tab], [[1], []]);
  await game.heal();
  await wait(5_000);
  assert.deepEqual(tab, [[100, 0]]);
});

test('a far player gets a home in their site, and a call that waits for the hub takes one entry there', async (context) => {
  const { game, wait, slowSite } = await homeGame();
  slowSite(280);
  const ann = await game.player('ann', 'asia');
  const logsOf = overhear(context);
  assert.deepEqual(await ann.inn.tip(), { kind: 'done', value: 1 });
  assert.deepEqual(logsOf('inn.tip'), ['economy-2']);
  await wait(2_000);
  assert.equal(await ann.inn.purse().orThrow(), 99);
  assert.deepEqual(logsOf('inn.purse'), ['economy-2']);
  await game.call('inn.fine', { player: ann.session.player }).orThrow();
  assert.deepEqual(logsOf('inn.fine'), ['economy']);
  await wait(2_000);
  assert.deepEqual(await ann.inn.tab().orThrow(), [89, 1]);
});

test('a session from before homes keeps its routes, also after its player has moved', async (context) => {
  const { game, early } = await homeGame();
  const bob = await game.player('bob', 'asia');
  await game.moveToShard(early, 'economy-2');
  const logsOf = overhear(context);
  await lootBuyAndTrade(early, bob);
  assert.deepEqual([logsOf('inn.buy'), logsOf('trade.give'), logsOf('trade.accept')], [['economy'], [], ['economy-2']]);
  assert.deepEqual(logsOf('shards.carry'), ['economy', 'economy']);
});

test('the hub gathers for a query that needs shared rows and a slot, or several slots', async (context) => {
  const game = await simulate(inns, { shards: 3 });
  const [ann] = [await game.player('ann'), await game.player('bob'), await game.player('cid')];
  await ann.inn.tip().orThrow();
  const logsOf = overhear(context);
  const queries = [
    () => ann.inn.tab(),
    () => ann.inn.ifRich(),
    () => ann.inn.ifRich(),
    () => ann.inn.wealth({ upTo: 200 }),
  ];
  const answers = [];
  for (const query of queries) {
    await game.pass('2 s');
    answers.push(await query().orThrow());
  }
  assert.deepEqual(answers, [[99, 1], 1, 1, 299]);
  assert.equal(logsOf('$homes.gather').length, 4);
  for (let asked = 0; asked < 2; asked++) await ann.inn.tippers().orThrow();
  assert.deepEqual(logsOf('inn.tippers'), ['economy-2', 'economy', 'economy']);
});

test('watches follow a slot, share what is shared, and rest while nothing changes', async (context) => {
  const { game, early, wait } = await homeGame();
  const [ann, bob] = [await game.player('ann', 'asia'), await game.player('bob', 'asia')];
  const [purse, mine, swords] = [watch(ann.inn.purse), watch(ann.holdings.mine), watch(ann.inn.worn)];
  const [tab, tippers] = [watch(bob.inn.tab), [watch(ann.inn.tippers), watch(bob.inn.tippers)]];
  await wait(2_000);
  const logsOf = overhear(context);
  await early.inn.tip().orThrow();
  await wait(12_000);
  assert.deepEqual(
    [logsOf('inn.tippers'), logsOf('inn.purse'), logsOf('$homes.gather')],
    [['economy'], [], ['economy']],
  );
  for (const shard of ['economy', 'economy-2'] as const) {
    await game.moveToShard(ann, shard);
    await ann.inn.buy().orThrow();
    await ann.inn.wield({ item: (await ann.holdings.mine().orThrow()).items.at(-1)?.id ?? 0 }).orThrow();
    await wait(1_000);
    assert.equal(swords.at(-1), 1);
  }
  await bob.inn.tip().orThrow();
  await wait(500);
  assert.deepEqual([purse, mine.at(-1)?.gold, tab.at(-1)], [[100, 95, 90], 90, [99, 1]]);
  for (const shown of tippers) assert.deepEqual(shown, [0, 1, 2]);
});

test('a preview sees the goods of a player in another shard, and changes nothing', async () => {
  const { game, cluster, wait } = await homeGame();
  const ann = await game.player('ann', 'asia');
  await wait(1_000);
  const shape = inns.find(({ name }) => name === 'inn')?.commands['fine'] ?? assert.fail('staff can fine');
  const preview = { name: PREVIEW, shape: previewCall };
  const body = serviceQuery(preview, serviceCommand({ name: 'inn.fine', shape }, { player: ann.session.player }));
  const [gateway] = cluster.regions.values();
  let shown: unknown;
  gateway?.ask({
    group: 2,
    mode: 'query',
    body,
    deadlineMs: 1_000,
    answer: (said) => void (shown = said.kind === 'answered' && serviceValue(preview, said.reply)),
  });
  await wait(1_000);
  assert.partialDeepStrictEqual(shown, { outcome: { kind: 'done' }, moves: [{ from: ann.session.player }] });
  assert.equal(await ann.inn.purse().orThrow(), 100);
  game.check();
});
