// A supervised process: when it is restarted, and when it must not be.
import assert from 'node:assert/strict';
import test from 'node:test';
import type { ChildListener, ChildSignal } from '../../../src/adapters/node/processes/children.ts';
import { mayPass, StartError } from '../../../src/adapters/node/start-error.ts';
import {
  GRACE_MS,
  NodeProcess,
  RAN_WELL_MS,
  RESTART_MS_MAX,
  RESTART_MS_MIN,
} from '../../../src/host/supervisor/node-process.ts';
import { liveBytes } from '../../support/freed.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

/** A supervised node whose processes are puppets: `end` lets the present one end. */
function kept({ isLoadable = true } = {}) {
  const clock = new VirtualClock();
  const reported: string[] = [];
  const signals: ChildSignal[] = [];
  const heard: object[] = [];
  let starts = 0;
  let listener: ChildListener | undefined;
  const end = (code: number | undefined, signal?: string, tail: string = ''): void => {
    const ending = listener;
    listener = undefined;
    ending?.ended({ code, signal, tail });
  };
  const nodeControl = new NodeProcess({
    name: 'global-1',
    clock,
    notify: ({ kind }) => reported.push(kind),
    start: (given) => {
      starts += 1;
      listener = given;
      if (isLoadable) given.message({ kind: 'begun' });
      return {
        pid: 1000 + starts,
        signal: (signal) => {
          signals.push(signal);
          if (signal === 'SIGKILL') queueMicrotask(() => end(undefined, 'SIGKILL'));
        },
        notify: (message) => heard.push(message),
      };
    },
  });
  const ready = (): void => listener?.message({ kind: 'ready' });
  const fail = (sentence: string, mayPass: boolean = false): void =>
    listener?.message({ kind: 'failed', sentence, mayPass });
  const hear = (): void => listener?.message({ kind: 'forewarned' });
  const answer = (number: number): void => listener?.message({ kind: 'answer', number, answer: {} });
  return { clock, nodeControl, reported, signals, heard, end, ready, fail, hear, answer, starts: () => starts };
}

test('a process is up when it says that it is ready', () => {
  const { nodeControl, ready } = kept();
  nodeControl.start();
  assert.equal(nodeControl.facts.condition, 'starting');
  ready();
  const never = { selfExits: 0, lastExit: undefined, outsideEnds: 0, cause: undefined };
  assert.deepEqual(nodeControl.facts, { name: 'global-1', condition: 'up', pid: 1001, ...never });
});

test('a process that ends by itself comes back after a delay that doubles up to a limit', () => {
  const { clock, nodeControl, end, starts } = kept();
  nodeControl.start();
  let delayMs = RESTART_MS_MIN;
  for (let failure = 1; failure <= 8; failure++) {
    end(1);
    assert.equal(nodeControl.facts.condition, 'restarting');
    clock.advance(delayMs - 1);
    assert.equal(starts(), failure);
    clock.advance(1);
    assert.equal(starts(), failure + 1);
    delayMs = Math.min(RESTART_MS_MAX, delayMs * 2);
  }
  assert.equal(nodeControl.facts.selfExits, 8);
});

test('a process that somebody killed, or told to stop, comes back and did not end by itself', () => {
  const { clock, nodeControl, end, starts } = kept();
  nodeControl.start();
  end(undefined, 'SIGKILL');
  clock.advance(RESTART_MS_MIN);
  end(0);
  clock.advance(2 * RESTART_MS_MIN);
  assert.equal(starts(), 3);
  const { selfExits, outsideEnds } = nodeControl.facts;
  assert.deepEqual([selfExits, outsideEnds], [0, 2]);
});

test('a process that ran well for a while comes back as quickly as the first time', () => {
  const { clock, nodeControl, end, ready, starts } = kept();
  nodeControl.start();
  end(1);
  clock.advance(RESTART_MS_MIN);
  end(1);
  clock.advance(RESTART_MS_MIN * 2);
  ready();
  clock.advance(RAN_WELL_MS);
  end(undefined, 'SIGSEGV');
  clock.advance(RESTART_MS_MIN);
  assert.equal(starts(), 4);
});

test("a process that said why it can't run is not started again", () => {
  const { clock, nodeControl, end, fail, starts } = kept();
  nodeControl.start();
  fail('Port 7451 is in use.');
  end(2);
  clock.advance(RESTART_MS_MAX * 10);
  assert.equal(starts(), 1);
  assert.equal(nodeControl.facts.condition, 'failed');
  assert.equal(nodeControl.facts.cause, 'Port 7451 is in use.');
});

test('the last words of a process that failed silently are its error, not its stack', () => {
  const { nodeControl, end } = kept();
  nodeControl.start();
  end(2, undefined, 'file.js:1\nTypeError: no such thing\n    at somewhere\n\nNode.js v26.10.0');
  assert.equal(nodeControl.facts.cause, 'TypeError: no such thing');
});

test("a node that can't be started is tried again for ever, says why, and did not end by itself", () => {
  const { clock, nodeControl, end, ready, starts } = kept({ isLoadable: false });
  nodeControl.start();
  for (let failure = 1; failure <= 20; failure++) {
    if (failure % 2 === 0) end(undefined, undefined, 'spawn node ENOENT');
    else end(1, undefined, 'Error: no such package\n    at somewhere');
    clock.advance(RESTART_MS_MAX);
    assert.equal(starts(), failure + 1);
  }
  assert.equal(nodeControl.facts.cause, "can't be started: spawn node ENOENT");
  ready();
  const { condition, selfExits, outsideEnds, cause } = nodeControl.facts;
  assert.deepEqual([condition, selfExits, outsideEnds, cause], ['up', 0, 0, undefined]);
});

