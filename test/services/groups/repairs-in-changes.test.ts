// Nodes that are gone for good in the middle of a change, and the commands that repair the world then.
import assert from 'node:assert/strict';
import test from 'node:test';

import { type NodeId, nodeId } from '../../../src/base/id.ts';
import { withLost } from '../../../src/host/repair/promoting.ts';
import { groupsWithoutMajority, type Statuses, takeOversIn } from '../../../src/host/status/awaited-members.ts';
import { viewOf } from '../../../src/host/status/view.ts';
import { stockFeatures } from '../../../src/presets/registry.ts';
import { withAllFeatures } from '../../../src/presets/world-topology.ts';
import { Journal } from '../../../src/runtime/journal.ts';
import { addSite } from '../../../src/services/changes/added-site.ts';
import { withWanted } from '../../../src/services/changes/log-members.ts';
import { replaceInTopology } from '../../../src/services/changes/replaced-nodes.ts';
import { nextNodeId } from '../../../src/services/topology/growth.ts';
import { withShardAdded } from '../../../src/services/topology/shards.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';
import { untilNight } from '../../support/nightly.ts';
import { REGION } from '../../support/seed-world.ts';
import { type Trader, type TradingWorld, tradingWorld } from '../../support/trading-world.ts';

function statusesOf(world: TradingWorld, away: readonly number[] = []): Statuses {
  const statuses = [...world.nodes].filter(([id]) => !away.includes(id)).map(([, node]) => node.status());
  return new Map(statuses.map((status) => [status.name, status]));
}

async function killAll(world: TradingWorld, ids: readonly number[]): Promise<void> {
  await world.resolved(Promise.all(ids.map((id) => world.kill(nodeId(id)))));
}

/** Does what a supervisor does for `promote GROUP --accept-loss`. It can't reach the nodes in `away`. */
async function acceptLoss(world: TradingWorld, group: string, away: readonly number[] = []): Promise<void> {
  await world.clock.live(2_000);
  const stranded = groupsWithoutMajority(world.latestTopology, statusesOf(world, away));
  const { silent } =
    stranded.find((each) => each.group === group) ?? assert.fail(`${group} is said to have a majority`);
  const ids = silent.map(({ id }) => id);
  assert.ok(!ids.some((id) => world.nodes.has(id) && !away.includes(id)), 'no running node is given up');
  const topology = withLost(world.latestTopology, ids, world.clock.wallMs(), stranded);
  for (const [id, node] of world.nodes) if (!away.includes(id)) node.adopt(topology);
  await world.until(`${group} has a leader`, () => {
    for (const { group: name, node, lost } of takeOversIn(topology, statusesOf(world, away))) {
      const { id } = topology.nodes.find((each) => each.name === node) ?? assert.fail();
      world.node(id).operate({ kind: 'take-over', group: name, nodes: lost });
    }
    return world.leaderOf(group) !== undefined;
  });
}

async function replace(world: TradingWorld, id: number): Promise<NodeId> {
  const successor = nextNodeId(world.latestTopology);
  await world.change((now) => replaceInTopology.edit(now, { kind: 'replace-node', id, host: null }, { running: [] }));
  world.join(successor);
  return successor;
}

test('a group that loses its new members halfway goes on with the loss accepted', async () => {
  const world = await tradingWorld(1);
  await world.addNodes(1, 'global');
  await world.wantMembers('auth', [4, 5, 10]);
  await world.until(
    'two members are exchanged',
    () =>
      world
        .namedBy('auth')
        .join()
        .match(/^\d,4,5$/) !== null,
  );
  await world.clock.live(500);
  await killAll(world, [4, 5]);
  await acceptLoss(world, 'auth');
  for (const id of [4, 5, 10]) await replace(world, id);
  await world.arrives('auth', [11, 12, 13]);
  await world.logIn('trader0');
  assert.deepEqual(world.failures, []);
});

