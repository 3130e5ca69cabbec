// A rule that needs goods from another shard and lacks `spends` is named: before a shard is added, and when it runs.
import assert from 'node:assert/strict';
import test from 'node:test';
import { type ContextOf, event, feature, holdings, reject, t, table, takes, world } from '../../src/index.ts';
import { addShard } from '../../src/services/changes/added-shards.ts';
import { warningsOf } from '../../src/services/changes/changes.ts';
import { simulate } from '../../src/sim/simulate/index.ts';
import { missingSpends } from '../../src/world/shards/older/missing-spends.ts';
import { threeShards } from '../support/linked-shards.ts';
import { worldFeatures } from '../../src/presets/registry.ts';

const unless = (refused: string | undefined) => (refused === undefined ? undefined : reject(refused));
const parts = feature('linearizable', {
  holdings,
  houses: table({ player: t.player.key, rentAt: t.time, taxAt: t.time }),
  due: event({ player: t.player }),
  fined: event({ player: t.player }),
});
const charge = (context: Pick<ContextOf<typeof parts>, 'holdings'>, player: number) =>
  unless(context.holdings.spend(player, 5));
const shop = parts
  .commands({
    buy: ({ holdings: goods, player }) => unless(goods.spend(player, 5)),
    alms: (c) =>
      (c.holdings.of(c.player)?.gold ?? 0) >= 10 ? reject('not-poor') : unless(c.holdings.earn(c.player, 50)),
    helped: ({ player, ...rest }) => charge(rest, player),
    stingy: takes({}, (c) => charge(c, c.player), { spends: () => ({ gold: 1 }) }),
    declared: takes({}, (c) => charge(c, c.player), { spends: () => ({ gold: 5 }) }),
    prize: ({ holdings: goods, player }) => unless(goods.earn(player, 1)),
    count: (c) => c.houses.count,
  })
  .queries({ gold: (c) => c.holdings.of(c.player)?.gold ?? 0, nothing: () => null })
  .at('houses.rentAt', (c, { player }) =>
    c.holdings.bring(player, { gold: 5 }, 'due', { player }) ? undefined : charge(c, player),
  )
  .at('houses.taxAt', (c, { player }) => charge(c, player))
  .on(parts, 'due', (c, { player }) => charge(c, player))
  .on(parts, 'fined', (c, { player }) => charge(c, player));
const OPTIONS = { stock: [], newPlayers: { gold: 100, items: [] } } as const;
/** Shards with homes need no `spends`. */
const OLDER_SHARDS = { shards: 2, hasOlderShards: true };
const file = world({ shop }, OPTIONS);

test('a shard is added only with consent, and a second run needs none', () => {
  const now = threeShards();
  const facts = { running: now.nodes.map(({ name }) => name), code: { features: worldFeatures(file) } };
  const request = { kind: 'add-shard', shard: 'economy-4', nodes: null } as const;
  assert.match(addShard.edit(now, request, facts) as string, /shop\.buy, shop\.alms.*--accept-missing-spends/);
  const next = addShard.edit(now, { ...request, acceptsMissingSpends: true }, facts);
  assert.ok(typeof next !== 'string', next as string);
  assert.equal(addShard.edit(next, request, facts), next);
});

