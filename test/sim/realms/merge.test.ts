// A merge moves a realm's players with their goods, names what stays behind, and frees the realm's nodes.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { feature, holdings, t, table, takes, tilemaps, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import type { SimulatedGame } from '../../../src/sim/simulate/game.ts';
import { serviceQuery, serviceValue } from '../../../src/wire/calls/command.ts';
import { COUNT_ROWS } from '../../../src/wire/topology/realm-rows.ts';
import { sampleOf } from '../../support/sample.ts';
import settled from '../../support/settled-realms.ts';

const staysBehind = ['camp.chests', 'camp.signs', 'camp.mines', 'camp.moles'] as const;
const ACCEPTED = { acceptLoss: true };
const start = (options: object = { realms: ['eu', 'asia'] }) =>
  simulate(settled, { walking: true, pingMs: 150, staysBehind, ...options });
type Game = Awaited<ReturnType<typeof start>>;

/** The player keeps 70 gold, and has 30 in a chest. */
async function settler(game: Game, name: string, realm: string) {
  const player = await game.player(name, realm);
  await player.position.enter();
  await player.camp.store({ id: await player.camp.settle().orThrow(), gold: 30 }).orThrow();
  return player;
}

test('a merge names the rows, tiles and goods of all zones, and changes nothing until they are accepted', async () => {
  const game = await start();
  const [bao, chen] = [await settler(game, 'bao', 'asia'), await settler(game, 'chen', 'asia')];
  await bao.camp.dig().orThrow();
  await chen.camp.wander().orThrow();
  await game.split('asia', { map: 'town' });
  await chen.camp.dig().orThrow();
  await assert.rejects(game.mergeRealm('asia', 'eu'), ({ message }: Error) => {
    assert.deepEqual(message.match(/(?<=^ {2})[\w.$]+: .*/gm), [
      'camp.chests: 2 rows stay behind.',
      'camp.chests: the goods go to their heirs (60 gold and 0 items in 2 bags).',
      'camp.land: 2 edited tiles stay behind.',
      'camp.mines: 2 rows stay behind.',
      'camp.moles: 2 rows stay behind.',
      'camp.signs: 2 rows stay behind.',
    ]);
    return true;
  });
  assert.deepEqual(game.topology.unfinished, []);
  await game.pass('3 s');

  await game.mergeRealm('asia', 'eu', ACCEPTED);
  await game.mergeRealm('asia', 'eu');
  await game.pass('6 s');
  const purses = () => Promise.all([bao, chen].map(({ purse }) => purse.mine().orThrow()));
  const merged = await purses();
  for (const { gold, ore } of merged) assert.ok(gold === 100 && ore > 0, JSON.stringify(merged));
  await assert.rejects(game.split('asia'), /is merged/);

  for (const node of game.topology.nodes.filter((name) => !name.startsWith('node-'))) await game.drainNode(node);
  assert.deepEqual(game.topology.nodes, ['node-1', 'node-2', 'node-3']);
  await game.pass('5 s');
  assert.deepEqual(await purses(), merged, 'mines and moles stand still');
  game.check();
});

const FAULTS: Readonly<Record<string, (game: Game) => void>> = {
  'the leader of world dies': (game) => game.kill('leader of world'),
  "the hub's leader dies": (game) => game.kill('leader of economy'),
  "its home's leader dies": (game) => game.kill('leader of realm asia'),
  'its primary dies': (game) => game.kill('primary of realm asia'),
  'it is cut off': (game) => game.cut('asia'),
};
const MOMENTS = ['is merging', 'is handing'];

for (const [fault, cause] of sampleOf(Object.entries(FAULTS))) {
  for (const moment of sampleOf(MOMENTS)) {
    test(`goods and loot arrive once if ${fault} while a realm ${moment}`, async () => {
      const game = await start({});
      await game.addRealm('asia');
      const bao = await settler(game, 'bao', 'asia');
      const merging = game.mergeRealm('asia', 'eu', ACCEPTED);
      const looting = bao.camp.loot();
      while (!game.topology.unfinished.some((clause) => clause.includes(moment))) await game.pass('10 ms');
      cause(game);
      if (fault.includes('cut')) await game.pass('10 s').then(() => game.heal());
      await merging;
      await game.heal();
      await game.pass('6 s');
      const possible = { done: [101], uncertain: [100, 101], unavailable: [100], rejected: [100] }[
        (await looting).kind
      ];
      const { gold } = await bao.purse.mine().orThrow();
      assert.ok(possible.includes(gold), `${gold} gold`);
      game.check();
    });
  }
}

