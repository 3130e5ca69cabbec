import assert from 'node:assert/strict';
import test from 'node:test';
import type { LogWrite } from '../../../src/protocols/raft/messages.ts';
import { emptyRecovered } from '../../../src/runtime/journal.ts';
import type { Quorum } from '../../../src/sim/checks/log-history.ts';
import { RegionHistory } from '../../../src/sim/checks/region-history.ts';
import { Verdicts } from '../../../src/sim/checks/violation.ts';

function written(index: number, term: number): LogWrite {
  const entry = { index, term, kind: 'command', timeMs: 1, data: Uint8Array.of(index) } as const;
  return { hardState: { term, votedFor: undefined }, entries: [entry] };
}

const quorum: Quorum = (isSo) => [1, 2, 3].filter(isSo).length > 1;

/** Copies 1 to 3: all have an entry of epoch 2, and 1 and 2 one of epoch 4 behind it; both are committed. */
function region(): { readonly history: RegionHistory; readonly verdicts: Verdicts } {
  const verdicts = new Verdicts();
  const history = new RegionHistory({ name: 'eu', number: 101, copies: [1, 2, 3] }, verdicts);
  for (const node of [1, 2, 3]) history.writes(node, written(1, 2));
  history.leads(1, 2);
  history.commits(1, { epoch: 2, sequence: 1 }, { leading: 2, quorum });
  for (const node of [1, 2]) history.writes(node, written(2, 4));
  history.leads(2, 4);
  history.commits(2, { epoch: 4, sequence: 2 }, { leading: 4, quorum });
  assert.equal(verdicts.first, undefined);
  return { history, verdicts };
}

test('a primary must have what was committed in earlier epochs', () => {
  const { history, verdicts } = region();
  history.leads(3, 5);
  assert.equal(verdicts.first?.invariant, 'LC');
});

test('a primary who hears late of his appointment needs nothing of the epochs after his', () => {
  const { history, verdicts } = region();
  history.leads(3, 3);
  assert.equal(verdicts.first, undefined);
});

test('nor is he excused from what was committed before it', () => {
  const { history, verdicts } = region();
  history.loses(3);
  history.leads(3, 3);
  assert.equal(verdicts.first?.invariant, 'LC');
});

test('an entry that only a page cache had may be written anew, and one that survived a power loss may not', () => {
  for (const machineDied of [false, true]) {
    const { history, verdicts } = region();
    const { hardState, entries } = written(3, 4);
    const unsynced = entries.map((entry) => ({ ...entry, data: Uint8Array.of(99) }));
    const log = [...written(1, 2).entries, ...written(2, 4).entries, ...unsynced];
    history.recovered(
      2,
      { ...emptyRecovered(), hardState: hardState ?? assert.fail(), entries: log },
      { machineDied, mayLack: false },
    );
    history.writes(2, written(3, 4));
    assert.equal(verdicts.first?.invariant, machineDied ? 'LM' : undefined);
  }
});

test('after damage, only the unsynced write of a killed process may follow entries that are gone', () => {
  const verdictAfter = (machineDied: boolean, ...sequences: readonly number[]): string | undefined => {
    const { history, verdicts } = region();
    const { hardState = assert.fail() } = written(2, 4);
    history.recovered(2, { ...emptyRecovered(), hardState }, { machineDied, mayLack: true });
    for (const sequence of sequences) history.writes(2, { entries: written(sequence, sequence === 1 ? 2 : 4).entries });
    return verdicts.first?.invariant;
  };
  assert.deepEqual([verdictAfter(false, 3), verdictAfter(true, 3), verdictAfter(false, 1, 3)], [undefined, 'LM', 'LM']);
});

test('a restarted copy may find its uncommitted end replaced in a later epoch, but never a committed entry', () => {
  const verdictAfter = (...epochs: readonly number[]): string | undefined => {
    const { history, verdicts } = region();
    history.writes(2, written(3, 4));
    const entries = epochs.flatMap((epoch, at) => written(at + 1, epoch).entries);
    const found = { ...emptyRecovered(), hardState: { term: 5, votedFor: undefined }, entries };
    history.recovered(2, found, { machineDied: true, mayLack: false });
    return verdicts.first?.invariant;
  };
  assert.equal(verdictAfter(2, 4, 5), undefined);
  assert.equal(verdictAfter(2, 5), 'FORGET');
  assert.equal(verdictAfter(2, 5, 5, 5), 'FORGET');
  assert.equal(verdictAfter(2, 4), 'FORGET');
});

test('a region can spare any one disk, unless most of its copies would be blank', () => {
  const { history } = region();
  const spare = (): number[] => [1, 2, 3].filter((node) => history.canSpare(node));
  for (const node of [1, 2, 3]) history.writes(node, { healUntil: 0, entries: [] });
  assert.deepEqual(spare(), [1, 2, 3]);
  history.loses(3);
  assert.deepEqual(spare(), [3]);
});

test('a copy that has left may report only a promise that its disk had, and a lost disk excuses none', () => {
  const { history } = region();
  history.leaves(3);
  history.loses(2);
  assert.equal(history.promisedBeforeLeaving(3, 2), true);
  assert.equal(history.promisedBeforeLeaving(3, 3), false);
  assert.equal(history.promisedBeforeLeaving(2, 2), false);
});
