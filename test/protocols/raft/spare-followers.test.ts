// A busy leader batches the entries for followers that its commits don't need.
import assert from 'node:assert/strict';
import test from 'node:test';
import { LATE_COMMIT_MS } from '../../../src/base/spare-batches.ts';
import { successorsOf } from '../../../src/protocols/raft/spare-followers.ts';
import { RAFT_DEFAULTS, type RaftOptions } from '../../../src/protocols/raft/state.ts';
import { Cluster, type Member } from '../../support/raft-cluster.ts';

const SPARE_MS = 25;
const ROUND_TRIP_MS = 2;
const COMMANDS = 100;
const SEEDS = [1, 2, 3, 4, 5, 6];

/** One caller has just made many commands in a row. */
function busyGroup(seed: number, raft: Partial<RaftOptions> = { spareEveryMs: SPARE_MS }) {
  const cluster = new Cluster({ size: 5, seed, delayMsMin: 1, delayMsMax: 1, syncMsMax: 0, raft });
  const leader = cluster.elect();
  cluster.run(500);
  cluster.sent.length = 0;
  const commit = (withinMs: number) => {
    const index = cluster.propose(leader, 'a command') ?? assert.fail();
    cluster.until(() => leader.node.commit >= index, withinMs, 'the commit');
  };
  for (let count = 0; count < COMMANDS; count++) commit(ROUND_TRIP_MS);
  const batchesTo = ({ id }: Member) =>
    cluster.sent.filter(({ to, message }) => to === id && message.kind === 'append' && message.entries.length > 0)
      .length;
  const followers = successorsOf(leader.id, cluster.ids).map((id) => cluster.member(id));
  const spares = followers.filter((member) => batchesTo(member) < COMMANDS / 5);
  return { cluster, leader, commit, followers, spares, needed: followers.filter((each) => !spares.includes(each)) };
}

test('spare followers get few batches, and have all entries soon after the last one', () => {
  for (const seed of SEEDS) {
    const { cluster, leader, spares } = busyGroup(seed);
    assert.ok(spares.length >= 1, `seed ${seed}`);
    cluster.until(() => spares.every(({ node }) => node.last === leader.node.last), SPARE_MS + 1, 'all entries');
  }
});

test('by default, each follower gets each entry at once', () => {
  assert.deepEqual(busyGroup(1, {}).spares, []);
});

test('if needed followers hang, one commit waits for the next batch, and later ones wait for nothing', () => {
  for (const seed of SEEDS) {
    const { commit, needed } = busyGroup(seed);
    for (const member of needed.slice(0, 2)) member.frozen = true;
    commit(SPARE_MS + ROUND_TRIP_MS);
    for (let count = 0; count < 20; count++) commit(ROUND_TRIP_MS);
  }
});

test('a late commit brings the next batch sooner', () => {
  for (const seed of SEEDS) {
    const { commit, needed } = busyGroup(seed, { spareEveryMs: 1_000 });
    for (const member of needed.slice(0, 2)) member.frozen = true;
    commit(LATE_COMMIT_MS + RAFT_DEFAULTS.heartbeatMs + ROUND_TRIP_MS);
  }
});

test('if the links to needed followers break, no commit waits', () => {
  const { cluster, leader, commit, needed } = busyGroup(1);
  for (const member of needed.slice(0, 2)) {
    cluster.crash(member);
    cluster.peerLost(leader, member.id);
  }
  commit(ROUND_TRIP_MS);
});

test('a read asks no spare follower, unless the others stay silent until a heartbeat', () => {
  const { cluster, leader, spares, needed } = busyGroup(1);
  cluster.run(2 * SPARE_MS);
  for (const member of needed.slice(0, 2)) member.frozen = true;
  cluster.sent.length = 0;
  cluster.read(leader, 1);
  assert.ok(cluster.sent.length > 0 && cluster.sent.every(({ to }) => spares.every(({ id }) => id !== to)));
  cluster.until(() => leader.readsServed.length === 1, RAFT_DEFAULTS.heartbeatMs + ROUND_TRIP_MS, 'the first read');
  cluster.read(leader, 2);
  cluster.until(() => leader.readsServed.length === 2, ROUND_TRIP_MS, 'the second read');
  assert.ok(leader.readsServed.every(({ index }) => index === leader.node.commit));
});

test('the first successor of a busy leader wins the election at its first try', () => {
  for (const seed of SEEDS) {
    const { cluster, leader, followers } = busyGroup(seed);
    cluster.crash(leader);
    // A link breaks only after its last message has arrived.
    cluster.run(ROUND_TRIP_MS);
    for (const member of followers) cluster.peerLost(member, leader.id);
    cluster.until(() => followers[0]?.node.role === 'leader', RAFT_DEFAULTS.rankDelayMs - 1, `seed ${seed}`);
  }
});

test('a spare follower catches up at full speed if a batch does not fit the pipeline', () => {
  for (const seed of SEEDS) {
    const { cluster, leader, followers } = busyGroup(seed, {
      spareEveryMs: 100,
      appendEntriesMax: 1,
      inFlightAppendsMax: 2,
    });
    const hasAll = (): boolean => followers.every(({ node }) => node.last === leader.node.last);
    cluster.until(hasAll, 100 + COMMANDS * ROUND_TRIP_MS, 'all entries');
  }
});
