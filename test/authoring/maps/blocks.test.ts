// A studio says what blocks on its imported maps, and a world keeps those walls.
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { keepModule, loadKept, tryKept, withStandIns } from '../../../src/adapters/node/code/kept-module.ts';
import { loadModule } from '../../../src/adapters/node/code/module-file.ts';
import { systemEntropy as entropy } from '../../../src/adapters/node/keys/secrets.ts';
import type { Terminal } from '../../../src/adapters/node/terminal.ts';
import { drawMaps } from '../../../src/host/code/draw-maps.ts';
import { keepCode, keptFeatures } from '../../../src/host/core/kept-code.ts';
import { atlasOf } from '../../../src/world/maps/maps-change.ts';
import { readWorldFile } from '../../../src/host/core/world-file.ts';
import { planUp } from '../../../src/host/up.ts';
import { openWorld, saveWorld } from '../../../src/host/core/world-folder.ts';
import { type BlocksOption, tilemaps } from '../../../src/index.ts';
import type { Feature } from '../../../src/world/core/feature.ts';
import { studioFolder } from '../../support/studio-folder.ts';

/** In a row, 2 collides, 3 is deep, 4 is a bridge and 5 has a shape. */
const TILESET = `<tileset name="land" tilewidth="10" tileheight="10">
 <tile id="0"><properties><property name="collides" type="bool" value="false"/></properties></tile>
 <tile id="1"><properties><property name="collides" type="bool" value="true"/></properties></tile>
 <tile id="2"><properties><property name="depth" value="9"/></properties></tile>
 <tile id="3" type="bridge"/>
 <tile id="4"><objectgroup><object id="1" x="0" y="0" width="5" height="5"/></objectgroup></tile>
</tileset>`;

const tiles = (name: string, row: string): string =>
  `<layer name="${name}"><data encoding="csv">${row.split('').join()}</data></layer>`;
const objects = (name: string, ...all: string[]): string => `<objectgroup name="${name}">${all.join('')}</objectgroup>`;
const box = (x: number, width: number, more = ''): string => `<object x="${x}" width="${width}" height="10" ${more}/>`;
const drawn = (shape: string, points: string): string => `<object><${shape} points="${points}"/></object>`;
const wallsOf = (features: readonly Feature[]): string =>
  Array.from(atlasOf(features)?.blueprints.get('town')?.grid.tiles ?? [], (tile) => '.~#'[tile]).join('');

function studioWith(t: TestContext, layers: string, blocks?: BlocksOption, height = 1) {
  const project = studioFolder(t);
  const save = (name: string, text: string): void => writeFileSync(join(project, name), text);
  const saveMap = (text: string): void =>
    save(
      'town.TMX',
      `<map width="5" height="${height}" tilewidth="10" tileheight="10"><tileset firstgid="1" source="land.tsx"/>${text}</map>`,
    );
  save('land.tsx', TILESET);
  saveMap(layers);
  const source = `import { feature, tilemaps, world } from 'bluemarble';
import town from './town.TMX';
const inn = { rows: ['.'], objects: [{ type: 'spawn', x: 0, y: 0 }] };
const maps = tilemaps({ inn, town: { ...town } }, ${JSON.stringify({ start: 'inn', blocks })});
export default world({ field: feature('regional', { maps }) }, { stock: [] });`;
  save('world.js', source);
  const file = join(project, 'world.js');
  return { project, file, save, saveMap, read: () => readWorldFile(file) };
}

