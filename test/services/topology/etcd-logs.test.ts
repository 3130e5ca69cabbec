// Which logs live in etcd, and what waits for the end of an upgrade.
import assert from 'node:assert/strict';
import test from 'node:test';
import { worldFeatures } from '../../../src/presets/registry.ts';
import { firstTopology, withAllFeatures } from '../../../src/presets/world-topology.ts';
import { nodesForRealm, withFirstRealms } from '../../../src/services/changes/first-realms.ts';
import { type TopologyChange, withChange } from '../../../src/services/changes/changes.ts';
import { restoredTopology } from '../../../src/services/restore/restored-topology.ts';
import { groupsInEtcd, suffixFor, withLogsInEtcd, withPlacement } from '../../../src/services/topology/etcd-logs.ts';
import { withShards, withShardsOf } from '../../../src/services/topology/shards.ts';
import { parseTopology, type Topology } from '../../../src/services/topology/topology.ts';
import { validateTopology } from '../../../src/services/topology/topology-rules.ts';
import settled from '../../support/settled-realms.ts';

const FEATURES = worldFeatures(settled);
const EMBEDDED: Topology = {
  ...withAllFeatures(firstTopology({ world: 'w' }, settled, 'small'), settled),
  engines: { log: 'etcd://127.0.0.1:2379' },
};
const IN_ETCD = withLogsInEtcd(EMBEDDED);
const RESTORE = { id: 'abc', isSealed: false, toMs: 1, nowMs: 2 };
const SHARD = { kind: 'add-shard', shard: 'economy-2', nodes: null } as const;

const namesInEtcd = (topology: Topology): readonly string[] => groupsInEtcd(topology).map(({ name }) => name);

function tried(now: Topology, change: TopologyChange): Topology | string {
  const running = now.nodes.map(({ name }) => name);
  return withChange(now, change, { running, code: { features: FEATURES } });
}

function changed(first: Topology, ...changes: readonly TopologyChange[]): Topology {
  const last = changes.reduce((now, change) => {
    const next = tried(now, change);
    return typeof next === 'string' ? assert.fail(next) : parseTopology(next);
  }, first);
  assert.deepEqual(validateTopology(last, FEATURES), []);
  return last;
}

test("a new shard's log lies where the hub's does, unless the shard belongs to another site", () => {
  assert.deepEqual(namesInEtcd(changed(IN_ETCD, SHARD)), [...namesInEtcd(IN_ETCD), 'economy-2']);
  assert.deepEqual(namesInEtcd(changed(EMBEDDED, SHARD)), []);
  const nodes = nodesForRealm('asia');
  const site = { kind: 'add-site', name: 'asia', nodes: nodes.nodes } as const;
  assert.deepEqual(namesInEtcd(changed(IN_ETCD, nodes, site, { ...SHARD, site: 'asia' })), namesInEtcd(IN_ETCD));
});

test('an added realm keeps its own logs, in a new world and in a running one', () => {
  const nodes = nodesForRealm('asia');
  const grown = changed(IN_ETCD, nodes, { kind: 'add-realm', name: 'asia', nodes: nodes.nodes, playersMax: null });
  assert.deepEqual([grown.realms?.length, namesInEtcd(grown)], [2, namesInEtcd(IN_ETCD)]);
  const founded = changed(withLogsInEtcd(withFirstRealms(EMBEDDED, ['eu', 'asia'], FEATURES)));
  assert.deepEqual(namesInEtcd(founded), [...namesInEtcd(IN_ETCD), 'economy-2']);
});

test("no restored world names the old world's keys in etcd", () => {
  assert.equal(suffixFor(IN_ETCD, 'aa'), undefined);
  const restored = restoredTopology(IN_ETCD, RESTORE);
  assert.deepEqual([namesInEtcd(restored), restored.engines], [[], IN_ETCD.engines]);
  assert.deepEqual(namesInEtcd(withShardsOf(restored, withShards(IN_ETCD, 2))), []);

  const logSuffix = suffixFor(restored, 'aa');
  const groups = restored.groups.map((plan) => withPlacement(plan, { log: 'etcd', logSuffix }));
  const moved = changed({ ...restored, groups }, SHARD);
  assert.deepEqual(new Set([...moved.groups.map((plan) => plan.logSuffix), suffixFor(moved, 'bb')]), new Set(['aa']));
  assert.equal(suffixFor(restoredTopology(moved, RESTORE), 'bb'), 'bb');
});

test('a group in etcd takes other members', () => {
  const nodes = nodesForRealm('more');
  const change = { kind: 'set-members', log: 'economy', nodes: nodes.nodes } as const;
  assert.equal(
    groupsInEtcd(changed(IN_ETCD, nodes, change)).find(({ name }) => name === 'economy')?.wanted?.length,
    nodes.nodes.length,
  );
});
