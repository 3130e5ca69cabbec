// Which triangles of a glTF file become solids, and where they lie.
import assert from 'node:assert/strict';
import test from 'node:test';
import { NodeIO } from '@gltf-transform/core';
import { EXTMeshoptCompression, KHRDracoMeshCompression } from '@gltf-transform/extensions';
import draco from 'draco3dgltf';
import { encode } from 'fast-png';
import { MeshoptEncoder } from 'meshoptimizer/encoder';
import { convexHull } from '../../../src/adapters/gltf/convex-hull.ts';
import { dot, minus, normalOf, pointAt } from '../../../src/adapters/gltf/matrices.ts';
import type { Mesh } from '../../../src/base/levels/level.ts';
import { Solids } from '../../../src/base/levels/solids.ts';
import { Random } from '../../../src/base/random.ts';
import { cube, GROUND, read, TestGltf, type TestNode, trianglesOf } from '../../support/gltf.ts';

const QUARTER_TURN = [0, Math.SQRT1_2, 0, Math.SQRT1_2];
const SQUARE = [0, 0, 0, 0, 0, 4, 4, 0, 0, 4, 0, 4];

/** Returns the height of the highest solid at each of these spots, in metres. */
async function topsOf(level: Parameters<typeof read>[0], spots: readonly (readonly [number, number])[], files = {}) {
  const solids = new Solids((await read(level, files)).solids);
  return spots.map(([x, z]) => (solids.below({ x: 100 * x, y: 5_000, z: 100 * z }, 10_000) ?? Number.NaN) / 100);
}

/** Puts each node's cube of 1 m on its own spot of the ground, and returns the names of the solid ones. */
async function solidAmong(ground: TestNode, nodes: readonly TestNode[], top = {}): Promise<unknown[]> {
  const spots = nodes.map((_, at) => [2 * (at % 5) - 4, 2 * Math.floor(at / 5) - 4] as const);
  const placed = nodes.map((node, at) => ({ mesh: 0, translation: spots[at]?.toSpliced(1, 0, 0.5), ...node }));
  const tops = await topsOf(new TestGltf(ground, ...placed).with(top), spots);
  return nodes.filter((_, at) => tops[at] === 1).map((node) => node['name']);
}

/** In a closed surface, each edge runs once in each direction. */
function openEdgesOf({ corners }: Mesh): readonly string[] {
  const edges = Array.from(corners, (from, at) => [from, corners[at % 3 === 2 ? at - 2 : at + 1]]);
  const all = new Set(edges.map(String));
  return edges.filter(([from, to]) => !all.has(`${to},${from}`)).map(String);
}

test('a node lies where all its parents put it, also by a matrix', async () => {
  const block = cube('Block', [1, 0.25, 0], [0.5, 0.5, 0.5]);
  const turned = { rotation: QUARTER_TURN, scale: [2, 3, 2], children: [block] };
  const moved = { matrix: [1, 0, 0, 0, 0, 1, 0, 0, 0, 0, 1, 0, 3, 0, 1, 1], children: [turned] };
  assert.deepEqual(
    await topsOf(new TestGltf(GROUND, moved), [
      [3, -1],
      [3, 3],
      [3.6, -1],
    ]),
    [1.5, 0, 0],
  );
});

test('a mirrored node keeps its top as a floor', async () => {
  const level = new TestGltf();
  const { floor } = await read(level.add({ mesh: level.mesh(SQUARE, { mode: 5 }), scale: [-1, 1, 1] }));
  assert.ok(floor.corners.length > 0 && floor.points.every((value, at) => at % 3 !== 0 || value < 0));
});

