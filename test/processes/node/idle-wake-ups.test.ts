// The clock and the watchdog, each in a process of its own.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { dirname } from 'node:path';
import test from 'node:test';
import { promisify } from 'node:util';
import { folderOf } from '../../support/real-world.ts';
import { PATIENCE_MS } from '../../support/wait-until.ts';

const SOURCES = new URL('../../../src/', import.meta.url).href;

async function outputOf(program: string): Promise<string> {
  const words = ['--input-type=module', '-e', program];
  return (await promisify(execFile)(process.execPath, words, { timeout: PATIENCE_MS })).stdout.trim();
}

test('a waiter that throws costs the others of its millisecond nothing', async () => {
  const output = await outputOf(`
    import { systemClock } from '${SOURCES}adapters/node/clock.ts';
    process.on('uncaughtException', (cause) => console.log(cause));
    systemClock.wakeAt(1, () => { throw 'thrown'; });
    systemClock.wakeAt(1, () => console.log('woken'));`);
  assert.equal(output, 'thrown\nwoken');
});

test('the watchdog rests while no rule runs, and the rule that wakes it is named if it hangs', async (t) => {
  const folder = JSON.stringify(dirname(folderOf(t)));
  const output = await outputOf(`
    import { setTimeout as sleep } from 'node:timers/promises';
    import { readHang, startWatchdog } from '${SOURCES}adapters/node/processes/watchdog.ts';
    import { duringCall } from '${SOURCES}base/running-rule.ts';
    const { notify } = Atomics;
    let woken = 0;
    Atomics.notify = (...words) => (woken += notify(...words));
    startWatchdog(${folder});
    for (let ms = 250; woken === 0; ms *= 2) {
      await sleep(ms);
      duringCall('forge.melt', 1, () => {
        if (woken === 0) return;
        while (readHang(${folder}) === undefined);
        console.log(readHang(${folder}).rule);
      });
    }`);
  assert.equal(output, 'forge.melt');
});

test('a rule that only waits, as at a breakpoint, is named but gets no skip after five seconds', async (t) => {
  const folder = JSON.stringify(dirname(folderOf(t)));
  const output = await outputOf(`
    import { statSync } from 'node:fs';
    import { readHang, startWatchdog } from '${SOURCES}adapters/node/processes/watchdog.ts';
    import { duringCall } from '${SOURCES}base/running-rule.ts';
    const never = new Int32Array(new SharedArrayBuffer(4));
    startWatchdog(${folder});
    duringCall('forge.melt', 1, () => {
      // From the third second on, the watchdog writes one note a second.
      for (const notes = new Set(); notes.size < 3; Atomics.wait(never, 0, 0, 200))
        if (readHang(${folder})?.forMs >= 3_000) notes.add(statSync(${folder} + '/running-rule.tmp').mtimeMs);
      console.log(readHang(${folder}).forMs);
    });`);
  assert.equal(output, '3000');
});
