// The rules of `placement` in a world with panels: their members, changes by stamp, and regions that go to a site.
import assert from 'node:assert/strict';
import test from 'node:test';

import { placement } from '../../src/system/placement.ts';
import type { PlacementChanges } from '../../src/wire/topology/placement-groups.ts';
import { type Answer, AskedGroup } from '../support/asked-group.ts';

const REGION = { number: 101, copies: [7, 8, 9] };
const PAGE = { version: 1, above: 0, upTo: 1_000, regions: [REGION], kept: [], replaced: [] };
const START = { epoch: 0, sequence: 0 };

function valueOf<Value>(answer: Answer): Value {
  assert.ok(answer.kind === 'done', JSON.stringify(answer));
  return answer.value as Value;
}

function enlist(group: AskedGroup, version: number, wanted: readonly number[]): void {
  valueOf(group.serve('placement.enlist', { witness: wanted[0], version, wanted, living: [1, 2, 3, 4, 5, 6] }));
}

function promise(group: AskedGroup, epoch: number, nodes: readonly number[]): void {
  const empty = { region: 101, epoch, last: START, heard: START, isBlank: false };
  for (const node of nodes) valueOf(group.serve('placement.promise', { ...empty, node }));
}

function condemn(group: AskedGroup, witnesses: readonly number[]): void {
  const opinions = [{ node: 7, incarnation: 1, opinion: 'failed' }];
  for (const witness of witnesses) valueOf(group.serve('placement.testify', { witness, number: 1, opinions }));
}

function changes(group: AskedGroup, after: number = 0): PlacementChanges {
  return valueOf(group.query(0, 'placement.since', { after }));
}

/** Goes on from a snapshot, as a copy does that has restarted. */
function restart(group: AskedGroup): void {
  const [bytes, before] = [group.machine.snapshot(), changes(group)];
  group.machine = new AskedGroup([placement]).machine;
  group.machine.restore(bytes);
  assert.deepEqual(changes(group), before);
  assert.deepEqual(group.machine.snapshot(), bytes);
}

/** Node 7 is the primary of epoch 2. */
function appointed(): AskedGroup {
  const group = new AskedGroup([placement]);
  enlist(group, 1, [1, 2, 3]);
  valueOf(group.serve('placement.follow', PAGE));
  promise(group, 2, [7, 8]);
  return group;
}

test('new witnesses alone depose a primary only once the former ones are dismissed', () => {
  const group = appointed();
  enlist(group, 2, [4, 5, 6]);
  condemn(group, [4, 5, 6]);
  restart(group);
  valueOf(group.serve('placement.follow', PAGE));
  assert.equal(changes(group).regions[0]?.region.fence, null);
  valueOf(group.serve('placement.dismiss', { below: 2 }));
  assert.equal(changes(group).regions[0]?.region.fence?.cause, 'failed');
});

test('a node that has all changes gets nothing, and one from a lost future gets everything', () => {
  const group = appointed();
  const { upTo } = changes(group);
  assert.deepEqual([changes(group, upTo).regions, changes(group, upTo).nodes], [[], null]);
  assert.equal(changes(group, upTo + 1).regions.length, 1);
});

test('a region goes to a site only after its primary has promised, and an old topology never founds it again', () => {
  const group = appointed();
  const hand = (): { epoch: number } | null => valueOf(group.serve('placement.hand', { region: 101, to: 5 }));
  assert.equal(hand(), null);
  promise(group, 3, [8, 9]);
  restart(group);
  assert.equal(hand(), null);
  promise(group, 3, [7]);
  restart(group);
  valueOf(group.serve('placement.follow', PAGE));
  condemn(group, [1, 2, 3]);
  assert.equal(hand()?.epoch, 3);
  const [known] = changes(group).regions;
  assert.deepEqual([known?.handedTo, known?.region.epoch, known?.region.fence], [5, 3, null]);
});

test('a group takes back the appointments that it has lost, but none that contradict its own', () => {
  const recordOf = (group: AskedGroup) => changes(group).regions[0]?.region ?? assert.fail();
  const failedOver = (afterMs: number): AskedGroup => {
    const group = appointed();
    group.timeMs += afterMs;
    condemn(group, [1, 2, 3]);
    promise(group, 3, [8, 9]);
    return group;
  };
  const ahead = failedOver(1_000);
  const ofPrimary = { region: 101, epoch: 3, node: 8, to: 9 };
  valueOf(ahead.serve('placement.leave', ofPrimary));
  const [earlier, behind] = [recordOf(ahead), appointed()];
  valueOf(behind.serve('placement.recall', earlier));
  restart(behind);
  assert.deepEqual(recordOf(behind), earlier);

  promise(ahead, 4, [8, 9]);
  const [later, other] = [recordOf(ahead), failedOver(2_000)];
  valueOf(ahead.serve('placement.recall', earlier));
  valueOf(other.serve('placement.recall', later));
  assert.deepEqual([recordOf(ahead).epoch, recordOf(other).epoch], [4, 3]);
});
