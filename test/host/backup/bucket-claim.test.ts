// Only one world writes to a bucket, and only its operators choose that bucket.
import assert from 'node:assert/strict';
import test from 'node:test';
import { type BackupOrder, withBackupOrders } from '../../../src/host/backup/backup-orders.ts';
import { ownerCheck, successorId } from '../../../src/host/backup/bucket-claim.ts';
import { KEYS } from '../../../src/host/backup/bucket-files.ts';
import { claimBucket } from '../../../src/host/backup/bucket-probe.ts';
import { isMarkedLost, markLostSites } from '../../../src/host/backup/lost-nodes.ts';
import { nodeId } from '../../../src/base/id.ts';
import { copiedId } from '../../../src/services/backup/backup-id.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';
import { MemoryBucket } from '../../../src/sim/machine/bucket.ts';
import type { NodeStatus } from '../../../src/wire/status/status.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

const claim = { id: 'first', world: 'test', probe: 'a' };

test('each restored world takes the bucket over, and no earlier one gets it back', async () => {
  const [bucket, clock] = [new MemoryBucket(), new VirtualClock()];
  const superseded: unknown[] = [];
  const worldWith = (id: string | undefined) =>
    ownerCheck(bucket, clock, {
      backupId: () => id,
      superseded: () => superseded.push(id),
      isGivenUp: async () => false,
    });
  await claimBucket(bucket, claim, false);
  await bucket.put(`${KEYS}1`, new Uint8Array(1));
  await assert.rejects(worldWith(copiedId('first', 'a'))(true), /belongs to another world/);
  await assert.rejects(worldWith('stranger')(true), /belongs to another world/);
  assert.deepEqual(superseded, [copiedId('first', 'a')]);
  let old = worldWith('first');
  for (const name of ['a', 'b']) {
    const restored = worldWith(await successorId(bucket, 'first', name, 0));
    const rival = worldWith(await successorId(bucket, 'first', 'rival', 0));
    await old(true);
    await restored(true);
    clock.advance(20_000);
    for (const fenced of [old, rival]) await assert.rejects(fenced(false), /belongs to another world/);
    await assert.rejects(claimBucket(bucket, claim, true), /another world/);
    old = restored;
  }
});

test('the nodes of a restored site close, unless a restore of the whole world has them again', async () => {
  const [bucket, clock] = [new MemoryBucket(), new VirtualClock()];
  const [old, living] = [nodeId(4), nodeId(1)];
  const topology = { ...seedTopology({ world: 'test' }), realms: [], backupId: 'first' };
  await claimBucket(bucket, claim, false);
  await markLostSites(bucket, { ...topology, lost: [old], retired: [old] });
  const closed: number[] = [];
  const check = (node: typeof old, backupId: string | undefined) =>
    ownerCheck(bucket, clock, {
      backupId: () => backupId,
      superseded: () => closed.push(node),
      isGivenUp: () => isMarkedLost(bucket, { ...topology, backupId: backupId ?? '' }, node),
    })(false);
  await check(living, 'first');
  await check(old, await successorId(bucket, 'first', 'a', 0));
  await assert.rejects(check(old, 'first'));
  assert.deepEqual(closed, [old]);
});

test("a key that a gateway's machine may have too can't redirect the backup", async () => {
  const change = { kind: 'set-backup', backup: { to: '/elsewhere', keepMs: 60_000 } } as const;
  const set: BackupOrder = { kind: 'set', change, revision: 1, by: 'a gateway' };
  const answer = async (order: BackupOrder, keyBytes: number, host: string): Promise<string> => {
    const seed = seedTopology({ world: 'test' });
    const topology = { ...seed, nodes: seed.nodes.map((node) => ({ ...node, host })) };
    const { answers } = withBackupOrders(
      { wordFor: () => '', answers: new Map() },
      {
        topology: () => topology,
        status: () => ({}) as NodeStatus,
        markMoment: () => undefined,
        changeTopology: async () => ({ kind: 'done', topology, isChanged: true }),
      },
      { key: new Uint8Array(keyBytes).fill(1), isSupervised: false },
    );
    const query = new URLSearchParams({ order: JSON.stringify(order) }).toString();
    return new TextDecoder().decode(await answers.get('/v1/backup')?.(query));
  };
  for (const order of [set, { kind: 'probe', to: '/elsewhere', claim } as const])
    assert.match(await answer(order, 32, 'a.example'), /refused.*before 0\.3\.0/);
  assert.match(await answer(set, 64, 'a.example'), /done/);
  assert.match(await answer(set, 32, '127.0.0.1'), /done/);
});
