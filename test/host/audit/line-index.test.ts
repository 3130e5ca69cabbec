// The index of the audit files: a search reads little, and nothing that happens to an index changes a result.
import assert from 'node:assert/strict';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { AuditHistoryFiles } from '../../../src/adapters/node/audit/audit-history.ts';
import { forgetErased } from '../../../src/adapters/node/audit/audit-log-erasures.ts';
import {
  auditFileOf,
  auditFilesBeyond,
  readAuditLog,
  trimAuditLog,
} from '../../../src/adapters/node/audit/audit-log-file.ts';
import { auditPages } from '../../../src/adapters/node/audit/audit-log-pages.ts';
import { indexedFilesIn, partsOf } from '../../../src/adapters/node/audit/line-index-files.ts';
import { linesWithKeys, unindexedBytes } from '../../../src/adapters/node/audit/line-index.ts';
import { cutFolders } from '../../../src/adapters/node/files/backup-files.ts';
import { publishFile } from '../../../src/adapters/node/files/publish.ts';
import { systemEntropy } from '../../../src/adapters/node/keys/secrets.ts';
import { ByteWriter } from '../../../src/base/bytes.ts';
import { type Story, storyIn, storyOf, type Subject } from '../../../src/host/audit/audit-lines.ts';
import { indexAuditFiles, keepIndexing } from '../../../src/host/audit/indexing.ts';
import { LINE_KEYS, lineKey } from '../../../src/host/audit/line-keys.ts';
import { saidBefore } from '../../../src/host/audit/said-before.ts';
import { StaffHistory } from '../../../src/host/audit/staff-history.ts';
import { planWorld, saveWorld } from '../../../src/host/core/world-folder.ts';
import { PROPS_FACT } from '../../../src/wire/economy/goods.ts';
import { EDIT_ROWS, ERASED } from '../../../src/wire/personal.ts';
import * as audit from '../../../src/wire/staff/audit-log.ts';
import { type LogSpan, ReadSpans } from '../../../src/wire/staff/audit-spans.ts';
import { staffSessionOf } from '../../../src/wire/staff/staff-calls.ts';
import { LOOKS, STAFF_CALLS } from '../../../src/wire/staff/staff-records.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';
import { waitUntil } from '../../support/wait-until.ts';

const ANNA = { kind: 'player', id: 7 } as const;
const LINES = 2_000;

function gift(order: number, to: number = order % 500 === 0 ? ANNA.id : 100 + (order % 90)): audit.AuditLine {
  const moves = [{ from: 10 + (order % 80), to, isLocked: false, gold: 5 }];
  return { order, atMs: order, call: 'trade.give', player: 9, commandId: `9.${order}`, moves };
}

function withFacts(order: number, ...facts: readonly audit.Fact[]): audit.AuditLine {
  return { ...gift(order), moves: [], facts };
}

function linesFrom(first: number, lineAt: (order: number) => audit.AuditLine = gift): readonly audit.AuditLine[] {
  return Array.from({ length: LINES }, (_, at) => lineAt(first + at));
}

function bytesOf(lines: readonly audit.AuditLine[]): Uint8Array {
  const writer = new ByteWriter();
  for (const line of lines) audit.writeLine(writer, line, true);
  return writer.finish();
}

function worldOf(t: TestContext, kind: 'global' | 'region' = 'global') {
  const home = fs.mkdtempSync(join(tmpdir(), 'bm-line-index-'));
  t.after(() => fs.rmSync(home, { recursive: true }));
  const world = planWorld({ folder: home, basePort: undefined, entropy: systemEntropy });
  saveWorld(world);
  const { name } = world.topology.nodes.find((each) => each.kind === kind) ?? assert.fail('the world has such a node');
  const node = join(home, name);
  fs.mkdirSync(node);
  const write = (log: string, first: number, lines: readonly audit.AuditLine[] = linesFrom(first)): string => {
    fs.appendFileSync(auditFileOf(node, log, first), bytesOf(lines));
    return auditFileOf(node, log, first);
  };
  /** Compares a search with a reader of all lines. */
  const search = async (subject: Subject = ANNA, after: Readonly<Record<string, number>> = {}): Promise<Story> => {
    const story = await storyIn(home, subject, after);
    assert.deepEqual(story, await storyFromAllLines(node, subject, after));
    return story;
  };
  return { home, name, node, write, search };
}

