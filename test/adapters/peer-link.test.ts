import assert from 'node:assert/strict';
import { Socket } from 'node:net';
import test, { type TestContext } from 'node:test';
import { PeerLink } from '../../src/adapters/node/peers/peer-link.ts';
import { nodeId } from '../../src/base/id.ts';

/** Lets bytes arrive with these gaps. Returns how much of a silence of five seconds then counts. */
function countedSilenceMs(t: TestContext, gapsMs: readonly number[]): number {
  let nowMs = 0;
  const now = t.mock.method(performance, 'now', () => nowMs);
  const link = new PeerLink({ node: nodeId(2), dialled: true, socket: new Socket(), received() {}, closed() {} });
  for (const gapMs of gapsMs) {
    nowMs += gapMs;
    link.read(new Uint8Array(0));
  }
  now.mock.restore();
  return link.silentMs(nowMs + 5_000);
}

const CALM_SECOND = Array.from({ length: 10 }, () => 100);

test('a link excuses no silence of a punctual peer, or of one that paused once', (t) => {
  assert.equal(countedSilenceMs(t, [160, 160, ...CALM_SECOND, 160]), 5_000);
  assert.equal(countedSilenceMs(t, [900, ...CALM_SECOND]), 5_000);
});

test('a link excuses up to two seconds for a peer that is late again and again', (t) => {
  assert.equal(countedSilenceMs(t, [250, ...CALM_SECOND, 250]), 4_200);
  assert.equal(countedSilenceMs(t, [900, ...CALM_SECOND, 900]), 3_000);
});
