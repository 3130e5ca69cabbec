// A restore isn't repeated by mistake, and an erasure that is stuck doesn't keep its operator out.
import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { openBucket } from '../../../src/adapters/buckets/open.ts';
import { OWNER, putJson } from '../../../src/host/backup/bucket-files.ts';
import { replacedWorld } from '../../../src/host/backup/replaced-folder.ts';
import { saveWorld } from '../../../src/host/core/world-folder.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';
import { awaitOwedErasures, noteOwedErasures } from '../../../src/host/backup/owed-erasures.ts';
import { refuseRepeated, refuseYesterday } from '../../../src/host/backup/mistaken-times.ts';
import type { Clock } from '../../../src/runtime/ports.ts';
import { rewindByLoss, rewindToMoment } from '../../../src/services/topology/rewind.ts';
import { memoryLogger } from '../../support/tiny-world.ts';

const rewind = rewindToMoment({ id: 'abc', isSealed: false, at: '10m ago', toMs: 1_000, nowMs: 5_000 }, undefined);
const first = { id: 'first', endMs: 4_000, rewind: undefined };
const second = { id: 'second', endMs: 9_000, rewind };
const wanted = { at: '10m ago', toMs: 7_000, again: undefined };

test('a restore is refused if its words or its time were played on from, and others pass', () => {
  refuseRepeated([first], wanted);
  refuseRepeated([first, second], { ...wanted, at: '14:05' });
  assert.throws(() => refuseRepeated([first, second], wanted), /--again second/);
  assert.throws(() => refuseRepeated([first, second], { ...wanted, at: '14:05', toMs: 1_000 }), /--again second/);
  assert.throws(() => refuseRepeated([{ ...second, rewind: rewindByLoss(rewind, 6_000) }], wanted), /--again/);
});

test('--again works once', () => {
  const insisting = { ...wanted, again: 'second' };
  refuseRepeated([first, second], insisting);
  assert.throws(() => refuseRepeated([first, second, { ...second, id: 'third' }], insisting), /--again third/);
});

test('a time of yesterday needs its date', () => {
  const late = { ...wanted, at: '23:00', toMs: Date.parse('2026-05-01T23:00Z') };
  const nextDayMs = Date.parse('2026-05-02T21:10Z');
  assert.throws(() => refuseYesterday(late, nextDayMs), /write --at 2026-05-01T23:00:00Z/);
  refuseYesterday({ ...late, at: '2026-05-01 23:00' }, nextDayMs);
  refuseYesterday(late, late.toMs + 600_000);
});

test('a node waits until the erasures are done, or until the operator follows its advice', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'bm-owed-'));
  t.after(() => rmSync(folder, { recursive: true }));
  let nowMs = 0;
  const clock: Clock = {
    monotonicMs: () => nowMs,
    wallMs: () => nowMs,
    defer: queueMicrotask,
    wakeAt(atMs, wake) {
      nowMs = atMs;
      queueMicrotask(wake);
      return () => {};
    },
  };
  const wait = (doneAtMs: number, report: (sentence: string) => void): Promise<void> => {
    const node = { unerasedLogs: async () => (nowMs < doneAtMs ? ['eu'] : []), logsWithoutSanctions: async () => [] };
    noteOwedErasures(folder, 1);
    return awaitOwedErasures(folder, { node, clock, logger: memoryLogger(), report });
  };
  await wait(2_000, assert.fail);
  assert.deepEqual([nowMs, readdirSync(folder)], [2_000, []]);
  await wait(60_000, (sentence) => rmSync(/done in eu\..* delete (.+json)/.exec(sentence)?.[1] ?? ''));
  assert.ok(nowMs < 60_000);
});

test('a stopped folder counts as replaced only once a restore owns its bucket', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'bm-replaced-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const backup = { to: mkdtempSync(join(folder, 'bucket-')), keepMs: 60_000 };
  saveWorld({ folder, basePort: 7_400, topology: { ...seedTopology({ world: 'test' }), backup, backupId: 'a' } });
  const bucket = openBucket(backup.to);
  await putJson(bucket, OWNER, { id: 'a', world: 'test', probe: 'p' });
  assert.equal(await replacedWorld(folder), undefined);
  await putJson(bucket, OWNER, { id: 'a.1.b', world: 'test', probe: 'p' });
  assert.match((await replacedWorld(folder)) ?? '', /has taken over its backup/);
  await bucket.close();
});
