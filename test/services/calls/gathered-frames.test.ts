import assert from 'node:assert/strict';
import test from 'node:test';
import { nodeId } from '../../../src/base/id.ts';
import { BatchedSender, GATHER_MS } from '../../../src/services/calls/batched-sender.ts';
import { MemoryNetwork } from '../../support/memory-peers.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

test('a lone step leaves at once, the next ones leave together, and a call takes earlier steps along', () => {
  const clock = new VirtualClock();
  const network = new MemoryNetwork(clock);
  const primary = nodeId(2);
  const peers = network.join(nodeId(1));
  for (const end of [peers, network.join(primary)]) end.listen({ received() {}, up() {}, lost() {} });
  const left: string[] = [];
  network.overhear = (_from, _to, frame) => left.push(`${frame[0]} at ${clock.monotonicMs()}`);
  const sender = new BatchedSender(clock, peers);
  for (const step of [1, 2, 3, 4]) {
    sender.sendGathered(primary, Uint8Array.of(step));
    clock.advance(2);
  }
  sender.send(primary, Uint8Array.of(5));
  clock.advance(100);
  assert.deepEqual(left, ['1 at 0', `2 at ${GATHER_MS}`, `3 at ${GATHER_MS}`, '4 at 8', '5 at 8']);
});
