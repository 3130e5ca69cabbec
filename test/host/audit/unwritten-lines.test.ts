// A node must not claim to have written audit lines that its disk has refused.
import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { AuditHistoryFiles } from '../../../src/adapters/node/audit/audit-history.ts';
import { auditFileOf } from '../../../src/adapters/node/audit/audit-log-file.ts';
import { COVERED, markOf } from '../../../src/wire/staff/audit-log.ts';

const FULL = '/dev/full';
/** It takes every write, and refuses every sync. */
const UNSYNCED = '/dev/null';
const skip = !existsSync(FULL) && `this machine has no ${FULL}`;

test('a closed audit log says whether the disk took and synced its last lines', { skip }, async (t) => {
  for (const device of [undefined, FULL, UNSYNCED]) {
    const folder = mkdtempSync(join(tmpdir(), 'bm-lines-'));
    t.after(() => rmSync(folder, { recursive: true }));
    const history = new AuditHistoryFiles(folder);
    const write = history.open('economy', () => {});
    if (device !== undefined) symlinkSync(device, auditFileOf(folder, 'economy', 1));
    write(markOf(COVERED, 1, 0));
    write.close?.();
    assert.equal(await history.allWritten(), device === undefined, String(device));
  }
});

test('an audit log that is still open says so if a sync has failed', { skip }, async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'bm-lines-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const history = new AuditHistoryFiles(folder);
  const failure = Promise.withResolvers<unknown>();
  const write = history.open('economy', failure.resolve);
  t.after(() => write.close?.());
  symlinkSync(UNSYNCED, auditFileOf(folder, 'economy', 1));
  write(markOf(COVERED, 1, 0));
  await failure.promise;
  assert.equal(await history.allWritten(), false);
});
