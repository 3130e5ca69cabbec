// What the control socket answers, also to questions that make no sense.
import assert from 'node:assert/strict';
import test from 'node:test';
import { answerOperator } from '../../src/host/operator.ts';
import type { Answer, Question } from '../../src/host/supervisor/questions.ts';
import { Network } from '../../src/host/faults/network.ts';
import { NodeProcess } from '../../src/host/supervisor/node-process.ts';
import type { ChangeableWorld } from '../../src/host/repair/changeable-world.ts';
import { viewOf, type WorldView } from '../../src/host/status/view.ts';
import { skippingClock } from '../support/skipping-clock.ts';
import { VirtualClock } from '../support/virtual-clock.ts';
import { factsOf, sampleOf, topology } from '../support/world-views.ts';

function view(): WorldView {
  const around = { upMs: 0, nodes: factsOf(), leaderChanges: 0, linkFaults: [], crowd: undefined };
  return viewOf(topology, sampleOf({ economy: { leader: 2, term: 7 } }), undefined, around);
}

const CUT = { cut: 'silent', delayMs: 0, jitterMs: 0, lossPerMille: 0 } as const;
/** Only asked what there is: nothing is changed in these tests. */
const changeable = { topology: () => topology } as unknown as ChangeableWorld;

function ask(
  question: unknown,
  nodeControls: ReadonlyMap<string, NodeProcess> = new Map(),
  members?: ChangeableWorld,
): Promise<Answer> {
  const nodeControl = (name: string): NodeProcess | undefined => nodeControls.get(name);
  const network = new Network({ topology, base: [], notify: () => {} });
  const clock = skippingClock({ nowMs: 0 });
  const counted = () => Promise.resolve([]);
  const world = { clock, view: () => Promise.resolve(view()), counted, nodeControl, network };
  return answerOperator(members === undefined ? world : { ...world, changeable: members }, question);
}

function kept(name: string): NodeProcess {
  const child = { pid: 42, signal: () => {}, notify: () => {} };
  const clock = new VirtualClock();
  const nodeControl = new NodeProcess({ name, clock, start: () => child, notify: () => {} });
  nodeControl.start();
  return nodeControl;
}

test('status is answered with the view', async () => {
  const answer = await ask({ kind: 'status' });
  assert.equal(answer.kind === 'status' && answer.view.world, 'world-test');
});

test('an action is done to the nodes that are meant, and told for each', async () => {
  const nodeControls = new Map([['global-2', kept('global-2')]]);
  const answer = await ask({ kind: 'pause', nodes: ['leader:economy'] }, nodeControls);
  assert.deepEqual(answer, {
    kind: 'acted',
    deeds: [{ node: 'global-2', done: true, text: 'global-2 (process 42) is paused' }],
  });
  const again = await ask({ kind: 'pause', nodes: ['global-2'] }, nodeControls);
  assert.equal(again.kind === 'acted' && again.deeds[0]?.done, false);
});

test('questions of a foreign form are refused in a sentence', async () => {
  const nodes = Array.from({ length: 65 }, () => 'eu');
  const questions = [
    undefined,
    null,
    7,
    'kill',
    {},
    { kind: 'explode', nodes: ['eu'] },
    { kind: 'kill' },
    { kind: 'kill', nodes: [] },
    { kind: 'kill', nodes: [1] },
    { kind: 'kill', nodes },
  ];
  for (const question of questions) {
    assert.equal((await ask(question)).kind, 'refused', JSON.stringify(question));
  }
});

test('every command answers a name that is not there with those that are, as a wrong usage', async () => {
  const questions: readonly (readonly [Question, RegExp])[] = [
    [{ kind: 'kill', nodes: ['mars'] }, /^There is no node "mars": name one of global-1, .*asia\.$/],
    [{ kind: 'checkpoint', region: 'mars' }, /^There is no region "mars": name one of na-west, .*asia\.$/],
    [{ kind: 'transfer', group: 'mars', node: 'eu' }, /^There is no group "mars": name one of auth, /],
    [{ kind: 'transfer', group: 'auth', node: 'mars' }, /^There is no node "mars": name one of global-1, /],
    [{ kind: 'promote', region: 'mars', node: 'eu', acceptLoss: false }, /^There is no region "mars": name/],
    [{ kind: 'promote', region: 'eu', node: 'mars', acceptLoss: true }, /^There is no node "mars": name/],
    [{ kind: 'replace', node: 'mars' }, /^There is no node "mars": name one of global-1, /],
    [{ kind: 'partition', sides: 'mars / rest', fault: CUT }, /^There is no node "mars": name one of /],
  ];
  for (const [question, sentence] of questions) {
    const answer = await ask(question, new Map(), changeable);
    assert.ok(answer.kind === 'refused', JSON.stringify(question));
    assert.match(answer.sentence, sentence);
    assert.equal(answer.isUsage, true);
  }
});

test('what the world is in no state for is no wrong usage', async () => {
  const answer = await ask({ kind: 'kill', nodes: ['leader:guild'] });
  assert.ok(answer.kind === 'refused');
  assert.match(answer.sentence, /^guild has no leader/);
  assert.notEqual(answer.isUsage, true);
});

test('an unknown node is refused before anything is done', async () => {
  const nodeControls = new Map([['eu', kept('eu')]]);
  const answer = await ask({ kind: 'pause', nodes: ['eu', 'mars'] }, nodeControls);
  assert.equal(answer.kind, 'refused');
  assert.equal(nodeControls.get('eu')?.facts.condition, 'starting');
});
