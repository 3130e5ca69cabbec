import assert from 'node:assert/strict';
import { Socket } from 'node:net';
import test, { type TestContext } from 'node:test';
import { PeerLink } from '../../src/adapters/node/peers/peer-link.ts';
import { nodeId } from '../../src/base/id.ts';

/** Lets bytes arrive with these gaps. Returns how much longer the link then stays open. */
function graceMs(t: TestContext, gapsMs: readonly number[]): number {
  let nowMs = 0;
  const now = t.mock.method(performance, 'now', () => nowMs);
  const link = new PeerLink({ node: nodeId(2), dialled: true, socket: new Socket(), received() {}, closed() {} });
  for (const gapMs of gapsMs) {
    nowMs += gapMs;
    link.read(new Uint8Array(0));
  }
  now.mock.restore();
  // Guards against hanging queries need the true silence.
  assert.equal(link.silentMs(nowMs + 400), 400);
  return link.graceMs;
}

const CALM_SECOND = Array.from({ length: 10 }, () => 100);

test('a link gives no extra time to a punctual peer, or to one that paused once', (t) => {
  assert.equal(graceMs(t, [160, 160, ...CALM_SECOND, 160]), 0);
  assert.equal(graceMs(t, [900, ...CALM_SECOND]), 0);
});

test('a link stays open up to two seconds longer for a peer that is late again and again', (t) => {
  assert.equal(graceMs(t, [250, ...CALM_SECOND, 250]), 800);
  assert.equal(graceMs(t, [900, ...CALM_SECOND, 900]), 2_000);
});
