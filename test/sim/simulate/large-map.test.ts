// A map that outgrows one letter moves between zones in portions, and no rule sees a part of it.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, layer, t, table, takes, tilemaps, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';
import { untilNight } from '../../support/nightly.ts';
import { TableZoning } from '../../../src/world/partitions/table-zoning.ts';

const blank = { width: 64, height: 64, objects: [{ type: 'spawn', x: 1.5, y: 1.5 }] };
const town = feature('regional', {
  maps: tilemaps({ inn: blank, isle: blank }, { start: 'isle' }),
  books: table({ id: t.id, place: t.place, text: t.text(2_000), reads: t.int.default(0), dustsAt: t.time.optional }),
  notes: table({ id: t.id, book: t.int.index }).zonedBy('book', { of: 'books' }),
  land: layer({ isPaved: t.flag.default(false) }),
})
  .commands({
    write({ books, land, maps, now }) {
      const place = maps.get('isle').spawn;
      land.set(place, { isPaved: true });
      const { id } = books.insert({ place, text: '', dustsAt: now });
      for (let count = 0; count < 700; count++)
        books.insert({ place: maps.get('isle').placeOf({ x: 50, y: 50 }), text: 'a'.repeat(2_000) });
      return id;
    },
    read: takes({ id: t.int }, ({ books, land }, { id }) => {
      const { place, reads } = books.update(id, { reads: (books.get(id)?.reads ?? 0) + 1 });
      return { reads, books: books.near(place, 100).length, isPaved: land.get(place)?.isPaved };
    }),
    isHere: ({ standsAt }) => standsAt !== undefined,
    annotate: takes({ book: t.int }, ({ notes }, { book }) => {
      for (let count = 0; count < 7_000; count++) notes.insert({ book });
    }),
  })
  .at('books.dustsAt', ({ books, land, now }, { id, place }) => {
    if (land.get(place)?.isPaved !== true) throw new Error('the timer sees a part of the map');
    books.update(id, { dustsAt: now + 200 });
  });
const file = world({ town }, { topology: 'small', stock: [] });

test('a map of over 4 MB moves to a zone and back under play, though a primary dies each time', async ({ mock }) => {
  const put = mock.method(TableZoning.prototype, 'put');
  await simulate(file, { seed: 1, walking: true }, async (game) => {
    const ann = await game.player('ann');
    await ann.position.enter();
    const ids: number[] = [];
    for (let count = 0; count < 3; count++) ids.push(await ann.town.write().orThrow());
    await game.pass('4 s');
    let reads = 0;
    const readAll = async (): Promise<void> => {
      reads += 1;
      for (const seen of await Promise.all(ids.map((id) => ann.town.read({ id }).orThrow())))
        assert.deepEqual(seen, { reads, books: 2_103, isPaved: true });
    };
    const playDuring = async <Result>(move: Promise<Result>): Promise<Result> => {
      put.mock.resetCalls();
      while (put.mock.callCount() < 100) await game.pass('2 ms');
      assert.ok(put.mock.callCount() < 2_103, 'the target has only a part of the map');
      game.kill('primary of eu');
      await readAll();
      await game.heal();
      const result = await move;
      await readAll();
      return result;
    };
    await playDuring(game.merge(await playDuring(game.split('eu', { map: 'isle' }))));
    await game.pass('2 s');
    assert.equal(await ann.town.isHere().orThrow(), true);
  });
});

test('a merge stops at one thing that is too large to move, and the zone goes on', { skip: untilNight }, async () => {
  const game = await simulate(file, { seed: 1 });
  const ann = await game.player('ann');
  await ann.position.enter();
  const zone = await game.split('eu', { map: 'isle' });
  const book = await ann.town.write().orThrow();
  for (let count = 0; count < 3; count++) await ann.town.annotate({ book }).orThrow();
  await assert.rejects(game.merge(zone), /The merge has stopped/);
  await ann.town.write().orThrow();
  game.check();
});
