// A restore's reads outlast a bad network, name what no repeat can fix, and reuse an earlier try's downloads.
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, statSync, truncateSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { gzipSync } from 'node:zlib';
import { type BucketOptions, openBucket } from '../../../src/adapters/buckets/open.ts';
import { isWrittenOnce, OWNER } from '../../../src/host/backup/bucket-files.ts';
import { done, keysIn, why } from '../../support/bucket-contract.ts';
import { type Meddle, MeddlingS3, refuse } from '../../support/meddling-s3.ts';
import { untilNight } from '../../support/nightly.ts';
import { S3_ENV } from '../../support/s3-server.ts';

Object.assign(process.env, S3_ENV);
const [FIRST, SECOND, INDEX] = ['logs/a/1/0/000.bundle', 'logs/a/1/0/001.bundle', 'index/a/1'];

async function filled(t: TestContext) {
  const s3 = await MeddlingS3.start(t);
  const store = (key: string, text: string, prefix = 'game') => s3.objects.set(`${prefix}/${key}`, gzipSync(text));
  for (const key of [OWNER, FIRST, SECOND, INDEX]) store(key, 'old');
  const open = (options: BucketOptions = {}, prefix = 'game') => {
    const bucket = openBucket(s3.addressOf(prefix), { repeats: {}, ...options });
    t.after(() => bucket.close());
    const read = async (key: string) => new TextDecoder().decode(await done(bucket.get(key)));
    return { bucket, read };
  };
  return { s3, store, open };
}

const half = (body: Buffer) => body.subarray(0, body.length / 2);
const stall: Meddle = (_, reply, body) => (
  reply.writeHead(200, { 'content-length': body.length }).write(half(body)),
  true
);
/** Amazon's client tries three times by itself, so some faults must come more often. */
const FAULTS: Readonly<Record<string, readonly [times: number, fault: Meddle, isSlow?: true]>> = {
  'errors with the status 500': [4, (_, reply) => refuse(reply, 500, 'InternalError')],
  'requests to slow down': [3, (_, reply) => refuse(reply, 503, 'SlowDown')],
  'connections that are reset': [4, (_, reply) => (reply.socket?.resetAndDestroy(), true)],
  'a body that is cut off': [
    3,
    (_, reply, body) => (
      reply.writeHead(200, { 'content-length': body.length }).write(half(body), () => reply.destroy()),
      true
    ),
  ],
  'a body that ends early without an error': [2, (_, reply, body) => (reply.end(half(body)), true)],
  'an empty reply': [2, (_, reply) => (reply.end(), true)],
  'a body that stalls': [1, stall, true],
};

test('a read and a list outlast', { concurrency: true }, async (t) => {
  const tests = Object.entries(FAULTS).map(([name, [times, fault, isSlow]]) =>
    t.test(name, { skip: isSlow === true && untilNight }, async (t) => {
      const { s3, open } = await filled(t);
      const { bucket, read } = open();
      await read(INDEX);
      s3.requests.length = 0;
      s3.meddle = (request, ...rest) =>
        s3.requests.filter(({ kind }) => kind === request.kind).length <= times && fault(request, ...rest);
      assert.deepEqual(await Promise.all([read(FIRST), keysIn(bucket, 'logs/')]), ['old', [FIRST, SECOND]]);
    }),
  );
  await Promise.all(tests);
});

test('a list that ends early between two objects hides none', async (t) => {
  const { s3, open } = await filled(t);
  // The first request reads the owner.
  s3.meddle = (_, reply, body) =>
    s3.requests.length === 2 && (reply.end(body.subarray(0, body.lastIndexOf('<Contents>'))), true);
  assert.deepEqual(await keysIn(open().bucket, 'logs/'), [FIRST, SECOND]);
});

test('a wrong key is named after one request, and a damaged object after three', async (t) => {
  const { s3, open } = await filled(t);
  const { bucket, read } = open();
  await read(INDEX);
  s3.requests.length = 0;
  s3.objects.set(`game/${FIRST}`, Buffer.from('no gzip'));
  assert.match(await why(bucket.get(FIRST)), /000\.bundle is damaged/);
  assert.equal(s3.requests.length, 3);
  s3.meddle = (_, reply) => refuse(reply, 403, 'SignatureDoesNotMatch');
  assert.match(await why(bucket.list('')), /refuses the key/);
  assert.equal(s3.requests.length, 4);
});

test('a store that keeps failing is given up, with its reason', async (t) => {
  const { s3, open } = await filled(t);
  s3.meddle = (_, reply) => refuse(reply, 500, 'InternalError');
  assert.match(await why(open({ repeats: { failingMsMax: 1 } }).bucket.get(FIRST)), /failing \(500 InternalError\)/);
});

test('the next try reuses only whole downloads that this bucket still has', async (t) => {
  const { s3, store, open } = await filled(t);
  const folder = mkdtempSync(join(tmpdir(), 'bm-downloads-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'objects');
  const restore = async (prefix = 'game') => {
    const { read } = open({ downloads: { file, isWrittenOnce } }, prefix);
    s3.requests.length = 0;
    const texts = [await read(FIRST), await read(SECOND), await read(INDEX)];
    return { texts, gets: s3.requests.filter(({ kind, key }) => kind === 'GET' && !key.endsWith(OWNER)).length };
  };
  await restore();
  store(INDEX, 'new');
  assert.deepEqual(await restore(), { texts: ['old', 'old', 'new'], gets: 1 });
  // A kill cuts the last download off, and a power cut leaves zeros in it.
  for (const zeros of [0, 9]) {
    truncateSync(file, statSync(file).size - 9);
    truncateSync(file, statSync(file).size + zeros);
    assert.deepEqual(await restore(), { texts: ['old', 'old', 'new'], gets: 2 });
    assert.equal((await restore()).gets, 1);
  }
  for (const key of [OWNER, FIRST, SECOND, INDEX]) store(key, 'two', 'other');
  assert.deepEqual(await restore('other'), { texts: ['two', 'two', 'two'], gets: 3 });
  store(FIRST, 'rewritten');
  s3.objects.delete(`game/${SECOND}`);
  assert.deepEqual(await restore(), { texts: ['rewritten', '', 'new'], gets: 3 });
});
