// Which regions the simulator expects to return to their preferred primary.
import assert from 'node:assert/strict';
import test from 'node:test';
import { mayStayAway } from '../../../src/sim/drills/drills.ts';
import type { Appointment } from '../../../src/wire/topology/placement.ts';

const staysAfter = (...causes: Appointment['cause'][]): boolean => mayStayAway(causes.map((cause) => ({ cause })));

test('a region that an operator moved may stay away, even after its copies change', () => {
  assert.equal(staysAfter('founded', 'moved'), true);
  assert.equal(staysAfter('founded', 'moved', 'copy-added'), true);
  assert.equal(staysAfter('founded', 'moved', 'copy-added', 'copy-removed'), true);
});

test('a region must go home if nobody moved it, or if it failed over after the move', () => {
  assert.equal(staysAfter('founded', 'copy-added', 'copy-removed'), false);
  assert.equal(staysAfter('moved', 'failed', 'copy-added'), false);
  assert.equal(staysAfter('moved', 'copy-added', 'failed'), false);
});
