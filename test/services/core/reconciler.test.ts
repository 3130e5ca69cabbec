// One loop takes the steps of all unfinished changes, and reports those that wait too long.
import assert from 'node:assert/strict';
import test from 'node:test';
import { Troubles } from '../../../src/runtime/troubles.ts';
import { Reconciler, STEPS_AT_ONCE_MAX, STUCK_MS, type Task } from '../../../src/services/core/reconciler.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

function reconcile(tasks: Task[]) {
  const clock = new VirtualClock();
  const troubles = new Troubles(clock);
  const failures: unknown[] = [];
  const reconciler = new Reconciler({ clock, troubles, isActive: () => true, fail: (cause) => failures.push(cause) });
  reconciler.add({ tasks: () => tasks });
  reconciler.wake();
  return { clock, reconciler, failures, texts: () => troubles.list().map(({ text }) => text) };
}

test('a task has one step in flight, and a node without tasks has no timer', async () => {
  const ends: (() => void)[] = [];
  const tasks = [{ about: 'a', step: () => new Promise<void>((resolve) => ends.push(resolve)) }];
  const { clock } = reconcile(tasks);
  await clock.live(1_000);
  assert.equal(ends.length, 1);
  ends[0]?.();
  await clock.live(1_000);
  assert.equal(ends.length, 2);
  tasks.pop();
  await clock.live(1_000);
  assert.equal(clock.timers, 0);
});

test('a long wait is a trouble until the task makes progress or ends', async () => {
  const task = { about: 'a', waiting: 'start eu', progress: 1 };
  const tasks = [task];
  const { clock, texts } = reconcile(tasks);
  for (const end of [() => task.progress++, () => tasks.pop()]) {
    await clock.live(STUCK_MS - 1_000);
    assert.deepEqual(texts(), []);
    await clock.live(2_000);
    assert.deepEqual(texts(), ['start eu']);
    end();
    await clock.live(200);
    assert.deepEqual(texts(), []);
  }
});

test('tasks beyond the limit get their turn, also if the first ones never finish', async () => {
  const stepped = new Set<number>();
  const length = 3 * STEPS_AT_ONCE_MAX;
  const { clock } = reconcile(Array.from({ length }, (_, i) => ({ about: `${i}`, step: async () => stepped.add(i) })));
  await clock.live(150);
  assert.equal(stepped.size, STEPS_AT_ONCE_MAX);
  await clock.live(1_000);
  assert.equal(stepped.size, length);
});

test('an idle task runs rarely, but soon after news, and never after the stop', async () => {
  let steps = 0;
  const { clock, reconciler } = reconcile([{ about: 'a', isIdle: true, step: async () => steps++ }]);
  await clock.live(1_000);
  assert.equal(steps, 1);
  reconciler.wake();
  await clock.live(200);
  assert.equal(steps, 2);
  reconciler.stop();
  reconciler.wake();
  assert.equal(clock.timers, 0);
});

test("a step's exception reaches the node once", async () => {
  const { clock, failures } = reconcile([{ about: 'a', step: () => Promise.reject('broken') }]);
  await clock.live(1_000);
  assert.deepEqual(failures, ['broken']);
});
