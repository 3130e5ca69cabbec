// A member's disk forgets confirmed writes, and its leader dies before that member has asked it.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import test from 'node:test';
import { nodeId } from '../../../src/base/id.ts';
import { Random } from '../../../src/base/random.ts';
import * as today from '../../../src/protocols/raft/index.ts';
import { PREVIOUS, sourcesOf } from '../../released/archive.ts';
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

test('a holder that returns to a leader without its committed entries stops, and acknowledges nothing', () => {
  const voters = [1, 2, 3].map(nodeId);
  const membership = { incoming: voters, outgoing: [], learners: [], retiring: [] };
  const mark = (index: number, term: number) => ({ index, term, timeMs: 0, membership, digest: 0 });
  const entry = (index: number, term: number) =>
    ({ index, term, kind: 'noop', timeMs: 0, data: new Uint8Array(0) }) as const;
  const append = { kind: 'append', term: 3, round: 0, commit: 0, sentMs: 0, roundTripMs: 0, entries: [] } as const;
  /** The holder has a checkpoint at 5, and has committed entry 6 but not 7. All are of term 2. */
  const hears = (message: today.Message) => {
    const options = { ...today.RAFT_DEFAULTS, self: nodeId(1), voters, random: new Random(1) };
    const hardState = { term: 2, votedFor: undefined };
    const node = new today.RaftNode(
      options,
      { hardState, snapshot: mark(5, 2), entries: [entry(6, 2), entry(7, 2)] },
      0,
    );
    node.receive(nodeId(2), { ...append, term: 2, prevIndex: 7, prevTerm: 2, commit: 6 }, 0);
    node.collect();
    node.receive(nodeId(3), message, 0);
    const { divergedAt, sendNow, sendAfterWrite } = node.collect();
    return [node.isCommitLost, divergedAt, sendNow.length + sendAfterWrite.length];
  };
  const sends = (index: number, term: number): readonly today.Message[] => [
    { ...append, prevIndex: index - 1, prevTerm: 2, entries: [entry(index, term)] },
    { ...append, prevIndex: index, prevTerm: term },
    { kind: 'snapshot', term: 3, round: 0, mark: mark(index, term), offset: 0, totalBytes: 1, chunk: Uint8Array.of(1) },
  ];
  for (const index of [3, 5, 6]) {
    for (const message of sends(index, 3)) assert.deepEqual(hears(message), [true, index, 0]);
    for (const message of sends(index, 2)) assert.deepEqual(hears(message), [false, undefined, 1]);
  }
  for (const message of sends(7, 3)) assert.equal(hears(message)[0], false);
});

test("members of 0.4.0 and of today read each other's questions and answers, and then vote", async () => {
  const released = (await import(join(sourcesOf(PREVIOUS), 'src/protocols/raft/index.ts'))) as typeof today;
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
