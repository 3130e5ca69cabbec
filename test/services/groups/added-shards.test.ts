// Shards that a running world gets while its players trade.
import assert from 'node:assert/strict';
import test from 'node:test';

import { type NodeId, nodeId } from '../../../src/base/id.ts';
import { Random } from '../../../src/base/random.ts';
import { stockFeatures } from '../../../src/presets/registry.ts';
import { withAllFeatures } from '../../../src/presets/world-topology.ts';
import { shardIn } from '../../../src/services/log-ins/token.ts';
import { withShardAdded, withShards } from '../../../src/services/topology/shards.ts';
import { surroundingsOf } from '../../../src/services/topology/surroundings.ts';
import { seedTopology, type Topology } from '../../../src/services/topology/topology.ts';
import { encodeQuery, serviceCommand, serviceQuery, serviceValue } from '../../../src/wire/calls/command.ts';
import { HUB_MARK } from '../../../src/wire/economy/journeys.ts';
import { integer, nothing } from '../../../src/wire/schema.ts';
import { shape } from '../../../src/wire/calls/call-shape.ts';
import { done } from '../../../src/base/errors.ts';
import { type Feature, query } from '../../../src/world/core/feature.ts';
import { createGroupMachine } from '../../../src/world/group-machine.ts';
import { joinRules, RULES_JOIN } from '../../../src/world/core/feature-versions.ts';
import { inAllShards } from '../../../src/world/shards/older/feature.ts';
import { hubMark } from '../../../src/world/shards/hub-mark.ts';
import { untilNight } from '../../support/nightly.ts';
import { type TradingWorld, tradingWorld } from '../../support/trading-world.ts';
import { HOMES_AUDIT, type HomesAudit } from '../../../src/wire/economy/homes.ts';
import { REGION } from '../../support/seed-world.ts';
import { SANCTIONS_AT_ONCE, sanctionsKnown } from '../../../src/wire/staff/sanction-calls.ts';

const SEED = withAllFeatures(seedTopology({ world: 'seed' }), []);
const HUB = 2;

function grown(topology: Topology, count: number): Topology {
  const next = withShardAdded(topology, { count });
  if (typeof next === 'string') assert.fail(next);
  return next;
}

function addShards(world: TradingWorld, count: number, members?: readonly NodeId[]): Promise<void> {
  return world.change((now) => withShardAdded(now, { count, members, code: { features: stockFeatures } }));
}

function opens(world: TradingWorld): Promise<void> {
  return world.until('all shards run', () =>
    world.latestTopology.groups.every(({ isOpening }) => isOpening === undefined),
  );
}

async function assertBalanced(world: TradingWorld): Promise<void> {
  await world.assertGold();
  await world.clock.live(600);
  const books: Parameters<typeof inAllShards>[0][number][] = [];
  for (const { name } of world.latestTopology.groups.filter(({ features }) => features.includes('shards'))) {
    const audits = await world.resolved(Promise.all([...world.nodes.values()].map((node) => node.audit(true))));
    const copies = audits.flatMap(({ groups }) => groups.filter(({ group }) => group === name));
    assert.equal(new Set(copies.map(({ stateHash }) => stateHash)).size, 1, `the copies of ${name} are alike`);
    const { 'holdings.audit': holdings, 'shards.audit': shards, [HOMES_AUDIT.name]: homes } = copies[0]?.facts ?? {};
    books.push({ ...(holdings as (typeof books)[number]), ...(shards as object), homes: homes as HomesAudit });
  }
  const all = inAllShards(books);
  assert.equal(
    all.goldHeld,
    world.traders.reduce((sum, { gold }) => sum + gold, 0),
  );
  assert.deepEqual([all.goldHeld, all.itemsHeld], [all.goldMinted, all.itemsMinted]);
  assert.ok(all.itemsHeld > 0);
}

test('adding shards twice changes nothing, and what is impossible gets a sentence', () => {
  const three = grown(SEED, 3);
  assert.deepEqual(
    three.groups.slice(4).map(({ number, name }) => `${number} ${name}`),
    ['105 economy-2', '106 economy-3'],
  );
  assert.deepEqual(grown(three, 3), three);
  assert.match(String(withShardAdded(three, { count: 2 })), /never fewer/);
});

test("the hub's rules learn of added shards by an entry, also after a restore", () => {
  assert.equal(surroundingsOf(withShards(SEED, 2), HUB).hub, HUB);
  assert.equal(surroundingsOf(grown(withShards(SEED, 2), 3), HUB).hub, HUB);
  const topology = grown(SEED, 2);
  assert.deepEqual([surroundingsOf(topology, 105).shard, surroundingsOf(topology, 105).hub], [1, HUB]);
  const seen: (number | undefined)[] = [];
  const look = query('service', shape(nothing, integer(0, 9), []), (_state, _args, { here }) =>
    done(seen.push(here?.hub)),
  );
  const open = () =>
    createGroupMachine([{ ...hubMark, name: 'spy', queries: { look } } as Feature], surroundingsOf(topology, HUB));
  const [machine, restored] = [open(), open()];
  const asked = encodeQuery({ player: 0, call: 'spy.look', args: new Uint8Array() });
  machine.query(asked, 0, 0);
  machine.apply({ index: 1, timeMs: 1, command: serviceCommand({ name: RULES_JOIN, shape: joinRules }, HUB_MARK) });
  restored.restore(machine.snapshot());
  for (const each of [machine, restored]) each.query(asked, 1, 1);
  assert.deepEqual(seen, [undefined, HUB, HUB]);
});