async function storyFromAllLines(node: string, subject: Subject, after: Readonly<Record<string, number>>) {
  const history = new StaffHistory();
  const all = [...readAuditLog(node, (log) => after[log])].map(({ group, line }) => ({ group, ...line }));
  const lines = storyOf(subject, history.reading(all));
  const spans: LogSpan[] = [];
  const files = auditFilesBeyond(node, (log) => after[log]);
  for (const [log, own] of Map.groupBy(files, ({ group }) => group)) {
    const read = new ReadSpans(log, after[log] ?? 0);
    for await (const page of auditPages(own)) read.note(page);
    spans.push(...read.all);
  }
  return { lines, staff: history.of(subject, lines), isCut: false, spans };
}

/** Searches for Anna, and counts the lines that it indexes and those that it returns. */
async function workOfSearch(file: string): Promise<{ readonly indexed: number; readonly returned: number }> {
  let indexed = 0;
  const of: typeof LINE_KEYS.of = (line, add) => {
    indexed += 1;
    LINE_KEYS.of(line, add);
  };
  const bytes = await linesWithKeys(file, { ...LINE_KEYS, of }, new Set([lineKey('owner', ANNA.id)]));
  return { indexed, returned: [...audit.decodeLines(bytes)].length };
}

async function indexedByNode(node: string): Promise<readonly string[]> {
  const files: string[] = [];
  for await (const file of indexAuditFiles(node)) files.push(file);
  return files;
}

test("a search indexes each line once, and then reads only the player's lines", async (t) => {
  const { write } = worldOf(t);
  const file = write('economy', 1);
  assert.deepEqual(await workOfSearch(file), { indexed: LINES, returned: 4 });
  assert.deepEqual(await workOfSearch(file), { indexed: 0, returned: 4 });
  write('economy', 1, linesFrom(LINES + 1));
  assert.deepEqual(await workOfSearch(file), { indexed: LINES, returned: 8 });
  write('economy', 1, [gift(2 * LINES + 1)]);
  assert.deepEqual(await workOfSearch(file), { indexed: 0, returned: 9 });
});

test('a search finds the same lines, staff calls and gaps as a reader of all lines', async (t) => {
  const { write, search } = worldOf(t);
  const [command, bag] = [`${staffSessionOf(1)}.1`, 2 ** 52 + ANNA.id];
  const call = (key: number, state: string, shownArgs: string, sent = ''): audit.Fact => ({
    of: STAFF_CALLS,
    key,
    row: { call: 'shop.grant', by: 'mara', atMs: key, state, shownArgs, command: sent },
  });
  const special = new Map<number, audit.AuditLine>([
    [10, withFacts(10, call(1, 'waiting', '{"to":"anna"}'), call(2, 'asked', '{"player":7}'))],
    [20, withFacts(20, call(1, 'done', '{"to":"anna"}', command), call(3, 'done', '{"player":8}'))],
    [30, withFacts(30, call(2, 'refused', '{"player":7}'), { of: LOOKS, key: 1, row: { player: 7, atMs: 30 } })],
  ]);
  write(
    'auth',
    1,
    linesFrom(1, (order) => special.get(order) ?? gift(order, 8)),
  );
  const sword = {
    ...gift(4_001),
    commandId: command,
    moves: [{ from: 0, to: 7, isLocked: false, item: 3, kind: 'sword' }],
  };
  const props = withFacts(4_002, { of: PROPS_FACT, key: 3, row: { kind: 'sword', props: 'a'.repeat(5_000) } });
  write('economy', 1);
  // The first file has lost its end, and an early release wrote a mark between other lines.
  write('economy', 4_001, [audit.followingMark(4_000, 1), sword, props, gift(4_003, bag), ...linesFrom(4_004)]);
  write('economy', 4_001, [audit.markOf(audit.RESUMED, 7_000, 1), ...linesFrom(7_001), gift(9_001)]);
  for (const _round of ['builds', 'uses']) {
    const { lines, staff, spans } = await search();
    assert.deepEqual(
      [lines.length, staff.map(({ state }) => state), spans.length],
      [13, ['done', 'refused', 'done'], 4],
    );
    assert.equal((await search({ kind: 'item', id: 3 })).lines.length, 2);
    assert.equal((await search({ kind: 'player', id: bag })).lines.length, 1);
    assert.equal((await search({ kind: 'staff', id: 0 })).staff.length, 4);
    await search(ANNA, { economy: 4_700 });
    await search({ kind: 'player', id: 12_345 });
  }
});