test('a node that a full disk keeps from starting comes back when there is room, and what it said is known', () => {
  const { clock, nodeControl, end, fail, ready, starts } = kept();
  nodeControl.start();
  fail('The disk is full.', true);
  end(2);
  assert.equal(nodeControl.facts.condition, 'restarting');
  assert.equal(nodeControl.facts.cause, 'exit code 2: The disk is full.');
  clock.advance(RESTART_MS_MIN);
  ready();
  assert.deepEqual([starts(), nodeControl.facts.condition, nodeControl.facts.cause], [2, 'up', undefined]);
  assert.equal(nodeControl.facts.lastExit, 'exit code 2: The disk is full.');
});

test('what a machine lacks for a moment is told from what somebody must change', () => {
  const refused = (code: string): StartError => {
    return new StartError("It can't start.", { cause: Object.assign(new Error(code), { code }) });
  };
  for (const code of ['ENOSPC', 'EMFILE', 'EADDRINUSE']) assert.equal(mayPass(refused(code)), true, code);
  assert.equal(mayPass(refused('EACCES')), false);
  assert.equal(mayPass(new StartError('Another node lives here.')), false);
});

test('a killed process stays down until it is restarted', async () => {
  const { clock, nodeControl, ready, starts, reported } = kept();
  nodeControl.start();
  ready();
  assert.equal(await nodeControl.kill(), true);
  clock.advance(RESTART_MS_MAX * 10);
  assert.equal(nodeControl.facts.condition, 'down');
  assert.equal(nodeControl.facts.selfExits, 0);
  assert.equal(starts(), 1);
  assert.equal(await nodeControl.kill(), false);
  await nodeControl.restart();
  assert.equal(starts(), 2);
  assert.deepEqual(reported, ['ready', 'killed']);
});

test('a process that is ended while it is being restarted stays down', async () => {
  const { nodeControl, end, ready, starts } = kept();
  nodeControl.start();
  ready();
  const restarted = nodeControl.restart();
  const stopped = nodeControl.stop();
  end(0);
  await Promise.all([restarted, stopped]);
  assert.equal(starts(), 1);
  assert.equal(nodeControl.facts.condition, 'down');
});

test('killing a process that waits for its restart cancels the restart', async () => {
  const { clock, nodeControl, end, starts } = kept();
  nodeControl.start();
  end(1);
  assert.equal(await nodeControl.kill(), false);
  clock.advance(RESTART_MS_MAX);
  assert.equal(starts(), 1);
  assert.equal(nodeControl.facts.condition, 'down');
});

test('a paused process goes on where it was', () => {
  const { nodeControl, ready, signals } = kept();
  nodeControl.start();
  ready();
  assert.equal(nodeControl.resume(), false);
  assert.equal(nodeControl.pause(), true);
  assert.equal(nodeControl.pause(), false);
  assert.equal(nodeControl.facts.condition, 'paused');
  assert.equal(nodeControl.resume(), true);
  assert.equal(nodeControl.facts.condition, 'up');
  assert.deepEqual(signals, ['SIGSTOP', 'SIGCONT']);
});

test('a process that does not end in order is ended at once after the grace', async () => {
  const { clock, nodeControl, ready, signals } = kept();
  nodeControl.start();
  ready();
  const stopped = nodeControl.stop();
  assert.deepEqual(signals, ['SIGTERM', 'SIGCONT']);
  clock.advance(GRACE_MS);
  await stopped;
  assert.deepEqual(signals, ['SIGTERM', 'SIGCONT', 'SIGKILL']);
  assert.equal(nodeControl.facts.condition, 'down');
});

test('starting a process that runs already starts no second one', () => {
  const { nodeControl, starts } = kept();
  nodeControl.start();
  nodeControl.start();
  assert.equal(starts(), 1);
});

/** Whether it settles without more time passing. */
async function isSettled(promise: Promise<void>): Promise<boolean> {
  let isDone = false;
  void promise.then(() => (isDone = true));
  await new Promise(setImmediate);
  return isDone;
}

test('a process is forewarned when it says that it has heard, has ended, or has had its time', async () => {
  for (const answer of ['hears', 'ends', 'is silent'] as const) {
    const { clock, nodeControl, heard, ready, hear, end } = kept();
    nodeControl.start();
    ready();
    const forewarned = nodeControl.forewarn();
    assert.deepEqual(heard, [{ kind: 'world-ends' }]);
    assert.equal(await isSettled(forewarned), false, answer);
    if (answer === 'hears') hear();
    else if (answer === 'ends') end(0);
    else clock.advance(1_000);
    assert.equal(await isSettled(forewarned), true, answer);
  }
});

test("nobody waits for the word of a process that can't hear", async () => {
  const { nodeControl, heard, ready } = kept();
  assert.equal(await isSettled(nodeControl.forewarn()), true);
  nodeControl.start();
  assert.equal(await isSettled(nodeControl.forewarn()), true);
  ready();
  nodeControl.pause();
  assert.equal(await isSettled(nodeControl.forewarn()), true);
  assert.deepEqual(heard, []);
});

test('the supervisor forgets answered questions, and an open question ends with the process', async () => {
  const { nodeControl, heard, answer, end } = kept();
  nodeControl.start();
  const questions = 50_000;
  const before = await liveBytes();
  for (let number = 1; number <= questions; number++) {
    void nodeControl.ask({});
    answer(number);
  }
  heard.length = 0;
  assert.ok((await liveBytes()) - before < 40 * questions);
  const open = nodeControl.ask({});
  end(1);
  assert.equal(await open, undefined);
});
