// The copies of the CRDT store move to other nodes, while players write to it.
import assert from 'node:assert/strict';
import test from 'node:test';

import { nodeId } from '../../../src/base/id.ts';
import { ChangingWorld } from '../../support/changing-world.ts';
import { CountingPlayer, countsApart } from '../../support/counting-player.ts';
import { untilNight } from '../../support/nightly.ts';

const [EIGHT, TEN] = [nodeId(8), nodeId(10)];

/** The store begins on the nodes 6 to 9. */
async function withNewNode(): Promise<ChangingWorld> {
  const world = new ChangingWorld({}, countsApart);
  await world.ready();
  await world.addNodes(1);
  return world;
}

function want(world: ChangingWorld, ids: readonly number[]): Promise<void> {
  return world.change((now) => ({ ...now, storeWanted: ids.map(nodeId) }));
}

async function arrives(world: ChangingWorld, ids: readonly number[]): Promise<void> {
  await world.until(
    'the store has arrived',
    () => (world.latestTopology.storeWanted ?? world.latestTopology.storeChange) === undefined,
  );
  assert.deepEqual(world.latestTopology.store, ids);
  const folders = (): readonly number[] => [...world.nodes.keys()].filter((id) => world.copyDisks.has(`${id}/store`));
  await world.until('the other folders are set aside', () => folders().every((id) => ids.includes(id)));
}

test('a copy leaves the store only after the others have the writes that it alone acknowledged', async () => {
  const world = await withNewNode();
  const alone = await CountingPlayer.start(world, EIGHT, { feature: 'apart', ack: 'one' });
  const others = [6, 7, 9].map(nodeId);
  for (const other of others) world.network.cut(EIGHT, other);
  await world.until('the player has written', () => alone.done > 3);
  await want(world, [6, 7, 9]);
  await world.clock.live(600);
  assert.deepEqual(world.latestTopology.store, [6, 7, 8, 9]);
  for (const other of others) world.network.mend(EIGHT, other);
  await arrives(world, [6, 7, 9]);
  await alone.finish();
});

test(
  'a new copy takes the place of an old one, though each dies once in the middle',
  { skip: untilNight },
  async () => {
    const world = await withNewNode();
    const players = [
      await CountingPlayer.start(world, nodeId(6), { feature: 'apart', ack: 'all' }),
      await CountingPlayer.start(world, nodeId(7), { feature: 'apart', ack: 'quorum' }),
    ];
    await want(world, [6, 7, 9, 10]);
    await world.until('writes to all copies go on without the new node', () => (players[0]?.done ?? 0) > 10);
    world.join(TEN);
    await world.until('the new copy counts', () => world.latestTopology.store?.includes(TEN) === true, 1);
    await world.kill(TEN);
    await world.clock.live(1_000);
    world.join(TEN);
    await world.until('all have confirmed it', () => world.latestTopology.storeChange === undefined, 1);
    const old = world.node(EIGHT).topology();
    await world.kill(EIGHT);
    await world.clock.live(1_000);
    world.join(EIGHT, old);
    await arrives(world, [6, 7, 9, 10]);
    for (const player of players) await player.finish();
  },
);

test('a new copy that dies before all count it can be withdrawn', { skip: untilNight }, async () => {
  const world = await withNewNode();
  const player = await CountingPlayer.start(world, EIGHT, { feature: 'apart', ack: 'all' });
  await assert.rejects(want(world, [6, 7]), /at least 3 copies/);
  world.join(TEN);
  await want(world, [6, 7, 9, 10]);
  await world.until('the new copy counts', () => world.latestTopology.store?.includes(TEN) === true, 1);
  await world.kill(TEN);
  await want(world, [6, 7, 8, 9]);
  await arrives(world, [6, 7, 8, 9]);
  await player.finish();
});

test(
  'a node that was down when it left the store sets its folder aside at its start',
  { skip: untilNight },
  async () => {
    const world = await withNewNode();
    world.join(TEN);
    await want(world, [6, 7, 9, 10]);
    await world.until('the new copy counts', () => world.latestTopology.store?.includes(TEN) === true, 1);
    await world.kill(TEN);
    await want(world, [6, 7, 8, 9]);
    await arrives(world, [6, 7, 8, 9]);
    world.join(TEN);
    assert.equal(world.copyDisks.has(`${TEN}/store`), false);
  },
);
