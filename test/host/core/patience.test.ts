// A command waits for whatever ends by itself, and for nothing else.
import assert from 'node:assert/strict';
import test from 'node:test';
import { askPatiently, PATIENCE_MS_MAX } from '../../../src/host/core/patience.ts';
import { skippingClock } from '../../support/skipping-clock.ts';

async function refusedUntil(untilMs: number, endsByItself: boolean) {
  const clock = skippingClock({ nowMs: 0 });
  const notes: string[] = [];
  const { kind } = await askPatiently(
    async () =>
      clock.monotonicMs() < untilMs
        ? { kind: 'refused', sentence: 'eu is starting.', endsByItself }
        : { kind: 'acted' },
    { clock, terminal: { note: (text) => notes.push(text) } },
  );
  return { kind, notes, waitedMs: clock.monotonicMs() };
}

test('a command outlasts a hindrance that ends by itself, and says once why it waits', async () => {
  const notes = ['eu is starting. This command waits for up to 60 s.\n'];
  assert.deepEqual(await refusedUntil(20_000, true), { kind: 'acted', notes, waitedMs: 20_000 });
});

test('a command gives up after a minute, and immediately if an operator must act', async () => {
  const { kind, waitedMs } = await refusedUntil(Infinity, true);
  assert.deepEqual([kind, waitedMs], ['refused', PATIENCE_MS_MAX]);
  assert.deepEqual(await refusedUntil(20_000, false), { kind: 'refused', notes: [], waitedMs: 0 });
});
