// A machine that goes back to 0.3.0 reads the world file again. So `publish` and `up` hold back what it couldn't read.
import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { fileForPublish, fileForStart } from '../../../src/host/code/known-files.ts';
import { readWorldFile } from '../../../src/host/core/world-file.ts';
import { studioFolder } from '../../support/studio-folder.ts';

type Files = Readonly<Record<string, string>>;

const ORE = 'export const ore = 1;';
const COLLIDES = { id: 1, properties: [{ name: 'collides', type: 'bool', value: true }] };

function withCode(code: string, more: Files = {}): Files {
  const rules = "export default world({ notes: feature('linearizable', { notes: table({ id: t.id }) }) });";
  return { 'world.ts': `import { feature, t, table, world } from 'bluemarble';\n${code}\n${rules}`, ...more };
}

function withMap(layers: Readonly<Record<string, readonly number[]>>, fields = {}, blocks?: object): Files {
  const map = {
    ...{ type: 'map', width: 2, height: 1, tilewidth: 8, tileheight: 8, ...fields },
    tilesets: [{ firstgid: 1, name: 'land', tiles: [COLLIDES] }],
    layers: Object.entries(layers).map(([name, data]) => ({ type: 'tilelayer', name, width: 2, height: 1, data })),
  };
  return {
    'town.tmj': JSON.stringify(map),
    'world.ts': `import { feature, tilemaps, world } from 'bluemarble'; import town from './town.tmj';
const inn = { rows: ['.'], objects: [{ type: 'spawn', x: 0, y: 0 }] };
export default world({ land: feature('regional', { maps: tilemaps({ inn, town }, ${JSON.stringify({ start: 'inn', blocks })}) }) });`,
  };
}

/** Returns `publish` and `up`, each beside a machine with the given API level. */
function commandsFor(t: TestContext, files: Files) {
  const folder = studioFolder(t);
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  const [world, file] = [{ folder, own: undefined }, join(folder, 'world.ts')];
  return [
    (apiLevel: number) => fileForPublish(world, file, apiLevel),
    async (apiLevel: number) => fileForStart({ ...world, others: [{ apiLevel }] }, await readWorldFile(file), false),
  ];
}

const WALLS = { walls: [0, 1] };
const TOO_NEW: readonly (readonly [string, Files])[] = [
  ['code that must be compiled (ore.ts)', withCode("import './ore.ts';", { 'ore.ts': 'export enum Ore { Tin }' })],
  ['the short import or alias "./ore" (world.ts)', withCode("import './ore';", { 'ore.ts': ORE })],
  [
    'the short import or alias "@/ore" (world.ts)',
    withCode("import '@/ore';", {
      'lib/ore.ts': ORE,
      'tsconfig.json': JSON.stringify({ compilerOptions: { paths: { '@/*': ['./lib/*'] } } }),
    }),
  ],
  [
    'the short import or alias "#lib/ore" (world.ts)',
    withCode("import '#lib/ore';", {
      'lib/ore.ts': ORE,
      'tsconfig.json': JSON.stringify({ compilerOptions: { paths: { '#lib/*': ['./lib/*'] } } }),
    }),
  ],
  [
    'the short import or alias "ores/tin" (world.ts)',
    withCode("import 'ores/tin';", { 'node_modules/ores/package.json': '{}', 'node_modules/ores/tin.mjs': ORE }),
  ],
  [
    'the short import or alias "./tin" (node_modules/ores/all.mjs)',
    withCode("import 'ores/all.mjs';", {
      'node_modules/ores/all.mjs': "import './tin';",
      'node_modules/ores/tin.mjs': ORE,
    }),
  ],
  ...['isometric', 'staggered', 'oblique'].map(
    (orientation) => [`a map with the orientation ${orientation} (town.tmj)`, withMap(WALLS, { orientation })] as const,
  ),
  ["a map whose tiles aren't square (town.tmj)", withMap(WALLS, { tileheight: 6 })],
  ['a map without walls (town.tmj)', withMap({ floor: [1, 1] })],
  ['a map without walls (town.tmj)', withMap({ floor: [1, 1] }, {}, { property: 'collides' })],
  ['a map whose walls are in doubt (town.tmj)', withMap({ ...WALLS, roofs: [2, 0] })],
];

for (const [what, files] of TOO_NEW) {
  test(`${what} waits for the last machine of 0.3.0`, async (t) => {
    for (const command of commandsFor(t, files)) {
      await assert.rejects(
        command(3),
        ({ message }: Error) => message.includes(what) && /runs 0\.3\.0\. Keep the previous file/.test(message),
      );
      await command(4);
    }
  });
}

test("files that 0.3.0 reads don't wait", async (t) => {
  for (const files of [
    withCode("import './ore.ts';", { 'ore.ts': ORE }),
    withMap({ walls: [0, 0] }),
    withMap({ floor: [1, 2] }, { orientation: 'orthogonal' }, { property: 'collides' }),
  ])
    for (const command of commandsFor(t, files)) await command(3);
});
