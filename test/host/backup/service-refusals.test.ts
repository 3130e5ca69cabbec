// A service with a forgotten `--trial` doesn't replace the real world when that reboots.
import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { StartError } from '../../../src/adapters/node/start-error.ts';
import { StillRunning } from '../../../src/host/backup/running-world.ts';
import { REFUSALS_MAX, restoreUnattended } from '../../../src/host/backup/service-refusals.ts';
import { findWorld } from '../../../src/host/core/world-folder.ts';

async function refusedFolder(t: TestContext, times: number, refusal: StartError): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), 'bm-refusals-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const refuse = () => Promise.reject(refusal);
  for (let start = 0; start < times; start++) await assert.rejects(restoreUnattended(folder, refuse), refusal);
  return folder;
}

test('a service that has often found the old world running no longer replaces it', async (t) => {
  const folder = await refusedFolder(t, REFUSALS_MAX, new StillRunning('It runs.'));
  await assert.rejects(restoreUnattended(folder, assert.fail), /no longer replaces it.*--trial/);
  assert.equal(findWorld(folder), undefined, 'the folder can still get a copy');
});

test('a service outlasts an old world that is just stopping, and any outage of its bucket', async (t) => {
  const folders = [
    await refusedFolder(t, REFUSALS_MAX - 1, new StillRunning('It runs.')),
    await refusedFolder(t, 2 * REFUSALS_MAX, new StartError('The bucket is away.')),
  ];
  for (const folder of folders)
    assert.deepEqual([await restoreUnattended(folder, async () => 'restored'), readdirSync(folder)], ['restored', []]);
});
