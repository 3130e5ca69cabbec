import assert from 'node:assert/strict';
import test from 'node:test';
import type { SkipStep, SkipStepAnswer } from '../../../src/host/hangs/machine-skips.ts';
import { skipRule } from '../../../src/host/hangs/skipping.ts';
import type { Hang } from '../../../src/wire/hangs.ts';
import { smallTopology } from '../../support/small-topology.ts';

const topology = smallTopology({ basePort: 7_400, gateways: 0 });
const MEMBERS = ['global-1', 'global-2', 'global-3'];
const RUN = { log: 2, index: 9, term: 1, timeMs: 5, rule: 'smith.melt', player: 7, event: 0 };
const HANG: Hang = { ...RUN, isRecurring: false, forMs: 2_000, hasEnded: false };

/** Returns the steps, and then the answer. `global-3` has finished the entry by the step `finishedAt`. */
async function skipWith(nodes: readonly string[], acceptLoss: boolean, finishedAt?: string): Promise<string> {
  const steps: string[] = [];
  const perform = async ({ step }: SkipStep): Promise<SkipStepAnswer> => {
    steps.push(step);
    return { kind: 'skip-step', nodes, finished: [step === finishedAt ? ['global-3'] : []] };
  };
  const world = { topology, code: 'abc', hangs: [HANG, { ...HANG, forMs: 3_000 }], here: { all: [], perform } };
  const answer = await skipRule(world, { kind: 'skip', rule: HANG.rule, untilPublish: false, acceptLoss });
  return `${steps.join()}: ${answer.kind === 'refused' ? answer.sentence : `${answer.skips.length} skipped`}`;
}

test('an entry that hangs on several copies gets one skip, after all copies have stopped', async () => {
  assert.equal(await skipWith(MEMBERS, false), 'check,stop,store: 1 skipped');
});

test('an entry that a copy has finished is never skipped, even if it finishes in the last moment', async () => {
  assert.match(await skipWith(MEMBERS, true, 'check'), /^check: .*global-3 finished smith\.melt/);
  assert.match(await skipWith(MEMBERS, true, 'stop'), /^check,stop,give-up: .*global-3 finished/);
});

test('a skip without one copy needs consent, and a skip without most copies is refused', async () => {
  assert.match(await skipWith(MEMBERS.slice(1), false), /^check: .*--accept-loss/);
  assert.match(await skipWith(MEMBERS.slice(1), true), /1 skipped/);
  assert.match(await skipWith(MEMBERS.slice(2), true), /^check: .*needs most copies/);
});
