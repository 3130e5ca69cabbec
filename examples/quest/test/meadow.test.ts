// Tests fights in the meadow: range, experience, the leaderboard and death.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { simulate } from 'bluemarble/test';
import world from '../world.ts';
import { goTo, newHero, reasonOf, seen, slay, takePortal } from './play.ts';

test('a hero gains a level and a rank in the meadow, and rises in town after a lost fight', async () => {
  const game = await simulate(world);
  const ann = await newHero(game, 'ann');
  await takePortal(ann);
  assert.equal(ann.position.map?.name, 'meadow');

  const wolf = seen(ann, 'field.monsters').find(({ row }) => row['kind'] === 'wolf');
  assert.equal(reasonOf(await ann.field.attack({ monster: Number(wolf?.key), skill: 'bolt' })), 'too-far');
  for (let kills = 0; kills < 3; kills++) await slay(game, [ann], 'wolf');
  await game.pass('1 s');
  const { level, xp } = await ann.field.me().orThrow();
  assert.deepEqual({ level, xp }, { level: 2, xp: 48 });
  const [best] = (await ann.ladder.best().orThrow()).rows;
  assert.deepEqual([best?.rank, best?.player, best?.points], [1, ann.session.player, 48]);

  goTo(ann, 'field.monsters', 'bandit');
  await game.pass('25 s');
  assert.equal(ann.position.map?.name, 'town');
  game.check();
});
