// What a node answers at `/readyz`, which load balancers follow.
import assert from 'node:assert/strict';
import test from 'node:test';

import { routesOf } from '../../../src/host/core/ask-node.ts';
import { changeTopology, liveUntil } from '../../support/growing-world.ts';
import { REGION, SeedWorld } from '../../support/seed-world.ts';

test("a node isn't ready while it's draining, and is ready again when the drain is cancelled", async () => {
  const world = new SeedWorld();
  await world.ready();
  const unready = (): string => [...world.nodes].flatMap(([id, node]) => (routesOf(node).ready() ? [] : [id])).join();
  const before = world.node(REGION).topology().nodes;
  const marked = before.map((node) => (node.id === REGION ? { ...node, isDraining: true } : node));
  assert.equal(unready(), '');

  await changeTopology(world, (now) => ({ ...now, nodes: marked }));
  await world.clock.live(300);
  assert.equal(unready(), String(REGION));

  await changeTopology(world, (now) => ({ ...now, nodes: before }));
  await liveUntil(world, 'all nodes are ready', () => unready() === '');
});
