// A mistake in a hand-written `save`, `load`, `facts` or `due` ends no node, and corrected code gets all data.
import assert from 'node:assert/strict';
import test from 'node:test';
import { done } from '../../../src/base/errors.ts';
import { nodeId } from '../../../src/base/id.ts';
import { Random } from '../../../src/base/random.ts';
import { skipInReads, skipKey } from '../../../src/base/running-rule.ts';
import { addSteps, countStep } from '../../../src/base/step-budget.ts';
import { tryLog } from '../../../src/host/code/log-trial.ts';
import { RaftNode } from '../../../src/protocols/raft/node.ts';
import { RAFT_DEFAULTS } from '../../../src/protocols/raft/state.ts';
import { AppliedState, GROUP_LIMITS } from '../../../src/runtime/applied-state.ts';
import { Checkpoints } from '../../../src/runtime/checkpoints.ts';
import { Journal } from '../../../src/runtime/journal.ts';
import { VirtualDisk } from '../../../src/sim/machine/disk.ts';
import { holdings } from '../../../src/system/holdings.ts';
import { decodeReply, serviceCommand, serviceValue } from '../../../src/wire/calls/command.ts';
import { integer } from '../../../src/wire/schema.ts';
import { type FeatureRegistry, versionOfFeature } from '../../../src/world/core/feature-versions.ts';
import { command, type Feature } from '../../../src/world/core/feature.ts';
import { createVersionedMachine } from '../../../src/world/group-machine.ts';
import { isIdle } from '../../../src/world/core/idle-promise.ts';
import { isRevised, REVISE } from '../../../src/world/core/revision.ts';
import { UndoLog } from '../../../src/world/tables/undo-log.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

interface Purse {
  coins: number;
}
const HERE = { number: 2, name: 'economy', otherRegions: [], homeOf: () => undefined };
const ADD = { name: 'purse.add', shape: { args: integer(-99, 99), value: integer(-99, 99), refusals: [] } };
const sound: Feature<Purse> = {
  name: 'purse',
  promise: 'linearizable',
  version: 1,
  needs: [],
  commands: { add: command('operator', ADD.shape, (purse: Purse, more) => done((purse.coins += more))) },
  queries: {},
  create: () => ({ coins: 0 }),
  advance() {},
  save: ({ coins }, writer) => void writer.text(String(coins)),
  *load(reader) {
    return { coins: Number(reader.text()) };
  },
};
const withoutDebt = (purse: Purse): Purse => (purse.coins < 0 ? assert.fail('a debt') : purse);
const badSave: Feature<Purse> = { ...sound, save: (purse, writer) => sound.save(withoutDebt(purse), writer) };

/** The log begins with the first code, and the world wants the last. */
function rulesOf(...codes: readonly Feature<Purse>[]): FeatureRegistry {
  const versions = codes.map((each, at) => [versionOfFeature(holdings), versionOfFeature(each, String(at))]);
  const find: FeatureRegistry['find'] = ({ code }) => (code === '' ? holdings : codes[Number(code)]) as Feature;
  return { founding: versions[0] ?? [], wanted: versions.at(-1), find };
}

function logOf(...codes: readonly Feature<Purse>[]) {
  const faults: string[] = [];
  const { machine } = createVersionedMachine(rulesOf(...codes), HERE, ({ at }) => faults.push(at));
  let index = 0;
  const apply = (bytes: Uint8Array) => machine.apply({ index: ++index, timeMs: 1_000, command: bytes }).reply;
  const add = (coins: number) => serviceValue(ADD, apply(serviceCommand(ADD, coins)));
  return { machine, faults, add, publish: () => decodeReply(apply(machine.opening?.() ?? assert.fail())) };
}

