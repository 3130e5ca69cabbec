// A restored world begins at a later time. Added nodes with the former time could outvote its clocks.
import assert from 'node:assert/strict';
import test from 'node:test';
import { Random } from '../../../src/base/random.ts';
import { WALL_START_MS } from '../../../src/sim/machine/queue.ts';
import { SimulatedGame } from '../../../src/sim/simulate/game.ts';
import { FIRST_CODE } from './troubled-play.ts';
import { drawTopology } from './troubled-world.ts';

test("a node that joins a copied world has that world's time, even with a clock of its own", async (t) => {
  const { backup: _backup, ...topology } = drawTopology(new Random(1), FIRST_CODE, 1);
  const copy = { topology, wallMs: WALL_START_MS + 600_000, digest: FIRST_CODE.digest, earlier: new Map() };
  const plan = { hasOneClock: false };
  const game = new SimulatedGame(FIRST_CODE.features, { seed: 1, regions: true, isDrawn: true, copy, plan });
  t.after(() => game.end());
  await game.start();
  await game.addNode('added', { kind: 'combined' });
  const { cluster, queue } = game.judged;
  assert.equal(cluster.nodes.length, topology.nodes.length + 1);
  for (const node of cluster.nodes) assert.equal(cluster.machine(node).wallMs, copy.wallMs + Math.floor(queue.nowMs));
});