for (const group of ['economy-2', 'economy']) {
  const skip = group === 'economy' && untilNight;
  test(`if ${group} loses half of a gift, both players' goods are held, and others trade on`, { skip }, async () => {
    const world = await tradingWorld(0, withAllFeatures(seedTopology({ world: 'seed' }), []));
    for (const id of await world.addNodes(2, 'global')) world.join(id);
    if (group === 'economy') {
      await world.wantMembers(group, [1, 10, 11]);
      await world.arrives(group, [1, 10, 11]);
    }
    const members = (group === 'economy' ? [2, 3, 4] : [1, 10, 11]).map(nodeId);
    await world.change((now) => withShardAdded(now, { count: 2, members, code: { features: stockFeatures } }));
    await world.until('the shard is open', () => world.groupPlan('economy-2').isOpening === undefined);
    for (let count = 0; count < 4; count++) await world.addTrader();
    const [ann, bob, cat, dan] = world.traders as [Trader, Trader, Trader, Trader];
    await world.trade();
    await world.clock.live(1_000);
    const survivor = nodeId(1);
    await killAll(world, [survivor]);
    assert.equal((await world.decided(ann.link, world.gift(ann, bob, 77)))['kind'], 'done');
    await world.clock.live(1_000);
    await killAll(world, [10, 11]);
    world.join(survivor);
    await acceptLoss(world, group);

    const give = async (from: Trader, to: Trader) => {
      const link = world.link();
      const args = { name: `trader${world.traders.indexOf(from)}`, password: 'long enough' };
      const { value } = await world.decided(link, { call: 'account.logIn', args });
      const frame = world.gift({ ...from, ...(value as Pick<Trader, 'session'>), commands: 0 }, to, 1);
      const { reason = 'done' } = await world.decided(link, frame, 400);
      return reason;
    };
    const outcomes = [await give(ann, cat), await give(bob, dan), await give(cat, dan)];
    assert.deepEqual(outcomes, ['goods-held', 'goods-held', 'done']);
    await world.operate(REGION, { call: 'moderation.release', args: { player: ann.player } });
    await world.clock.live(3_000);
    assert.equal(await give(ann, cat), 'done');
    const named = world.lines.filter(({ event }) => event === 'goods-in-doubt');
    assert.equal(named.length, 2);
    for (const { facts } of named) assert.match(JSON.stringify(facts), /77 gold/);
    assert.deepEqual(world.failures, []);
  });
}

test("a newcomer that hasn't opened the group doesn't hold up an accepted loss", { skip: untilNight }, async () => {
  const world = await tradingWorld(1);
  await killAll(world, [1, 2]);
  for (const id of await world.addNodes(1, 'global')) world.join(id);
  await world.wantMembers('auth', [1, 2, 3, 10]);
  await acceptLoss(world, 'auth');
  for (const id of [1, 2]) await replace(world, id);
  await world.arrives('auth', [3, 10, 11, 12]);
  await world.logIn('trader0');
});

test('a node from the side that was given up does not overwrite the topology', { skip: untilNight }, async () => {
  const world = await tradingWorld(0);
  await world.addNodes(1);
  await world.clock.live(500);
  const [far, gateway] = [[3, 4, 5, 7].map(nodeId), nodeId(7)];
  const near = [...world.nodes.keys()].filter((id) => !far.includes(id));
  for (const one of far) for (const other of near) world.network.cut(one, other);
  await world.clock.live(3_000);
  for (const id of [21, 22, 23, 24, 25].map(nodeId)) {
    const plan = { id, name: `far-${id}`, kind: 'region', host: 'far', peerPort: id, httpPort: 100 + id } as const;
    const added = world.node(gateway).changeTopology((now) => ({ ...now, nodes: [...now.nodes, plan] }));
    assert.equal((await world.resolved(added)).kind, 'done');
  }
  await killAll(world, [3, 4, 5]);
  await acceptLoss(world, 'world', [gateway]);
  await replace(world, 3);
  for (const other of near) world.network.mend(gateway, other);
  await world.until('all have one topology', () => world.node(gateway).topology().retired?.length === 1);
  assert.deepEqual(world.node(gateway).topology().nodes, world.latestTopology.nodes);
  await replace(world, 4);
});

for (const restarted of [[], [8, 9, 10]])
  test(
    `\`world\` learns of copies that moved while its survivors were cut off, after ${restarted.length} restarts`,
    { skip: untilNight },
    async () => {
      const world = await tradingWorld(0);
      for (const id of await world.addNodes(1)) world.join(id);
      await world.clock.live(1_000);
      const [near, gateway, wanted] = [[1, 2].map(nodeId), world.node(nodeId(7)), [8, 9, 10].map(nodeId)];
      const far = [...world.nodes.keys()].filter((id) => !near.includes(id));
      for (const one of far) for (const other of near) world.network.cut(one, other);
      await world.clock.live(2_000);
      const change = <Plan extends { readonly name: string }>(plan: Plan): Plan =>
        plan.name === 'eu' ? { ...plan, wanted } : plan;
      await world.resolved(gateway.changeTopology((now) => ({ ...now, regions: now.regions.map(change) })));
      await world.until('eu has moved', () =>
        gateway.topology().regions.some(({ copies }) => copies.join() === '8,9,10'),
      );
      await world.clock.live(500);
      await killAll(world, [3, 4, 5]);
      for (const one of far) for (const other of near) world.network.mend(one, other);
      for (const id of near) world.node(id).adopt(gateway.topology());
      await killAll(world, restarted);
      for (const id of restarted) world.join(nodeId(id), gateway.topology());
      await acceptLoss(world, 'world');
      await world.kill(REGION);
      await world.until('another copy serves', () => world.primaryOf('eu') !== undefined, 250);
      const counted = world.copiesOf('eu').get(nodeId(9))?.copies;
      assert.deepEqual([counted?.map(({ node }) => node), world.failures], [wanted, []]);
    },
  );

