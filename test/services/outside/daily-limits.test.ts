// A key's daily limits count the goods that its calls move, whatever their arguments are called.
import assert from 'node:assert/strict';
import test from 'node:test';
import { call, event, feature, holdings, t, table, world as studioWorld } from 'bluemarble';
import { countedAgainstLimits } from '../../../src/services/outside/amounts.ts';
import type { StaffAnswer } from '../../../src/wire/staff/outside-call.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { StaffedWorld } from '../../support/staffed-world.ts';

const goods = holdings.with({ kinds: [{ kind: 'sword' }], currencies: ['gems'] });
const order = { takes: { buyer: t.player }, role: 'support' } as const;

const shop = feature('linearizable', {
  goods,
  receipts: table({ id: t.id, endsAt: t.time.optional }),
  parcels: table({ to: t.player.key, dueAt: t.time }),
  won: event({ winner: t.player }),
  cheered: event({ winner: t.player }),
})
  .at('receipts.endsAt', ({ receipts }, { id }) => void receipts.delete(id))
  .at('parcels.dueAt', ({ goods: held, parcels }, { to }) => {
    held.earn(to, 500);
    parcels.delete(to);
  })
  .commandsBy('operator', {
    box: call(order, ({ goods: held, random }, { buyer }) => void held.earn(buyer, random.int(1, 900))),
    post: call(order, ({ parcels, now }, { buyer }) => void parcels.put({ to: buyer, dueAt: now + 60_000 })),
    postGold: call({ ...order, takes: { buyer: t.player, gold: t.int } }, ({ parcels, now }, { buyer }) => {
      parcels.put({ to: buyer, dueAt: now + 60_000 });
    }),
    cheer: call(order, ({ send }, { buyer }) => void send('cheered', { winner: buyer }, { region: 'eu' })),
    pack: call(order, ({ goods: held, receipts }, { buyer }) => {
      receipts.insert({});
      held.give(buyer, 'gems', { count: 1_100 });
    }),
    purse: call(order, ({ goods: held }, { buyer }) => void held.earn(buyer, 600)),
    raffle: call(order, ({ send }, { buyer }) => {
      for (let prize = 0; prize < 100; prize++) send('won', { winner: buyer });
    }),
    note: call(order, ({ receipts }) => void receipts.insert({})),
  });
const prizes = feature('linearizable', { goods }).on(
  shop,
  'won',
  ({ goods: held }, { winner }) => void held.give(winner, 'gems', { count: 2 }),
);
const fair = feature('regional', { goods })
  .reported('given', {}, () => {})
  .on(shop, 'cheered', ({ goods: held }, { winner }) => void held.earn(winner, 2_000).reportTo('given'))
  .commandsBy('operator', {
    prize: call(order, ({ goods: held }, { buyer }) => {
      held.give(buyer, 'gems', { count: 30 }).reportTo('given');
      held.earn(buyer, 7).reportTo('given');
    }),
  });
const own = studioWorld(
  { shop, prizes, fair },
  { stock: [], newPlayers: { gold: 0, items: [] } },
) as readonly Feature[];
const CALLS = ['shop.pack', 'shop.purse', 'shop.raffle', 'shop.note', 'fair.prize'];

const reasonOf = (answer: StaffAnswer): string => (answer.kind === 'rejected' ? answer.reason : answer.kind);

for (const shards of [1, 3]) {
  test(`a key can't give more than its limits by a studio's own calls, with ${shards} shard(s)`, async (context) => {
    const world = await StaffedWorld.open(context, own, shards);
    const players = [await world.enter(), await world.enter(), await world.enter()];
    const program = { role: 'program', may: CALLS };
    const none = await world.keyOf('none', program);
    const some = await world.keyOf('some', { ...program, goldADay: 1_000, itemsADay: 1_400 });
    const make = async (key: string, name: string, more = {}, { player } = players[1] ?? assert.fail()) =>
      reasonOf(await world.ask(name, { buyer: player }, { key, region: 'eu', ...more }));

    for (const player of players) {
      const reasons = [];
      for (const name of CALLS) reasons.push(await make(none, name, {}, player));
      assert.deepEqual(reasons, ['over-limit', 'over-limit', 'over-limit', 'done', 'over-limit']);
      assert.partialDeepStrictEqual(await world.valueOf('holdings.of', { player: player.player }), { gold: 0 });
    }

    for (const name of CALLS) assert.equal(await make(some, name, { id: name }), 'done', name);
    assert.equal(await make(some, 'shop.pack', { id: 'shop.pack' }), 'done', 'a repeat counts once');
    assert.deepEqual([await make(some, 'shop.pack'), await make(some, 'shop.purse')], ['over-limit', 'over-limit']);
    assert.partialDeepStrictEqual(await world.valueOf('staff.callers', { programs: true }), [
      { name: 'none', goldToday: 0, itemsToday: 0 },
      { name: 'some', goldToday: 607, itemsToday: 1_330 },
    ]);

    assert.equal(await make(await world.keyOf('mara', { role: 'support' }), 'shop.pack'), 'waiting');
    assert.partialDeepStrictEqual(await world.valueOf('staff.waiting', { after: 0 }), [
      { call: 'shop.pack', moved: { gold: 0, items: 1_100 } },
    ]);
  });
}

