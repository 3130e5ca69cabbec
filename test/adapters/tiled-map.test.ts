// A Tiled map gives the same tiles and objects however it was saved, and each refusal names its place.
import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { deflateSync, gzipSync, zstdCompressSync } from 'node:zlib';
import { keepModule, loadKept } from '../../src/adapters/node/code/kept-module.ts';
import { loadModule } from '../../src/adapters/node/code/module-file.ts';
import { parseTiled } from '../../src/adapters/tiled/linked-files.ts';
import { usualRows } from '../../src/adapters/tiled/map-walls.ts';
import { objectsOn, openTiledMap } from '../../src/adapters/tiled/tiled-map.ts';
import type { MapData } from '../../src/index.ts';

const FLIPPED = 0xe0_00_00_00;
const TILES = [1, 0, FLIPPED + 2, 0, FLIPPED, 7];
const ROWS = ['#.#', '..#'];
const BYTES = Buffer.from(Uint32Array.from(TILES).buffer);
const TILESET = `<?xml version="1.0" encoding="UTF-8"?>
<tileset name="things" tilewidth="16" tileheight="16">
 <!-- A <chest>. -->
 <tile id="1" type="chest"><properties>
  <property name="gold" type="int" value="5"/>
  <property name="isOpen" type="bool" value="false"/>
  <property name="note">salt &amp;&#10;pepper</property>
  <property name="trap" type="class"><properties><property name="harm" type="float" value="1.5"/></properties></property>
 </properties></tile>
</tileset>`;
const CHEST = { gold: 5, isOpen: false, note: 'salt &\npepper', 'trap.harm': 1.5 };
const LINKED = [{ firstgid: 1 }, { firstgid: 10, source: '../art/things.tsx' }];

const tiles = (name: string, more: object = {}) => ({ type: 'tilelayer', name, data: TILES, ...more });
const group = (name: string, layers: object[], more: object = {}) => ({ type: 'group', name, layers, ...more });
const things = (...objects: object[]) => ({ type: 'objectgroup', name: 'things', objects });
const packed = (bytes: Buffer, compression: string) =>
  tiles('walls', { encoding: 'base64', compression, data: bytes.toString('base64') });
const chunk = (x: number, y: number) => ({ data: undefined, chunks: [{ x, y, width: 3, height: 2, data: TILES }] });
const saved = (layers: object[], more: object = {}): string =>
  JSON.stringify({ orientation: 'orthogonal', width: 3, height: 2, tilewidth: 16, tileheight: 16, layers, ...more });

function read(text: string, files: Readonly<Record<string, string>> = {}): Pick<MapData, 'rows' | 'objects'> {
  const map = openTiledMap('maps/a.tmj', (file) => {
    const found = file === 'maps/a.tmj' ? text : files[file];
    return found === undefined ? undefined : parseTiled(found, file);
  });
  const { rows, doubt } = usualRows(map);
  if (doubt !== undefined) throw new Error(doubt);
  return { rows, objects: objectsOn(map) };
}

function objectOf(object: object, files: Readonly<Record<string, string>> = {}, tilesets: object[] = LINKED) {
  const text = saved([tiles('walls'), things({ id: 1, x: 16, y: 16, ...object })], { tilesets });
  const [first] = read(text, { 'art/things.tsx': TILESET, ...files }).objects;
  assert.ok(first);
  return { ...first, box: [first.x, first.y, first.width, first.height] };
}

test('each format of a layer gives the same walls, also with flipped tiles', () => {
  const formats = { '': BYTES, zlib: deflateSync(BYTES), gzip: gzipSync(BYTES), zstd: zstdCompressSync(BYTES) };
  for (const layer of [tiles('walls'), ...Object.entries(formats).map(([name, bytes]) => packed(bytes, name))]) {
    assert.deepEqual(read(saved([layer])).rows, ROWS);
  }
});

test('layers and groups block by their names in any case, and a wall wins over water', () => {
  const walls = group('Walls', [tiles('north', { visible: false })]);
  const water = group('low', [tiles('WATER ', { data: [1, 1, 0, 0, 0, 0] })]);
  assert.deepEqual(read(saved([tiles('grass', { data: [1, 1, 1, 1, 1, 1] }), walls, water])).rows, ['#~#', '..#']);
});

test('an infinite map reaches from 0, 0 to the last tile of any layer', () => {
  const text = saved([tiles('walls', chunk(1, 0)), tiles('grass', chunk(2, 1))], { infinite: true });
  assert.deepEqual(read(text).rows, ['.#.#.', '...#.', '.....']);
});