test('such a rule fails by its name for a player of another shard, and changes nothing', () =>
  simulate(file, OLDER_SHARDS, async (game) => {
    const [ann, inHub] = [await game.player('ann'), await game.player('bob')];
    await assert.rejects(async () => ann.shop.buy(), /shop\.buy lacks `spends`: holdings\.spend/);
    await assert.rejects(async () => ann.shop.alms(), /shop\.alms lacks `spends`: holdings\.of/);
    await assert.rejects(async () => ann.shop.stingy({}), /shop\.stingy lacks `spends`/);
    await assert.rejects(async () => ann.shop.gold(), /a query can't read holdings\.of/);
    await inHub.shop.buy().orThrow();
    await ann.shop.prize().orThrow();
    await ann.shop.declared({}).orThrow();
    assert.equal((await ann.holdings.mine().orThrow()).gold, 96);
  }));

test('so does a rule that needs stacks or equipment', () => {
  const goods = holdings.with({ kinds: [{ kind: 'sword', slot: 'hand' }], currencies: ['gems'] });
  const smith = feature('linearizable', { goods }).commands({
    take: (c) => unless(c.goods.take(c.player, { stacks: { gems: 1 } })),
    equip: (c) => unless(c.goods.equip(c.player, 1)),
    item: (c) => c.goods.item(c.player, 1) !== undefined,
    equipped: (c) => c.goods.equipped(c.player).hand !== undefined,
  });
  return simulate(world({ smith }, OPTIONS), OLDER_SHARDS, async (game) => {
    const ann = await game.player('ann');
    for (const call of ['take', 'equip', 'item', 'equipped'] as const)
      await assert.rejects(async () => ann.smith[call](), /lacks `spends`/);
  });
});

test('a timer may look for gold first, and bring it if it finds none', () => {
  const rent = parts
    .commands({ rent: (c) => c.houses.insert({ player: c.player, rentAt: c.now + 1_000, taxAt: 0 }) })
    .at('houses.rentAt', (c, { player }) => {
      c.houses.delete(player);
      const isShort = (c.holdings.of(player)?.gold ?? 0) < 5;
      return isShort && c.holdings.bring(player, { gold: 5 }, 'due', { player }) ? undefined : charge(c, player);
    })
    .on(parts, 'due', (c, { player }) => charge(c, player));
  return simulate(world({ rent }, OPTIONS), OLDER_SHARDS, async (game) => {
    const ann = await game.player('ann');
    await ann.rent.rent().orThrow();
    await game.pass('5 s');
    assert.equal((await ann.holdings.mine().orThrow()).gold, 95);
  });
});

const chest = feature('linearizable', { holdings }).commands({
  open(c) {
    const made = c.holdings.make(c.player, 'lamp');
    return c.holdings.of(c.player)?.items.find(({ id }) => id === made)?.kind;
  },
  all: (c) => c.holdings.of(c.player),
});

test("a rule can't read absent goods, not even those that it has just given", () =>
  simulate(world({ chest }, OPTIONS), OLDER_SHARDS, async (game) => {
    const ann = await game.player('ann');
    await assert.rejects(async () => ann.chest.open(), /chest\.open lacks `spends`/);
    await assert.rejects(async () => ann.chest.all(), /chest\.all lacks `spends`/);
  }));

const NO_GOODS = { spends: () => ({}) };
const letting = parts.commands({
  rent: takes({}, (c) => c.houses.insert({ player: c.player, rentAt: c.now + 1_000, taxAt: 0 }), NO_GOODS),
});

test('rules that could declare `spends` need consent, and the others get a warning', () => {
  const features = world({ shop }, OPTIONS);
  const commands = ['buy', 'alms', 'helped', 'prize', 'count'].map((name) => `shop.${name}`);
  assert.deepEqual(missingSpends(features), [...commands, 'shop on due', 'shop on fined']);
  const facts = { running: [], code: { features: worldFeatures(features) } };
  assert.match(
    warningsOf(threeShards(), { kind: 'add-shard', shard: 'economy-2', nodes: null }, facts).join(),
    /: the query shop.gold, the query shop.nothing, shop at houses.rentAt, shop at houses.taxAt\./,
  );
});

test('a world whose timer brings its gold gets a shard without consent', () => {
  const rent = letting
    .at('houses.rentAt', (c, { player }) => {
      c.houses.delete(player);
      return c.holdings.bring(player, { gold: 5 }, 'due', { player }) ? undefined : charge(c, player);
    })
    .on(parts, 'due', (c, { player }) => charge(c, player), { spends: () => ({}) });
  return simulate(world({ rent }, OPTIONS), OLDER_SHARDS, async (game) => {
    const ann = await game.player('ann');
    await game.addShard();
    await ann.rent.rent().orThrow();
    await game.pass('5 s');
    assert.equal((await ann.holdings.mine().orThrow()).gold, 95);
  });
});

const UNCHECKED = {
  timer: letting.at('houses.rentAt', (c, { player }) => charge(c, player)),
  joined: letting.joined((c) => void c.holdings.of(c.player)?.gold),
  left: letting.left((c) => void c.holdings.spend(c.player, 5)),
};
for (const [kind, rent] of Object.entries(UNCHECKED)) {
  test(`a ${kind} rule fails loudly if its goods are in another shard`, async () => {
    const played = simulate(world({ rent }, OPTIONS), OLDER_SHARDS, async (game) => {
      const ann = await game.player('ann');
      await ann.rent.rent().orThrow();
      ann.session.close();
      await game.pass('30 s');
      // At her first `joined`, she had no holdings in any shard.
      await game.player('ann');
      await game.pass('3 s');
    });
    await assert.rejects(played, /needs goods that player \d+ has in another shard/);
  });
}

test('a poor player outside the hub gets the reason of the rule only with `isAtMost`', () => {
  const toll = (c: Parameters<typeof charge>[0], player: number) => c.holdings.spend(player, 101) && reject('too-poor');
  const gate = parts.commands({
    exact: takes({}, (c) => toll(c, c.player), { spends: () => ({ gold: 101 }) }),
    atMost: takes({}, (c) => toll(c, c.player), { spends: () => ({ gold: 101, isAtMost: true }) }),
  });
  return simulate(world({ gate }, OPTIONS), OLDER_SHARDS, async (game) => {
    const ann = await game.player('ann');
    assert.partialDeepStrictEqual(await ann.gate.exact(), { reason: 'not-enough-gold' });
    assert.partialDeepStrictEqual(await ann.gate.atMost(), { reason: 'too-poor' });
  });
});
