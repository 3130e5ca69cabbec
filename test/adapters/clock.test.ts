import assert from 'node:assert/strict';
import { AsyncLocalStorage } from 'node:async_hooks';
import test from 'node:test';
import { systemClock as clock } from '../../src/adapters/node/clock.ts';

function timers(): number {
  return process.getActiveResourcesInfo().filter((kind) => kind === 'Timeout').length;
}

test('waiters for one millisecond share a timer, which ends with the last of them', () => {
  const [before, atMs] = [timers(), clock.monotonicMs() + 60_000];
  const cancels = [1, 2, 3].map(() => clock.wakeAt(atMs, assert.fail));
  const left = cancels.map((cancel) => {
    cancel();
    return timers() - before;
  });
  assert.deepEqual(left, [1, 1, 0]);
});

test('a waiter can cancel a later one of its millisecond, and can wait for that millisecond again', async () => {
  const atMs = clock.monotonicMs() + 2;
  const woken: string[] = [];
  await new Promise<void>((resolve) => {
    clock.wakeAt(atMs, () => {
      woken.push(clock.monotonicMs() >= atMs ? 'first' : 'early');
      clock.wakeAt(atMs, resolve);
      cancel();
    });
    const cancel = clock.wakeAt(atMs, () => woken.push('cancelled'));
    clock.wakeAt(atMs, () => woken.push('third'));
  });
  assert.deepEqual(woken, ['first', 'third']);
});

test("a waiter doesn't inherit the context of another", async () => {
  const [context, atMs] = [new AsyncLocalStorage<string>(), clock.monotonicMs()];
  context.run('studio', () => clock.wakeAt(atMs, () => {}));
  assert.equal(await new Promise((resolve) => clock.wakeAt(atMs, () => resolve(context.getStore()))), undefined);
});
