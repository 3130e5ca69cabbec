// An LDtk project gives a map for each level, and a world keeps them without the project's files.
import assert from 'node:assert/strict';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { levelNames, openLevel } from '../../src/adapters/ldtk/ldtk-project.ts';
import { keepModule, loadKept } from '../../src/adapters/node/code/kept-module.ts';
import { loadModule } from '../../src/adapters/node/code/module-file.ts';
import { parseTiled } from '../../src/adapters/tiled/linked-files.ts';
import { obstaclesOn } from '../../src/adapters/tiled/map-obstacles.ts';
import { objectsOn, openTiledMap } from '../../src/adapters/tiled/tiled-map.ts';
import { checkedBlocks } from '../../src/base/blocks-option.ts';
import { InvalidInputError } from '../../src/base/errors.ts';
import { Random } from '../../src/base/random.ts';
import { tilemaps } from '../../src/index.ts';
import { mutatedJson } from '../fuzz/mutated-text.ts';
import { studioFolder } from '../support/studio-folder.ts';

const intGridValues = [
  { value: 1, identifier: 'stone', groupUid: 1 },
  { value: 2, identifier: 'Water' },
  { value: 3, identifier: null },
];
const defs = {
  layers: [{ uid: 1, intGridValues, intGridValuesGroups: [{ uid: 1, identifier: 'walls' }] }],
  tilesets: [{ uid: 2, identifier: 'Art', enumTags: [{ enumValueId: 'Tree', tileIds: [7] }] }],
};
const layer = (__identifier: string, __type: string, more: object) => ({
  __identifier,
  __type,
  __gridSize: 8,
  ...more,
});
const values = (name: string, row: string) =>
  layer(name, 'IntGrid', {
    layerDefUid: 1,
    __gridSize: 32 / row.length,
    __cWid: row.length,
    __cHei: 1,
    intGridCsv: Array.from(row, Number),
  });
const TREES = layer('Plants', 'Tiles', { __tilesetDefUid: 2, gridTiles: [7, 0].map((t) => ({ t, px: [8, 0] })) });
const ART = {
  __tilesetDefUid: 2,
  autoLayerTiles: [
    { t: 7, px: [0, 0] },
    { t: 3, px: [16, 0] },
  ],
};
const FIELDS = {
  gold: 5,
  none: null,
  lost: { entityIid: 'c', levelIid: '?' },
  route: [{ cx: 3, cy: 0 }],
  to: { entityIid: 'b', levelIid: 'town' },
};
const fieldInstances = Object.entries(FIELDS).map(([__identifier, __value]) => ({ __identifier, __value }));
const SPAWN = layer('Things', 'Entities', {
  entityInstances: [
    { __identifier: 'Spawn', iid: 'a', px: [4, 8], __pivot: [0.5, 1], width: 8, height: 8, fieldInstances },
  ],
});
const level = (...layerInstances: object[]) => ({
  identifier: 'Town',
  iid: 'town',
  pxWid: 32,
  pxHei: 8,
  layerInstances,
});
const project = (...levels: object[]) => ({ jsonVersion: '1.5.3', defaultGridSize: 8, defs, levels });
const chest = (iid: string, __value: unknown = null) => ({
  __identifier: 'Chest',
  iid,
  px: [0, 0],
  __pivot: [0, 0],
  width: 8,
  height: 8,
  fieldInstances: [{ __identifier: 'objectId', __value }],
});
const withEntities = (...entityInstances: object[]) => project(level(layer('Things', 'Entities', { entityInstances })));
const reader = (saved: unknown) => (file: string) => parseTiled(JSON.stringify(saved), file);
const open = (saved: unknown) => openLevel('a.ldtk', 'Town', reader(saved));

