// The quest game in a realm that is cut off, with the shipped client.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { simulate } from 'bluemarble/test';
import { reasonOf, world } from '../../../examples/quest/tests/play.ts';
import type { SimulatedGame } from '../../../src/sim/simulate/game.ts';

const start = () => simulate(world, { realms: ['eu', 'asia'], zones: 1, walking: true, pingMs: 150 });
type Game = Awaited<ReturnType<typeof start>>;
type Hero = Awaited<ReturnType<typeof newHero>>;
const clusterOf = (game: Game) => (game as unknown as SimulatedGame).judged.cluster;
const goodsOf = (hero: Hero) => hero.holdings.mine().orThrow();

async function newHero(game: Game, name: string, realm: string) {
  const hero = await game.player(name.toLowerCase(), realm);
  await hero.names.claim({ name }).orThrow();
  await hero.position.enter();
  return hero;
}

function nearest({ position: { map, point = { x: 0, y: 0 } } }: Hero, of: string, kind?: string) {
  const things = [...(map?.things.values() ?? [])].filter(
    (thing) => thing.of === of && (!kind || thing.row['kind'] === kind),
  );
  const measured = things.map(({ key, x, y }) => ({
    key: Number(key),
    x,
    y,
    tiles: Math.hypot(x - point.x, y - point.y),
  }));
  return measured.sort((a, b) => a.tiles - b.tiles)[0];
}

/** Walks up to the nearest such thing, and returns its key. */
async function walkTo(game: Game, hero: Hero, of: string, kind?: string): Promise<number> {
  for (let steps = 0; steps < 400; steps++) {
    const goal = nearest(hero, of, kind);
    if (goal) hero.position.walkTo(goal, 100);
    await game.pass('100 ms');
    if (goal && goal.tiles < 1) return goal.key;
  }
  assert.fail(`the hero reaches none of ${of}`);
}

async function fightAndLoot(game: Game, hero: Hero): Promise<void> {
  const before = await goodsOf(hero);
  await hero.places.travel({ portal: await walkTo(game, hero, 'places.scenery', 'portal') }).orThrow();
  for (let blows = 0; blows < 60 && !nearest(hero, 'field.drops'); blows++) {
    const monster = await walkTo(game, hero, 'field.monsters', 'slime');
    for (const skill of ['bolt', 'strike'] as const)
      assert.match((await hero.field.attack({ monster, skill })).kind, /done|rejected/);
    await game.pass('500 ms');
  }
  const pick = hero.field.pick({ drop: await walkTo(game, hero, 'field.drops') });
  assert.equal(await pick.synced(), true);
  assert.notDeepEqual(await goodsOf(hero), before);
  assert.ok((await hero.field.me().orThrow()).xp > 0);
}

async function sellDagger(game: Game, seller: Hero, buyer: Hero): Promise<void> {
  const item = (await goodsOf(seller)).items[0]?.id ?? 0;
  let listed = 0;
  buyer.market.lots.watch((lots) => (listed = lots.length));
  await seller.market.open({ item, buyout: 9 }).orThrow();
  await game.pass('1 s');
  assert.equal(listed, 1);
  assert.equal(await buyer.market.bid({ seller: seller.session.player, lot: item, gold: 9 }).synced(), true);
  assert.ok((await goodsOf(buyer)).items.some(({ id }) => id === item));
}

test('heroes fight, loot, bid and raid through a cut of a minute, while each of their nodes restarts', async () => {
  const game = await start();
  const cluster = clusterOf(game);
  const [ann, bob] = [await newHero(game, 'Ann', 'eu'), await newHero(game, 'Bob', 'eu')];
  const [bao, chen, dai] = [
    await newHero(game, 'Bao', 'asia'),
    await newHero(game, 'Chen', 'asia'),
    await newHero(game, 'Dai', 'asia'),
  ];
  const heroes = [bao, chen, dai];
  bao.holdings.mine.watch(() => {});
  bao.field.me.watch(() => {});
  await game.pass('1 s');

  game.cut('asia');
  const healsAtMs = cluster.world.queue.nowMs + 60_000;
  await game
    .call('moderation.ban', { player: dai.session.player, by: 'sue', reason: 'sold gold', forMs: 3_600_000 })
    .orThrow();
  const restart = async (name: string): Promise<void> => {
    const id = cluster.world.topology.nodes.find((node) => node.name === name)?.id ?? 0;
    cluster.kill(id, true);
    await game.pass('4 s');
    cluster.start(id);
    await game.pass('8 s');
  };
  await restart('asia-1');
  const names = await bao.position.of({ players: heroes.map(({ session }) => session.player) }).orThrow();
  assert.deepEqual(
    names.map(({ name }) => name),
    ['Bao', 'Chen', 'Dai'],
  );
  await restart('asia-2');
  await restart('asia-3');

  await fightAndLoot(game, bao);
  await sellDagger(game, chen, dai);
  await sellDagger(game, ann, bob);
  await bao.chat.say({ channel: 'region', text: 'Anybody for the vault?' }).orThrow();
  await bao.parties.invite({ player: chen.session.player }).orThrow();
  await chen.parties.accept({ from: bao.session.player }).orThrow();
  assert.equal(reasonOf(await bao.parties.invite({ player: ann.session.player })), 'other-realm');
  while (cluster.world.queue.nowMs < healsAtMs) await game.pass('1 s');
  for (const hero of [bao, dai]) await hero.parties.queue({ name: 'vault' }).orThrow();
  await game.pass('2 s');
  assert.deepEqual(
    heroes.map(({ position }) => position.map?.name),
    ['vault', 'vault', 'vault'],
  );

  await game.heal();
  await game.pass('9 s');
  assert.equal(reasonOf(await dai.parties.queue({ name: 'vault' })), 'player-banned');
  assert.deepEqual((await bao.parties.mine().orThrow()).members, [bao.session.player, chen.session.player]);
  game.check();
});