test('a damaged, torn or missing index changes no result, and is built again', async (t) => {
  const { node, write, search } = worldOf(t);
  const file = write('economy', 1);
  await search();
  const { path } = partsOf(file)[0] ?? assert.fail('the search has saved a part');
  const whole = fs.readFileSync(path);
  const replace = (other: string): void => {
    fs.rmSync(other, { recursive: true });
    fs.writeFileSync(other, 'no folder');
  };
  const faults = [
    ...[0, 3, 40, 200].map((bytes) => () => fs.truncateSync(path, bytes)),
    () => fs.writeFileSync(path, Buffer.alloc(whole.length)),
    () => fs.writeFileSync(path, Buffer.from(whole).fill(0, 8 + whole.readUInt32LE(0))),
    () => fs.writeFileSync(path, Buffer.from(whole).fill(255, 0, 4)),
    () => fs.renameSync(path, path.replace(/\d+$/, '1000')),
    () => fs.rmSync(path),
    () => replace(join(path, '..')),
    () => replace(join(node, 'audit-index')),
  ];
  for (const fault of faults) {
    fault();
    await search();
    assert.deepEqual(fs.readFileSync(path), whole);
  }
  for (let at = 0; at < whole.length; at += at < 250 ? 5 : 499) {
    fs.writeFileSync(path, whole.with(at, (whole[at] ?? 0) ^ 1));
    assert.equal((await workOfSearch(file)).returned, 4);
  }
});

test('an index of a file that was replaced, rewritten or cut is built again', async (t) => {
  const { write, search } = worldOf(t);
  const file = write('economy', 1);
  const including = (extra: number): Uint8Array =>
    bytesOf(linesFrom(1, (order) => gift(order, order === extra ? 7 : 8)));
  const changes = [
    () => fs.writeFileSync(file, including(300)),
    () => publishFile(file, [including(301)]),
    () => fs.writeFileSync(file, including(302)),
    () =>
      fs.writeFileSync(file, Buffer.concat([bytesOf([gift(1, 7)]), bytesOf(linesFrom(300)), bytesOf([gift(3_000)])])),
    () => fs.truncateSync(file, 50_001),
  ];
  for (const [number, change] of changes.entries()) {
    await search();
    change();
    // An erasure keeps the file's time.
    fs.utimesSync(file, 1, Math.max(1, number));
    assert.notEqual((await search()).lines.length, 0);
  }
});

test("a damaged line of the player is reported with its file's name", async (t) => {
  const { home, write, search } = worldOf(t);
  const file = write('economy', 1);
  await search();
  const bytes = fs.readFileSync(file);
  bytes.write('9.501', bytes.indexOf('9.500'));
  fs.writeFileSync(file, Buffer.concat([bytes, bytesOf([gift(LINES + 1)])]));
  await assert.rejects(storyIn(home, ANNA), /books-economy-0+1\.bin is damaged/);
});

test('searches that run at once agree', async (t) => {
  const { write, search } = worldOf(t);
  const file = write('economy', 1);
  await Promise.all([search(), search(), search()]);
  assert.equal((await search()).lines.length, 4);
  assert.equal(partsOf(file).length, 1);
});

