// Lets players in a real Godot run on a level of a real world, with the controller that the guide teaches.
//
// A test and `bench/godot-maps.ts` call it.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import type { Point3 } from '../../src/index.ts';
import { devProject } from './dev-project.ts';
import { type GodotOptions, startGodot } from './godot.ts';
import type { Ending } from './players.ts';

export interface LevelPlay {
  /** A `.glb` file. */
  readonly level: Buffer;
  readonly players: number;
  /** A route begins at the first of these points, and each romp at a random one. */
  readonly starts: readonly Point3[];
  /** Players follow it, and then jump on the spot. */
  readonly route?: readonly (readonly [x: number, z: number])[];
  /** Without a route, players romp for so long. */
  readonly seconds?: number;
}

export interface LevelReport {
  readonly updates: number;
  /** All other corrections. Each has its reason, and the steps before it. */
  readonly corrections: readonly string[];
  /** The corrections of players who had fallen off the level. */
  readonly falls: number;
  /** The corrections just after a frame of over half a second, as on an overloaded machine. */
  readonly stalled: number;
  /** The steps after which the client had another point than the body. */
  readonly inexact: number;
  /** The height at which each route ended, and that of the jump there. */
  readonly ends: readonly { readonly y: number; readonly jump: number }[];
}

export const VALLEY: URL = new URL('../../examples/three/level/valley.glb', import.meta.url);

const GUIDE = new URL('../../docs/build/godot-levels.md', import.meta.url);
const WORLD = `import { feature, reject, t, takes, tilemaps, world } from 'bluemarble';
import level from './level.glb';

const maps = tilemaps({ level }, { start: 'level', speed: 6 });
const romp = feature('regional', { maps }).commands({
  go: takes({ x: t.int, y: t.int, z: t.int }, ({ maps, move, player }, { x, y, z }) => {
    const place = maps.groundAt(maps.of(player).placeOf({ x: x / 100, y: y / 100 + 0.5, z: z / 100 }));
    return place && maps.isFree(place) ? move(player, place) : reject('no-room');
  }),
});
export default world({ romp }, { stock: [] });`;

/** The ping is 150 ms, with 30 ms of jitter. */
export async function playLevel(t: Ending, { level, starts, ...play }: LevelPlay): Promise<LevelReport> {
  const project = await devProject(t, WORLD);
  project.save('level.glb', level);
  const { address } = await project.run('--ping', '150', '--jitter', '30').next('ready');
  const inCm = starts.map(({ x, y, z }) => ({ x: cmOf(x), y: cmOf(y), z: cmOf(z) }));
  const plan = JSON.stringify({ ...play, address, starts: inCm });
  const files = { 'level.glb': level, 'hero.gd': controller(), 'plan.json': plan };
  return (await reportOf(t, { main: 'tests/level_players.gd', files })) as LevelReport;
}

/** Returns the JSON that a script prints after "report". It doesn't quit, because the web build's physics complains then. */
export async function reportOf(t: Ending, options: GodotOptions): Promise<unknown> {
  return JSON.parse(await (await startGodot(t, options)).printed('report '));
}

/** Each player has keys of their own. */
function controller(): string {
  const [, script] = /```gdscript\n(# hero\.gd\n.*?)```/s.exec(readFileSync(GUIDE, 'utf8')) ?? [];
  return `${(script ?? assert.fail('The guide lacks hero.gd.')).replaceAll('Input.', 'keys.')}
const Players := preload("res://tests/level_players.gd")
var keys: Players.Keys
`;
}

function cmOf(metres: number): number {
  return Math.round(100 * metres);
}
