// Each platform has its own way to wait for the last microtask.
import assert from 'node:assert/strict';
import test from 'node:test';
import { afterMicrotasks } from '../../src/client/after-microtasks.ts';

const PLATFORMS = { 'Node.js': globalThis, 'a browser': { MessageChannel }, 'a platform with only timers': {} };

for (const [name, platform] of Object.entries(PLATFORMS)) {
  test(`in ${name}, a function runs after a long chain of microtasks`, async () => {
    let steps = 0;
    const seen = new Promise((resolve) => afterMicrotasks(() => resolve(steps), platform));
    for (; steps < 1_000; steps++) await Promise.resolve();
    assert.equal(await seen, 1_000);
  });
}