test('XML gives the same map as JSON, in each format of a layer', () => {
  const formats = [
    `<data encoding="csv">\n${TILES.join(',\n')}\n</data>`,
    `<data encoding="base64" compression="gzip">\n ${gzipSync(BYTES).toString('base64')}\n</data>`,
    `<data>${TILES.map((gid) => (gid === 0 ? '<tile/>' : `<tile gid="${gid}"/>`)).join('')}</data>`,
    `<data encoding="csv"><chunk x="0" y="0" width="3" height="2">${TILES.join()}</chunk></data>`,
  ];
  const files = { 'art/things.tsx': TILESET };
  const layers = [tiles('walls'), { ...things({ id: 4, gid: 11, x: 0, y: 16 }), offsetx: 8 }];
  for (const data of formats) {
    const xml = `<map width="3" height="2" tilewidth="16" tileheight="16" infinite="${Number(data.includes('chunk'))}">
      <tileset firstgid="10" source="../art/things.tsx"/><imagelayer name="sky"/>
      <group name="Walls"><layer name="north" width="3" height="2">${data}</layer></group>
      <objectgroup offsetx="8"><object id="4" gid="11" x="0" y="16"/></objectgroup></map>`;
    assert.deepEqual(read(xml, files), read(saved(layers, { tilesets: LINKED }), files));
  }
});

test('an object that touches the map lies on it, and one that repeats an ID gets its own', () => {
  assert.deepEqual(objectOf({ type: 'exit', x: 48, height: 16 }).box, [2.875, 1.5, 0, 1]);
  assert.deepEqual(objectOf({ type: 'exit', x: -48, width: 64 }).box, [0.5, 1, 1, 0]);
  assert.deepEqual(objectOf({ type: 'exit', x: 64 }).box, [4, 1, 0, 0]);
  const { objects } = read(saved([tiles('walls'), things(...[7, 7, 8, 7, 8].map((id) => ({ id, x: 0, y: 0 })))]));
  assert.equal(objects.map(({ id }) => id).join(), '7,500007,8,500008,500009');
});

test('an object has its middle and its size in tiles, whatever its shape', () => {
  assert.deepEqual(objectOf({ point: true }).box, [1, 1, 0, 0]);
  assert.deepEqual(objectOf({ width: 16, height: 8 }).box, [1.5, 1.25, 1, 0.5]);
  assert.deepEqual(objectOf({ width: 16, height: 8, rotation: 90 }).box, [0.75, 1.5, 0.5, 1]);
  const polygon = [0, -16, 8].map((x) => ({ x, y: x / 2 }));
  assert.deepEqual(objectOf({ polygon }).box, [0.75, 0.875, 1.5, 0.75]);
  assert.deepEqual(objectOf({ gid: FLIPPED + 11 }).box, [1.5, 0.5, 1, 1]);
  const aligned = [{ firstgid: 1, objectalignment: 'top' }];
  assert.deepEqual(objectOf({ gid: 1, width: 8, height: 8 }, {}, aligned).box, [1, 1.25, 0.5, 0.5]);
});

test('offsets of layers and groups move objects, and notes beside the map are skipped', () => {
  const layer = { ...things({ id: 1, x: 0, y: 0 }, { id: 2, x: -99, y: 0 }), offsetx: 8, offsety: 4 };
  const { objects } = read(saved([tiles('walls'), group('upper', [layer], { offsetx: 16 })]));
  assert.deepEqual(objects, [{ id: 1, name: '', type: '', x: 1.5, y: 0.25, width: 0, height: 0, properties: {} }]);
});

test('classes and properties are read as each version of Tiled writes them', () => {
  assert.deepEqual([objectOf({ class: 'mob' }).type, objectOf({ type: 'mob' }).type], ['mob', 'mob']);
  const properties = [
    { name: 'loot', type: 'class', value: { gold: 3 } },
    { name: 'route', type: 'list', value: [{ type: 'object', value: 4 }] },
  ];
  assert.deepEqual(objectOf({ properties }).properties, { 'loot.gold': 3, 'route.0': 4 });
  const old = [{ firstgid: 1, tiles: { 0: { type: 'mob' } }, tileproperties: { 0: { hp: 2 } } }];
  const mob = objectOf({ gid: 1, width: 1, height: 1, properties: { speed: 1 } }, {}, old);
  assert.deepEqual([mob.type, mob.properties], ['mob', { hp: 2, speed: 1 }]);
});

