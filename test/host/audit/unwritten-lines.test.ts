// A node must not claim to have written audit lines that its disk has refused.
import assert from 'node:assert/strict';
import fs, { existsSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { AuditHistoryFiles } from '../../../src/adapters/node/audit/audit-history.ts';
import { auditFileOf, sizeOf } from '../../../src/adapters/node/audit/audit-log-file.ts';
import { CorruptionError } from '../../../src/base/errors.ts';
import { COVERED, markOf } from '../../../src/wire/staff/audit-log.ts';

const LOG = 'economy';
const FULL = '/dev/full';
/** It takes every write, and refuses every sync. */
const UNSYNCED = '/dev/null';
const skip = !existsSync(FULL) && `this machine has no ${FULL}`;
/** This line starts a sync. */
const CHECKPOINT = markOf(COVERED, 1, 0);
const CALL = { ...CHECKPOINT, call: 'give' };

function openOn(t: TestContext, device: string | undefined) {
  const folder = mkdtempSync(join(tmpdir(), 'bm-lines-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const history = new AuditHistoryFiles(folder);
  const failure = Promise.withResolvers<unknown>();
  const write = history.open(LOG, failure.resolve);
  t.after(() => write.close?.());
  if (device !== undefined) symlinkSync(device, auditFileOf(folder, LOG, 1));
  return { folder, history, write, failed: failure.promise };
}

test('a stopping node learns whether the disk took and synced its last lines', { skip }, async (t) => {
  for (const device of [undefined, FULL, UNSYNCED]) {
    for (const last of [CHECKPOINT, CALL]) {
      const { history, write } = openOn(t, device);
      write(last);
      assert.equal(await history.closeAll(), device === undefined, `${last.call} on ${device}`);
    }
  }
});

test('an audit log that is still open says so if a sync has failed', { skip }, async (t) => {
  const { history, write, failed } = openOn(t, UNSYNCED);
  write(CHECKPOINT);
  await failed;
  assert.equal(await history.written(LOG), false);
});

test('a log that opens again shows a gap if a write has failed', { skip }, async (t) => {
  for (const device of [undefined, FULL]) {
    const { history, write } = openOn(t, device);
    for (const order of [1, 2]) write({ ...CALL, order });
    write.close?.();
    write({ ...CALL, order: 3 });
    await history.closeAll();
    const gaps = device === FULL ? [{ after: 0, upTo: 2, isTrimmed: false }] : [];
    assert.deepEqual(await history.extent(LOG), { end: 3, gaps });
  }
});

test("a new file's name is made durable", { skip }, (t) => {
  const { folder, write } = openOn(t, undefined);
  const synced: number[] = [];
  const { mock } = t.mock.method(fs, 'fsyncSync', (fd: number) => void synced.push(fs.fstatSync(fd).ino));
  syncBuiltinESMExports();
  try {
    write(CALL);
  } finally {
    mock.restore();
    syncBuiltinESMExports();
  }
  assert.deepEqual(synced, [fs.statSync(folder).ino]);
});

for (const [name, damage] of Object.entries({ cut: (file: string) => fs.truncateSync(file, 0), deleted: rmSync })) {
  test(`a running node notices an audit file that was ${name}, and adds no line that would hide it`, async (t) => {
    const { folder, history, write, failed } = openOn(t, undefined);
    write(CALL);
    await history.written(LOG);
    damage(auditFileOf(folder, LOG, 1));
    write({ ...CALL, order: 2 });
    assert.equal(await history.written(LOG), false);
    assert.ok((await failed) instanceof CorruptionError);
    assert.equal(await history.closeAll(), false);
    assert.equal(sizeOf(auditFileOf(folder, LOG, 1)), 0);
  });
}