for (const zones of sampleOf([0, 1])) {
  test(`goods that .left puts into a bag of a merged ${zones ? 'zone' : 'region'} go to their heir`, async () => {
    const town = { rows: ['....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
    const goods = holdings.with({ kinds: [{ kind: 'ore' }] });
    const camp = feature('regional', {
      maps: tilemaps({ town }, { start: 'town', realms: true }),
      goods,
      sleepers: table({ owner: t.player.key, bag: goods.bag(4, { heir: 'owner' }) }),
    }).left((call) => {
      call.goods.move(call.player, call.sleepers.insert({ owner: call.player }).bag, { gold: 30 });
      call.goods.earn(call.player, 1);
    });
    const purse = feature('linearizable', { goods }).queries({ gold: (call) => call.goods.of(call.player)?.gold });
    const made = world({ camp, purse }, { topology: 'small', stock: [], newPlayers: { gold: 100 } });
    const game = await simulate(made, { realms: ['eu', 'asia'], zones, walking: true });
    const bao = await game.player('bao', 'asia');
    await bao.position.enter();
    await game.mergeRealm('asia', 'eu');
    // A new primary lets nobody leave in its first ten seconds.
    await game.pass('18 s');
    assert.equal(await bao.purse.gold().orThrow(), 101);
    assert.deepEqual(await game.call('holdings.bags', {}).orThrow(), []);
    game.check();
  });
}

test('a realm that is still opening can be merged, and never opens', async () => {
  const game = await start({});
  const adding = assert.rejects(game.addRealm('asia'), /has merged asia/);
  while (!game.topology.unfinished.includes('the realm asia is opening')) await game.pass('10 ms');
  await game.mergeRealm('asia', 'eu');
  await adding;
  await assert.rejects(game.addRealm('asia'), /no name is used twice/);
  await game.addRealm('asia-b');
  await settler(game, 'bao', 'asia-b');
  game.check();
});

test('a merge is refused with advice if the realms or their players do not fit', async () => {
  const game = await start({ realms: ['eu', 'asia', 'us'] });
  await assert.rejects(game.mergeRealm('mars', 'eu'), /no realm "mars"/);
  await assert.rejects(game.mergeRealm('us', 'us'), /into itself/);
  await assert.rejects(game.mergeRealm('eu', 'us'), /first realm.*game\.mergeRealm\('us', 'eu'\)/);
  const [bao] = [await settler(game, 'bao', 'asia'), await settler(game, 'joe', 'us')];
  await game.addRealm('us', { playersMax: 1 });
  await assert.rejects(game.mergeRealm('asia', 'us', ACCEPTED), /2 players online, and us is full at 1/);
  await game.addRealm('us', { playersMax: 2 });
  game.cut('asia');
  await assert.rejects(game.mergeRealm('asia', 'us', ACCEPTED), /no answer from economy-3/);
  await game.heal();
  await assert.rejects(game.drainNode('node-1'), /in the realm eu/);
  await assert.rejects(game.drainNode('asia-1'), /in site asia/);

  await game.mergeRealm('asia', 'us', ACCEPTED);
  await assert.rejects(game.mergeRealm('asia', 'eu'), /into us already/);
  await assert.rejects(game.mergeRealm('us', 'asia'), /asia is merged/);
  await game.drainNode('asia-1');
  assert.ok(game.topology.members['realm-asia']?.some((node) => node.startsWith('us-')));
  await game.mergeRealm('us', 'eu', ACCEPTED);
  await game.pass('6 s');
  assert.equal((await bao.purse.mine().orThrow()).gold, 100);
  game.check();
});

test('a merge runs .travelled for a deleted character, who may return, but not for an erased player', async () => {
  const town = { rows: ['....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
  const field = feature('regional', { maps: tilemaps({ town }, { start: 'town', realms: true }) });
  const port = feature('linearizable', { trips: table({ player: t.player.key }).ownedBy('player') })
    .travelled(({ trips, player }) => void trips.put({ player }))
    .queries({ has: takes({ other: t.player }, ({ trips }, { other }) => trips.get(other) !== undefined) });
  const made = world({ field, port }, { topology: 'small', stock: [], characters: 2 });
  const game = await simulate(made, { realms: ['eu', 'asia'] });
  const [bao, chen] = [await game.player('bao', 'asia'), await game.player('chen', 'asia')];
  const [erased, { player: deleted }] = [chen.session.player, await bao.account.characters.create().orThrow()];
  (await bao.account.characters.play({ player: deleted }).orThrow()).session.close();
  await bao.account.characters.delete({ player: deleted }).orThrow();
  await game.call('erasures.erase', { player: erased, by: 'mia', days: 0 }).orThrow();
  await game.pass('5 s');
  await game.mergeRealm('asia', 'eu');
  const ann = await game.player('ann', 'eu');
  const told = [bao.session.player, deleted, erased].map((other) => ann.port.has({ other }).orThrow());
  assert.deepEqual(await Promise.all(told), [true, true, false]);
});

test('while a realm merges, its players build nothing, unless the operator accepts the loss', async () => {
  const game = await start();
  const bao = await game.player('bao', 'asia');
  await bao.position.enter();
  // Without the hub, nobody's home moves.
  for (const at of [1, 2, 3]) await game.addNode(`hub-${at}`, { kind: 'global' });
  await game.setMembers('economy', ['hub-1', 'hub-2', 'hub-3']);
  for (const _ of [1, 2]) {
    game.kill('leader of economy');
    await game.pass('2 s');
  }
  const merging = [game.mergeRealm('asia', 'eu')];
  await game.pass('2 s');
  assert.equal((await bao.camp.settle()).kind, 'unavailable');
  merging.push(game.mergeRealm('asia', 'eu', ACCEPTED));
  await game.pass('2 s');
  await bao.camp.settle().orThrow();
  await game.heal();
  await Promise.all(merging);
});

test('a merge names the rows that players have built behind a cut since its count', async () => {
  const game = await start();
  const bao = await game.player('bao', 'asia');
  await bao.position.enter();
  const merging = assert.rejects(game.mergeRealm('asia', 'eu'), /is merged[^]*camp\.chests: 1 row stays behind/);
  while (!game.topology.unfinished.some((clause) => clause.includes('is merging'))) await game.pass('1 ms');
  game.cut('asia');
  await bao.camp.settle().orThrow();
  await game.heal();
  await merging;
  await game.mergeRealm('asia', 'eu', ACCEPTED);
  game.check();
});

test("a merged realm's zones can be merged away, and the rows that stayed behind lie in its region", async () => {
  const game = await start();
  const chen = await settler(game, 'chen', 'asia');
  const zone = await game.split('asia', { map: 'town' });
  await chen.camp.dig().orThrow();
  await game.mergeRealm('asia', 'eu', ACCEPTED);
  await game.pass('6 s');
  const { cluster } = (game as unknown as SimulatedGame).judged;
  const region = cluster.world.topology.realms?.[1]?.region ?? 0;
  const tablesInRegion = () => {
    const machine = cluster.regions.get(cluster.primaryOf(region) ?? 0)?.machines.get(region) ?? assert.fail();
    const counted = serviceValue(COUNT_ROWS, machine.query(serviceQuery(COUNT_ROWS, null), 0, 0)) ?? [];
    return counted.flatMap(({ of }) => (of.startsWith('camp.') ? of : [])).toSorted();
  };
  const purse = await chen.purse.mine().orThrow();
  assert.deepEqual(tablesInRegion(), []);
  await game.merge(zone);
  await game.pass('3 s');
  assert.deepEqual(tablesInRegion(), ['camp.land', 'camp.mines', 'camp.moles', 'camp.signs']);
  assert.deepEqual(await chen.purse.mine().orThrow(), purse, 'mines and moles stand still');
  game.check();
});
