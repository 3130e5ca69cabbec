// Writes a level of `levels.ts` as a `.glb` file, as an editor would.
import { writeFileSync } from 'node:fs';
import { cube, TestGltf } from './gltf.ts';
import type { LevelPlan } from './levels.ts';

export function writeLevel(path: string, { solids, objects = [] }: LevelPlan): void {
  const file = new TestGltf();
  file.add({ name: 'ground', mesh: file.mesh(solids.flat(3)) });
  for (const { type, name = type, at } of objects) {
    const sides = [at.x, at.y, at.z].map((side) => [side].flat());
    const middle = sides.map(([from = 0, to = from]) => (from + to) / 2);
    const size = sides.map(([from = 0, to = from]) => to - from);
    file.add(
      size[0] === 0 ? { name, translation: middle, extras: { type } } : cube(name, middle, size, { extras: { type } }),
    );
  }
  writeFileSync(path, file.glb());
}
