import assert from 'node:assert/strict';
import test from 'node:test';
import { ByteWriter } from '../../../src/base/bytes.ts';
import { nodeId } from '../../../src/base/id.ts';
import { decodeMessage, MessageEncoder } from '../../../src/protocols/raft/codec.ts';
import type { Entry, LogWrite, Message, Recovered } from '../../../src/protocols/raft/messages.ts';
import { MARK_NONE } from '../../../src/runtime/journal-group.ts';
import { writeRecord } from '../../../src/runtime/journal-record.ts';
import { segmentName } from '../../../src/runtime/journal-recovery.ts';
import type { RaftGroup } from '../../../src/runtime/raft-group.ts';
import { emptyRecovered } from '../../../src/runtime/journal.ts';
import { Invariants } from '../../../src/sim/checks/invariants.ts';
import { LogHistory, type Quorum } from '../../../src/sim/checks/log-history.ts';
import { Verdicts } from '../../../src/sim/checks/violation.ts';
import { fiveReplicas } from '../../../src/sim/play/worlds.ts';
import { encodePeerMessage } from '../../../src/wire/peers/peer.ts';

const GROUP = 1;
const WHOLE = { machineDied: true, isDamaged: false, isOlder: false };

const entry = (index: number, term: number): Entry => {
  return { index, term, kind: 'command', timeMs: 1, data: Uint8Array.of(index) };
};

/** Members of which member 1 has a vote for 2 in term 3 and two entries on disk, or what is said. */
function members(onDisk: Partial<Recovered> = {}): {
  readonly invariants: Invariants;
  readonly verdicts: Verdicts;
} {
  const verdicts = new Verdicts();
  const invariants = new Invariants(fiveReplicas.topology, verdicts, () => {});
  const found: Recovered = {
    ...emptyRecovered(),
    hardState: { term: 3, votedFor: nodeId(2) },
    entries: [entry(1, 1), entry(2, 3)],
    ...onDisk,
  };
  invariants.recovered(1, new Map([[GROUP, found]]), WHOLE);
  return { invariants, verdicts };
}

function says(invariants: Invariants, to: number, message: Message): void {
  const body = new MessageEncoder().encode(message);
  // What is looked at here is what a receiver reads.
  assert.equal(decodeMessage(body).kind, message.kind);
  invariants.sent(1, to, encodePeerMessage({ kind: 'raft', group: GROUP, body }));
}

test('a vote may be told once the disk has it, and not before', () => {
  const { invariants, verdicts } = members();
  says(invariants, 2, { kind: 'vote-reply', term: 3, granted: true });
  says(invariants, 4, { kind: 'vote-reply', term: 3, granted: false });
  noneIn(verdicts);
  says(invariants, 4, { kind: 'vote-reply', term: 4, granted: true });
  assert.equal(verdicts.first?.invariant, 'MV');
});

test('two votes in one term are a violation, also when one of them is for oneself', () => {
  const { invariants, verdicts } = members();
  says(invariants, 2, { kind: 'vote-reply', term: 3, granted: true });
  says(invariants, 2, { kind: 'vote', term: 3, lastIndex: 2, lastTerm: 3, transfer: false });
  assert.equal(verdicts.first?.invariant, 'MV');
});

test('an acknowledgement speaks of what the disk holds', () => {
  for (const [index, isTrue] of [
    [2, true],
    [3, false],
  ] as const) {
    const { invariants, verdicts } = members();
    const reply = new MessageEncoder().encode({
      ...appendReply(),
      result: { kind: 'matched', index },
    });
    invariants.sent(1, 2, encodePeerMessage({ kind: 'raft', group: GROUP, body: reply }));
    assert.equal(verdicts.first?.invariant, isTrue ? undefined : 'CQ');
  }
});

test('an acknowledgement answers for the log of its leader, unless a later one may have cut it since', () => {
  // Member 2 has the log of the leader of term 3, to whom member 1 acknowledges the second entry.
  const broken = (term: number, entries: readonly Entry[]): string | undefined => {
    const { invariants, verdicts } = members({ hardState: { term, votedFor: undefined }, entries });
    invariants.histories
      .get(GROUP)
      ?.writes(2, { hardState: { term: 3, votedFor: undefined }, entries: [entry(1, 1), entry(2, 2), entry(3, 3)] });
    says(invariants, 2, { ...appendReply(), result: { kind: 'matched', index: 2 } });
    return verdicts.first?.invariant;
  };
  assert.equal(broken(3, [entry(1, 1), entry(2, 2)]), undefined);
  assert.equal(broken(3, [entry(1, 1), entry(2, 1)]), 'CQ');
  assert.equal(broken(3, [entry(1, 1)]), 'CQ');
  assert.equal(broken(4, [entry(1, 1), entry(2, 1)]), undefined);
});

test('a start must find what was on disk', () => {
  const { invariants, verdicts } = members();
  const found: Recovered = { ...emptyRecovered(), hardState: { term: 2, votedFor: undefined } };
  invariants.recovered(1, new Map([[GROUP, found]]), WHOLE);
  assert.equal(verdicts.first?.invariant, 'FORGET');
});

