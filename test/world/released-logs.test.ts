// Logs of released versions, replayed by the former engine: what was decided then stays decided.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { filesOf, worldNames, WORLDS } from '../released/archive.ts';
import { ByteWriter } from '../../src/base/bytes.ts';
import { nextSector, recordAt, writeRecord } from '../../src/runtime/journal-record.ts';
import { journalEnd } from '../released/journal-end.ts';
import { changesOf, logEndsOf } from '../released/logs.ts';

for (const name of worldNames()) {
  test(`the logs of ${name} come to the replies and states that they came to`, () => {
    const facts = JSON.parse(readFileSync(join(WORLDS, `${name}.json`), 'utf8')) as {
      readonly logs: unknown;
      readonly changes?: unknown;
    };
    const files = filesOf(name);
    assert.deepEqual(logEndsOf(files), facts.logs);
    if (facts.changes !== undefined) assert.deepEqual(changesOf(files), facts.changes);
  });
}

test('a journal that is packed keeps its last record, which may end with zeros, and a torn one behind it', () => {
  const entry = { index: 1, term: 1, kind: 'command', timeMs: 5, data: new Uint8Array(600) } as const;
  const writer = new ByteWriter();
  writeRecord(writer, 1, [{ kind: 'write', group: 2, write: { entries: [entry] } }]);
  const record = writer.finish();
  const journal = new Uint8Array(8_192);
  journal.set(record);
  assert.equal(journalEnd(journal), record.length);
  assert.equal(recordAt(journal.subarray(0, journalEnd(journal)), 0)?.end, record.length);
  const torn = nextSector(record.length);
  journal.set(record.subarray(0, 20), torn);
  assert.ok(journalEnd(journal) > torn);
});
