// The limit on the audit logs of regions: which files go, which worlds have it, and what readers learn meanwhile.
import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { openArchive } from '../../../src/adapters/archive/open.ts';
import {
  auditFileOf,
  auditFilesBeyond,
  readAuditLog,
  removeAuditFiles,
  trimAuditLog,
} from '../../../src/adapters/node/audit/audit-log-file.ts';
import { AuditHistoryFiles } from '../../../src/adapters/node/audit/audit-history.ts';
import { auditPages } from '../../../src/adapters/node/audit/audit-log-pages.ts';
import { systemClock } from '../../../src/adapters/node/clock.ts';
import { systemEntropy } from '../../../src/adapters/node/keys/secrets.ts';
import type { Terminal } from '../../../src/adapters/node/terminal.ts';
import { fillArchive } from '../../../src/host/archive/command.ts';
import { clearForRebuild } from '../../../src/host/archive/rebuild.ts';
import { auditCopiesIn } from '../../../src/host/audit/audit-lines.ts';
import { missingHistory } from '../../../src/host/audit/missing-history.ts';
import { type RegionHistory, removeSurplus, surplusFiles } from '../../../src/host/audit/region-history.ts';
import { saidBefore, saidInArchive } from '../../../src/host/audit/said-before.ts';
import { keepForgetting } from '../../../src/host/audit/forgetting.ts';
import { storyAbout } from '../../../src/host/staff/audit.ts';
import { nodeCommand, planWorld, saveWorld, type WorldPlanOptions } from '../../../src/host/core/world-folder.ts';
import { zoneName } from '../../../src/services/topology/growth.ts';
import { type AuditLine, encodeLine, RESUMED } from '../../../src/wire/staff/audit-log.ts';
import { ReadSpans } from '../../../src/wire/staff/audit-spans.ts';
import { batchOf, valueOf } from '../../support/archive-contract.ts';

const DAY_MS = 86_400_000;
const FILE_BYTES = 10_000;
const TRIMMED_NOTE = 'This history lacks entries 1 to 29 of eu, because the audit log was trimmed.';

function emptyFolder(t: TestContext) {
  const home = mkdtempSync(join(tmpdir(), 'bm-region-history-'));
  t.after(() => rmSync(home, { recursive: true }));
  const start = (more: Partial<WorldPlanOptions> = {}) => {
    const world = planWorld({ folder: home, basePort: undefined, entropy: systemEntropy, ...more });
    saveWorld(world);
    return world;
  };
  return { home, start };
}

function said(order: number): AuditLine {
  const facts = [{ of: 'chat', key: order, row: { channel: 'all', player: 7, text: 'a'.repeat(FILE_BYTES - 200) } }];
  return { order, atMs: order * DAY_MS, call: 'chat.say', player: 7, commandId: '', moves: [], facts };
}

/** Each position is a file of its own, which was written on the day of that number. */
function nodeWith(t: TestContext, logs: Readonly<Record<string, readonly number[]>>) {
  const { home, start } = emptyFolder(t);
  const [{ topology }, folder] = [start(), join(home, 'eu')];
  mkdirSync(folder);
  const write = (log: string, order: number): void => {
    const [file, atMs] = [auditFileOf(folder, log, order), order * DAY_MS];
    writeFileSync(file, encodeLine(said(order)));
    utimesSync(file, atMs / 1_000, atMs / 1_000);
  };
  for (const [log, orders] of Object.entries(logs)) for (const order of orders) write(log, order);
  /** Returns the lines that are left. */
  const keep = (files: number, archiving?: RegionHistory['archiving'], day = 100): string => {
    const history = { folder, bytesMax: files * FILE_BYTES, archiving, topology: () => topology };
    removeAuditFiles(folder, surplusFiles(history, day * DAY_MS));
    assert.deepEqual(surplusFiles(history, day * DAY_MS), [], 'a second look finds nothing');
    const left = [...readAuditLog(folder)].filter(({ line }) => line.call !== RESUMED);
    return left.map(({ group, line }) => `${group} ${line.order}`).join(', ');
  };
  return { home, folder, topology, start, write, keep };
}

/** The node has the lines 10 to 50 of `eu`, and the archive has skipped line 30. */
async function archiveWithGap(t: TestContext) {
  const node = nodeWith(t, { eu: [10, 20, 30, 40, 50] });
  const { home, folder, topology } = node;
  const task = { address: 'sqlite:', world: topology.world, worldFolder: home, folder };
  const archive = await openArchive(task.address, { ...task, folder: home });
  t.after(() => archive.close());
  valueOf(await archive.take(batchOf([10, 20].map(said), 0, 'eu')));
  valueOf(await archive.take({ ...batchOf([], 20, 'eu'), upTo: 30, hasGap: true }));
  valueOf(await archive.take(batchOf([40, 50].map(said), 30, 'eu')));
  const terminal = { print() {}, note() {} } as unknown as Terminal;
  return {
    ...node,
    archive,
    task,
    /** Returns the first position of each removed file. */
    async trim(world = task.world) {
      const nowMs = Date.now() + 2 * DAY_MS;
      const files = surplusFiles({ folder, bytesMax: 0, archiving: undefined, topology: () => topology }, nowMs);
      return (await removeSurplus({ folder, files, archive: { ...task, world }, nowMs })).map(({ from }) => from);
    },
    rebuild: () => fillArchive({ folder: home, address: task.address, isRebuilt: true, isJson: false }, terminal),
    messages: async () => valueOf(await archive.said(7)).map(({ number }) => number),
  };
}

