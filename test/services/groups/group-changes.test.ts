// Groups whose members follow the topology, in a world of shipped nodes.
import assert from 'node:assert/strict';
import test from 'node:test';

import { nodeId } from '../../../src/base/id.ts';
import { Random } from '../../../src/base/random.ts';
import { Checkpoints } from '../../../src/runtime/checkpoints.ts';
import { recoverJournal } from '../../../src/runtime/journal-recovery.ts';
import { holdersOf } from '../../../src/services/topology/growth.ts';
import { replaceNode } from '../../../src/services/topology/replacement.ts';
import { untilNight } from '../../support/nightly.ts';
import { REGION } from '../../support/seed-world.ts';
import { type TradingWorld, tradingWorld } from '../../support/trading-world.ts';

const [ONE, TWO, THREE, FOUR] = [nodeId(1), nodeId(2), nodeId(3), nodeId(4)];
const AUTH = 1;

function storedAt(world: TradingWorld, id: number, group: number) {
  const disk = world.disks.get(nodeId(id));
  assert.ok(disk !== undefined);
  return { disk, log: recoverJournal(disk).recovered.get(group) };
}

async function withNewNodes(count: number): Promise<TradingWorld> {
  const world = await tradingWorld(2);
  for (const id of await world.addNodes(count, 'global')) world.join(id);
  return world;
}

test('a group grows from three members to five and back, and those that leave free their disks', async () => {
  const world = await tradingWorld(1);
  await world.wantMembers('auth', [1, 2, 3, 4, 5]);
  await world.arrives('auth', [1, 2, 3, 4, 5]);
  const { disk } = storedAt(world, 1, AUTH);
  const membership = { incoming: [], outgoing: [], learners: [], retiring: [] };
  new Checkpoints(disk).save('auth', { index: 1, term: 1, timeMs: 0, digest: 0, membership, state: new Uint8Array() });
  await world.wantMembers('auth', [3, 4, 5]);
  await world.arrives('auth', [3, 4, 5]);
  await world.until('the checkpoint is gone', () => !disk.names().some((name) => name.includes('auth')));
  const { entries, healUntil = 0, hardState } = storedAt(world, 1, AUTH).log ?? {};
  assert.deepEqual(entries, []);
  assert.ok(healUntil > 0 && (hardState?.term ?? 0) > 0, 'it remembers what it had promised');
  await world.logIn('trader0');
  assert.deepEqual(world.failures, []);
});

test('founders that return with empty logs elect nobody among themselves', { skip: untilNight }, async () => {
  const world = await withNewNodes(1);
  await world.wantMembers('auth', [4, 5, 10]);
  await world.arrives('auth', [4, 5, 10]);
  await world.addTrader();
  // They hear the members' incarnations, and none of their entries.
  const leader = world.leaderOf('auth') ?? FOUR;
  await world.restart(TWO);
  for (const founder of [ONE, TWO, THREE]) world.network.cut(founder, leader);
  await world.wantMembers('auth', [1, 2, 3]);
  await world.until('the founders have opened the group', () => world.membersOf('auth').size === 6);
  await world.clock.live(2_000);
  const roles = [ONE, TWO, THREE].map((id) => world.membersOf('auth').get(id)?.role);
  assert.deepEqual(roles, ['healing', 'healing', 'healing']);
  for (const founder of [ONE, TWO, THREE]) world.network.mend(founder, leader);
  await world.arrives('auth', [1, 2, 3]);
  await world.logIn('trader2');
  assert.deepEqual(world.failures, []);
});

test('`world` exchanges all its members, and a gateway that was away finds it', { skip: untilNight }, async () => {
  const world = await withNewNodes(3);
  const away = nodeId(6);
  await world.until('all have the new nodes', () => world.node(away).topology().nodes.length === 12);
  const old = world.node(away).topology();
  await world.resolved(world.kill(away));
  await world.trade(() => world.wantMembers('world', [10, 11, 12]));
  await world.arrives('world', [10, 11, 12]);
  world.join(away, old);
  await world.until(
    'it has the topology',
    () => world.node(away).topology().revision === world.latestTopology.revision,
  );
  await world.assertGold();
});

