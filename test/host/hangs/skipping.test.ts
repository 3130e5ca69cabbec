import assert from 'node:assert/strict';
import { existsSync, mkdirSync } from 'node:fs';
import test from 'node:test';
import { openFolder } from '../../../src/adapters/node/files/disk.ts';
import { holderNames } from '../../../src/host/hangs/finished-entries.ts';
import { MachineSkips, type SkipStep, type SkipStepAnswer } from '../../../src/host/hangs/machine-skips.ts';
import { NodeSkips } from '../../../src/host/hangs/node-skips.ts';
import { type HangingWorld, skipOf, skipRule } from '../../../src/host/hangs/skipping.ts';
import { COPIES_FOLDER } from '../../../src/runtime/copy-journal.ts';
import { writeRestored } from '../../../src/runtime/copy-restore.ts';
import { LiveFeatures } from '../../../src/services/topology/live-features.ts';
import type { Hang } from '../../../src/wire/status/hangs.ts';
import { smallTopology } from '../../support/small-topology.ts';
import { studioFolder } from '../../support/studio-folder.ts';
import { storedSkips } from '../../../src/host/hangs/stored-skips.ts';

const topology = smallTopology({ basePort: 7_400, gateways: 0 });
const MEMBERS = ['global-1', 'global-2', 'global-3'];
const ENTRY = { log: 2, index: 9, term: 1, timeMs: 5, sender: 4, number: 1 };
const RUN = { ...ENTRY, rule: 'smith.melt', player: 7, event: 0, code: 'faulty' };
const HANG: Hang = { ...RUN, isRecurring: false, forMs: 2_000, hasEnded: false };

/** Returns the steps, and then the answer. `global-3` has finished the entry by the step `finishedAt`. */
async function skipWith(
  nodes: readonly string[],
  acceptLoss: boolean,
  finishedAt?: string,
  more: Partial<HangingWorld> = {},
): Promise<string> {
  const steps: string[] = [];
  const perform = async ({ step }: SkipStep): Promise<SkipStepAnswer> => {
    steps.push(step);
    return { kind: 'skip-step', nodes, finished: [step === finishedAt ? ['global-3'] : []] };
  };
  const world = { topology, code: 'abc', hangs: [HANG, { ...HANG, forMs: 3_000 }], here: { all: [], perform } };
  const answer = await skipRule(
    { ...world, ...more },
    { kind: 'skip', rule: HANG.rule, untilPublish: false, acceptLoss },
  );
  return `${steps.join()}: ${answer.kind === 'refused' ? answer.sentence : `${answer.skips.length} skipped`}`;
}

test('an entry that hangs on several copies gets one skip, after all copies have stopped', async () => {
  assert.equal(await skipWith(MEMBERS, false), 'check,stop,store: 1 skipped');
});

test("a skip names the code of the entry's log, although the world already wants other code", () => {
  const codes = [HANG, { ...HANG, index: 0 }].map((hang) => skipOf(hang, true, { topology, code: 'corrected' }).code);
  assert.deepEqual(codes, ['faulty', 'corrected']);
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

test('a repeated command starts the nodes that an interrupted one stopped, even if no node hangs any more', async (t) => {
  const started: string[] = [];
  const hangs = { facts: [{ name: 'global-2' }], forget() {} };
  const nodeControl = (name: string): never => ({ facts: {}, stop() {}, start: () => started.push(name) }) as never;
  const here = new MachineSkips({ folder: studioFolder(t), topology: () => topology, hangs, nodeControl });
  await here.perform({ kind: 'skip-step', step: 'stop', skips: [{ ...RUN, isOff: false, family: 0 }] });
  assert.deepEqual(here.withUnfinished(hangs.facts), [{ name: 'global-2', unfinishedSkip: RUN.rule }]);
  const question = { kind: 'skip', rule: RUN.rule, untilPublish: false, acceptLoss: false } as const;
  await skipRule({ topology, code: 'abc', hangs: [], here }, question);
  assert.deepEqual(started, ['global-2']);
  assert.deepEqual(here.withUnfinished(hangs.facts), hangs.facts);
});

test('a region that is restored between a skip and the next start keeps its restored copy', async (t) => {
  const [folder, region = assert.fail()] = [studioFolder(t), topology.regions[0]];
  const skip = { ...RUN, log: region.number, isOff: false, family: 0 };
  const [name = ''] = holderNames(topology, skip);
  const copy = `${folder}/${name}/${COPIES_FOLDER}/${region.name}`;
  mkdirSync(copy, { recursive: true });
  const hangs = { facts: [{ name }], forget() {} };
  const here = new MachineSkips({ folder, topology: () => topology, hangs, nodeControl: () => undefined });
  await here.perform({ kind: 'skip-step', step: 'store', skips: [skip] });
  const mark = { epoch: 1, sequence: 10, timeMs: 6, digest: 0, runs: [{ epoch: 1, first: 10 }] };
  const found = { sequence: 4, timeMs: 2, state: new Uint8Array(1), replies: [], mark, newestEpoch: 1 };
  writeRestored(openFolder(copy), { ...region, world: topology.world }, { kind: 'found', ...found });
  const [live, logger] = [new LiveFeatures([], ''), { log() {} }];
  const node = new NodeSkips({ name, worldFolder: folder, data: `${folder}/${name}`, live, logger }, topology);
  assert.notEqual(node.mark, '');
  assert.ok(existsSync(copy));
});

test('a skip in a log in etcd needs every copy, even with consent', async () => {
  const more = {
    topology: { ...topology, groups: topology.groups.map((group) => ({ ...group, log: 'etcd' as const })) },
  };
  assert.match(await skipWith(MEMBERS.slice(1), true, undefined, more), /^check: .*could still lead/);
  assert.match(await skipWith(MEMBERS, false, undefined, more), /1 skipped/);
});

test('a skip that one machine alone has stored spreads only after a new check of the copies', async () => {
  const skips = [{ ...RUN, isOff: false, family: 0 }];
  const storedBy = (count: number): unknown =>
    storedSkips(
      topology,
      MEMBERS.map((name, at) => ({ nodes: [{ name }], skips: at < count ? skips : [] })),
    );
  assert.deepEqual(storedBy(1), { decided: [], unfinished: skips });
  assert.deepEqual(storedBy(2), { decided: skips, unfinished: [] });
  const more = { hangs: [], unfinished: skips };
  assert.equal(await skipWith(MEMBERS, false, undefined, more), 'check,stop,store: 1 skipped');
  assert.match(await skipWith(MEMBERS, false, 'check', more), /^check,give-up: .*stays cut off/);
});
