// Tests that one player can't block or rob the others.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { simulate } from 'bluemarble/test';
import { goTo, type Hero, newHero, type Quest, reasonOf, seen, slay, takePortal, world } from './play.ts';

const threeHeroes = async (game: Quest) =>
  [await newHero(game, 'ann'), await newHero(game, 'bob'), await newHero(game, 'cid')] as const;
const fillBag = (game: Quest, { session: { player } }: Hero, count: number) =>
  game.call('holdings.give', { player, stacks: [{ kind: 'bone', count }] });
const xpOf = async (hero: Hero) => (await hero.field.me().orThrow()).xp;

test('a full bag locks no lot, and the last blow steals no kill', async () => {
  const game = await simulate(world);
  const [ann, bob, cid] = await threeHeroes(game);
  const item = (await cid.holdings.mine().orThrow()).items[0]?.id ?? 0;
  await cid.heroes.unequip({ item }).orThrow();
  const { lot } = await cid.market.open({ item, buyout: 500 }).orThrow();
  await bob.market.bid({ lot, gold: 30 }).orThrow();
  for (const count of [440, 20]) await fillBag(game, bob, count);
  assert.equal(reasonOf(await bob.market.bid({ lot, gold: 31 })), 'bag-full');
  await game.pass('301 s');
  await cid.heroes.equip({ item }).orThrow();
  assert.equal((await cid.holdings.mine().orThrow()).gold, 63);
  assert.equal((await bob.holdings.mine().orThrow()).gold, 57);

  for (const hero of [ann, bob]) await takePortal(hero);
  for (let hp = 95; hp > 40; await game.pass('800 ms')) {
    const monster = goTo(ann, 'field.monsters', 'bandit');
    ({ hp } = await ann.field.attack({ monster, skill: hp === 95 ? 'bolt' : 'strike' }).orThrow());
  }
  await slay(game, [bob], 'bandit');
  await game.pass('1 s');
  assert.deepEqual([await xpOf(ann), await xpOf(bob)], [30, 0]);
  game.check();
});

test('a party has one vault at a time, and a hero who is kicked there keeps their share', async () => {
  const game = await simulate(world);
  const heroes = await threeHeroes(game);
  const [ann, bob] = heroes;
  for (const hero of heroes) await hero.parties.queue({ name: 'vault' }).orThrow();
  await game.pass('1 s');
  const [first, door] = [ann.position.map?.id, Number(seen(ann, 'places.doors')[0]?.key)];
  await ann.parties.queue({ name: 'vault' }).orThrow();
  await game.pass('1 s');
  assert.equal(ann.position.map?.id, first);

  for (const hero of heroes) await takePortal(hero);
  assert.equal(reasonOf(await ann.places.open({ door })), 'too-far');
  await ann.parties.queue({ name: 'vault' }).orThrow();
  await game.pass('1 s');
  assert.equal(reasonOf(await ann.places.open({ door })), 'no-such-door');

  await ann.parties.kick({ player: bob.session.player }).orThrow();
  goTo(bob, 'field.monsters', 'skeleton');
  await slay(game, [ann], 'skeleton');
  await game.pass('1 s');
  assert.ok((await xpOf(bob)) > 0);
  game.check();
});
