import assert from 'node:assert/strict';
import test from 'node:test';

import { nodeId } from '../../src/base/id.ts';
import { Readiness } from '../../src/services/global-node.ts';
import type { GroupStatus } from '../../src/wire/status/status.ts';
import { IDLE_GROUP } from '../support/idle-group.ts';

function status(change: Partial<GroupStatus>): GroupStatus {
  return { ...IDLE_GROUP, role: 'follower', term: 1, leader: nodeId(2), ...change };
}

test('a node is not ready before it has applied what was committed, held or not', () => {
  const readiness = new Readiness();
  assert.equal(readiness.judge([status({ decided: 100, commit: 20, applied: 20 })]), false);
  assert.equal(readiness.judge([status({ decided: 150, commit: 99, applied: 99 })]), false);
  assert.equal(readiness.judge([status({ decided: 160, commit: 100, applied: 100 })]), true);
});

test('a node is not ready while one of its groups heals', () => {
  const readiness = new Readiness();
  assert.equal(readiness.judge([status({ role: 'healing' })]), false);
  assert.equal(readiness.judge([status({})]), true);
});

test('a node is not ready while one of its groups has no leader', () => {
  const readiness = new Readiness();
  const groups = [status({}), status({ group: 'auth', leader: undefined })];
  assert.equal(readiness.judge(groups), false);
  assert.equal(readiness.judge([status({}), status({ group: 'auth' })]), true);
  assert.equal(readiness.judge(groups), false);
});
