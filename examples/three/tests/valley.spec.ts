// Plays the rules in a simulated world. There, `moveTo` puts a player anywhere at once.
import type { Point3 } from 'bluemarble/client';
import { simulate } from 'bluemarble/test';
import { expect, test, vi } from 'vitest';
import level from '../level/valley.glb';
import { HEALTH } from '../rules/tuning.ts';
import world from '../world.ts';

vi.setConfig({ testTimeout: 60_000 });

/** Returns a point beside a marked node, so the tests follow small edits of the level. */
function beside(name: string, { x = 0, y = 0, z = 0 } = {}): Point3 {
  const node = level.objects.find((each) => each.name === name);
  if (!node) throw new Error(`The level has no node "${name}".`);
  return { x: node.x + x, y: node.y + y, z: node.z + z };
}

async function start() {
  const game = await simulate(world, { seed: 1 });
  const hero = async (name: string, point: Point3) => {
    const me = await game.player(name);
    await me.position.enter();
    me.position.moveTo(point);
    await game.pass('1 s');
    const monster = (called: string) => me.position.thingsOf('valley.monsters').find(({ row }) => row.name === called);
    return { me, monster };
  };
  return { game, hero };
}

test('the door opens for a hero beside it, and closes after they have left', async () => {
  const { game, hero } = await start();
  const { me } = await hero('ann', beside('Tower door', { x: -5 }));
  const door = () => me.position.thingsOf('valley.doors')[0];
  const open = () => me.valley.open({ door: door()?.key ?? 0 });
  expect(await open()).toMatchObject({ reason: 'too-far' });

  me.position.moveTo(beside('Tower door', { x: -2 }));
  await open().orThrow();
  await game.pass('30 s');
  expect(door()?.row.isClosed).toBe(false);
  me.position.moveTo(beside('Start'));
  await game.pass('30 s');
  expect(door()?.row.isClosed).toBe(true);
});

test('a floor parts a hero from a monster', async () => {
  const { game, hero } = await start();
  const { me, monster } = await hero('ann', beside('Guard', { x: 1, y: -4 }));
  await game.pass('5 s');
  expect(await me.valley.strike().orThrow()).toBe('missed');
  expect(monster('Guard')?.point?.x).toBeCloseTo(beside('Guard').x, 1);
});

test('a monster that has seen a hero follows them down the stairs', async () => {
  const { game, hero } = await start();
  const { me, monster } = await hero('ann', beside('Guard', { x: -4 }));
  await game.pass('1 s');
  const downstairs = beside('Guard', { y: -4 });
  me.position.moveTo(downstairs);
  await game.pass('8 s');
  expect(monster('Guard')?.point?.y).toBeCloseTo(downstairs.y, 0);
});

test('a hero who loses a fight starts again', async () => {
  const { game, hero } = await start();
  const { me } = await hero('ann', beside('Slime king', { x: 1 }));
  await game.pass(`${2 * HEALTH} s`);
  expect(me.position.point?.z).toBeCloseTo(beside('Start').z, 0);
});

test('only one hero gets the loot, even if the primary dies, and the monster returns', async () => {
  const { game, hero } = await start();
  const [ann, bob] = [await hero('ann', beside('Road slime', { z: 1 })), await hero('bob', beside('Start'))];
  while (ann.monster('Road slime')?.row.health !== 0) {
    await ann.me.valley.strike().orThrow();
    await game.pass('600 ms');
  }
  const [drop] = ann.me.position.thingsOf('valley.drops');
  if (!drop?.point) throw new Error('The slime has dropped nothing.');
  for (const { me } of [ann, bob]) me.position.moveTo(drop.point);
  await game.pass('1 s');

  const picks = Promise.all([ann, bob].map(({ me }) => me.valley.pick({ drop: drop.key })));
  game.kill('primary of eu');
  await picks;
  const bags = await Promise.all([ann, bob].map(({ me }) => me.holdings.mine().orThrow()));
  expect(bags.flatMap(({ items }) => items)).toMatchObject([{ kind: 'jelly' }]);
  await game.pass('35 s');
  expect(bob.monster('Road slime')?.row.health).toBe(3);
});
