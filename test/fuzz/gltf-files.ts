// Draws small glTF files that use each part of the format that the import reads.
import type { Random } from '../../src/base/random.ts';
import { cube, GROUND, TestGltf } from '../support/gltf.ts';
import { anyOf } from '../support/odd-values.ts';

const SHAPES = [
  { type: 'box', box: { size: [1, 2, 1] } },
  { type: 'sphere', sphere: { radius: 0.5 } },
  { type: 'cylinder', cylinder: { height: 1, radiusTop: 0.5 } },
  { type: 'capsule', capsule: { radius: 0.25, height: 1 } },
  { type: 'convex', convex: { mesh: 0 } },
  { type: 'trimesh', trimesh: { mesh: 0 } },
];
const SQUARE = [0, 0, 0, 0, 0, 2, 2, 0, 0, 2, 0, 2];
const IDENTITY = [1, 0, 0, 0, 0, 1, 0, 0, 0, 0, 1, 0, 0, 0, 0, 1];

const PARTS: readonly ((level: TestGltf, random: Random) => unknown)[] = [
  (level) =>
    level.add({ name: 'Spawn', translation: [1, 0, 1] }, cube('Gate [type=door key=brass]', [3, 1, 0], [1, 2, 1])),
  (level) =>
    level.add(
      { name: 'Size', extras: { type: 'body', radius: 0.3 } },
      { name: 'Chest', extras: { type: 'loot', id: 7 } },
    ),
  (level) =>
    level.add({ matrix: IDENTITY, children: [cube('UCX_Wall', [2, 1, 2], [1, 2, 1], { rotation: [0, 1, 0, 0] })] }),
  (level, random) => {
    const shape = anyOf(random, SHAPES);
    const omi = { OMI_physics_body: { collider: { shape: 0 }, motion: { type: 'static' } } };
    const khr = {
      KHR_physics_rigid_bodies: { collider: { geometry: anyOf(random, [{ shape: 0 }, { mesh: 0 }, { node: 0 }]) } },
    };
    level.add({ name: 'Post', extensions: anyOf(random, [omi, khr]) });
    level.with({
      extensions: { OMI_physics_shape: { shapes: [shape] }, KHR_implicit_shapes: { shapes: [{ ...shape }] } },
    });
  },
  (level) => {
    const attributes = { TRANSLATION: level.accessor(Float32Array.from(SQUARE)) };
    level.add({ mesh: 0, extensions: { EXT_mesh_gpu_instancing: { attributes } } });
    level.with({ extensionsRequired: ['EXT_mesh_gpu_instancing'] });
  },
  (level, random) => {
    const targets = [{ POSITION: level.accessor(Int16Array.from(SQUARE), 'VEC3', { normalized: true }) }];
    level.add({ mesh: level.mesh(SQUARE, { mode: anyOf(random, [5, 6]), targets }, { weights: [1] }), weights: [0.5] });
  },
  (level) => {
    const indices = { bufferView: level.view(Uint16Array.of(1)), componentType: 5123 };
    const sparse = { count: 1, indices, values: { bufferView: level.view(Float32Array.of(0, 1, 3)) } };
    level.add({ mesh: level.mesh(level.accessor(Float32Array.from(SQUARE), 'VEC3', { sparse }), { mode: 5 }) });
  },
  (level) => {
    const inverseBindMatrices = level.accessor(Float32Array.from(IDENTITY), 'MAT4', { count: 1 });
    level.add({ mesh: 0, skin: 0, extras: { solid: true } }).with({ skins: [{ joints: [0], inverseBindMatrices }] });
  },
];

export function drawGltf(random: Random): TestGltf {
  const level = new TestGltf({ ...GROUND, extras: { solid: true } });
  anyOf(random, PARTS)(level, random);
  return level.with({ scene: 0, asset: { version: '2.0', generator: 'Godot' } });
}

export function terrainWith(heightmap: string): Buffer {
  return new TestGltf(cube('Hills', [0, 0, 0], [10, 1, 10], { extras: { type: 'terrain', heightmap } })).glb();
}
