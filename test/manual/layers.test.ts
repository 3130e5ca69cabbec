// The island of the manual, as readers have it.
import assert from 'node:assert/strict';
import test from 'node:test';
import type { Pending } from '../../src/client/world-calls.ts';
import { type Position, simulate } from '../../src/sim/simulate/index.ts';
import { listedFeatures } from '../support/listed-features.ts';

interface Player {
  readonly position: Position;
  readonly building: { build(at: { x: number; y: number }): Pending<unknown, string> };
}

test('a player builds one wall on a free tile nearby', async (t) => {
  const game = await simulate(await listedFeatures(t, 'build/layers.md', 'isle.ts'));
  const ann = await game.player<Player>('ann');
  const build = (x: number) => ann.building.build({ x, y: 8_000 }).orThrow();
  ann.position.enter();
  await game.pass('1 s');
  assert.deepEqual(await build(8_001), { kind: 'wall', hp: 100 });
  await assert.rejects(build(8_001), /no-room/);
  await assert.rejects(build(8_004), /too-far/);
  await assert.rejects(build(20_000), /no-room/);
});
