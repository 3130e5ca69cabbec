// The C# client on a level: the axes of Unity and Godot, its garbage, and the places of generated types.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { promisify } from 'node:util';
import { readDescription } from '../../../src/codegen/read-description.ts';
import { worldSource } from '../../../src/codegen/csharp/world-source.ts';
import { worldFeatures } from '../../../src/presets/registry.ts';
import { withAllFeatures } from '../../../src/presets/world-topology.ts';
import { describedWorld } from '../../../src/services/calls/described-world.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';
import { courseWorld } from '../../support/course-world.ts';
import { compileCSharp, CSHARP, librarySources, runMono, withoutMono } from '../../support/mono.ts';
import { untilNight } from '../../support/nightly.ts';
import { urlOf } from '../../support/players.ts';
import { PROGRAM } from '../../support/program.ts';
import { allUp, until, upOneNode } from '../../support/real-world.ts';
import { studioFolder } from '../../support/studio-folder.ts';
import { PATIENCE_MS } from '../../support/wait-until.ts';

const VALLEY = join(import.meta.dirname, '../../support/surveyed-valley.ts');
/** What the gateway has above the world's base port. */
const WEST = 4;

async function playedIn(t: TestContext, engine: string, symbol: string): Promise<readonly string[]> {
  const sources = [`${engine}.cs`, 'PlayLevel.cs'].map((file) => join(CSHARP, 'tests/engines', file));
  const program = await compileCSharp(t, 'level.exe', [...librarySources(), ...sources], `-define:${symbol}`);
  return (await runMono(program)).trimEnd().split('\n');
}

test("Unity's vectors have the level's X mirrored, and frames allocate nothing", { skip: withoutMono }, async (t) => {
  assert.deepEqual(await playedIn(t, 'UnityEngine', 'UNITY_5_3_OR_NEWER'), [
    'appears at -1 2 3',
    'sees -5 1 -2 facing -1 0 0',
    'stands at 4.1 2.3 7.7 and sends lon -369',
    'allocates 0',
  ]);
});

test("Godot's vectors have the level's own axes", { skip: withoutMono }, async (t) => {
  assert.deepEqual(await playedIn(t, 'Godot', 'GODOT'), [
    'appears at 1 2 3',
    'sees 5 1 -2 facing 1 0 0',
    'stands at 4.1 2.3 7.7 and sends lon 369',
    'allocates 0',
  ]);
});

test('a generated place keeps its height and its climb on a round trip', { skip: withoutMono }, async (t) => {
  const topology = withAllFeatures(seedTopology({ world: 'course' }), courseWorld);
  const described = describedWorld({ topology, features: worldFeatures(courseWorld), answers: () => undefined });
  const { features } = readDescription(JSON.parse(described ?? ''));
  const place = { lat: -270, lon: 90, up: 20_000_200 };
  const climbing = { ...place, way: { north: 90, east: -45, since: 1_000, until: 2_500, rise: -60 } };
  const game = `class Play { static void Main(string[] words) {
    var place = Game.Race.DogsRowPlace.FromJson(BlueMarble.JsonValue.Parse(words[0]));
    System.Console.Write("[" + place.ToJson() + "," + place.ToPlace().ToJson() + ",");
    System.Console.Write(Game.Race.WhistleTo.FromJson(place.ToPlace().ToJson()).ToJson() + "]");
  } }`;
  const file = join(studioFolder(t), 'World.cs');
  writeFileSync(file, worldSource(features, 'Game') + game);
  const program = await compileCSharp(t, 'game.exe', [...librarySources(), file]);
  assert.deepEqual(JSON.parse(await runMono(program, JSON.stringify(climbing))), [climbing, place, place]);
});

test('two C# games play on a level of a real world', { skip: untilNight || withoutMono }, async (t) => {
  const types = join(studioFolder(t), 'World.cs');
  await promisify(execFile)(process.execPath, [...PROGRAM, 'feature', 'types', VALLEY, '--csharp', '--out', types]);
  const program = await compileCSharp(t, 'valley.exe', [
    ...librarySources(),
    join(CSHARP, 'tests/types/Valley.cs'),
    types,
  ]);
  const { world, basePort } = await upOneNode(t, '--world', VALLEY);
  await until(world, allUp);
  assert.deepEqual((await runMono(program, urlOf(basePort + WEST), String(PATIENCE_MS))).trimEnd().split('\n'), [
    'rules see the same point: True',
    'bob sees ann, and a thing in the tower',
    'bob sees ann jump',
    'ann is put back: True',
  ]);
});