for (const [what, layers, blocks, row] of [
  ['the names of values and groups', [values('Land', '0123')], undefined, '.#~.'],
  ['a named value', [values('Land', '0123')], 'stone', '.#..'],
  ["a value's number", [values('Land', '0123')], { layer: 'Land', tile: 3 }, '...#'],
  ['a whole layer', [values('Land', '0123')], 'Land', '.###'],
  ['layers with two grids', [values('Land', '2000'), values('Hills', '01')], undefined, '~.##'],
  ['a layer below a bridge', [values('Top', '0300'), values('Land', '0110')], { walls: 'Land', ground: 'Top' }, '..#.'],
  ['the tag of a covered tile', [TREES], { property: 'tree' }, '.#..'],
  ["the tag of an IntGrid's own art", [{ ...values('Land', '0003'), ...ART }], { property: 'tree' }, '#...'],
  [
    "a value, and not from its art's number",
    [{ ...values('Land', '0003'), ...ART }],
    { layer: 'Land', tile: 3 },
    '...#',
  ],
  [
    'values, and not from art of their name',
    [layer('Wall', 'AutoLayer', ART), values('Land', '0100')],
    undefined,
    '.#..',
  ],
  ['a picked value, and not from its art', [layer('Stone', 'AutoLayer', ART), values('Land', '0100')], 'stone', '.#..'],
  ['an auto-layer with a name of its own', [layer('Rocks', 'AutoLayer', ART), values('Land', '0100')], 'Rocks', '#.#.'],
  ['values with an offset', [{ ...values('Land', '1201'), __pxTotalOffsetX: 8 }], undefined, '.#~.'],
  [
    'large cells with an offset',
    [values('Land', '0000'), { ...values('Hills', '01'), __pxTotalOffsetX: -8 }],
    undefined,
    '.##.',
  ],
] as const) {
  test(`a level's walls come from ${what}`, () =>
    assert.deepEqual(obstaclesOn(open(project(level(...layers))), checkedBlocks(blocks)).rows, [row]));
}

test('an entity becomes an object whose ID never changes', () => {
  const properties = { iid: 'a', gold: 5, 'route.0.x': 3.5, 'route.0.y': 0.5, 'to.iid': 'b', 'to.level': 'Town' };
  assert.deepEqual(objectsOn(open(project(level(SPAWN)))), [
    { id: 426_610, name: 'Spawn', type: 'spawn', x: 0.5, y: 0.5, width: 1, height: 1, properties },
  ]);
});

test('the field objectId keeps the ID of an entity when one with the same ID comes or goes', () => {
  const idsOf = (...entities: object[]) => objectsOn(open(withEntities(...entities))).map(({ id }) => id);
  assert.deepEqual(idsOf(chest('a'), chest('a')), [426_610, 926_610]);
  assert.deepEqual(idsOf(chest('a', 0), chest('a', 426_610)), [926_610, 426_610]);
  assert.deepEqual(idsOf(chest('a', 926_610)), [926_610]);
  assert.deepEqual(idsOf(chest('a'), chest('a', 926_610), chest('a', 426_610)), [926_611, 926_610, 426_610]);
});

test("levels of several worlds have their world's name", () => {
  const worlds = ['Day', 'Night'].map((identifier) => ({ identifier, levels: [level()] }));
  assert.deepEqual(levelNames('a.ldtk', reader({ ...project(), worlds })), ['Day/Town', 'Night/Town']);
});

for (const [what, saved, message] of [
  ['an unclear value', project(level(values('Walls', '0130'))), /"3" of the layer "Walls" may be ground/],
  ['an unknown value', project(level(values('Land', '0900'))), /level "Town", layer "Land": .* again in LDtk/],
  [
    'walls between tiles',
    project(level({ ...values('Land', '0100'), __pxTotalOffsetX: 4 })),
    /4, 0 pixels .* level's left/,
  ],
  [
    'a reference to twin levels',
    project(level(SPAWN), { ...level(), identifier: 'Copy' }),
    /leads to "Town" or "Copy"/,
  ],
  ['a copied objectId', withEntities(chest('a', 7), chest('b', 7)), /two entities have the objectId 7\. Clear/],
  ['an objectId that is a text', withEntities(chest('a', 'key')), /objectId of "Chest" .* Rename the field/],
  ['two levels of one name', project(level(), level()), /two levels are named "Town"/],
  ['an early version', { ...project(), jsonVersion: '0.9.3' }, /newer LDtk/],
] as const) {
  test(`a project with ${what} is refused by name`, () =>
    assert.throws(() => obstaclesOn(open(saved), undefined), message));
}

test('the advice for an unclear value keeps it ground, and water water', () => {
  const map = open(project(level(values('Walls', '0123'))));
  const advised = /as in blocks: (.*)\.$/.exec(map.doubt ?? '')?.[1] ?? '';
  const blocks: unknown = JSON.parse(advised.replaceAll(/(\w+):/g, '"$1":'));
  assert.deepEqual(obstaclesOn(map, checkedBlocks(blocks)).rows, ['.#~.']);
});

