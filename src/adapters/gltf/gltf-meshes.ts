// Decodes the triangles and the instances of a glTF file, through `@gltf-transform/core`.
//
// The library gets only the parts that hold geometry. So textures, materials and their extensions never matter.
import type { Accessor, GLTF, NodeIO, Primitive, Root } from '@gltf-transform/core';
import { InvalidInputError } from '../../base/errors.ts';
import { shortened } from '../../base/shortened.ts';
import type { GltfFile } from './gltf-file.ts';
import { damaged } from './level-faults.ts';
import { DRACO, MESHOPT } from './level-packages.ts';

/** The ratified successor has the same fields, and the same decoder reads it. */
const MESHOPT_SUCCESSOR = 'KHR_meshopt_compression';
const UNDERSTOOD = [DRACO, MESHOPT, MESHOPT_SUCCESSOR, 'KHR_mesh_quantization', 'EXT_mesh_gpu_instancing'];
const [TRIANGLES, STRIP, FAN] = [4, 5, 6];

/** Triangles in metres, in a node's own space. */
export interface Triangles {
  readonly points: ArrayLike<number>;
  readonly corners: ArrayLike<number>;
}

export function compressionsOf({ json }: GltfFile): { readonly hasDraco: boolean; readonly hasMeshopt: boolean } {
  return {
    hasDraco: primitivesIn(json).some(({ extensions }) => extensions?.[DRACO] !== undefined),
    hasMeshopt: (json.bufferViews ?? []).some((view) => meshoptOf(view) !== undefined),
  };
}

export class GltfMeshes {
  readonly #meshes: ReturnType<Root['listMeshes']>;
  readonly #accessors: readonly Accessor[];
  readonly #known = new Map<string, readonly Triangles[]>();

  private constructor(root: Root) {
    this.#meshes = root.listMeshes();
    this.#accessors = root.listAccessors();
  }

  static async decode(file: GltfFile): Promise<GltfMeshes> {
    refuseUnknownExtensions(file.json);
    checkRanges(file);
    const [io, extensions] = await readerFor(file);
    const resources = Object.fromEntries(file.buffers.map((bytes, at) => [`b${at}`, new Uint8Array(bytes)]));
    const document = await io.readJSON({ json: geometryOf(file.json, extensions), resources }).catch((cause) => {
      throw damaged(`its meshes can't be decoded (${shortened(String(cause), 200)})`);
    });
    return new GltfMeshes(document.getRoot());
  }

  /** Leaves out lines and points. `weights` replace those of the mesh's morph targets. */
  trianglesOf(mesh: number, weights?: readonly number[]): readonly Triangles[] {
    const key = `${mesh} ${weights?.join()}`;
    const found = this.#meshes[mesh];
    if (found === undefined) throw damaged(`it has no mesh ${mesh}`);
    const triangles =
      this.#known.get(key) ??
      found.listPrimitives().flatMap((each) => trianglesIn(each, weights ?? found.getWeights()));
    this.#known.set(key, triangles);
    return triangles;
  }

  /** Returns an accessor's numbers, one element after the other. */
  numbersOf(accessor: number): Float64Array {
    const found = this.#accessors[accessor];
    if (found === undefined) throw damaged(`it has no accessor ${accessor}`);
    return numbersIn(found);
  }
}

function primitivesIn({ meshes = [] }: GLTF.IGLTF): readonly GLTF.IMeshPrimitive[] {
  return meshes.flatMap(({ primitives }) => primitives);
}

function meshoptOf({ extensions }: GLTF.IBufferView): GLTF.IBufferView | undefined {
  return (extensions?.[MESHOPT] ?? extensions?.[MESHOPT_SUCCESSOR]) as GLTF.IBufferView | undefined;
}

/** Other required extensions change how a level looks or sounds. */
function refuseUnknownExtensions(json: GLTF.IGLTF): void {
  const { extensionsRequired = [], buffers = [], bufferViews = [], accessors = [] } = json;
  const holders = [...buffers, ...bufferViews, ...accessors, ...primitivesIn(json)];
  const unknown = extensionsRequired
    .filter((name) => !UNDERSTOOD.includes(name) && !/_(?:materials?|texture)_/.test(name))
    .find((name) => name.includes('_primitive_') || holders.some(({ extensions }) => extensions?.[name] !== undefined));
  if (unknown === undefined) return;
  throw new InvalidInputError(`Its meshes need the extension ${unknown}, which isn't supported. Export it without.`);
}

