// Decides which nodes of a level are solid.
//
// The server must agree with the game's physics. So each editor's marks mean here what they mean in that editor.
import { convexHull } from './convex-hull.ts';
import type { Triangles } from './gltf-meshes.ts';
import { allOf, type LevelNode, typeOf } from './level-nodes.ts';
import { SPACE_TYPES } from './node-properties.ts';

/** Godot finds a hint at a name's end, before any digits, or anywhere after a dollar sign. */
const GODOT_HINT = /([-_$])(col|colonly|convcol|convcolonly|noimp|navmesh|occonly|rigid)(?:[\d\s._]*$|(?<=\$\w+)\b)/i;
const GODOT_NOT_SOLID = ['navmesh', 'occonly', 'rigid'];
/** Unreal's collider replaces the mesh that it's named after, as in `UCX_Wall_01` for `Wall`. */
const UNREAL_COLLIDER = /^U(?:CX|BX|CP|SP)_(.+)$/;
/** Blender puts a copy's number at the end. */
const UNITY_DETAIL = /^(.*)_LOD[1-9]((?:\.\d+)?)$/;

export interface SolidPart {
  readonly node: LevelNode;
  readonly triangles: readonly Triangles[];
}

export interface SolidParts {
  readonly parts: readonly SolidPart[];
  /** If the file marks colliders, only they are solid. This is the first. */
  readonly collider: LevelNode | undefined;
  /** These meshes would be solid if the file marked no collider. */
  readonly art: readonly LevelNode[];
}

/** Makes the triangles of a heightmap's node, and returns `undefined` for any other. */
export type TerrainOf = (node: LevelNode) => Triangles | undefined;

/** Leaves out what Godot's `-noimp` leaves out: the node and all under it. */
export function importedOf(nodes: readonly LevelNode[]): readonly LevelNode[] {
  return nodes
    .filter((node) => hintOf(node) !== 'noimp')
    .map((node) => (node.children.length === 0 ? node : { ...node, children: importedOf(node.children) }));
}

export function solidPartsOf(top: readonly LevelNode[], terrainOf: TerrainOf): SolidParts {
  const candidates = [...candidatesIn(top, undefined)];
  // `Marble_col` may be a column. It's solid anyway, so it needn't make the other meshes art.
  const collider = candidates.find(({ node }) => isCollider(node) && !/_col[\d\s._]*$/i.test(nameOf(node)))?.node;
  const names = new Set(Array.from(allOf(top), ({ name }) => name));
  const replaced = replacedNames(names);
  const unmarked = new Set(candidates.map(({ node }) => node.name));
  const parts = candidates.flatMap(({ node, isForced }): SolidPart[] => {
    const terrain = terrainOf(node);
    if (terrain !== undefined) return [{ node, triangles: [terrain] }];
    if (node.isCollider) return [{ node, triangles: node.shape?.() ?? [] }];
    if (node.mesh === undefined) return [];
    const owner = ownerOf(nameOf(node), names);
    // The collider of a door or of grass is as passable as its mesh.
    if (owner !== undefined && names.has(owner) && !unmarked.has(owner) && node.properties['solid'] !== true) return [];
    if (owner !== undefined || hintOf(node)?.startsWith('conv')) return [{ node, triangles: convexHull(node.mesh()) }];
    const isPassable =
      collider !== undefined || node.isSkinned || node.shape !== undefined || replaced.has(nameOf(node));
    return isCollider(node) || isForced || !isPassable ? [{ node, triangles: node.mesh() }] : [];
  });
  const solid = new Set(parts.map(({ node }) => node));
  const isArt = (node: LevelNode): boolean => collider !== undefined && !solid.has(node) && !node.isSkinned;
  return { parts, collider, art: candidates.map(({ node }) => node).filter(isArt) };
}

/** Lists the nodes that no mark has made passable. A node without a mark of its own follows its parent. */
function* candidatesIn(
  nodes: readonly LevelNode[],
  ofParent: boolean | undefined,
): Generator<{ readonly node: LevelNode; readonly isForced: boolean }> {
  for (const node of nodes) {
    const { solid } = node.properties;
    const isPassable = node.isMoving || [...SPACE_TYPES, 'body'].includes(typeOf(node) ?? '');
    const isSolid = typeof solid === 'boolean' ? solid : isPassable ? false : ofParent;
    const isHinted = GODOT_NOT_SOLID.includes(hintOf(node) ?? '') && solid !== true;
    if (isSolid !== false && !isHinted) yield { node, isForced: isSolid === true };
    yield* candidatesIn(node.children, isSolid);
  }
}

/** An optimizer such as gltfpack moves a node's mesh into a child without a name. */
function nameOf({ name, path }: LevelNode): string {
  return name === '' ? (path.at(-2) ?? '') : name;
}

function hintOf(node: LevelNode): string | undefined {
  const [, sign, hint] = GODOT_HINT.exec(nameOf(node)) ?? [];
  // `Bridge_rigid` may be any mesh. A wall must not vanish by accident.
  return sign === '_' && hint?.toLowerCase() === 'rigid' ? undefined : hint?.toLowerCase();
}

function isCollider(node: LevelNode): boolean {
  return node.isCollider || (node.mesh !== undefined && hintOf(node)?.includes('col') === true);
}

/** Names the meshes for which another mesh is solid: a collider of Unreal, or Unity's finest level of detail. */
function replacedNames(names: ReadonlySet<string>): ReadonlySet<string> {
  return new Set(
    [...names].flatMap((name) => {
      const [, model, copy] = UNITY_DETAIL.exec(name) ?? [];
      return ownerOf(name, names) ?? (model !== undefined && names.has(`${model}_LOD0${copy}`) ? name : []);
    }),
  );
}

/** Returns the name of the mesh that a collider of Unreal belongs to, or `undefined` for any other name. */
function ownerOf(name: string, names: ReadonlySet<string>): string | undefined {
  const [, mesh] = UNREAL_COLLIDER.exec(name) ?? [];
  return mesh === undefined || names.has(mesh) ? mesh : mesh.replace(/[_.]\d+$/, '');
}