test('a world with one shard gets a second one, and a gift from before is not made twice', async () => {
  const world = await tradingWorld(2, SEED);
  await world.trade(async () => {
    await addShards(world, 2);
    await opens(world);
  });
  const added = [await world.addTrader(), await world.addTrader()];
  assert.deepEqual(
    added.map(({ token }) => shardIn(token)).toSorted((a, b) => a - b),
    [HUB, 105],
  );
  await world.trade();
  await assertBalanced(world);
});

test('a new shard opens only once it has the newest sanction', async () => {
  const world = await tradingWorld(0, SEED);
  for (let at = 0; at <= SANCTIONS_AT_ONCE; at++)
    await world.operate(REGION, { call: 'moderation.close', args: { call: `shop.buy${at}`, reason: 'A check.' } });
  const knownIn = (log: string): number => {
    const replies = [...world.nodes.values()].flatMap(
      (node) => node.read?.(log, serviceQuery(sanctionsKnown, {})) ?? [],
    );
    return Math.max(...replies.map((reply) => serviceValue(sanctionsKnown, reply)?.upTo ?? 0));
  };
  await addShards(world, 2);
  await world.until('the shard opens', () => world.groupPlan('economy-2').isOpening === undefined, 2);
  assert.ok(knownIn('economy') > 0);
  assert.equal(knownIn('economy-2'), knownIn('economy'));
});

test("a shard that doesn't run gets no players, and the hub says so", { skip: untilNight }, async () => {
  const world = await tradingWorld(1, SEED);
  const members = await world.addNodes(3, 'global');
  await addShards(world, 2, members);
  const early = [await world.addTrader(), await world.addTrader()];
  assert.deepEqual(
    early.map(({ token }) => shardIn(token)),
    [HUB, HUB],
  );
  await world.trade();
  const troubles = (): string => JSON.stringify([...world.nodes.values()].flatMap((node) => node.status().troubles));
  await world.until('the hub names the shard', () => troubles().includes("economy-2 hasn't opened"), 500);
  for (const id of members) world.join(id);
  await opens(world);
  const late = [await world.addTrader(), await world.addTrader()];
  assert.ok(late.some(({ token }) => shardIn(token) === 105));
  await world.trade();
  await assertBalanced(world);
});

test(
  "a gateway whose topology lacks a session's shard sends its commands nowhere else",
  { skip: untilNight },
  async () => {
    const world = await tradingWorld(1, SEED);
    const stale = nodeId(6);
    const others = [...world.nodes.keys()].filter((id) => id !== stale);
    for (const id of others) world.network.cut(stale, id);
    await addShards(world, 2);
    await opens(world);
    const added = [await world.addTrader(), await world.addTrader()];
    const [trader, [first]] = [added.find(({ token }) => shardIn(token) === 105), world.traders];
    assert.ok(trader !== undefined && first !== undefined);
    const gift = world.gift(trader, first, 7);
    assert.equal((await world.decided(trader.link, gift))['kind'], 'done');
    trader.link = world.link(stale);
    await world.decided(trader.link, { call: 'account.resume', args: { token: trader.token } });
    assert.equal(
      (await trader.link.call('trade.give', gift['args'], String(gift['commandId'])))['kind'],
      'unavailable',
    );
    for (const id of others) world.network.mend(stale, id);
    assert.equal((await world.decided(trader.link, gift))['kind'], 'done');
    await assertBalanced(world);
  },
);

for (const seed of ['a', 'b', 'c']) {
  test(
    `gold and items balance while shards are added and their leaders die (${seed})`,
    { skip: untilNight },
    async () => {
      const random = new Random(seed);
      const world = await tradingWorld(2, SEED);
      for (const count of [2, 3]) {
        await addShards(world, count);
        for (const group of ['economy', `economy-${count}`, 'world', 'economy']) {
          await world.trade(async () => {
            await world.clock.live(random.pick([0, 3, 100, 400]) ?? 0);
            await world.restart(world.leaderOf(group) ?? nodeId(random.integer(1, 5)));
          });
          await world.addTrader();
        }
        await opens(world);
      }
      world
        .node(world.leaderOf('economy') ?? nodeId(1))
        .operate({ kind: 'move-players', from: 1, upTo: 2, shard: 'economy-3' });
      await world.trade();
      assert.ok(world.traders.some(({ token }) => shardIn(token) > HUB));
      await assertBalanced(world);
    },
  );
}
