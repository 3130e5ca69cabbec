// The floors of a dungeon stay in one zone, so a ladder can check its other end.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, layer, reject, t, takes, tilemaps, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';

const blank = { width: 8, height: 8, objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
const ENDS = { from: t.place, to: t.place };
const LADDER = { x: 1.5, y: 1.5 };

function cryptWorld() {
  const crypt = feature('regional', {
    maps: tilemaps({ town: blank, floor: blank }, { start: 'town', instanced: ['floor'] }),
    land: layer({ kind: t.word('dust', 'wall').default('dust') }, { blocks: { steps: { kind: ['wall'] } } }),
  }).commands({
    open: ({ maps }) => maps.open('floor')?.placeOf(LADDER) ?? reject('full'),
    extend: takes({ from: t.place, count: t.int }, ({ land, maps }, { from, count }) => {
      land.get(from);
      return Array.from({ length: count }).flatMap(
        () => maps.open('floor', { partOf: maps.at(from) })?.placeOf(LADDER) ?? [],
      );
    }),
    dig: takes({ from: t.place }, ({ land, maps }, { from }) => {
      const to = land.get(from) && maps.open('floor', { partOf: maps.at(from) })?.placeOf(LADDER);
      return to && maps.isFree(to) ? to : reject('full');
    }),
    peek: ({ maps }) => maps.isFree(maps.open('floor')?.placeOf(LADDER)),
    block: takes({ to: t.place }, ({ land }, { to }) => void land.set(to, { kind: 'wall' })),
    climb: takes(ENDS, ({ maps, move, player }, { from, to }) =>
      maps.isFree(from) && maps.isFree(to) ? move(player, to) : reject('no-way'),
    ),
  });
  return world({ crypt }, { topology: 'small', stock: [] });
}

test('a ladder checks floors that opened before or after a split, also after a kill and a merge', async () => {
  await simulate(cryptWorld(), { seed: 1 }, async (game) => {
    const { crypt, position } = await game.player('ann');
    await position.enter();
    const build = async (depth: number) => {
      const from = await crypt.open().orThrow();
      let to = from;
      for (let floor = 0; floor < depth; floor++) to = await crypt.dig({ from: to }).orThrow();
      await crypt.climb({ from, to }).orThrow();
      await crypt.block({ to }).orThrow();
      return { from, to };
    };
    const ladders = [await build(2)];
    const zone = await game.split('eu', { map: 'floor' });
    for (let count = 0; count < 3; count++) ladders.push(await build(20));
    game.kill(`primary of ${zone}`);
    for (const ends of ladders) assert.partialDeepStrictEqual(await crypt.climb(ends), { reason: 'no-way' });
    await game.heal();
    await game.merge(zone);
    for (const ends of ladders) assert.partialDeepStrictEqual(await crypt.climb(ends), { reason: 'no-way' });
  });
});

test('floors that opened apart for lack of reserved plots come together, and their ladders wait for that', async () => {
  const count = 20;
  await simulate(cryptWorld(), { seed: 2 }, async (game) => {
    const { crypt, position } = await game.player('ann');
    await position.enter();
    await game.split('eu', { map: 'floor' });
    const ladders = [];
    for (const from of await Promise.all([1, 2, 3].map(() => crypt.open().orThrow()))) {
      for (const to of await crypt.extend({ from, count }).orThrow()) {
        await crypt.block({ to }).orThrow();
        ladders.push({ from, to });
      }
    }
    assert.equal(ladders.length, 3 * count);
    for (const ends of ladders) assert.partialDeepStrictEqual(await crypt.climb(ends), { reason: 'no-way' });
  });
});

test('a ladder between two dungeons is a finding that advises partOf', async () => {
  const { crypt } = await (await simulate(cryptWorld(), { seed: 3 })).player('ann');
  const from = await crypt.dig({ from: await crypt.open().orThrow() }).orThrow();
  await assert.rejects(async () => crypt.climb({ from, to: await crypt.open().orThrow() }), /instances with partOf/);
});

test('a rule that uses the instance that it opens is a finding', async () => {
  const game = await simulate(cryptWorld(), { seed: 4 });
  await assert.rejects(async () => (await game.player('ann')).crypt.peek(), /Do that work in \.opened/);
});
