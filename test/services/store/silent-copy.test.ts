// The store marks a studio's commands for their trial, but only while another copy is silent.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, table, world as worldOf } from 'bluemarble';
import type { LimitQuery } from '../../../src/base/query-runner.ts';
import { withAllFeatures } from '../../../src/presets/world-topology.ts';
import { storeCopies } from '../../../src/services/topology/store-plan.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';
import { ChangingWorld } from '../../support/changing-world.ts';
import { untilNight } from '../../support/nightly.ts';

test("only a studio's commands run under a mark, and only while a copy is silent", { skip: untilNight }, async () => {
  const steps: string[] = [];
  const notes = feature('convergent', { seen: table({ player: t.player.key }) }).commands({
    note: () => void steps.push('run'),
  });
  const limitQuery: LimitQuery = ({ call }) => {
    if (!/^(notes|friends)\./.test(call)) return () => {};
    steps.push(`mark ${call}`);
    return () => void steps.push('release');
  };
  const features = worldOf({ notes });
  const topology = withAllFeatures(seedTopology({ world: 'seed' }), features);
  const world = new ChangingWorld(topology, features, undefined, (pid) => ({
    machine: { pid, residentBytes: () => 1, limitQuery },
  }));
  await world.ready();
  const [own, other = assert.fail()] = storeCopies(topology);
  const { link, session } = await world.player('ann', own);
  await link.call('notes.note', null, `${session}.1`);
  await world.kill(other);
  await link.call('notes.note', null, `${session}.2`);
  assert.equal((await link.call('friends.add', { player: 2 }, `${session}.3`))['kind'], 'done');
  assert.deepEqual(steps, ['run', 'mark notes.note', 'run', 'release']);
});