test('strips, fans, sparse and quantized points and morph targets give the same square', async () => {
  const forms: readonly ((level: TestGltf) => TestNode)[] = [
    (level) => ({ mesh: level.mesh(SQUARE, { mode: 5 }) }),
    (level) => ({ mesh: level.mesh([0, 0, 4, 4, 0, 4, 4, 0, 0, 0, 0, 0], { mode: 6 }) }),
    (level) => {
      const indices = { bufferView: level.view(Uint16Array.of(3)), componentType: 5123 };
      const sparse = { count: 1, indices, values: { bufferView: level.view(Float32Array.of(4, 0, 4)) } };
      return {
        mesh: level.mesh(level.accessor(Float32Array.from(SQUARE).fill(9, 9), 'VEC3', { sparse }), { mode: 5 }),
      };
    },
    (level) => {
      const points = Int16Array.from(SQUARE, (value) => (value / 4) * 32_767);
      return { mesh: level.mesh(level.accessor(points, 'VEC3', { normalized: true }), { mode: 5 }), scale: [4, 4, 4] };
    },
    (level) => {
      const targets = [{ POSITION: level.accessor(Float32Array.from(SQUARE, (value) => 2 * value)) }];
      return {
        mesh: level.mesh(
          SQUARE.map(() => 0),
          { mode: 5, targets },
          { weights: [0.5] },
        ),
      };
    },
  ];
  for (const form of forms) {
    const level = new TestGltf();
    level.add(form(level), { mesh: level.mesh([0, 1, 0, 1, 1, 1, 1, 1, 0], { mode: 3 }) });
    assert.deepEqual(trianglesOf((await read(level)).solids), ['0,0,0 0,0,400 400,0,0', '0,0,400 400,0,400 400,0,0']);
  }
});

test('each instance is solid, and its node is not', async () => {
  const level = new TestGltf(GROUND);
  const attributes = {
    TRANSLATION: level.accessor(Float32Array.of(2, 0, 0, -2, 0, 0)),
    SCALE: level.accessor(Float32Array.of(1, 2, 1, 1, 4, 1)),
  };
  level.add({ mesh: 0, translation: [0, 0, 3], extensions: { EXT_mesh_gpu_instancing: { attributes } } });
  assert.deepEqual(
    await topsOf(level, [
      [2, 3],
      [-2, 3],
      [0, 3],
    ]),
    [1, 2, 0],
  );
});

test('Draco and meshopt give the triangles of the plain file', async () => {
  await MeshoptEncoder.ready;
  const encoders = { 'draco3d.encoder': await draco.createEncoderModule(), 'meshopt.encoder': MeshoptEncoder };
  const plain = new TestGltf(GROUND, cube('Block', [2, 1, 0], [1, 2, 3]));
  const wanted = trianglesOf((await read(plain)).solids);
  for (const [extension, decoder] of [
    [KHRDracoMeshCompression, 'draco3dgltf'],
    [EXTMeshoptCompression, 'meshoptimizer'],
  ] as const) {
    const io = new NodeIO().registerExtensions([extension]).registerDependencies(encoders);
    const document = await io.readBinary(plain.glb());
    document.createExtension<InstanceType<typeof extension>>(extension).setRequired(true);
    const { solids, packages } = await read(await io.writeBinary(document));
    assert.deepEqual(trianglesOf(solids), wanted);
    assert.ok(packages.includes(decoder));
  }
});

test('textures and extensions for looks never matter', async () => {
  const level = new TestGltf(GROUND).with({
    images: [{ uri: 'missing.png' }, { uri: 'https://example.invalid/far.png' }],
    materials: [{ normalTexture: { index: 7 } }],
    extensionsRequired: ['KHR_texture_basisu', 'STUDIO_weather'],
  });
  assert.equal((await read(level)).solids.corners.length, 36);
});

test('a buffer is found by its escaped name, its plain name, and with backslashes', async () => {
  const level = new TestGltf(GROUND);
  for (const uri of ['my%20parts/100%25%20%C3%A9.bin', 'my parts/100% é.bin', 'my parts\\100% é.bin']) {
    const { solids } = await read(`\ufeff${level.text(uri)}\r\n`, { 'my parts/100% é.bin': level.binary });
    assert.equal(solids.corners.length, 36, uri);
  }
});

test('only the default scene is the level, and a warning says so', async () => {
  const level = new TestGltf(cube('High', [0, 3, 0], [10, 1, 10]), GROUND);
  level.with({ scene: 1, scenes: [{ nodes: [0] }, { name: 'Keep', nodes: [1] }] });
  assert.deepEqual(await topsOf(level, [[0, 0]]), [0]);
  assert.match((await read(level)).warnings.join(), /several scenes, and only "Keep"/);
});

