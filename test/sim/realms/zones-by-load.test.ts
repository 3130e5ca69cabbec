// A world that has opted in splits and merges its zones by itself.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { feature, t, table, tilemaps, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';

const town = { rows: ['....', '....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
const field = feature('regional', {
  maps: tilemaps({ town }, { start: 'town', realms: true, channels: { town: 2 } }),
  waves: table({ player: t.player.key, count: t.counter }),
}).commands({ wave: ({ waves, player }) => waves.add(player, { count: 1 }).count });
const towns = world({ field }, { topology: 'small', stock: [] });

const start = (options: object = {}) => simulate(towns, { pingMs: 150, ...options });
type Game = Awaited<ReturnType<typeof start>>;

async function crowd(game: Game, realm: string) {
  const players = [];
  for (const name of ['ann', 'bob', 'cy', 'dee', 'eve', 'fay']) {
    const player = await game.player(`${name}-${realm}`, realm);
    await player.position.enter();
    await player.field.wave().orThrow();
    players.push(player);
  }
  return players;
}

/** Lets a primary take a sample before and after the time, and waits for the end of any change. */
async function zonesAfter(game: Game, time: `${number} min`) {
  for (const step of ['3 s', time, '3 s'] as const) await game.pass(step);
  for (let seconds = 0; game.topology.unfinished.length > 0; seconds++) {
    assert.ok(seconds < 60, game.topology.unfinished.join());
    await game.pass('1 s');
  }
  return game.topology.zones;
}

test('a busy realm gets one zone on its own nodes, through a failover and while another realm is cut off', async () => {
  const game = await start({ realms: ['eu', 'asia', 'us'] });
  const players = await crowd(game, 'asia');
  await game.addNode('asia-4', { kind: 'region', site: 'asia' });
  await game.zonesByLoad({ playersPerCore: 9 });
  game.cut('us');
  await game.pass('3 s');
  assert.deepEqual(game.topology.zones, []);
  game.kill('primary of realm asia');
  const zones = await zonesAfter(game, '1 min');
  assert.deepEqual(await zonesAfter(game, '20 min'), zones);
  const { members } = game.topology;
  assert.deepEqual(
    zones.map((zone) => members[zone]?.every((node) => node.startsWith('asia'))),
    [true],
  );
  for (const player of players) assert.equal(await player.field.wave().orThrow(), 2);
  await game.heal();
  game.check();
});

test("a calm world merges its own zone, and keeps the operator's", async () => {
  const game = await start();
  const players = await crowd(game, 'eu');
  const kept = await game.split('eu');
  await game.zonesByLoad({ playersPerCore: 4 });
  assert.equal((await zonesAfter(game, '1 min')).length, 2);
  await game.zonesByLoad({ playersPerCore: 100 });
  assert.equal((await zonesAfter(game, '5 min')).length, 2);
  for (const time of ['6 min', '20 min'] as const) assert.deepEqual(await zonesAfter(game, time), [kept]);
  for (const player of players) assert.equal(await player.field.wave().orThrow(), 2);
  game.check();
});
