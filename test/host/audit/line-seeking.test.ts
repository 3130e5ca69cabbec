// A reader that seeks its position finds the same lines as one that reads the whole file.
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { auditFileOf, AuditLogReader } from '../../../src/adapters/node/audit/audit-log-file.ts';
import { offsetNear } from '../../../src/adapters/node/audit/line-seeking.ts';
import { ByteWriter } from '../../../src/base/bytes.ts';
import { writeLine } from '../../../src/wire/staff/audit-log.ts';

const LINES = 1_000;

test('a seek passes no wanted line, also before a huge line, a cut one and a damaged length', (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'bm-seeking-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const [writer, starts, file] = [new ByteWriter(), [0], auditFileOf(folder, 'economy', 1)];
  for (let order = 1; order <= LINES; order++) {
    const facts = [{ of: 'notes', key: order, row: { text: 'x'.repeat(order === 900 ? 200_000 : 600) } }];
    writeLine(writer, { order, atMs: order, call: 'notes.add', player: 1, commandId: '', moves: [], facts }, true);
    starts.push(writer.length);
  }
  const bytes = Buffer.from(writer.finish());
  writeFileSync(file, bytes.subarray(0, -5));
  for (const place of [0, 1, 450, 899, 900, LINES - 2, LINES - 1]) {
    const page = new AuditLogReader(folder, { seeks: true }).after('economy', place);
    assert.equal(page.kind === 'lines' ? page.lines[0]?.order : page.kind, place < LINES - 1 ? place + 1 : 'end');
  }
  const [near, damagedAt] = [offsetNear(file, 800), starts[300] ?? 0];
  assert.ok(starts.indexOf(near) > 600 && starts.indexOf(near) <= 800);
  bytes.writeUInt32LE(17, damagedAt);
  writeFileSync(file, bytes);
  assert.ok(offsetNear(file, 800) <= damagedAt);
});
