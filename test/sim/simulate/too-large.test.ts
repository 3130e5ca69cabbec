// A split moves a map of any size, and ends with a refusal at a cell or thing that can't move.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, t, table, takes, tilemaps, world } from 'bluemarble';
import { simulate } from 'bluemarble/test';

const OPTIONS = { topology: 'small', stock: [] } as const;
const PAGE = 'a'.repeat(2_000);
const blank = { width: 8, height: 8, objects: [{ type: 'spawn', x: 1.5, y: 1.5 }] };
const town = feature('regional', {
  maps: tilemaps({ inn: blank, attic: blank, isle: blank }, { start: 'isle', together: [['inn', 'attic']] }),
  books: table({ id: t.id, place: t.place }),
  notes: table({ id: t.id, book: t.int.index, text: t.text(2_000) }).zonedBy('book', { of: 'books' }),
}).commands({
  shelve: takes({ count: t.int, each: t.int }, ({ books, maps, notes }, { count, each }) =>
    Array.from({ length: count }, () => {
      const book = books.insert({ place: maps.get('attic').spawn }).id;
      for (let note = 0; note < each; note++) notes.insert({ book, text: '' });
      return book;
    }),
  ),
  annotate: takes({ book: t.int }, ({ notes }, { book }) => {
    for (let note = 0; note < 700; note++) notes.insert({ book, text: PAGE });
  }),
  count: ({ books, maps, notes }) =>
    (['inn', 'attic'] as const)
      .flatMap((name) => books.near(maps.get(name).spawn, 5))
      .reduce((sum, { id }) => sum + notes.by('book', id).length, 0),
});

test('a map of over 20,000 rows moves whole', async () => {
  await simulate(world({ town }, OPTIONS), { seed: 1 }, async (game) => {
    const ann = await game.player('ann');
    for (let turn = 0; turn < 3; turn++) await ann.town.shelve({ count: 70, each: 100 }).orThrow();
    await game.split('eu', { map: 'inn' });
    assert.equal(await ann.town.count().orThrow(), 21_000);
  });
});

for (const change of ['split', 'merge'] as const) {
  test(`a ${change} ends at a thing of over 4 MB, and leaves joined maps together`, async () => {
    await simulate(world({ town }, OPTIONS), { seed: 2 }, async (game) => {
      const ann = await game.player('ann');
      const zone = change === 'merge' ? await game.split('eu', { map: 'inn' }) : undefined;
      const [book = 0] = await ann.town.shelve({ count: 1, each: 0 }).orThrow();
      for (let turn = 0; turn < 3; turn++) await ann.town.annotate({ book }).orThrow();
      await assert.rejects(zone ? game.merge(zone) : game.split('eu', { map: 'inn' }), /has stopped, because/);
      assert.deepEqual(game.topology.unfinished, []);
      assert.equal(await ann.town.count().orThrow(), 2_100);
    });
  });
}

test('a split ends at an oversized cell of the Earth, and the next split uses its zone', async () => {
  const at = { lat: 488_570_000, lon: 23_520_000 };
  const dump = feature('regional', { signs: table({ id: t.id, place: t.place, text: t.text(2_000) }) }).commands({
    fill({ signs }) {
      for (let sign = 0; sign < 700; sign++) signs.insert({ place: at, text: PAGE });
    },
  });
  await simulate(world({ dump }, OPTIONS), { seed: 3 }, async (game) => {
    const ann = await game.player('ann');
    for (let turn = 0; turn < 3; turn++) await ann.dump.fill().orThrow();
    await assert.rejects(game.split('eu', { at, km: 1 }), /The split has stopped, because cell 14\//);
    assert.deepEqual([game.topology.zones, game.topology.unfinished], [[], []]);
    await game.split('eu', { at: { ...at, lat: 480_000_000 }, km: 1 });
  });
});