test('a member that has left may delete its log, but not after it has rejoined', () => {
  const { topology } = fiveReplicas;
  const without = { ...topology, groups: topology.groups.map((plan) => ({ ...plan, members: plan.members.slice(1) })) };
  const broken = (stage: 'left' | 'called back' | 'rejoined'): string | undefined => {
    const { invariants, verdicts } = members();
    const store = (write: LogWrite): void => {
      const writer = new ByteWriter();
      writeRecord(writer, 1, [{ kind: 'write', group: GROUP, write }]);
      invariants.durable(1, segmentName(1), writer.view());
    };
    invariants.adopted(1, without);
    if (stage !== 'left') invariants.adopted(1, topology);
    // A node that is called back has closed the group, and is still deleting it.
    if (stage !== 'called back') invariants.lives(1, new Map([[GROUP, { node: { commit: 0 } } as RaftGroup]]));
    store({ entries: [entry(3, 3)] });
    noneIn(verdicts);
    store({ reset: MARK_NONE, healUntil: 3, entries: [] });
    return verdicts.first?.invariant;
  };
  assert.deepEqual([broken('left'), broken('called back'), broken('rejoined')], [undefined, undefined, 'CQ']);
});

test('a damaged disk may lack entries, but forgets no vote', () => {
  const broken = (votedFor: number | undefined, disk: Partial<typeof WHOLE>): string | undefined => {
    const { invariants, verdicts } = members();
    const hardState = { term: 3, votedFor: votedFor === undefined ? undefined : nodeId(votedFor) };
    invariants.recovered(1, new Map([[GROUP, { ...emptyRecovered(), hardState, healUntil: 2 }]]), {
      ...WHOLE,
      ...disk,
    });
    return verdicts.first?.invariant;
  };
  assert.equal(broken(2, { isDamaged: true }), undefined);
  assert.equal(broken(undefined, { isDamaged: true }), 'FORGET');
  assert.equal(broken(undefined, { isDamaged: true, isOlder: true }), undefined);
});

/** A log of which member 1 has so much on its disk, all of one epoch or of the given ones. */
function logOf(...entries: readonly Entry[]): { readonly log: LogHistory; readonly verdicts: Verdicts } {
  const verdicts = new Verdicts();
  const log = new LogHistory('group', verdicts);
  log.writes(1, { hardState: { term: 9, votedFor: undefined }, entries });
  return { log, verdicts };
}

test('what a disk holds follows its writes, and what it lost to damage counts as before', () => {
  const { log, verdicts } = logOf(entry(1, 1), entry(2, 1), entry(3, 1));
  log.writes(1, { entries: [entry(2, 2)] });
  const has = (epoch: number, sequence: number): boolean => log.hadOnDisk(1, { epoch, sequence });
  assert.ok(has(1, 1) && has(2, 2));
  assert.ok(!has(1, 2) && !has(1, 3));
  const found = { ...emptyRecovered(), hardState: { term: 9, votedFor: undefined }, healUntil: 2 };
  log.recovered(1, found, { machineDied: false, mayLack: true });
  assert.deepEqual([log.diskOf(1).last.sequence, has(2, 2)], [0, true]);
  noneIn(verdicts);
});

test('two leaders of an epoch, two entries of one place and two logs before one entry are violations', () => {
  const broken = (act: (log: LogHistory) => void): string | undefined => {
    const { log, verdicts } = logOf(entry(1, 1), entry(2, 2));
    log.leads(1, 2);
    noneIn(verdicts);
    act(log);
    return verdicts.first?.invariant;
  };
  const write = (log: LogHistory, ...entries: readonly Entry[]): void =>
    log.writes(2, { hardState: { term: 9, votedFor: undefined }, entries });
  assert.equal(
    broken((log) => log.leads(1, 2)),
    undefined,
  );
  assert.equal(
    broken((log) => log.leads(2, 2)),
    'ES',
  );
  assert.equal(
    broken((log) => write(log, entry(1, 1), entry(2, 2))),
    undefined,
  );
  assert.equal(
    broken((log) => write(log, { ...entry(1, 1), data: Uint8Array.of(9) })),
    'LM',
  );
  assert.equal(
    broken((log) => write(log, entry(1, 1), entry(2, 1), entry(3, 2))),
    'LM',
  );
  assert.equal(
    broken((log) => write(log, entry(2, 2))),
    'LM',
    'a gap',
  );
});

test('what is committed stays, is on enough disks, and is of the epoch of whoever counts', () => {
  const broken = (epoch: number, sequence: number, leading?: number): string | undefined => {
    const { log, verdicts } = logOf(entry(1, 1), entry(2, 2), entry(3, 2));
    log.writes(2, { hardState: { term: 9, votedFor: undefined }, entries: [entry(1, 1), entry(2, 2)] });
    log.writes(3, { hardState: { term: 9, votedFor: undefined }, entries: [entry(1, 1), entry(2, 1)] });
    const quorum: Quorum = (isSo) => [1, 2, 3].filter(isSo).length > 1;
    log.commits(1, { epoch: 1, sequence: 1 }, { leading: undefined, quorum });
    noneIn(verdicts);
    log.commits(1, { epoch, sequence }, { leading, quorum });
    return verdicts.first?.invariant;
  };
  assert.equal(broken(2, 2, 2), undefined);
  assert.equal(broken(2, 3, 2), 'CQ');
  assert.equal(broken(2, 2, 5), 'OWN');
  assert.equal(broken(2, 1), 'CI');
});

function noneIn({ first }: Verdicts): void {
  assert.equal(first, undefined);
}

function appendReply(): Extract<Message, { kind: 'append-reply' }> {
  return {
    kind: 'append-reply',
    term: 3,
    round: 1,
    result: { kind: 'matched', index: 0 },
    sentMs: 0,
    digest: { index: 0, value: 0 },
    stateHash: { index: 0, value: 0 },
  };
}
