// A world of three combined nodes survives the loss of each, and grows to nine nodes while its players play.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, table, world } from '../../../src/index.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';
import { type Group, type Region, simulate } from '../../../src/sim/simulate/index.ts';

const counts = () => ({ counts: table({ player: t.player.key, count: t.counter }) });
const shared = feature('linearizable', counts()).commands({
  add: ({ counts, player }) => counts.add(player, { count: 1 }).count,
});
const local = feature('regional', counts()).commands({
  add: ({ counts, player }) => counts.add(player, { count: 1 }).count,
});
const small = world({ shared, local }, { topology: 'small', stock: [] });
const FOUNDERS = ['node-1', 'node-2', 'node-3'];

/** `play` makes a call in a group and one in a region, and checks that no earlier call was lost or repeated. */
async function begin() {
  const game = await simulate(small);
  const ann = await game.player('ann');
  let count = 0;
  const play = async (): Promise<void> => {
    count += 1;
    assert.deepEqual([await ann.shared.add().orThrow(), await ann.local.add().orThrow()], [count, count]);
  };
  await play();
  return { game, play };
}

test('a small world goes on when a leader or a primary dies together with its witness and its gateway', async () => {
  const { game, play } = await begin();
  assert.deepEqual(game.topology.nodes, FOUNDERS);
  for (const victim of ['primary of eu', 'leader of world', 'leader of economy'] as const) {
    game.kill(victim);
    await play();
    await game.heal();
  }
  game.check();
});

test('a small world grows to the standard topology while a player plays', async () => {
  const { game, play } = await begin();
  const during = (change: Promise<void>): Promise<unknown> => Promise.all([change, play().then(play)]);
  const { nodes, groups, regions } = seedTopology({ world: 'standard' });
  const logs = [...groups, ...regions.map(({ name, copies }) => ({ name, members: copies }))].map(
    ({ name, members }) => [name as Group | Region, members.map((id) => nodes[id - 1]?.name ?? '')] as const,
  );
  for (const { name, kind } of nodes) await during(game.addNode(name, { kind }));
  for (const [log, members] of logs) await during(game.setMembers(log, members));
  for (const name of FOUNDERS) await during(game.drainNode(name));
  await play();
  const standard = { nodes: nodes.map(({ name }) => name), members: Object.fromEntries(logs) };
  assert.deepEqual(game.topology, { ...standard, zones: [], unfinished: [] });
  game.check();
});

test('a drain gives each log of a combined node to a node that can hold it', async () => {
  const { game, play } = await begin();
  const membersOf = (log: string): string | undefined => game.topology.members[log]?.toSorted().join();
  await game.addNode('far', { kind: 'region' });
  await assert.rejects(game.drainNode('node-1'), /no free global node/);
  await game.addNode('bank', { kind: 'global' });
  await game.drainNode('node-1');
  await game.addNode('node-4', { kind: 'combined' });
  await game.drainNode('node-2');
  assert.deepEqual([membersOf('economy'), membersOf('eu')], ['bank,node-3,node-4', 'far,node-3,node-4']);
  await play();
  game.check();
});
