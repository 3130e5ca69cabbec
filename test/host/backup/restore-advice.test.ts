// A refused restore names its next step, and a service gets one that it can follow.
import assert from 'node:assert/strict';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { newBackupKey } from '../../../src/adapters/buckets/backup-key.ts';
import { openBucket } from '../../../src/adapters/buckets/open.ts';
import { StartError } from '../../../src/adapters/node/start-error.ts';
import { type BackupOptions, fillFolder } from '../../../src/cli/restore-options.ts';
import { OWNER } from '../../../src/host/backup/bucket-files.ts';
import { newestKey } from '../../../src/host/backup/fetch-files.ts';
import type { RunPorts } from '../../../src/host/run.ts';
import { INDEX_FOLDER } from '../../../src/services/backup/format.ts';
import { MemoryBucket } from '../../../src/sim/machine/bucket.ts';
import { ShippingNodes } from '../../services/backup/shipping-nodes.ts';
import { done } from '../../support/bucket-contract.ts';
import { MeddlingS3 } from '../../support/meddling-s3.ts';
import { S3_ENV } from '../../support/s3-server.ts';
import { studioFolder } from '../../support/studio-folder.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

Object.assign(process.env, S3_ENV);

/** The address has `--at` in it, which must not change the advice. */
async function bucketWith(t: TestContext, names: readonly string[], keys = ''): Promise<string> {
  const address = studioFolder(t) + '/game--atlas';
  const bucket = openBucket(address, { keys });
  for (const name of [OWNER, ...names]) await done(bucket.put(name, Uint8Array.of(1)));
  await bucket.close();
  return address;
}

async function refusalOf(t: TestContext, address: string, own: Partial<BackupOptions> = {}): Promise<string> {
  const ports = { clock: new VirtualClock(), terminal: { note() {} } } as unknown as RunPorts;
  const absent = { at: undefined, again: undefined, only: undefined, topologyFile: undefined };
  const off = { isSealed: false, isExisting: false, isDryRun: false, isTogether: false };
  // Only the restore of a one-time copy tries the start.
  const start = {} as BackupOptions['start'];
  const line = { ...absent, ...off, start, address, folder: join(studioFolder(t), 'world'), isService: true, ...own };
  const error: unknown = await fillFolder(line, ports).catch((cause: unknown) => cause);
  assert.ok(error instanceof StartError, String(error));
  return error.message;
}

test('a restore without --trial or --replace names both, and writes nothing', async (t) => {
  const [address, folder] = [await bucketWith(t, []), join(studioFolder(t), 'world')];
  for (const line of [{}, { at: { text: '14:05', atMs: 1 } }, { address: studioFolder(t) }]) {
    const refusal = await refusalOf(t, address, { ...line, folder, isService: false });
    assert.match(refusal, /^Nothing was restored.*add --trial.*add --replace/);
  }
  assert.equal(existsSync(folder), false);
  assert.match(await refusalOf(t, address, { isService: false, replaces: true }), /no moment/);
});

test('a service is told what to do about an empty backup, and about a damaged one', async (t) => {
  assert.match(await refusalOf(t, await bucketWith(t, [])), /no moment.*If this world is new/);
  const nodes = new ShippingNodes();
  await nodes.pass(4);
  const indexes = [...nodes.bucket.objects.keys()].filter((key) => key.startsWith(INDEX_FOLDER));
  assert.match(await refusalOf(t, await bucketWith(t, indexes)), /damaged.*restore once without --service\.$/);
});

test("a restore from another world's encrypted backup advises another address", async (t) => {
  const refusal = await refusalOf(t, await bucketWith(t, [], newBackupKey().key));
  assert.match(refusal, /another world's backup: name another folder or prefix\. Nothing was restored/);
  assert.doesNotMatch(refusal, /A service refuses --at/);
});

test('a restore from a dead endpoint names the command that tests it', async (t) => {
  const s3 = await MeddlingS3.start(t);
  s3.meddle = (_, reply) => (reply.socket?.resetAndDestroy(), true);
  assert.match(
    await refusalOf(t, s3.addressOf('game')),
    /is away \(\w+\): check its endpoint.*Nothing was restored.*`bluemarble backup --list 's3:.*'`\.$/,
  );
});

test("a backup without the world's key says how it gets one", async () => {
  await assert.rejects(newestKey(new MemoryBucket()), /no world\.key.*--trial.*Put files.keys. back.*`bluemarble up`/);
});

test('a one-time backup of the old format offers no trial', async (t) => {
  const address = studioFolder(t);
  const contents = { format: 1, world: 'old', takenAtMs: 1, heldMs: 0, nodes: [], away: [], files: [] };
  writeFileSync(join(address, 'backup.json'), JSON.stringify(contents));
  for (const isSealed of [false, true])
    assert.match(await refusalOf(t, address, { isService: false, isSealed }), /can't start a trial.*use --replace/);
});
