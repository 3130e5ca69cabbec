// The copies of a region move to other nodes, while a player writes to it.
import assert from 'node:assert/strict';
import test from 'node:test';

import { type NodeId, nodeId } from '../../../src/base/id.ts';
import { replaceNode } from '../../../src/services/topology/replacement.ts';
import { ChangingWorld } from '../../support/changing-world.ts';
import { CountingPlayer, countsNearby } from '../../support/counting-player.ts';
import { untilNight } from '../../support/nightly.ts';

const [TEN, ELEVEN] = [nodeId(10), nodeId(11)];

/** `eu` begins on the nodes 8, 9 and 6. The player's gateway has no copy of it. */
async function played(newNodes: number): Promise<{ world: ChangingWorld; player: CountingPlayer }> {
  const world = new ChangingWorld({ homeAfterMs: 1_000 }, countsNearby);
  await world.ready();
  const player = await CountingPlayer.start(world, nodeId(7), { feature: 'nearby', region: 'eu' });
  await world.addNodes(newNodes);
  return { world, player };
}

async function arrives(world: ChangingWorld, ids: readonly number[]): Promise<void> {
  const running = ids.filter((id) => world.nodes.has(nodeId(id)));
  await world.until(`eu is on ${ids.join()}`, () => {
    const { copies, wanted, admitted } = world.planOf('eu') ?? assert.fail();
    const folders = [...world.nodes.keys()].filter((id) => world.copyDisks.has(`${id}/eu`));
    const counted = world
      .copiesOf('eu')
      .get(world.primaryOf('eu') as NodeId)
      ?.copies.map(({ node }) => node);
    const isConfirmed = (wanted ?? admitted) === undefined && copies.join() === ids.join();
    return isConfirmed && counted?.join() === ids.join() && folders.toSorted().join() === running.toSorted().join();
  });
}

function fenceOf(world: ChangingWorld): string | undefined {
  return world.lines.findLast(({ event, facts }) => event === 'placed' && facts?.['region'] === 103)?.facts?.[
    'cause'
  ] as string | undefined;
}

test('a region leaves its primary for a new node, and fails back to its new first copy', async () => {
  const { world, player } = await played(1);
  world.join(TEN);
  await world.want('eu', [10, 9, 6]);
  await arrives(world, [10, 9, 6]);
  assert.equal(world.primaryOf('eu'), 10);
  await player.finish();
  await world.want('eu', [6, 10, 9]);
  await world.until('eu has failed back', () => world.primaryOf('eu') === 6);
});

test(
  'a region grows to five copies and shrinks to three, and a node with an old topology returns',
  { skip: untilNight },
  async () => {
    const { world, player } = await played(2);
    for (const id of [TEN, ELEVEN]) world.join(id);
    await world.want('eu', [8, 9, 6, 10, 11]);
    await arrives(world, [8, 9, 6, 10, 11]);
    await world.kill(nodeId(8));
    await world.want('eu', [11, 10, 6]);
    await arrives(world, [11, 10, 6]);
    world.join(nodeId(8), world.topology);
    await arrives(world, [11, 10, 6]);
    await player.finish();
  },
);

test('a node that lost its copy while it was down sets the folder aside', { skip: untilNight }, async () => {
  const { world, player } = await played(1);
  world.join(TEN);
  await world.kill(nodeId(9));
  await world.want('eu', [8, 10, 6]);
  await arrives(world, [8, 10, 6]);
  world.join(nodeId(9));
  assert.deepEqual([world.copyDisks.has('9/eu'), world.copyDisks.has('9/asia')], [false, true]);
  await player.finish();
});

test(
  'a new node that never comes holds up nobody, is reported, and can be withdrawn',
  { skip: untilNight },
  async () => {
    const { world, player } = await played(1);
    await world.want('eu', [8, 9, 10]);
    const trouble = (): string | undefined =>
      world
        .node(nodeId(8))
        .status()
        .troubles.find(({ about }) => about === 'copies of eu')?.text;
    await world.until('the primary reports it', () => trouble() !== undefined, 1_000);
    assert.match(trouble() ?? '', /waits for new-10.*members eu --cancel/);
    assert.ok(player.done > 200);
    await world.want('eu', [8, 9, 6]);
    await arrives(world, [8, 9, 6]);
    await world.until('the trouble has ended', () => trouble() === undefined);
    await player.finish();
  },
);

for (const cause of ['copy-added', 'copy-removed']) {
  for (const victim of [8, 10].map(nodeId)) {
    test(`nothing is lost if node ${victim} dies in the election for ${cause}`, { skip: untilNight }, async () => {
      const { world, player } = await played(1);
      world.join(TEN);
      await world.want('eu', [8, 9, 10]);
      await world.until('the election has begun', () => fenceOf(world) === cause, 1);
      const old = world.node(victim).topology();
      await world.kill(victim);
      const { done } = player;
      await world.until('the player goes on', () => player.done > done + 5);
      world.join(victim, old);
      await arrives(world, [8, 9, 10]);
      await player.finish();
    });
  }
}

test('a goal that is withdrawn after the new copy counts is undone step by step', { skip: untilNight }, async () => {
  const { world, player } = await played(1);
  world.join(TEN);
  await world.want('eu', [8, 9, 10]);
  await world.until('the old copy is being removed', () => fenceOf(world) === 'copy-removed', 1);
  await world.want('eu', [8, 9, 6]);
  assert.ok(world.copiesOf('eu').has(TEN));
  await arrives(world, [8, 9, 6]);
  await player.finish();
});

test('a primary that dies in the middle of a change can be replaced', { skip: untilNight }, async () => {
  const { world, player } = await played(1);
  world.join(TEN);
  await world.want('eu', [8, 9, 10]);
  await world.until('the election has begun', () => fenceOf(world) === 'copy-added', 1);
  await world.kill(nodeId(8));
  await world.change((now) => (now.retired?.length === 0 ? replaceNode(now, nodeId(8)).topology : now));
  assert.deepEqual([world.latestTopology.store, world.latestTopology.highest?.node], [[6, 7, 11, 9], 11]);
  world.join(ELEVEN);
  await arrives(world, [11, 9, 10]);
  await player.finish();
});
