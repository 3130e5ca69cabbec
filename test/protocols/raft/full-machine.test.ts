// A group on a full machine: members that are late again and again keep their roles.
import assert from 'node:assert/strict';
import test from 'node:test';
import { STRAIN_MEMORY_MS } from '../../../src/base/strain.ts';
import { Cluster, type Member } from '../../support/raft-cluster.ts';

const BUSY_MS_MAX = 3_000;
const PAUSES_MS = [90, 110, 100, 280, 130, 600, 150, 1_200, 300, 1_800];

function settled(seed: number, busyElectionMsMax = BUSY_MS_MAX) {
  const cluster = new Cluster({ size: 3, seed, raft: { busyElectionMsMax } });
  const leader = cluster.elect();
  cluster.run(1_000);
  const followers = cluster.live.filter((member) => member !== leader);
  return { cluster, leader, followers, term: leader.node.term };
}

function pause(cluster: Cluster, members: readonly Member[], ms: number): void {
  for (const member of members) member.frozen = true;
  cluster.run(ms);
  for (const member of members) {
    member.frozen = false;
    member.node.stalled(cluster.nowMs);
  }
  cluster.run(1_500);
}

/** Freezes the leader, and returns how long the others need to elect a successor. */
function failoverMs(cluster: Cluster, leader: Member, fail = (): void => {}): number {
  const beganMs = cluster.nowMs;
  leader.frozen = true;
  fail();
  const hasSuccessor = (): boolean => cluster.live.some(({ frozen, node }) => !frozen && node.role === 'leader');
  cluster.until(hasSuccessor, 2 * BUSY_MS_MAX, 'a successor');
  return cluster.nowMs - beganMs;
}

for (const who of ['leader', 'followers', 'all members'] as const) {
  test(`ever longer pauses of the ${who} cause no election, but do without the option`, () => {
    const elections = (busyMsMax: number): number => {
      const { cluster, leader, followers, term } = settled(1, busyMsMax);
      const members = { leader: [leader], followers, 'all members': cluster.live }[who];
      for (const ms of PAUSES_MS) pause(cluster, members, ms);
      return (cluster.leader?.node.term ?? Infinity) - term;
    };
    assert.equal(elections(BUSY_MS_MAX), 0);
    assert.ok(elections(0) > 0);
  });
}

test('a busy leader that crashes is replaced at once', () => {
  const { cluster, leader, followers } = settled(2);
  for (const ms of PAUSES_MS) pause(cluster, [leader], ms);
  const breakLinks = (): void => followers.forEach(({ node }) => node.peerLost(leader.id, cluster.nowMs));
  assert.ok(failoverMs(cluster, leader, breakLinks) < 60);
});

test('a busy leader that freezes is replaced within the limit', () => {
  const { cluster, leader } = settled(3);
  for (const ms of PAUSES_MS) pause(cluster, [leader], ms);
  assert.ok(failoverMs(cluster, leader) < BUSY_MS_MAX + 100);
});

test('a busy leader that hears nobody steps down within the limit, although it keeps pausing', () => {
  const { cluster, leader } = settled(4);
  cluster.cut = (_, to) => to === leader.id;
  for (let ms = 0; ms <= BUSY_MS_MAX + 100; ms += 100) {
    leader.node.stalled(cluster.nowMs);
    cluster.run(100);
  }
  assert.notEqual(leader.node.role, 'leader');
});

test('after the load has gone, a frozen leader is replaced as soon as ever', () => {
  const { cluster, leader } = settled(5);
  for (const ms of PAUSES_MS) pause(cluster, [leader], ms);
  cluster.run(STRAIN_MEMORY_MS);
  assert.ok(failoverMs(cluster, leader) < 220);
});

test('one long pause of a follower does not slow the next failover', () => {
  const { cluster, leader, followers } = settled(6);
  pause(cluster, followers.slice(0, 1), 5_000);
  assert.ok(failoverMs(cluster, leader) < 350);
});

test('a busy follower with the only complete log takes over as soon as a calm one misses the leader', () => {
  const { cluster, leader, followers } = settled(7);
  const [busy, calm] = followers as [Member, Member];
  for (const ms of [300, 300]) pause(cluster, [busy], ms);
  cluster.cut = (_, to) => to === calm.id;
  cluster.propose(leader, 'only the busy follower gets this');
  cluster.run(10);
  assert.ok(failoverMs(cluster, leader, () => (cluster.cut = () => false)) < 400);
});

test('restarts of its followers do not keep a leader in office longer once it is cut off', () => {
  const { cluster, leader, followers } = settled(8);
  for (const follower of followers) {
    leader.node.peerLost(follower.id, cluster.nowMs);
    pause(cluster, [follower], 2_000);
  }
  cluster.cut = (_, to) => to === leader.id;
  cluster.run(500);
  assert.notEqual(leader.node.role, 'leader');
});

test('former leaders that return from a freeze earn nobody extra time', () => {
  const { cluster } = settled(9);
  for (let round = 0; round < 8; round++) {
    const leader = cluster.leader ?? assert.fail();
    assert.ok(failoverMs(cluster, leader) < 220, `round ${round}`);
    cluster.run(300);
    leader.frozen = false;
    leader.node.stalled(cluster.nowMs);
    cluster.run(1_000);
  }
});
