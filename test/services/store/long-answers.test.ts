// A copy of the CRDT store answers a gateway that has no copy.
import assert from 'node:assert/strict';
import test from 'node:test';
import { world as worldOf } from 'bluemarble';
import { done } from '../../../src/base/errors.ts';
import { withAllFeatures } from '../../../src/presets/world-topology.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';
import { FRAME_BYTES_MAX } from '../../../src/wire/peers/frame.ts';
import { nothing, text } from '../../../src/wire/schema.ts';
import { update } from '../../../src/world/convergent/feature.ts';
import { query } from '../../../src/world/core/feature.ts';
import { ChangingWorld } from '../../support/changing-world.ts';
import { tasksFeature } from '../../support/tasks-feature.ts';

test('an answer of the store that no frame can carry is refused, so that it ends no node', async () => {
  const shape = { args: nothing, value: text(0, FRAME_BYTES_MAX), refusals: [] };
  const all = query('player', shape, () => done('x'.repeat(FRAME_BYTES_MAX)));
  const dump = update('player', shape, () => done('x'.repeat(FRAME_BYTES_MAX)));
  const features = worldOf({}, { ...tasksFeature, commands: { dump }, queries: { all } });
  const world = new ChangingWorld(withAllFeatures(seedTopology({ world: 'seed' }), features), features);
  await world.ready();
  const [gateway = assert.fail()] = await world.addNodes(1);
  world.join(gateway);
  await world.clock.live(2_000);
  let longest = 0;
  world.network.overhear = (_from, _to, { length }) => void (longest = Math.max(longest, length));
  const { link, session } = await world.player('ann', gateway);
  const frames = [
    link.send({ call: 'tasks.all', args: null }),
    link.send({ call: 'tasks.dump', args: null, commandId: `${session}.1` }),
  ];
  await world.until('both are answered', () => frames.every((frame) => link.outcome(frame) !== undefined));
  assert.ok(longest <= FRAME_BYTES_MAX, `a node has sent ${longest} bytes`);
  assert.deepEqual(
    frames.map((frame) => link.outcome(frame)?.['reason']),
    ['answer-too-long', 'faulty-call'],
  );
});
