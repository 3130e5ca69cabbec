// A member's disk forgets confirmed writes, and its leader dies before that member has asked it.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import test from 'node:test';
import { nodeId } from '../../../src/base/id.ts';
import { Random } from '../../../src/base/random.ts';
import * as today from '../../../src/protocols/raft/index.ts';
import { sourcesOf } from '../../released/archive.ts';
import { Cluster, type Member, putBack } from '../../support/raft-cluster.ts';

const SEEDS = 20;

interface Forgotten {
  readonly cluster: Cluster;
  /** The only running member that still has the entry. */
  readonly holder: Member;
  /** Is stopped. */
  readonly forgetful: Member;
  /** Elects a leader, and fails unless it has the entry. */
  assertKept(): void;
}

/** Three of five members commit an entry. One of them forgets it, and their leader dies. */
function forgotten(seed: number, o: { readonly isCommitKnown: boolean }): Forgotten {
  const cluster = new Cluster({ size: 5, seed });
  const leader = cluster.elect();
  cluster.run(100);
  const [forgetful, holder, ...trailing] = cluster.live.filter((member) => member !== leader);
  assert.ok(forgetful && holder);
  const older = structuredClone(forgetful.stored);
  cluster.cut = (from, to) => trailing.some(({ id }) => id === from || id === to);
  const index = cluster.propose(leader, 'a trade') ?? assert.fail();
  cluster.until(() => (o.isCommitKnown ? holder : leader).node.commit >= index, 200, 'the entry is committed');
  const { term } = leader.node.status;
  cluster.crash(leader);
  putBack(cluster, forgetful, older);
  cluster.cut = () => true;
  cluster.run(500);
  assert.equal(holder.node.commit >= index, o.isCommitKnown);
  cluster.cut = () => false;
  const assertKept = (): void => assert.ok(cluster.elect().node.entryAt(index)?.term === term, 'the entry is lost');
  return { cluster, holder, forgetful, assertKept };
}

test('a member that has heard of a commit elects nobody without it, however long the holder is away', () => {
  const { cluster, holder, forgetful, assertKept } = forgotten(1, { isCommitKnown: true });
  cluster.cut = (from, _to, { kind }) => from === holder.id && kind !== 'recalled';
  cluster.restart(forgetful);
  cluster.run(10_000);
  assert.equal(cluster.leader, undefined);
  cluster.cut = () => false;
  assertKept();
});

test("the entry is kept even if its holder doesn't know that it is committed", () => {
  for (let seed = 1; seed <= SEEDS; seed++) {
    const { cluster, holder, forgetful, assertKept } = forgotten(seed, { isCommitKnown: false });
    cluster.cut = (from, _to, { kind }) => from === holder.id && kind === 'pre-vote';
    cluster.restart(forgetful);
    cluster.run(600);
    cluster.cut = () => false;
    assertKept();
  }
});

test('the entry is kept if all members lose power, and the leader stays away', () => {
  for (let seed = 1; seed <= SEEDS; seed++) {
    const { cluster, forgetful, assertKept } = forgotten(seed, { isCommitKnown: true });
    const { live } = cluster;
    for (const member of live) cluster.crash(member);
    for (const member of [forgetful, ...live]) cluster.restart(member);
    assertKept();
  }
});

test('a group still elects if the member with the longest log answers and then dies', () => {
  const cluster = new Cluster({ size: 5, seed: 1 });
  const leader = cluster.elect();
  cluster.run(100);
  const [restarted, longest] = cluster.live.filter((member) => member !== leader);
  assert.ok(restarted && longest);
  cluster.cut = (from, to) => from === leader.id && to !== longest.id;
  cluster.propose(leader, 'never committed');
  cluster.run(20);
  for (const member of [leader, restarted]) cluster.crash(member);
  cluster.restart(restarted);
  cluster.run(20);
  cluster.crash(longest);
  cluster.until(() => cluster.leader !== undefined, 3_000, 'the other three elect');
});

// The three that run see exactly what they would see if the entry had never reached any of them. Then they must elect.
test('the entry is kept if every member that still has it is down', { expectFailure: /the entry is lost/ }, () => {
  const { cluster, holder, forgetful, assertKept } = forgotten(1, { isCommitKnown: true });
  cluster.crash(holder);
  cluster.restart(forgetful);
  assertKept();
});

test("members of 0.2.0 and of today read each other's questions and answers, and then vote", async () => {
  const released = (await import(join(sourcesOf('a7ee562'), 'src/protocols/raft/index.ts'))) as typeof today;
  const membership = { incoming: [], outgoing: [], learners: [], retiring: [] };
  const snapshot = { index: 0, term: 0, timeMs: 0, membership, digest: 0 };
  const voters = [1, 2].map(nodeId);
  const [one, two] = [released, today].map((raft, place) => {
    const self = nodeId(place + 1);
    const options = { ...raft.RAFT_DEFAULTS, self, voters, random: new Random(place) };
    const recovered = { hardState: { term: 3, votedFor: undefined }, snapshot, entries: [] };
    return { raft, self, node: new raft.RaftNode(options, recovered, 0) };
  });
  assert.ok(one && two);
  const carry = (from: typeof one, to: typeof one): readonly string[] =>
    from.node.collect().sendNow.map(({ message }) => {
      to.node.receive(from.self, to.raft.decodeMessage(new from.raft.MessageEncoder().encode(message)), 0);
      return message.kind;
    });
  const kinds = [carry(one, two), carry(two, one), carry(one, two)];
  assert.deepEqual(kinds, [['recall'], ['recall', 'recalled'], ['recalled']]);
  const request = { kind: 'pre-vote', term: 4, lastIndex: 0, lastTerm: 0, sentMs: 0 } as const;
  one.node.receive(two.self, request, 0);
  two.node.receive(one.self, request, 0);
  for (const { node } of [one, two])
    assert.partialDeepStrictEqual(node.collect().sendNow[0]?.message, { granted: true });
});