test("a project that ends in .json isn't taken for a damaged Tiled map", () =>
  assert.throws(() => openTiledMap('a.json', reader(project(level()))), /Rename the file to end in \.ldtk/));

test('a damaged project is read or refused with a sentence', () => {
  const [random, whole] = [new Random('ldtk'), project(level(SPAWN, TREES, values('Land', '0123')))];
  for (let count = 0; count < 200; count++) {
    const text = mutatedJson(whole, random);
    try {
      obstaclesOn(
        openLevel('a.ldtk', 'Town', (file) => parseTiled(text, file)),
        undefined,
      );
    } catch (cause) {
      assert.ok(cause instanceof InvalidInputError, String(cause));
    }
  }
});

test('an external level is watched, and kept as it was read', async (t) => {
  const folder = studioFolder(t);
  const save = (name: string, value: object): void => writeFileSync(join(folder, name), JSON.stringify(value));
  const watched: string[] = [];
  const load = () => loadModule(join(folder, 'world.js'), '', { found: (path) => void watched.push(path) });
  writeFileSync(
    join(folder, 'world.js'),
    `import { tilemaps } from 'bluemarble'; import levels from './a.ldtk';
const { blueprints } = tilemaps(levels, { start: 'Town', blocks: 'stone' })['~atlas'];
export default Array.from(blueprints, ([name, { grid }]) => name + grid.tiles.join(''));`,
  );
  const cave = { ...level(values('Land', '1000')), identifier: 'Cave', iid: 'cave' };
  save('a.ldtk', project({ ...level(), layerInstances: null, externalRelPath: 'Town.ldtkl' }, cave));
  await assert.rejects(load(), /its file Town\.ldtkl doesn't exist/);
  assert.ok(watched.some((path) => path.endsWith('Town.ldtkl')));
  save('Town.ldtkl', level(SPAWN, values('Land', '0120')));
  const first = await load();
  save('Town.ldtkl', level(SPAWN, TREES, values('Land', '0120')));
  assert.equal((await load()).digest, first.digest);
  save('Town.ldtkl', level(SPAWN, values('Land', '0011')));
  assert.deepEqual((await load()).exports['default'], ['Cave2000', 'Town0022']);
  keepModule(join(folder, 'code'), first.digest, first);
  for (const name of ['a.ldtk', 'Town.ldtkl']) rmSync(join(folder, name));
  assert.deepEqual(loadKept(join(folder, 'code'), first.digest)['default'], ['Cave2000', 'Town0200']);
});

for (const [what, layers, row] of [
  ['a painted back wall', [values('Terrain', '0001'), values('Background', '0111')], '...#'],
  ['a back wall in a level without other walls', [values('Terrain', '0000'), values('BG', '0110')], '....'],
  ['a second IntGrid of water', [values('Land', '2000'), values('Decor', '0020')], '~...'],
  ['two IntGrids that may both block', [values('Land', '1000'), values('Hills', '0010')], '#.#.'],
] as const) {
  test(`${what} leaves doubt, and the advice ends it`, () => {
    const map = open(project(level(...layers)));
    const advised = /as in blocks: (.*)\.$/.exec(obstaclesOn(map, undefined).doubt ?? '')?.[1] ?? '';
    const chosen = obstaclesOn(map, checkedBlocks(JSON.parse(advised.replaceAll(/(\w+):/g, '"$1":'))));
    assert.deepEqual([chosen.rows, chosen.doubt], [[row], undefined]);
  });
}

test('a second IntGrid without painted walls leaves no doubt', () => {
  const map = open(project(level(values('Land', '0100'), values('Background', '0003'))));
  assert.equal(obstaclesOn(map, undefined).doubt, undefined);
});

test('a door in water or in a wall, and a level without ground, load with at most a warning', () => {
  const doors = [0, 8].map((x) => ({ ...chest(`door ${x}`), __identifier: 'Door', px: [x, 0] }));
  const map = open(project(level(layer('Things', 'Entities', { entityInstances: doors }), values('Land', '2122'))));
  const { rows, warnings } = obstaclesOn(map, undefined);
  assert.equal(warnings.filter((each) => each.includes('nobody can pass this door')).length, 2);
  const inn = { rows: ['.'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
  const maps = tilemaps({ inn, sea: { kind: 'map', file: 'sea', rows, objects: objectsOn(map) } }, { start: 'inn' });
  assert.deepEqual([...maps['~atlas'].blueprints.keys()], ['inn', 'sea']);
});
