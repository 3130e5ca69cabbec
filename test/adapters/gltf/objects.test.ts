// How the marked nodes of a glTF file become objects.
import assert from 'node:assert/strict';
import test from 'node:test';
import { IDENTITY, pointAt } from '../../../src/adapters/gltf/matrices.ts';
import { boxHolds } from '../../../src/base/levels/boxes.ts';
import { OBJECT_IDS } from '../../../src/world/terrain/atlas.ts';
import { cube, GROUND, read, TestGltf, type TestNode } from '../../support/gltf.ts';

const BOX_ID = 206045;

const chest = (name: string, x: number, extras = {}): TestNode => ({
  name,
  translation: [x, 0, 0],
  extras: { type: 'chest', ...extras },
});

async function objectsOf(...nodes: readonly TestNode[]) {
  return (await read(new TestGltf(GROUND, ...nodes))).objects;
}

test('extras and names give a type and properties', async () => {
  const objects = await objectsOf(
    { name: 'A', translation: [1.234, 0, -2], extras: { Type: 'Spawn', team: 'red', tint: [1, 0, 0], _RNA_UI: {} } },
    { name: 'B [type=monster, health=3 boss=true code=007]', scale: [2, 2, 2], extras: { health: 1, speed: 0.5 } },
  );
  assert.deepEqual(
    objects.map(({ id: _, ...rest }) => rest),
    [
      { name: 'A', type: 'spawn', x: 1.23, y: 0, z: -2, properties: { team: 'red' } },
      { name: 'B', type: 'monster', x: 0, y: 0, z: 0, properties: { health: 3, speed: 0.5, boss: true, code: '007' } },
    ],
  );
});

test("an empty node's name is a mark, and art's name is none", async () => {
  const objects = await objectsOf(
    ...['spawn', 'Spawn.001', 'SpawnPoint (1)', 'PORTAL_cave', 'Spawner', 'Door_Hinge'].map((name) => ({ name })),
    { name: 'door_north', scale: [1, 1.5, 0.1] },
    { name: 'Doorway', scale: [1, 1.5, 0.1] },
    { name: 'Spawn points', children: [{ name: 'Sign' }] },
    { name: 'Spawn camera', camera: 0 },
    { name: 'Portal', children: [cube('Arch', [0, 1, 0], [1, 2, 1])] },
    cube('Door_Frame', [3, 1, 0], [1, 2, 1]),
  );
  assert.deepEqual(
    objects.map(({ name, type }) => `${type} ${name}`),
    ['portal PORTAL_cave', 'spawn Spawn.001', 'spawn SpawnPoint (1)', 'door door_north', 'spawn spawn'],
  );
});

test('a warning names art that may be meant as an object, until it has a mark', async () => {
  const warningsOf = async (name: string) =>
    (await read(new TestGltf(GROUND, cube(name, [0, 1, 0], [1, 2, 1])))).warnings;
  assert.match((await warningsOf('door_north')).join(), /no object of the type door.*"door_north".*\[type=door\]/);
  for (const name of ['door_north [type=door]', 'Water [solid=true]']) assert.deepEqual(await warningsOf(name), []);
});

test("a door's mesh gives a box of a least thickness, and is no solid", async () => {
  const level = new TestGltf(GROUND, cube('Gate [type=door]', [1, 1.5, 2], [2, 3, 0]));
  const { objects, solids } = await read(level);
  assert.deepEqual(objects[0]?.box, { foot: { x: 100, y: 0, z: 200 }, across: [100, 0], along: [0, 10], height: 300 });
  assert.deepEqual([objects[0]?.x, objects[0]?.y, objects[0]?.z, solids.corners.length], [1, 0, 2, 36]);
});

test("a turned gate's box covers it from end to end, whether its node or its mesh is turned", async () => {
  for (const degrees of [7, 30, 45, 112, 200]) {
    const [cos, sin] = [Math.cos((degrees * Math.PI) / 180), Math.sin((degrees * Math.PI) / 180)];
    const half = (degrees * Math.PI) / 360;
    const level = new TestGltf(GROUND);
    const mesh = level.mesh(
      [-4, 4].flatMap((by) => [by * cos, 0, by * sin, by * cos, 3, by * sin]),
      { mode: 5 },
    );
    level.add(cube('A [type=door]', [0, 1.5, 0], [8, 3, 0.05], { rotation: [0, -Math.sin(half), 0, Math.cos(half)] }));
    for (const { box } of (await read(level.add({ name: 'B [type=door]', mesh }))).objects) {
      const holds = (along: number, aside: number): boolean =>
        box !== undefined && boxHolds(box, { x: along * cos - aside * sin, y: 100, z: along * sin + aside * cos });
      const found = [holds(395, 0), holds(-395, 0), holds(415, 0), holds(390, 30), holds(390, -30)];
      assert.deepEqual(found, [true, true, false, false, false], `${degrees} degrees`);
    }
  }
});

