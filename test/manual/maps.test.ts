// The keep of the manual, as readers have it.
import assert from 'node:assert/strict';
import test from 'node:test';
import type { Pending } from '../../src/client/world-calls.ts';
import { type Position, simulate } from '../../src/sim/simulate/index.ts';
import type { Plots } from '../../src/world/maps/plots.ts';
import { PLOTS } from '../../src/world/terrain/terrain.ts';
import { ChangingLog } from '../support/changing-log.ts';
import { listedFeatures } from '../support/listed-features.ts';

interface Player {
  readonly position: Position;
  readonly keep: Readonly<Record<'unlock' | 'descend', (args?: unknown) => Pending<null, string>>>;
}

test('a player unlocks a door, and descends into a vault of their own', async (t) => {
  const game = await simulate(await listedFeatures(t, 'build/maps.md', 'keep.ts'), { shards: 3 });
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

test('a door that is drawn anew elsewhere no longer blocks its former tile', async (t) => {
  const keep = async (door: string) => {
    const edit = (source: string) => source.replace("type: 'door', x: 4.5", door);
    const features = await listedFeatures(t, 'build/maps.md', 'keep.ts', edit);
    return features.filter(({ promise }) => promise === 'regional');
  };
  const region = new ChangingLog(await keep("type: 'door', x: 4.5"), []);
  const doors = () => [...(region.stateOf(PLOTS) as Plots).register.start.doors];
  region.pass(1);
  assert.deepEqual(doors(), [2 * 8 + 4]);
  assert.equal(region.publish(await keep("id: 9, type: 'door', x: 5.5")), undefined);
  region.pass(1);
  assert.deepEqual(doors(), [2 * 8 + 5]);
});