test('the oldest files of all regions and merged zones go first, and the newest of each stays', (t) => {
  const { keep } = nodeWith(t, { eu: [10, 30, 50], 'eu-19': [20, 40] });
  assert.equal(keep(5), 'eu 10, eu 30, eu 50, eu-19 20, eu-19 40');
  assert.equal(keep(3), 'eu 30, eu 50, eu-19 40');
  assert.equal(keep(0), 'eu 50, eu-19 40');
});

test("the audit logs of groups neither go nor count, even if the topology doesn't know them", (t) => {
  const { keep } = nodeWith(t, { economy: [1, 2], eu: [10, 20], 'site-7': [3, 4] });
  assert.equal(keep(2), 'economy 1, economy 2, eu 10, eu 20, site-7 3, site-7 4');
  assert.equal(keep(0), 'economy 1, economy 2, eu 20, site-7 3, site-7 4');
});

test('a file stays until the archive has passed it, and it is a day old', (t) => {
  const { keep } = nodeWith(t, { eu: [10, 20, 30, 40] });
  const archive = { standing: (log: string) => ({ log, place: 35, lagMs: 0 }), trouble: undefined };
  assert.equal(keep(0, { ...archive, standing: () => undefined }), 'eu 10, eu 20, eu 30, eu 40');
  assert.equal(keep(0, { ...archive, trouble: 'it is down' }), 'eu 10, eu 20, eu 30, eu 40');
  assert.equal(keep(0, archive, 20.5), 'eu 20, eu 30, eu 40');
  assert.equal(keep(0, archive), 'eu 30, eu 40');
});

