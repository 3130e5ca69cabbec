// Tests that one player can't block or rob the others.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { feature, world as worldOf } from 'bluemarble';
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
  assert.equal(reasonOf(await ann.trade.give({ to: bob.session.player, gold: 1, items: [] })), 'call-closed');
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

test('if a death takes goods, neither a lot nor a bid saves any, and the other hero loses nothing', async () => {
  const [{ goods, unless }, { endLots, market }] = [
    await import('../rules/goods.ts'),
    await import('../rules/market.ts'),
  ];
  const doom = feature('linearizable', { goods }).commands({
    die: (it) => unless(it.goods.take(it.player, 'all', { endOffers: 'all' })),
  });
  const options = { apiLevel: 4, stock: [], newPlayers: { gold: 60, items: ['dagger'] } };
  const game = await simulate(worldOf({ market: market.endOffers(endLots), doom }, options));
  const [ann, bob] = [await game.player('ann'), await game.player('bob')];
  for (const seller of [ann, bob]) {
    const item = (await seller.holdings.mine().orThrow()).items[0]?.id ?? 0;
    const { lot } = await seller.market.open({ item, buyout: 99 }).orThrow();
    await (seller === ann ? bob : ann).market.bid({ lot, gold: 30 }).orThrow();
  }
  await ann.doom.die().orThrow();
  await game.pass('301 s');
  const left = [await ann.holdings.mine().orThrow(), await bob.holdings.mine().orThrow()];
  assert.deepEqual(
    left.map(({ gold, goldLocked, items }) => `${gold} ${goldLocked} ${items.length}`),
    ['0 0 0', '60 0 1'],
  );
  game.check();
});
