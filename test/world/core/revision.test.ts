// A leader raises its log to the revision that all nodes know, or that its code relies on.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, table, world } from 'bluemarble';
import { onlyThese } from '../../../src/world/core/feature-versions.ts';
import { createVersionedMachine } from '../../../src/world/group-machine.ts';

const HERE = { number: 2, name: 'economy', otherRegions: [], homeOf: () => undefined };
const notes = feature('linearizable', { pages: table({ page: t.id }) }).queries({ all: ({ pages }) => pages.all() });

/** Returns the revision of a new log after each of these has been the common one. */
function revisionsAt(apiLevel: 3 | 4, commons: readonly number[]): readonly number[] {
  let common = 0;
  const rules = { ...onlyThese(world({ notes }, { apiLevel })), foundingRevision: 0, commonRevision: () => common };
  const { machine, revision } = createVersionedMachine(rules, HERE);
  return commons.map((each, at) => {
    common = each;
    const command = machine.opening?.();
    if (command !== undefined) machine.apply({ index: at + 1, timeMs: 1, command });
    return revision();
  });
}

test('a log that is founded beside 0.3.0 gets revision 1, and the next only after the last node', () => {
  assert.deepEqual(revisionsAt(3, [0, 1, 1, 2]), [0, 1, 1, 2]);
});

test('one entry takes a log past several revisions, and a restarted leader lowers none', () => {
  assert.deepEqual(revisionsAt(3, [2, 0, 1]), [2, 2, 2]);
});

test('a new log with code of level 4 gets revision 2 before all nodes have started', () => {
  assert.deepEqual(revisionsAt(4, [0]), [2]);
});
