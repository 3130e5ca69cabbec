// Turns the nodes of a glTF file's scene into a tree, with their places in the level and their marks.
//
// An instance of `EXT_mesh_gpu_instancing` becomes a child of its node, so no later step knows of instances.
import type { GLTF } from '@gltf-transform/core';
import { InvalidInputError } from '../../base/errors.ts';
import { grouped } from '../../base/grouped.ts';
import { isListOf, isObject } from '../../wire/json-checks.ts';
import type { GltfMeshes, Triangles } from './gltf-meshes.ts';
import { damaged, nodeFault } from './level-faults.ts';
import { composed, IDENTITY, type Matrix, product } from './matrices.ts';
import { type Properties, propertiesOf, typeInName, withoutProperties } from './node-properties.ts';
import { isTrigger, type Physics, physicsOf } from './physics-shapes.ts';

/** Each step of the import walks the tree by recursion. */
const DEPTH_MAX = 256;
const INSTANCES_MAX = 1_000_000;
/** Blender gives this name to each instance that geometry nodes scatter. */
const SCATTERED = 'GN Instance';

export interface LevelNode extends Physics {
  /** Without the properties in it. */
  readonly name: string;
  /** The names from the top of the scene down to this node. */
  readonly path: readonly string[];
  /** A designer can't rename it, so only its position tells it from its siblings. */
  readonly isNameless: boolean;
  /** Leads from its mesh's space into the level's. */
  readonly matrix: Matrix;
  /** Its own scale isn't 1. */
  readonly isScaled: boolean;
  /** An object has a `type` among them. */
  readonly properties: Properties;
  /** Decodes its mesh. */
  readonly mesh: (() => readonly Triangles[]) | undefined;
  readonly isSkinned: boolean;
  readonly children: readonly LevelNode[];
}

interface Parent extends Pick<LevelNode, 'path' | 'matrix'> {
  readonly isArea: boolean;
}

interface Source {
  readonly json: GLTF.IGLTF;
  readonly meshes: GltfMeshes;
  readonly joints: ReadonlySet<number>;
  readonly parents: ReadonlyMap<number, number>;
  readonly seen: Set<number>;
}

/** Returns the top nodes of the file's default scene. */
export function nodesOf(json: GLTF.IGLTF, meshes: GltfMeshes, warnings: string[]): readonly LevelNode[] {
  const { nodes = [], scenes = [], scene = 0, skins = [] } = json;
  if (scenes.length > 0 && scenes[scene] === undefined) throw damaged(`it has no scene ${scene}`);
  if (scenes.some((other, at) => at !== scene && (other.nodes ?? []).length > 0)) {
    warnings.push(`It has several scenes, and only "${scenes[scene]?.name ?? scene}" is the level. Export that alone.`);
  }
  const parents = new Map(nodes.flatMap(({ children = [] }, at) => children.map((child) => [child, at] as const)));
  const top = scenes.length > 0 ? (scenes[scene]?.nodes ?? []) : [...nodes.keys()].filter((at) => !parents.has(at));
  const joints = new Set(skins.flatMap((skin) => skin.joints));
  const source = { json, meshes, joints, parents, seen: new Set<number>() };
  return top.map((at) => nodeAt(source, at, { path: [], matrix: IDENTITY, isArea: false }));
}

/** Lists each node before its children. */
export function* allOf(nodes: readonly LevelNode[]): Generator<LevelNode> {
  for (const node of nodes) {
    yield node;
    yield* allOf(node.children);
  }
}

export function typeOf({ properties: { type } }: LevelNode): string | undefined {
  return typeof type === 'string' && type !== '' ? type : undefined;
}

function nodeAt(source: Source, at: number, parent: Parent): LevelNode {
  const { json, meshes, joints, seen } = source;
  const node = json.nodes?.[at];
  if (node === undefined) throw damaged(`it has no node ${at}`);
  if (seen.has(at)) throw damaged(`its node ${at} has two parents`);
  if (parent.path.length >= DEPTH_MAX)
    throw new InvalidInputError(`Its nodes lie over ${DEPTH_MAX} deep. Flatten them.`);
  seen.add(at);
  const { mesh, weights, scale = [] } = node;
  const written = String(node.name ?? '');
  const name = withoutProperties(written);
  const placed = { path: [...parent.path, name], matrix: product(parent.matrix, ownMatrixOf(node, name)) };
  const own: LevelNode = {
    ...placed,
    ...physicsOf(node, json, meshes),
    matrix: skinMatrixOf(source, node) ?? placed.matrix,
    name,
    isNameless: name === '' || name.startsWith(SCATTERED),
    isScaled: scale.some((by) => Math.abs(by - 1) > 0.001) || isScaling(node.matrix),
    properties: propertiesOf(written, [mesh === undefined ? undefined : json.meshes?.[mesh]?.extras, node.extras]),
    mesh: mesh === undefined ? undefined : () => meshes.trianglesOf(mesh, weights),
    isSkinned: node.skin !== undefined,
    children: (node.children ?? []).map((child) => nodeAt(source, child, { ...placed, isArea: isTrigger(node) })),
  };
  const instancing = node.extensions?.['EXT_mesh_gpu_instancing'];
  if (isObject(instancing)) return withInstances(own, instancing['attributes'], meshes);
  if (typeOf(own) === 'terrain') return withPackedCube(own);
  const isEquipment = joints.has(at) || node.camera !== undefined || 'KHR_lights_punctual' in (node.extensions ?? {});
  return isEquipment ? own : withTypeOfName(own, parent.isArea);
}

