// The log's side of the topology.
import assert from 'node:assert/strict';
import test from 'node:test';

import { seedTopology } from '../../../src/services/topology/topology.ts';
import { surroundingsOf } from '../../../src/services/topology/surroundings.ts';
import { serviceCommand, serviceQuery, serviceValue } from '../../../src/wire/calls/command.ts';
import {
  TOPOLOGY_FEATURE,
  topologySince,
  type TopologyWrite,
  writeTopology,
} from '../../../src/wire/topology/topology-calls.ts';
import { onlyThese } from '../../../src/world/core/feature-versions.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { createGroupMachine, createVersionedMachine } from '../../../src/world/group-machine.ts';
import { topologyFeature } from '../../../src/world/built-in/topology-feature.ts';

const SINCE = { name: `${TOPOLOGY_FEATURE}.since`, shape: topologySince };

test("two nodes that write their maps back at once don't mix or lose pages, also across a restore", () => {
  const open = () =>
    createGroupMachine([topologyFeature as Feature], surroundingsOf(seedTopology({ world: 'seed' }), 4));
  const pageOf = (to: number, key: string, isLast: boolean): TopologyWrite => {
    return { from: 0, to, isWhole: true, isLast, parts: [{ key, json: String(to) }] };
  };
  let machine = open();
  [pageOf(7, 'a', false), pageOf(6, 'b', false), pageOf(7, 'c', true)].forEach((write, at) => {
    const command = serviceCommand({ name: `${TOPOLOGY_FEATURE}.write`, shape: writeTopology }, write);
    machine.apply({ index: at + 1, timeMs: 1, command });
    const saved = machine.snapshot();
    machine = open();
    machine.restore(saved);
  });
  const page = serviceValue(SINCE, machine.query(serviceQuery(SINCE, { revision: 0, after: '' }), 3, 1));
  assert.deepEqual(page?.parts, [
    { key: 'a', json: '7' },
    { key: 'c', json: '7' },
  ]);
});

test('a change of the topology leaves a line in the audit log', () => {
  let lines = 0;
  const rules = onlyThese([topologyFeature as Feature]);
  const { machine } = createVersionedMachine(
    rules,
    surroundingsOf(seedTopology({ world: 'seed' }), 4),
    undefined,
    () => (lines += 1),
  );
  const write = { from: 0, to: 1, isWhole: true, isLast: true, parts: [{ key: 'a', json: '1' }] };
  machine.apply({
    index: 1,
    timeMs: 1,
    command: serviceCommand({ name: `${TOPOLOGY_FEATURE}.write`, shape: writeTopology }, write),
  });
  assert.equal(lines, 1);
});
