// How witnesses judge a node that is late again and again.
import assert from 'node:assert/strict';
import test from 'node:test';
import { nodeId } from '../../../src/base/id.ts';
import { Detector, DETECTOR_TICK_MS } from '../../../src/protocols/liveness/detector.ts';
import { SITE_TIMING, type Timing, WORLD_TIMING } from '../../../src/protocols/liveness/timing.ts';

const NODE = nodeId(8);

/** Lets a node beat with these gaps and then fall silent. Returns how long the witness waits before it says `failed`. */
function patienceAfter({ detector: limits }: Timing, gapsMs: readonly number[], lostBeats = 0): number {
  const detector = new Detector([NODE], 0, limits);
  let [nowMs, sequence] = [0, 0];
  const hasFailedAfterTick = (): boolean => {
    detector.tick((nowMs += DETECTOR_TICK_MS));
    return detector.opinions()[0]?.opinion === 'failed';
  };
  for (const gapMs of [0, ...gapsMs]) {
    for (let ms = 0; ms < gapMs; ms += DETECTOR_TICK_MS) assert.equal(hasFailedAfterTick(), false);
    detector.beat(NODE, { incarnation: 1, sequence: (sequence += 1 + lostBeats) }, nowMs);
  }
  const silentSinceMs = nowMs;
  while (!hasFailedAfterTick());
  return nowMs - silentSinceMs;
}

test("a site's witness waits for a busy node, but no longer than the planet's witnesses", () => {
  assert.equal(patienceAfter(SITE_TIMING, [100, 100]), 1_200);
  assert.equal(patienceAfter(SITE_TIMING, [300, 1_000, 2_000, 4_000]), 4_500);
});

test("lost beats don't make a site's witness more patient", () => {
  assert.equal(patienceAfter(SITE_TIMING, [500, 1_000, 1_000], 3), 1_200);
});

test("the planet's witnesses wait as long for a busy node as for any other", () => {
  assert.equal(patienceAfter(WORLD_TIMING, [2_000, 3_000, 4_000]), 4_500);
});
