// Invitations take a topology from one machine to three, and let nobody else in.
import assert from 'node:assert/strict';
import test from 'node:test';
import { nodesHere } from '../../../src/host/core/logged-topology.ts';
import { plannedRisks } from '../../../src/host/status/machine-risks.ts';
import { stockFeatures } from '../../../src/presets/registry.ts';
import { withAllFeatures } from '../../../src/presets/world-topology.ts';
import { parseChange, type TopologyChange, withChange } from '../../../src/services/changes/changes.ts';
import { INVALID_TOKEN } from '../../../src/services/changes/invited-machines.ts';
import { changedParts, withParts } from '../../../src/services/changes/topology-parts.ts';
import { goalOf, memberChanges, unfinishedChanges } from '../../../src/services/changes/unfinished-changes.ts';
import { onOneMachine } from '../../../src/services/restore/restored-topology.ts';
import { type Invitation, networkOf, trustedMachines } from '../../../src/services/topology/network.ts';
import { onOneNode, onThreeNodes } from '../../../src/services/topology/small-topology.ts';
import { storeCopies } from '../../../src/services/topology/store-plan.ts';
import { validateTopology } from '../../../src/services/topology/topology-rules.ts';
import { seedTopology, type Topology } from '../../../src/services/topology/topology.ts';

const NINE = withAllFeatures(seedTopology({ world: 'seed' }), []);
const SMALL = onThreeNodes(NINE);
const SETTLE: TopologyChange = { kind: 'settle-machines', nowMs: 10 };

/** Each host is one hexadecimal letter. */
function invite(hosts: string, terms: Partial<Invitation> = {}): TopologyChange {
  const machines = [{ host: 'a', authority: 'of a' }];
  const usual = { endsAtMs: 100, inviter: 'a', replaces: null, isAccepted: false };
  const invitations = hosts.split('').map((host) => ({ host, digest: host.repeat(64), ...usual, ...terms }));
  return {
    kind: 'invite-machines',
    opening: { machines, invitations: [], successions: [], localAddresses: [] },
    invitations,
  };
}

function admit(host: string, authority = `of ${host}`, nowMs = 10): TopologyChange {
  return { kind: 'admit-machine', digest: host.repeat(64), authority, nowMs };
}

function tried(now: Topology, change: TopologyChange, down = ''): Topology | string {
  const running = now.nodes.filter(({ host }) => host !== down).map(({ name }) => name);
  return withChange({ ...now, store: storeCopies(now) }, parseChange(change), { running });
}

/** Passes each change through the log's parts, and checks that a repeat changes nothing more. */
function changed(first: Topology, ...changes: readonly TopologyChange[]): Topology {
  return changes.reduce((now, change) => {
    const next = withParts(now, changedParts(accepted(tried(now, change)), now), (now.revision ?? 0) + 1);
    assert.deepEqual(validateTopology(next, stockFeatures), []);
    assert.deepEqual(changedParts(accepted(tried(next, change)), next), []);
    return next;
  }, first);
}

const accepted = (result: Topology | string): Topology => (typeof result === 'string' ? assert.fail(result) : result);
const refusal = (result: Topology | string): string => (typeof result === 'string' ? result : 'accepted');
const hostsOf = (topology: Topology): string =>
  trustedMachines(topology)
    .map(({ host }) => host)
    .join('');

for (const world of [SMALL, NINE]) {
  test(`a world of ${world.nodes.length} nodes keeps that number, and survives any of its three machines`, () => {
    const orders = [
      [invite('bc'), admit('c'), admit('b')],
      [invite('b'), admit('b'), SETTLE, invite('c'), admit('c')],
    ];
    for (const order of orders) {
      const spread = changed(world, ...order, SETTLE);
      const staying = spread.nodes.filter(({ isDraining }) => isDraining !== true);
      const third = world.nodes.length / 3;
      assert.deepEqual(
        [...Map.groupBy(staying, ({ host }) => host).values()].map(({ length }) => length),
        [third, third, third],
      );
      assert.deepEqual(plannedRisks(spread), []);
      const primaries = ({ regions }: Topology): number => new Set(regions.map((log) => goalOf(log)[0])).size;
      assert.equal(primaries(spread), primaries(world));
    }
  });
}

test('a world on one node gets three copies when its third machine runs, and can replace none before', () => {
  const two = changed(onOneNode(NINE), invite('b'), admit('b'), SETTLE);
  assert.deepEqual(memberChanges(two), []);
  assert.match(refusal(tried(two, invite('d', { inviter: 'b', replaces: 'a' }))), /node-1 has the only copy/);
  const spread = changed(two, invite('c'), admit('c'), SETTLE);
  assert.deepEqual(
    spread.nodes.map(({ name, isDraining }) => isDraining ?? name),
    ['node-1', 'node-2', 'node-3'],
  );
  assert.deepEqual(plannedRisks(spread), []);
});

test('no copy moves until the nodes of a third machine run, and status says what is missing', () => {
  const two = changed(SMALL, invite('b'), admit('b'), SETTLE);
  assert.match(plannedRisks(two).join(), /add a third machine, and wait/);
  assert.deepEqual(unfinishedChanges(two), [
    'b has joined, and waits for a third machine. Run `bluemarble world invite HOST`',
  ]);
  assert.deepEqual(memberChanges(accepted(tried(changed(two, invite('c'), admit('c')), SETTLE, 'c'))), []);
});