test("a scaled empty fills its editor's cube, and a body of Godot fills its shape", async () => {
  const heightIn = async (generator: string, node: TestNode): Promise<unknown> => {
    const extensions = { OMI_physics_shape: { shapes: [{ type: 'box', box: { size: [2, 5, 1] } }] } };
    const { objects } = await read(
      new TestGltf(GROUND, node).with({ asset: { version: '2.0', generator }, extensions }),
    );
    return objects.map(({ box }) => box?.height);
  };
  const empty = { name: 'door', scale: [1, 2, 0.2] };
  const shape = { name: 'PortalArea', extensions: { OMI_physics_body: { trigger: { shape: 0 } } } };
  const area = { name: 'Portal', extensions: { OMI_physics_body: { trigger: { nodes: [1] } } }, children: [shape] };
  assert.deepEqual(await heightIn('Khronos glTF Blender I/O', empty), [400]);
  assert.deepEqual(await heightIn('UnityGLTF', empty), [200]);
  assert.deepEqual(await heightIn('Godot Engine', area), [500]);
  const collider = { name: 'door_frame', extensions: { OMI_physics_body: { collider: { shape: 0 } } } };
  assert.deepEqual(
    await heightIn('Godot Engine', { name: 'Door', scale: [4, 1, 9], children: [collider] }),
    [],
    'a collider is art',
  );
});

test("an area whose shape Godot's export has lost is a point as a portal, and refused as water", async () => {
  const area = (name: string): TestNode => ({
    name,
    translation: [2, 0, 3],
    extensions: { OMI_physics_body: { trigger: { nodes: [1] } } },
    children: [{ name: 'CollisionShape3D', extensions: { OMI_physics_body: { trigger: null } } }],
  });
  const [portal] = await objectsOf(area('Portal'));
  assert.deepEqual([portal?.type, portal?.x, portal?.z, portal?.box], ['portal', 2, 3, undefined]);
  await assert.rejects(objectsOf(area('Water')), /has the type water, but no size/);
});

test('water that is only a surface reaches 5 m down', async () => {
  const [pond, tank] = await objectsOf(
    cube('Pond [type=water]', [0, 1, 0], [4, 0, 4]),
    cube('Tank [type=water]', [0, 1, 0], [4, 2, 4]),
  );
  assert.deepEqual([pond?.y, pond?.box?.height, tank?.y, tank?.box?.height], [-4, 500, 0, 200]);
});

test('IDs stay when nodes are added, removed, reordered or moved', async () => {
  const room = (name: string, x: number): TestNode => ({ name, children: [chest('Chest', x, { tag: name })] });
  const idsOf = async (...nodes: readonly TestNode[]) =>
    new Map((await objectsOf(...nodes)).map(({ id, properties }) => [properties['tag'], id]));
  const before = await idsOf(room('Hall', 1), chest('Gone', 2), chest('Box', 3, { tag: 'box' }));
  const after = await idsOf(chest('Box', 4, { tag: 'box' }), room('Cellar', 0), chest('New', 1), room('Hall', 2));
  assert.deepEqual([after.get('Hall'), after.get('box')], [before.get('Hall'), before.get('box')]);
  assert.notEqual(after.get('Cellar'), after.get('Hall'));
  assert.equal(before.get('box'), BOX_ID, 'stored rows have this key');
});

test('thousands of objects get different IDs, and a given ID wins', async () => {
  const many = Array.from({ length: 3_000 }, (_, at) => chest(`Chest.${at}`, 0));
  const objects = await objectsOf(chest('Box', 0), chest('Own', 0, { id: BOX_ID }), ...many);
  assert.equal(new Set(objects.map(({ id }) => id).filter((id) => id >= 0 && id < OBJECT_IDS)).size, 3_002);
  assert.equal(objects.find(({ id }) => id === BOX_ID)?.name, 'Own');
});

