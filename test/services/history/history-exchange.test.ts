// Audit logs in real files: how a node fills its gaps from others, and what readers learn while lines are missing.
import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import test, { type TestContext } from 'node:test';

import { oldestAsideMs } from '../../../src/adapters/node/files/set-aside.ts';
import { AuditHistoryFiles, noteRestore } from '../../../src/adapters/node/audit/audit-history.ts';
import { forgetErased, hasErasures } from '../../../src/adapters/node/audit/audit-log-erasures.ts';
import {
  auditFileOf,
  auditFilesBeyond,
  AuditLogReader,
  readAuditLog,
  trimAuditLog,
} from '../../../src/adapters/node/audit/audit-log-file.ts';
import { type NodeId, nodeId } from '../../../src/base/id.ts';
import { missingHistory } from '../../../src/host/audit/missing-history.ts';
import { HistoryExchange } from '../../../src/services/history/history-exchange.ts';
import {
  type AuditLine,
  COVERED,
  decodeLines,
  encodeLine,
  markOf,
  RESUMED,
  writeLine,
} from '../../../src/wire/staff/audit-log.ts';
import { missingFrom, ReadSpans } from '../../../src/wire/staff/audit-spans.ts';
import { EDIT_ROWS, ERASED } from '../../../src/wire/personal.ts';
import { LOOKS } from '../../../src/wire/staff/staff-records.ts';
import { ByteWriter } from '../../../src/base/bytes.ts';
import { InvalidInputError } from '../../../src/base/errors.ts';
import { auditPages } from '../../../src/adapters/node/audit/audit-log-pages.ts';

const LOG = 'economy';
const gap = (order: number): AuditLine => markOf(RESUMED, order, order);
const line = (order: number, why = 'a secret'): AuditLine => ({
  ...gap(order),
  call: 'who',
  facts: [{ of: LOOKS, key: order, row: { player: 7, why } }],
});

function withChecksum(each: AuditLine): Uint8Array {
  const writer = new ByteWriter();
  writeLine(writer, each, true);
  return writer.finish();
}

function bench(t: TestContext) {
  const served = new Map<string, (body: Uint8Array, from: NodeId) => Promise<Uint8Array>>();
  const network = { repliesLeft: Infinity };
  /** Each list is one file. Earlier releases wrote marks between other lines. */
  const node = (...lists: readonly (readonly AuditLine[])[]) => {
    const [id, folder] = [nodeId(served.size + 1), mkdtempSync(join(tmpdir(), 'bm-history-'))];
    t.after(() => rmSync(folder, { recursive: true }));
    for (const list of lists)
      writeFileSync(auditFileOf(folder, LOG, list[0]?.order ?? 99), Buffer.concat(list.map(withChecksum)));
    const files = new AuditHistoryFiles(folder);
    const exchange = new HistoryExchange({
      files,
      appliedIn: () => 0,
      compared() {},
      requests: {
        serve: (topic, serve) => void served.set(`${id} ${topic}`, serve),
        ask: async (to, topic, body) =>
          network.repliesLeft-- > 0 ? served.get(`${to} ${topic}`)?.(body, id) : undefined,
      },
    });
    const lines = () => [...readAuditLog(folder)].map((each) => each.line);
    return {
      id,
      folder,
      files,
      lines,
      orders: () =>
        lines()
          .filter(({ call }) => call === 'who')
          .map(({ order }) => order),
      missing(kind: 'missing' | 'expected' = 'missing', isArchiveSilent = false): string {
        const read = new ReadSpans(LOG, 0);
        read.note(lines());
        return missingHistory(read.all, [], { isArchiveSilent })[kind].join();
      },
      async copyFrom(...others: readonly { id: NodeId }[]): Promise<void> {
        const reports = await exchange.reports(
          LOG,
          others.map((other) => other.id),
        );
        while (await exchange.copySome(LOG, reports));
      },
    };
  };
  return { node, network };
}

test('a node puts a whole history together from nodes that each have a part, while it writes', async (t) => {
  const { node } = bench(t);
  const [early, late] = [node([line(1), line(3), line(6)]), node([gap(4), line(6), line(9), line(12), line(20)])];
  const fresh = node([gap(10), line(12)], []);
  const write = fresh.files.open(LOG, (cause) => assert.fail(String(cause)));
  for (const each of [gap(10), line(12), gap(20), line(21)]) write(each);
  assert.match(fresh.missing(), /entries 1 to 10 of economy, 13 to 20 of economy/);
  await fresh.copyFrom(late);
  assert.match(fresh.missing(), /entries 1 to 4 of economy\./);
  write(line(22));
  write.close?.();
  await fresh.copyFrom(late, early);
  assert.deepEqual([fresh.orders(), fresh.missing()], [[1, 3, 6, 9, 12, 20, 21, 22], '']);
});

