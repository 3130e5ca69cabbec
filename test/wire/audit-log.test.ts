// Lines of the books as bytes.
import assert from 'node:assert/strict';
import test from 'node:test';
import { type AuditLine, decodeLines, encodeLine } from '../../src/wire/staff/audit-log.ts';

const line: AuditLine = {
  order: 5,
  atMs: 1_766_372_345_123,
  call: 'land.claim',
  player: 1,
  commandId: '6.8',
  moves: [
    { from: 1, to: 0, isLocked: false, gold: 40 },
    { from: 1, to: 1, isLocked: true, item: 7, kind: 'rope' },
  ],
  facts: [
    { of: 'land', key: 'a-cell', row: { owner: 1 } },
    { of: 'names', key: 1, row: null },
  ],
};

test('a line is read as it was written, with and without facts', () => {
  const { facts: _, ...bare } = line;
  const bytes = Buffer.concat([line, { ...bare, order: 6 }].map(encodeLine));
  assert.deepEqual([...decodeLines(bytes)], [line, { ...bare, order: 6 }]);
  assert.deepEqual([...decodeLines(bytes, 5)], [{ ...bare, order: 6 }]);
});