test('every mesh is solid, unless a mark says otherwise', async () => {
  const kept = [
    'Door_Frame',
    'Water',
    'Marble_col',
    'Bridge_rigid',
    'Wall [1234]',
    'UCX_Wall_01',
    'Rock_LOD0',
    'Rock_LOD0.001',
    'Lone_LOD1',
  ];
  const left = ['Grass [solid=false]', 'Sketch-noimp', 'Crate-rigid', 'Path-navmesh', 'Wall', 'Rock_LOD1'];
  const others = ['Rock_LOD1.001', 'Hatch [type=door]', 'UCX_Hatch_01'];
  const nodes = [
    ...[...kept, ...left, ...others].map((name) => ({ name })),
    { name: 'Chest', extras: { type: 'chest' } },
    { name: 'Fern', extras: { solid: 0 } },
    { name: 'Knight', skin: 0 },
    { name: 'Gate', mesh: undefined, extras: { type: 'door' }, children: [{ mesh: 0 }] },
    { name: 'Plants', mesh: undefined, extras: { solid: false }, children: [{ mesh: 0 }] },
    { name: 'Oak', mesh: undefined, extras: { solid: false }, children: [{ mesh: 0, extras: { solid: true } }] },
  ];
  assert.deepEqual(await solidAmong(GROUND, nodes), [...kept, 'Chest', 'Oak']);
});

test("if a file has Godot's hints for colliders, only those are solid", async () => {
  const kept = ['A-col', 'B-colonly.001', 'C_convcolonly2', 'D$col x', 'E_col', 'F [solid=true]'];
  const nodes = [...kept, 'Art', 'G-column', 'H-col [type=door]'].map((name) => ({ name }));
  const packed = { name: 'Packed-col', mesh: undefined, children: [{ mesh: 0 }] };
  assert.deepEqual(await solidAmong({ ...GROUND, name: 'Ground-col' }, [...nodes, packed]), [...kept, 'Packed-col']);
});

test('a warning names a wall or a floor that has no collider, while others have one', async () => {
  const wall = (name: string, x: number): TestNode => cube(name, [x, 1.5, 0], [0.2, 3, 4]);
  const walls = [wall('Bare', -4), wall('Art', 0), wall('Art-colonly', 0), wall('Mist [solid=false]', 4)];
  const floors = [cube('Deck', [2, 4, 0], [3, 0.2, 3]), cube('Rug', [2, 0, 0], [3, 0.02, 3])];
  const { warnings } = await read(
    new TestGltf({ ...GROUND, name: 'Ground-col' }, ...walls, ...floors, cube('Fern', [2, 1, 0], [1, 1, 1])),
  );
  assert.match(warnings.join(), /^Players can pass "Bare", "Deck"\. It marks colliders/);
});

test('the shapes of static physics bodies are solid, and triggers and moving bodies are not', async () => {
  const shapes = [
    { type: 'box' },
    { type: 'sphere', sphere: { radius: 0.5 } },
    { type: 'cylinder', cylinder: { height: 1 } },
    { type: 'capsule', capsule: { radius: 0.25, height: 1 } },
    { type: 'capsule', capsule: { radiusTop: 0.25, radiusBottom: 0.25, height: 0.5 } },
    { type: 'convex', convex: { mesh: 0 } },
    { type: 'trimesh', trimesh: { mesh: 0 } },
  ];
  const omi = (name: string, body: object) => ({ name, mesh: undefined, extensions: { OMI_physics_body: body } });
  const khr = (name: string, body: object) => ({ name, extensions: { KHR_physics_rigid_bodies: body } });
  const kept = [
    ...shapes.map(({ type }, shape) => omi(type, { collider: { shape } })),
    omi('wall', { motion: { type: 'static' }, collider: { shape: 0 } }),
    { ...omi('bridge', { motion: { type: 'kinematic' }, collider: { shape: 0 } }), extras: { solid: true } },
    khr('implicit', { collider: { geometry: { shape: 0 } } }),
    khr('hull', { collider: { geometry: { mesh: 0, convexHull: true } } }),
  ];
  const left = [
    { name: 'art' },
    omi('trigger', { trigger: { shape: 0 } }),
    { ...omi('crate', { motion: { type: 'dynamic' } }), children: [omi('', { collider: { shape: 0 } })] },
    { ...omi('lift', { motion: { type: 'kinematic' } }), children: [omi('', { collider: { shape: 0 } })] },
    khr('gate', { motion: { isKinematic: true }, collider: { geometry: { shape: 0 } } }),
    khr('ball', { motion: { mass: 1 }, collider: { geometry: { shape: 0 } } }),
  ];
  const extensions = { OMI_physics_shape: { shapes }, KHR_implicit_shapes: { shapes } };
  const solid = await solidAmong({ ...GROUND, ...omi('', { collider: { shape: 0 } }) }, [...kept, ...left], {
    extensions,
  });
  assert.deepEqual(
    solid,
    kept.map(({ name }) => name),
  );
});

