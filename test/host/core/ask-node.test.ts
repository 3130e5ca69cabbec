// A node asks its supervisor for a different token on each kind of route.
import assert from 'node:assert/strict';
import test from 'node:test';
import { sharedHalfOf, supervisorToken } from '../../../src/adapters/node/keys/world-key.ts';
import { forSupervisors } from '../../../src/host/core/ask-node.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';

test("a combined node shows places for the gateways' token, and copies of logs only for the whole key's", () => {
  const key = Uint8Array.from({ length: 64 }, (_, at) => at);
  const unused = (): never => assert.fail();
  const node = { share: unused, maps: unused, read: unused, topology: () => seedTopology({ world: 'w' }) };
  const { wordFor } = forSupervisors(node, key);
  const [shared, whole] = [supervisorToken(sharedHalfOf(key)), supervisorToken(key)];
  assert.notEqual(shared, whole);
  assert.deepEqual(
    ['/v1/share', '/v1/maps', '/v1/read'].map((path) => wordFor(path)),
    [shared, shared, whole],
  );
});
