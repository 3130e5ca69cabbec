// No replay brings back the audit lines before a checkpoint, so a power cut must never find the checkpoint without them.
import assert from 'node:assert/strict';
import fs, { mkdtempSync, rmSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { AuditHistoryFiles } from '../../../src/adapters/node/audit/audit-history.ts';
import { foldersOf } from '../../../src/host/node/node-storage.ts';
import type { Checkpoints } from '../../../src/runtime/checkpoints.ts';
import { nodeId } from '../../../src/base/id.ts';
import { emptyRecovered } from '../../../src/runtime/journal.ts';
import { onNodesOf } from '../../../src/services/topology/small-topology.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';
import { COVERED, markOf } from '../../../src/wire/staff/audit-log.ts';

const LOG = 'eu';
const PLAN = { id: nodeId(1), name: 'node-1', kind: 'region', host: '', peerPort: 0, httpPort: 0 } as const;
const CALL = { ...markOf(COVERED, 1, 0), call: 'give' };

function nodeIn(folder: string, hasOnlyCopy = true, failed = (cause: unknown): void => assert.fail(String(cause))) {
  const history = new AuditHistoryFiles(folder);
  const logger = { log() {}, close: async () => {} };
  const topology = onNodesOf(hasOnlyCopy ? 'one' : 'small', seedTopology({ world: 'a-world' }));
  const ports = foldersOf({ folder, topology, logger }, PLAN, history);
  return { history, ports, write: history.open(LOG, failed) };
}

function publish(checkpoints: Checkpoints, log: string, index: number): Promise<void> {
  return new Promise((done) => checkpoints.draft(log, { ...emptyRecovered().snapshot, index }).publishSoon(done));
}

/** Only audit files sync this way while no journal is written. */
function holdSyncs(t: TestContext) {
  const released = Promise.withResolvers<void>();
  const disk = { syncedBytes: 0, release: released.resolve };
  const { mock } = t.mock.method(fs, 'fdatasync', (fd: number, done: (cause: null) => void) => {
    const { size } = fs.fstatSync(fd);
    void released.promise.then(() => ((disk.syncedBytes = size), done(null)));
  });
  syncBuiltinESMExports();
  t.after(() => (mock.restore(), syncBuiltinESMExports()));
  return disk;
}

for (const kind of ['group', 'region'])
  for (const moment of ['at its last line', 'after its last line', 'after a replay'])
    test(`a ${kind}'s checkpoint ${moment} waits until the audit lines are durable`, async (t) => {
      const folder = mkdtempSync(join(tmpdir(), 'bm-covered-'));
      t.after(() => rmSync(folder, { recursive: true }));
      if (moment === 'after a replay') {
        const crashed = nodeIn(folder);
        crashed.write(CALL);
        await crashed.history.closeAll();
      }
      const { history, ports, write } = nodeIn(folder);
      const { checkpoints, journal } = kind === 'group' ? ports.openStorage() : ports.openCopy(LOG);
      const disk = holdSyncs(t);
      const index = moment === 'after its last line' ? 2 : 1;
      write(CALL);
      write(markOf(COVERED, index, 0));
      const syncedBefore = publish(checkpoints, LOG, index).then(() => disk.syncedBytes);
      // These take longer than a checkpoint that doesn't wait.
      for (const other of [1, 2, 3]) await publish(checkpoints, 'other', other);
      disk.release();
      const bytes = await syncedBefore;
      await history.closeAll();
      journal.close();
      assert.ok(bytes > 0);
    });

for (const hasOnlyCopy of [true, false])
  test(`after a failed sync, ${hasOnlyCopy ? 'an only copy ends before' : 'one of several copies writes'} its checkpoint`, async (t) => {
    const folder = mkdtempSync(join(tmpdir(), 'bm-covered-'));
    t.after(() => rmSync(folder, { recursive: true }));
    const { history, ports, write } = nodeIn(folder, hasOnlyCopy, () => {});
    const { checkpoints, journal } = ports.openStorage();
    const { mock } = t.mock.method(fs, 'fdatasync', (_: number, done: (cause: Error) => void) =>
      done(new Error('EIO')),
    );
    syncBuiltinESMExports();
    t.after(() => (mock.restore(), syncBuiltinESMExports()));
    const outcomes: unknown[] = [];
    t.mock.method(process, 'exit', (code: number) => void outcomes.push(code));
    t.mock.method(process.stderr, 'write', () => true);
    write(CALL);
    await publish(checkpoints, LOG, 1);
    await history.closeAll();
    journal.close();
    assert.deepEqual(outcomes, hasOnlyCopy ? [70] : []);
  });

test('a log that leaves a node with a waiting line reports no damage', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'bm-covered-'));
  t.after(() => rmSync(folder, { recursive: true }));
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const failures: unknown[] = [];
  const { history, write } = nodeIn(folder, false, (cause) => void failures.push(cause));
  write(CALL);
  history.remove(LOG);
  t.mock.timers.runAll();
  await history.closeAll();
  assert.deepEqual(failures, []);
});
