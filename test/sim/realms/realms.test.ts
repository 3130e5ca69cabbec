// Each realm has its own copy of the maps, and its own home for goods.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { event, feature, holdings, reject, t, table, tilemaps, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';

const town = { rows: ['....', '....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };

function worldWith({ realms = true, topology = 'small' as 'small' | 'standard' } = {}) {
  const parts = feature('regional', {
    maps: tilemaps({ town }, { start: 'town', realms }),
    flags: table({ id: t.id, place: t.place.seen, by: t.player }),
    planted: event({ player: t.player }),
  });
  const field = parts.commands({
    plant({ flags, standsAt, player, send }) {
      if (!standsAt) return reject('away');
      send('planted', { player });
      return flags.insert({ place: standsAt, by: player }).id;
    },
  });
  const purse = feature('linearizable', { holdings })
    .on(parts, 'planted', (call, { player }) => void call.holdings.earn(player, 5), { owner: 'player' })
    .queries({ gold: (call) => call.holdings.of(call.player)?.gold });
  return world({ field, purse }, { topology, stock: [], newPlayers: { gold: 0 } });
}

const start = (options: object = {}, made = worldWith()) => simulate(made, { walking: true, pingMs: 150, ...options });
type Game = Awaited<ReturnType<typeof start>>;
type Player = Awaited<ReturnType<typeof enter>>;

async function enter(game: Game, name: string, realm: string) {
  const player = await game.player(name, realm);
  await player.position.enter();
  assert.ok(player.position.things);
  return player;
}

async function plant(game: Game, players: readonly Player[]) {
  const ids = await Promise.all(players.map(({ field }) => field.plant().orThrow()));
  await game.pass('2 s');
  return ids;
}

const sights = (players: readonly Player[]) =>
  players.map(({ position }) => ({ others: position.others.size, flags: [...position.things].length }));
const golds = (players: readonly Player[]) => Promise.all(players.map(({ purse }) => purse.gold().orThrow()));

for (const [how, options] of Object.entries({ walk: {}, 'walk in zones': { zones: 1 }, jump: { walking: false } })) {
  test(`players who ${how} see only the players and things of their realm`, async () => {
    const game = await start({ realms: ['eu', 'asia'], ...options });
    const all = [await enter(game, 'ann', 'eu'), await enter(game, 'bao', 'asia'), await enter(game, 'chen', 'asia')];
    assert.equal(new Set(await plant(game, all)).size, 3);
    const inAsia = { others: 1, flags: 2 };
    assert.deepEqual(sights(all), [{ others: 0, flags: 1 }, inAsia, inAsia]);
    assert.deepEqual(await golds(all), [5, 5, 5]);
    game.check();
  });
}

for (const topology of ['small', 'standard'] as const) {
  test(`a running ${topology} world gains a realm, which plays on through a cut and a failover`, async () => {
    const game = await start({}, worldWith({ topology }));
    const ann = await enter(game, 'ann', 'eu');
    await plant(game, [ann]);
    await game.addRealm('asia');
    await game.addRealm('asia');
    const bao = await enter(game, 'bao', 'asia');
    await game.pass('2 s');
    game.cut('asia');
    await game.pass('15 s');
    await plant(game, [ann, bao]);
    assert.deepEqual(await golds([ann, bao]), [10, 5]);
    assert.deepEqual(sights([ann, bao]), [
      { others: 0, flags: 2 },
      { others: 0, flags: 1 },
    ]);
    game.kill('primary of realm asia');
    await game.pass('10 s');
    await plant(game, [bao]);
    assert.deepEqual(await golds([bao]), [10]);
    await game.heal();
    game.check();
  });
}

for (const victim of ['leader of world', 'leader of economy'] as const) {
  test(`a new realm opens although the ${victim} dies meanwhile`, async () => {
    const game = await start();
    const adding = game.addRealm('asia');
    while (!game.topology.unfinished.includes('the realm asia is opening')) await game.pass('10 ms');
    game.kill(victim);
    await adding;
    const bao = await enter(game, 'bao', 'asia');
    await plant(game, [bao]);
    assert.deepEqual(await golds([bao]), [5]);
    await game.heal();
    game.check();
  });
}

test('a world refuses what would break its realms, and says what helps', async () => {
  const plain = worldWith({ realms: false });
  await assert.rejects(start({ realms: ['eu', 'asia'] }, plain), /realms: true/);
  await assert.rejects(start({ realms: ['eu', 'eu'] }), /a name of its own/);
  await assert.rejects((await start({}, plain)).addRealm('asia'), /realms: true/);
  const game = await start({ realms: ['eu', 'asia'] });
  await assert.rejects(game.publish(plain), /realms: true/);
  for (const length of [27, 32]) await assert.rejects(game.addRealm('a'.repeat(length)), /26 characters at most/);
  await assert.rejects(game.addRealm('node'), /would be node-1, node-2, node-3, but node-1 exists/);
  await assert.rejects(game.addRealm('us', { nodes: ['asia-1'] }), /run the realm asia/);
  await assert.rejects(game.addRealm('us', { nodes: ['node-1', 'node-2', 'node-3'] }), /have a copy of eu/);
  await assert.rejects(game.setMembers('economy-3', ['node-1', 'node-2', 'asia-1']), /belongs to the realm asia/);
  await assert.rejects(game.drainShard('economy-3'), /realm merge/);
  await assert.rejects(game.addShard({ name: 'economy-4' }), /realm add/);
});
