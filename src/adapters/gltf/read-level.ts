// Reads a `.glb` or `.gltf` file as a level: its solids, its walkable floor and its objects.
//
// `node/code/bake-process.ts` calls it, under limits of time and memory. A world keeps only the result.
import { type LevelMeshes, type LevelObjectData, USUAL_BODY } from '../../base/levels/level.ts';
import { bakeFloor, type FloorMeasures } from '../recast/bake-floor.ts';
import { openGltf, type ReadLinked } from './gltf-file.ts';
import { compressionsOf, GltfMeshes, type Triangles } from './gltf-meshes.ts';
import { heightmapOf, readTerrain } from './heightmap.ts';
import { labelOf, nodeFault } from './level-faults.ts';
import { allOf, type LevelNode, nodesOf, typeOf } from './level-nodes.ts';
import { doubtsAbout, objectsOf } from './level-objects.ts';
import { packagesFor, requirePackages } from './level-packages.ts';
import { noFloor, noSolids, refuseMisshapen } from './likely-causes.ts';
import { missingColliders } from './missing-colliders.ts';
import { solidMeshOf } from './solid-mesh.ts';
import { importedOf, type SolidPart, solidPartsOf } from './solid-parts.ts';

/** The least and the most of each measure. A thinner body would need finer cells than a bake has time for. */
const MEASURES = { radius: [0.1, 5], height: [0.3, 20], step: [0, 5], slope: [1, 89] } as const;

export interface ReadLevel extends LevelMeshes {
  readonly objects: readonly LevelObjectData[];
  /** Sentences about what the designer may not have meant. */
  readonly warnings: readonly string[];
  /** The optional packages that this file needs. */
  readonly packages: readonly string[];
}

/** All of a level but its floor, which takes most of the time. */
export interface UnbakedLevel extends Omit<ReadLevel, 'floor'> {
  bake(): Promise<ReadLevel['floor']>;
}

/** Throws `InvalidInputError` with the likely cause. Its message doesn't name the file. */
export async function readLevel(bytes: Buffer, read: ReadLinked): Promise<ReadLevel> {
  const { bake, ...level } = await readUnbaked(bytes, read);
  return { ...level, floor: await bake() };
}

/** Throws as `readLevel` does. */
export async function readUnbaked(bytes: Buffer, read: ReadLinked): Promise<UnbakedLevel> {
  const file = openGltf(bytes, read);
  // The nodes aren't read yet, and one message should name all missing packages.
  const hasPng = /heightmap\W+[^"\]]*\.png/i.test(JSON.stringify([file.json.nodes, file.json.meshes]));
  const packages = packagesFor({ ...compressionsOf(file), hasPng });
  requirePackages(packages);
  const warnings: string[] = [];
  const top = importedOf(nodesOf(file.json, await GltfMeshes.decode(file), warnings));
  const nodes = [...allOf(top)];
  // Blender draws an empty's cube from -1 to 1. The cubes of Godot and Unity are 1 m wide.
  const cubeHalf = /godot|unity|gltfast/i.test(String(file.json.asset.generator)) ? 0.5 : 1;
  const terrains = new Map<LevelNode, Triangles>();
  for (const node of nodes)
    if (heightmapOf(node) !== undefined) terrains.set(node, await readTerrain(node, cubeHalf, read));
  const chosen = solidPartsOf(top, (node) => terrains.get(node));
  const { parts, collider } = chosen;
  const solids = solidMeshOf(parts);
  if (solids.corners.length === 0) throw noSolids(nodes.some(({ mesh }) => mesh !== undefined));
  const bodies = nodes.filter((node) => typeOf(node) === 'body');
  const given = parts.flatMap(({ triangles }) => triangles).reduce((sum, { corners }) => sum + corners.length / 3, 0);
  if (bodies.length === 0) refuseMisshapen(solids, given);
  const marked = objectsOf(top, cubeHalf);
  const objects = [...marked.values()];
  const measures = measuresOf(bodies);
  const bake: UnbakedLevel['bake'] = async () => {
    const floor = await bakeFloor(solids, measures, passableAmong(marked, parts), warnings);
    if (floor.corners.length === 0) throw noFloor(solids, measures, collider);
    return floor;
  };
  warnings.push(...missingColliders(chosen), ...doubtsAbout(top, objects));
  return { solids, objects, warnings, packages, bake };
}

/** A solid object lies inside its own mesh, and nobody walks there. */
function passableAmong(
  marked: ReadonlyMap<LevelNode, LevelObjectData>,
  parts: readonly SolidPart[],
): readonly LevelObjectData[] {
  const solid = new Set(parts.map(({ node }) => node));
  return [...marked].flatMap(([node, object]) => (allOf([node]).some((each) => solid.has(each)) ? [] : object));
}

function measuresOf([node, second]: readonly LevelNode[]): FloorMeasures {
  if (node === undefined) return USUAL_BODY;
  if (second !== undefined) throw nodeFault(second, `has the type body, as ${labelOf(node)} has. Keep only one.`);
  const measure = (name: keyof typeof MEASURES): number => {
    const [value = USUAL_BODY[name], [min, max]] = [node.properties[name], MEASURES[name]];
    if (typeof value === 'number' && value >= min && value <= max) return value;
    throw nodeFault(node, `has ${name}: ${JSON.stringify(value)}. Write a number from ${min} to ${max}.`);
  };
  return { radius: measure('radius'), height: measure('height'), step: measure('step'), slope: measure('slope') };
}