test('a change waits for a node that never comes, says so, and can be withdrawn', { skip: untilNight }, async () => {
  const world = await tradingWorld(1);
  await world.addNodes(1, 'global');
  await world.wantMembers('auth', [4, 5, 10]);
  const troubles = (): string => JSON.stringify([...world.nodes.values()].flatMap((node) => node.status().troubles));
  await world.until('the leader names the node', () => troubles().includes('until new-10 has started'), 500);
  assert.equal(world.namedBy('auth').filter((id) => id > 3).length, 2, 'two members have been exchanged');
  await world.change((now) => ({ ...now, groups: now.groups.map(({ wanted: _, ...plan }) => plan) }));
  await world.arrives('auth', [1, 2, 3]);
  await world.until('the trouble is over', () => !troubles().includes('change of auth'));
  await world.logIn('trader0');
});

test('a node that got its first group while it ran is refused with a wiped folder', { skip: untilNight }, async () => {
  const world = await withNewNodes(1);
  const [added, withoutGroups] = [nodeId(10), world.latestTopology];
  await world.wantMembers('auth', [1, 2, 10]);
  await world.arrives('auth', [1, 2, 10]);
  await world.resolved(world.kill(added));
  world.disks.delete(added);
  world.folders.wipe(added);
  world.join(added, withoutGroups);
  for (let ms = 0; world.failures.length === 0 && ms < 10_000; ms++) {
    assert.deepEqual(world.node(added).status().groups, []);
    await world.clock.live(1);
  }
  assert.match(String(world.failures[0]), /new-10 has lost the data of its folder/);
});

test(
  "a replaced node's successor gets its groups, and an outdated supervisor changes nothing",
  { skip: untilNight },
  async () => {
    const world = await withNewNodes(1);
    await world.resolved(world.kill(TWO));
    await world.change((now) => (now.retired?.includes(TWO) === true ? now : replaceNode(now, TWO).topology));
    world.join(nodeId(11));
    await world.arrives('auth', [1, 3, 11]);
    await world.arrives('economy', [1, 3, 4, 5, 11]);
    for (const node of world.nodes.values()) node.operate({ kind: 'reconfigure', group: 'auth', nodes: [1, 3, 10] });
    await world.trade();
    assert.deepEqual(world.namedBy('auth'), [1, 3, 11]);
    await world.assertGold();
  },
);

for (const seed of ['a', 'b', 'c']) {
  test(
    `no gold is lost while the economy's members change, die and are cut off (${seed})`,
    { skip: untilNight },
    async () => {
      const random = new Random(seed);
      const world = await withNewNodes(2);
      const globals = [1, 2, 3, 4, 5, 10, 11].map(nodeId);
      let wanted: readonly number[] = [];
      for (let round = 0; round < 8; round++) {
        const order = globals.map((id) => [random.integer(0, 999), id] as const).toSorted(([a], [b]) => a - b);
        wanted = order.slice(0, random.pick([3, 5])).map(([, id]) => id);
        await world.wantMembers('economy', wanted);
        await world.clock.live(random.integer(0, 1_500));
        const victim = (random.chance(1, 2) ? world.leaderOf('economy') : undefined) ?? random.pick(globals) ?? ONE;
        const others = [...globals, REGION].filter((id) => id !== victim);
        await world.trade(async () => {
          if (random.chance(1, 2)) return world.restart(victim);
          for (const other of others) world.network.cut(victim, other);
          await world.clock.live(700);
          for (const other of others) world.network.mend(victim, other);
        });
        const holders = holdersOf(world.groupPlan('economy'));
        assert.deepEqual(
          world.namedBy('economy').filter((id) => !holders.includes(id)),
          [],
        );
      }
      await world.arrives(
        'economy',
        wanted.toSorted((a, b) => a - b),
      );
      await world.assertGold();
    },
  );
}
