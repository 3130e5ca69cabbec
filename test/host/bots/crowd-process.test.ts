// The test players' process: brought up when it can be, and never a second time.
import assert from 'node:assert/strict';
import test from 'node:test';
import type { ChildListener, ChildExit } from '../../../src/adapters/node/processes/children.ts';
import { CrowdProcess } from '../../../src/host/bots/crowd-process.ts';
import { RESTART_MS_MAX } from '../../../src/host/supervisor/node-process.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

const NO_MEMORY: ChildExit = { code: undefined, signal: undefined, tail: 'spawn ENOMEM' };

function crowd() {
  const clock = new VirtualClock();
  const listeners: ChildListener[] = [];
  const process = new CrowdProcess(clock, (listener) => {
    listeners.push(listener);
    return { pid: 1, signal: () => {}, notify: () => {} };
  });
  const end = (how: ChildExit): void => listeners.at(-1)?.ended(how);
  const say = (message: unknown): void => listeners.at(-1)?.message(message);
  return { clock, process, end, say, starts: () => listeners.length };
}

test("test players that can't be started come once they can", () => {
  const { clock, end, starts } = crowd();
  for (let failure = 1; failure <= 8; failure++) {
    end(NO_MEMORY);
    clock.advance(RESTART_MS_MAX);
    assert.equal(starts(), failure + 1);
  }
});

test('test players that ended take their books along, and are not started again', async () => {
  const { clock, process, end, starts } = crowd();
  end({ code: undefined, signal: 'SIGKILL', tail: '' });
  clock.advance(RESTART_MS_MAX);
  assert.equal(starts(), 1);
  assert.equal((await process.ended).signal, 'SIGKILL');
});

test('a run waits until all test players are in, and not for ever where a world lets nobody in', async () => {
  const well = crowd();
  well.say({ kind: 'gathered' });
  assert.equal(await well.process.gathered, true);
  const ill = crowd();
  ill.clock.advance(2 * 60_000);
  assert.equal(await ill.process.gathered, false);
  const gone = crowd();
  gone.end({ code: 1, signal: undefined, tail: '' });
  assert.equal(await gone.process.gathered, false);
});

test('nobody waits at the end for test players that never came', async () => {
  const { clock, process, end, starts } = crowd();
  end(NO_MEMORY);
  assert.equal(await process.finish(), undefined);
  clock.advance(RESTART_MS_MAX);
  assert.equal(starts(), 1);
});
