// A node that restarts during an outage lets another copy take its players' calls, and so spends no replica number.
import assert from 'node:assert/strict';
import test from 'node:test';

import { type NodeId, nodeId } from '../../../src/base/id.ts';
import { ChangingWorld } from '../../support/changing-world.ts';
import { CountingPlayer, countsApart } from '../../support/counting-player.ts';
import { tallyFeature } from '../../support/tally-feature.ts';

const [SIX, SEVEN, EIGHT, NINE, TEN] = [nodeId(6), nodeId(7), nodeId(8), nodeId(9), nodeId(10)];

/** The store is on the nodes 6 to 9, and has many numbers. Node 9 is down, and node 10 has no copy. */
async function inOutage(restarted: readonly NodeId[]): Promise<ChangingWorld> {
  const world = new ChangingWorld({}, [...countsApart, tallyFeature]);
  await world.ready();
  await world.addNodes(1);
  world.join(TEN);
  const { link, session } = await world.player('earlier', SEVEN);
  for (let replica = 1; replica <= 64; replica++) {
    const id = link.send({
      call: 'tally.upAs',
      args: { replica },
      commandId: `${session}.${replica}`,
      answeredBelow: replica,
    });
    await world.until('the number is used', () => link.outcome(id) !== undefined);
    assert.equal(link.outcome(id)?.['kind'], 'done');
  }
  await world.kill(NINE);
  for (const id of restarted) {
    await world.kill(id);
    world.join(id);
  }
  await world.until('the copies are open', () =>
    restarted.every((id) => world.node(id).status().store?.role === 'copy'),
  );
  return world;
}

const replicaOf = (world: ChangingWorld, id: NodeId) => world.node(id).status().store?.replica;

async function count(world: ChangingWorld, gateways: readonly NodeId[]): Promise<readonly CountingPlayer[]> {
  const players: CountingPlayer[] = [];
  for (const id of gateways) players.push(await CountingPlayer.start(world, id, { feature: 'apart', ack: 'quorum' }));
  await world.until('all players have written', () => players.every(({ done }) => done > 3));
  return players;
}

async function finish(world: ChangingWorld, players: readonly CountingPlayer[]): Promise<void> {
  world.join(NINE);
  await world.until('each copy has a number', () =>
    [SIX, SEVEN, EIGHT, NINE].every((id) => replicaOf(world, id) !== 0),
  );
  for (const player of players) await player.finish();
}

test('restarted copies pass commands on to a copy with a number, also for a gateway without a copy', async () => {
  const world = await inOutage([SIX, SEVEN]);
  const players = await count(world, [SIX, SEVEN, TEN]);
  assert.deepEqual([replicaOf(world, SIX), replicaOf(world, SEVEN)], [0, 0]);
  await finish(world, players);
});

test('if all reachable copies have restarted, one takes a new number for all', async () => {
  const world = await inOutage([SIX, SEVEN, EIGHT]);
  const players = [...(await count(world, [EIGHT])), ...(await count(world, [SIX, SEVEN]))];
  assert.equal([SIX, SEVEN, EIGHT].filter((id) => replicaOf(world, id) !== 0).length, 1);
  await finish(world, players);
});
