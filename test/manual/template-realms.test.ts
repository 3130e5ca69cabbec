// A studio gives a template realms with one option. Its purchases in a fight must then stay in the player's realm.
import assert from 'node:assert/strict';
import { registerHooks } from 'node:module';
import test from 'node:test';
import { simulate } from 'bluemarble/test';
import { MEDKIT_GOLD } from '../../examples/phaser/rules/tuning.ts';

registerHooks({
  load(url, context, loadNext) {
    const loaded = loadNext(url, context);
    if (!url.endsWith('/rules/maps.ts')) return loaded;
    return { ...loaded, source: String(loaded.source).replace('start:', 'realms: true, start:') };
  },
});
const { default: phaser } = await import('../../examples/phaser/world.ts');
const { default: godot } = await import('../../examples/godot/world.ts');

test('the Phaser template sells a medkit in a realm that is cut off', async () => {
  const game = await simulate(phaser, { realms: ['eu', 'asia'] });
  const bao = await game.player('bao', 'asia');
  bao.position.enter();
  await game.pass('5 s');
  game.cut('asia');
  await bao.shop.buyMedkit().orThrow();
  assert.equal((await bao.holdings.mine().orThrow()).gold, 30 - MEDKIT_GOLD);
});

test('a hero of the Godot template buys and drinks a potion in a realm that is cut off', async () => {
  const game = await simulate(godot, { realms: ['eu', 'asia'] });
  const bao = await game.player('bao', 'asia');
  bao.position.enter();
  await game.pass('5 s');
  game.cut('asia');
  bao.position.moveTo({ x: 4.5, y: 4.5 });
  await bao.glade.buy({ ware: 'potion' }).orThrow();
  await bao.glade.drink().orThrow();
  assert.partialDeepStrictEqual(await bao.glade.drink(), { reason: 'not-enough-items' });
  assert.equal((await bao.holdings.mine().orThrow()).gold, 5);
});
