// Loads or runs GDScript in a real Godot with our add-on, and prints each error with its file and line.
//
// It's for work on the add-on. Tests call test/support/godot.ts themselves.
import { globSync, readFileSync, statSync } from 'node:fs';
import { basename, isAbsolute, join, relative } from 'node:path';
import { parseArgs } from 'node:util';
import { checkScripts, type GodotOptions, startGodot } from '../test/support/godot.ts';
import { GODOT_CLIENT } from '../test/support/godot/project.ts';

const USAGE = `node tools/godot.ts check [FILES or FOLDERS…]   loads scripts and scenes; the default is the whole add-on
node tools/godot.ts run [SCRIPT] [ARGS…]        runs a scene, or a script that extends a node, until it quits
node tools/godot.ts vectors [WORDS…]            runs the vectors with one of these in their name or their file's name

  --project DIR   a folder with its own project.godot, which gets the add-on
  --with FILE     adds a file as res://NAME; repeat it for more files
  --shot FILE     draws, and saves a screenshot when the script prints "shot"
  --port PORT     the port of the web build's page`;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    project: { type: 'string' },
    with: { type: 'string', multiple: true, default: [] },
    shot: { type: 'string' },
    port: { type: 'string', default: '0' },
  },
});
const [command, ...words] = positionals;
const files: Record<string, Buffer> = {};
const options: GodotOptions = { project: values.project, files, port: Number(values.port) };
const endings: (() => unknown)[] = [];
const ending = { after: (end: () => unknown): void => void endings.push(end) };

try {
  for (const file of values.with) pathInProject(file);
  if (command === 'check') await check(words.length > 0 ? words : [join(GODOT_CLIENT, 'addons')]);
  else if (command === 'run') await run(words);
  else if (command === 'vectors') await runVectors(words);
  else throw new Error(USAGE);
} catch (error) {
  console.error((error as Error).message);
  process.exitCode = 1;
} finally {
  for (const end of endings.toReversed()) await end();
}

async function check(given: readonly string[]): Promise<void> {
  const found = given.flatMap((path) => (statSync(path).isFile() ? path : globSync(join(path, '**/*.{gd,tscn}'))));
  await checkScripts(ending, found.map(pathInProject), options);
  console.log(`${found.length} files load.`);
}

async function run([script, ...args]: readonly string[]): Promise<void> {
  const main = script === undefined ? undefined : pathInProject(script);
  const window = values.shot === undefined ? undefined : { width: 960, height: 540 };
  const godot = await startGodot(ending, { ...options, main, args, window, onLine: console.log });
  if (values.shot === undefined) return godot.ended();
  await godot.printed('shot');
  await godot.page?.screenshot({ path: values.shot, timeout: 120_000 });
}

async function runVectors(chosen: readonly string[]): Promise<void> {
  // A lone `|` chooses all vectors, and leaves out the tests that need the condition `bm-source`.
  process.env['VECTORS'] = chosen.join('|') || '|';
  await import('../test/processes/godot/vectors-godot.test.ts');
}

/** A file from elsewhere is added at the project's top. */
function pathInProject(file: string): string {
  const inside = [values.project ?? GODOT_CLIENT, GODOT_CLIENT]
    .map((folder) => relative(folder, file))
    .find((path) => !path.startsWith('..') && !isAbsolute(path));
  if (inside === undefined) files[basename(file)] = readFileSync(file);
  return inside?.replaceAll('\\', '/') ?? basename(file);
}
