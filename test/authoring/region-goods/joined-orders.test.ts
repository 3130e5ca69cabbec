// A rule's orders and its cost happen together. Each player here lives in another shard than the hub.
import assert from 'node:assert/strict';
import test from 'node:test';
import { simulate } from 'bluemarble/test';
import { orderSentences, ordersView } from '../../../src/host/status/orders-view.ts';
import { TIME_ENTRY } from '../../../src/runtime/applied-state.ts';
import { GoodsTaint } from '../../../src/system/taint/goods-taint.ts';
import { awaitsReply } from '../../../src/wire/events/requests.ts';
import { type AuditLine, linesByCause } from '../../../src/wire/staff/audit-log.ts';
import { EconomyReplay, economyScopeOf } from '../../../src/world/economy-replay.ts';
import { onlyThese } from '../../../src/world/core/feature-versions.ts';
import { orderAlertsIn } from '../../../src/world/findings/order-alerts.ts';
import { createVersionedMachine } from '../../../src/world/group-machine.ts';
import type { AskedGroup } from '../../support/asked-group.ts';
import { forgeWorld } from '../../support/forge-world.ts';
import { LinkedHomes, type Loose } from '../../support/linked-homes.ts';
import { restorerOf } from '../../support/restored-region.ts';
import { ECONOMY, EU, StoredWorld } from '../../support/stored-world.ts';

const [ANN, BOB] = [1, 2];
const EMPTY = { runs: 0, gold: 0, items: 0 };
const said = (answer: Loose): Loose => (answer.kind === 'done' ? answer.value : answer.reason);

/** Returns a function that repeats the command, and gives its answer so far. */
function askIn(region: AskedGroup, call: string, args: unknown = null, player = ANN): () => unknown {
  const command = region.command(player, `forge.${call}`, args, { answeredBelow: 1 });
  const repeat = (): unknown => {
    const reply = region.apply(command);
    return awaitsReply(reply) ? 'waits' : said(region.answer(`forge.${call}`, reply));
  };
  repeat();
  return repeat;
}

function begin(ore: number) {
  const file = forgeWorld();
  const logs = new LinkedHomes(file);
  for (const player of [ANN, BOB]) logs.enter(player, logs.shards[player]);
  const ask = askIn.bind(undefined, logs.region);
  const play = (...words: Parameters<typeof ask>): unknown => {
    const repeat = ask(...words);
    logs.pass(500);
    return repeat();
  };
  play('load', { count: ore });
  const read = (query = 'look'): Loose => said(logs.region.query(ANN, `forge.${query}`));
  const gold = () => [ANN, BOB].map((player) => logs.goodsOf(player).gold);
  return { file, logs, ask, play, read, gold };
}

test('one ore gives one ingot, and a refused command leaves its row alone', () => {
  const { logs, ask, read } = begin(1);
  const calls = [ask('smelt'), ask('smelt')];
  assert.deepEqual(
    [calls.map((each) => each()), read()],
    [['waits', 'not-enough-items'], { ...EMPTY, runs: 1, ingot: 1 }],
  );
  logs.pass(500);
  assert.deepEqual([calls[0]?.(), read()], [1, { ...EMPTY, runs: 1, ingot: 1 }]);
});

