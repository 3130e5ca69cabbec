import assert from 'node:assert/strict';
import test from 'node:test';
import { surroundingsOf } from '../../src/services/topology/surroundings.ts';
import { seedTopology, type Topology } from '../../src/services/topology/topology.ts';
import { idIn, shardOf, SHARDS } from '../../src/wire/economy/journeys.ts';

const ECONOMY = 2;

/** The seed world with two more shards of the economy. */
function sharded(): Topology {
  const topology = seedTopology({ world: 'sharded' });
  const groups = topology.groups.map((group) =>
    group.number === ECONOMY ? { ...group, features: [...group.features, SHARDS] } : group,
  );
  const hub = groups.find(({ number }) => number === ECONOMY) ?? assert.fail('the world has an economy');
  const others = [5, 6].map((number) => ({ ...hub, number, name: `economy-${number}` }));
  return { ...topology, groups: [...groups, ...others] };
}

test('a log that has a feature for itself counts from 1', () => {
  const here = surroundingsOf(seedTopology({ world: 'small' }), ECONOMY);
  assert.deepEqual(
    [1, 2, 3].map((counter) => idIn(here, counter)),
    [1, 2, 3],
  );
});

test('no two shards and no two regions give one number, however many rows they have', () => {
  const topology = sharded();
  const counters = [1, 2, 2 ** 40 - 1];
  for (const logs of [[ECONOMY, 5, 6], topology.regions.map(({ number }) => number)]) {
    const ids = logs.flatMap((number) => counters.map((counter) => idIn(surroundingsOf(topology, number), counter)));
    assert.equal(new Set(ids).size, ids.length);
    assert(ids.every((id) => Number.isSafeInteger(id)));
  }
});

test('a number tells which shard gave it', () => {
  const topology = sharded();
  assert.deepEqual(
    [ECONOMY, 5, 6].map((number) => shardOf(idIn(surroundingsOf(topology, number), 7))),
    [0, 1, 2],
  );
});
