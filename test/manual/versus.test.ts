// The manual's queue for three against three, and its party with a friend of another realm.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, table, tilemaps, world } from 'bluemarble';
import { parties } from 'bluemarble/stock';
import { simulate } from 'bluemarble/test';
import { untilNight } from '../support/nightly.ts';

const room = { rows: ['....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
const maps = tilemaps({ town: room, lobby: room, pit: room }, { start: 'town', instanced: ['pit'], realms: true });
const party = parties({ max: 5, queues: { pit: { size: 3 } } });

const versus = feature('regional', {
  maps,
  teams: table({ id: t.id, place: t.place, players: t.list(t.player, 3), endsAt: t.time }),
})
  .on(party, 'matched', ({ maps, teams, move, now }, { players }) => {
    const place = maps.get('lobby').spawn;
    const [rival] = teams.near(place, 1);
    if (rival) teams.delete(rival.id);
    const run = rival?.players.every((each) => !players.includes(each)) && maps.open('pit');
    if (!rival || !run) return void teams.insert({ place, players, endsAt: now + 120_000 });
    for (const player of [...rival.players, ...players]) move(player, run.spawn);
  })
  .at('teams.endsAt', ({ teams }, { id }) => void teams.delete(id));

const arena = world({ versus }, { stock: [party], topology: 'small' });

test('two teams meet in one pit, each as a party, and no team meets itself', { skip: untilNight }, async () => {
  const game = await simulate(arena, { realms: ['eu', 'asia'] });
  const players = [];
  for (const name of ['ann', 'ben', 'cyd', 'dan', 'eve', 'fay']) players.push(await game.player(name, 'eu'));
  for (const { position } of players) await position.enter();
  for (const each of [...players.slice(0, 3), ...players.slice(0, 1)]) {
    await each.parties.queue({ name: 'pit' }).orThrow();
  }
  await game.pass('2 s');
  assert.deepEqual(new Set(players.map(({ position }) => position.map?.name)), new Set(['town']));

  for (const each of players.slice(3)) await each.parties.queue({ name: 'pit' }).orThrow();
  await game.pass('2 s');
  assert.deepEqual(new Set(players.map(({ position }) => position.map?.name)), new Set(['pit']));
  assert.equal(new Set(players.map(({ position }) => position.map?.id)).size, 1);
  for (const each of players) assert.equal((await each.parties.mine().orThrow()).members.length, 3);
  assert.deepEqual([game.zoning().faults, game.findings()], [[], []]);
});

test('a player joins the party of a friend in another realm after a travel', { skip: untilNight }, async () => {
  const game = await simulate(arena, { realms: ['eu', 'asia'] });
  const [ann, bao] = [await game.player('ann', 'eu'), await game.player('bao', 'asia')];
  assert.partialDeepStrictEqual(await ann.parties.invite({ player: bao.session.player }), { reason: 'other-realm' });
  await bao.session.travel('eu').orThrow();
  await ann.parties.invite({ player: bao.session.player }).orThrow();
  await bao.parties.accept({ from: ann.session.player }).orThrow();
  assert.equal((await bao.parties.mine().orThrow()).members.length, 2);
});