const ART_AND_COLLISIONS = tiles('walls', '00001') + tiles('collisions', '00101');
const PICKED: readonly (readonly [string, string, BlocksOption | undefined, string])[] = [
  ['a lone layer of collisions', tiles('Collision', '00100'), undefined, '..#..'],
  ['rectangles', objects('Collisions', box(18, 23)), undefined, '..##.'],
  ['layers that agree', tiles('walls', '00100') + tiles('collisions', '00100'), undefined, '..#..'],
  ['a named layer', tiles('walls', '10000') + tiles('Rocks', '00100'), 'rocks', '..#..'],
  ['a pattern', tiles('a (x)', '10000') + tiles('b (x)', '00100') + tiles('x', '11111'), '* (x)', '#.#..'],
  ['a property', tiles('floor', '12121'), { property: 'collides' }, '.#.#.'],
  ['collision shapes', tiles('floor', '12345'), { hasShape: true }, '....#'],
  ['a class', objects('all', box(0, 10, 'type="rock"'), box(20, 10)), { class: 'rock' }, '#....'],
  ['all but one tile', tiles('mask', '13130'), { walls: 'mask', ground: { tileset: 'land', tile: 0 } }, '.#.#.'],
  [
    'water beside a bridge',
    tiles('low', '33322') + tiles('high', '04003'),
    { walls: { property: 'collides' }, water: { property: 'depth', value: 9 }, ground: { class: 'bridge' } },
    '~.~##',
  ],
  ['a thin wall', objects('a', box(11, 2)), 'a', '.#...'],
  ['a line', objects('a', drawn('polyline', '5,5 25,5 25,15')), 'a', '###....#..'],
  ['a polygon', objects('a', drawn('polygon', '0,0 40,0 0,20')), 'a', '###..#....'],
  ['an ellipse', objects('a', '<object width="50" height="30"><ellipse/></object>'), 'a', '.###.#####.###.'],
  ['a turned rectangle', objects('a', box(20, 90, 'rotation="90"')), 'a', '.#....#...'],
  ['no layer at all', tiles('floor', '11111'), undefined, '.....'],
  ['an unused property', tiles('floor', '11111'), { property: 'collides' }, '.....'],
  ['an empty list', tiles('walls', '11111'), [], '.....'],
];
for (const [what, layers, blocks, walls] of PICKED) {
  test(`walls come from ${what}, also in kept code without its files`, async (t) => {
    const { project, read } = studioWith(t, layers, blocks, walls.length / 5);
    const file = await read();
    keepCode(project, file);
    for (const name of ['town.TMX', 'land.tsx']) rmSync(join(project, name));
    assert.deepEqual([file.features, keptFeatures(project, file.digest)].map(wallsOf), [walls, walls]);
    assert.deepEqual(file.code?.reads.reads, []);
  });
}

