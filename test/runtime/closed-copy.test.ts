// A copy that closes on a real disk, while its node goes on.
import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';

import { systemClock } from '../../src/adapters/node/clock.ts';
import { openFolder, setAside } from '../../src/adapters/node/files/disk.ts';
import { nodeId } from '../../src/base/id.ts';
import { ReplicaSet } from '../../src/runtime/replica-set.ts';
import type { GroupAnswer } from '../../src/wire/peers/peer.ts';
import { summing } from '../support/copies.ts';
import { openCopyStorage } from '../support/copy-storage.ts';
import { MemoryNetwork } from '../support/memory-peers.ts';
import { VirtualClock } from '../support/virtual-clock.ts';

test('a closed copy answers who waits, and its folder moves only after the checkpoint under way', async (t) => {
  const parent = mkdtempSync(join(tmpdir(), 'bm-closed-'));
  t.after(() => rmSync(parent, { recursive: true }));
  const self = nodeId(6);
  const set = new ReplicaSet({
    number: 101,
    name: 'eu',
    self,
    copies: [self],
    machine: summing(),
    storage: openCopyStorage(openFolder(join(parent, 'eu'), (sentence) => assert.fail(sentence))),
    clock: systemClock,
    peers: new MemoryNetwork(new VirtualClock()).join(self),
    logger: { log() {} },
    life: 1,
    lease: 'always',
    onNotices() {},
    fail: (cause) => assert.ifError(cause),
  });
  const add = (): Promise<GroupAnswer> => new Promise((resolve) => set.propose(Uint8Array.of(1), resolve));
  set.start();
  assert.equal((await add()).kind, 'answered');

  const waiting = add();
  assert.ok(set.takeCheckpoint());
  await new Promise<void>((resolve) => set.close(resolve));
  const names = readdirSync(setAside(parent, 'eu') ?? assert.fail());
  assert.ok(
    names.some((name) => /^checkpoint-.*\.bin$/.test(name)),
    names.join(),
  );
  assert.deepEqual([(await waiting).kind, (await add()).kind], ['uncertain', 'unavailable']);
});
