// Members whose folder went back in time: what the others remember of them, and what they may do until then.
import assert from 'node:assert/strict';
import test from 'node:test';
import { nodeId } from '../../../src/base/id.ts';
import type { Message } from '../../../src/protocols/raft/messages.ts';
import { Cluster, type Member, putBack, type Stored } from '../../support/raft-cluster.ts';

interface Aged {
  readonly cluster: Cluster;
  readonly leader: Member;
  readonly one: Member;
  readonly two: Member;
  readonly older: Stored;
}

/** A group of three that has decided something, a disk of then, and more that was decided since. */
function aged(seed: number): Aged {
  const cluster = new Cluster({ size: 3, seed });
  const leader = cluster.elect();
  const [one, two] = cluster.live.filter((member) => member !== leader);
  assert.ok(one && two);
  for (let i = 0; i < 10; i++) cluster.propose(leader, `old ${i}`);
  cluster.run(100);
  const older = structuredClone(one.stored);
  for (let i = 0; i < 10; i++) cluster.propose(leader, `new ${i}`);
  cluster.run(100);
  return { cluster, leader, one, two, older };
}

const holdsAll = ({ stored }: Member, last: number): boolean => stored.entries.at(-1)?.index === last;
const isBroughtLevel = ({ node, stored }: Member): boolean =>
  node.wentBack !== undefined && node.status.healUntil === 0 && stored.healUntil === 0;

test('a member whose folder went back is brought level by the same leader, and then worth as much', () => {
  const { cluster, leader, one, two, older } = aged(1);
  const { last, term } = leader.node.status;
  putBack(cluster, one, older);
  cluster.restart(one);
  cluster.until(() => isBroughtLevel(one), 1_000, 'it is level');
  assert.deepEqual(one.node.wentBack, { from: last, to: last - 10 });
  assert.ok(holdsAll(one, last));
  assert.equal(leader.node.status.term, term);
  cluster.crash(two);
  const index = cluster.propose(leader, 'with the two') ?? 0;
  cluster.until(() => leader.node.commit >= index, 1_000, 'the two decide');
  cluster.crash(leader);
  cluster.restart(two);
  cluster.until(() => cluster.leader === one, 3_000, 'it leads, and who missed the last entry does not');
});

test('a member that emptied its own log reports a rollback only if others remember a longer one', () => {
  for (const unknown of [0, 1]) {
    const { cluster, leader, one } = aged(1);
    const { last } = leader.node.status;
    putBack(cluster, one, { ...structuredClone(one.stored), entries: [], healUntil: last - unknown });
    cluster.restart(one);
    cluster.until(() => holdsAll(one, last) && one.stored.healUntil === 0, 1_000, 'it is level');
    assert.deepEqual(one.node.wentBack, unknown === 0 ? undefined : { from: last, to: 0 });
  }
});

test('until it is level it elects nobody: the other one may never have had what it forgot', () => {
  const { cluster, leader, one, two, older } = aged(2);
  cluster.cut = (from, to) => from === two.id || to === two.id;
  const index = cluster.propose(leader, 'on the leader, and on who will forget') ?? 0;
  cluster.run(100);
  assert.ok(leader.node.commit >= index);
  putBack(cluster, one, older);
  const brings = (message: Message): boolean => message.kind === 'append' && message.entries.length > 0;
  cluster.cut = (from, to, message) => from === two.id || to === two.id || brings(message);
  cluster.restart(one);
  cluster.until(() => one.node.wentBack !== undefined, 1_000, 'it is told');
  cluster.crash(leader);
  cluster.cut = () => false;
  cluster.run(10_000);
  assert.equal(cluster.leader, undefined, 'one forgot, one never knew');
  cluster.crash(one);
  cluster.restart(one);
  cluster.run(3_000);
  assert.equal(cluster.leader, undefined, 'its disk remembers that it must heal');
  cluster.restart(leader);
  const isLevel = (): boolean => one.stored.healUntil === 0 && one.appliedIndex >= index;
  cluster.until(isLevel, 5_000, 'who knows it is back');
});

test('who has heard that more is committed than it holds neither leads nor elects who holds no more', () => {
  const { cluster, leader, one, two, older } = aged(3);
  const brings = (message: Message): boolean => message.kind === 'append' && message.entries.length > 0;
  cluster.cut = (_, to, message) => to === two.id && brings(message);
  cluster.propose(leader, 'heard of, and not held');
  cluster.run(200);
  cluster.crash(leader);
  putBack(cluster, one, older);
  cluster.cut = () => false;
  cluster.restart(one);
  cluster.run(10_000);
  assert.equal(cluster.leader, undefined, 'nobody who still runs remembers more');
  cluster.restart(leader);
  cluster.until(() => cluster.leader === leader, 5_000, 'who holds it leads');
});

