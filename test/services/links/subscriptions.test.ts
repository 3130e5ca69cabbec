import assert from 'node:assert/strict';
import test from 'node:test';
import { nodeId, playerId } from '../../../src/base/id.ts';
import { Subscriptions } from '../../../src/services/links/subscriptions.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

const RELAY = nodeId(1);

test('a gateway waits for a silent relay that has its earlier subscription, until the link breaks', () => {
  let isConnected = true;
  const subscriptions = new Subscriptions({
    clock: new VirtualClock(),
    peers: { connected: () => isConnected },
    sender: { send: () => isConnected },
    confirmed() {},
  });
  subscriptions.adopt({ relays: [RELAY], heldRegions: [] });
  subscriptions.heard(RELAY, 0);
  isConnected = false;
  subscriptions.entered(playerId(7));
  assert.equal(subscriptions.isConfirmed(subscriptions.latest), false);
  subscriptions.lost(RELAY);
  assert.equal(subscriptions.isConfirmed(subscriptions.latest), true);
});
