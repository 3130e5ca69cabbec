// The GDScript client unpacks what a gateway compresses, and its 32-bit points are exact enough for the largest maps.
import assert from 'node:assert/strict';
import test from 'node:test';
import { Random } from '../../../src/base/random.ts';
import { encodeTiles } from '../../../src/wire/space/coded-tiles.ts';
import { startGodot, withoutGodot } from '../../support/godot.ts';

const textOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString('base64url');

test('tiles in Godot', { skip: withoutGodot }, async (t) => {
  const godot = await startGodot(t, { main: 'tests/map_formulas.gd' });
  const random = new Random('tiles');
  const tilesOf = (count: number): Uint8Array =>
    Uint8Array.from({ length: count }, (_, at) => (at % 900 < 600 ? 2 * (at % 2) : random.integer(0, 3)));

  await t.test('a compressed page gives the same tiles, with rows of any length and over several slices', async () => {
    for (const count of [1, 7, 2_048, 9_001]) {
      for (const stride of [1, 2, 3, 100, 131_072]) {
        const tiles = tilesOf(count);
        const page = { tiles: textOf(encodeTiles(tiles, stride)), next: null, stride };
        assert.equal(await godot.ask({ count, page }), tiles.join(''), `${count} tiles in rows of ${stride}`);
      }
    }
  });

  await t.test('a plain page gives four tiles for each byte', async () => {
    const bytes = Uint8Array.from({ length: 256 }, (_, byte) => byte);
    const tiles = [...bytes].flatMap((byte) => [0, 2, 4, 6].map((shift) => (byte >> shift) & 3)).slice(0, -1);
    assert.equal(await godot.ask({ count: tiles.length, page: { tiles: textOf(bytes) } }), tiles.join(''));
  });

  await t.test('a damaged page adds no tile, and prints no error', async () => {
    const coded = encodeTiles(tilesOf(5_000), 50);
    const good = { tiles: textOf(coded), stride: 50 };
    const texts = [textOf(coded.subarray(0, -1)), textOf(Uint8Array.of(...coded, 0)), '', 'A', 'AA', 'AA=A', 'AAé ', 7];
    const faults = [
      ...texts.map((tiles) => ({ tiles })),
      ...[null, 0, 2 ** 40, 'wide'].map((stride) => ({ stride })),
      ...[0, -1, 5_001, 'more'].map((next) => ({ next })),
    ];
    for (const fault of faults)
      assert.equal(await godot.ask({ count: 5_000, page: { ...good, ...fault } }), null, JSON.stringify(fault));
  });

  await t.test('in the far corner of a map of 16 km, a point keeps its place and its tile', async () => {
    const origin = { lat: 1_234_567, lon: 1_700_000_000 };
    for (const unitsPerTile of [45, 90, 899]) {
      const last = unitsPerTile * Math.min(16_384, Math.floor(1_474_560 / unitsPerTile));
      const offsets = Array.from({ length: 200 }, (_, at) => last - at);
      const expected = offsets.map((units) => {
        const tile = Math.floor(units / unitsPerTile);
        return { place: { lat: origin.lat - units, lon: origin.lon + units }, column: tile, row: tile };
      });
      assert.deepEqual(await godot.ask({ origin, unitsPerTile, places: expected.map(({ place }) => place) }), expected);
    }
  });
});