for (const gone of [[], [11, 12]]) {
  const title = `a region gets a primary after \`world\` has lost half of its move, and ${gone.length} new copies`;
  test(title, { skip: untilNight }, async () => {
    const world = await tradingWorld(0);
    for (const id of (await world.addNodes(4)).slice(0, 3)) world.join(id);
    await world.clock.live(1_000);
    await killAll(world, [1, 2]);
    await world.until('world has a leader', () => world.leaderOf('world') !== undefined);
    const want = (...ids: number[]): Promise<void> =>
      world.change((now) => withWanted(now, world.planOf('eu') ?? assert.fail(), ids.map(nodeId)));
    await want(8, 9, 10);
    await world.until('eu has moved', () => world.planOf('eu')?.copies.join() === '8,9,10');
    // Node 13 doesn't run, so this move stops halfway.
    await want(11, 12, 13);
    const copyAt = (id: number) => world.copiesOf('eu').get(nodeId(id));
    await world.until(
      'two copies are exchanged',
      () =>
        copyAt(8)
          ?.copies.map(({ node }) => node)
          .join() === '8,11,12',
    );
    await world.clock.live(500);
    const [topology, { last }] = [world.latestTopology, copyAt(8) ?? assert.fail()];
    await killAll(world, [3, 4, 5, 8, 9, 10, 11, 12]);
    for (const id of [1, 2, 8, 9, 10, 11, 12]) if (!gone.includes(id)) world.join(nodeId(id), topology);
    await acceptLoss(world, 'world');
    if (gone.length > 0) {
      await world.clock.live(25_000);
      assert.equal(world.primaryOf('eu'), undefined);
      const sample = { atMs: 0, statuses: statusesOf(world), audits: new Map() };
      const around = { upMs: 0, nodes: [], leaderChanges: 0, linkFaults: [], crowd: undefined };
      const { troubles } = viewOf(world.latestTopology, sample, undefined, around);
      assert.match(
        troubles.map(({ text }) => text).join(),
        /only 3 of 5 copies .* needs 4.*`bluemarble node promote eu eu`/,
      );
      world.node(nodeId(1)).operate({ kind: 'force', group: 'eu', nodes: [REGION] });
    }
    await world.until('a copy serves', () => world.primaryOf('eu') !== undefined, 250);
    await world.until('eu commits', () => (copyAt(8)?.committed ?? 0) > last);
    for (const id of [...gone, 13]) world.join(nodeId(id));
    await world.until('the move ends', () => world.planOf('eu')?.copies.join() === '11,12,13', 250);
    assert.deepEqual(world.failures, []);
  });
}

test('a region gets a primary although `world` has lost its appointments, and all copies have restarted', async () => {
  const world = await tradingWorld(0);
  await world.clock.live(1_000);
  await killAll(world, [1, 2]);
  await world.until('world has a leader', () => world.leaderOf('world') !== undefined);
  await world.kill(REGION);
  await world.until('another copy serves', () => world.primaryOf('eu') !== undefined, 250);
  const { last } = world.copiesOf('eu').get(world.primaryOf('eu') ?? assert.fail()) ?? assert.fail();
  const topology = world.node(nodeId(3)).topology();
  await killAll(world, [3, 4, 5, 6, 7, 9]);
  for (const id of [1, 2, 6, 7, 8, 9]) world.join(nodeId(id), topology);
  await acceptLoss(world, 'world');
  await world.until('a copy serves', () => world.primaryOf('eu') !== undefined, 250);
  assert.ok((world.copiesOf('eu').get(world.primaryOf('eu') ?? assert.fail())?.last ?? 0) > last);
  assert.deepEqual(world.failures, []);
});

test('a region that loses two copies while it has four gets new ones', { skip: untilNight }, async () => {
  const world = await tradingWorld(0);
  for (const id of await world.addNodes(1)) world.join(id);
  await world.want('eu', [8, 9, 10]);
  await world.until('four copies count', () => world.copiesOf('eu').get(REGION)?.copies.length === 4, 1);
  await killAll(world, [9, 10]);
  await world.clock.live(6_000);
  for (const id of [9, 10]) await replace(world, id);
  await world.until('eu has arrived', () => world.planOf('eu')?.copies.join() === '8,11,12');
  assert.deepEqual(world.failures, []);
});

