// Designers' keys, and the references between their sheets and maps.
import assert from 'node:assert/strict';
import test from 'node:test';
import { dataTable, t, tilemaps } from 'bluemarble';

const kind = t.identifier(32);
const tableOf = (...kinds: string[]) =>
  dataTable(
    kinds.map((each) => ({ kind: each })),
    { kind: kind.key },
  );
const ITEMS = tableOf('crown', 'tin_whistle', 'Scroll-2', 'mod:ore/tin');

test('a key may have digits and underscores, but no spaces or accents', () => {
  assert.equal(ITEMS.get('Scroll-2')?.kind, 'Scroll-2');
  for (const key of ['tin whistle', 'épée']) assert.throws(() => tableOf(key), /A-Z, a-z, 0-9/);
});

test('each broken reference is refused with its place, and with the key that it resembles', () => {
  const loot = tableOf('gold', 'crwon', 'scroll-2', 'crown');
  assert.throws(
    () => loot.refersTo(ITEMS, 'kind', { except: ['gold'] }),
    /^[^\n]*row 2 .*"crwon".*Write "crown".*\nrow 3 .*Write "Scroll-2"[^\n]*$/,
  );
});

test('references reach lists, objects and their own table, and skip empty cells', () => {
  const rows = [
    { id: 1, next: 2, tools: 'crown|axe', needs: [] },
    { id: 2, tools: '', needs: [{ kind: 'rope' }] },
  ];
  const columns = { id: t.int.key, next: t.int.optional, tools: t.list(kind, 4), needs: t.list(t.object({ kind }), 4) };
  const recipes = dataTable(rows, columns);
  assert.equal(recipes.refersTo(recipes, 'next'), recipes);
  assert.throws(() => recipes.refersTo(ITEMS, 'tools'), /row 1 .*"axe"/);
  assert.throws(() => recipes.refersTo(ITEMS, 'needs.kind'), /row 2 .*"rope"/);
  assert.throws(() => recipes.refersTo(ITEMS, 'needs.knid'), /has no column "needs.knid"/);
  assert.throws(() => recipes.refersTo(dataTable([], { kind }), 'tools'), /exactly one column/);
});

test("a map's object must have its row", () => {
  const objects = ['spawn', 'monster'].map((type) => ({ type, name: 'ghost', x: 0.5, y: 0.5 }));
  const maps = tilemaps({ vault: { rows: ['..'], objects } }, { start: 'vault' });
  assert.equal(tableOf('ghost').describes(maps, 'monster').count, 1);
  assert.throws(() => tableOf('wolf').describes(maps, 'monster'), /The map "vault", object \d+: monster "ghost" isn't/);
});

test('an object with a row under each key gets advice that fits', () => {
  assert.throws(() => dataTable({ axe: { price: 5 } } as never, { kind: kind.key }), /Object.entries\(rows\)/);
});
