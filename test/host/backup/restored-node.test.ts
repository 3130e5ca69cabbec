// A restored realm's new node waits for its world's bucket, and writes into no other.
import assert from 'node:assert/strict';
import test from 'node:test';
import { OWNER, putJson } from '../../../src/host/backup/bucket-files.ts';
import { fetchLogs } from '../../../src/host/backup/restored-node.ts';
import { rewindByLoss } from '../../../src/services/topology/rewind.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';
import { MemoryBucket } from '../../../src/sim/machine/bucket.ts';

const topology = { ...seedTopology({ world: 'test' }), backupId: 'first' };
const plan = topology.nodes[0] ?? assert.fail();
const logs = topology.groups.map(({ number }) => number);
const loss = { lost: [], rewind: rewindByLoss(undefined, 2) };
const restore = { realm: 'eu', timeline: '1-a', atMs: 1_000, logs, awaited: [plan.id], isBack: false, ...loss };
const fetchFrom = (bucket: MemoryBucket) =>
  fetchLogs(bucket, { topology, restore, plan }, { data: '/unused', report: () => {} });

async function bucketOf(id: string): Promise<MemoryBucket> {
  const bucket = new MemoryBucket();
  await putJson(bucket, OWNER, { id, world: 'test', probe: 'a' });
  return bucket;
}

test('a new node waits for an empty or a foreign bucket, and leaves it as it is', async () => {
  for (const [bucket, why] of [
    [new MemoryBucket(), /isn't mounted/],
    [await bucketOf('stranger'), /another world/],
    [await bucketOf('first.1.a.7'), /another world/],
  ] as const) {
    const before = await bucket.list('');
    await assert.rejects(fetchFrom(bucket), { kind: 'away', why });
    assert.deepEqual(await bucket.list(''), before);
  }
});

test('a log counts as missing only if the bucket has stayed', async () => {
  const bucket = await bucketOf('first');
  await assert.rejects(fetchFrom(bucket), { kind: 'absent' });
  const list = bucket.list.bind(bucket);
  bucket.list = (...words) => bucket.remove([OWNER]).then(() => list(...words));
  await assert.rejects(fetchFrom(bucket), { kind: 'away' });
});