test('scattered instances keep their IDs by their positions', async () => {
  const [one] = await objectsOf(chest('GN Instance', 1));
  const more = await objectsOf(chest('GN Instance', 0), chest('GN Instance', 1));
  assert.equal(more.find(({ x }) => x === 1)?.id, one?.id);
});

test('marks that are unclear are refused, with the node', async () => {
  const cases: readonly (readonly [RegExp, ...TestNode[]])[] = [
    [/"Chest" is an object, and there is another with the same name.*Rename one/, chest('Chest', 1), chest('Chest', 2)],
    [/"B" has the id 5, as "A" has/, chest('A', 1, { id: 5 }), chest('B', 2, { id: 5 })],
    [/"A" has the id 1\.5/, chest('A', 1, { id: 1.5 })],
    [/"Gate" has the type door, but no size/, { name: 'Gate [type=door]' }],
    [/"Fern" has solid: "maybe"/, { name: 'Fern', extras: { solid: 'maybe' } }],
    [/marks without a closing bracket/, cube('Gate [type=door key=bra.001', [0, 1, 0], [1, 2, 1])],
    [/"Hills" has a heightmap, but not the type terrain/, cube('Hills [heightmap=a.png]', [0, 1, 0], [1, 2, 1])],
    [/"Far" lies up to 3,000 m from the origin/, chest('Far', 3_000)],
    [/has radius: 40\. Write a number from 0\.1 to 5/, { name: 'Giant [type=body radius=40]' }],
  ];
  for (const [message, ...nodes] of cases) await assert.rejects(objectsOf(...nodes), message);
});

test('a node of the type body gives the measures of the floor', async () => {
  const { floor, objects } = await read(new TestGltf(GROUND, { name: 'Ogre [type=body radius=2]' }));
  assert.ok(Math.max(...floor.points) <= 320 && floor.corners.length > 0);
  assert.deepEqual(objects, []);
});

test('a rigged door lies where its joints put it, whatever its own node says', async () => {
  // Blender writes the points where they lie in the level. Other exporters write them around the origin.
  for (const [x, bound] of [
    [3, -3],
    [0, 0],
  ] as const) {
    const level = new TestGltf(GROUND);
    const mesh = level.mesh([x - 1, 0, 0, x - 1, 3, 0, x + 1, 0, 0, x + 1, 3, 0], { mode: 5 });
    const inverseBindMatrices = level.accessor(Float32Array.from(IDENTITY.with(12, bound)), 'MAT4', { count: 1 });
    const children = [{ name: 'Bone' }, { name: 'Leaf', mesh, skin: 0, translation: [0, 0, 2] }];
    level.add({ name: 'Gate [type=door]', translation: [3, 0, 0], children });
    const { objects } = await read(level.with({ skins: [{ joints: [1], inverseBindMatrices }] }));
    assert.deepEqual(objects[0]?.box?.foot, { x: 300, y: 0, z: 0 });
  }
});

test('a door that shares its points with other meshes gets the box of its own triangles', async () => {
  const level = new TestGltf(GROUND);
  const points = level.accessor(Float32Array.of(9, 0, 9, -1, 0, 0, 1, 0, 0, 1, 3, 0, 9_000, 0, 0));
  const mesh = level.mesh(points, { indices: level.accessor(Uint16Array.of(1, 2, 3), 'SCALAR') });
  const { objects } = await read(level.add({ name: 'Gate [type=door]', mesh }));
  assert.deepEqual(objects[0]?.box, { foot: { x: 0, y: 0, z: 0 }, across: [100, 0], along: [0, 10], height: 300 });
});

test('a solid object gets no floor inside itself, unless another object stands there', async () => {
  const shrine = cube('Shrine [type=shrine]', [0, 2, 0], [4, 4, 4]);
  const hasFloorInside = async (...more: readonly TestNode[]): Promise<boolean> => {
    const { floor } = await read(new TestGltf(GROUND, shrine, ...more));
    return Array.from(floor.corners, (point) => pointAt(floor.points, point)).some((at) => Math.hypot(...at) < 200);
  };
  assert.equal(await hasFloorInside(), false);
  assert.equal(await hasFloorInside(cube('Ghost [type=monster solid=false]', [0, 1, 0], [1, 2, 1])), true);
});