test('an erasure removes the index of the lines that the player wrote, also one that is being built', async (t) => {
  const { home, node, write } = worldOf(t, 'region');
  const said = (order: number) =>
    withFacts(order, { of: 'chat', key: order, row: { player: order % 500 === 0 ? 7 : 8, text: 'hello' } });
  const file = write('eu', 1, linesFrom(1, said));
  const columns = { key: 'id', areDeleted: true, marks: { player: { kind: 'player' }, text: { kind: 'text' } } };
  const erasure = withFacts(3_000, { of: ERASED, key: 7, row: { chat: JSON.stringify(columns) } });
  write('eu', 3_000, [{ ...erasure, call: EDIT_ROWS }]);
  write('eu', 3_001, [gift(3_001)]);
  assert.equal((await saidBefore(home, 7)).rows.length, 4);
  assert.deepEqual(indexedFilesIn(node), [file]);

  // Another version makes this search build a new part from the old lines.
  const searching = linesWithKeys(file, { ...LINE_KEYS, version: 0 }, new Set());
  assert.deepEqual([...forgetErased(node)], [file]);
  await searching;
  assert.deepEqual(indexedFilesIn(node), []);
  assert.equal((await saidBefore(home, 7)).rows.length, 0);
  const found = await linesWithKeys(file, LINE_KEYS, new Set([lineKey('speaker', 7)]));
  assert.deepEqual(
    Array.from(audit.decodeLines(found), ({ order }) => order),
    [LINES],
  );
});

test('an index goes with its file, and no backup has it', async (t) => {
  const { home, name, node, write, search } = worldOf(t);
  const [, newest] = [write('economy', 1), write('economy', LINES + 1)];
  await search();
  const copied = await cutFolders(home, [name], join(home, 'cut'));
  assert.deepEqual(
    copied.filter(({ path }) => path.includes('audit-index')),
    [],
  );
  trimAuditLog(node, { mayGo: () => true });
  assert.deepEqual(indexedFilesIn(node), [newest]);
  assert.equal((await search()).lines.length, 4);
  new AuditHistoryFiles(node).remove('economy');
  assert.deepEqual(indexedFilesIn(node), []);
});

test('a node indexes its files ahead of a search, joins the parts of a full one, and drops leftovers', async (t) => {
  const { node, write, search } = worldOf(t);
  const [full, gone] = [write('economy', 1), write('guild', 1)];
  await search();
  write('economy', 1, linesFrom(LINES + 1));
  await search();
  const newest = write('economy', 2 * LINES + 1);
  fs.rmSync(gone);
  assert.deepEqual([partsOf(full).length, await unindexedBytes(newest, false)], [2, fs.statSync(newest).size]);
  assert.deepEqual(await indexedByNode(node), [newest, full]);
  assert.deepEqual([partsOf(full).length, indexedFilesIn(node).toSorted()], [1, [full, newest]]);
  assert.deepEqual([await unindexedBytes(full, true), (await workOfSearch(newest)).indexed], [0, 0]);
  assert.deepEqual(await indexedByNode(node), []);
  await search();
});

test("a damaged audit file doesn't keep a node from indexing the others", async (t) => {
  const { node, write } = worldOf(t);
  const [sound, damaged] = [write('economy', 1), write('economy', LINES + 1)];
  fs.writeFileSync(damaged, fs.readFileSync(damaged).fill(1, 500, 510));
  await assert.rejects(indexedByNode(node), /2001\.bin is damaged/);
  assert.deepEqual(indexedFilesIn(node), [sound]);
});

test('a node indexes nothing while its machine is busy, and catches up afterwards', async (t) => {
  const { node, write } = worldOf(t);
  const file = write('economy', 1);
  await indexedByNode(node);
  write('economy', 1, linesFrom(LINES + 1));
  const [clock, machine] = [new VirtualClock(), { isIdle: false, looks: 0 }];
  const isIdle = async () => ((machine.looks += 1), machine.isIdle);
  void keepIndexing(node, { clock, logger: { log: () => assert.fail('it has failed') }, isIdle });
  await waitUntil('the node has looked three times', () => (clock.advance(60_000), machine.looks >= 3));
  assert.ok((await unindexedBytes(file, false)) > 0);
  machine.isIdle = true;
  await waitUntil('it has indexed', async () => (clock.advance(60_000), (await unindexedBytes(file, false)) === 0));
});
