// Books of several members on their way into an archive.
import assert from 'node:assert/strict';
import { appendFileSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { openSqliteArchive } from '../../src/adapters/archive/sqlite.ts';
import { AuditLogReader } from '../../src/adapters/node/audit/audit-log-file.ts';
import { type LogProgress, Projector, type ProjectorOptions } from '../../src/host/archive/projector.ts';
import type { Archive } from '../../src/runtime/ports.ts';
import { type AuditLine, COVERED, encodeLine, markOf, RESUMED } from '../../src/wire/staff/audit-log.ts';
import { ERASED } from '../../src/wire/personal.ts';
import { valueOf } from '../support/archive-contract.ts';

const AT = 1_700_000_000_000;

interface Bench {
  readonly archive: Archive;
  /** Writes lines of `economy` at a member, into the file that begins there. */
  write(member: string, first: number, lines: readonly AuditLine[]): void;
  projector(members: readonly string[], options?: Partial<ProjectorOptions>): Projector;
  /** Who has item 1 had, in order. */
  story(): Promise<readonly number[]>;
}

function bench(t: TestContext): Bench {
  const home = mkdtempSync(join(tmpdir(), 'bm-projector-'));
  const archive = openSqliteArchive(join(home, 'archive.db'), 'a-world');
  t.after(async () => {
    await archive.close();
    rmSync(home, { recursive: true, force: true });
  });
  return {
    archive,
    write(member, first, lines) {
      mkdirSync(join(home, member), { recursive: true });
      const file = join(home, member, `books-economy-${String(first).padStart(16, '0')}.bin`);
      for (const line of lines) appendFileSync(file, encodeLine(line));
    },
    projector(members, options = {}) {
      const readers = members.map((member) => new AuditLogReader(join(home, member)));
      return new Projector({ archive, readers, isOurs: () => true, mayPassGap: () => false, ...options });
    },
    async story() {
      const story = valueOf(await archive.story({ kind: 'item', id: 1 }));
      return story.flatMap(({ line }) => line.moves.map(({ to }) => to));
    },
  };
}

/** Item 1 comes to the player whose number is the place. */
function passed(...places: readonly number[]): readonly AuditLine[] {
  return places.map((order) => ({
    order,
    atMs: AT + order,
    call: 'trade.give',
    player: 1,
    commandId: '',
    moves: [{ from: 1, to: order, isLocked: false, item: 1, kind: 'rope' }],
  }));
}

const gapUpTo = (place: number): AuditLine => markOf(RESUMED, place, AT);

test('books that grow over several files are entered in order, and each line once', async (t) => {
  const { write, projector, story } = bench(t);
  write('a', 1, passed(1, 2, 5));
  const first = projector(['a']);
  assert.deepEqual(valueOf(await first.round()), [{ log: 'economy', place: 5, atMs: AT + 5, isBehind: false }]);
  write('a', 1, [...passed(6), markOf(COVERED, 8, AT + 8)]);
  write('a', 9, passed(9, 12));
  assert.equal(valueOf(await first.round())[0]?.place, 12);
  assert.equal(valueOf(await projector(['a']).round())[0]?.place, 12);
  assert.deepEqual(await story(), [1, 2, 5, 6, 9, 12]);
});

test('an archive is as far behind as the first line is old that it lacks, and not as the last one that it has', async (t) => {
  const { write, projector } = bench(t);
  const reported: (number | undefined)[] = [];
  const options = { notify: ({ nextAtMs }: LogProgress) => void reported.push(nextAtMs) };
  write('a', 1, passed(3));
  await projector(['a'], options).round();
  // A quiet night lies between them.
  write('a', 1, passed(40_000_000));
  await projector(['a'], options).round();
  assert.deepEqual(reported, [AT + 3, undefined, AT + 40_000_000, undefined]);
});

test('what one member was never told is taken from another', async (t) => {
  const { write, projector, story } = bench(t);
  write('a', 1, [...passed(1, 2), gapUpTo(6), ...passed(7)]);
  write('b', 1, [...passed(1, 2, 4, 6), gapUpTo(9), ...passed(10)]);
  assert.equal(valueOf(await projector(['a', 'b']).round())[0]?.place, 7);
  assert.deepEqual(await story(), [1, 2, 4, 6, 7]);
});

test('what no member has is waited for, and then marked as missing', async (t) => {
  const { archive, write, projector, story } = bench(t);
  write('a', 1, [...passed(1), gapUpTo(6), ...passed(7)]);
  assert.deepEqual(valueOf(await projector(['a']).round()), [
    { log: 'economy', place: 1, atMs: AT + 1, isBehind: true, nextAtMs: AT },
  ]);
  assert.equal(valueOf(await projector(['a'], { mayPassGap: () => true }).round())[0]?.place, 7);
  assert.deepEqual(await story(), [1, 7]);
  valueOf(await archive.clear());
  assert.deepEqual(await story(), []);
});

test('two who enter the same books at the same time enter them once', async (t) => {
  const { write, projector, story } = bench(t);
  const places = Array.from({ length: 30_000 }, (_, place) => place + 1);
  write('a', 1, passed(...places.slice(0, 20_000)));
  write('a', 20_001, passed(...places.slice(20_000)));
  const both = [projector(['a']), projector(['a'])];
  await Promise.all(both.map((each) => each.round()));
  assert.equal(valueOf(await projector(['a']).round())[0]?.place, 30_000);
  assert.deepEqual(await story(), places);
});

test('a log that another one enters is only looked at', async (t) => {
  const { write, projector, story } = bench(t);
  write('a', 1, passed(1, 2));
  assert.equal(valueOf(await projector(['a'], { isOurs: () => false }).round())[0]?.isBehind, true);
  assert.deepEqual(await story(), []);
});

test('an archive forgets what an erased player wrote, whenever it comes to that line', async (t) => {
  const { archive, write, projector } = bench(t);
  const line = (order: number, ...facts: NonNullable<AuditLine['facts']>): AuditLine => ({
    order,
    atMs: AT + order,
    call: '',
    player: 0,
    commandId: '',
    moves: [],
    facts,
  });
  const said = (order: number, player: number): AuditLine =>
    line(order, { of: 'chat', key: order, row: { channel: 'region', player, text: `said by ${player}` } });
  write('one', 1, [said(1, 4), said(2, 5), line(3, { of: ERASED, key: 4, row: {} }), said(4, 5)]);
  const steps: string[] = [];
  const watched: Pick<Archive, 'places' | 'take' | 'erase'> = {
    places: () => archive.places(),
    take: (batch) => (steps.push(`lines up to ${batch.upTo}`), archive.take(batch)),
    erase: (log, players) => (steps.push(`erased ${players.join()}`), archive.erase(log, players)),
  };
  await projector(['one'], { archive: watched }).round();
  assert.deepEqual(steps, ['lines up to 2', 'erased 4', 'lines up to 4']);
});
