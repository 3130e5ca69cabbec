// Tests the bucket in S3 against a real server.
import assert from 'node:assert/strict';
import test, { after, type TestContext } from 'node:test';
import { openBucket } from '../../../src/adapters/buckets/open.ts';
import { bucketContract, done, keysIn, why } from '../../support/bucket-contract.ts';
import { S3_ENV, startS3, withS3 } from '../../support/s3-server.ts';

Object.assign(process.env, S3_ENV);
let started: ReturnType<typeof startS3> | undefined;
let opened = 0;
const server = () => (started ??= startS3());
after(async () => (await started)?.stop());

async function open(t: TestContext, options = {}) {
  const bucket = openBucket((await server()).addressOf(`games/${(opened += 1)}`), options);
  t.after(() => bucket.close());
  return bucket;
}

bucketContract('a bucket in S3', open, withS3);

test('a list goes on beyond the first page of 1,000 keys', withS3, async (t) => {
  const bucket = await open(t);
  const keys = Array.from({ length: 1_003 }, (_, at) => `a/${1_000 + at}`);
  for (const key of keys) await done(bucket.put(key, Uint8Array.of(1)));
  assert.deepEqual(await keysIn(bucket, 'a/', { after: 'a/1000' }), keys.slice(1));
});

test('a wrong key is named as the cause, and is not printed', withS3, async (t) => {
  process.env['AWS_SECRET_ACCESS_KEY'] = 'hush';
  t.after(() => Object.assign(process.env, S3_ENV));
  const bucket = await open(t);
  for (const call of [bucket.put('a', Uint8Array.of(1)), bucket.get('a'), bucket.list(''), bucket.remove(['a'])]) {
    assert.match(await why(call), /^the bucket refuses the key(?!.*hush)/);
  }
});

test('a read or a removal shows that a bucket keeps old versions', withS3, async (t) => {
  const shown = async (): Promise<readonly boolean[]> => {
    const [writer, address] = [await open(t), (await server()).addressOf(`games/${opened}`)];
    const reader = openBucket(address);
    t.after(() => reader.close());
    await done(writer.put('a', Uint8Array.of(1)));
    await done(reader.get('a'));
    await done(writer.remove(['a']));
    return [await done(reader.hasShownVersions()), await done(writer.hasShownVersions())];
  };
  assert.deepEqual(await shown(), [false, false]);
  await (await server()).enableVersioning();
  assert.deepEqual(await shown(), [true, true]);
});

test('a call to a server that hangs or has crashed ends, and says so', withS3, async (t) => {
  await (await server()).pause();
  assert.match(await why((await open(t, { callMsMax: 200 })).get('a')), /didn't answer within 0.2 s/);
  await (await server()).crash();
  assert.match(await why((await open(t)).get('a')), /the bucket is away \(ECONN/);
});
