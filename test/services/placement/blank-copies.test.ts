// A region whose primary loses its disk while another copy is still blank.
import assert from 'node:assert/strict';
import test from 'node:test';

import { type NodeId, nodeId } from '../../../src/base/id.ts';
import { viewOf } from '../../../src/host/status/view.ts';
import { problemsOf } from '../../../src/wire/status/troubles.ts';
import { beforeSite, EU_COPIES, SiteWorld } from '../../support/site-world.ts';

const [PRIMARY, FILLED, BLANK] = EU_COPIES as [NodeId, NodeId, NodeId];

async function afterLostDisk() {
  const world = new SiteWorld(beforeSite());
  await world.kill(BLANK);
  await world.until('eu has a primary', () => world.primaryOf('eu') === PRIMARY);
  const player = await world.player('ada', FILLED);
  await world.say(player, 1);
  assert.deepEqual(adviceOf(world), []);
  await world.kill(PRIMARY);
  world.copyDisks.delete(`${PRIMARY}/eu`);
  for (const id of [PRIMARY, BLANK]) world.join(id);
  await world.clock.live(10_000);
  return { world, player };
}

function adviceOf(world: SiteWorld): readonly string[] {
  const statuses = new Map([...world.nodes.values()].map((node) => [node.status().name, node.status()]));
  const around = { upMs: 0, nodes: [], leaderChanges: 0, linkFaults: [], crowd: undefined };
  const view = viewOf(world.latestTopology, { atMs: 0, statuses, audits: new Map() }, undefined, around);
  return problemsOf(view).flatMap(({ text }) => /`bluemarble node (promote .*?)`/.exec(text)?.[1] ?? []);
}

// The blank copy looks like one that confirmed a write and then lost its disk, too.
test('the only copy with data takes over by itself', { expectFailure: /eu has no primary/ }, async () => {
  const { world } = await afterLostDisk();
  assert.equal(world.primaryOf('eu'), FILLED, 'eu has no primary');
});

test('`status` names the promotion of the only copy with data, which keeps its writes', async () => {
  const { world, player } = await afterLostDisk();
  assert.deepEqual(adviceOf(world), [`promote eu eu-${FILLED}`]);
  world.node(nodeId(1)).operate({ kind: 'force', group: 'eu', nodes: [FILLED] });
  await world.say(player, 2);
  assert.deepEqual(await world.history(player.link), ['line 1', 'line 2']);
  assert.deepEqual(adviceOf(world), []);
});
