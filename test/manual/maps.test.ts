// The keep of the manual, as readers have it.
import assert from 'node:assert/strict';
import test from 'node:test';
import type { Pending } from '../../src/client/world-calls.ts';
import { type Position, simulate } from '../../src/sim/simulate/index.ts';
import { listedFeatures } from '../support/listed-features.ts';

interface Player {
  readonly position: Position;
  readonly keep: Readonly<Record<'unlock' | 'descend', (args?: unknown) => Pending<null, string>>>;
}

test('a player unlocks a door, and descends into a vault of their own', async (t) => {
  const game = await simulate(await listedFeatures(t, 'build/maps.md', 'keep.ts'));
  const [ann, bob] = [await game.player<Player>('ann'), await game.player<Player>('bob', 'asia')];
  bob.position.enter();
  ann.position.enter();
  ann.position.moveTo({ x: 3.5, y: 2.5 });
  await ann.keep.descend().orThrow();
  await game.pass('1 s');
  assert.equal(ann.position.map?.name, 'vault');
  assert.deepEqual(ann.position.point, { x: 1.5, y: 1.5 });
  assert.deepEqual(ann.position.things[0]?.point, { x: 4.5, y: 1.5 });

  const door = { x: 4.5, y: 2.5 };
  const unlock = () => bob.keep.unlock({ door: bob.position.things[0]?.key }).orThrow();
  await assert.rejects(unlock(), /too-far/);
  assert.equal(bob.position.map?.isClosed(door), true);
  bob.position.moveTo({ x: 3.5, y: 2.5 });
  await unlock();
  assert.equal(bob.position.map?.isClosed(door), false);
  game.check();
});
