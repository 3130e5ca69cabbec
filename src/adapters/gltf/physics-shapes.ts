// Reads a node's collision shape from glTF's physics extensions, and turns it into triangles.
//
// Godot exports `OMI_physics_body` and `OMI_physics_shape`. Blender's physics add-on exports the two of Khronos.
import type { GLTF } from '@gltf-transform/core';
import { isObject } from '../../wire/json-checks.ts';
import { convexHull } from './convex-hull.ts';
import type { GltfMeshes, Triangles } from './gltf-meshes.ts';
import { nodeFault } from './level-faults.ts';

/** A round shape becomes a polygon with this many sides. It lies inside the shape, by at most 2% of the radius. */
const SIDES = 16;

type Fields = Readonly<Record<string, unknown>>;

export interface Physics {
  /** Makes the triangles of its collider or its trigger. */
  readonly shape: (() => readonly Triangles[]) | undefined;
  /** Its shape stops players, and isn't only a trigger. */
  readonly isCollider: boolean;
  /** The game's physics or its scripts move it, and all nodes under it. */
  readonly isMoving: boolean;
}

export function physicsOf(node: GLTF.INode, json: GLTF.IGLTF, meshes: GltfMeshes): Physics {
  const [omi, khr] = [
    fieldsOf(node.extensions, 'OMI_physics_body'),
    fieldsOf(node.extensions, 'KHR_physics_rigid_bodies'),
  ];
  const body = omi ?? khr;
  // Godot 4.6 exports each shape of an `Area3D` like this, without its size. The node is still a part of the area.
  if (omi?.['trigger'] === null && omi['collider'] === undefined)
    return { shape: () => [], isCollider: false, isMoving: false };
  const used = fieldsOf(body, 'collider') ?? fieldsOf(body, 'trigger');
  const { shape, mesh, node: other, convexHull: isConvex } = fieldsOf(used, 'geometry') ?? used ?? {};
  const shapes = fieldsOf(json.extensions, omi === undefined ? 'KHR_implicit_shapes' : 'OMI_physics_shape')?.['shapes'];
  const number = typeof other === 'number' ? json.nodes?.[other]?.mesh : mesh;
  const ofMesh = typeof number === 'number' && { type: isConvex === true ? 'convex' : 'trimesh', mesh: number };
  const described = typeof shape === 'number' && shape >= 0 ? (fieldsOf(shapes, String(shape)) ?? {}) : ofMesh;
  const motion = fieldsOf(body, 'motion');
  return {
    shape: described === false ? undefined : () => trianglesOf(described, { name: String(node.name ?? '') }, meshes),
    isCollider: described !== false && fieldsOf(body, 'collider') !== undefined,
    isMoving: motion !== undefined && motion['type'] !== 'static',
  };
}

/** Godot exports an `Area3D` as a trigger without a shape, and its shapes as children. */
export function isTrigger({ extensions }: GLTF.INode): boolean {
  return fieldsOf(fieldsOf(extensions, 'OMI_physics_body'), 'trigger') !== undefined;
}

/** Returns the eight corners of a box around the origin. */
export function cornersOfBox(halves: readonly number[]): number[] {
  return Array.from({ length: 8 }, (_, at) => halves.map((half, axis) => ((at >> axis) & 1 ? half : -half))).flat();
}

function fieldsOf(holder: unknown, name: string): Fields | undefined {
  const value: unknown = typeof holder === 'object' && holder !== null ? Reflect.get(holder, name) : undefined;
  return isObject(value) ? value : undefined;
}

function trianglesOf(shape: Fields, node: { readonly name: string }, meshes: GltfMeshes): readonly Triangles[] {
  const type = typeof shape['type'] === 'string' ? shape['type'] : 'unknown';
  const fields = fieldsOf(shape, type) ?? shape;
  const { mesh, size = [1, 1, 1], radius = 0.5, radiusBottom = radius, radiusTop = radius } = fields;
  const [bottom, top] = [numberIn(radiusBottom), numberIn(radiusTop)];
  if (type === 'trimesh') return meshes.trianglesOf(numberIn(mesh));
  if (type === 'convex') return convexHull(meshes.trianglesOf(numberIn(mesh)));
  if (type === 'box' && Array.isArray(size) && size.length === 3)
    return hullOf(cornersOfBox(size.map((each) => numberIn(each) / 2)));
  if (type === 'sphere') return hullOf(ball(0, top));
  if (type === 'cylinder') {
    const half = numberIn(fields['height'] ?? 2) / 2;
    return hullOf([...ring(-half, bottom), ...ring(half, top)]);
  }
  if (type === 'capsule') {
    // With a single radius, the height includes both ends.
    const half = numberIn(fields['height'] ?? 1) / 2 - ('radius' in fields ? top : 0);
    return hullOf([...ball(-half, bottom), ...ball(half, top)]);
  }
  throw nodeFault(node, `has a collision shape of the type ${type}, which isn't supported. Use a box or a mesh.`);
}

/** A later check refuses the points that `NaN` gives. */
function numberIn(value: unknown): number {
  return typeof value === 'number' ? value : Number.NaN;
}

function hullOf(points: readonly number[]): readonly Triangles[] {
  return convexHull([{ points, corners: [] }]);
}

function ring(y: number, radius: number): number[] {
  const angles = Array.from({ length: SIDES }, (_, at) => (2 * Math.PI * at) / SIDES);
  return angles.flatMap((angle) => [radius * Math.cos(angle), y, radius * Math.sin(angle)]);
}

function ball(y: number, radius: number): number[] {
  const angles = Array.from({ length: SIDES / 2 + 1 }, (_, at) => (2 * Math.PI * at) / SIDES);
  return angles.flatMap((angle) => ring(y + radius * Math.cos(angle), radius * Math.sin(angle)));
}
