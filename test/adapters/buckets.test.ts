// Tests the buckets in a folder and in memory, and the addresses of buckets.
import assert from 'node:assert/strict';
import {
  existsSync,
  mkdtempSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import test, { type TestContext } from 'node:test';
import { bucketAddress, openBucket } from '../../src/adapters/buckets/open.ts';
import { StartError } from '../../src/adapters/node/start-error.ts';
import { MemoryBucket } from '../../src/sim/machine/bucket.ts';
import { bucketContract, done, why } from '../support/bucket-contract.ts';

const BYTES = new TextEncoder().encode('gold and items');

function inFolder(t: TestContext) {
  const parent = mkdtempSync(join(tmpdir(), 'bm-bucket-'));
  t.after(() => rmSync(parent, { recursive: true }));
  const folder = join(parent, 'my backup');
  return { folder, bucket: openBucket(folder) };
}

bucketContract('a bucket in memory', async () => new MemoryBucket());
bucketContract('a bucket in a folder', async (t) => inFolder(t).bucket);

test('an object that is cut off or changed never gives other bytes', async (t) => {
  const { folder, bucket } = inFolder(t);
  await done(bucket.put('a', BYTES));
  const whole = readFileSync(join(folder, 'a'));
  for (const [at, byte] of whole.entries()) {
    writeFileSync(join(folder, 'a'), whole.subarray(0, at));
    assert.match(await why(bucket.get('a')), /the object a is damaged/);
    writeFileSync(join(folder, 'a'), whole.with(at, byte ^ 1));
    const answer = await bucket.get('a');
    if (answer.kind === 'done') assert.deepEqual(answer.value, BYTES);
  }
});

test('a folder that goes away is not taken for an empty bucket, and works when it is back', async (t) => {
  const { folder, bucket } = inFolder(t);
  await done(bucket.put('a', BYTES));
  renameSync(folder, `${folder}.away`);
  for (const call of [bucket.put('b', BYTES), bucket.get('a'), bucket.list('')]) assert.match(await why(call), /away/);
  assert.ok(!(await why(bucket.get('a'))).includes(folder), 'a node shows this reason without a key');
  assert.ok(!existsSync(folder));
  renameSync(`${folder}.away`, folder);
  await done(bucket.put('b', BYTES));
});

test("no wrong clock removes another node's upload, and a crashed node's draft goes after an hour", async (t) => {
  const { folder, bucket } = inFolder(t);
  const [drafts, hourMs] = [join(folder, '.drafts'), 3_600_000];
  const time = { wallMs: Date.now(), passedMs: 0 };
  t.mock.method(Date, 'now', () => time.wallMs);
  t.mock.method(performance, 'now', () => time.passedMs);
  const begin = (name: string, atMs: number): void => {
    writeFileSync(join(drafts, name), BYTES);
    utimesSync(join(drafts, name), atMs / 1_000, atMs / 1_000);
  };
  const left = async (): Promise<readonly string[]> => (await done(bucket.put('a', BYTES)), readdirSync(drafts).sort());
  mkdirSync(drafts, { recursive: true });
  begin('behind', time.wallMs - 24 * hourMs);
  begin('ahead', time.wallMs + 2_400 * hourMs);
  assert.deepEqual(await left(), ['ahead', 'behind']);
  time.wallMs += 48 * hourMs;
  time.passedMs += hourMs - 1;
  assert.deepEqual(await left(), ['ahead', 'behind']);
  begin('new', time.wallMs - 24 * hourMs);
  time.passedMs += 1;
  assert.deepEqual(await left(), ['new']);
});

test("only the owner can read an object, and no key leaves the bucket's folder", async (t) => {
  const { folder, bucket } = inFolder(t);
  await done(bucket.put('a', BYTES));
  assert.equal(statSync(join(folder, 'a')).mode & 0o077, 0);
  for (const key of ['../a', 'a/../../b', 'a\\b', '']) assert.match(await why(bucket.put(key, BYTES)), /can't name/);
  assert.match(await why(bucket.list('../')), /can't name/);
});

test('one bucket has one address, however it is written', () => {
  assert.equal(bucketAddress('backups/'), resolve('backups'));
  assert.equal(bucketAddress('S3://my-bucket/'), 's3://my-bucket');
  const address = 's3://my-bucket/a/b?endpoint=http://localhost:9000&region=auto';
  assert.equal(bucketAddress('s3://my-bucket/a/b/?region=auto&endpoint=http%3A%2F%2Flocalhost:9000/'), address);
  assert.equal(bucketAddress(address), address);
});

test('a wrong address is refused, and its secret is not repeated', () => {
  const wrong = ['', 'gs://bucket', 's3:/bucket', 's3://', 's3://bucket/a b', 's3://bucket?endpoint=localhost:9000'];
  for (const text of [...wrong, 's3://id:hush@bucket', 's3://bucket?secret=hush']) {
    const isRefusal = (cause: unknown) => cause instanceof StartError && !cause.message.includes('hush');
    assert.throws(() => bucketAddress(text), isRefusal, text);
  }
});
