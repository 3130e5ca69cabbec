// Logs get the engine's corrections only after the last node of a world knows them.
import assert from 'node:assert/strict';
import test from 'node:test';
import { type NodeId, nodeId } from '../../../src/base/id.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';
import { WorldUpgrade } from '../../../src/services/core/world-upgrade.ts';
import { REVISION } from '../../../src/world/core/revision.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

const topology = seedTopology({ world: 'mine' });
const [SECOND, LAST] = [nodeId(2), nodeId(9)];

function firstNode() {
  const troubles = new Map<string, string>();
  const [clock, silent] = [new VirtualClock(), new Set<NodeId>()];
  const upgrade = new WorldUpgrade({
    self: nodeId(1),
    clock,
    peers: { connected: (node) => !silent.has(node), send: () => true, flush() {} },
    troubles: { report: (about, text) => void troubles.set(about, text), end: (about) => void troubles.delete(about) },
    topology: () => topology,
    raised() {},
  });
  const { suffix } = upgrade;
  const hearNew = (node: NodeId) => upgrade.heard(node, `0.5.0${suffix}`);
  for (const { id } of topology.nodes.slice(1, -1)) hearNew(id);
  return { upgrade, clock, silent, hearNew, trouble: () => [...troubles.values()].join() };
}

test('an upgrade waits for its last node, and status names that node', () => {
  const { upgrade, hearNew, trouble } = firstNode();
  assert.equal(upgrade.common === REVISION, false);
  upgrade.heard(LAST, '0.4.0+r2.2');
  assert.match(trouble(), /^upgrade in progress.* Waiting for \S+ \(older release\)$/);
  assert.equal(hearNew(LAST), '0.5.0');
  assert.deepEqual([upgrade.common === REVISION, trouble()], [true, '']);
});

test('a node that has lost its link must announce its release again', () => {
  const { upgrade, hearNew } = firstNode();
  upgrade.forget(SECOND);
  hearNew(LAST);
  assert.equal(upgrade.common === REVISION, false);
});

test('an upgrade finishes once a node that paused during the last announcement speaks again', () => {
  const { upgrade, clock, silent, hearNew } = firstNode();
  silent.add(SECOND);
  hearNew(LAST);
  clock.advance(10_000);
  assert.equal(upgrade.common === REVISION, false, 'a silent node may have gone back to the older release');
  silent.clear();
  clock.advance(2_000);
  assert.deepEqual([upgrade.common === REVISION, clock.timers], [true, 0]);
});

test('status calls a node unreachable only while it is silent', () => {
  const { upgrade, clock, silent, trouble } = firstNode();
  silent.add(SECOND);
  upgrade.heard(LAST, '0.4.0+r2.2');
  assert.match(trouble(), /\(unreachable\)/);
  silent.clear();
  clock.advance(2_000);
  assert.match(trouble(), /Waiting for \S+ \(older release\)$/);
  silent.add(SECOND);
  clock.advance(2_000);
  assert.match(trouble(), /\(unreachable\)/);
});

test('a restarted node learns of a finished upgrade from any other, and reports a node that went back', () => {
  const [finished, restarted] = [firstNode(), firstNode()];
  finished.hearNew(LAST);
  restarted.upgrade.heard(SECOND, `0.5.0${finished.upgrade.suffix}`);
  restarted.upgrade.heard(LAST, '0.4.0+r2.2');
  assert.equal(restarted.upgrade.common === REVISION, true);
  assert.match(restarted.trouble(), /can't go back/);
});

test('the common revision is the lowest of all nodes, and never falls', () => {
  const { upgrade, hearNew } = firstNode();
  assert.equal(upgrade.suffix, `+r${REVISION}.0`);
  upgrade.heard(LAST, '0.4.0+r2.0');
  assert.equal(upgrade.suffix, `+r${REVISION}.2`);
  upgrade.forget(LAST);
  upgrade.reach(0);
  assert.equal(upgrade.common, 2);
  hearNew(LAST);
  assert.equal(upgrade.suffix, `+r${REVISION}.${REVISION}`);
});
