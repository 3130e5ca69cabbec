// The single steps by which a group's leader changes its members.
import assert from 'node:assert/strict';
import test from 'node:test';

import { nodeId } from '../../../src/base/id.ts';
import { type MemberStep, nextMemberStep } from '../../../src/services/groups/member-steps.ts';

type Lists = Partial<Record<'wanted' | 'admitted' | 'voters' | 'learners' | 'retiring' | 'down', readonly number[]>>;

/** Node 1 leads a group whose topology names the members 1, 2 and 3. */
function step({ wanted, admitted, voters = [1, 2, 3], learners = [], retiring = [], down = [] }: Lists): MemberStep {
  const ids = (numbers: readonly number[]) => numbers.map(nodeId);
  const isUp = (node: number): boolean => !down.includes(node);
  return nextMemberStep(
    { members: ids([1, 2, 3]), ...(wanted && { wanted: ids(wanted) }), ...(admitted && { admitted: ids(admitted) }) },
    {
      self: nodeId(1),
      membership: { incoming: ids(voters), outgoing: [], learners: ids(learners), retiring: ids(retiring) },
      isCommitted: true,
      isLinked: isUp,
      isFollowing: isUp,
    },
  );
}

test('the topology names a node before the log does, and one node comes at a time', () => {
  assert.deepEqual(step({ wanted: [1, 2, 3, 4, 5] }), { kind: 'admit', node: 4 });
  assert.deepEqual(step({ wanted: [1, 2, 3, 4, 5], admitted: [4, 5] }), { kind: 'reconfigure', voters: [1, 2, 3, 4] });
});

test('a silent member leaves first, and the leader last', () => {
  const exchange = { wanted: [4, 5, 6], admitted: [4] };
  assert.deepEqual(step(exchange), { kind: 'reconfigure', voters: [1, 3, 4] });
  assert.deepEqual(step({ ...exchange, down: [3] }), { kind: 'reconfigure', voters: [1, 2, 4] });
});

test('no member leaves if the rest would lack a running majority, or before its successor runs', () => {
  assert.deepEqual(step({ voters: [1, 2, 3, 4], down: [2, 3] }), { kind: 'wait', nodes: [2, 3] });
  assert.deepEqual(step({ wanted: [1, 2, 4], down: [4] }), { kind: 'wait', nodes: [4] });
});

test('a learner is let go once it is down or no longer wanted', () => {
  const learning = { wanted: [1, 2, 3, 4], admitted: [4], learners: [4] };
  assert.deepEqual(step(learning), { kind: 'wait', nodes: [4] });
  assert.deepEqual(step({ ...learning, down: [4] }), { kind: 'reconfigure', voters: [1, 2, 3] });
  assert.deepEqual(step({ ...learning, wanted: [1, 2, 3] }), { kind: 'reconfigure', voters: [1, 2, 3] });
});

test('a member that was given up is not waited for, and the log goes on naming it', () => {
  const lost = { voters: [1, 2], retiring: [3], down: [3] };
  assert.deepEqual(step(lost), { kind: 'none' });
  assert.deepEqual(step({ ...lost, wanted: [1, 2, 3, 4], admitted: [4] }), {
    kind: 'reconfigure',
    voters: [1, 2, 4, 3],
  });
});
