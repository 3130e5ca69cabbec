// A world with zones takes its previous file, unless rows would be stranded.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, removed, t, table, takes, tilemaps, world } from '../../../src/index.ts';
import { simulate } from '../../../src/sim/simulate/index.ts';

const PARIS = { lat: 488_566_000, lon: 23_522_000 };
const ROME = { lat: 419_000_000, lon: 125_000_000 };
const OPTIONS = { stock: [] };

const placed = () => table({ id: t.id, place: t.place });
const campWith = (more: object) =>
  feature('regional', { fires: placed(), ...more }).commands({
    light: ({ fires }) => fires.insert({ place: PARIS }).id,
    finds: takes({ id: t.int }, ({ fires }, { id }) => fires.get(id) !== undefined),
  });
const wells = feature('regional', { wells: placed() }).commandsBy('operator', {
  dig: ({ wells: dug }) => dug.insert({ place: PARIS }).id,
});
const before = world({ camp: campWith({}) }, OPTIONS);
const withWells = world({ camp: campWith({}), wells }, OPTIONS);

test('empty tables and features go and return, and rows keep them in', async () => {
  const game = await simulate(before);
  const ann = await game.player('ann');
  await ann.position.enter(PARIS);
  const id = await ann.camp.light().orThrow();
  const zone = await game.split('eu', { at: PARIS, km: 1 });
  const logs = table({ fire: t.int.key }).zonedBy('fire', { of: 'fires' });
  await game.publish(
    world({ camp: campWith({ hats: table({ player: t.player.key }), tents: placed(), logs }) }, OPTIONS),
  );
  await game.publish(before);
  await game.publish(withWells);
  await game.publish(before, { retired: ['wells'] });
  game.kill(`primary of ${zone}`);
  await game.heal();
  const later = await game.publish(withWells);
  await later.call('wells.dig').orThrow();
  await game.pass('1 s');
  await assert.rejects(game.publish(before, { retired: ['wells'] }), /"wells" can't be removed/);
  for (const parts of [{}, { fires: removed }]) {
    const camp = feature('regional', { ...parts, stones: placed() });
    await assert.rejects(game.publish(world({ camp, wells }, OPTIONS)), /fires/);
  }
  await game.merge(zone);
  assert.equal(await ann.camp.finds({ id }).orThrow(), true);
  game.check();
});

test("a split for a zone's node is refused, unless it repeats that zone's split", async () => {
  const game = await simulate(before);
  await game.addNode('eu-2', { kind: 'region' });
  const first = { at: PARIS, km: 1, on: 'eu-2' };
  const zone = await game.split('eu', first);
  assert.equal(await game.split('eu', first), zone);
  for (const other of [{ ...first, at: ROME }, { ...first, km: 30 }, { on: 'eu-2' }])
    await assert.rejects(game.split('eu', other), /Nothing has moved, because eu-2 already runs/);
});

test("a second map doesn't count as moved to the node of the first", async () => {
  const room = { rows: ['####', '#..#', '####'], objects: [{ type: 'spawn', x: 1.5, y: 1.5 }] };
  const roads = feature('regional', { maps: tilemaps({ town: room, cave: room }, { start: 'town' }) });
  const game = await simulate(world({ roads }, OPTIONS));
  await game.addNode('eu-2', { kind: 'region' });
  const split = (map: string) => game.split('eu', { map, on: 'eu-2' });
  assert.equal(await split('cave'), await split('cave'));
  await assert.rejects(split('town'), /Nothing has moved/);
});

test('a repeated split of a map creates nothing, and names the zone that has the map', async () => {
  const room = { rows: ['####', '#..#', '####'], objects: [{ type: 'spawn', x: 1.5, y: 1.5 }] };
  const rooms = { town: room, cellar: room, crypt: room };
  const maps = tilemaps(rooms, { start: 'town', instanced: ['crypt'], together: [['town', 'cellar']] });
  const game = await simulate(world({ roads: feature('regional', { maps }) }, OPTIONS));
  const zone = await game.split('eu', { map: 'town' });
  const before = structuredClone(game.topology);
  for (const map of ['town', 'cellar'])
    await assert.rejects(game.split('eu', { map }), new RegExp(`${zone} has "${map}" already\\. [^.]*\\.(\n|$)`));
  assert.deepEqual(structuredClone(game.topology), before);
  await game.merge(zone);
  assert.equal(await game.split('eu', { map: 'town' }), zone);
  assert.notEqual(await game.split('eu', { map: 'crypt' }), await game.split('eu', { map: 'crypt' }));
});
