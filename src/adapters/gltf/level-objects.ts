// Turns the marked nodes of a level into objects.
//
// Rows use an object's ID as their key, and glTF has no lasting IDs. So the ID is a hash of the node's path of names.
// It stays when a designer adds, removes, reorders or moves nodes. Stored rows depend on the hash, so it must never change.
import { hash } from 'node:crypto';
import { InvalidInputError } from '../../base/errors.ts';
import { grouped } from '../../base/grouped.ts';
import type { LevelObjectData } from '../../base/levels/level.ts';
import { listed } from '../../base/listed.ts';
import { labelOf, nodeFault } from './level-faults.ts';
import { allOf, type LevelNode, typeOf } from './level-nodes.ts';
import { columnOf } from './matrices.ts';
import { SPACE_TYPES, typeInName } from './node-properties.ts';
import { boxAround, extentOf, whole } from './object-boxes.ts';
import { refuseOutside } from './solid-mesh.ts';

/** An object's ID lies below `OBJECT_IDS` of the engine. */
const IDS = 2 ** 20;
/** Two hashes are seldom equal while the objects are this few. */
const OBJECTS_MAX = 20_000;
const SHOWN_NAMES_MAX = 3;

interface Marked {
  readonly node: LevelNode;
  readonly key: string;
  readonly object: Omit<LevelObjectData, 'id'>;
}

/** Sorts them by name, so that the first spawn point doesn't depend on the exporter's order. */
export function objectsOf(top: readonly LevelNode[], cubeHalf: number): ReadonlyMap<LevelNode, LevelObjectData> {
  const nodes = [...allOf(top)].filter((node) => ![undefined, 'body'].includes(typeOf(node)));
  if (nodes.length > OBJECTS_MAX) {
    throw new InvalidInputError(
      `It has ${grouped(nodes.length)} nodes with a type. The limit is ${grouped(OBJECTS_MAX)}.`,
    );
  }
  const marked = nodes
    .map((node) => markedOf(node, cubeHalf))
    .toSorted((a, b) => compared(a.node.name, b.node.name) || compared(a.key, b.key));
  const ids = idsOf(marked);
  return new Map(marked.map((each) => [each.node, { id: ids.get(each) ?? 0, ...each.object }]));
}

/** Names the nodes that a designer may have meant as objects, for each type of which the level has none. */
export function doubtsAbout(top: readonly LevelNode[], objects: readonly LevelObjectData[]): readonly string[] {
  const unmarked = [...unmarkedIn(top)];
  return SPACE_TYPES.filter((type) => !objects.some((object) => object.type === type)).flatMap((type) => {
    const labels = new Set(unmarked.filter(({ name }) => typeInName(name) === type).map(labelOf));
    if (labels.size === 0) return [];
    return (
      `It has no object of the type ${type}, because the name alone doesn't mark ${listed([...labels], SHOWN_NAMES_MAX)}. ` +
      `If you mean one, add [type=${type}] to its name. For plain art, add [solid=true] or [solid=false].`
    );
  });
}

function* unmarkedIn(nodes: readonly LevelNode[]): Generator<LevelNode> {
  for (const node of nodes) {
    if (typeOf(node) !== undefined || 'solid' in node.properties) continue;
    yield node;
    yield* unmarkedIn(node.children);
  }
}

function markedOf(node: LevelNode, cubeHalf: number): Marked {
  const { type: _, solid: _solid, ...properties } = node.properties;
  const [type = '', extent, origin] = [typeOf(node), extentOf(node, cubeHalf), columnOf(node.matrix, 3)];
  for (const points of extent.length > 0 ? extent : [origin]) refuseOutside([{ node, points }]);
  if (extent.length === 0 && (type === 'door' || type === 'water')) {
    throw nodeFault(node, `has the type ${type}, but no size. Give it a mesh, or scale it.`);
  }
  const box = extent.length === 0 ? undefined : boxAround(node, extent);
  const { x, y, z } = box?.foot ?? { x: whole(100 * origin[0]), y: whole(100 * origin[1]), z: whole(100 * origin[2]) };
  const object = { name: node.name, type, x: x / 100, y: y / 100, z: z / 100, ...(box && { box }), properties };
  // Blender numbers its scattered instances in no fixed order.
  const key = JSON.stringify(node.isNameless ? [...node.path.slice(0, -1), type, x, y, z] : node.path);
  return { node, key, object };
}

function idsOf(marked: readonly Marked[]): ReadonlyMap<Marked, number> {
  const owners = new Map<number, Marked>();
  const keys = new Set<string>();
  // Given IDs come first, so that no hash takes one.
  for (const each of marked) {
    const id = givenId(each.node);
    const other = id === undefined ? undefined : owners.get(id);
    if (other !== undefined) throw nodeFault(each.node, `has the id ${id}, as ${labelOf(other.node)} has. Change one.`);
    if (id !== undefined) owners.set(id, each);
  }
  for (const each of marked.filter(({ node }) => givenId(node) === undefined)) {
    if (keys.has(each.key)) throw twin(each.node);
    keys.add(each.key);
    let id = hash('sha256', each.key, 'buffer').readUInt32LE() % IDS;
    while (owners.has(id)) id = (id + 1) % IDS;
    owners.set(id, each);
  }
  return new Map(Array.from(owners, ([id, each]) => [each, id]));
}

/** An `id` that is a text belongs to the game, and is only a property. */
function givenId(node: LevelNode): number | undefined {
  const { id } = node.properties;
  if (typeof id !== 'number') return undefined;
  if (Number.isInteger(id) && id >= 0 && id < IDS) return id;
  throw nodeFault(node, `has the id ${id}. Give it a whole number below ${IDS}.`);
}

function twin(node: LevelNode): InvalidInputError {
  const fix = node.isNameless ? 'at the same position. Delete one' : 'with the same name and parents. Rename one';
  return nodeFault(node, `is an object, and there is another ${fix}, so that rows can tell them apart.`);
}

function compared(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}
