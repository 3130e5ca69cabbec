// A bucket gets a world's files from its nodes, and gives them back for a restore.
import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { AuditHistoryFiles } from '../../../src/adapters/node/audit/audit-history.ts';
import { auditFileOf, readAuditLog, trimMarkAt } from '../../../src/adapters/node/audit/audit-log-file.ts';
import { uploadAuditLog } from '../../../src/host/backup/audit-uploads.ts';
import { auditFolder, CODE_FILES, factsFolder, KEYS, listPieces } from '../../../src/host/backup/bucket-files.ts';
import { claimBucket, probeBucket } from '../../../src/host/backup/bucket-probe.ts';
import {
  fetchAuditLog,
  fetchCode,
  fetchKey,
  fetchPlayerDays,
  listFacts,
} from '../../../src/host/backup/fetch-files.ts';
import { NodeFacts } from '../../../src/host/backup/node-facts.ts';
import { WorldUploads } from '../../../src/host/backup/world-uploads.ts';
import { fetchVersionsWithCode } from '../../../src/host/backup/world-versions.ts';
import { keepPlayerDays, keptPlayerDays } from '../../../src/host/core/kept-player-days.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';
import { MemoryBucket } from '../../../src/sim/machine/bucket.ts';
import { type AuditLine, COVERED, encodeLine, markOf, RESUMED } from '../../../src/wire/staff/audit-log.ts';

function newFolder(t: TestContext): string {
  const folder = mkdtempSync(join(tmpdir(), 'bm-files-'));
  t.after(() => rmSync(folder, { recursive: true }));
  return folder;
}

function said(order: number, text = 'hello'): AuditLine {
  return { ...markOf(COVERED, order, order), call: 'chat.say', facts: [{ of: 'chat', key: order, row: { text } }] };
}

function auditBucket(t: TestContext) {
  const bucket = new MemoryBucket();
  return {
    bucket,
    /** Uploads from a node that has these lines. */
    upload(lines: readonly AuditLine[], upTo: number, forgotten: readonly number[] = []) {
      const node = newFolder(t);
      for (const line of lines) writeFileSync(auditFileOf(node, 'eu', line.order), encodeLine(line));
      const source = { files: new AuditHistoryFiles(node), log: 'eu', isHeld: () => true, rest: async () => {} };
      return uploadAuditLog({ bucket, folder: auditFolder('a', 'eu'), upTo, forgotten, ...source });
    },
    async fetch(upTo: number) {
      const node = newFolder(t);
      await fetchAuditLog(bucket, { timeline: 'a', log: 'eu', upTo, folders: [node] });
      const orders = [...readAuditLog(node)].flatMap(({ line }) => (line.call === 'chat.say' ? line.order : []));
      return { orders, ...(await new AuditHistoryFiles(node).extent('eu')) };
    },
    has: (text: string) => [...bucket.objects.values()].filter((bytes) => Buffer.from(bytes).includes(text)).length,
  };
}

test('another node continues an audit log, and a restore gets no line after its last entry', async (t) => {
  const { upload, fetch, has } = auditBucket(t);
  const lines = [said(2, 'first'), said(5), said(9), said(14)];
  await upload(lines, 7);
  await upload([...lines, markOf(COVERED, 3, 3)], 20);
  await upload(lines, 20);
  assert.equal(has('first'), 1);
  assert.deepEqual(await fetch(10), { orders: [2, 5, 9], end: 10, gaps: [] });
  assert.deepEqual(await fetch(99), { orders: [2, 5, 9, 14], end: 20, gaps: [] });
});

test("a node's gap stays marked until a node with those lines uploads them", async (t) => {
  const { upload, fetch } = auditBucket(t);
  assert.equal(await upload([said(2), markOf(RESUMED, 6, 6), said(9)], 9), false);
  assert.deepEqual(await fetch(9), { orders: [2, 9], end: 9, gaps: [{ after: 2, upTo: 6, isTrimmed: false }] });
  assert.equal(await upload([said(2), said(5), said(9)], 9), true);
  assert.deepEqual(await fetch(9), { orders: [2, 5, 9], end: 9, gaps: [] });
});