test('a new shard opens after a founder that never came is replaced', { skip: untilNight }, async () => {
  const world = await tradingWorld(1, withAllFeatures(seedTopology({ world: 'seed' }), []));
  await killAll(world, [3]);
  const members = [1, 2, 3].map(nodeId);
  await world.change((now) => withShardAdded(now, { count: 2, members, code: { features: stockFeatures } }));
  await replace(world, 3);
  await world.arrives('economy-2', [1, 2, 10]);
  assert.equal(world.groupPlan('economy-2').isOpening, undefined);
});

for (const replaced of [[], [2]]) {
  const title = `a new shard opens on its last founder with the loss accepted, after ${replaced.length} replacements`;
  test(title, { skip: untilNight }, async () => {
    const world = await tradingWorld(1, withAllFeatures(seedTopology({ world: 'seed' }), []));
    for (const id of await world.addNodes(1, 'global')) world.join(id);
    await killAll(world, [2, 4]);
    const members = [2, 4, 10].map(nodeId);
    await world.change((now) => withShardAdded(now, { count: 2, members, code: { features: stockFeatures } }));
    for (const id of replaced) await replace(world, id);
    await acceptLoss(world, 'economy-2');
    for (const id of [2, 4]) if (!replaced.includes(id)) await replace(world, id);
    await world.arrives('economy-2', [10, 11, 12]);
    await world.until('the shard is open', () => world.groupPlan('economy-2').isOpening === undefined);
    await world.arrives('economy', [1, 3, 5, 11, 12]);
    await world.logIn('trader0');
    assert.deepEqual(world.failures, []);
  });
}

test("a new site's group opens on its last founder with the loss accepted", async () => {
  const world = await tradingWorld(1, withAllFeatures(seedTopology({ world: 'seed' }), []));
  await world.addNodes(3, 'global');
  world.join(nodeId(10));
  const nodes = ['new-10', 'new-11', 'new-12', 'eu', 'asia', 'na-east'];
  await world.change((now) => addSite.edit(now, { kind: 'add-site', name: 'eu', nodes }, { running: nodes }));
  await acceptLoss(world, 'site-eu');
  for (const id of [11, 12]) await replace(world, id);
  await world.arrives('site-eu', [10, 13, 14]);
  await world.until('the site has eu', () => world.planOf('eu')?.site === 'eu');
});

test('a region goes on in a new epoch after a power cut has torn all journals', { skip: untilNight }, async (t) => {
  const world = await tradingWorld(0);
  await world.clock.live(1_000);
  const [ids, topology] = [[...world.nodes.keys()], world.latestTopology];
  const { epoch, last } = world.copiesOf('eu').get(REGION) ?? assert.fail();
  await killAll(world, ids);
  const open = Journal.open.bind(Journal);
  t.mock.method(Journal, 'open', (...words: Parameters<typeof open>) => {
    const opened = open(...words);
    Object.assign(opened.journal, { cutTerm: epoch });
    return opened;
  });
  for (const id of ids) world.join(id, topology);
  await world.until('eu commits', () => (world.copiesOf('eu').get(REGION)?.committed ?? 0) > last);
  assert.deepEqual([world.copiesOf('eu').get(REGION)?.epoch, world.failures], [epoch + 1, []]);
});

test(
  'a primary with a damaged end waits for a copy with data, also at its second start',
  { skip: untilNight },
  async () => {
    const world = await tradingWorld(0);
    await world.clock.live(1_000);
    const [ids, topology] = [[...world.nodes.keys()], world.latestTopology];
    const { epoch, last } = world.copiesOf('eu').get(REGION) ?? assert.fail();
    const [, blank, holder = assert.fail()] = world.planOf('eu')?.copies ?? [];
    await killAll(world, ids);
    assert.ok(world.copyDisks.delete(`${blank}/eu`));
    const disk = world.copyDisks.get(`${REGION}/eu`) ?? assert.fail();
    const segment = disk.names().find((name) => name.startsWith('journal')) ?? assert.fail();
    disk.flipBit(segment, disk.sizeOf(segment) * 8 - 1);
    assert.ok(Journal.open(disk, { segmentBytes: 4096 }).journal.wasCut);
    for (const id of ids) if (id !== holder) world.join(id, topology);
    await world.clock.live(15_000);
    assert.partialDeepStrictEqual(world.copiesOf('eu').get(REGION), { role: 'fenced', epoch: epoch + 1 });
    world.join(holder, topology);
    await world.until('eu commits', () => (world.copiesOf('eu').get(REGION)?.committed ?? 0) > last);
    assert.deepEqual(world.failures, []);
  },
);
