// Checks the plan and the verdict of `chaos --stop-hub`.
import assert from 'node:assert/strict';
import test from 'node:test';
import { homesWentOn, hubStop, withSmallHub } from '../../src/chaos/stopped-hub.ts';
import { nodeName } from '../../src/services/topology/topology.ts';
import { shardedWorld, stockWorld } from '../../src/sim/play/worlds.ts';

test('only the hub loses its majority, and a world without homes is refused', () => {
  const topology = withSmallHub(shardedWorld(3).topology);
  const killed = hubStop(topology, 62_000).flatMap(({ deed }) => (deed.kind === 'process' ? deed.nodes : []));
  const stopped = topology.groups.filter(
    ({ members }) => 2 * members.filter((id) => killed.includes(nodeName(topology, id))).length >= members.length,
  );
  assert.deepEqual(
    stopped.map(({ name }) => name),
    ['economy'],
  );
  assert.throws(() => withSmallHub(stockWorld.topology), /--shards 3/);
});

test('homes that stop trading break the check, and a hub that never stopped shows nothing', () => {
  const gifts = [5_000, 10_000, 15_000];
  const results = [[0, 20_000], [0, 60_000], []].map((leaderless) => homesWentOn(gifts, leaderless).result);
  assert.deepEqual(results, ['held', 'broken', 'unknown']);
});