test('a full oven keeps its ore, whether a command or a timer fires it', () => {
  const { logs, play, read } = begin(20);
  assert.deepEqual([play('smelt'), play('smeltAll'), play('wind', { timer: 'firesAt' })], ['bag-full', null, null]);
  assert.deepEqual(read(), { ...EMPTY, ore: 20 });
  assert.match(String(logs.faults[0]?.cause), /forge.ovens.firesAt end with "bag-full".*fits\(/);
});

test('a rule counts its own orders, and items that have no number yet', () => {
  const { ask, play, read } = begin(7);
  for (const call of ['smeltAll', 'restock']) ask(call);
  assert.deepEqual([read().items, play('restock'), read()], [0, null, { runs: 7, gold: 0, items: 1, ingot: 7 }]);
});

test('a bag that always has open orders counts each of them once', () => {
  const { logs, ask, read } = begin(9);
  for (let runs = 1; runs < 9; runs++) {
    logs.send(logs.region.number, logs.hub.number);
    ask('smelt');
    logs.send(logs.hub.number, logs.region.number);
    assert.deepEqual(read(), { ...EMPTY, runs, ore: 9 - runs, ingot: runs });
  }
});

test('no rule counts goods that a player has only promised', () => {
  const { ask, play, read } = begin(0);
  const put = ask('put', { count: 5 });
  assert.deepEqual([read(), play('smelt'), put(), read()], [EMPTY, 'bag-busy', 'not-enough-items', EMPTY]);
});

test('a buyer gets the goods only for their price, and pays only for goods', () => {
  const { ask, play, read, gold } = begin(3);
  assert.deepEqual([play('buy', { count: 3 }), read()], ['not-enough-gold', { ...EMPTY, ore: 3 }]);
  const first = ask('buy', { count: 2 });
  assert.deepEqual([read().ore, play('buy', { count: 2 }, BOB), first()], [1, 'not-enough-items', 2]);
  assert.deepEqual([gold(), read()], [[2, 10], { ...EMPTY, gold: 8, ore: 1 }]);
});

test('a swap between two shards happens whole, and its reports say which order was refused', () => {
  const { play, read, gold } = begin(0);
  assert.deepEqual([play('swap', { other: BOB, gold: 12 }), gold()], ['not-enough-gold', [10, 10]]);
  assert.deepEqual([play('swap', { other: BOB, gold: 11 }), gold()], [null, [20, 0]]);
  assert.deepEqual(read('reports'), ['mine other-order-refused', 'theirs not-enough-gold', 'mine done', 'theirs done']);
});

test('joined orders wait for a shard that is away, while others go on', () => {
  const { logs, ask, play, read, gold } = begin(5);
  const craft = ask('craft', { count: 1 }, BOB);
  logs.send(logs.region.number, logs.hub.number);
  logs.stopped = new Set([logs.region]);
  logs.pass(1_000);
  logs.stopped = new Set([logs.shards[BOB]]);
  const calls = [craft, ask('swap', { other: BOB, gold: 2 }), ask('buy', { count: 1 }, BOB)];
  logs.pass(70_000);
  assert.deepEqual([play('smelt'), read().ore, calls.map((each) => each())], [1, 3, ['waits', 'waits', 'waits']]);
  logs.stopped.clear();
  logs.pass(30_000);
  assert.deepEqual([calls.map((each) => each()), gold(), logs.faults], [[null, null, 1], [11, 2], []]);
  assert.deepEqual(read(), { ...EMPTY, runs: 1, gold: 4, ore: 3, ingot: 1 });
});

test('the refusal of an order that stands alone reaches only its report', () => {
  const { play, read, gold } = begin(1);
  assert.deepEqual([play('rob', { other: BOB }), gold(), read('reports')], [null, [15, 10], ['robbed bag-full']]);
});

test('a refused order refunds the cost', () => {
  const { logs, play, gold } = begin(0);
  assert.deepEqual([play('craft', { count: 3 }), gold()], ['bag-full', [10, 10]]);
  assert.deepEqual([play('craft', { count: 2 }), gold(), logs.goodsOf(ANN).items.length], [null, [7, 10], 4]);
  assert.equal(logs.region.stateOf('$orders').costs.size, 0);
});

test('a door takes a key, and no stick', () => {
  const { logs, play } = begin(0);
  const [stick, key] = logs.goodsOf(ANN).items.map(({ id }: Loose) => ({ id }));
  assert.deepEqual(
    [play('turn', stick), play('turn', key, BOB), play('turn', key)],
    ['wrong-kind', 'not-yours', 'open'],
  );
  assert.deepEqual(
    [2, 1, 1].map((count) => play('unlock', { count }, BOB)),
    ['not-enough-items', 'open', 'not-enough-items'],
  );
  assert.deepEqual(
    [ANN, BOB].flatMap((player) => logs.goodsOf(player).items.map(({ kind }: Loose) => kind)),
    ['stick', 'stick'],
  );
});

test('a command that a refusal would leave half done throws, and names the safe form', () => {
  const { logs, play, read, gold } = begin(0);
  const answers = [play('borrow'), said(logs.region.serve('forge.grant', null))];
  assert.deepEqual([answers, read(), gold()], [Array(2).fill('faulty-call'), EMPTY, [10, 10]]);
  assert.match(logs.faults.map(({ cause }) => cause).join(), /order in \.replied.*only a player can wait/);
});

test('status counts each refusal once, however many tries and copies it has', () => {
  const { file, play } = begin(0);
  for (const call of ['smelt', 'smelt']) play(call);
  play('wind', { timer: 'paysAt' });
  const view = ordersView([orderAlertsIn(file), {}, orderAlertsIn(file)]);
  assert.deepEqual(view.refusedOrders, [
    { rule: 'forge.smelt', reason: 'not-enough-items', times: 2, unhandled: 0 },
    { rule: 'forge.ovens.paysAt', reason: 'not-enough-gold', times: 1, unhandled: 1 },
  ]);
  assert.match(orderSentences(view).join(), /paysAt was refused.*\(times: 1\).*has handled: 2/);
});

test('status counts refusals afresh after a restart, and when earlier code is published again', async () => {
  const file = forgeWorld();
  const game = await simulate(file, { seed: 1 });
  const ann = await game.player('ann');
  const refusals = () => orderAlertsIn(file).refusedOrders?.length;
  const refuse = async (): Promise<void> => {
    assert.equal(said(await ann.forge.smelt()), 'not-enough-items');
    await game.pass('1 s');
    assert.equal(refusals(), 1);
  };
  await refuse();
  game.kill('leader of economy');
  await game.heal();
  assert.equal(refusals(), 0);
  await refuse();
  await game.publish(forgeWorld());
  await game.publish(file);
  assert.equal(refusals(), 0);
  await refuse();
});

test("a held oven changes no row, and a refusal that nobody handles fails a studio's test", async () => {
  const game = await simulate(forgeWorld(), { seed: 1 });
  const ann = await game.player('ann');
  await ann.forge.load({ count: 1 }).orThrow();
  const player = await ann.forge.bag().orThrow();
  await game.call('moderation.hold', { player, reason: 'A check.', by: 'mia', forMs: 60_000 }).orThrow();
  assert.deepEqual([said(await ann.forge.smelt()), said(await ann.forge.look())], ['goods-held', { ...EMPTY, ore: 1 }]);
  await ann.forge.wind({ timer: 'paysAt' }).orThrow();
  await assert.rejects(game.pass('1 s'), /forge.ovens.paysAt was refused with "not-enough-gold".*reportTo/);
});

test("the audit log has a rule's moves under its command, and an undo follows them", () => {
  const { file, logs, play } = begin(3);
  for (const count of [3, 1]) play('craft', { count });
  for (const count of [3, 1]) play('buy', { count });
  const [{ hub }, lines] = [logs, new Array<AuditLine>()];
  const { machine } = createVersionedMachine(onlyThese(hub.features), hub.here, undefined, (line) => {
    lines.push(...linesByCause(structuredClone(line)).filter(({ moves }) => moves.length > 0));
  });
  for (const entry of hub.entries) machine.apply(entry);
  const sales = lines.filter(({ call }) => call === 'forge.buy');
  assert.deepEqual(
    sales.map(({ player, moves }) => [player, moves.length]),
    [[ANN, 2]],
  );
  assert.ok(lines.every(({ commandId }) => /^\d+\.\d+$/.test(commandId)));
  const taint = new GoodsTaint({ fromMs: 0, toMs: Infinity, call: 'forge.craft', item: 'key', rightful: 0 });
  for (const line of lines) taint.take({ ...line, log: 'economy' });
  assert.deepEqual([...taint.gold.taint.items.values()], [{ owner: ANN, kind: 'key', gold: 1, paid: 3 }]);
  const replay = new EconomyReplay(economyScopeOf([file]) ?? assert.fail());
  for (const { here, features, entries } of logs.logs) replay.replay(here, onlyThese(features), entries);
  const { stacks, audit, requests, openRequests } = replay.findings();
  assert.deepEqual([...stacks, ...audit, ...requests, ...openRequests], []);
});

function beginStored() {
  const stored = new StoredWorld(forgeWorld());
  const [region, economy] = [stored.log(EU), stored.log(ECONOMY)];
  const ask = askIn.bind(undefined, region);
  const exchange = (rounds = 5): void => {
    for (let round = 0; round < rounds; round++) {
      region.apply(TIME_ENTRY);
      stored.links.send(EU, ECONOMY);
      stored.links.send(ECONOMY, EU);
    }
  };
  economy.apply(economy.command(ANN, 'holdings.open', null));
  ask('load', { count: 5 });
  exchange();
  return { stored, region, ask, exchange, look: (): Loose => said(region.query(ANN, 'forge.look')) };
}

test('hundreds of orders stay joined across entries, a publish and a restart', () => {
  const { stored, ask, exchange, look } = beginStored();
  const calls = [ask('rain', { count: 11 }), ask('rain', { count: 10 })];
  stored.links.deliver(stored.links.pending(EU, ECONOMY) ?? assert.fail());
  assert.equal(stored.links.pending(ECONOMY, EU), undefined);
  assert.deepEqual(stored.publish(forgeWorld()), []);
  stored.restart();
  exchange();
  assert.deepEqual([calls.map((each) => each()), look().gold], [['not-enough-gold', null], 600]);
});

test('a restore keeps the rows of joined orders, and those under way end once', async (context) => {
  const { stored, region, ask, exchange, look } = beginStored();
  ask('smelt');
  const { index } = region;
  exchange();
  const calls = [ask('smelt'), ask('buy', { count: 1 })];
  assert.equal((await restorerOf(context, stored)(index)).named, '');
  exchange();
  assert.deepEqual([calls.map((each) => each()), look()], [[2, 1], { ...EMPTY, runs: 2, gold: 4, ore: 2, ingot: 2 }]);
});
