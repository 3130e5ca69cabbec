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
const skip = !existsSync(FULL) && `this machine has no ${FULL}`;

test('a closed audit log says whether the disk took its last lines', { skip }, async (t) => {
  for (const isFull of [false, true]) {
    const folder = mkdtempSync(join(tmpdir(), 'bm-lines-'));
    t.after(() => rmSync(folder, { recursive: true }));
    const history = new AuditHistoryFiles(folder);
    const write = history.open('economy', () => {});
    if (isFull) symlinkSync(FULL, auditFileOf(folder, 'economy', 1));
    write(markOf(COVERED, 1, 0));
    write.close?.();
    assert.equal(await history.allWritten(), !isFull);
  }
});
