import assert from 'node:assert/strict';
import test from 'node:test';
import { openBucketInThread } from '../../../src/adapters/buckets/in-thread.ts';
import { timeOfMoment } from '../../../src/base/moment.ts';
import { valueOf } from '../../../src/services/backup/backup-error.ts';
import { findCut, listBackup } from '../../../src/services/backup/reader.ts';
import { sweep } from '../../../src/services/backup/retention.ts';
import { ECONOMY, ShippingNodes } from '../../services/backup/shipping-nodes.ts';
import { untilNight } from '../../support/nightly.ts';
import { S3_ENV, startS3, withS3 } from '../../support/s3-server.ts';

test('a backup in S3 is listed, swept and read through a thread', { skip: untilNight || withS3.skip }, async (t) => {
  Object.assign(process.env, S3_ENV);
  const server = await startS3();
  const bucket = openBucketInThread(server.addressOf('shipped'));
  t.after(() => Promise.all([bucket.close(), server.stop()]));
  const nodes = new ShippingNodes({ baseEveryMs: 30_000 });
  await nodes.pass(20);
  nodes.start(1);
  await nodes.pass(20);
  for (const [key, bytes] of nodes.bucket.objects) valueOf(await bucket.put(key, bytes));
  assert.deepEqual(await listBackup(bucket), await listBackup(nodes.bucket));

  const { timeline } = await findCut(bucket);
  const objectsBefore = nodes.bucket.objects.size;
  const options = { timeline, keepMs: 20_000, nowMs: nodes.clock.wallMs(), led: { from: 0, ranMs: 0 }, retired: [] };
  for (const each of [bucket, nodes.bucket]) await sweep(each, options);
  const kept = valueOf(await bucket.list('')).map(({ key }) => key);
  assert.ok(kept.length < objectsBefore, `the sweep kept all ${objectsBefore} objects`);
  assert.deepEqual(kept, [...nodes.bucket.objects.keys()].toSorted());
  const cut = await findCut(bucket, { atMs: timeOfMoment(nodes.moment - 20) });
  nodes.economy.check(await cut.read(ECONOMY), cut.moment);

  const interrupted = bucket.get('anything');
  await bucket.close();
  assert.deepEqual([(await interrupted).kind, (await bucket.get('anything')).kind], ['uncertain', 'unavailable']);
});