test('a vote that the folder has forgotten is not given again', () => {
  const cluster = new Cluster({ size: 3, seed: 4 });
  const voter = cluster.member(3);
  const older = structuredClone(voter.stored);
  older.hardState = { term: 1, votedFor: undefined };
  cluster.cut = (from, to) => from === nodeId(2) || to === nodeId(2);
  cluster.act(cluster.member(1), (node) => node.campaignNow(cluster.nowMs));
  cluster.until(() => cluster.leader?.id === 1, 100, 'it was elected by the voter');
  const { term } = cluster.member(1).node.status;
  putBack(cluster, voter, older);
  cluster.restart(voter);
  const vote = { kind: 'vote', term, lastIndex: 9, lastTerm: 1, transfer: true } as const;
  cluster.deliver(nodeId(2), voter, vote);
  cluster.run(50);
  const isGranted = cluster.sent.some(({ to, message }) => {
    return to === nodeId(2) && message.kind === 'vote-reply' && message.granted;
  });
  assert.ok(!isGranted);
  assert.deepEqual(voter.stored.hardState, { term, votedFor: 1 });
});

test('a leader whose own folder went back follows its successor until it is level', () => {
  const { cluster, leader, one, two } = aged(5);
  const { last } = leader.node.status;
  putBack(cluster, leader, { ...structuredClone(leader.stored), entries: leader.stored.entries.slice(0, 5) });
  for (const other of [one, two]) cluster.peerLost(other, leader.id);
  cluster.restart(leader);
  cluster.until(() => isBroughtLevel(leader), 3_000, 'it is level');
  assert.ok(leader.appliedIndex >= last);
  assert.notEqual(cluster.leader, leader);
});

test('who has heard only those that it decided nothing with waits for the others, and asks them again', () => {
  for (let seed = 1; seed <= 20; seed++) {
    const { cluster, leader, one, two } = aged(seed);
    const older = structuredClone(leader.stored);
    cluster.cut = (from, to) => from === two.id || to === two.id;
    const index = cluster.propose(leader, 'on the leader, which will forget, and on one other') ?? 0;
    cluster.until(() => one.node.commit >= index, 200, 'the two have decided');
    putBack(cluster, leader, older);
    cluster.cut = (from, to) => from === one.id || to === one.id;
    cluster.restart(leader);
    cluster.run(140);
    cluster.cut = () => false;
    cluster.until(() => cluster.leader !== undefined, 3_000, 'all three elect');
    assert.equal(cluster.leader, one, `seed ${seed}`);
  }
});

test('whose disk is as it was has nothing to heal, and votes when the others have answered or had their time', () => {
  const { cluster, leader, one, two } = aged(6);
  cluster.crash(one);
  cluster.crash(leader);
  cluster.run(500);
  cluster.restart(one);
  cluster.until(() => cluster.leader !== undefined, 1_000, 'the two elect');
  assert.equal(one.node.wentBack, undefined);
  for (const member of [one, two]) cluster.crash(member);
  for (const member of [leader, one, two]) cluster.restart(member);
  cluster.until(() => cluster.leader !== undefined, 1_000, 'all at once: nobody remembers anything');
  for (const { node } of cluster.live) assert.equal(node.wentBack, undefined);
});

test('a leader that dies before its own disk has a committed entry is not taken for rolled back, and votes', () => {
  const { cluster, leader, one, two } = aged(7);
  leader.diskHangs = true;
  const index = cluster.propose(leader, 'only on the disks of the followers') ?? 0;
  cluster.until(() => leader.node.commit >= index, 100, 'the followers have it');
  const sentBefore = cluster.sent.length;
  const hasSentAppend = (): boolean =>
    cluster.sent.slice(sentBefore).some(({ to, message }) => to === one.id && message.kind === 'append');
  cluster.until(hasSentAppend, 100, 'the leader sends its next heartbeat');
  cluster.run(10);
  cluster.crash(leader);
  assert.ok(!holdsAll(leader, index));
  leader.diskHangs = false;
  cluster.crash(two);
  cluster.restart(leader);
  cluster.until(() => cluster.leader === one, 3_000, 'the two that are left elect');
  assert.equal(leader.node.wentBack, undefined);
});