test('a node starts with an unreadable line in its newest file, keeps those bytes, and fetches the lines', async (t) => {
  const { node } = bench(t);
  const lines = [line(1), line(3), line(5)];
  for (const [place, missing] of [/entries 1 to 6 /, /entries 2 to 6 /, /entries 4 to 6 /].entries()) {
    const [whole, damaged] = [node([...lines, line(7)]), node()];
    const bytes = Buffer.concat(lines.map(encodeLine).map((each, at) => (at === place ? each.fill(255, 4) : each)));
    writeFileSync(auditFileOf(damaged.folder, LOG, 1), bytes);
    const reports: unknown[] = [];
    const write = damaged.files.open(LOG, (cause) => reports.push(cause));
    // A group offers its whole state with the mark of its checkpoint.
    for (const each of [{ ...line(6), call: RESUMED }, line(7)]) write(each);
    write.close?.();
    const kept = readdirSync(damaged.folder).find((name) => name.includes('.damaged-')) ?? assert.fail();
    assert.ok(oldestAsideMs(damaged.folder), 'an erasure stays unfinished while that copy exists');
    assert.deepEqual(readFileSync(join(damaged.folder, kept)), bytes);
    assert.ok(String(reports[0]).includes(kept));
    assert.match(damaged.missing(), missing);
    await damaged.copyFrom(whole);
    assert.deepEqual([damaged.orders(), damaged.missing()], [[1, 3, 5, 7], '']);
  }
});

test('a node that copies while the sender trims gets the rest, and reports no fault', async (t) => {
  const { node } = bench(t);
  const [sender, fresh] = [node([line(1), line(3)], [line(5)], [line(8), line(10)]), node([gap(10)])];
  const read = sender.files.read.bind(sender.files);
  sender.files.read = (log, span) => read(log, span).finally(() => trimAuditLog(sender.folder, { mayGo: () => true }));
  await fresh.copyFrom(sender);
  await fresh.copyFrom(sender);
  assert.deepEqual([fresh.orders(), fresh.missing()], [[1, 3, 8, 10], '']);
  assert.match(fresh.missing('expected'), /entries 4 to 7 of economy, because the audit log was trimmed/);
});

test('a copy that is cut off says what it lacks, and goes on later', async (t) => {
  const { node, network } = bench(t);
  const old = node(Array.from({ length: 300 }, (_, at) => line(at + 1, 'x'.repeat(at === 200 ? 900_000 : 5_000))));
  const fresh = node([gap(300)]);
  network.repliesLeft = 2;
  await fresh.copyFrom(old);
  assert.match(fresh.missing(), /entries 1\d\d to 300/);
  network.repliesLeft = Infinity;
  await fresh.copyFrom(old);
  assert.deepEqual(fresh.lines(), old.lines());
  assert.deepEqual(await new AuditHistoryFiles(fresh.folder).extent(LOG), { end: 300, gaps: [] });
});

test('trimmed lines are a fault only while the archive is silent, and no node fetches them again', async (t) => {
  const { node } = bench(t);
  const [whole, trimmed] = [node([line(1), line(5)]), node([line(1)], [line(5)])];
  trimAuditLog(trimmed.folder, { mayGo: () => true });
  await trimmed.copyFrom(whole);
  assert.match(trimmed.missing('missing', true), /entries 1 to 4/);
  const fresh = node([gap(5)]);
  await fresh.copyFrom(trimmed);
  for (const each of [trimmed, fresh]) {
    assert.equal(each.missing(), '');
    assert.match(each.missing('expected'), /entries 1 to 4 .* trimmed/);
  }
});

test('a history that began after its log is no fault, even after a move, but a later gap is one', async (t) => {
  const { node } = bench(t);
  for (const stateBytes of [10, 5_000_000]) {
    const fresh = node([gap(6)], [gap(9)]);
    await fresh.copyFrom(node([{ ...line(4, 'x'.repeat(stateBytes)), call: RESUMED }, line(6)]));
    assert.match(fresh.missing('expected'), /entries 1 to 4 .* begins later/);
    assert.match(fresh.missing(), /has entries 7 to 9 of economy\./);
  }
});

test("an erasure also covers lines that arrive after it, from a node that hasn't erased them", async (t) => {
  const { node } = bench(t);
  const erasure = { ...line(6), call: EDIT_ROWS, facts: [{ of: ERASED, key: 7, row: {} }] };
  const fresh = node([gap(5)], [erasure], [markOf(COVERED, 9, 9)]);
  Array.from(forgetErased(fresh.folder));
  await fresh.copyFrom(node([line(1), line(5)]));
  assert.ok(hasErasures(fresh.folder));
  Array.from(forgetErased(fresh.folder));
  assert.deepEqual(fresh.lines().slice(0, 2), [line(1, ''), line(5, '')]);
  assert.ok(!hasErasures(fresh.folder));
});

test("a region's restore leaves no gap, and hides none at a copy that was behind", (t) => {
  const { node } = bench(t);
  const copies = [node([line(1)]), node([line(1), line(5)])];
  noteRestore(
    copies.map(({ folder }) => folder),
    LOG,
    9,
    9,
  );
  for (const { files } of copies) files.open(LOG, () => {})(gap(9));
  assert.deepEqual(
    copies.map((copy) => copy.missing() === ''),
    [false, true],
  );
});

