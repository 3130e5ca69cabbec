// The list of sagas that an operator sees, and the one that he names.
import assert from 'node:assert/strict';
import test from 'node:test';
import { findSaga, idOf, type SagaSources, sagasIn, stuckSagas } from '../../../src/host/status/audits.ts';
import type { SagaState, SagaHistory, SagaView } from '../../../src/wire/calls/saga-calls.ts';
import type { GroupAudit } from '../../../src/wire/status/status.ts';

function view(saga: number, state: SagaState, startedAtMs: number): SagaView {
  return { saga, name: 'buy', version: 1, player: 7, state, reason: '', startedAtMs, steps: [] };
}

const copy = (applied: number, facts: Readonly<Record<string, unknown>>): GroupAudit => ({
  group: 'economy',
  applied,
  stateHash: 0,
  facts,
});
const AUDITS = [
  copy(9, { 'shop.sagas': [view(4, 'done', 40)], 'estate.sagas': [view(5, 'stuck', 10), view(8, 'running', 50)] }),
  copy(8, { 'shop.sagas': [view(4, 'running', 40)] }),
];

test('what needs an eye comes first, whichever feature it is of, as the farthest copy has it', () => {
  assert.deepEqual(
    sagasIn(AUDITS).map((saga) => [idOf(saga), saga.state]),
    [
      ['estate/5', 'stuck'],
      ['estate/8', 'running'],
      ['shop/4', 'done'],
    ],
  );
});

test('a saga that nobody can take back is a trouble of the world, and a studio may have a call of that name', () => {
  assert.deepEqual(
    stuckSagas(AUDITS).map(({ text }) => text),
    ["estate/5 can't be undone: see `bluemarble feature sagas estate/5`"],
  );
  const own = copy(9, { 'norse.sagas': { reported: 9 } });
  assert.deepEqual([stuckSagas([own]), sagasIn([own])], [[], []]);
});

test('a saga that is not listed any more is found with its history, and where no copy answers the list has to do', async () => {
  const story: SagaHistory = { ...view(2, 'done', 1), history: [] };
  const copies = {
    read: (call: string, _shape: unknown, [asked]: readonly { readonly args: unknown }[]) =>
      Promise.resolve([call === 'shop.story' && (asked?.args as { saga: number }).saga === 2 ? story : undefined]),
  } as unknown as SagaSources['copies'];
  const sources = { counted: () => Promise.resolve(AUDITS), copies };
  assert.deepEqual(await findSaga(sources, 'shop/2'), { feature: 'shop', ...story });
  assert.equal((await findSaga({ ...sources, copies: undefined }, 'shop/4'))?.state, 'done');
  for (const id of ['shop/3', '74', 'shop/', 'shop/99999999999999999999'])
    assert.equal(await findSaga(sources, id), undefined, id);
});