test('the bucket forgets erased and trimmed lines, and a slower node brings neither back', async (t) => {
  const { upload, fetch, has } = auditBucket(t);
  const lines = [said(2, 'ancient'), said(5, 'private'), said(9)];
  await upload(lines, 9);
  await upload(lines.with(1, said(5, '')), 10, [7]);
  assert.deepEqual([has('private'), has('ancient')], [0, 2]);
  await upload([trimMarkAt(4, 4), said(5, ''), said(9)], 11, [7]);
  await upload(lines, 12);
  assert.deepEqual([has('private'), has('ancient')], [0, 0]);
  assert.deepEqual(await fetch(12), { orders: [5, 9], end: 12, gaps: [{ after: 0, upTo: 4, isTrimmed: true }] });
});

test('a quiet log keeps two audit objects, however many bases it gets', async (t) => {
  const { bucket, upload, fetch } = auditBucket(t);
  const lines = [said(2), said(45), said(71)];
  for (let upTo = 10; upTo <= 100; upTo += 10) await upload(lines, upTo);
  assert.equal(bucket.objects.size, 2);
  assert.deepEqual(await fetch(50), { orders: [2, 45], end: 50, gaps: [] });
  assert.deepEqual(await fetch(100), { orders: [2, 45, 71], end: 100, gaps: [] });
});

test('a full audit object stays as it is, and a slower node extends no object with erased text', async (t) => {
  const { bucket, upload, fetch, has } = auditBucket(t);
  const long = Array.from({ length: 60 }, (_, at) => said(at + 1, 'x'.repeat(50_000)));
  await upload([...long, said(61, 'private')], 61);
  const [full = ''] = bucket.objects.keys();
  await upload([...long, said(61, '')], 62, [7]);
  await upload([...long, said(61, 'private')], 63);
  assert.deepEqual([bucket.objects.has(full), has('private')], [true, 0]);
  assert.deepEqual((await fetch(63)).gaps, []);
});

test('a restore fetches the pieces of an audit log together, and skips the empty ones', async (t) => {
  const { bucket, upload, fetch } = auditBucket(t);
  // A node that lags behind an erasure extends no piece, so each base gets its own.
  for (let upTo = 1; upTo <= 9; upTo++) await upload([said(2), said(5), said(9)], upTo, upTo === 1 ? [7] : []);
  const get = bucket.get.bind(bucket);
  const askedAtAnswer: number[] = [];
  let asked = 0;
  bucket.get = (key) => (asked++, get(key).finally(() => askedAtAnswer.push(asked)));
  assert.deepEqual(await fetch(9), { orders: [2, 5, 9], end: 9, gaps: [] });
  assert.deepEqual([(await listPieces(bucket, auditFolder('a', 'eu'))).length, askedAtAnswer], [9, [3, 3, 3]]);
});

function uploadsOf(bucket: MemoryBucket, worldFolder: string, keyByte: number): WorldUploads {
  const node = { worldFolder, data: worldFolder, isSupervised: false, file: undefined };
  const [facts, key] = [new NodeFacts({ ...node, clock: { wallMs: () => keyByte } }), new Uint8Array(64).fill(keyByte)];
  const topology = seedTopology({ world: 'my-world' });
  return new WorldUploads({ bucket, timeline: 'a', key, facts, topology: () => topology, seesMajority: () => true });
}

test('a restore gets the newest key, even if a node with the replaced one starts later', async (t) => {
  const [bucket, folder] = [new MemoryBucket(), newFolder(t)];
  for (const keyByte of [1, 2, 1]) await uploadsOf(bucket, folder, keyByte).upload();
  await fetchKey(bucket, folder);
  assert.equal(readFileSync(join(folder, 'world.key'))[0], 2);
  assert.equal((await listFacts(bucket, 'a')).length, 1);
});

