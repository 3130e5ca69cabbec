// The watchdog reports a long run that the meter's sample has missed. It takes over this process's marks.
import assert from 'node:assert/strict';
import { mkdirSync } from 'node:fs';
import test from 'node:test';
import { readHang, startWatchdog } from '../../../src/adapters/node/processes/watchdog.ts';
import { duringCall, enterCall } from '../../../src/base/running-rule.ts';
import { hearSlowRuns, type SlowRun } from '../../../src/base/slow-runs.ts';
import { folderOf } from '../../support/real-world.ts';
import { PATIENCE_MS } from '../../support/wait-until.ts';

test('a run of over a second is reported with its own rule and player, also if another rule follows it', (t) => {
  const [folder, heard] = [folderOf(t), [] as SlowRun[]];
  mkdirSync(folder, { recursive: true });
  startWatchdog(folder);
  hearSlowRuns({ ranSlowly: (run) => heard.push(run) });
  duringCall('shop.list', 6, () => {});
  const [endMs, never] = [performance.now() + PATIENCE_MS, new Int32Array(new SharedArrayBuffer(4))];
  duringCall('shop.sort', 7, () => {
    while ((readHang(folder)?.forMs ?? 0) < 1_000 && performance.now() < endMs) Atomics.wait(never, 0, 0, 20);
    enterCall('shop.buy', 8, 0);
  });
  assert.deepEqual(
    heard.map(({ rule, player, tookMs }) => [rule, player, tookMs >= 1_000]),
    [['shop.sort', 7, true]],
  );
});