test('a copy whose save throws goes on and reports it, and takes checkpoints again after the correction', () => {
  const lateFault: Feature<Purse> = {
    ...badSave,
    *slices() {
      yield undefined;
      return assert.fail('a debt');
    },
  };
  for (const faulty of [badSave, lateFault]) {
    const [{ machine, faults, add, publish }, self] = [logOf(faulty, sound), nodeId(1)];
    const membership = { incoming: [self], outgoing: [], learners: [], retiring: [] };
    const snapshot = { index: 9, term: 1, timeMs: 1_000, membership, digest: 0 };
    const stored = { hardState: { term: 1, votedFor: undefined }, snapshot, entries: [] };
    const log = new RaftNode({ ...RAFT_DEFAULTS, self, voters: [self], random: new Random('') }, stored, 0);
    const [disk, clock] = [new VirtualDisk(), new VirtualClock()];
    const ports = { journal: Journal.open(disk, {}).journal, checkpoints: new Checkpoints(disk), clock, wake() {} };
    const state = new AppliedState(
      { ...HERE, ...ports, self, log, machine, limits: GROUP_LIMITS, guarded: (work) => work() },
      { ...snapshot, state: machine.snapshot() },
    );
    const heard: unknown[] = [];
    add(-3);
    state.copyInPieces(
      () => assert.fail(),
      () => heard.push('unsaved'),
    );
    assert.equal(state.takeCheckpoint(), false, 'it rests');
    clock.advance(10_000);
    state.takeCheckpoint();
    state.inspectInPieces(({ stateHash }) => heard.push(stateHash));
    assert.deepEqual([heard, faults], [['unsaved', 0], Array(3).fill('purse.save')]);
    assert.equal(ports.checkpoints.usable('economy', snapshot), undefined);
    assert.deepEqual([add(-1), publish().kind], [-4, 'done']);
    clock.advance(10_000);
    state.takeCheckpoint();
    const restarted = logOf(faulty, sound);
    restarted.machine.restore(ports.checkpoints.usable('economy', snapshot)?.state ?? assert.fail());
    assert.equal(restarted.add(0), -4);
  }
});

test("a log refuses other rules while it can't save, and the trial passes only the correction", () => {
  const raised = { ...sound, version: 2, migrate: { 1: (purse: Purse) => purse } };
  const entries = [{ index: 1, term: 1, kind: 'command', timeMs: 1, data: serviceCommand(ADD, -3) }] as const;
  const tried = (next: Feature<Purse>) =>
    tryLog({
      isRegion: false,
      stored: { snapshot: undefined, entries },
      here: HERE,
      clock: new VirtualClock(),
      rules: (refused) => ({ ...rulesOf(badSave, next), refused }),
      at() {},
    });
  for (const next of [badSave, raised]) assert.throws(() => tried(next), /purse.save failed.*a debt.*same version/);
  assert.equal(tried(sound)?.entry, 1);
});

test('a log refuses new code whose save throws at the present state', () => {
  const { add, publish } = logOf(sound, badSave);
  assert.deepEqual([add(-3), publish().kind, add(5)], [-3, 'rejected', 2]);
});

test('a log refuses such code also if it has an undo log', () => {
  const undoLog = new UndoLog();
  const rules = rulesOf(sound, { ...badSave, undoLog: () => undoLog });
  const { machine } = createVersionedMachine(rules, HERE);
  machine.apply({ index: 1, timeMs: 1, command: serviceCommand(ADD, -3) });
  const { reply } = machine.apply({ index: 2, timeMs: 1, command: machine.opening?.() ?? assert.fail() });
  assert.partialDeepStrictEqual(decodeReply(reply), { reason: 'rules-refused' });
});

test("a log that can't save leaves its revision, and an exception repeats each entry at its own revision", () => {
  const doubling = command('operator', ADD.shape, (purse: Purse, more, { here }) =>
    done((purse.coins += isRevised(here, 'all-events-kept') ? 2 * more : more)),
  );
  const rules = { ...rulesOf({ ...badSave, commands: { add: doubling } }), foundingRevision: 2 };
  const { machine } = createVersionedMachine(rules, HERE);
  let index = 0;
  const apply = (bytes: Uint8Array) => machine.apply({ index: ++index, timeMs: 1, command: bytes }).reply;
  const add = (coins: number) => serviceValue(ADD, apply(serviceCommand(ADD, coins)));
  assert.deepEqual([add(-3), decodeReply(apply(REVISE)).kind], [-3, 'done']);
  assert.deepEqual([add(-99), add(-1), add(-99), add(-1)], [undefined, -5, undefined, -7]);
});

