// Players and staff use the bags of realms, in whole worlds with the shipped client.
import assert from 'node:assert/strict';
import test from 'node:test';
import { simulate } from 'bluemarble/test';
import { havenOnMaps } from '../../support/haven-world.ts';

const start = (options: object = {}) => simulate(havenOnMaps, { walking: true, pingMs: 150, ...options });
type Game = Awaited<ReturnType<typeof start>>;
type Listed = readonly { readonly bag: number; readonly gold: number }[];

/** The player builds a chest, and puts this much gold into it. */
async function settle(game: Game, name: string, realm: string, gold: number) {
  const me = await game.player(name, realm);
  await me.position.enter();
  const place = await me.land.spawn().orThrow();
  await me.haven.chop().orThrow();
  const id = await me.haven.build({ place, isAllowed: true }).orThrow();
  await me.haven.put({ id, gold }).orThrow();
  const golds = async () => [(await me.holdings.mine().orThrow()).gold, (await me.haven.look({ id }).orThrow()).gold];
  return { me, id, place, golds, player: me.session.player };
}

test('a realm with a zone that is cut off builds, refunds, watches and loots, also after a failover', async () => {
  const game = await start({ realms: ['eu', 'asia'], zones: 1 });
  const { me, id, place, player, golds } = await settle(game, 'bao', 'asia', 10);
  let seen = 0;
  me.haven.look.watch({ id }, ({ gold }) => (seen = gold));
  await game.pass('2 s');
  game.cut('asia');
  await game.pass('15 s');
  game.kill('leader of realm asia');
  await game.pass('10 s');
  await me.haven.put({ id, gold: 5 }).orThrow();
  await me.haven.build({ place, isAllowed: true }).orThrow();
  assert.equal((await me.haven.build({ place, isAllowed: false })).kind, 'rejected');
  const corpse = await me.haven.slay({ place, victim: player }).orThrow();
  await me.haven.pay({ id: corpse, gold: 80, to: player }).orThrow();
  assert.deepEqual({ ...(await me.haven.look({ id: corpse }).orThrow()) }, { gold: 3, axes: 1, wood: 6 });
  assert.deepEqual([await golds(), seen], [[80, 15], 15]);
  await game.heal();
  game.check();
});

test("a world that gains a realm keeps its chests, and staff and vaults reach both realms' bags", async () => {
  const game = await start();
  const ann = await settle(game, 'ann', 'eu', 10);
  await game.addRealm('asia');
  await game.split('asia', { map: 'town' });
  const bao = await settle(game, 'bao', 'asia', 20);
  await ann.me.haven.pay({ id: ann.id, gold: 1, to: bao.player }).orThrow();
  await bao.me.haven.pay({ id: bao.id, gold: 2, to: ann.player }).orThrow();
  const listed = (await game.call('holdings.bags', {}).orThrow()) as Listed;
  assert.deepEqual(
    listed.map(({ gold }) => gold),
    [9, 18],
  );
  const bag = listed[1]?.bag;
  assert.partialDeepStrictEqual(await game.call('holdings.of', { player: bag }).orThrow(), { gold: 18 });
  await game.call('holdings.move', { bag, player: ann.player, gold: 3 }).orThrow();
  await game.call('holdings.take', { player: bag, gold: 4 }).orThrow();
  await game.pass('2 s');
  assert.deepEqual([...(await ann.golds()), ...(await bao.golds())], [94, 9, 80, 11]);

  await bao.me.haven.bank({ id: bao.id }).orThrow();
  await game.pass('3 s');
  await bao.me.bank.withdraw().orThrow();
  assert.deepEqual(await bao.golds(), [91, 0]);
  assert.partialDeepStrictEqual(await game.call('holdings.audit').orThrow(), {
    players: 2,
    goldMinted: 194,
    goldHeld: 194,
  });
  game.check();
});

test('staff hold, list and destroy the bags of a realm', async () => {
  const game = await start({ realms: ['eu', 'asia'] });
  const { me, id, player } = await settle(game, 'bao', 'asia', 20);
  const bagsBy = async (call: string) => ((await game.call(call, {}).orThrow()) as Listed).map(({ bag }) => bag);
  const bags = await bagsBy('holdings.bags');
  await game.call('moderation.hold', { player: bags[0], reason: 'stolen', by: 'mia', forMs: 60_000 }).orThrow();
  assert.partialDeepStrictEqual(await me.haven.pay({ id, gold: 1, to: player }), { reason: 'goods-held' });
  await game.call('$orders.endBags', null, 'asia').orThrow();
  await game.pass('2 s');
  assert.deepEqual(await bagsBy('$goods.abandoned'), bags);
  await game.call('$goods.destroy', { bags }).orThrow();
  await game.pass('2 s');
  assert.deepEqual([await bagsBy('$goods.abandoned'), await bagsBy('holdings.bags')], [[], []]);
  game.check();
});

test('a merge gives the heirs what fits, and the rest once they make room in their new realm', async () => {
  const game = await start({ realms: ['eu', 'asia'], zones: 1, staysBehind: ['haven.chests'] });
  const { me, place, player } = await settle(game, 'bao', 'asia', 20);
  await me.haven.hide({ place, owner: player, axes: 7 }).orThrow();
  await game.mergeRealm('asia', 'eu', { acceptLoss: true });
  await game.pass('6 s');
  const standing = async () => {
    const { gold, items } = await me.holdings.mine().orThrow();
    return [gold, items.length, ((await game.call('holdings.bags', {}).orThrow()) as Listed).length];
  };
  assert.deepEqual([me.session.realm, await standing()], ['eu', [99, 7, 1]]);
  await me.haven.burn({ isAllowed: true }).orThrow();
  await game.pass('6 s');
  assert.deepEqual(await standing(), [99, 7, 0]);
  game.check();
});

test('the twin test finds no difference in the chests that a merge has ended', async () => {
  const game = await start({ realms: ['eu', 'asia'], twin: true, zones: 1, staysBehind: ['haven.chests'] });
  await settle(game, 'bao', 'asia', 20);
  await game.mergeRealm('asia', 'eu', { acceptLoss: true });
  assert.equal((await game.twin()).difference, null);
});