test('a convex hull has no point outside it, also if many points lie in one plane', () => {
  const random = new Random(1);
  for (let round = 0; round < 30; round++) {
    const points = Array.from({ length: 120 }, () => random.integer(0, 4));
    const [hull] = convexHull([{ points, corners: [] }]);
    assert.ok(hull !== undefined && hull.corners.length >= 12);
    for (let at = 0; at < hull.corners.length; at += 3) {
      const first = pointAt(hull.points, at);
      const normal = normalOf(first, pointAt(hull.points, at + 1), pointAt(hull.points, at + 2));
      for (let point = 0; point < 40; point++) assert.ok(dot(normal, minus(pointAt(points, point), first)) <= 0);
    }
  }
});

test('edges over 100 m are cut, and a closed surface stays closed', async () => {
  const beam = cube('Beam', [0.37, 3, 0], [433.33, 2, 1.01], { rotation: [0.01, 0.3, 0.6, 0.74] });
  const { solids } = await read(new TestGltf(GROUND, beam, { extras: { type: 'body' } }));
  assert.deepEqual(openEdgesOf(solids), []);
  for (const [at, point] of solids.corners.entries()) {
    const next = solids.corners[at % 3 === 2 ? at - 2 : at + 1] ?? 0;
    assert.ok(Math.hypot(...minus(pointAt(solids.points, point), pointAt(solids.points, next))) <= 10_000);
  }
});

test("a heightmap fills its node's box, with the picture's top in the north", async () => {
  const shares = [0, 0, 1, 0, 0, 0, 0.2, 0, 0];
  const [bytes, words] = [Uint8Array.from(shares, (y) => y * 255), Uint16Array.from(shares, (y) => y * 65_535)];
  const files = {
    'a.png': encode({ width: 3, height: 3, channels: 1, depth: 8, data: bytes }),
    'b.PNG': encode({ width: 3, height: 3, channels: 1, depth: 16, data: words }),
    'c.png': encode({ width: 3, height: 3, channels: 3, data: Uint8Array.from([...bytes].flatMap((y) => [y, y, y])) }),
    'd.r16': new Uint8Array(words.buffer),
    'e.raw': bytes,
  };
  const spots = [
    [15, -5],
    [5, 5],
    [10, 0],
    [5, -5],
  ] as const;
  for (const heightmap of Object.keys(files)) {
    const level = new TestGltf(cube('Hills', [10, 2, 0], [10, 2, 10], { extras: { type: 'terrain', heightmap } }));
    assert.deepEqual(await topsOf(level, spots, files), [3, 1.4, 1, 1], heightmap);
  }
  const empty = { name: 'Hills [type=terrain heightmap=//d.r16]', translation: [10, 2, 0], scale: [5, 1, 5] };
  assert.deepEqual(await topsOf(new TestGltf(empty), spots, files), [3, 1.4, 1, 1]);
  const packed = { ...empty, scale: [1, 1, 1], children: [cube('', [0, 0, 0], [10, 2, 10])] };
  assert.deepEqual(await topsOf(new TestGltf(packed), spots, files), [3, 1.4, 1, 1], 'as gltfpack writes it');
});
