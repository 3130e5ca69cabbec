// Writes small glTF files by code, as the tests of a level's import need them.
import { type ReadLevel, readLevel } from '../../src/adapters/gltf/read-level.ts';
import type { Mesh } from '../../src/base/levels/level.ts';

type Fields = Record<string, unknown>;

export interface TestNode extends Fields {
  readonly children?: readonly TestNode[];
}

const COMPONENTS = { Float32Array: 5126, Uint16Array: 5123, Int16Array: 5122 } as const;
const CUBE_POINTS = Array.from({ length: 24 }, (_, at) => ((Math.floor(at / 3) >> (at % 3)) & 1) - 0.5);
const CUBE_SIDES = ['0462', '1375', '0154', '2673', '0231', '4576'];
const CUBE_CORNERS = CUBE_SIDES.flatMap((side) => [0, 1, 2, 0, 2, 3].map((at) => Number(side[at])));

/** A cube of this size, around this middle. */
export function cube(name: string, middle: readonly number[], size: readonly number[], more: Fields = {}): TestNode {
  return { name, mesh: 0, translation: middle, scale: size, ...more };
}

/** A slab of 10 by 10 m, whose top lies at the height 0. */
export const GROUND: TestNode = cube('Ground', [0, -0.5, 0], [10, 1, 10]);

/** Mesh 0 is a cube of 1 m around the origin. */
export class TestGltf {
  readonly json = {
    asset: { version: '2.0' } as Fields,
    scenes: [{ nodes: [] as number[] }],
    nodes: [] as Fields[],
    meshes: [] as Fields[],
    accessors: [] as Fields[],
    bufferViews: [] as Fields[],
  };
  binary = Buffer.alloc(0);

  constructor(...nodes: readonly TestNode[]) {
    this.mesh(CUBE_POINTS, { indices: this.accessor(Uint16Array.from(CUBE_CORNERS), 'SCALAR') });
    this.add(...nodes);
  }

  add(...nodes: readonly TestNode[]): this {
    const numberOf = ({ children = [], ...node }: TestNode): number =>
      this.json.nodes.push({ ...node, children: children.map(numberOf) }) - 1;
    this.json.scenes[0]?.nodes.push(...nodes.map(numberOf));
    return this;
  }

  /** Adds fields at the top of the file. */
  with(fields: Fields): this {
    Object.assign(this.json, fields);
    return this;
  }

  mesh(points: readonly number[] | number, primitive: Fields = {}, more: Fields = {}): number {
    const POSITION = typeof points === 'number' ? points : this.accessor(Float32Array.from(points));
    return this.json.meshes.push({ primitives: [{ attributes: { POSITION }, ...primitive }], ...more }) - 1;
  }

  accessor(numbers: Float32Array | Uint16Array | Int16Array, type: string = 'VEC3', more: Fields = {}): number {
    const componentType = COMPONENTS[numbers.constructor.name as keyof typeof COMPONENTS];
    const count = numbers.length / Number(/\d/.exec(type)?.[0] ?? 1);
    return this.json.accessors.push({ bufferView: this.view(numbers), componentType, count, type, ...more }) - 1;
  }

  view({ buffer, byteLength }: ArrayBufferView): number {
    const byteOffset = this.binary.length;
    this.binary = Buffer.concat([this.binary, Buffer.from(buffer), Buffer.alloc(-byteLength & 3)]);
    return this.json.bufferViews.push({ buffer: 0, byteOffset, byteLength }) - 1;
  }

  /** The text of a `.gltf` file. Without `uri`, it holds its buffer. */
  text(uri: string = `data:application/octet-stream;base64,${this.binary.toString('base64')}`): string {
    return JSON.stringify({ ...this.json, buffers: [{ byteLength: this.binary.length, uri }] });
  }

  glb(): Buffer {
    const text = Buffer.from(JSON.stringify({ ...this.json, buffers: [{ byteLength: this.binary.length }] }));
    const json = Buffer.concat([text, Buffer.alloc(-text.length & 3, ' ')]);
    const words = (...values: number[]): Buffer => Buffer.from(Uint32Array.from(values).buffer);
    const rest = [words(json.length), Buffer.from('JSON'), json, words(this.binary.length), Buffer.from('BIN\0')];
    const length = 28 + json.length + this.binary.length;
    return Buffer.concat([Buffer.from('glTF'), words(2, length), ...rest, this.binary]);
  }
}

/** Reads a level in this process. `files` lie beside it. */
export function read(
  level: TestGltf | Uint8Array | string,
  files: Readonly<Record<string, Uint8Array>> = {},
): Promise<ReadLevel> {
  const bytes = level instanceof TestGltf ? level.glb() : Buffer.from(level);
  return readLevel(bytes, (path) => files[path] && Buffer.from(files[path]));
}

/** Lists the corners of each triangle, in an order that doesn't depend on the mesh's. Each keeps its front. */
export function trianglesOf({ points, corners }: Mesh): readonly string[] {
  return Array.from({ length: corners.length / 3 }, (_, at) => {
    const own = Array.from(corners.subarray(3 * at, 3 * at + 3), (point) =>
      points.subarray(3 * point, 3 * point + 3).join(),
    );
    return [0, 1, 2].map((first) => [...own.slice(first), ...own.slice(0, first)].join(' ')).toSorted()[0] ?? '';
  }).toSorted();
}