for (const [what, layers, blocks, message] of [
  ['collisions beside walls', ART_AND_COLLISIONS, undefined, /town\.TMX: .*candidates are "collisions", .*"walls"/],
  ['walls beyond the collisions', tiles('walls', '00111') + tiles('collisions', '00100'), undefined, /unclear/],
  ['a mask of two tiles', tiles('Collision', '13131'), undefined, /"Collision" has different tiles/],
  ['a misspelled layer', ART_AND_COLLISIONS, 'colisions', /nothing in it fits "colisions".*"collisions"/],
  ['a line between tiles', objects('a', drawn('polyline', '10,0 10,10')), 'a', /object 0 is a line between tiles/],
  ['a property that nobody has picked', tiles('floor', '12111'), undefined, /candidates are . property: "collides"/],
  ['misspelled fences', objects('a'), { walls: [], fences: 'b' }, /fits "b" under fences/],
  ['a misspelled list of sides', objects('a'), { walls: [], oneWay: { enter: 'b' } }, /"b" . under oneWay/],
  ['an unknown side', tiles('a', '30000'), { walls: [], oneWay: { exit: 'depth' } }, /tile 2 of "land" has "9"/],
  ['an unknown field', ART_AND_COLLISIONS, { layers: 'a' }, /under blocks: pass a layer's name/],
  ['a value without its property', ART_AND_COLLISIONS, { value: 1 }, /add the property/],
] as const) {
  test(`a world with ${what} is refused by name`, (t) =>
    assert.rejects(studioWith(t, layers, blocks as BlocksOption).read(), message));
}

test('an edit of a tileset changes the walls, and an edit of art changes nothing', async (t) => {
  const { save, saveMap, read } = studioWith(t, tiles('floor', '12333'), { property: 'collides' });
  const { digest } = await read();
  saveMap(tiles('floor', '12444'));
  assert.equal((await read()).digest, digest);
  save('land.tsx', TILESET.replace('false', 'true'));
  const edited = await read();
  assert.deepEqual([wallsOf(edited.features), edited.digest === digest], ['##...', false]);
});

test('a world of 0.2.0 starts with its doubtful walls, until its files change', async (t) => {
  const { project, file, saveMap } = studioWith(t, ART_AND_COLLISIONS);
  const folder = join(project, 'data');
  mkdirSync(folder);
  const start = () =>
    planUp(
      { folder, topologyFile: undefined, worldFile: file, basePort: undefined },
      entropy,
      async ({ found }) => found,
    );
  await assert.rejects(start(), /unclear what blocks/);
  const released = await readWorldFile(file, undefined, { formerLevel: 2 });
  saveWorld(openWorld({ folder, basePort: undefined, entropy, file: released }));
  assert.equal(
    readFileSync(join(folder, 'code', released.digest, '1.TMX'), 'utf8'),
    'export default {"kind":"map","file":"town.TMX","rows":["....#"],"objects":[]};\n',
  );
  assert.equal(wallsOf(keptFeatures(folder, (await start()).world.own?.digest ?? '')), '....#');
  saveMap(ART_AND_COLLISIONS.replace('0,', '1,'));
  await assert.rejects(start(), /unclear what blocks/);
});

test('players appear on ground, also where spawn objects are for monsters', () => {
  const inWall = { type: 'spawn', x: 1.5, y: 0.5 };
  const spawnWith = (width: number, more: object = {}) => {
    const town = {
      rows: ['.#.'],
      objects: [
        { ...inWall, width },
        { ...inWall, x: 2 },
      ],
    };
    return tilemaps({ town }, { start: 'town', ...more })['~atlas'].blueprints.get('town')?.spawn.x;
  };
  assert.deepEqual([spawnWith(3), spawnWith(0, { spawns: { town: { x: 0, y: 0 } } })], [2.5, 0.5]);
  assert.throws(() => spawnWith(0), /lies in a wall.*set spawns/);
  assert.throws(() => spawnWith(0, { spawns: {} }), /has no spawn point/);
  assert.throws(() => spawnWith(0, { spawns: { town: inWall } }), /under spawns: it lies in a wall/);
  assert.throws(() => spawnWith(0, { spawns: { town: { x: 3, y: 0 } } }), /outside the map/);
});

test('`maps` draws a world file, and names the candidates of a doubtful map', async (t) => {
  const { project, file } = studioWith(t, ART_AND_COLLISIONS, 'collisions');
  const printed: string[] = [];
  const terminal = { print: (text: string): void => void printed.push(text) } as Terminal;
  const draw = (more: object) =>
    drawMaps({ file, only: undefined, blocks: undefined, isJson: false, ...more }, terminal);
  assert.deepEqual([await draw({ only: ['town'] }), await draw({ isJson: true })], [0, 0]);
  assert.equal(printed[0], 'town: 5 by 1 tiles, 2 of wall, 0 of water\n@.#.#\n');
  assert.partialDeepStrictEqual(JSON.parse(printed[1] ?? ''), { maps: [{ name: 'inn' }, { rows: ['..#.#'] }] });
  await assert.rejects(draw({ only: ['twon'] }), /Its maps are: inn, town/);
  await assert.rejects(draw({ file: join(project, 'town.TMX') }), /candidates are "collisions".*--blocks/);
});

test('data files have their endings in any letter case', async (t) => {
  const { project, file, save } = studioWith(t, '');
  save('A.JSON', '[7]');
  save('B.Csv', 'a\n1');
  save('world.js', "import a from './A.JSON'; import b from './B.Csv'; export default [a[0], b.kind];");
  const code = await loadModule(file, '');
  keepModule(join(project, 'code'), code.digest, code);
  for (const exports of [code.exports, loadKept(join(project, 'code'), code.digest)])
    assert.deepEqual(exports['default'], [7, 'csv']);
});

test("a studio is warned once of fences and one-way tiles, which don't block", async (t) => {
  const { mock } = t.mock.method(process, 'emitWarning', () => {});
  const line = drawn('polyline', '20,0 20,10');
  const { read, save, saveMap } = studioWith(t, tiles('walls', '00001') + objects('patrols', line), 'walls');
  await read();
  assert.equal(mock.callCount(), 0);
  save('land.tsx', TILESET.replace('depth', 'enter_from'));
  saveMap(tiles('walls', '00001') + objects('fences', line));
  assert.equal(wallsOf((await read()).features), '....#');
  assert.deepEqual(
    mock.calls.map((call) => String(call.arguments[0]).split('. ')[0]),
    ['land.tsx marks one-way tiles with "enter_from"', 'town.TMX has fences between tiles'],
  );
});

for (const [what, layer] of [
  ['colliding roofs', tiles('roofs', '20000')],
  ['a layer named solid', tiles('solid', '10000')],
  ['a collider object', objects('a', box(0, 10, 'type="collider"'))],
] as const) {
  test(`a map with ${what} is refused`, (t) =>
    assert.rejects(studioWith(t, tiles('walls', '00001') + layer).read(), /unclear what blocks/));
}

const sided = (x: number, name: string, value: string): string =>
  `<object x="${x}" width="10" height="10"><properties><property name="${name}" value="${value}"/></properties></object>`;
const FENCE = objects('a', drawn('polyline', '21,0 19,10 40,11'));
for (const [what, layers, blocks, lines] of [
  [
    'a fence beside named walls',
    tiles('walls', '0000000001') + FENCE,
    { fences: 'a' },
    ['@ .:. . .', '    - -', '. . . . #'],
  ],
  [
    'a thin wall around a box',
    objects('a', box(10, 20)),
    { walls: 'a', thinWalls: 'a' },
    ['@|. .|. .', '  = =', '. . . . .'],
  ],
  [
    'a slanted fence',
    objects('a', drawn('polyline', '30,20 10,0')),
    { walls: [], fences: 'a' },
    ['@ .:. . .', '    -', '. . .:. .'],
  ],
  [
    'a ledge',
    tiles('a', '0400100000'),
    { walls: 'a', oneWay: { right: { class: 'bridge' } } },
    ['@>.>. . #', '  -', '. . . . .'],
  ],
  [
    'a ledge among named walls',
    tiles('walls', '0400100000'),
    { oneWay: { right: { class: 'bridge' } } },
    ['@>.>. . #', '  -', '. . . . .'],
  ],
  [
    'a pen among collisions',
    objects('collisions', box(10, 20, 'type="pen"'), box(40, 10)),
    { fences: { class: 'pen' } },
    ['@:. .:. #', '  - -', '. . . . .'],
  ],
  [
    'lines that are named walls',
    objects('walls', drawn('polyline', '20,0 20,10')),
    { thinWalls: 'walls' },
    ['@ .|. . .', '', '. . . . .'],
  ],
  [
    'lists of sides',
    objects('a', sided(10, 'in', 'Left, south'), sided(30, 'out', 'down'), drawn('polyline', '10,10 10,20')) +
      objects('b', sided(40, 'in', '')),
    { walls: 'a', oneWay: { enter: 'in', exit: 'out' } },
    ['@ .>.>. #', '      v', '.|. . . .'],
  ],
] as const) {
  test(`edges come from ${what}, also in kept code`, async (t) => {
    const { project, file, read } = studioWith(t, layers, blocks, 2);
    const printed: string[] = [];
    const terminal = { print: (text: string): void => void printed.push(text) } as Terminal;
    await drawMaps({ file, only: ['town'], blocks: undefined, isJson: false }, terminal);
    assert.deepEqual(printed[0]?.split('\n').slice(1, -1), lines);
    const code = await read();
    keepCode(project, code);
    rmSync(join(project, 'town.TMX'));
    assert.deepEqual(atlasOf(keptFeatures(project, code.digest)), atlasOf(code.features));
  });
}

test('a .json file stays plain JSON until tilemaps gets it, and one map with walls is enough', async (t) => {
  const { project, file, save } = studioWith(t, tiles('floor', '11111'));
  const layers = [{ type: 'tilelayer', name: 'rocks', data: [0, 1] }];
  save('inn.json', JSON.stringify({ width: 2, height: 1, tilewidth: 8, tileheight: 8, layers }));
  save('world.js', "export { default } from './inn.json';");
  assert.equal((await loadModule(file, '')).sources[1]?.format, 'json');
  for (const attribute of ['', "with { type: 'json' }"]) {
    save(
      'world.js',
      `import { tilemaps } from 'bluemarble'; import town from './town.TMX'; import inn from './inn.json' ${attribute};
const maps = tilemaps({ inn, town }, { start: 'inn', spawns: { inn: { x: 0, y: 0 } }, blocks: 'rocks' });
export default [inn.tilewidth, ...maps['~atlas'].blueprints.values().map(({ grid }) => grid.tiles.join(''))];`,
    );
    const code = await loadModule(file, '');
    keepModule(join(project, 'code'), code.digest, code);
    for (const exports of [
      code.exports,
      loadKept(join(project, 'code'), code.digest),
      await tryKept(withStandIns(code)),
    ])
      assert.deepEqual(exports['default'], [8, '02', '00000']);
    assert.deepEqual(code.reads.reads, []);
  }
});