test('goods of chance or of a timer need a second person, and those of an event to a region count', async (context) => {
  const world = await StaffedWorld.open(context, own, 1);
  const { player: buyer } = await world.enter();
  const may = ['shop.box', 'shop.post', 'shop.postGold', 'shop.cheer'];
  const key = await world.keyOf('some', { role: 'program', may, goldADay: 1_500 });
  const reasons = [];
  for (const name of may)
    reasons.push(reasonOf(await world.ask(name, { buyer, ...(name === 'shop.postGold' && { gold: 500 }) }, { key })));
  assert.deepEqual(reasons, ['waiting', 'waiting', 'done', 'over-limit']);
});

test('a gift counts once for each of its players', () => {
  const gift = { gift: 1, players: 40, gold: 5, items: ['sword'], stacks: [{ kind: 'gems', count: 2 }] };
  assert.deepEqual(countedAgainstLimits('gifts.open', gift, true), { gold: 200, items: 120 });
});

test('giving back counts what the plan took, also beside a hand-written feature with goods', async (context) => {
  const byHand: Feature<object> = {
    name: 'tolls',
    promise: 'linearizable',
    version: 1,
    needs: ['holdings'],
    commands: {},
    queries: {},
    create: () => ({}),
    advance() {},
    save() {},
    *load() {
      return {};
    },
  };
  const features = studioWorld({ shop }, { stock: [], newPlayers: { gold: 500 } }, byHand as Feature);
  const world = await StaffedWorld.open(context, features as readonly Feature[], 1);
  const players = [(await world.enter()).player, (await world.enter()).player];
  const stacks = [{ kind: 'gems', count: 30 }];
  const { plan } = await world.valueOf<{ plan: number }>('undo.open', { cause: 'an exploit', planned: 2 });
  const loss = { verdict: 'guilty', items: [], stacks, refund: 0, evidence: '' };
  const losses = players.map((player, place) => ({ ...loss, player, gold: 100 + place }));
  await world.valueOf('undo.add', { plan, losses });
  const [{ revision }] = await world.valueOf<[{ revision: number }]>('undo.plans', { after: 0 });
  const key = await world.keyOf('lea', { role: 'lead', goldADay: 150, itemsADay: 100 });
  const approval = await world.ask('undo.approve', { plan, revision, why: 'an exploit', text: '' });
  assert.ok(approval.kind === 'waiting' && approval.staffCall !== undefined);
  assert.equal(reasonOf(await world.ask('staff.confirm', null, { key, confirms: approval.staffCall })), 'done');
  for (const { player, gold } of losses) {
    await world.valueOf('holdings.give', { player, stacks });
    await world.valueOf('undo.take', { plan, player, goldLeft: gold, itemsLeft: [], stacksLeft: stacks });
  }

  const giveBack = async (player?: number) => reasonOf(await world.ask('undo.giveBack', { plan, player }, { key }));
  assert.deepEqual([await giveBack(players[1]), await giveBack(players[1])], ['done', 'nothing-taken']);
  assert.partialDeepStrictEqual(await world.valueOf('staff.callers', { programs: false }), [
    { name: 'lea', goldToday: 101, itemsToday: 30 },
  ]);
  assert.equal(await giveBack(players[0]), 'waiting');
});

test('people read only the waiting calls of their role, and learn which of them they may confirm', async (context) => {
  const world = await StaffedWorld.open(context, own, 1);
  const { player } = await world.enter();
  const support = { role: 'support', goldADay: 1_000 };
  const [mara, ole] = [await world.keyOf('mara', support), await world.keyOf('ole', support)];
  const lena = await world.keyOf('lena', { role: 'lead' });
  await world.ask('shop.pack', { buyer: player }, { key: mara });
  await world.ask('shop.box', { buyer: player }, { key: mara });
  await world.ask('erasures.erase', { player, days: 3 }, { key: lena });
  const listOf = async (key: string) => {
    const answer = await world.ask('staff.waiting', { after: 0 }, { key });
    assert.equal(answer.kind, 'done');
    const list = answer.value as { shownArgs: string; args?: unknown; isInRole: boolean }[];
    return list.map(({ shownArgs, args, isInRole }) => [shownArgs !== '', args !== undefined, isInRole].join());
  };
  assert.deepEqual(await listOf(ole), ['true,true,false', 'true,true,true', 'false,false,false']);
  assert.deepEqual(await listOf(lena), ['true,true,true', 'true,true,true', 'true,true,true']);
});
