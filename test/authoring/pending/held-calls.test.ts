// A refused rule's events, effects, moves and pushes never happen, and no other rule acts on its rows.
import assert from 'node:assert/strict';
import test from 'node:test';
import {
  type ContextOf,
  effect,
  event,
  feature,
  holdings,
  push,
  reject,
  t,
  table,
  takes,
  tilemaps,
  world,
} from 'bluemarble';
import { simulate } from 'bluemarble/test';

const goods = holdings.with({ kinds: [{ kind: 'gem' }], bag: 1 });
const price = { gold: t.int };
const bank = feature('linearizable', { goods }).requests({
  pay: takes(price, ({ goods, player }, { gold }) => goods.take(player, { gold }) && reject('poor')),
});
const field = { rows: ['........'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
const parts = feature('regional', {
  maps: tilemaps({ yard: field, cave: field }, { start: 'yard', instanced: ['cave'] }),
  goods,
  cheered: event({ player: t.player, times: t.int }),
  used: event({ player: t.player, step: t.int }),
  hail: push({}),
  post: effect({ takes: { player: t.player } }, async () => {}),
  counts: table({ player: t.player.key, events: t.counter, effects: t.counter, made: t.counter }),
  stalls: table({ id: t.int.key, place: t.place, burnsAt: t.time.optional }),
  steps: table({ player: t.player.key, last: t.int }),
  coins: table({ id: t.id, place: t.place }),
});

function celebrate({ send, post, tell, move, maps, player }: ContextOf<typeof parts>, times: readonly number[]): void {
  send('cheered', { player, times: (times as number[]).pop() ?? 0 });
  post.start({ player });
  tell(player, 'hail', {});
  maps.setSpeed(player, 9);
  move(player, (maps.open('cave') ?? assert.fail()).spawn);
}
const feast = { ...price, times: t.list(t.int, 1) };
const town = parts
  .commands({
    order: takes(feast, (it, { gold, times }) => (celebrate(it, times), it.goods.take(it.player, { gold }))),
    ask: takes(feast, (it, { gold, times }) => (celebrate(it, times), it.ask(bank, 'pay', { gold }))),
    build: takes(price, ({ stalls, maps, goods, player, now }, { gold }) => {
      stalls.insert({ id: player, place: maps.get('yard').spawn, burnsAt: now });
      return goods.take(player, { gold });
    }),
    loot: ({ stalls, maps, counts, player }) =>
      stalls.near(maps.get('yard').spawn, 5).length > 0 ? void counts.add(player, { made: 10 }) : reject('no-stall'),
    use: takes({ step: t.int }, ({ send, player }, { step }) => send('used', { player, step })),
    leap: takes(
      price,
      ({ steps, goods, player }, { gold }) => (steps.put({ player, last: 1 }), goods.take(player, { gold })),
    ),
    tidy: ({ goods, player }) => goods.take(player, 'all'),
    coins: ({ coins, maps }) => coins.near(maps.get('yard').spawn, 5).length,
    drop: ({ coins, maps }) => void coins.insert({ place: maps.get('yard').spawn }),
  })
  .queries({
    mine: ({ counts, maps, player }) => {
      const { events = 0, effects = 0, made = 0 } = counts.get(player) ?? {};
      return { events, effects, made, isInside: maps.of(player).isInstance, isFast: maps.speedOf(player) === 9 };
    },
    step: ({ steps, player }) => steps.get(player)?.last ?? 0,
    now: ({ now }) => now,
  })
  .on(parts, 'cheered', ({ counts }, { player, times }) => void counts.add(player, { events: times }))
  .on(parts, 'used', ({ stalls, counts, steps, maps }, { player, step }) => {
    if (step === 1 && stalls.near(maps.get('yard').spawn, 5).length > 0) counts.add(player, { made: 100 });
    steps.put({ player, last: step });
  })
  .finished('post', ({ counts }, _, { player }) => void counts.add(player, { effects: 1 }))
  .at('stalls.burnsAt', ({ counts }, { id }) => void counts.add(id, { made: 1 }))
  .met('coins.place', 2, ({ coins, goods }, { id }, player) => void (coins.delete(id), goods.give(player, 'gem')));

const NOTHING = { events: 0, effects: 0, made: 0, isInside: false, isFast: false };
const file = world({ bank, town }, { stock: [], topology: 'small', newPlayers: { gold: 10, items: ['gem'] } });

for (const way of ['order', 'ask'] as const) {
  test(`a command's events, effects, moves and pushes happen once its ${way} is done, and never after a refusal`, async () => {
    const game = await simulate(file, { seed: 1, effects: { 'town.post': () => {} } });
    const ann = await game.player('ann');
    let hails = 0;
    ann.town.hail.on(() => void (hails += 1));
    const after = async (gold: number) => {
      const { kind } = await ann.town[way]({ gold, times: [1] });
      await game.pass('1 s');
      return [kind, hails, await ann.town.mine().orThrow()];
    };
    assert.deepEqual(await after(1_000), ['rejected', 0, NOTHING]);
    assert.deepEqual(await after(1), ['done', 1, { ...NOTHING, events: 1, effects: 1, isInside: true, isFast: true }]);
  });
}

test("no timer, handler or other player acts on an unpaid row, and a player's events keep their order", async () => {
  const madeAfter = async (gold: number) => {
    const game = await simulate(file, { seed: 1 });
    const [ann, bob] = [await game.player('ann'), await game.player('bob')];
    game.kill('leader of economy');
    const built = ann.town.build({ gold });
    await game.pass('50 ms');
    const calls = [built, bob.town.loot(), bob.town.use({ step: 1 }), bob.town.use({ step: 2 })];
    await game.pass('300 ms');
    await game.heal();
    await Promise.all(calls);
    await game.pass('1 s');
    assert.equal(await bob.town.step().orThrow(), 2);
    return Promise.all([ann, bob].map(async (me) => (await me.town.mine().orThrow()).made));
  };
  assert.deepEqual(await madeAfter(1_000), [0, 0]);
  assert.deepEqual(await madeAfter(1), [1, 110]);
});

test('a player whose commands are refused again and again locks no row for good', async () => {
  const game = await simulate(file, { seed: 1 });
  const ann = await game.player('ann');
  const spans: number[] = [];
  for (let round = 0; round < 45; round++) {
    const began = await ann.town.now().orThrow();
    await ann.town.leap({ gold: 1_000 });
    spans.push((await ann.town.now().orThrow()) - began);
  }
  const sum = (part: readonly number[]): number => part.reduce((all, each) => all + each, 0);
  assert.ok(sum(spans.slice(-10)) > 2 * sum(spans.slice(0, 10)), spans.join(' '));
});

test('a thing stays if its finder has no room for it', async () => {
  const game = await simulate(file, { seed: 1, walking: true });
  const ann = await game.player('ann');
  await ann.town.drop().orThrow();
  await ann.position.enter();
  await game.pass('1 s');
  assert.equal(await ann.town.coins().orThrow(), 1);
  await ann.town.tidy().orThrow();
  for (const x of [6.5, 0.5]) while (ann.position.walkTo({ x, y: 0.5 }, 100) === 'walking') await game.pass('100 ms');
  await game.pass('1 s');
  assert.deepEqual([await ann.town.coins().orThrow(), (await ann.holdings.mine().orThrow()).items.length], [0, 1]);
});

test('a player who keeps sending events that must wait gets a refusal, and other players go on', async () => {
  const boss = feature('regional', { slain: event({ player: t.player }) }).commands({
    kill: takes({ times: t.int }, ({ send, player }, { times }) => {
      for (let at = 0; at < times; at++) send('slain', { player });
    }),
  });
  const loot = feature('linearizable', { goods }).on(boss, 'slain', ({ goods }, { player }) => {
    const refused = goods.give(player, 'gem');
    return refused && reject(refused);
  });
  const game = await simulate(world({ boss, loot }, { stock: [], topology: 'small' }), { seed: 1 });
  const [ann, bob] = [await game.player('ann'), await game.player('bob')];
  let answer = await ann.boss.kill({ times: 1 });
  for (let round = 0; round < 40 && answer.kind === 'done'; round++) {
    answer = await ann.boss.kill({ times: 100 });
    await game.pass('50 ms');
  }
  assert.equal(answer.kind === 'rejected' && answer.reason, 'storage-used-up');
  await bob.boss.kill({ times: 1 }).orThrow();
  await game.pass('200 ms');
  assert.equal((await bob.holdings.mine().orThrow()).items.length, 1);
});
