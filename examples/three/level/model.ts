// Collects coloured shapes and marked nodes, and writes them as a glTF file.
import { Document, type Mesh, NodeIO } from '@gltf-transform/core';
import { BoxGeometry, type BufferGeometry, Color, type ColorRepresentation, Float32BufferAttribute } from 'three';
import { mergeGeometries, mergeVertices } from 'three/addons/utils/BufferGeometryUtils.js';

export type Triple = readonly [x: number, y: number, z: number];

/** Colours each corner of a shape. A file without normals is drawn with flat faces. */
export function paint(shape: BufferGeometry, colorAt: ColorRepresentation | ((...point: Triple) => Color)) {
  const points = shape.deleteAttribute('normal').deleteAttribute('uv').getAttribute('position');
  const colors = Array.from({ length: points.count }, (_, at) =>
    typeof colorAt === 'function' ? colorAt(points.getX(at), points.getY(at), points.getZ(at)) : new Color(colorAt),
  );
  const channels = colors.flatMap((color) => color.toArray());
  return mergeVertices(shape.setAttribute('color', new Float32BufferAttribute(channels, 3)));
}

/** Returns a box that stands on the point `foot`. */
export function block([x, y, z]: Triple, [width, height, depth]: Triple, color: ColorRepresentation): BufferGeometry {
  return paint(new BoxGeometry(width, height, depth).translate(x, y + height / 2, z), color);
}

export class Model {
  readonly #file = new Document();
  readonly #scene = this.#file.createScene('Valley');
  readonly #buffer = this.#file.createBuffer();
  readonly #material = this.#file.createMaterial('Paint').setMetallicFactor(0);

  /** Adds shapes that stop players and sight. */
  add(name: string, shapes: BufferGeometry[]): void {
    this.#scene.addChild(this.#file.createNode(name).setMesh(this.#meshOf(shapes)));
  }

  /** Adds an object. Blender shows `extras` as the node's custom properties. */
  mark(name: string, [x, y, z]: Triple, extras: Record<string, string | number>, shapes?: BufferGeometry[]): void {
    const node = this.#file.createNode(name).setTranslation([x, y, z]).setExtras(extras);
    this.#scene.addChild(shapes ? node.setMesh(this.#meshOf(shapes)) : node);
  }

  write(path: string): Promise<void> {
    this.#file.getRoot().setDefaultScene(this.#scene);
    return new NodeIO().write(path, this.#file);
  }

  #meshOf(shapes: BufferGeometry[]): Mesh {
    const merged = mergeGeometries(shapes);
    const accessor = () => this.#file.createAccessor().setBuffer(this.#buffer);
    const triples = (name: string) =>
      accessor()
        .setType('VEC3')
        .setArray(Float32Array.from(merged.getAttribute(name).array));
    const primitive = this.#file
      .createPrimitive()
      .setAttribute('POSITION', triples('position'))
      .setAttribute('COLOR_0', triples('color'))
      .setIndices(accessor().setArray(Uint32Array.from(merged.index?.array ?? [])))
      .setMaterial(this.#material);
    return this.#file.createMesh().addPrimitive(primitive);
  }
}
