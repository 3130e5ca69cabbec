// A restart loads each version that was published since the last checkpoint, so publishes bring the next one nearer.
import assert from 'node:assert/strict';
import test from 'node:test';
import { nodeId } from '../../src/base/id.ts';
import { feature, t, table, world } from '../../src/index.ts';
import type { Entry } from '../../src/protocols/state-machine.ts';
import { AppliedState, GROUP_LIMITS } from '../../src/runtime/applied-state.ts';
import { Checkpoints } from '../../src/runtime/checkpoints.ts';
import { Journal } from '../../src/runtime/journal.ts';
import type { StateLog } from '../../src/runtime/state-log.ts';
import { VirtualDisk } from '../../src/sim/machine/disk.ts';
import { createGroupMachine } from '../../src/world/group-machine.ts';
import { ChangingLog } from '../support/changing-log.ts';
import { hoard } from '../support/hoard-feature.ts';
import { VirtualClock } from '../support/virtual-clock.ts';
import { watchedMachine } from '../../src/runtime/watched-machine.ts';

const MEMBERS = [1, 2, 3].map(nodeId);

/** Applies twelve entries at this member. Returns those after which it saved its state. */
function savedAfter(member: number, hasNewCode: boolean): number[] {
  const membership = { incoming: MEMBERS, outgoing: [], learners: [], retiring: [] };
  const entries: Entry[] = [];
  const log = {
    commit: Infinity,
    membership,
    membershipAt: () => membership,
    committedAfter: (index: number) => entries.slice(index),
    compact() {},
  } as unknown as StateLog;
  const apply = () => ({ reply: new Uint8Array(0), notices: [], hasNewCode });
  const machine = watchedMachine(createGroupMachine([hoard]), { apply });
  const disk = new VirtualDisk();
  const storage = { journal: Journal.open(disk, {}).journal, checkpoints: new Checkpoints(disk) };
  const driver = { clock: new VirtualClock(), guarded: (work: () => void) => work(), wake() {} };
  const names = { self: nodeId(member), number: 7, name: 'sums' };
  const state = new AppliedState({ ...names, log, machine, ...storage, ...driver, limits: GROUP_LIMITS }, undefined);
  const saved = new Set<number>();
  for (let index = 1; index <= 12; index++) {
    entries.push({ index, term: 1, timeMs: 1_000, kind: 'command', data: new Uint8Array(8) });
    state.apply(() => {});
    state.checkpointIfDue();
    if (state.hashedIndex > 0) saved.add(state.hashedIndex);
  }
  return [...saved];
}

test('members save their states after a few publishes, one after the other', () => {
  assert.deepEqual(
    [1, 2, 3].map((member) => savedAfter(member, true)),
    [
      [4, 8, 12],
      [5, 10],
      [6, 12],
    ],
  );
  assert.deepEqual(savedAfter(1, false), []);
});

test('a log reports new code for a publish, and for no other entry', () => {
  const fileWith = (price: number) => {
    const shop = feature('linearizable', { sales: table({ id: t.id }) }).commands({ buy: () => price });
    return [...world({ shop }, { stock: [] })];
  };
  const log = new ChangingLog(fileWith(1));
  assert.deepEqual([log.ask(1, 'shop.buy'), log.codeChanges], [1, 0]);
  log.publish(fileWith(2));
  assert.deepEqual([log.ask(1, 'shop.buy'), log.codeChanges], [2, 1]);
});