test('an object inherits from its template and then from its tile', () => {
  const xml = `<template><tileset firstgid="1" source="things.tsx"/><object name="big" gid="2" width="32" height="16">
    <properties><property name="gold" type="int" value="9"/></properties></object></template>`;
  const object = { name: 'big', gid: 2, width: 32, height: 16, properties: [{ name: 'gold', value: 9 }] };
  const json = JSON.stringify({ type: 'template', tileset: { firstgid: 1, source: 'things.tsx' }, object });
  for (const text of [xml, json]) {
    const own = { template: '..\\art\\big', properties: [{ name: 'isOpen', value: true }] };
    const { name, type, box, properties } = objectOf(own, { 'art/big': text });
    assert.deepEqual([name, type, box], ['big', 'chest', [2, 0.5, 2, 1]]);
    assert.deepEqual(properties, { ...CHEST, gold: 9, isOpen: true });
  }
});

const WALLS = [tiles('walls')];
const STAGGERED = { orientation: 'staggered', staggeraxis: 'y', staggerindex: 'odd' };
// Each object lies on the second tile of the second row, which is 32 by 16 pixels.
for (const [what, drawing, object, rows, middle] of [
  ['oblong tiles', {}, { x: 32, y: 16, width: 32, height: 16 }, ROWS, [1.5, 1.5, 1]],
  ['skewed tiles', { orientation: 'oblique', skewx: 8 }, { x: 48, y: 24 }, ROWS, [1.5, 1.5, 0]],
  ['isometric tiles', { orientation: 'isometric' }, { x: 16, y: 16, width: 16, height: 16 }, ROWS, [1.5, 1.5, 1]],
  [
    'a tall isometric picture',
    { orientation: 'isometric' },
    { gid: 1, x: 32, y: 32, width: 32, height: 90 },
    ROWS,
    [1.5, 1.5, 1],
  ],
  ['staggered rows', STAGGERED, { x: 64, y: 16 }, ['####', '#..#', '#.##'], [2.5, 1.5, 0]],
  [
    'staggered even rows',
    { ...STAGGERED, staggerindex: 'even' },
    { x: 48, y: 16 },
    ['###', '#.#', '#.#', '.##'],
    [1.5, 2.5, 0],
  ],
  ['staggered columns', { ...STAGGERED, staggeraxis: 'x' }, { x: 32, y: 32 }, ['###', '#.#', '#..'], [2.5, 2.5, 0]],
] as const) {
  test(`a map with ${what} gives a square grid, and an object stays on its tile`, () => {
    const map = read(saved([...WALLS, things({ id: 1, ...object })], { tilewidth: 32, tilesets: LINKED, ...drawing }));
    assert.deepEqual([map.rows, ...map.objects.map(({ x, y, width }) => [x, y, width])], [rows, middle]);
  });
}

const LONG = Buffer.alloc(1024 * 1024);
const LARGEST = { width: 2048, height: 2048 };
for (const [what, text, message] of [
  ['a file of blanks', ' \r\n', /a\.tmj: the file is empty\. Save/],
  ['an empty XML map', '<?xml version="1.0"?><map/>', /a\.tmj: "tilewidth" is missing/],
  ['a merge conflict', '{\n<<<<<<< HEAD', /a\.tmj, line 2, column 1/],
  ['a tileset', '{"type":"tileset"}', /a\.tmj: this is no Tiled map/],
  ['a hexagonal map', saved(WALLS, { orientation: 'hexagonal' }), /a\.tmj: "hexagonal" maps.*four sides/],
  ['a huge map', saved(WALLS, { width: 1e9 }), /at most 2048/],
  ['a misspelled layer', saved([tiles('wals')]), /no layer is named walls.*"wals"/],
  ['walls of objects', saved([{ ...things(), name: 'walls' }]), /The candidates are "walls"/],
  ['shifted walls', saved([group('up', WALLS, { offsety: -8 })]), /layer "up\/walls": .*0, -8 pixels/],
  ['a short layer', saved([tiles('walls', { data: [1] })]), /layer "walls": it has 1 tiles/],
  ['a text among tiles', saved([tiles('walls', { data: [0, 0, 0, 0, 0, '1'] })]), /"1" is no tile/],
  ['an unknown compression', saved([packed(BYTES, 'lz4')]), /layer "walls": the compression "lz4"/],
  ['damaged data', saved([packed(BYTES, 'zlib')]), /zlib data is damaged/],
  ['too much zlib data', saved([packed(deflateSync(LONG), 'zlib')]), /unpacks to more tiles/],
  ['too much zstd data', saved([packed(zstdCompressSync(LONG), 'zstd')]), /unpacks to more tiles/],
  ['too many large layers', saved(Array(17).fill(tiles('walls')), LARGEST), /Merge some layers/],
  ['a tile left of 0', saved([tiles('walls', chunk(-1, 0))], { infinite: true }), /tile at -1, 0.*Turn off Infinite/],
  [
    'a missing template',
    saved([...WALLS, things({ id: 4, name: 'Bo', template: 'bo.tx' })]),
    /a\.tmj, layer "things", object 4 \("Bo"\): its template maps\/bo\.tx doesn't exist/,
  ],
] as const) {
  test(`the reader refuses ${what} by name`, () => assert.throws(() => read(text), message));
}

