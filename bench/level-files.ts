// The levels of `level-steps.ts` and `level-costs.ts`: those in the given files, or else a generated one.
import { basename } from 'node:path';
import { levelIn } from '../src/adapters/node/code/level-files.ts';
import type { LevelMeshes } from '../src/base/levels/level.ts';
import { unpackLevel } from '../src/base/levels/packed-level.ts';
import { Random } from '../src/base/random.ts';
import { box, hills, meshesOf, stairs, turned } from '../test/support/levels.ts';

const HALF_SIDE = 200;
const BLOCKS = 1_200;

export async function* levelsIn(files: readonly string[]): AsyncGenerator<readonly [name: string, LevelMeshes]> {
  for (const file of files) yield [basename(file), unpackLevel(levelIn(file).packed)];
  if (files.length === 0) yield ['generated hills', await generated()];
}

/** Hills of up to 50 degrees, with crates, walls and stairs at any angle. */
function generated(): Promise<LevelMeshes> {
  const random = new Random('hills');
  const heightAt = (x: number, z: number): number =>
    6 * Math.sin(x / 23) * Math.cos(z / 17) + 2 * Math.sin(x / 4 + z / 7) * Math.sin(z / 31) ** 2;
  const blocks = Array.from({ length: BLOCKS }, (_, at) => {
    const [out, degrees] = [Math.sqrt(random.integer(1, (HALF_SIDE - 10) ** 2)), random.integer(0, 359)];
    const y = heightAt(out * Math.cos((degrees * Math.PI) / 180), -out * Math.sin((degrees * Math.PI) / 180));
    const [x, z] = [
      [out, out + random.integer(1, 6)],
      [0, random.integer(3, 40) / 10],
    ] as const;
    const extent = { x, y: [y - 1, y + random.integer(3, 40) / 10], z } as const;
    return turned(at % 5 === 0 ? stairs({ ...extent, x: [out, out + 8] }, '+x') : box(extent), degrees);
  });
  const area = { x: [-HALF_SIDE, HALF_SIDE], z: [-HALF_SIDE, HALF_SIDE] } as const;
  return meshesOf({ solids: [hills(area, heightAt), ...blocks] });
}
