// Writes a test level as a `.glb` file, as an editor would.
import { Document, NodeIO } from '@gltf-transform/core';
import { box, type LevelPlan, meshOf, type Shape } from './levels.ts';

export async function writeLevel(path: string, { solids, objects = [] }: LevelPlan): Promise<void> {
  const file = new Document();
  const [scene, buffer] = [file.createScene(), file.createBuffer()];
  const meshFor = (shapes: readonly Shape[]) => {
    const { points, corners } = meshOf(shapes);
    const metres = Float32Array.from(points, (cm) => cm / 100);
    const primitive = file
      .createPrimitive()
      .setAttribute('POSITION', file.createAccessor().setBuffer(buffer).setType('VEC3').setArray(metres))
      .setIndices(file.createAccessor().setBuffer(buffer).setArray(Uint32Array.from(corners)));
    return file.createMesh().addPrimitive(primitive);
  };
  scene.addChild(file.createNode('ground').setMesh(meshFor(solids)));
  for (const { type, name = type, at } of objects) {
    const node = file.createNode(name).setExtras({ type });
    const { x, y, z } = at;
    if (typeof x === 'number') node.setTranslation([x, Number(y), Number(z)]);
    else node.setMesh(meshFor([box(at as Parameters<typeof box>[0])]));
    scene.addChild(node);
  }
  await new NodeIO().write(path, file);
}