function ownMatrixOf(node: GLTF.INode, name: string): Matrix {
  const { matrix = IDENTITY, translation = [0, 0, 0], rotation = [0, 0, 0, 1], scale = [1, 1, 1] } = node;
  const sizes = [16, 3, 4, 3];
  if (
    [matrix, translation, rotation, scale].some(
      (list, at) => !isListOf(list, Number.isFinite) || list.length !== sizes[at],
    )
  )
    throw nodeFault({ name }, "has a position, rotation or scale that isn't a number. Reset it in the editor.");
  return node.matrix ?? composed(translation, rotation, scale);
}

/** glTF ignores the transform of a skinned mesh's node. At rest, each joint puts the mesh in the same place. */
function skinMatrixOf({ json, meshes, parents }: Source, { skin }: GLTF.INode): Matrix | undefined {
  const found = skin === undefined ? undefined : json.skins?.[skin];
  if (found === undefined) return undefined;
  const { joints, inverseBindMatrices: bound } = found;
  let matrix = bound === undefined ? IDENTITY : [...meshes.numbersOf(bound).subarray(0, IDENTITY.length)];
  for (let at = joints[0], depth = 0; at !== undefined && depth < DEPTH_MAX; at = parents.get(at), depth++) {
    const node = json.nodes?.[at] ?? {};
    matrix = product(ownMatrixOf(node, String(node.name ?? '')), matrix);
  }
  return matrix;
}

/** An optimizer such as gltfpack moves a terrain's cube into a child without a name. */
function withPackedCube(node: LevelNode): LevelNode {
  const cube = node.children.find(({ name, mesh }) => name === '' && mesh !== undefined);
  if (node.mesh !== undefined || cube === undefined || !('heightmap' in node.properties)) return node;
  return { ...node, mesh: cube.mesh, matrix: cube.matrix, children: node.children.filter((each) => each !== cube) };
}

function isScaling(matrix: Matrix = IDENTITY): boolean {
  return [0, 4, 8].some((at) => Math.abs(Math.hypot(...matrix.slice(at, at + 3)) - 1) > 0.001);
}

/** Only the name of an empty node is a mark. `Door_Frame` is art, and so is a group of meshes named `Water`. */
function withTypeOfName(node: LevelNode, isInArea: boolean): LevelNode {
  const type = typeInName(node.name);
  if (type === undefined || 'type' in node.properties || node.mesh !== undefined || node.isCollider) return node;
  // Godot gives an area's shapes nodes of their own. They are parts of the area, whatever their names.
  const hasOnlyTriggers = node.children.every(
    ({ shape, isCollider, mesh }) => shape && !isCollider && mesh === undefined,
  );
  if (!hasOnlyTriggers || (node.shape !== undefined && isInArea)) return node;
  // An empty named `Door_Hinge` or `Water_Sound` has no size.
  const hasSize = node.isScaled || node.shape !== undefined || node.children.length > 0;
  return hasSize || type === 'spawn' || type === 'portal'
    ? { ...node, properties: { ...node.properties, type } }
    : node;
}

function withInstances(node: LevelNode, attributes: unknown, meshes: GltfMeshes): LevelNode {
  const [moves = [], turns = [], scales = []] = ['TRANSLATION', 'ROTATION', 'SCALE'].map((name) => {
    const accessor = isObject(attributes) ? attributes[name] : undefined;
    return typeof accessor === 'number' ? meshes.numbersOf(accessor) : undefined;
  });
  const length = Math.max(moves.length / 3, turns.length / 4, scales.length / 3);
  if (length > INSTANCES_MAX) throw nodeFault(node, `has over ${grouped(INSTANCES_MAX)} instances. Remove some.`);
  const instances = Array.from({ length }, (_, at): LevelNode => {
    const own = composed(
      moves.slice(3 * at, 3 * at + 3),
      turns.slice(4 * at, 4 * at + 4),
      scales.slice(3 * at, 3 * at + 3),
    );
    return { ...node, isNameless: true, matrix: product(node.matrix, own), children: [] };
  });
  const { type: _, ...properties } = node.properties;
  return { ...node, properties, mesh: undefined, shape: undefined, children: [...instances, ...node.children] };
}
