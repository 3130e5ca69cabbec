// A node that stalls while it adopts a topology takes its links for silent. No event follows, because they never broke.
import assert from 'node:assert/strict';
import test from 'node:test';
import { type NodeId, nodeId } from '../../../src/base/id.ts';
import { stockFeatures } from '../../../src/presets/registry.ts';
import { Releases } from '../../../src/services/core/releases.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';
import { VirtualDisk } from '../../../src/sim/machine/disk.ts';
import { Stores } from '../../support/stores.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

test('a new copy of the store catches up over links that nobody has reported to it', () => {
  const stores = new Stores({ features: [] });
  const [copies, learner] = [stores.copies, nodeId(10)];
  stores.copies = [learner];
  stores.disks.set(learner, new VirtualDisk());
  stores.start(learner);
  stores.clock.advance(2_000);
  for (const { copy } of stores.running.values()) copy.adopt(copies, [learner]);
  const results: boolean[] = [];
  for (let attempt = 0; attempt < 3; attempt++) {
    stores.copy(learner).exchangeWithAll((isExchanged) => results.push(isExchanged));
    stores.clock.advance(5_000);
  }
  assert.equal(results.at(-1), true);
});

test('a node announces its rules over silent links too, but not over lost ones', () => {
  const told: NodeId[] = [];
  const peers = { connected: () => false, flush() {}, send: (node: NodeId) => void told.push(node) };
  const network = { machines: [], invitations: [], successions: [], localAddresses: [] };
  const topology = { ...seedTopology({ world: 'w', host: 'first' }), network };
  const code = { features: stockFeatures, release: '0.3.0' };
  const releases = new Releases({
    ...code,
    clock: new VirtualClock(),
    topology,
    self: nodeId(1),
    peers,
    isTogether: true,
  });
  for (const node of [2, 3]) releases.up(nodeId(node));
  releases.lost(nodeId(3));
  releases.adopt();
  assert.deepEqual(told, [2]);
});
