// A world on one node goes straight to three copies, and no other world gets fewer.
import assert from 'node:assert/strict';
import test from 'node:test';
import { nodeId } from '../../../src/base/id.ts';
import { stockFeatures } from '../../../src/presets/registry.ts';
import { firstTopology, withAllFeatures } from '../../../src/presets/world-topology.ts';
import { parseChange, withChange } from '../../../src/services/changes/changes.ts';
import { withFirstRealms } from '../../../src/services/changes/first-realms.ts';
import { goalOf, logsOf } from '../../../src/services/changes/unfinished-changes.ts';
import { storeCopies } from '../../../src/services/topology/store-plan.ts';
import { validateTopology } from '../../../src/services/topology/topology-rules.ts';
import type { Topology } from '../../../src/services/topology/topology.ts';
import type { TopologyName } from '../../../src/wire/topology/topology-names.ts';

const founded = (name: TopologyName): Topology => withAllFeatures(firstTopology({ world: 'test' }, [], name), []);
const running = (first: Topology): Topology => ({ ...first, revision: 1, store: storeCopies(first) });
const faultsOf = (topology: Topology): string => validateTopology(topology, stockFeatures).join(' ');
const ONE = running(founded('one'));
const SPREAD = { kind: 'spread-logs' };

function tried(now: Topology, change: object): Topology | string {
  const facts = { running: now.nodes.map(({ name }) => name), code: { features: stockFeatures } };
  return withChange(now, parseChange(change), facts);
}

function changed(first: Topology, ...changes: readonly object[]): Topology {
  return changes.reduce<Topology>((now, change) => {
    const next = tried(now, change);
    if (typeof next === 'string') assert.fail(next);
    assert.equal(faultsOf(next), '');
    return next;
  }, first);
}

function refusal(now: Topology, change: object): string {
  const next = tried(now, change);
  return typeof next === 'string' ? next : 'accepted';
}

function add(at: number, machine: number = at): object {
  return { kind: 'add-nodes', nodes: [`node-${at}`], role: 'combined', host: `127.0.0.${machine}`, joins: [] };
}

/** Lists the different goals of all logs and the store. */
function goalsOf(topology: Topology): readonly string[] {
  return [...new Set([...logsOf(topology).map(goalOf), topology.storeWanted ?? storeCopies(topology)].map(String))];
}

test('a new world may have one copy of every log, but not of some, and never two', () => {
  const [one, small] = [founded('one'), founded('small')];
  assert.equal(faultsOf(one), '');
  for (const ids of [[nodeId(1)], [nodeId(1), nodeId(2)]]) {
    const groups = small.groups.map((group) => ({ ...group, members: ids, founders: ids }));
    const regions = small.regions.map((region) => ({ ...region, copies: ids }));
    assert.match(faultsOf({ ...small, groups }), /needs at least 3/);
    assert.match(faultsOf({ ...running(small), regions }), /give it 3 to 7/);
    assert.match(faultsOf({ ...running(small), store: ids }), /store needs at least 3/);
    if (ids.length === 2) assert.match(faultsOf(running({ ...small, groups, regions })), /needs at least 3/);
  }
});

test('the logs of one node get three copies once three machines run, and a repeat changes nothing', () => {
  assert.deepEqual(goalsOf(changed(ONE, add(2), SPREAD)), ['1']);
  assert.deepEqual(goalsOf(changed(ONE, add(2), add(3, 2), SPREAD)), ['1']);
  const spread = changed(ONE, add(2), add(3, 2), add(4), SPREAD);
  for (const goal of goalsOf(spread)) assert.match(goal, /^1,([23],4|4,[23])$/);
  assert.deepEqual(changed(spread, SPREAD), spread);
});

test('no command gives a log two copies, or takes a grown log back to one', () => {
  const three = changed(ONE, add(2), add(3));
  const members = (...nodes: string[]): object => ({ kind: 'set-members', log: 'economy', nodes });
  assert.match(refusal(three, members('node-1', 'node-2')), /has one copy/);
  assert.match(refusal(ONE, { ...add(2), joins: ['eu'] }), /has one copy/);
  const growing = changed(three, SPREAD);
  assert.match(refusal(growing, { kind: 'drain-nodes', nodes: ['node-3'] }), /no free global node/);
  const ids = [1, 2, 3].map(nodeId);
  const grown = {
    ...three,
    store: ids,
    groups: three.groups.map((group) => ({ ...group, members: ids })),
    regions: three.regions.map((region) => ({ ...region, copies: ids })),
  };
  assert.match(refusal(grown, members('node-1')), /needs 3 to/);
  assert.match(refusal(grown, { kind: 'drain-nodes', nodes: ['node-2', 'node-3'] }), /Nothing was changed/);
});

test('a new node that never starts can give its place in the growth to another', () => {
  const growing = changed(ONE, add(2), add(3), SPREAD, add(4));
  const goals = goalsOf(changed(growing, { kind: 'drain-nodes', nodes: ['node-3'] }));
  for (const goal of goals) assert.match(goal, /^1,(2,4|4,2)$/);
});

test('a change that needs three copies names the step that helps', () => {
  const needingThree = [
    { kind: 'drain-nodes', nodes: ['node-1'] },
    { kind: 'add-site', name: 'north', nodes: ['node-1'] },
    { kind: 'add-shard', shard: 'economy-2' },
    { kind: 'split-zone', from: 'eu', nonce: 1 },
    { kind: 'zones-by-load', isOn: true },
    // These have a second fault, whose cure wouldn't help.
    { kind: 'add-shard', shard: 'economy-2', nodes: ['node-7'] },
    { kind: 'add-realm-nodes', name: 'asia' },
    { kind: 'add-realm', name: 'asia', nodes: [] },
  ];
  assert.match(refusal(changed(ONE, add(2), add(3), SPREAD), needingThree[2] ?? {}), /one copy.* Wait until/);
  assert.equal(refusal(ONE, { kind: 'zones-by-load', isOn: false }), 'accepted');
  for (const change of needingThree) assert.match(refusal(ONE, change), /Grow to three machines first/);
  assert.match(refusal(ONE, { kind: 'replace-node', id: 1 }), /only copy.*--backup ADDRESS --replace/);
  assert.throws(() => withFirstRealms(founded('one'), ['eu', 'asia'], stockFeatures), /--topology small/);
});
