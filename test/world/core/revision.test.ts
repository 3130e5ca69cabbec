// A leader raises its log to the revision that all nodes know.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, table, world } from 'bluemarble';
import { onlyThese } from '../../../src/world/core/feature-versions.ts';
import { createVersionedMachine } from '../../../src/world/group-machine.ts';

const HERE = { number: 2, name: 'economy', otherRegions: [], homeOf: () => undefined };
const notes = feature('linearizable', { pages: table({ page: t.id }) }).queries({ all: ({ pages }) => pages.all() });

/** Returns the revision of a log of 0.4.0 after each of these has been the common one. */
function revisionsAt(commons: readonly number[]): readonly number[] {
  let common = 0;
  const rules = { ...onlyThese(world({ notes })), foundingRevision: 2, commonRevision: () => common };
  const { machine, revision } = createVersionedMachine(rules, HERE);
  return commons.map((each, at) => {
    common = each;
    const command = machine.opening?.();
    if (command !== undefined) machine.apply({ index: at + 1, timeMs: 1, command });
    return revision();
  });
}

test('a log gets revision 3 only after the last node, and a restarted leader lowers none', () => {
  assert.deepEqual(revisionsAt([0, 2, 3, 2]), [2, 2, 3, 3]);
});