test('a copy that skips a hanging save decides a publish like the others', (t) => {
  skipInReads(new Set([skipKey('purse.save')]));
  t.after(() => skipInReads(new Set()));
  const { machine, publish } = logOf(sound, { ...sound });
  assert.throws(() => machine.snapshot(), /purse.save failed/);
  assert.equal(publish().kind, 'done');
});

test('a load that throws is named, and corrected code reads its checkpoint, also to undo a call', () => {
  const badLoad: Feature<Purse> = {
    ...sound,
    *load(reader, needed) {
      return withoutDebt(yield* sound.load(reader, needed));
    },
  };
  const [first, corrected] = [logOf(badLoad), logOf(badLoad, sound)];
  first.add(-3);
  const saved = first.machine.snapshot();
  assert.throws(() => logOf(badLoad).machine.restore(saved), /purse.load failed.*a debt.*same version/);
  corrected.machine.restore(saved);
  assert.deepEqual([corrected.add(-99), corrected.publish().kind, corrected.add(1)], [undefined, 'done', -2]);
});

test('facts that throw cost only their line of the audit log', () => {
  const { add, faults } = logOf({ ...sound, facts: (purse) => withoutDebt(purse) && [] });
  assert.deepEqual([add(-3), add(5), faults], [-3, 2, ['purse.facts']]);
});

test('an endless due of an idle feature stops no entry', () => {
  let hasEnded = false;
  const due = (): undefined => {
    for (let round = 0; round < 30_000_000; round++) countStep();
    hasEnded = true;
  };
  assert.deepEqual([logOf({ ...sound, due, [isIdle]: () => true }).add(2), hasEnded], [2, false]);
});

test('a noteAll that throws stops no publish', () => {
  const { add, faults, publish } = logOf(sound, { ...sound, noteAll: (purse) => void withoutDebt(purse) });
  assert.deepEqual([add(-3), publish().kind, add(5), faults], [-3, 'done', 2, ['purse.noteAll']]);
});

/** Takes this many millions of steps while the purse has a debt, without their time. */
function spin(purse: Purse, millions = 100_000): Purse {
  for (let round = 0; purse.coins < 0 && round < millions; round++) {
    addSteps(1_000_000);
    countStep();
  }
  return purse;
}

test('an endless save or facts counts as an exception, and a publish repairs both', () => {
  const { add, faults, machine, publish } = logOf(
    { ...sound, save: (purse, writer) => sound.save(spin(purse), writer), facts: (purse) => spin(purse) && [] },
    sound,
  );
  assert.deepEqual([add(1), add(-4), faults], [1, -3, ['purse.facts']]);
  assert.throws(() => machine.snapshot(), /purse.save took more than/);
  assert.equal(publish().kind, 'done');
  machine.restore(machine.snapshot());
  assert.equal(add(0), -3);
});

test('an endless load is named, corrected code stands in, and a larger state gets more steps', () => {
  const slowWith = (bytes: number): Feature<Purse> => ({
    ...sound,
    save: ({ coins }, writer) => void writer.text(String(coins).padEnd(bytes)),
    *load(reader, needed) {
      return spin(yield* sound.load(reader, needed), 2_500);
    },
  });
  const coinsAfterRestart = (...codes: readonly Feature<Purse>[]) => {
    const { add, machine } = logOf(...codes);
    add(-3);
    machine.restore(machine.snapshot());
    return add(0);
  };
  assert.throws(() => coinsAfterRestart(slowWith(100_000)), /purse.load took more than.*same version/);
  assert.deepEqual([coinsAfterRestart(slowWith(0), sound), coinsAfterRestart(slowWith(200_000))], [-3, -3]);
});

test('slow facts have the same budget at each entry, so a restarted copy decides as the others do', () => {
  const { add, faults } = logOf({ ...sound, facts: (purse) => spin(purse, 30) && [] });
  assert.deepEqual([add(-1), add(-1), faults], [-1, -2, []]);
});
