// Tests that an encrypted bucket hides its content, notices every change, and never mixes keys.
import assert from 'node:assert/strict';
import { cpSync, globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { gzipSync } from 'node:zlib';
import { backupKeys, newBackupKey } from '../../src/adapters/buckets/backup-key.ts';
import { openBucket } from '../../src/adapters/buckets/open.ts';
import { checkEncryption } from '../../src/host/backup/bucket-probe.ts';
import type { Bucket, EngineAnswer } from '../../src/runtime/ports.ts';
import { bucketContract, done, keysIn, why } from '../support/bucket-contract.ts';

const [OURS, OTHER] = [newBackupKey(), newBackupKey()];
const BYTES = new TextEncoder().encode('gold and items');
const HASH = 'c0ffee00'.repeat(8);
const [OWNER, WORLD_KEY, BUNDLE, CODE] = [
  'files/owner',
  'files/keys/1-a',
  'logs/a/1',
  `files/code/${HASH}-${HASH.slice(-16)}`,
];

function emptyFolder(t: TestContext): string {
  const folder = mkdtempSync(join(tmpdir(), 'bm-bucket-'));
  t.after(() => rmSync(folder, { recursive: true }));
  return folder;
}

async function backup(t: TestContext, keys: string) {
  const folder = emptyFolder(t);
  const bucket = openBucket(folder, { keys });
  for (const name of [OWNER, WORLD_KEY, BUNDLE, CODE]) await done(bucket.put(name, BYTES));
  return { folder, bucket };
}

function filesIn(folder: string): ReadonlyMap<string, Buffer> {
  const names = globSync('**', { cwd: folder }).filter((name) => statSync(join(folder, name)).isFile());
  return new Map(names.map((name) => [name, readFileSync(join(folder, name))]));
}

async function assertDamaged(call: Promise<EngineAnswer<unknown>>, name: string): Promise<void> {
  const answer = await call;
  assert.ok(answer.kind !== 'done' && answer.isDamaged, JSON.stringify(answer));
  assert.ok(answer.why.startsWith(`the object ${name} is damaged`), answer.why);
}

/** Moves all keys of a bucket into a folder. */
function below(folder: string, bucket: Bucket): Bucket {
  return {
    put: (key, bytes) => bucket.put(folder + key, bytes),
    get: (key) => bucket.get(folder + key),
    remove: (keys) => bucket.remove(keys.map((key) => folder + key)),
    close: () => bucket.close(),
    async list(prefix, { after = '', countMax = Infinity } = {}) {
      const objects = await done(bucket.list(folder + prefix, { after: folder + after, countMax }));
      return { kind: 'done', value: objects.map(({ key, bytes }) => ({ key: key.slice(folder.length), bytes })) };
    },
  };
}

bucketContract('an encrypted bucket', async (t) => openBucket(emptyFolder(t), { keys: OURS.key }));
bucketContract('a bucket with encrypted names', async (t) =>
  below('files/timelines/', openBucket(emptyFolder(t), { keys: OURS.key })),
);

test('an encrypted bucket has no content, no hash and no key, and equal objects differ', async (t) => {
  const files = filesIn((await backup(t, OURS.key)).folder);
  const all = Buffer.concat([...files].flatMap(([name, bytes]) => [Buffer.from(name), bytes]));
  const secret = OURS.key.slice(-64);
  for (const part of ['gold', 'c0ffee', gzipSync(BYTES).subarray(10), secret, Buffer.from(secret, 'hex')])
    assert.ok(!all.includes(part));
  assert.equal(new Set(files.values().map((bytes) => bytes.toString('hex', 48, 64))).size, 4);
});

test('each changed bit and each cut is damage, and never looks like a wrong key', async (t) => {
  const { folder } = await backup(t, OURS.key);
  for (const name of [OWNER, BUNDLE]) {
    const whole = readFileSync(join(folder, name));
    for (const [at, byte] of whole.entries()) {
      for (const damaged of [whole.subarray(0, at), whole.with(at, byte ^ (1 << (at % 8)))]) {
        writeFileSync(join(folder, name), damaged);
        const bucket = openBucket(folder, { keys: OURS.key });
        await assertDamaged(bucket.get(name), name);
        assert.deepEqual(await done(bucket.get(CODE)), BYTES);
      }
    }
    writeFileSync(join(folder, name), whole);
  }
});

test('a plain object, a renamed one and one with another key are damaged', async (t) => {
  const [{ folder }, plain, other] = [await backup(t, OURS.key), await backup(t, ''), await backup(t, OTHER.key)];
  const bucket = openBucket(folder, { keys: `${OURS.key},${OTHER.key}` });
  for (const source of [join(plain.folder, BUNDLE), join(other.folder, BUNDLE), join(folder, WORLD_KEY)]) {
    cpSync(source, join(folder, BUNDLE));
    await assertDamaged(bucket.get(BUNDLE), BUNDLE);
  }
  for (const { folder: source } of [plain, other])
    cpSync(join(source, 'files/code'), join(folder, 'files/code'), { recursive: true });
  assert.deepEqual(await keysIn(bucket, 'files/code/'), [CODE]);
  cpSync(join(plain.folder, OWNER), join(folder, OWNER));
  await assertDamaged(bucket.get(OWNER), OWNER);
  await assertDamaged(openBucket(folder, { keys: OURS.key }).get(WORLD_KEY), WORLD_KEY);
});

test('without its key, every call names the key and changes nothing, even if the owner is damaged or gone', async (t) => {
  const { folder } = await backup(t, OURS.key);
  const faults = { '': /isn't set/, [OTHER.key]: /has another key/, [OURS.key.slice(0, -1)]: /is mistyped/ };
  const owner = join(folder, OWNER);
  for (const spoil of [() => {}, () => writeFileSync(owner, 'noise'), () => rmSync(owner)]) {
    spoil();
    const before = filesIn(folder);
    for (const [keys, fault] of Object.entries(faults)) {
      const bucket = openBucket(folder, { keys });
      await done(bucket.clearUnused());
      const calls = [bucket.put('a', BYTES), bucket.get(CODE), bucket.list('none/'), bucket.remove([BUNDLE])];
      for (const answer of await Promise.all(calls)) {
        assert.ok(answer.kind !== 'done' && answer.isDamaged === undefined);
        assert.match(answer.why, fault);
        assert.doesNotMatch(answer.why, /[\da-f]{17}/);
      }
    }
    assert.deepEqual(filesIn(folder), before);
  }
});

test('a plain backup stays plain with any key, also if its folder is mounted late', async (t) => {
  const { folder } = await backup(t, '');
  for (const keys of [OURS.key, 'password']) {
    const share = emptyFolder(t);
    const bucket = openBucket(share, { keys });
    await bucket.get(OWNER);
    cpSync(folder, share, { recursive: true });
    assert.deepEqual([await done(bucket.get(CODE)), await done(bucket.keyId())], [BYTES, null]);
    await done(bucket.put('a', BYTES));
    assert.deepEqual(await done(openBucket(share, { keys: '' }).get('a')), BYTES);
  }
});

test('the first of several keys encrypts a new backup, and a later one still opens its own', async (t) => {
  const keys = `${OTHER.key}, ${OURS.key}\n`;
  assert.equal(await done(openBucket((await backup(t, OURS.key)).folder, { keys }).keyId()), OURS.id);
  assert.equal(await done((await backup(t, keys)).bucket.keyId()), OTHER.id);
});

test('a password, a key with any wrong character and an invented key are refused', async (t) => {
  const mistyped = [...OURS.key].map((sign, at, all) => all.with(at, sign === '0' ? '1' : '0').join(''));
  for (const text of ['password', ' ', `${OURS.key},`, `bmb1_${'0'.repeat(16)}_${'0'.repeat(64)}`, ...mistyped])
    assert.throws(() => backupKeys(text), /is mistyped or isn't a key/);
  assert.match(await why(openBucket(emptyFolder(t), { keys: 'password' }).put(OWNER, BYTES)), /isn't a key/);
});

test("a restore reuses an earlier try's downloads of an encrypted backup", async (t) => {
  const { folder } = await backup(t, OURS.key);
  const downloads = { file: join(emptyFolder(t), 'objects'), isWrittenOnce: () => true };
  const resumed: boolean[] = [];
  for (let tries = 0; tries < 2; tries++) {
    const bucket = openBucket(folder, { keys: OURS.key, downloads, fetched: (_, is) => resumed.push(is) });
    for (const name of [BUNDLE, CODE]) assert.deepEqual(await done(bucket.get(name)), BYTES);
    await bucket.close();
  }
  assert.deepEqual(resumed, [false, false, true, true]);
});

test('a new backup needs one key everywhere, and a failed start decides nothing', async (t) => {
  const folder = emptyFolder(t);
  const check = (keys: string) => checkEncryption(openBucket(folder, { keys }), () => OURS.id);
  await assert.rejects(check(OTHER.key), /would get the key/);
  await done(openBucket(folder, { keys: '' }).put(OWNER, BYTES));
  await assert.rejects(check(OURS.key), /wouldn't be encrypted/);
  await done(openBucket(folder, { keys: OTHER.key }).clearUnused());
  await check(OURS.key);
  await checkEncryption((await backup(t, '')).bucket, () => OURS.id);
});

test('objects that an earlier version has encrypted still open', async (t) => {
  const folder = emptyFolder(t);
  const { key, files } = JSON.parse(readFileSync(join(import.meta.dirname, 'encrypted-backup.json'), 'utf8'));
  for (const [name, hex] of Object.entries<string>(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), hex, 'hex');
  }
  const bucket = openBucket(folder, { keys: key });
  assert.deepEqual(await keysIn(bucket, ''), ['files/code/abc', OWNER]);
  assert.deepEqual(await done(bucket.get('files/code/abc')), BYTES);
});
