// Tests a dungeon run, from the queue to the way home.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { simulate } from 'bluemarble/test';
import world from '../world.ts';
import { newHero, reasonOf, seen, slay } from './play.ts';

test('three heroes beat the boss in their own vault, and each gets one crown', async () => {
  const game = await simulate(world);
  const heroes = [await newHero(game, 'ann'), await newHero(game, 'bob'), await newHero(game, 'cid')];
  for (const hero of heroes) await hero.parties.queue({ name: 'vault' }).orThrow();
  await game.pass('1 s');
  assert.deepEqual(
    heroes.map(({ position }) => position.map?.name),
    ['vault', 'vault', 'vault'],
  );

  await slay(game, heroes, 'warden');
  game.kill('leader of economy');
  await game.pass('6 s');
  for (const hero of heroes) {
    const drops = seen(hero, 'field.drops');
    const crown = drops.find(({ row }) => row['kind'] === 'crown' && row['owner'] === hero.session.player);
    assert.ok(crown?.point);
    hero.position.moveTo(crown.point);
    await hero.field.pick({ drop: Number(crown.key) }).orThrow();
    assert.equal(reasonOf(await hero.field.pick({ drop: Number(crown.key) })), 'gone');
    const { items } = await hero.holdings.mine().orThrow();
    assert.equal(items.filter(({ kind }) => kind === 'crown').length, 1);
  }

  await game.pass('45 s');
  assert.deepEqual(
    heroes.map(({ position }) => position.map?.name),
    ['town', 'town', 'town'],
  );
  game.check();
});