test('lines that the archive has skipped stay until a rebuild adds them to the rows of trimmed lines', async (t) => {
  const { archive, messages, rebuild, trim } = await archiveWithGap(t);
  await assert.rejects(trim('another world'), /can't say what it has/);
  assert.deepEqual([await trim(), await trim()], [[10, 20], []]);
  for (let run = 0; run < 2; run++) assert.deepEqual([await rebuild(), await messages()], [0, [10, 20, 30, 40, 50]]);
  assert.deepEqual(valueOf(await archive.gaps()), [{ log: 'eu', after: 20, upTo: 29 }]);
  assert.deepEqual(await trim(), [29, 30, 40]);
});

test('a node warns when it keeps history above its limit for the archive', async (t) => {
  const { folder, task, topology } = await archiveWithGap(t);
  const events: string[] = [];
  const asleep = Promise.withResolvers<void>();
  const wakeAt = () => {
    asleep.resolve();
    return () => {};
  };
  const logger = { log: (_: string, event: string) => void events.push(event) };
  const ports = { clock: { ...systemClock, wakeAt }, logger, files: new AuditHistoryFiles(folder), archive: task };
  void keepForgetting({ folder, bytesMax: 0, archiving: undefined, topology: () => topology }, ports);
  await asleep.promise;
  assert.deepEqual(events, ['audit-log-trimmed', 'audit-log-kept-for-archive']);
});

test("a rebuild doesn't go back to a former copy's lines, if later ones were trimmed", async (t) => {
  const { archive, home, keep, start } = await archiveWithGap(t);
  keep(0);
  mkdirSync(join(home, 'eu.retired-1'));
  writeFileSync(auditFileOf(join(home, 'eu.retired-1'), 'eu', 10), encodeLine(said(10)));
  valueOf(await clearForRebuild(archive, start()));
  assert.equal(valueOf(await archive.places()).get('eu')?.place, 49);
});

test('a rebuild keeps the logs that only other machines have, because they may have trimmed them', async (t) => {
  const { archive, folder, messages, start } = await archiveWithGap(t);
  valueOf(await archive.take(batchOf([said(1)], 0, 'economy')));
  rmSync(folder, { recursive: true });
  valueOf(await clearForRebuild(archive, { ...start(), here: ['na'] }));
  assert.deepEqual(await messages(), [1, 10, 20, 40, 50]);
  valueOf(await clearForRebuild(archive, start()));
  assert.deepEqual(await messages(), [], 'a world on one machine has lost those logs');
});

test('a rebuild changes nothing if a group was trimmed', async (t) => {
  const { folder, messages, rebuild, write } = await archiveWithGap(t);
  for (const order of [1, 5]) write('economy', order);
  trimAuditLog(folder, { mayGo: ({ log }) => log === 'economy' });
  assert.deepEqual([await rebuild(), await messages()], [1, [10, 20, 40, 50]]);
});

test('a rebuild changes nothing if the archive has lost entries of a trimmed region', async (t) => {
  const { archive, start, topology, trim, write } = await archiveWithGap(t);
  await trim();
  valueOf(await archive.take(batchOf([said(55)], 50, 'eu')));
  write('eu', 60);
  const rewind = { cause: 'loss', id: 'a', atMs: 58 * DAY_MS, kept: null, keepsKeys: false } as const;
  const answer = await clearForRebuild(archive, { ...start(), topology: { ...topology, rewind } });
  assert.match(answer.kind === 'done' ? '' : answer.why, /entries of eu that this world has lost/);
  assert.equal(valueOf(await archive.places()).get('eu')?.place, 55);
});

test('the next look finishes a trim that a crash has cut off, even if there is room now', (t) => {
  const { keep, write } = nodeWith(t, { eu: [10, 20, 30, 40] });
  keep(2);
  for (const left of [[10, 20], [10]]) {
    for (const order of left) write('eu', order);
    assert.equal(keep(9), 'eu 30, eu 40');
  }
});

test('a reader that a trim overtakes says what it lacks', async (t) => {
  const { folder, keep } = nodeWith(t, { eu: [10, 20, 30] });
  const listed = auditFilesBeyond(folder, () => undefined);
  keep(0);
  const read = new ReadSpans('eu', 0);
  for await (const page of auditPages(listed)) read.note(page);
  assert.deepEqual(missingHistory(read.all, []), { beganLate: false, missing: [], expected: [TRIMMED_NOTE] });
});

test('after a trim, an export and a new archive say what they lack, and the history of goods is whole', async (t) => {
  const { home, keep, topology } = nodeWith(t, { eu: [10, 20, 30] });
  keep(0);
  const { rows, spans } = await saidBefore(home, 7);
  assert.deepEqual([rows.map(({ key }) => key), missingHistory(spans, []).expected], [['eu/30'], [TRIMMED_NOTE]]);

  const notes: string[] = [];
  const terminal = { print() {}, note: (text: string) => void notes.push(text) } as unknown as Terminal;
  const options = { folder: home, address: 'sqlite:', isRebuilt: false, isJson: false };
  assert.equal(await fillArchive(options, terminal), 0);
  assert.match(notes.join(), /The archive lacks some entries of eu,/);

  const archived = { folder: home, others: undefined, topology: { ...topology, engines: { archive: 'sqlite:' } } };
  const { missing, expected } = await storyAbout(
    { kind: 'player', id: 7 },
    { ...archived, clock: systemClock },
    terminal,
  );
  assert.deepEqual([missing, expected], [[], []]);
});

test("trimmed lines are a fault until the archive has passed them, because another machine's may have them", async (t) => {
  const { home, keep, topology } = nodeWith(t, { eu: [10, 20, 30] });
  keep(0);
  const member = join(home, 'global-1');
  mkdirSync(member);
  for (const order of [10, 20, 30]) writeFileSync(auditFileOf(member, 'economy', order), encodeLine(said(order)));
  trimAuditLog(member, { mayGo: () => true });
  const world = { folder: home, basePort: 0, topology: { ...topology, engines: { archive: 'sqlite:' } } };
  const terminal = { print() {}, note() {} } as unknown as Terminal;
  const gaps = async () => [
    missingHistory((await saidBefore(home, 7)).spans, [], await saidInArchive(world, 7)),
    await storyAbout({ kind: 'player', id: 7 }, { ...world, others: undefined, clock: systemClock }, terminal),
  ];
  for (const { missing } of await gaps())
    assert.match(missing.join(), /1 to 29 of \w+ were trimmed, .*Another machine/);
  await fillArchive({ folder: home, address: 'sqlite:', isRebuilt: false, isJson: false }, terminal);
  for (const { missing, expected } of await gaps()) assert.deepEqual([missing, expected.length], [[], 1]);
});

test('a new world has a limit, and a stored world keeps what it had until an operator names another', (t) => {
  const { start } = emptyFolder(t);
  const limits = [undefined, undefined, Infinity, undefined, 5e8, undefined].map(
    (regionHistoryBytes) =>
      /--region-history (\S+)/.exec(nodeCommand(start({ regionHistoryBytes }), 'eu').join(' '))?.[1],
  );
  assert.deepEqual(limits, ['2000.000MB', '2000.000MB', undefined, undefined, '500.000MB', '500.000MB']);
});

test('nodes that ran without a supervisor get no limit when one takes them over', (t) => {
  const { home, start } = emptyFolder(t);
  mkdirSync(join(home, 'eu'));
  assert.equal(start({ here: ['eu'] }).regionHistoryBytes, undefined);
});

test("a combined node's history of goods includes a shard that the world's folder doesn't list yet", (t) => {
  const { home, start } = emptyFolder(t);
  start({ topologyName: 'small' });
  const folder = join(home, 'node-1');
  mkdirSync(folder);
  for (const log of ['economy', 'economy-2', 'eu', zoneName('eu', 120)]) writeFileSync(auditFileOf(folder, log, 1), '');
  const logsOf = (kind: 'global' | 'region'): readonly string[] => auditCopiesIn(home, kind).map(([log]) => log);
  assert.deepEqual(logsOf('global'), ['economy', 'economy-2']);
  assert.deepEqual(logsOf('region'), ['eu', zoneName('eu', 120)]);
});
