// An exploit is followed to the same end, wherever parts of the audit log are: at several nodes, on other machines, in an archive.
import assert from 'node:assert/strict';
import { appendFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { openSqliteArchive } from '../../../src/adapters/archive/sqlite.ts';
import { ArchivedLines } from '../../../src/host/audit/archived-lines.ts';
import { type RemoteLogSources, LogsInFolder, openAuditLogs } from '../../../src/host/audit/audit-logs.ts';
import { follow, type Followed } from '../../../src/host/staff/undo/follow.ts';
import type { World } from '../../../src/host/core/world-folder.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';
import { type AuditLine, encodeLine, markOf, RESUMED } from '../../../src/wire/staff/audit-log.ts';
import { EDIT_ROWS, ERASED } from '../../../src/wire/personal.ts';
import { exploit } from '../../support/exploit.ts';

const played = exploit(1, { players: 60, lines: 4_000 });
const lines: readonly AuditLine[] = played.lines.map(({ log: _, ...line }) => ({ ...line, player: 0, commandId: '' }));

function worldOf(t: TestContext): World {
  const folder = mkdtempSync(join(tmpdir(), 'bm-undo-'));
  t.after(() => rmSync(folder, { recursive: true }));
  return { folder, topology: seedTopology({ world: 'undo' }), basePort: 7_400 };
}

/** A node that was given the state of its log at the first of these places, and wrote down what came then. */
function write({ folder }: World, node: string, from: number, upTo: number = lines.length): void {
  mkdirSync(join(folder, node));
  const own = [...(from === 0 ? [] : [markOf(RESUMED, from, 10 * from)]), ...lines.slice(from, upTo)];
  const first = String(own[0]?.order ?? 0).padStart(16, '0');
  writeFileSync(
    join(folder, node, `books-economy-${first}.bin`),
    Buffer.concat(own.map((line) => encodeLine(line).slice())),
  );
}

async function found(world: World, elsewhere?: RemoteLogSources): Promise<Followed & { readonly isWhole: boolean }> {
  const { logs, incomplete } = openAuditLogs(world, elsewhere);
  return { ...(await follow(logs, played.cause)), isWhole: incomplete.size === 0 };
}

test('nodes and machines complete each other', async (t) => {
  const [one, near, far] = [worldOf(t), worldOf(t), worldOf(t)];
  write(one, 'global-1', 0);
  const whole = await found(one);
  assert.ok(whole.isWhole && whole.suspects.length > 5);
  // This machine lacks the beginning, and the other one the end.
  write(near, 'global-1', 2_500);
  write(far, 'global-2', 0, 3_000);
  assert.equal((await found(near)).isWhole, false);
  const there = new LogsInFolder(far);
  const asked: number[] = [];
  const together = await found(near, {
    askOthers: async ({ log, after }) => {
      asked.push(after);
      return [(await there.next(log, after)) ?? []].flat();
    },
  });
  assert.deepEqual(together, whole);
  assert.ok(asked.length >= 2);
});

test('what nodes have removed is read in the archive, from shortly before it began', async (t) => {
  const [all, trimmed] = [worldOf(t), worldOf(t)];
  write(all, 'global-1', 0);
  write(trimmed, 'global-1', 3_500);
  const archive = openSqliteArchive(join(trimmed.folder, 'archive.db'), 'undo');
  t.after(() => archive.close());
  const upTo = 3_800;
  assert.equal(
    (await archive.take({ log: 'economy', after: 0, upTo, atMs: 10 * upTo, lines: lines.slice(0, upTo) })).kind,
    'done',
  );
  const { lines: read, ...whole } = await found(all);
  const archived = new ArchivedLines(archive, played.cause.fromMs);
  assert.deepEqual(await found(trimmed, { archived }), { ...whole, lines: read });
  // A long log is not read from its beginning: what players had then stands for it.
  const late = new ArchivedLines(archive, played.cause.fromMs, 1_500);
  const { lines: fewer, ...same } = await found(trimmed, { archived: late });
  assert.ok(fewer < read);
  assert.deepEqual(same, whole);
});

test('the erasure of a player changes nothing of what is found', async (t) => {
  const world = worldOf(t);
  write(world, 'global-1', 0);
  const before = await found(world);
  const [first, last = { order: 0, atMs: 0 }] = [lines[0], lines.at(-1)];
  const facts = [{ of: ERASED, key: 1, row: {} }];
  const erasure = { ...markOf(RESUMED, last.order + 1, last.atMs), call: EDIT_ROWS, facts };
  const file = `books-economy-${String(first?.order).padStart(16, '0')}.bin`;
  appendFileSync(join(world.folder, 'global-1', file), encodeLine(erasure));
  assert.deepEqual(await found(world), before);
});
