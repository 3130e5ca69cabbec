// Room for the audit logs of nodes: what may go, and what readers are told then.
import assert from 'node:assert/strict';
import { appendFileSync, mkdirSync, mkdtempSync, readdirSync, rmSync, utimesSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { openSqliteArchive } from '../../src/adapters/archive/sqlite.ts';
import {
  AuditLogReader,
  openAuditLog,
  readAuditLog,
  trimAuditLog,
} from '../../src/adapters/node/audit/audit-log-file.ts';
import { trimWorld } from '../../src/host/archive/command.ts';
import { hasTrimmedGroup } from '../../src/host/archive/rebuild.ts';
import type { World } from '../../src/host/core/world-folder.ts';
import { type AuditLine, encodeLine, RESUMED } from '../../src/wire/staff/audit-log.ts';
import { valueOf } from '../support/archive-contract.ts';

const NODE = 'global-1';
const AT = 1_700_000_000_000;
const DAY_MS = 86_400_000;

function given(order: number): AuditLine {
  const moves = [{ from: 1, to: 2, isLocked: false, gold: order }];
  return { order, atMs: AT + order, call: 'trade.give', player: 1, commandId: '', moves };
}

/** A node whose audit log of `economy` has a file for each of these lists, written two days ago. */
function nodeWith(t: TestContext, files: readonly (readonly number[])[]) {
  const home = mkdtempSync(join(tmpdir(), 'bm-trimming-'));
  const archive = openSqliteArchive(join(home, 'archive.db'), 'a-world');
  t.after(async () => {
    await archive.close();
    rmSync(home, { recursive: true, force: true });
  });
  const folder = join(home, NODE);
  mkdirSync(folder);
  const fileOf = (first: number): string => join(folder, `books-economy-${String(first).padStart(16, '0')}.bin`);
  const wroteDaysAgo = (first: number, days: number): void => {
    const then = new Date(Date.now() - days * DAY_MS);
    utimesSync(fileOf(first), then, then);
  };
  for (const [first = 0, ...more] of files) {
    for (const order of [first, ...more]) appendFileSync(fileOf(first), encodeLine(given(order)));
    wroteDaysAgo(first, 2);
  }
  const world = {
    folder: home,
    topology: { nodes: [{ name: NODE }], groups: [{ name: 'economy' }] },
  } as unknown as World;
  return {
    fileOf,
    folder,
    world,
    wroteDaysAgo,
    /** The archive has all up to there, or all but lines that nobody had. */
    enter: async (upTo: number, hasGap = false) =>
      valueOf(await archive.take({ log: 'economy', after: 0, upTo, atMs: AT, lines: [], hasGap })),
    trim: async () => valueOf(await trimWorld(world, { archive, bytesMax: undefined })),
    orders: () => [...readAuditLog(folder)].flatMap(({ line }) => (line.call === RESUMED ? [] : [line.order])),
  };
}

test('what the archive has had for a day may go; what it lacks stays, and so does the file that is written', async (t) => {
  const { enter, folder, orders, trim, world } = nodeWith(t, [[1, 2], [5, 6], [7, 9], [12]]);
  assert.deepEqual(
    (await trim()).map(({ removedBytes }) => removedBytes),
    [0],
    'the archive has nothing',
  );
  await enter(8);
  assert.equal(hasTrimmedGroup(world), false);
  const [trimmed] = await trim();
  assert.ok(trimmed !== undefined && trimmed.removedBytes > 0);
  assert.deepEqual(orders(), [7, 9, 12], 'place 9 is in the file that begins with 7');
  assert.equal(hasTrimmedGroup(world), true);
  assert.deepEqual(
    (await trim()).map(({ removedBytes }) => removedBytes),
    [0],
    'a second time changes nothing',
  );
  const write = openAuditLog(folder, 'economy', (cause) => assert.fail(String(cause)));
  write(given(12));
  assert.deepEqual(orders(), [7, 9, 12], 'its own file goes on');
  assert.equal(readdirSync(folder).length, 3);
});

test('whoever reads a trimmed audit log from its beginning is told of the gap', async (t) => {
  const { enter, folder, trim } = nodeWith(t, [[1, 2], [5, 6], [12]]);
  await enter(11);
  await trim();
  const reader = new AuditLogReader(folder);
  const first = reader.after('economy', 0);
  assert.deepEqual(first.kind === 'gap' && [first.upTo, first.atMs], [11, AT + 6]);
  const page = reader.after('economy', 11);
  assert.deepEqual(page.kind === 'lines' && page.lines.map(({ order }) => order), [12]);
});

test('lines that the archive went on without are kept, though it is far beyond them', async (t) => {
  const { enter, orders, trim } = nodeWith(t, [[1, 2], [5, 6], [12]]);
  await enter(20, true);
  await trim();
  assert.deepEqual(orders(), [1, 2, 5, 6, 12]);
});

test('what was written today stays, since a database that fails over may ask for it again', async (t) => {
  const { enter, orders, trim, wroteDaysAgo } = nodeWith(t, [[1, 2], [5, 6], [12]]);
  await enter(20);
  wroteDaysAgo(5, 0);
  await trim();
  assert.deepEqual(orders(), [5, 6, 12]);
});

test("an operator's limit removes the oldest, archived or not, and never more than it must", async (t) => {
  const { folder, orders, world } = nodeWith(t, [[1, 2], [5, 6], [7, 9], [12]]);
  const all = trimAuditLog(folder, { mayGo: () => false }).leftBytes;
  const keep = async (bytesMax: number) => valueOf(await trimWorld(world, { archive: undefined, bytesMax }));
  await keep(all);
  assert.deepEqual(orders(), [1, 2, 5, 6, 7, 9, 12]);
  await keep(all - 1);
  assert.deepEqual(orders(), [5, 6, 7, 9, 12]);
  await keep(all - 60);
  assert.deepEqual(orders(), [7, 9, 12], 'the mark of the last trim is newer than these files, and keeps none');
  assert.equal(readdirSync(folder).length, 3, 'one mark stands for both trims');
  await keep(0);
  assert.deepEqual(orders(), [12]);
});

test('a crash while files are removed leaves an audit log that says what it lacks', async (t) => {
  const { enter, fileOf, folder, trim } = nodeWith(t, [[1, 2], [5, 6], [7, 9], [12]]);
  await enter(11);
  await trim();
  // The oldest is the last to go.
  for (const order of [1, 2]) appendFileSync(fileOf(1), encodeLine(given(order)));
  const reader = new AuditLogReader(folder);
  const first = reader.after('economy', 0);
  assert.equal(first.kind === 'lines' && first.upTo, 2);
  assert.equal(reader.after('economy', 2).kind, 'gap');
});
