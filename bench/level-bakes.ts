// The processor time that a level's bake takes, its packed size, and the time that each node takes to load it.
import { existsSync, readFileSync } from 'node:fs';
import { basename, dirname, resolve } from 'node:path';
import { type ReadLevel, readLevel } from '../src/adapters/gltf/read-level.ts';
import { packLevel } from '../src/base/levels/packed-level.ts';
import { prepareLevel } from '../src/world/terrain/known-level.ts';
import { cube, read, TestGltf } from '../test/support/gltf.ts';
import { mustEqual } from './proof.ts';
import { type Row, spread, table } from './spread.ts';

const SIDES = [511, 1025];

export async function benchLevelBakes(rounds: number, files: readonly string[]): Promise<void> {
  const levels = files.length > 0 ? files.map(fromFile) : SIDES.map(hills);
  const rows: Row[] = [];
  for (const [name, bake] of levels) {
    const [bakes, loads]: [number[], number[]] = [[], []];
    let facts: Row = {};
    for (let round = 0; round < rounds; round++) {
      const began = usedMs();
      const level = await bake();
      const packed = packLevel(level);
      const baked = usedMs();
      const { solids } = prepareLevel(packed, '');
      bakes.push(baked - began);
      loads.push(usedMs() - baked);
      mustEqual('the unpacked corners', solids.mesh.corners.length, level.solids.corners.length);
      facts = { triangles: String(level.solids.corners.length / 3), 'packed, kB': (packed.length / 1000).toFixed(0) };
    }
    rows.push({ level: name, ...facts, 'bake, ms': spread(bakes), 'load, ms': spread(loads) });
  }
  process.stdout.write(table(rows));
}

function fromFile(file: string): readonly [string, () => Promise<ReadLevel>] {
  const linked = (path: string): Buffer | undefined => (existsSync(path) ? readFileSync(path) : undefined);
  return [basename(file), () => readLevel(readFileSync(file), (link) => linked(resolve(dirname(file), link)))];
}

/** A square kilometre, from a heightmap with this many samples along each side. */
function hills(side: number): readonly [string, () => Promise<ReadLevel>] {
  const heights = Uint16Array.from({ length: side * side }, (_, at) => {
    const [x, z] = [((at % side) * 1000) / side, (Math.floor(at / side) * 1000) / side];
    const bumps = 4_000 * Math.sin(x / 17 + z / 23) + 500 * Math.sin(x / 3.1) * Math.sin(z / 4.3);
    return 32_768 + 18_000 * Math.sin(x / 70) * Math.cos(z / 90) + bumps;
  });
  const level = new TestGltf(cube('Hills [type=terrain heightmap=hills.r16]', [0, 0, 0], [1000, 50, 1000]));
  return [`hills, ${side} by ${side}`, () => read(level, { 'hills.r16': new Uint8Array(heights.buffer) })];
}

function usedMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}
