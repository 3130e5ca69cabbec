// What an outdated topology file must not undo.
import assert from 'node:assert/strict';
import test from 'node:test';

import { nodeId } from '../../../src/base/id.ts';
import { contradictionsOf, withEditsAt } from '../../../src/services/topology/file-edits.ts';
import { replaceNode } from '../../../src/services/topology/replacement.ts';
import { validGeneration, withRevoked } from '../../../src/services/topology/revocations.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';

const FIRST = seedTopology({ world: 'edited', basePort: 7400 });

test("a file never moves a group's log, because its entries would stay behind", () => {
  const inEtcd = { ...FIRST, groups: FIRST.groups.map((group) => ({ ...group, log: 'etcd' as const })) };
  assert.deepEqual(withEditsAt(nodeId(1), FIRST, { ...inEtcd, revision: 1_001 }).groups, inEtcd.groups);
  assert.deepEqual(withEditsAt(nodeId(1), inEtcd, { ...FIRST, revision: 1_001 }).groups, FIRST.groups);
  assert.match(contradictionsOf('my.json', inEtcd, FIRST).join(), /bluemarble world move-log auth etcd/);
});

test('advice has whole commands, names every node, and drains none because of an old file', () => {
  const fewer = { ...FIRST, nodes: FIRST.nodes.slice(3) };
  assert.match(
    contradictionsOf('my.json', FIRST, fewer).join(),
    /`bluemarble node add global-1 --kind global --host 127.0.0.1`. The same holds for global-2, global-3\./,
  );
  assert.doesNotMatch(contradictionsOf('my.json', fewer, { ...FIRST, revision: 2 }).join(), /drain/);
});

test("a file that brings a replacement keeps the world's later revocations", () => {
  const file = withRevoked(replaceNode(FIRST, nodeId(2)).topology, ['global-2']);
  const edited = withEditsAt(nodeId(1), file, withRevoked({ ...FIRST, revision: 3 }, ['gate']));
  assert.deepEqual([validGeneration(edited, 'global-2'), validGeneration(edited, 'gate')], [10, 9]);
});
