// The GDScript client on maps, in a real Godot against a real world.
//
// `tiles` loads the largest drawn map. On levels, Godot's physics moves players who run and jump at random.
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { Mesh } from '../src/base/levels/level.ts';
import type { Point3 } from '../src/index.ts';
import { devProject } from '../test/support/dev-project.ts';
import { TestGltf } from '../test/support/gltf.ts';
import { type LevelPlay, playLevel, reportOf, VALLEY } from '../test/support/godot-maps.ts';
import type { Ending } from '../test/support/players.ts';
import { levelsIn } from './level-files.ts';
import { mustEqual } from './proof.ts';
import { type Row, table } from './spread.ts';

const PLAYERS = 4;
const STARTS = 200;
const SIDES = [256, 1024, 2048];

export async function benchGodotMaps(minutes: number, words: readonly string[]): Promise<void> {
  const rows: Row[] = [];
  if (words.includes('tiles')) for (const side of SIDES) rows.push(await ended((t) => loadTiles(t, side)));
  else
    for await (const [name, meshes] of levelsIn(words.length > 0 ? words : [fileURLToPath(VALLEY)])) {
      const starts = startsOn(meshes.floor);
      const level = words.length > 0 ? plainLevel(meshes.solids, starts) : readFileSync(VALLEY);
      rows.push(await romp(name, { level, starts, players: PLAYERS, seconds: 60 * minutes }));
    }
  process.stdout.write(table(rows, 'one run at a ping of 150 ms'));
}

/** Lakes and caves, of which about a third is wall. */
function cavesOf(side: number): string[] {
  const height = (x: number, y: number): number => Math.sin(x / 7 + Math.sin(y / 11)) * Math.sin(y / 5 + x / 41);
  const letter = (metres: number): string => (metres > 0.2 ? '#' : metres < -0.8 ? '~' : '.');
  return Array.from({ length: side }, (_, y) => Array.from({ length: side }, (__, x) => letter(height(x, y))).join(''));
}

async function loadTiles(t: Ending, side: number): Promise<Row> {
  const rows = cavesOf(side);
  const project = await devProject(
    t,
    `import { feature, tilemaps, world } from 'bluemarble';
    const caves = { rows: ${JSON.stringify(rows)}, objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
    const maps = tilemaps({ caves }, { start: 'caves' });
    export default world({ deep: feature('regional', { maps }).commands({ dig: () => 0 }) }, { stock: [] });`,
  );
  const { address } = await project.run('--ping', '150').next('ready');
  const report = await reportOf(t, { main: 'tests/load_map.gd', args: [address] });
  const { waitMs, longestMs, totalMs, walls } = report as Record<'waitMs' | 'longestMs' | 'totalMs' | 'walls', number>;
  mustEqual('the walls', walls, rows.join('').replaceAll(/[^#]/g, '').length);
  return {
    tiles: `${side} by ${side}`,
    'wait, ms': waitMs.toFixed(0),
    "the client's work, ms": totalMs.toFixed(0),
    'in its longest frame, ms': longestMs.toFixed(0),
  };
}

async function romp(name: string, play: LevelPlay): Promise<Row> {
  const { updates, corrections, falls, stalled, inexact } = await ended((t) => playLevel(t, play));
  mustEqual('the steps that came back changed', inexact, 0);
  for (const correction of corrections) process.stderr.write(`${name}: ${correction}\n`);
  return {
    level: name,
    updates: `${updates}`,
    corrections: `${corrections.length}`,
    'more after a frame of over 0.5 s': `${stalled}`,
    'falls off the level': `${falls}`,
  };
}

/** Public files lack a spawn point, and Godot reads no Draco. So both sides get only the file's solids. */
function plainLevel(solids: Mesh, [{ x, y, z } = { x: 0, y: 0, z: 0 }]: readonly Point3[]): Buffer {
  const file = new TestGltf().with({ scene: 0 });
  const points = [...solids.corners].flatMap((corner) => pointOf(solids, corner));
  const spawn = { name: 'Spawn', translation: [x, y + 0.5, z] };
  return file.add({ name: 'Solids', mesh: file.mesh(points) }, spawn, { name: 'Measures [type=body]' }).glb();
}

/** The middles of some of the floor's triangles. */
function startsOn(floor: Mesh): Point3[] {
  return Array.from({ length: STARTS }, (_, at) => {
    const first = 3 * Math.floor((((at + 0.5) / STARTS) * floor.corners.length) / 3);
    const corners = [...floor.corners.subarray(first, first + 3)].map((corner) => pointOf(floor, corner));
    const middle = (axis: number): number => corners.reduce((sum, point) => sum + (point[axis] ?? 0), 0) / 3;
    return { x: middle(0), y: middle(1), z: middle(2) };
  });
}

function pointOf({ points }: Mesh, corner: number): number[] {
  return [...points.subarray(3 * corner, 3 * corner + 3)].map((cm) => cm / 100);
}

async function ended<Result>(run: (t: Ending) => Promise<Result>): Promise<Result> {
  const ends: (() => unknown)[] = [];
  try {
    return await run({ after: (end) => void ends.unshift(end) });
  } finally {
    for (const end of ends) await end();
  }
}
