// What players can do while something is broken, as their gateways tell.
import assert from 'node:assert/strict';
import test from 'node:test';
import { standingsOf } from '../../../src/host/page/page-facts.ts';
import type { CopyStatus, NodeStatus } from '../../../src/wire/status/status.ts';
import type { FeatureFacts } from '../../../src/wire/page/watch.ts';
import { founded, sampleOf, topology } from '../../support/world-views.ts';

const features: readonly FeatureFacts[] = [
  { name: 'trade', promise: 'linearizable', isOwn: false },
  { name: 'names', promise: 'linearizable', isOwn: false },
  { name: 'chat', promise: 'regional', isOwn: false },
  { name: 'friends', promise: 'convergent', isOwn: false },
  { name: 'position', promise: 'ephemeral', isOwn: false },
];
const led = { economy: { leader: 1, term: 1 }, guild: { leader: 3, term: 1 } };
const idOf = (name: string) => topology.nodes.find((node) => node.name === name)?.id ?? 0;

function serving(region: string): CopyStatus {
  const places = {
    last: 9,
    durable: 9,
    committed: 9,
    applied: 9,
    checkpoint: 0,
    waiting: 0,
    stateHash: 0,
    hashedSequence: 0,
  };
  const role = {
    role: 'primary',
    epoch: 1,
    primary: undefined,
    isServing: true,
    isDeserted: false,
    isHealthy: true,
  } as const;
  return { region, ...role, ...places, copies: [], lostTails: [] };
}

/** All nodes answer the supervisor; `isLinked` says who of them reaches whom. */
function standings(isLinked: (from: string, to: string) => boolean, gone: readonly string[] = []) {
  const { statuses } = sampleOf(led, { placement: founded() });
  const linked = new Map<string, NodeStatus>();
  for (const [name, status] of statuses) {
    if (gone.includes(name)) continue;
    const others = topology.nodes.filter((node) => !gone.includes(node.name) && isLinked(name, node.name));
    const home = topology.regions.find(({ copies }) => copies[0] === idOf(name));
    const store = { role: 'copy', replica: 1, copies: [], applied: 0, checkpoint: 0, waiting: 0 } as const;
    const copies = home === undefined ? [] : [serving(home.name)];
    linked.set(name, { ...status, peersConnected: others.map(({ id }) => id), copies, store });
  }
  const all = standingsOf(topology, features, { statuses: linked });
  return new Map(all.map(({ region, waiting }) => [region, waiting]));
}

test('in a whole world nothing waits', () => {
  for (const [region, waiting] of standings(() => true)) assert.deepEqual(waiting, [], region);
});

test('players of a region that is cut off walk and keep friends, and wait for all that needs a majority', () => {
  const cut = standings((from, to) => (from === 'asia') === (to === 'asia'));
  assert.deepEqual(cut.get('asia'), ['trade', 'names', 'chat']);
  assert.deepEqual(cut.get('eu'), []);
});

test('a leader without a majority decides nothing for anybody', () => {
  const alone = standings((from, to) => from !== 'global-1' && to !== 'global-1');
  assert.deepEqual([...alone.values()], [['trade'], ['trade'], ['trade'], ['trade']]);
});

test('players of a dead gateway come through another one, and wait for their region alone', () => {
  const dead = standings(() => true, ['eu']);
  assert.deepEqual(dead.get('eu'), ['chat', 'position']);
  assert.deepEqual(dead.get('asia'), []);
});

test('without any gateway everything waits', () => {
  const regions = topology.nodes.filter(({ kind }) => kind === 'region').map(({ name }) => name);
  assert.equal(standings(() => true, regions).get('eu')?.length, features.length);
});
