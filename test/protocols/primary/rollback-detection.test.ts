// A copy of a region whose folder went back in time: what the other copies tell it, and what it may do then.
import assert from 'node:assert/strict';
import test from 'node:test';
import { type NodeId, nodeId } from '../../../src/base/id.ts';
import { type Effects, RegionCopy } from '../../../src/protocols/primary/copy.ts';
import type { Message, StatusReport } from '../../../src/protocols/primary/messages.ts';
import type { Entry } from '../../../src/protocols/state-machine.ts';
import { COPY_DEFAULTS } from '../../../src/protocols/primary/state.ts';

const COPIES = [1, 2, 3].map(nodeId);
const [A, B, C] = COPIES as [NodeId, NodeId, NodeId];
const NOW = { nowMs: 1_000, wallMs: 1_700_000_000_000 };
const MARK = { epoch: 0, sequence: 0, timeMs: 0, digest: 0, runs: [] };

const entry = (sequence: number): Entry => {
  const kind = sequence === 1 ? 'noop' : 'command';
  return { term: 1, index: sequence, kind, timeMs: NOW.wallMs, data: Uint8Array.of(sequence) };
};
const remembered = (epoch: number, sequence: number): Message => {
  return { kind: 'remembered', epoch, last: { epoch, sequence } };
};

/** A copy that has just started, with the first two entries of epoch 1 on its disk. */
function started(self: NodeId, wasCut = false): RegionCopy {
  const options = { ...COPY_DEFAULTS, foundsItself: false, self, copies: COPIES, life: 7, cutEpoch: wasCut ? 1 : 0 };
  const entries = [entry(1), entry(2)];
  const copy = new RegionCopy(options, { promised: 1, isBlank: false, mark: MARK, entries }, NOW);
  copy.noteApplied(2);
  return copy;
}

function settled(copy: RegionCopy): Effects {
  const effects = copy.collect();
  if (effects.write !== undefined) copy.persisted(effects.afterWrite, NOW.nowMs);
  return effects;
}

function word(sequence: number): Message {
  const last = { epoch: 1, sequence };
  const at: StatusReport = { promised: 1, last, applied: sequence, isBlank: false, lagMs: 0, silentMs: 0 };
  return { kind: 'status-report', epoch: 1, at, wantsReply: false };
}

test('a copy that once held more counts for nothing until its primary has brought it level', () => {
  const copy = started(B);
  copy.receive(C, remembered(1, 4), NOW);
  assert.equal(settled(copy).write?.isBlank, true);
  assert.equal(copy.standing.role, 'blank');
  assert.deepEqual(copy.wentBack, { from: 4, to: 2 });
  const previous = { epoch: 1, sequence: 2 };
  const echo = { life: 0, ms: 0 };
  const stream = { epoch: 1, attempt: 1, committed: 4, last: 4, isSure: true, echo } as const;
  copy.receive(A, { kind: 'append', ...stream, previous, entries: [entry(3), entry(4)] }, NOW);
  assert.equal(settled(copy).write?.isBlank, false);
  assert.equal(copy.standing.role, 'replica');
});

test('a copy that holds all that it ever told stays what it is', () => {
  const copy = started(B);
  copy.receive(C, remembered(1, 2), NOW);
  copy.receive(A, remembered(0, 0), NOW);
  assert.equal(copy.status.isBlank, false);
  assert.equal(copy.wentBack, undefined);
});

test('a primary whose folder went back serves nobody, and leads no more', () => {
  const copy = started(A);
  copy.appoint({ epoch: 1, primary: A, start: 0 }, NOW);
  copy.lease(1, Number.POSITIVE_INFINITY);
  assert.equal(copy.propose(Uint8Array.of(3), NOW).kind, 'not-primary');
  copy.receive(B, remembered(1, 4), NOW);
  copy.receive(B, word(4), NOW);
  assert.equal(copy.isPrimary, false);
  assert.equal(copy.standing.role, 'blank');
});

test('a primary that comes back as it was serves as soon as both others have spoken, or one of them and time', () => {
  const copy = started(A);
  copy.appoint({ epoch: 1, primary: A, start: 0 }, NOW);
  copy.lease(1, Number.POSITIVE_INFINITY);
  copy.receive(B, remembered(1, 2), NOW);
  copy.receive(B, word(2), NOW);
  assert.equal(copy.propose(Uint8Array.of(3), NOW).kind, 'not-primary', 'with C it may have decided more');
  copy.receive(C, word(2), NOW);
  assert.equal(copy.propose(Uint8Array.of(3), NOW).kind, 'appended');
});

test('a promise tells where the log ends only when others could say that it once ended later', () => {
  const copy = started(B);
  copy.promise(2, 9);
  assert.deepEqual(settled(copy).promises, []);
  copy.receive(C, remembered(1, 4), NOW);
  copy.receive(C, word(4), NOW);
  assert.deepEqual(
    settled(copy).promises.map(({ promised }) => promised.isBlank),
    [true],
  );
  const alone = started(B);
  alone.promise(2, 9);
  alone.tick(alone.wakeAtMs);
  alone.tick(NOW.nowMs + 300);
  assert.deepEqual(
    settled(alone).promises.map(({ promised }) => promised.isBlank),
    [false],
  );
});

test('each copy tells another one the farthest that it was told by it', () => {
  const copy = started(C);
  copy.receive(B, word(4), NOW);
  copy.receive(B, word(2), NOW);
  settled(copy);
  copy.peerUp(B, NOW.nowMs);
  const reported = settled(copy)
    .sendAfterWrite.filter(({ to }) => to === B)
    .map(({ message }) => message);
  assert.deepEqual(reported[0], remembered(1, 4));
});

test('a primary notices its lost last entry although all copies have restarted, and remember nothing', () => {
  const appoint = (copy: RegionCopy): void => copy.appoint({ epoch: 1, primary: A, start: 0 }, NOW);
  const hear = (copy: RegionCopy): void => copy.receive(B, word(3), NOW);
  for (const wasCut of [false, true]) {
    for (const steps of [
      [appoint, hear],
      [hear, appoint],
    ]) {
      const copy = started(A, wasCut);
      for (const step of steps) step(copy);
      assert.deepEqual([copy.isPrimary, copy.standing.role, copy.wentBack], [false, 'blank', { from: 3, to: 2 }]);
    }
  }
});

test('a primary whose last write was unreadable leads again only in a new epoch', () => {
  const copy = started(A, true);
  copy.appoint({ epoch: 1, primary: A, start: 0 }, NOW);
  assert.equal(copy.isPrimary, false);
  copy.appoint({ epoch: 2, primary: A, start: 2 }, NOW);
  assert.equal(copy.isPrimary, true);
});