test('a damaged tileset is refused with its line', () => {
  for (const text of [TILESET.slice(0, -3), TILESET.replace('</tile>', ''), TILESET.replace('&amp;', '&own;')]) {
    assert.throws(() => objectOf({ gid: 11 }, { 'art/things.tsx': text }), /art\/things\.tsx, line \d+: /);
  }
});

function studioOf(t: TestContext) {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'bluemarble-maps-')));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  const save = (file: string, text: string): void => {
    mkdirSync(dirname(join(folder, file)), { recursive: true });
    writeFileSync(join(folder, file), text);
  };
  const watched: string[] = [];
  const load = () => loadModule(join(folder, 'world.mjs'), '', { found: (path) => void watched.push(path) });
  save('world.mjs', "export { default } from './maps/a.tmj';");
  return { folder, save, load, watched };
}

test('an imported map is watched with its tileset, and kept as it was read', async (t) => {
  const { folder, save, load, watched } = studioOf(t);
  save('maps/a.tmj', saved([...WALLS, things({ id: 1, gid: 11, x: 0, y: 16 })], { tilesets: LINKED }));
  await assert.rejects(load(), /its tileset art\/things\.tsx doesn't exist/);
  assert.ok(watched.includes(join(folder, 'art/things.tsx')));
  save('art/things.tsx', TILESET);
  const first = await load();
  save('art/things.tsx', `\ufeff${TILESET.replaceAll('\n', '\r\n')}`);
  assert.equal((await load()).digest, first.digest);
  save('art/things.tsx', TILESET.replace('"5"', '"6"'));
  assert.notEqual((await load()).digest, first.digest);

  keepModule(join(folder, 'code'), first.digest, first);
  for (const name of ['maps', 'art']) rmSync(join(folder, name), { recursive: true });
  const kept = loadKept(join(folder, 'code'), first.digest)['default'] as MapData;
  assert.deepEqual([kept.file, kept.rows, kept.objects[0]?.properties], ['maps/a.tmj', ROWS, CHEST]);
});

test('kept code has a property named __proto__, as the imported map has', async (t) => {
  const { folder, save, load } = studioOf(t);
  const [name, value] = ['__proto__', '{"__proto__":1}'];
  save('maps/a.tmj', saved([...WALLS, things({ id: 1, x: 0, y: 16, properties: [{ name, value }] })]));
  const loaded = await load();
  keepModule(join(folder, 'code'), loaded.digest, loaded);
  const kept = loadKept(join(folder, 'code'), loaded.digest)['default'] as MapData;
  assert.deepEqual(Object.entries(kept.objects[0]?.properties ?? {}), [[name, value]]);
});

test("a map counts toward the limit of a world's data", async (t) => {
  const { save, load } = studioOf(t);
  save('maps/a.tmj', saved(WALLS));
  save('large.json', JSON.stringify('x'.repeat(16 * 1024 * 1024 - 20)));
  save('world.mjs', "import './large.json' with { type: 'json' }; import './maps/a.tmj';");
  await assert.rejects(load(), /data exceed 16 MB/);
});

test('a name with many stars, a deep value and a shape with many corners cost little', () => {
  const layers = [`collider${'*'.repeat(40)}!`, `collider${'s'.repeat(40)}`].map((name) => tiles(name));
  assert.deepEqual(read(saved([tiles('walls'), ...layers])).rows, ROWS);
  const deep = '['.repeat(20_000) + ']'.repeat(20_000);
  assert.throws(() => read(saved([]).replace('"orthogonal"', deep)), /"orientation" must be a text/);
  const polyline = Array.from({ length: 20_000 }, (_, at) => ({ x: at % 7, y: (at % 2) * 32_000 }));
  const zigzag = { ...things({ id: 1, x: 1, y: 1, polyline }), name: 'collision' };
  assert.throws(() => read(saved([zigzag], { height: 2_000 })), /too many corners/);
});
