// Virtual time runs only while a test waits for something.
import assert from 'node:assert/strict';
import test from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { VirtualTime } from '../../src/sim/simulate/virtual-time.ts';

test('time stands still after a call that threw before it began, so the process can end', async () => {
  let steps = 0;
  const verdicts = { isOver: false };
  const time = new VirtualTime(
    { queue: { nowUs: 0, step: () => ++steps }, verdicts } as never,
    () => new Error('over'),
  );
  const throwing = time.until(() => {
    throw new Error('unknown field');
  });
  await assert.rejects(throwing, /unknown field/);
  await time.until<null>((settle) => settle(null));
  await nextTurn();
  verdicts.isOver = true;
  assert.equal(steps, 0);
});
