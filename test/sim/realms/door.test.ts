// Players land in their realm from any gateway, and wait in a queue if it's full.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { simulate } from 'bluemarble/test';
import world from '../../support/door-world.ts';

const SHAPES = ['founded', 'grown'] as const;

async function start(shape: (typeof SHAPES)[number], options: object = {}) {
  const realms = shape === 'founded' ? { realms: ['eu', 'asia'] } : {};
  const game = await simulate(world, { walking: true, pingMs: 150, ...realms, ...options });
  if (shape === 'grown') await game.addRealm('asia');
  return game;
}
type Game = Awaited<ReturnType<typeof start>>;

async function until(game: Game, holds: () => boolean, seconds = 30): Promise<void> {
  for (let steps = 0; steps < 4 * seconds && !holds(); steps++) await game.pass('250 ms');
  assert.ok(holds(), String(holds));
}

for (const shape of SHAPES) {
  for (const walking of [true, false]) {
    test(`in a ${shape} world, a player who ${walking ? 'walks' : 'jumps'} travels, and finds their realm from any gateway`, async () => {
      const game = await start(shape, { walking });
      const [ann, eve, bao] = [await game.player('ann'), await game.player('eve'), await game.player('bao', 'asia')];
      for (const { position } of [ann, eve, bao]) await position.enter();
      for (const { field } of [ann, bao, bao]) await field.plant().orThrow();
      await ann.purse.earn().orThrow();
      let [flags, gold]: unknown[] = [];
      const stops = [ann.field.count.watch((count) => (flags = count)), ann.purse.gold.watch((held) => (gold = held))];
      await until(game, () => flags === 1 && ann.position.others.has(eve.session.player));
      await ann.session.travel('asia').orThrow();
      assert.equal(ann.session.realm, 'asia');
      assert.ok(!ann.position.others.has(eve.session.player));
      await ann.field.plant().orThrow();
      await ann.purse.earn().orThrow();
      await until(game, () => flags === 3 && gold === 2 && [...ann.position.things].length === 3);
      assert.deepEqual([...ann.position.others.keys()], [bao.session.player]);
      for (const stop of [...stops, ann.session.close, eve.session.close]) stop();
      assert.equal((await game.player('eve', 'asia')).session.realm, 'eu');
      const again = await game.player('ann', 'eu');
      assert.equal(again.session.realm, 'asia');
      await again.session.travel('eu').orThrow();
      assert.deepEqual([await again.purse.gold().orThrow(), await again.field.count().orThrow()], [2, 1]);
      game.check();
    });
  }
}
