// The dashboard's forms that change nodes and zones: what they send, and what they show.
import assert from 'node:assert/strict';
import test from 'node:test';

import { Changes, type Entered, type Proposal, type ChangeQuestion } from '../../src/dashboard/changes.ts';
import { parseChange } from '../../src/services/changes/changes.ts';
import type { ChangeAnswer } from '../../src/wire/topology/change-answer.ts';

const ACCEPTED: ChangeAnswer = { kind: 'wished', isChanged: true, revision: 4 };
const progress = (...awaited: string[]): ChangeAnswer => ({ kind: 'wish-progress', awaited, problems: [] });

/** The supervisor gives these answers in turn. */
function open(proposal: Proposal, ...answers: readonly (ChangeAnswer | undefined)[]) {
  const asked: ChangeQuestion[] = [];
  const shown: string[] = [];
  const changes: Changes = new Changes({
    ask: async (question) => answers[asked.push(question) - 1],
    pause: async () => assert.ok(asked.length < answers.length, 'it asks for ever'),
    changed: () => shown.push(`${changes.progress?.state}: ${changes.progress?.text}`),
  });
  changes.propose(proposal);
  return { changes, asked, shown };
}

test('each form sends a change that supervisors understand, and only once it is confirmed', async () => {
  const forms: readonly (readonly [Proposal, Entered, object])[] = [
    [{ kind: 'add' }, { node: 'gate', role: 'gateway', host: '' }, { nodes: ['gate'], role: 'gateway', host: null }],
    [{ kind: 'drain', name: 'eu' }, {}, { kind: 'drain-nodes', nodes: ['eu'] }],
    [{ kind: 'split', name: 'eu' }, { node: '' }, { kind: 'split-zone', from: 'eu', on: null, around: null }],
    [{ kind: 'merge', name: 'eu-105' }, {}, { kind: 'merge-zone', zone: 'eu-105' }],
  ];
  for (const [proposal, entered, meant] of forms) {
    const { changes, asked } = open(proposal, ACCEPTED, progress());
    assert.equal(asked.length, 0);
    await changes.send(entered);
    assert.partialDeepStrictEqual(parseChange(asked[0]?.wish), meant);
  }
});

test('a form shows each step, goes on while the supervisor is away, and ends with the change', async () => {
  const answers = [ACCEPTED, progress('eu is draining'), undefined, progress()];
  const { changes, shown } = open({ kind: 'drain', name: 'eu' }, ...answers);
  await changes.send({});
  assert.deepEqual(shown.slice(2), [
    'unfinished: Not finished yet: eu is draining.',
    "unfinished: The supervisor doesn't answer, or doesn't accept this page's key.",
    'finished: eu has left the world.',
  ]);
});

test('a split without an answer is repeated as the same change, and a refused one as a new change', async () => {
  const refusal = { kind: 'refused', sentence: 'No node is free.' } as const;
  const { changes, asked } = open({ kind: 'split', name: 'eu' }, undefined, refusal, refusal);
  for (const _ of [1, 2, 3]) await changes.send({});
  assert.deepEqual(asked[1], asked[0]);
  assert.notDeepEqual(asked[2], asked[1]);
  assert.deepEqual(changes.progress, { state: 'refused', text: 'No node is free.' });
});

test("a late answer doesn't show in the next form", async () => {
  const { changes, asked } = open({ kind: 'drain', name: 'eu' }, ACCEPTED, progress());
  const sending = changes.send({});
  changes.propose({ kind: 'add' });
  await sending;
  assert.equal(changes.progress, undefined);
  assert.equal(asked.length, 1);
});