/** The library reads whatever lies behind a range that is too long. */
function checkRanges({ json, buffers }: GltfFile): void {
  for (const [at, view] of (json.bufferViews ?? []).entries()) {
    const { buffer, byteOffset = 0, byteLength } = meshoptOf(view) ?? view;
    const isInside = byteOffset >= 0 && byteOffset + byteLength <= (buffers[buffer]?.length ?? -1);
    if (!isInside) throw damaged(`its buffer view ${at} lies outside its buffer`);
  }
  for (const [at, { bufferView, byteOffset = 0, componentType, count, type }] of (json.accessors ?? []).entries()) {
    if (bufferView === undefined) continue;
    const componentBytes = componentType <= 5121 ? 1 : componentType <= 5123 || componentType === 5131 ? 2 : 4;
    const bytes = componentBytes * Number(/\d/.exec(type)?.[0] ?? 1);
    const { byteLength = -1, byteStride = bytes } = json.bufferViews?.[bufferView] ?? {};
    const isInside = byteOffset >= 0 && byteOffset + (count - 1) * byteStride + bytes <= byteLength;
    if (!isInside) throw damaged(`its accessor ${at} lies outside its buffer view`);
  }
}

/** Also returns the names of the extensions that the reader knows. */
async function readerFor(file: GltfFile): Promise<readonly [NodeIO, string[]]> {
  const { NodeIO, Logger } = await import('@gltf-transform/core');
  const io = new NodeIO().setLogger(new Logger(Logger.Verbosity.SILENT));
  const { hasDraco, hasMeshopt } = compressionsOf(file);
  if (hasDraco) {
    const { KHRDracoMeshCompression } = await import('@gltf-transform/extensions');
    const decoder = await (await import('draco3dgltf')).default.createDecoderModule();
    io.registerExtensions([KHRDracoMeshCompression]).registerDependencies({ 'draco3d.decoder': decoder });
  }
  if (hasMeshopt) {
    const { EXTMeshoptCompression } = await import('@gltf-transform/extensions');
    const { MeshoptDecoder } = await import('meshoptimizer/decoder');
    await MeshoptDecoder.ready;
    io.registerExtensions([EXTMeshoptCompression]).registerDependencies({ 'meshopt.decoder': MeshoptDecoder });
  }
  return [io, [...(hasDraco ? [DRACO] : []), ...(hasMeshopt ? [MESHOPT] : [])]];
}

function geometryOf(json: GLTF.IGLTF, extensionsUsed: string[]): GLTF.IGLTF {
  const { buffers = [], bufferViews = [], accessors = [], meshes = [] } = json;
  for (const { attributes, indices } of primitivesIn(json)) {
    const used = [attributes['POSITION'], indices];
    if (used.some((at) => at !== undefined && accessors[at] === undefined)) throw damaged('a mesh lacks an accessor');
  }
  return {
    asset: { version: '2.0' },
    extensionsUsed,
    buffers: buffers.map(({ byteLength }, at) => ({ byteLength, uri: `b${at}` })),
    bufferViews: bufferViews.map((view) => ({ ...view, extensions: { [MESHOPT]: meshoptOf(view) } })),
    accessors,
    meshes: meshes.map(({ primitives, weights = [] }) => ({
      weights,
      primitives: primitives.map(({ material: _, ...rest }) => rest),
    })),
  };
}

function trianglesIn(primitive: Primitive, weights: readonly number[]): Triangles[] {
  const [mode, position] = [primitive.getMode(), primitive.getAttribute('POSITION')];
  if (position === null || ![TRIANGLES, STRIP, FAN].includes(mode)) return [];
  if (position.getType() !== 'VEC3') throw damaged("a mesh's points don't have three numbers");
  const count = position.getCount();
  const [used, order] = renumbered(primitive.getIndices()?.getArray() ?? countTo(count), count);
  const points = numbersIn(position, used);
  for (const [at, target] of primitive.listTargets().entries()) {
    const [weight = 0, moves] = [weights[at], target.getAttribute('POSITION')];
    if (weight !== 0 && moves !== null)
      numbersIn(moves, used).forEach((by, i) => (points[i] = (points[i] ?? 0) + weight * by));
  }
  return [{ points, corners: mode === TRIANGLES ? order : cornersOf(order, mode) }];
}

/** Meshes may share one list of points. A box or a hull must see only those that the mesh's own triangles use. */
function renumbered(order: ArrayLike<number>, count: number): readonly [used: readonly number[], order: Int32Array] {
  const used: number[] = [];
  const numbers = new Int32Array(count).fill(-1);
  const numberOf = (point: number): number => {
    const known = numbers[point];
    if (known === undefined) throw damaged('a triangle lacks a point');
    return known >= 0 ? known : (numbers[point] = used.push(point) - 1);
  };
  return [used, Int32Array.from(order, numberOf)];
}

function countTo(length: number): readonly number[] {
  return Array.from({ length }, (_, at) => at);
}

function cornersOf(order: ArrayLike<number>, mode: number): number[] {
  return Array.from({ length: Math.max(0, order.length - 2) }, (_, at) =>
    (mode === FAN ? [0, at + 1, at + 2] : [at, at + 1 + (at % 2), at + 2 - (at % 2)]).map((each) => order[each] ?? 0),
  ).flat();
}

/** `getElement` undoes quantization. */
function numbersIn(accessor: Accessor, elements: readonly number[] = countTo(accessor.getCount())): Float64Array {
  const size = accessor.getElementSize();
  const numbers = new Float64Array(elements.length * size);
  elements.forEach((element, at) => numbers.set(accessor.getElement(element, []), at * size));
  return numbers;
}
