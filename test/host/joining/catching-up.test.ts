// A machine that learns from others which nodes were replaced, while it runs.
import assert from 'node:assert/strict';
import test from 'node:test';
import type { ControlAnswer } from '../../../src/adapters/node/processes/control.ts';
import { nodeId } from '../../../src/base/id.ts';
import { TopologyAdopter } from '../../../src/host/joining/catching-up.ts';
import { Machines } from '../../../src/host/machines/machines.ts';
import { goneSince } from '../../../src/services/topology/lineage.ts';
import { replaceNode } from '../../../src/services/topology/replacement.ts';
import { parseTopology, type Topology } from '../../../src/services/topology/topology.ts';
import { smallTopology } from '../../support/small-topology.ts';

const founded = parseTopology(smallTopology({ basePort: 7_400, gateways: 0 }));
const once = replaceNode(founded, nodeId(1)).topology;
const twice = replaceNode(once, nodeId(2)).topology;

function machineWith(first: Topology): {
  readonly learner: TopologyAdopter;
  readonly adopted: string[];
  now(): Topology;
} {
  let topology = first;
  const adopted: string[] = [];
  const learner = new TopologyAdopter({
    topology: () => topology,
    async adopt(later) {
      // Processes end meanwhile.
      await new Promise((resolve) => setImmediate(resolve));
      adopted.push(
        goneSince(topology, later)
          .map(({ name }) => name)
          .join(' '),
      );
      topology = later;
    },
  });
  return { learner, adopted, now: () => topology };
}

test('a machine that missed a replacement and hears of the next one takes over both', async () => {
  const { learner, adopted } = machineWith(founded);
  assert.equal(await learner.learn(twice), true);
  assert.deepEqual(adopted, ['global-1 global-2']);
});

test('two that tell of the same replacement at once have it taken over once', async () => {
  const { learner, adopted } = machineWith(founded);
  assert.deepEqual(await Promise.all([learner.learn(once), learner.learn(once)]), [true, true]);
  assert.deepEqual(adopted, ['global-1']);
});

test('a machine that was cut off undoes nothing that was decided without it', async () => {
  const lost = { ...founded, lost: [nodeId(2)] };
  const { adopted, learner, now } = machineWith(lost);
  assert.equal(await learner.learn(once), false);
  assert.deepEqual([adopted, now()], [[], lost]);
});

test('a machine changes no members before it knows what the others do', async () => {
  const near = { ...founded, nodes: founded.nodes.map((node, at) => ({ ...node, host: `10.0.0.${at}` })) };
  const known = async (topology: Topology): Promise<string | undefined> => {
    const answer: ControlAnswer = { kind: 'answered', answer: { kind: 'machine', apiLevel: 4, topology, nodes: [] } };
    const caller = { ask: () => Promise.resolve(answer) };
    const machines = new Machines({ caller, topology: () => near, here: () => ['global-1'] });
    await machines.look();
    return machines.ahead;
  };
  assert.equal(await known(near), undefined);
  assert.match((await known(replaceNode(near, nodeId(2)).topology)) ?? '', /^this machine learns from 10\.0\.0\.\d/);
});
