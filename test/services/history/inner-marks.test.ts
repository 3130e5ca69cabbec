// Audit files of 0.2.0, which have the marks of gaps between other lines.
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { auditFileOf, auditFilesOf, readAuditLog } from '../../../src/adapters/node/audit/audit-log-file.ts';
import { AuditLogIndex } from '../../../src/adapters/node/audit/audit-log-index.ts';
import { encodeLine, markOf, RESUMED } from '../../../src/wire/staff/audit-log.ts';

test('a mark inside a file gets a file of its own and shows its gap, and no line is lost', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'bm-marks-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const paid = (order: number) => ({ ...markOf(RESUMED, order, order), call: 'shop.pay' });
  const lines = [paid(1), paid(2), markOf(RESUMED, 7, 7), paid(8), paid(9)];
  writeFileSync(auditFileOf(folder, 'economy', 1), Buffer.concat(lines.map((line) => encodeLine(line))));
  const extent = await new AuditLogIndex(folder).extent('economy', undefined);
  assert.deepEqual(extent, { end: 9, gaps: [{ after: 2, upTo: 7, isTrimmed: false }] });
  assert.equal(auditFilesOf(folder, 'economy').length, 3);
  const orders = [...readAuditLog(folder)].map(({ line }) => line.order);
  assert.deepEqual(orders, [1, 2, 7, 8, 9]);
});
