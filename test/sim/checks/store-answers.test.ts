// When the simulator blames a copy of the CRDT store for running a repeated command again.
import assert from 'node:assert/strict';
import test from 'node:test';
import { nodeId } from '../../../src/base/id.ts';
import { StoreInvariants } from '../../../src/sim/checks/store-invariants.ts';
import { Verdicts } from '../../../src/sim/checks/violation.ts';
import { encodeCommand } from '../../../src/wire/calls/command.ts';
import { encodeWith } from '../../../src/wire/schema.ts';
import { ConvergentStates } from '../../../src/world/convergent/states.ts';
import { bondsFeature } from '../../support/bonds-feature.ts';

const bonds = bondsFeature();
const args = encodeWith(bonds.commands['bind']?.args ?? assert.fail(), { to: 2, note: '' });
const head = { session: 1, sessionExpiresAtMs: 1_000, number: 1, answeredBelow: 1, player: 1 };
const command = encodeCommand({ ...head, call: 'bonds.bind', args });
const here = { number: 1_001, name: 'store', otherRegions: [], homeOf: () => undefined };

/** Copy 6 of four runs a command, and `holders` learn its answer. Then it loses its disk, and runs the command again. */
function verdictAfterLoss(holders: readonly number[]): string | undefined {
  const verdicts = new Verdicts();
  const invariants = new StoreInvariants([6, 7, 8, 9].map(nodeId), verdicts, () => [bonds]);
  const start = (node: number): ConvergentStates => {
    const states = new ConvergentStates({ features: [bonds], here, failed: () => assert.fail() });
    invariants.opens(node, states);
    states.did({ kind: 'life', replica: node });
    return states;
  };
  const first = start(6);
  first.decide(command, { index: 1, timeMs: 1 });
  for (const node of holders) start(node).did({ kind: 'answers', answers: [first.answerTo(command) ?? assert.fail()] });
  invariants.died(6);
  invariants.loses(6, false);
  start(6).decide(command, { index: 1, timeMs: 2 });
  return verdicts.first?.invariant;
}

test('a lost disk is no excuse for running a command again whose answer most copies had', () => {
  assert.equal(verdictAfterLoss([7, 8]), 'EO');
});

test('a command may run again if its answer was lost before it reached most copies', () => {
  assert.equal(verdictAfterLoss([7]), undefined);
});
