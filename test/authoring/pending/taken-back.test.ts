// A refusal by the economy takes a rule's rows back, and a rejected event keeps its goods.
import assert from 'node:assert/strict';
import test from 'node:test';
import { event, feature, holdings, layer, reject, t, table, takes, tilemaps, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import type { Outcome } from '../../../src/base/errors.ts';

const goods = holdings.with({ kinds: [{ kind: 'deed' }, { kind: 'junk' }], bag: 1 });
const unless = <Reason extends string>(refused: Reason | undefined) => refused && reject(refused);
const said = (outcome: Outcome<unknown>): string => (outcome.kind === 'rejected' ? outcome.reason : outcome.kind);
const [OPTIONS, TILE] = [
  { stock: [], topology: 'small', newPlayers: { gold: 10, items: ['junk'] } } as const,
  { x: 2, y: 0 },
];

const ledger = feature('regional', { fame: table({ player: t.player.key, points: t.counter }) });
const shop = feature('linearizable', { goods })
  .requests({ pay: takes({}, ({ goods, player }) => unless(goods.take(player, { gold: 100 }))) })
  .commands({ tidy: ({ goods, player }) => unless(goods.take(player, 'all')) });
const parts = feature('regional', {
  maps: tilemaps({ yard: { rows: ['....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] } }, { start: 'yard' }),
  land: layer({ kind: t.word('grass', 'wall').default('grass') }),
  goods,
  ledger,
  houses: table({ player: t.player.key, level: t.int, rung: t.counter, ringsAt: t.time.optional }),
  chests: table({ player: t.player.key, bag: goods.bag(2, { owner: 'player', ifOwnerGone: 'keep' }) }),
  drops: table({ id: t.id, owner: t.player.index }).zonedBy('owner'),
  crops: table({ player: t.player.key, ripeAt: t.time }),
  slain: event({ player: t.player }),
});
const town = parts
  .commands({
    found: ({ houses, drops, player, now }) => {
      houses.put({ player, level: 1, ringsAt: now + 10 });
      drops.insert({ owner: player });
    },
    build: ({ houses, chests, land, ledger, goods, player }) => {
      houses.put({ player, level: 5 });
      chests.insert({ player });
      land.set(TILE, { kind: 'wall' });
      ledger.fame.add(player, { points: 7 });
      return goods.give(player, 'deed');
    },
    raze: ({ houses, player, ask }) => (houses.delete(player), ask(shop, 'pay', {})),
    sell: ({ houses, goods, player }) => (houses.delete(player) ? goods.earn(player, 50) : reject('no-house')),
    stash: ({ chests, goods, player }) => {
      const chest = chests.get(player);
      return chest ? goods.give(chest.bag, 'deed') : reject('no-chest');
    },
    try: takes({}, (it) => (it.ledger.fame.add(it.player, { points: 1 }), it.goods.give(it.player, 'deed')), {
      keepsRows: true,
    }),
    pick: ({ drops, goods, player }) => {
      for (const { id } of drops.by('owner', player)) drops.delete(id);
      return goods.give(player, 'deed').reportTo('picked', { player });
    },
    extend: ({ houses, goods, player }) => {
      houses.update(player, { level: 9 });
      return goods.give(player, 'deed').reportTo('extended', { player });
    },
    sow: ({ crops, player, now }) => void crops.insert({ player, ripeAt: now + 10 }),
    slay: ({ send, player }) => send('slain', { player }),
  })
  .queries({
    all: ({ houses, chests, drops, crops, land, ledger, player }) => ({
      level: houses.get(player)?.level ?? null,
      rung: houses.get(player)?.rung ?? 0,
      rows: [chests.get(player), crops.get(player), ...drops.by('owner', player)].filter(Boolean).length,
      tile: land.get(TILE)?.kind,
      fame: ledger.fame.get(player)?.points ?? null,
    }),
  })
  .reported('picked', { player: t.player }, ({ drops }, { kind }, { player }) => {
    if (kind === 'rejected') drops.insert({ owner: player });
  })
  .reported('extended', { player: t.player }, ({ houses }, _, { player }) => {
    houses.add(player, { rung: 10, level: houses.get(player)?.level ?? 0 });
  })
  .at('houses.ringsAt', ({ houses }, { player, level }) => void houses.add(player, { level, rung: 1 }))
  .at('crops.ripeAt', ({ crops, goods }, { player }) => {
    crops.delete(player);
    goods.give(player, 'deed');
  })
  .on(parts, 'slain', ({ goods, ledger }, { player }) => {
    ledger.fame.add(player, { points: 3 });
    goods.give(player, 'deed');
  });
const NOTHING = { level: null, rung: 0, rows: 0, tile: 'grass', fame: null };

async function begin() {
  const game = await simulate(world({ ledger, shop, town }, OPTIONS), { seed: 1 });
  const ann = await game.player('ann');
  const kinds = async () => (await ann.holdings.mine().orThrow()).items.map(({ kind }) => kind);
  return { game, ann, kinds, all: () => ann.town.all().orThrow() };
}

test('a refusal takes back rows, tiles, bags and the rows of a listed feature, and nobody builds on them meanwhile', async () => {
  const { ann, all } = await begin();
  const answers = await Promise.all([ann.town.build(), ann.town.sell(), ann.town.stash()]);
  assert.deepEqual([answers.map(said), await all()], [['bag-full', 'no-house', 'no-chest'], NOTHING]);
  assert.deepEqual([said(await ann.town.try({})), await all()], ['bag-full', { ...NOTHING, fame: 1 }]);
});

test('a row that returns runs no timer twice, and a report that makes a new row leaves no second one', async () => {
  const { game, ann, all } = await begin();
  await ann.town.found().orThrow();
  await game.pass('100 ms');
  const answers = [await ann.town.raze(), await ann.town.build(), await ann.town.pick()];
  await game.pass('100 ms');
  assert.deepEqual(answers.map(said), ['not-enough-gold', 'bag-full', 'bag-full']);
  assert.deepEqual(await all(), { ...NOTHING, level: 1, rung: 1, rows: 1 });
});

test('a report that changes another column of the row keeps no unpaid column', async () => {
  const { game, ann, all } = await begin();
  await ann.town.found().orThrow();
  await game.pass('100 ms');
  assert.equal(said(await ann.town.extend()), 'bag-full');
  assert.deepEqual(await all(), { ...NOTHING, level: 1, rung: 11, rows: 1 });
});

test('a regional timer or handler whose order is refused changes nothing, and runs again', async () => {
  const { game, ann, all, kinds } = await begin();
  await Promise.all([ann.town.sow(), ann.town.slay()]);
  await game.pass('1 s');
  assert.deepEqual(await all(), { ...NOTHING, rows: 1 });
  for (let round = 0; round < 2; round++) {
    await ann.shop.tidy().orThrow();
    await game.pass('61 s');
    assert.deepEqual(await kinds(), ['deed']);
  }
  assert.deepEqual(await all(), { ...NOTHING, fame: 3 });
});

const registry = feature('regional', {
  goods,
  titles: table({ id: t.int.key, name: t.slug(9).unique }),
  gifts: table({ player: t.player.key }),
})
  .commands({
    name: takes({ id: t.int, name: t.slug(9) }, ({ titles }, title) =>
      titles.by('name', title.name).length > 0 ? reject('taken') : void titles.insert(title),
    ),
    rename: ({ titles, ask }) => (titles.update(1, { name: 'king' }), ask(shop, 'pay', {})),
    claim({ gifts, goods, player, ask }) {
      if (gifts.get(player)) return reject('claimed');
      gifts.insert({ player });
      goods.earn(player, 5).alone();
      return ask(shop, 'pay', {});
    },
  })
  .replied(shop, 'pay', () => {});

test('nobody takes a unique value that a refusal needs back, and rows stay with an order that stands alone', async () => {
  const game = await simulate(world({ shop, registry }, OPTIONS), { seed: 1 });
  const { registry: calls } = await game.player('ann');
  await calls.name({ id: 1, name: 'serf' }).orThrow();
  const answers = await Promise.all([calls.rename(), calls.name({ id: 2, name: 'serf' })]);
  assert.deepEqual(answers.map(said), ['not-enough-gold', 'taken']);
  assert.deepEqual([said(await calls.claim()), said(await calls.claim())], ['not-enough-gold', 'claimed']);
});

const boss = feature('regional', { slain: event({ player: t.player, isFair: t.flag }) }).commands({
  kill: takes({ isFair: t.flag }, ({ send, player }, { isFair }) => send('slain', { player, isFair })),
});
const loot = feature('linearizable', { goods }).on(
  boss,
  'slain',
  ({ goods }, { player, isFair }) => (isFair ? goods.give(player, 'deed') && reject('no-room') : reject('unfair')),
  { owner: 'player' },
);

test('a reward waits for room through a failover, and any other rejected event is kept and fails the test', async () => {
  const game = await simulate(world({ boss, shop, loot }, OPTIONS), { seed: 1, shards: 2 });
  const ann = await game.player('ann');
  const kinds = async () => (await ann.holdings.mine().orThrow()).items.map(({ kind }) => kind);
  await ann.boss.kill({ isFair: true }).orThrow();
  await game.pass('1 s');
  game.kill('leader of economy-2');
  await game.heal();
  await ann.shop.tidy().orThrow();
  await game.pass('61 s');
  assert.deepEqual(await kinds(), ['deed']);
  await ann.shop.tidy().orThrow();
  await game.pass('61 s');
  assert.deepEqual(await kinds(), []);
  const cheat = async () => (await ann.boss.kill({ isFair: false }), game.pass('1 s'));
  await assert.rejects(cheat, /loot on boss.slain rejected its event with "unfair".*return nothing/);
});

test('an event waits for no refusal that lasts, even if its handler has other words for it', async () => {
  const relics = feature('linearizable', { goods }).on(
    boss,
    'slain',
    ({ goods }, { player }) => goods.take(player, { items: [999] }) && reject('gone'),
  );
  const game = await simulate(world({ boss, relics }, OPTIONS), { seed: 1 });
  const ann = await game.player('ann');
  const kill = async () => (await ann.boss.kill({ isFair: true }), game.pass('1 s'));
  await assert.rejects(kill, /rejected its event with "gone"/);
});