test('a token admits one authority, and only until it expires, is replaced or is cancelled', () => {
  const invited = changed(SMALL, invite('bc'));
  const joined = changed(invited, admit('b'));
  const refused = [
    tried(invited, admit('d')),
    tried(invited, admit('b', 'of b', 100)),
    tried(changed(invited, invite('b', { digest: '1'.repeat(64) })), admit('b')),
    tried(changed(invited, invite('b', { endsAtMs: 0 })), admit('b')),
    tried(joined, admit('b', 'of a thief')),
    tried(joined, admit('c', 'of b')),
  ];
  for (const result of refused) assert.equal(result, INVALID_TOKEN);
  assert.deepEqual(changed(joined, invite('bc'), admit('b', 'of b', 5_000)).nodes, joined.nodes);
  assert.deepEqual(unfinishedChanges(changed(invited, { kind: 'settle-machines', nowMs: 100 })), []);
});

test('the world no longer waits for a machine whose invitation is cancelled', () => {
  assert.deepEqual(unfinishedChanges(changed(SMALL, invite('b'), invite('b', { endsAtMs: 0 }))), []);
});

test('a drain that needs a new machine names the invitation', () => {
  const growing = changed(onOneNode(NINE), invite('bc'), admit('b'), admit('c'), SETTLE);
  const drain = { kind: 'drain-nodes', nodes: ['node-3'] } as const;
  assert.match(refusal(tried(growing, drain, 'c')), /world invite HOST`\. Add `--replace c`/);
});

test("a replacement gets the lost machine's nodes, and ends that machine's trust and tokens", () => {
  const spread = changed(SMALL, invite('bce'), admit('b'), admit('c'), SETTLE);
  const moved = changed(spread, invite('d', { inviter: 'b', replaces: 'a' }), admit('d'));
  assert.equal(hostsOf(moved), 'bcd');
  assert.deepEqual(moved.retired, [1, 2, 3]);
  assert.equal(tried(moved, admit('e')), INVALID_TOKEN);
  const inPlace = changed(spread, invite('c', { replaces: 'c' }), admit('c', 'new'));
  assert.deepEqual(
    trustedMachines(inPlace).map(({ authority }) => authority),
    ['of a', 'of b', 'new'],
  );
});

test('a world that is restored on one machine trusts none of its former machines, and can be opened again', () => {
  const before = changed(SMALL, invite('bc'), admit('b'));
  const restored = { ...before, nodes: SMALL.nodes };
  assert.equal(networkOf(restored), undefined);
  const again = changed(restored, invite('d'));
  assert.equal(hostsOf(again), 'a');
  assert.equal(tried(again, admit('c')), INVALID_TOKEN);
  assert.deepEqual(nodesHere({ topology: restored }, again), ['node-1', 'node-2', 'node-3']);
});

test("a new node at a drained machine's address doesn't bring its authority back", () => {
  const drained = { ...changed(SMALL, invite('b'), admit('b')), nodes: changed(SMALL, invite('b')).nodes };
  const place = { host: 'b', site: null, httpPort: null, peerPort: null, url: null, playersMax: null };
  const gateway = { kind: 'add-nodes', nodes: ['gate'], role: 'gateway', joins: [], ...place } as const;
  assert.equal(hostsOf(changed(drained, gateway)), 'a');
});

test('no copy moves to a new machine that waits for its replacement', () => {
  const waiting = changed(SMALL, invite('bc'), admit('b'), admit('c'), invite('c', { replaces: 'c' }));
  assert.deepEqual(memberChanges(accepted(tried(waiting, SETTLE, 'c'))), []);
  assert.deepEqual(plannedRisks(changed(waiting, admit('c', 'new'), SETTLE)), []);
});

test('a world that is restored halfway through its move spreads again', () => {
  for (const world of [SMALL, NINE]) {
    const restored = onOneMachine(changed(world, invite('bc'), admit('b')), 7_400);
    assert.deepEqual(plannedRisks(changed(restored, invite('de'), admit('d'), admit('e'), SETTLE)), []);
  }
});

test('each machine gets a node, also if the world has too few to share', () => {
  const nodes = SMALL.nodes.slice(0, 1);
  const ids = nodes.map(({ id }) => id);
  const groups = SMALL.groups.map((group) => ({ ...group, members: ids }));
  const regions = SMALL.regions.map((region) => ({ ...region, copies: ids }));
  const invited = accepted(tried({ ...SMALL, nodes, groups, regions }, invite('b')));
  assert.equal(hostsOf(accepted(tried(invited, admit('b')))), 'ab');
});

test("an invitation that couldn't work is refused", () => {
  assert.match(refusal(tried(SMALL, invite('a'))), /a is this machine/);
  assert.match(refusal(tried(SMALL, invite('b', { host: '127.0.0.2' }))), /can't reach/);
  assert.match(refusal(tried(SMALL, invite('b', { replaces: 'f' }))), /has no machine f/);
  assert.match(
    refusal(tried({ ...SMALL, engines: { cache: 'redis://localhost:6379' } }, invite('b'))),
    /cache at a loopback/,
  );
  for (const to of ['/backups', 's3://b/w?endpoint=http://127.0.0.1:8333'])
    assert.match(refusal(tried({ ...SMALL, backup: { to, keepMs: 60_000 } }, invite('b'))), /this machine's backup/);
  assert.match(refusal(tried(seedTopology({ world: 'far', host: 'a' }), invite('b'))), /bluemarble world certs/);
});
