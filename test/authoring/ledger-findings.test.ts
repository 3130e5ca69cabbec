// Rules that further shards would break: items without their owners, too many players, and scans of the ledger.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, holdings, reject, t, table, takes, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import { done } from '../../src/base/errors.ts';
import { worldFeatures } from '../../src/presets/registry.ts';
import { integer, nothing } from '../../src/wire/schema.ts';
import { type Feature, query } from '../../src/world/core/feature.ts';
import { type Ledger, ledgerOf } from '../../src/world/ledger/ledger.ts';
import { TailedLog, ZonedRegion } from '../sim/steps/zones/zoned-region.ts';
import { text } from '../support/zoned-logs.ts';

const [item, owner] = [t.int, t.player];
const forge = feature('linearizable', {
  goods: holdings.with({ kinds: [{ kind: 'axe' }], props: { bonus: t.int(0, 9) } }),
  rounds: table({ id: t.id }),
}).commandsBy('service', {
  make: takes({ owner }, ({ goods }, args) => goods.kindsOf([goods.make(args.owner, 'axe', { bonus: 1 })])[0]?.id),
  hold: takes({ item, owner }, ({ goods }, args) => goods.hold(args.owner, { items: [args.item] })),
  hone: takes({ item, owner: owner.optional }, ({ goods }, args) => {
    const refused = goods.setProps(args.item, { bonus: 2 }, args.owner ?? undefined);
    return refused && reject(refused);
  }),
  kind: takes({ item, owner }, ({ goods }, args) => goods.kindsOf([args.item], args.owner)[0]?.kind),
  mapped: takes({ item }, ({ goods }, args) => [[args.item]].flatMap(goods.kindsOf)[0]?.kind),
  round: takes({ size: t.int }, ({ goods, rounds }, { size }) => {
    rounds.insert({});
    for (let turn = 0; turn < 2 * size; turn++) goods.has(1 + (turn % size));
  }),
});

const census: Feature<Ledger> = {
  name: 'census',
  promise: 'linearizable',
  version: 1,
  needs: ['holdings'],
  commands: {},
  queries: {
    owner: query('operator', { args: integer(0, 99), value: integer(0, 99), refusals: [] }, (ledger: Ledger, id) =>
      done(ledger.item(id)?.owner ?? 0),
    ),
    items: query('operator', { args: nothing, value: integer(0, 99), refusals: [] }, (ledger: Ledger) =>
      done([...ledger.allItems()].length),
    ),
  },
  create: ledgerOf,
  advance() {},
  save() {},
  *load(_reader, needed) {
    return ledgerOf(needed);
  },
};
const file = world({ forge }, { stock: [] }, census as Feature);

function economy(shard: object): TailedLog {
  const features = worldFeatures(file).filter(({ name }) => ['$setup', 'holdings', 'forge', 'census'].includes(name));
  const here = { number: 2, name: 'economy', otherRegions: [], homeOf: () => 2, ...shard };
  return new TailedLog(new ZonedRegion(features), here, features);
}

test('an item needs its owner, unless it is set aside or the rule has touched that player', async () => {
  const game = await simulate(file);
  const ann = (await game.player('ann')).session.player;
  const ask = (call: string, args: object) => game.call(`forge.${call}`, args).orThrow();
  const axe = await ask('make', { owner: ann });
  const [hers, others] = [
    { item: axe, owner: ann },
    { item: axe, owner: ann + 1 },
  ];
  await ask('hone', hers);
  await assert.rejects(ask('hone', others), /no-such-item/);
  assert.deepEqual([await ask('kind', hers), await ask('kind', others)], ['axe', '?']);
  await assert.rejects(ask('hone', { item: axe }), /forge\.hone calls setProps\(\) for an item without its owner/);
  await assert.rejects(ask('mapped', { item: axe }), /calls kindsOf\(\) for an item without its owner/);
  await ask('hold', hers);
  assert.equal(await ask('mapped', { item: axe }), 'axe');
});

test('a scan of the ledger throws in a test', async () => {
  const game = await simulate(file);
  await assert.rejects(game.call('census.items').orThrow(), /census\.items reads all items of the ledger/);
});

test("only a shard rejects what it can't know", () => {
  const play = (shard: object) => {
    const log = economy(shard);
    const said = [
      ...[256, 257].map((size) => log.append('forge.round', { size })),
      log.append('forge.hone', { item: 1, owner: null }),
      log.query('census.items'),
    ];
    return [...said.map((each) => text(each).split(' ')[0]), log.rows('forge.rounds').length];
  };
  const hub = { shard: 0, hub: 2 };
  assert.deepEqual(play(hub), ['done', 'across-shards', 'across-shards', 'across-shards', 1]);
  assert.deepEqual(play({}), ['done', 'done', 'no-such-item', 'done', 2]);
});

test("a hand-written rule never takes another shard's item for a destroyed one", async () => {
  assert.match(text(economy({ shard: 0, hub: 2 }).query('census.owner', 1)), /^across-shards/);
  const game = await simulate(file);
  await assert.rejects(game.call('census.owner', 1).orThrow(), /in place of ledger\.itemOf\(owner, id\)/);
});