test('readers notice each changed bit, and take no torn write for damage', () => {
  const lines = [line(1), line(128)];
  const bytes = Uint8Array.from(Buffer.concat(lines.map(withChecksum)));
  for (const [at, byte] of bytes.entries()) {
    for (let bit = 1; bit < 256; bit *= 2)
      assert.throws(() => [...decodeLines(bytes.with(at, byte ^ bit), 100)], InvalidInputError);
    assert.deepEqual([...decodeLines(bytes.subarray(0, at))], at < withChecksum(line(1)).length ? [] : [line(1)]);
  }
});

test('a node replaces an older file with a changed letter by the lines of another node', async (t) => {
  const { node } = bench(t);
  const lists = [[line(1, 'one'), line(3, 'three'), line(5, 'five')], [line(8)]];
  for (const word of ['one', 'three', 'five']) {
    const [whole, damaged] = [node(...lists), node(...lists)];
    const file = auditFileOf(damaged.folder, LOG, 1);
    writeFileSync(file, readFileSync(file, 'latin1').replace(word, word.toUpperCase()), 'latin1');
    await assert.rejects(damaged.files.read(LOG, { after: 0, upTo: 8 }), /books-economy.* is damaged.*restart/);
    await damaged.copyFrom(whole);
    assert.deepEqual([damaged.lines().filter(({ call }) => call === 'who'), damaged.missing()], [lists.flat(), '']);
  }
});

test('a node continues a file whose lines have no checksums, and reads both kinds', async (t) => {
  const { files, folder, orders } = bench(t).node();
  mkdirSync(dirname(auditFileOf(folder, LOG, 128)), { recursive: true });
  writeFileSync(auditFileOf(folder, LOG, 128), encodeLine(line(128)));
  const write = files.open(LOG, assert.ifError);
  write(line(129));
  write.close?.();
  await files.extent(LOG);
  const expected = Buffer.concat([encodeLine(line(128)), withChecksum(line(129))]);
  assert.deepEqual([readFileSync(auditFileOf(folder, LOG, 128)), orders()], [expected, [128, 129]]);
});

/** Reads a folder as `audit` does. */
async function gapsIn(folder: string, firstFile = 0) {
  const read = new ReadSpans(LOG, 0);
  for await (const page of auditPages(auditFilesBeyond(folder, () => undefined).slice(firstFile))) read.note(page);
  return missingFrom(read.all).map(({ after, upTo }) => [after, upTo]);
}

/** A file with an erasure ends after a day, so the last line begins another. */
const TWO_FILES = [
  line(1),
  { ...line(3), facts: [{ of: ERASED, key: 9, row: {} }] },
  line(5),
  { ...line(8), atMs: 90_000_000 },
];

test('readers notice an older file that has lost its end, and its node fetches the rest', async (t) => {
  const { node } = bench(t);
  const { length } = withChecksum(line(1));
  for (const size of [0, length, length + 20]) {
    const [whole, cut, after] = [node(TWO_FILES), node(), Math.sign(size)];
    const reports: unknown[] = [];
    const write = cut.files.open(LOG, (report) => reports.push(report));
    for (const each of TWO_FILES) write(each);
    write.close?.();
    assert.deepEqual(await cut.files.extent(LOG), { end: 8, gaps: [] });
    assert.deepEqual([await gapsIn(cut.folder), await gapsIn(cut.folder, 1)], [[], []]);
    truncateSync(auditFileOf(cut.folder, LOG, 1), size);
    assert.deepEqual(await gapsIn(cut.folder), [[after, 5]]);
    assert.partialDeepStrictEqual(new AuditLogReader(cut.folder).after(LOG, after), { kind: 'gap', upTo: 5 });
    assert.partialDeepStrictEqual([...decodeLines(await cut.files.read(LOG, { after, upTo: 8 }))], [{ call: RESUMED }]);
    await cut.copyFrom(whole);
    assert.deepEqual([cut.lines(), await gapsIn(cut.folder), reports.length], [TWO_FILES, [], 1]);
    truncateSync(auditFileOf(cut.folder, LOG, size === 0 ? 1 : 3), 0);
    assert.deepEqual(await gapsIn(cut.folder), [[after, 3]], 'copied files are covered too');
  }
});

test('a log that opens again does not hide the lines that it lost when it closed', async (t) => {
  const { files, folder } = bench(t).node();
  const write = files.open(LOG, assert.ifError);
  for (const order of [1, 2]) write(line(order));
  write.close?.();
  await files.written(LOG);
  truncateSync(auditFileOf(folder, LOG, 1), withChecksum(line(1)).length);
  write(line(3));
  write.close?.();
  await files.written(LOG);
  assert.deepEqual(await gapsIn(folder), [[1, 2]]);
});
