// A snapshot travels with several chunks on their way at once.
import assert from 'node:assert/strict';
import test from 'node:test';
import { CHUNKS_IN_FLIGHT_MAX } from '../../../src/protocols/raft/snapshot-window.ts';
import { Cluster, type ClusterOptions } from '../../support/raft-cluster.ts';

const CHUNK_BYTES = 500;
const ONE_WAY_MS = 20;

/** Brings an empty follower up to date. `meanwhile` runs once, in the middle of the transfer. */
function transfer(options: Partial<ClusterOptions>, meanwhile: 'restart' | 'nothing' = 'nothing') {
  const delays = { delayMsMin: ONE_WAY_MS, delayMsMax: ONE_WAY_MS };
  const cluster = new Cluster({ size: 3, seed: 12, ...delays, ...options, raft: { snapshotChunkBytes: CHUNK_BYTES } });
  const leader = cluster.elect();
  const late = cluster.live.find(({ id }) => id !== leader.id) ?? assert.fail();
  cluster.crash(late);
  late.stored = { hardState: late.stored.hardState, snapshot: undefined, entries: [] };
  for (let i = 0; i < 10; i++) cluster.propose(leader, 'y'.repeat(1_000));
  cluster.run(1_000);
  cluster.checkpoint(leader, 0);
  cluster.restart(late);
  const chunks = () => cluster.sent.flatMap(({ message }) => (message.kind === 'snapshot' ? [message] : []));
  cluster.until(() => chunks().length > 0, 5_000, 'the transfer has begun');
  const beganMs = cluster.nowMs;
  if (meanwhile === 'restart') {
    cluster.until(() => chunks().length > 40, 5_000, 'half is sent');
    cluster.crash(late);
    cluster.restart(late);
  }
  cluster.until(() => late.appliedIndex === leader.appliedIndex, 30_000, 'the follower has caught up');
  const needed = Math.ceil((chunks()[0]?.totalBytes ?? 0) / CHUNK_BYTES);
  return { needed, sent: chunks().length, roundTrips: (cluster.nowMs - beganMs) / (2 * ONE_WAY_MS) };
}

test('a round trip carries several chunks, but no more than the window, and none twice', () => {
  const { needed, sent, roundTrips } = transfer({});
  assert.equal(sent, needed);
  assert.ok(roundTrips < needed / 4 && roundTrips >= needed / CHUNKS_IN_FLIGHT_MAX, `${roundTrips} for ${needed}`);
});

test('a snapshot arrives although chunks are lost, doubled and out of order, without a flood', () => {
  const { needed, sent } = transfer({ lost: 50, doubled: 50, delayMsMin: 1 });
  assert.ok(sent < 4 * needed, `${sent} for ${needed}`);
});

test('a follower that restarts half way is sent the snapshot from its beginning', () => {
  const { needed, sent } = transfer({}, 'restart');
  assert.ok(sent > needed && sent < 2 * needed, `${sent} for ${needed}`);
});