test("a restore gets the charts' counts of players, except a damaged day", async (t) => {
  const [bucket, folder, restored] = [new MemoryBucket(), newFolder(t), newFolder(t)];
  const uploads = uploadsOf(bucket, folder, 1);
  const counts = { players: 9, newPlayers: 2, highest: 9, back1: 1, back7: null, back30: null };
  for (const day of [1, 2, 3]) {
    keepPlayerDays(join(folder, 'code'), [{ day, ...counts }]);
    utimesSync(join(folder, 'code'), day, day);
    await uploads.upload();
  }
  bucket.objects.set('files/timelines/a/player-days/2', new Uint8Array(1));
  await fetchPlayerDays(bucket, 'a', restored);
  assert.deepEqual(
    keptPlayerDays(join(restored, 'code')),
    [1, 3].map((day) => ({ day, ...counts })),
  );
});

test('new code goes up after an outage, shares its unchanged files, and is refused once damaged', async (t) => {
  const [bucket, folder, restored] = [new MemoryBucket(), newFolder(t), newFolder(t)];
  const uploads = uploadsOf(bucket, folder, 1);
  for (const [at, digest] of ['one', 'two'].entries()) {
    mkdirSync(join(folder, 'code', digest), { recursive: true });
    writeFileSync(join(folder, 'code', digest, '0.ts.kept'), digest);
    writeFileSync(join(folder, 'code', digest, '1.ts.kept'), 'shared');
    utimesSync(join(folder, 'code'), at, at);
    bucket.trouble = 'the bucket is full';
    await assert.rejects(uploads.upload(), /is full/);
    bucket.trouble = undefined;
    await uploads.upload();
  }
  await fetchCode(bucket, 'a', restored);
  assert.deepEqual(readdirSync(join(restored, 'code')), ['one', 'two']);
  assert.equal(readFileSync(join(restored, 'code/two/0.ts.kept'), 'utf8'), 'two');
  const files = [...bucket.objects.keys()].filter((key) => key.startsWith(CODE_FILES));
  assert.equal(files.length, 3);
  bucket.objects.set(files[0] ?? '', new Uint8Array(1));
  await assert.rejects(fetchCode(bucket, 'a', newFolder(t)), /is damaged/);
});

test('a restore gets the code that a living world uploads while it lists the versions', async (t) => {
  const [bucket, folder, restored] = [new MemoryBucket(), newFolder(t), newFolder(t)];
  const uploads = uploadsOf(bucket, folder, 1);
  await uploads.upload();
  const list = bucket.list.bind(bucket);
  bucket.list = async (...words) => {
    if (words[0] !== factsFolder('a')) return list(...words);
    bucket.list = list;
    mkdirSync(join(folder, 'code/late'), { recursive: true });
    writeFileSync(join(folder, 'code/late/0.ts.kept'), 'late');
    await uploads.upload();
    return list(...words);
  };
  await fetchVersionsWithCode(bucket, 'a', restored);
  assert.deepEqual(readdirSync(join(restored, 'code')), ['late']);
});

test("a probe refuses a namesake's bucket, an emptied one, and a folder that isn't shared", async () => {
  const [bucket, claim] = [new MemoryBucket(), { id: 'ours', world: 'my-world', probe: 'p' }];
  await assert.rejects(claimBucket(bucket, claim, true), /has lost this world's backup/);
  await claimBucket(bucket, { ...claim, id: 'interrupted' }, false);
  await claimBucket(bucket, claim, false);
  await probeBucket(bucket, claim);
  await assert.rejects(probeBucket(new MemoryBucket(), claim), /must share the folder/);
  await bucket.put(`${KEYS}1-mark`, new Uint8Array(64));
  await assert.rejects(claimBucket(bucket, { ...claim, id: 'theirs' }, false), /another world/);
  await claimBucket(bucket, claim, true);
});
