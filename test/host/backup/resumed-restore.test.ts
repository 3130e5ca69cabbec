// A restore keeps its downloads only if the same command can finish it.
import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { StartError } from '../../../src/adapters/node/start-error.ts';
import type { Terminal } from '../../../src/adapters/node/terminal.ts';
import { withResumedRestore } from '../../../src/host/backup/resumed-restore.ts';
import { StillRunning } from '../../../src/host/backup/running-world.ts';
import { BackupError, valueOf } from '../../../src/services/backup/backup-error.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

const BUNDLE = 'logs/a/1/000000001/000.bundle';

/** The restore fetches a bundle, has one request refused, and then fails for this cause. */
async function failedRestore(t: TestContext, cause: Error): Promise<{ resumes: boolean; hasDownloads: boolean }> {
  const root = mkdtempSync(join(tmpdir(), 'bm-resumed-'));
  t.after(() => rmSync(root, { recursive: true }));
  const [address, folder] = [mkdtempSync(join(root, 'bucket-')), join(root, 'world')];
  writeFileSync(join(address, 'blocked'), '');
  const ports = { clock: new VirtualClock(), terminal: { note() {} } as Partial<Terminal> as Terminal };
  const error: unknown = await withResumedRestore({ address, folder }, ports, async (bucket) => {
    valueOf(await bucket.put(BUNDLE, Uint8Array.of(1)));
    valueOf(await bucket.get(BUNDLE));
    assert.notEqual((await bucket.put('blocked/knock', Uint8Array.of(1))).kind, 'done');
    throw cause;
  }).catch((thrown: unknown) => thrown);
  assert.ok(error instanceof StartError, String(error));
  return { resumes: error.message.includes('resumes'), hasDownloads: readdirSync(folder).length > 0 };
}

test('a restore resumes after an outage of its bucket', async (t) => {
  const result = await failedRestore(t, new BackupError('away', 'The bucket is away.'));
  assert.deepEqual(result, { resumes: true, hasDownloads: true });
});

test('a refused restore removes its downloads, even if some request has failed before', async (t) => {
  const refusals = [new StillRunning('It runs.'), new StartError('Too late.'), new BackupError('damaged', 'Damaged.')];
  for (const refusal of refusals)
    assert.deepEqual(await failedRestore(t, refusal), { resumes: false, hasDownloads: false }, refusal.message);
});

test('a restore onto a full disk is refused in words, and gives its room back', async (t) => {
  for (const code of ['ENOSPC', 'EDQUOT']) {
    const result = await failedRestore(t, Object.assign(new Error('no room'), { code }));
    assert.deepEqual(result, { resumes: false, hasDownloads: false });
  }
});
