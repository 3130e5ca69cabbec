// A placement group has lost appointments, and restarted copies know only their epochs.
import assert from 'node:assert/strict';
import test from 'node:test';
import { type NodeId, nodeId } from '../../../src/base/id.ts';
import { majority } from '../../../src/base/quorum.ts';
import { nextCopyStep } from '../../../src/services/placement/copy-changes.ts';
import type { PlacedRegion, SoughtRegion } from '../../../src/wire/topology/placement.ts';
import { copiesNeeded } from '../../../src/world/placement/copy-steps.ts';
import { recalled, reminderOf } from '../../../src/world/placement/recall.ts';
import { placedRegion } from '../../../src/world/placement/state.ts';
import { promised, search, succeeded } from '../../../src/world/placement/succession.ts';

const start = { epoch: 2, sequence: 1 };
const [copies, moved] = [[1, 2, 3].map(nodeId), [2, 3, 4].map(nodeId)];
const grown = [1, 2, 3, 4].map(nodeId);
const own: SoughtRegion = {
  number: 1,
  copies,
  epoch: 3,
  primary: nodeId(1),
  search: null,
  start,
  isBegun: true,
  appointments: [],
};
const record = placedRegion(own);

function electing(cause: 'moved' | 'forced'): PlacedRegion {
  return placedRegion(search(own, { cause, to: nodeId(2) }, 0));
}

/** Returns the election that a copy with epoch 5 has asked for, after these promises. */
function promisedBy(nodes: readonly number[], blank?: number, plan = { copies }): SoughtRegion {
  const sought = recalled(own, reminderOf(record, undefined, 5, plan) ?? assert.fail(), 0) ?? assert.fail();
  const promise = { region: 1, epoch: sought.epoch + 1, last: start, heard: start };
  return nodes.reduce(
    (region, id) => promised(region, { ...promise, node: nodeId(id), isBlank: id === blank }),
    sought,
  );
}

test('an election after lost appointments waits for each copy that may still hold a lease', () => {
  assert.equal(
    succeeded(promisedBy([1, 2]), () => false, 60_000),
    undefined,
  );
  assert.ok(succeeded(promisedBy([1, 2]), (node) => node === 3, 0));
  assert.ok(succeeded(promisedBy([1, 2, 3]), () => false, 0));
});

test("the recorded primary doesn't vouch for a blank copy, since a lost primary may have had more", () => {
  assert.equal(
    succeeded(promisedBy([1, 2], 2), (node) => node === 3, 0),
    undefined,
  );
});

test('a push that overtakes an answer changes no copies', () => {
  assert.deepEqual(reminderOf(record, electing('moved'), 4, { copies: grown })?.copies, copies);
});

test('one election ends all reminders, also those of copies that restart later', () => {
  const sought = promisedBy([1, 2, 3]);
  const elected = placedRegion(succeeded(sought, () => false, 0) ?? assert.fail());
  for (const known of [undefined, record, elected]) assert.equal(reminderOf(elected, known, elected.epoch), undefined);
  assert.equal(reminderOf(placedRegion(sought), undefined, 5), undefined);
});

test("only a proven loss replaces the record's copies and its forced primary", () => {
  const [unsure, lost] = [4, 5].map((epoch) => reminderOf(electing('forced'), undefined, epoch, { copies: grown }));
  assert.deepEqual([unsure?.copies, unsure?.fence?.cause], [copies, 'forced']);
  assert.deepEqual([lost?.copies, lost?.fence?.cause], [grown, 'failed']);
});

const changing = { copies: moved, wanted: [5, 6, 7].map(nodeId), admitted: [5, 6].map(nodeId) };

test('in the middle of a change, the election asks each node that may count, and can spare only one', () => {
  const elect = (nodes: readonly number[], failed: readonly number[], blank?: number) =>
    succeeded(promisedBy(nodes, blank, changing), (node) => failed.includes(node), 60_000)?.copies;
  assert.equal(elect([2, 3, 4, 5], []), undefined, 'the new copy may hold a lease');
  assert.deepEqual(elect([2, 3, 4, 5], [6]), [2, 3, 4, 5, 6]);
  assert.equal(elect([2, 3, 4], [5, 6]), undefined, 'the two may have been a majority');
  assert.equal(elect([2, 3, 4, 5], [6], 5), undefined);
});

test("an operator's choice also waits for a copy that may hold a lease", () => {
  const forced = search(promisedBy([2, 3, 4], undefined, changing), { cause: 'forced', to: nodeId(3) }, 0);
  assert.equal(
    succeeded(forced, (node) => node === 5, 0),
    undefined,
  );
  assert.equal(succeeded(forced, (node) => node >= 5, 0)?.primary, 3);
});

test('a copy that remembers nodes which have left asks for an election among those of the topology', () => {
  assert.deepEqual(reminderOf(record, { ...record, epoch: 5 }, 5, { copies: moved })?.copies, moved);
});

test('a restarted copy that has missed the lost steps asks for the new copies too', () => {
  const plan = { copies, wanted: moved, admitted: [nodeId(4)] };
  assert.deepEqual(reminderOf(electing('moved'), undefined, 4, plan)?.copies, grown);
});

test('a recount hears one copy of each majority, at each step of a move to other nodes', () => {
  const nodes = (length: number, first: number): NodeId[] => Array.from({ length }, (_, at) => nodeId(first + at));
  const sizes = [3, 4, 5, 6, 7];
  for (const [from, to] of sizes.flatMap((one) => sizes.map((other) => [one, other] as const))) {
    const plan = { copies: nodes(from, 1), wanted: nodes(to, 11), admitted: nodes(0, 0) };
    let placed: Pick<PlacedRegion, 'copies' | 'primary'> = { copies: plan.copies, primary: nodeId(1) };
    for (;;) {
      const asked = reminderOf(record, undefined, 50, plan) ?? assert.fail();
      // The old copies may leave in any order.
      const old = placed.copies.filter((node) => plan.copies.includes(node)).length;
      const omitted = Math.min(old, from + plan.admitted.length - asked.copies.length);
      const spared = asked.copies.length - copiesNeeded(asked.copies, asked.fence);
      assert.ok(omitted + spared < majority(placed.copies.length), `${from} to ${to}, at ${placed.copies.join()}`);
      const step = nextCopyStep(plan, placed, () => true);
      if (step?.kind === 'admit') plan.admitted.push(step.node);
      else if (step?.kind === 'hand-over') placed = { ...placed, primary: step.node };
      else if (step?.kind === 'change') placed = { ...placed, copies: step.copies };
      else break;
    }
    assert.deepEqual(placed.copies, plan.wanted);
  }
});
