// Each template, installed from the archive and from git, passes its tests and runs with its page and its bots.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { after, type TestContext } from 'node:test';
import { pathToFileURL } from 'node:url';
import { stripVTControlCharacters } from 'node:util';
import { TEMPLATES } from '../../../src/cli/project-files.ts';
import { packInto } from '../../../tools/pack.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { untilNight } from '../../support/nightly.ts';
import { PROGRAM, runCommand } from '../../support/program.ts';
import { allUp, end, until, upBy } from '../../support/real-world.ts';
import { serve } from '../../support/vite-project.ts';

const ROOT = join(import.meta.dirname, '../../..');
const TESTS = { waves: 1, quest: 9, homestead: 7, three: 5, godot: 5 };
const user = mkdtempSync(join(tmpdir(), 'bm-new-'));
after(() => rmSync(user, { recursive: true, force: true }));
/** A user's shell lacks what npm and the test runner tell their children. */
const env = Object.fromEntries(
  Object.entries(process.env).filter(([name]) => !/^(?:npm_|NODE_TEST_CONTEXT$)/i.test(name)),
);
let archive: Promise<string> | undefined;

function run(cwd: string, program: string, ...words: string[]): string {
  const { status, stdout, stderr } = spawnSync(program, words, { cwd, encoding: 'utf8', env });
  assert.equal(status, 0, stdout + stderr);
  return stdout;
}

async function runProject(t: TestContext, template: keyof typeof TESTS, from: string): Promise<void> {
  const game = join(mkdtempSync(join(user, 'a')), 'game');
  run(user, process.execPath, ...PROGRAM, 'new', game, '--template', template, '--from', from);
  if (template === 'three') return runWithVite(t, game, TESTS[template]);
  assert.match(run(game, 'npm', 'test'), new RegExp(`pass ${TESTS[template]}\\b`));

  const start: string = JSON.parse(readFileSync(join(game, 'package.json'), 'utf8')).scripts.start;
  const words = start.split(' ').map((word) => (word.startsWith('./') ? join(game, word) : word));
  const program = [join(game, 'node_modules/bluemarble/bin/bluemarble.js')];
  const world = upBy(program, t, join(game, '.bluemarble'), [...words.slice(2), '--port', `${await freeBasePort()}`]);
  await until(world, (view) => allUp(view) && view.nodes.length === 3);
  if (words.includes('--bots')) await until(world, ({ regions }) => regions.some(({ players }) => players > 0));
  if (template === 'godot') checkGodotProject(game);
  else {
    const { out: page } = await runCommand(['world', 'dashboard', '--game', '--data', world.folder]);
    for (const path of ['', 'main.ts', 'bluemarble/client/index.js', 'bluemarble/client/stores/index.js'])
      assert.ok((await fetch(page + path)).ok, path);
  }
  await end(world, 'SIGINT');
  assert.match(await world.out, /No problems found/);
}

/** `godot-template.test.ts` plays it in the engine. */
function checkGodotProject(game: string): void {
  const filesIn = (folder: string) => readdirSync(folder, { recursive: true, encoding: 'utf8' }).sort();
  const addon = join(game, 'game/addons');
  const packaged = join(game, 'node_modules/bluemarble/clients/godot/addons');
  assert.ok(filesIn(addon).includes(join('bluemarble', 'client.gd')));
  assert.match(readFileSync(join(game, 'game/world.gd'), 'utf8'), /^class_name GameWorld\b/m);
  // An update leaves no script of the former version behind.
  writeFileSync(join(addon, 'bluemarble/former.gd'), '');
  run(game, 'npm', 'run', 'godot');
  assert.deepEqual(filesIn(addon), filesIn(packaged));
}

/** `npm test` also checks the types of the page. `three-template.test.ts` plays it in browsers. */
async function runWithVite(t: TestContext, game: string, tests: number): Promise<void> {
  assert.match(stripVTControlCharacters(run(game, 'npm', 'test')), new RegExp(`Tests +${tests} passed`));
  const [port, config] = [await freeBasePort(), join(game, 'vite.config.ts')];
  writeFileSync(config, readFileSync(config, 'utf8').replace('ping:', `port: ${port}, ping:`));
  const vite = await serve(t, game, port);
  // Vite serves the page only once the world runs.
  assert.match(await (await fetch(vite.url)).text(), /BLUEMARBLE_URL = "ws:/);
  for (const path of ['page/main.ts', 'level/valley.glb']) assert.ok((await fetch(vite.url + path)).ok, path);
  vite.child.kill();
  await vite.ended;
}

// `phaser-template.test.ts` runs that template.
for (const template of TEMPLATES.filter((each) => each !== 'phaser')) {
  test(`a project from the archive runs the template ${template}`, { skip: untilNight }, async (t) =>
    runProject(t, template, await (archive ??= packInto(user))),
  );

  const skip = untilNight || (!existsSync(join(ROOT, '.git')) && 'this tree is no clone');
  test(`a project from git runs the template ${template}`, { skip }, (t) =>
    runProject(t, template, `git+${pathToFileURL(ROOT)}#${run(ROOT, 'git', 'rev-parse', 'HEAD').trim()}`),
  );
}
