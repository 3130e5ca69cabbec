// The audit history follows its log to other nodes, and a drain waits for that.
import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';

import { AuditHistoryFiles } from '../../../src/adapters/node/audit/audit-history.ts';
import { readAuditLog } from '../../../src/adapters/node/audit/audit-log-file.ts';
import { nodeId } from '../../../src/base/id.ts';
import { withLost } from '../../../src/host/repair/promoting.ts';
import { unfinishedChanges } from '../../../src/services/changes/unfinished-changes.ts';
import { type TopologyChange, withChange } from '../../../src/services/changes/changes.ts';
import { type AuditLine, markOf, RESUMED } from '../../../src/wire/staff/audit-log.ts';
import { ChangingWorld } from '../../support/changing-world.ts';
import { PATIENCE_MS } from '../../support/wait-until.ts';

/** Only the node `keeper` writes the lines of `log`. The others get gaps, and can't copy while `disk.isBusy`. */
async function worldWith(t: TestContext, log: string, keeper: number) {
  const home = mkdtempSync(join(tmpdir(), 'bm-keeper-'));
  t.after(() => rmSync(home, { recursive: true }));
  const disk = { isBusy: true };
  const world = new ChangingWorld({}, [], undefined, (id) => {
    mkdirSync(join(home, String(id)), { recursive: true });
    const history = new AuditHistoryFiles(join(home, String(id)));
    const read = history.read.bind(history);
    history.read = async (...asked) => (disk.isBusy ? new Uint8Array(0) : read(...asked));
    const write = history.open(log, (cause) => assert.fail(String(cause)));
    t.after(() => write.close?.());
    const own = (line: AuditLine): void =>
      write(id === keeper || line.facts === undefined ? line : markOf(RESUMED, line.order, line.atMs));
    return { history, openBooks: (name) => (name === log ? own : () => {}) };
  });
  await world.ready();
  const running = world.latestTopology.nodes.map(({ name }) => name);
  return {
    world,
    disk,
    change: (change: TopologyChange) => world.change((now) => withChange(now, change, { running })),
    has: (id: number, text: string) => JSON.stringify([...readAuditLog(join(home, String(id)))]).includes(text),
    /** The files need real time, and the nodes need virtual time. */
    async until(isSo: () => boolean): Promise<void> {
      for (const endMs = performance.now() + PATIENCE_MS; !isSo(); await sleep(1)) {
        assert.ok(performance.now() < endMs, `waited in vain for ${String(isSo)}`);
        await world.clock.live(50);
      }
    },
  };
}

test('a drain waits for the only node that has a history, even while that node is down', async (t) => {
  const { world, disk, change, has, until } = await worldWith(t, 'auth', 2);
  await world.player('annabel');
  await until(() => has(2, 'annabel'));
  await change({ kind: 'drain-nodes', nodes: ['global-2'] });
  await until(() => unfinishedChanges(world.latestTopology).join() === 'global-2 is handing over the audit history');
  await world.kill(nodeId(2));
  const troubles = () => JSON.stringify([...world.nodes.values()].map((node) => node.status().troubles));
  await until(() => troubles().includes('global-2, which may have the only audit history of auth'));
  disk.isBusy = false;
  world.join(nodeId(2));
  await until(() => world.latestTopology.drained !== undefined);
  assert.deepEqual(
    world.latestTopology.groups[0]?.members.map((id) => has(id, 'annabel')),
    [true, true, true],
  );
  assert.deepEqual(world.latestTopology.revoked, [{ name: 'global-2', below: 9 }]);
});

test('a dead node is drained if others have its history', async (t) => {
  const { world, change, until } = await worldWith(t, 'auth', 1);
  await world.player('annabel');
  await world.kill(nodeId(2));
  await change({ kind: 'drain-nodes', nodes: ['global-2'] });
  await until(() => world.latestTopology.drained !== undefined);
});

test("a region's former copy removes its history once all copies have it", async (t) => {
  const { world, disk, has, until } = await worldWith(t, 'eu', 9);
  const { link, session } = await world.player('annabel');
  assert.equal((await link.call('chat.say', { channel: 'region', text: 'hello' }, `${session}.1`))['kind'], 'done');
  await until(() => has(9, 'hello'));
  await world.want('eu', [8, 7, 6]);
  await until(() => !world.copiesOf('eu').has(nodeId(9)));
  disk.isBusy = false;
  await until(() => !has(9, 'hello'));
  assert.deepEqual(
    [6, 7, 8].map((id) => has(id, 'hello')),
    [true, true, true],
  );
});

test('the audit log of a grown world says that a member was given up', async (t) => {
  const { world, has, until } = await worldWith(t, 'world', 3);
  await world.change((now) => ({ ...now, drained: ['spare'] }));
  await world.kill(nodeId(2));
  const later = withLost(world.latestTopology, [nodeId(2)], world.clock.wallMs());
  for (const node of world.nodes.values()) node.adopt(later);
  await until(() => has(3, 'accept-loss') && has(3, 'isGivenUp'));
});
