// The package as a user has it: installed by npm into a folder of its own, from the archive and from git.
import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import {
  cpSync,
  existsSync,
  globSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  rmSync,
  symlinkSync,
  unlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import test from 'node:test';
import { pathToFileURL } from 'node:url';
import { packInto } from '../../../tools/pack.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { openBrowser, openWindow, withoutBrowser } from '../../support/browser.ts';
import { followMapGame } from '../../support/map-game.ts';
import { unpack } from '../../released/archive.ts';
import { end, folderOf, traded, until, upBy } from '../../support/real-world.ts';
import { untilNight } from '../../support/nightly.ts';

const root = join(import.meta.dirname, '../../..');
const user = mkdtempSync(join(tmpdir(), 'bluemarble-user-'));
process.on('exit', () => rmSync(user, { recursive: true, force: true }));
/** A file that a page lists: its name in the first line, then its source. */
const LISTING = /^```ts\n\/\/ ([a-z.-]+\.ts)\n([^]*?)^```$/gm;
/** Without what npm and the test runner tell their children. */
const environment = Object.fromEntries(
  Object.entries(process.env).filter(([name]) => !/^(?:npm_|NODE_TEST_CONTEXT$)/i.test(name)),
);
const installed = join(user, 'node_modules/bluemarble');
/** What `bluemarble new` makes. */
const game = join(user, 'my-game');
/** The same package under another name, built by npm out of the last commit. */
const fromGit = join(user, 'node_modules/bluemarble-from-git');
/** A runner that is started by another one reports to that alone. */
const { NODE_TEST_CONTEXT: _, ...runnerEnvironment } = environment;
writeFileSync(join(user, 'package.json'), '{ "type": "module" }');
install(await packInto(user));

/** Runs in the user's folder, and returns what it printed. */
function run(file: string, ...words: readonly string[]): string {
  const { status, stdout, stderr } = spawnSync(file, words, {
    cwd: user,
    encoding: 'utf8',
    env: environment,
    maxBuffer: 2 ** 26,
  });
  assert.equal(status, 0, `${file} ${words.join(' ')}\n${stdout}${stderr}`);
  return stdout;
}

function install(what: string): void {
  run('npm', 'install', '--prefer-offline', '--no-audit', '--no-fund', '--loglevel=error', what);
}

function checkTypes(files: readonly string[], ...more: readonly string[]): void {
  const compiler = join(root, 'node_modules/typescript/bin/tsc');
  const options = ['--strict', '--noEmit', '--module', 'nodenext', '--target', 'es2024', '--skipLibCheck'];
  run(process.execPath, compiler, ...options, ...more, ...files);
}

test('the manifest serves users: no scripts, nothing private, no Node of its own', () => {
  const manifest = JSON.parse(readFileSync(join(installed, 'package.json'), 'utf8'));
  for (const key of ['private', 'scripts', 'devDependencies', 'optionalDependencies']) {
    assert.equal(manifest[key], undefined, key);
  }
});

test(
  'the installed command starts a world in which players do things',
  { skip: !withoutBrowser && untilNight },
  async () => {
    const port = String(await freeBasePort());
    const words = [join(installed, 'bin/bluemarble.js'), 'up', '--players', '2', '--port', port];
    const world = spawn(process.execPath, words, { cwd: user, stdio: ['ignore', 'pipe', 'ignore'] });
    const ended = once(world, 'exit');
    let said = '';
    let isDone = false;
    for await (const chunk of world.stdout.setEncoding('utf8')) {
      said += chunk;
      if (isDone || !/per second [1-9]\d* done/.test(said)) continue;
      isDone = true;
      world.kill('SIGINT');
    }
    await ended;
    assert.ok(isDone, said);
    assert.match(said, /ok +no node ended by itself/);
  },
);

test('the installed command opens a killed world of the first release, without a clone', async (t) => {
  const [folder, port] = [folderOf(t), String(await freeBasePort())];
  unpack('8791e2f-killed', folder);
  const world = upBy([join(installed, 'bin/bluemarble.js')], t, folder, ['--port', port, '--players', '2']);
  await until(world, traded(0));
  assert.equal(await end(world, 'SIGTERM'), 0, await world.err);
  assert.match(await world.err, /stored by an earlier release/);
});

test('a new project has the package that made it, and passes its own types and test', () => {
  run(process.execPath, join(installed, 'bin/bluemarble.js'), 'new', 'my-game');
  const { name, dependencies, scripts } = JSON.parse(readFileSync(join(game, 'package.json'), 'utf8'));
  const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  assert.deepEqual([name, dependencies], ['my-game', { bluemarble: `file:bluemarble-${version}.tgz` }]);
  assert.equal(scripts.test, 'tsc && bluemarble test');
  assert.match(readFileSync(join(game, '.gitignore'), 'utf8'), /^node_modules\/\n\.bluemarble\/\n[^]*^\/keys\/$/m);
  assert.match(readFileSync(join(game, '.dockerignore'), 'utf8'), /^keys$/m);
  const { status, stdout, stderr } = spawnSync('npm', ['test'], { cwd: game, encoding: 'utf8', env: environment });
  assert.equal(status, 0, stdout + stderr);
  assert.match(stdout, /pass 1\n/);
});

test('players of a new project see each other wave on its page', { skip: withoutBrowser }, async (t) => {
  const { scripts } = JSON.parse(readFileSync(join(game, 'package.json'), 'utf8'));
  const port = await freeBasePort();
  const words = [...scripts.start.split(' ').slice(1), '--port', String(port)];
  const world = spawn(process.execPath, [join(game, 'node_modules/bluemarble/bin/bluemarble.js'), ...words], {
    cwd: game,
    env: environment,
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const ended = once(world, 'exit');
  t.after(() => world.kill('SIGKILL'));
  const said = text(world.stdout);
  let address: string | undefined;
  for await (const chunk of world.stderr.setEncoding('utf8')) {
    address ??= /The page of your game: (\S+)/.exec(chunk)?.[1];
    if (address !== undefined) break;
  }
  assert.ok(address !== undefined, 'the page has an address');
  const browser = await openBrowser(t);
  const [one, other] = [await openWindow(browser, address), await openWindow(browser, address)];
  for (const { page } of [one, other]) await page.getByRole('status').getByText('You are guest-').waitFor();
  for (const count of [1, 2]) {
    await one.page.getByRole('button').click();
    await other.page.getByRole('listitem').getByText(`: ${count}`).waitFor();
  }
  assert.deepEqual([...one.errors, ...other.errors], []);
  world.kill('SIGINT');
  await ended;
  assert.match(await said, /No problems found/);
});

test('the game with a map passes its types and its test in a new project', { skip: untilNight }, () => {
  followMapGame(game);
  const { status, stdout, stderr } = spawnSync('npm', ['test'], { cwd: game, encoding: 'utf8', env: environment });
  assert.equal(status, 0, stdout + stderr);
  assert.match(stdout, /a cave outlives its server[^]*pass 1\n/);
});

test('what npm installs from git is built, and brings no Node', { skip: untilNight }, (context) => {
  const { status } = spawnSync('git', ['rev-parse', 'HEAD'], { cwd: root });
  if (status !== 0) return context.skip('this tree is no clone');
  install(`bluemarble-from-git@git+${pathToFileURL(root)}`);
  const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  assert.equal(run(process.execPath, join(fromGit, 'bin/bluemarble.js'), '--version').trim(), version);
  for (const home of [installed, fromGit])
    for (const page of ['dashboard', 'console']) assert.ok(existsSync(join(home, 'dist', page, 'main.js')), home);
  const packages = readdirSync(join(user, 'node_modules'));
  assert.deepEqual(
    packages.filter((name) => name.startsWith('node-')),
    [],
  );
});

test('what pnpm installs from git is built, too', { skip: untilNight || !existsSync(join(root, '.git')) }, () => {
  const project = mkdtempSync(join(user, 'pnpm-'));
  const address = `git+${pathToFileURL(root)}#${run('git', '-C', root, 'rev-parse', 'HEAD').trim()}`;
  writeFileSync(join(project, 'package.json'), '{ "type": "module" }');
  writeFileSync(join(project, 'pnpm-workspace.yaml'), `allowBuilds: { "bluemarble@${address}": true }`);
  run('npx', '--yes', 'pnpm@12', '--dir', project, 'add', address);
  cpSync(join(root, 'bin/new-game'), join(project, 'game'), { recursive: true });
  assert.match(
    run(join(project, 'node_modules/.bin/bluemarble'), 'world', 'topology', '--world', join(project, 'game/world.ts')),
    /"waves"/,
  );
});

for (const name of ['bluemarble', 'bluemarble/client', 'bluemarble/raft', 'bluemarble/feature', 'bluemarble/test']) {
  test(`${name} can be imported where types are not stripped`, () => {
    const program = `console.log(Object.keys(await import('${name}')).length > 0)`;
    const said = run(process.execPath, '--no-strip-types', '--input-type=module', '--eval', program);
    assert.equal(said, 'true\n');
  });
}

test('a studio’s files and the program share one copy of every exported class', (t) => {
  // The hooks need this optional package.
  const react = join(user, 'node_modules/react');
  symlinkSync(join(import.meta.dirname, '../../../node_modules/react'), react);
  t.after(() => unlinkSync(react));
  const { exports } = JSON.parse(readFileSync(join(installed, 'package.json'), 'utf8')) as {
    readonly exports: Readonly<Record<string, unknown>>;
  };
  const entries = Object.keys(exports)
    .filter((name) => !name.endsWith('.json'))
    .map((name) => `bluemarble${name.slice(1)}`);
  const program = `const found = new Map();
for (const entry of ${JSON.stringify(entries)}) {
  for (const [name, value] of Object.entries(await import(entry))) found.set(name, (found.get(name) ?? new Set()).add(value));
}
console.log(found.has('InvalidInputError'), ...[...found].filter(([, copies]) => copies.size > 1).map(([name]) => name));`;
  assert.equal(run(process.execPath, '--input-type=module', '--eval', program), 'true\n');
  // The program tells this class from faults of its own by `instanceof`, and then ends with a sentence and code 2.
  const faulty = `import { InvalidInputError } from 'bluemarble/feature';
export default [{ get name() { throw new InvalidInputError('thrown by the studio'); } }];`;
  writeFileSync(join(user, 'faulty.mjs'), faulty);
  const words = [join(installed, 'bin/bluemarble.js'), 'world', 'topology', '--world', './faulty.mjs'];
  const { status, stderr } = spawnSync(process.execPath, words, { cwd: user, encoding: 'utf8', env: environment });
  assert.deepEqual([status, stderr.includes("faulty.mjs can't be run: thrown by the studio")], [2, true], stderr);
});

test('a studio’s test of its world runs in Node’s own runner, and tells what happened when it fails', () => {
  cpSync(join(root, 'examples/auction.ts'), join(user, 'auctions.ts'));
  const tests = `import assert from 'node:assert/strict';
import test from 'node:test';
import { simulate } from 'bluemarble/test';
import auctions from './auctions.ts';

const auctionWith = (sum: number) => simulate(auctions, { seed: 7 }, async (game) => {
  const [ann, bob] = [await game.player('ann'), await game.player('bob', 'asia')];
  const { lot } = await ann.auction.open({ title: 'a rope' }).orThrow();
  game.kill('leader of economy');
  await bob.auction.bid({ lot, gold: 50 }).orThrow();
  await game.pass('2 h');
  assert.equal((await ann.holdings.mine().orThrow()).gold, sum);
  game.check();
});
test('the bidder pays', () => auctionWith(1_050));
test('nobody pays', () => auctionWith(1_000));
`;
  writeFileSync(join(user, 'auctions.test.ts'), tests);
  const types = ['--types', 'node', '--typeRoots', join(root, 'node_modules/@types')];
  checkTypes(['auctions.test.ts'], '--allowImportingTsExtensions', '--verbatimModuleSyntax', ...types);
  const words = ['--test', '--test-reporter=tap', 'auctions.test.ts'];
  const { status, stdout } = spawnSync(process.execPath, words, {
    cwd: user,
    encoding: 'utf8',
    env: runnerEnvironment,
  });
  assert.equal(status, 1, stdout);
  assert.match(stdout, /^ok 1 - the bidder pays$/m);
  assert.match(stdout, /^not ok 2 - nobody pays$[^]*seed 7: [^]*the leader of economy is killed[^]*auction\.bid\(/m);
});

test('a client where there is no WebSocket says what to hand in', () => {
  const program = `import { connect } from 'bluemarble/client';
try { connect({ urls: ['ws://127.0.0.1:1/v1/ws'] }); } catch (error) { console.log(error.message); }`;
  const words = ['--no-experimental-websocket', '--input-type=module', '--eval', program];
  assert.match(run(process.execPath, ...words), /^there is no WebSocket here: hand one in as `WebSocket`/);
});

test('every document that the sources and the README name is in the package', () => {
  const files = readdirSync(join(installed, 'dist'), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.js'))
    .map((name) => join(installed, 'dist', name));
  const named = [...files, join(installed, 'README.md')].flatMap((file) =>
    [...readFileSync(file, 'utf8').matchAll(/\bdocs\/[\w/-]+\.md\b/g)].map(([path]) => path),
  );
  assert.ok(named.includes('docs/reference/histories.md'));
  for (const path of new Set(named)) assert.ok(existsSync(join(installed, path)), path);
});

test('the files of the recipes are checked strictly', () => {
  const pages = [
    'build/features',
    'build/across-logs',
    'reference/holdings',
    'reference/hooks',
    'reference/events',
  ].map((page) => `docs/${page}.md`);
  const listed = pages.flatMap((page) => [...readFileSync(join(installed, page), 'utf8').matchAll(LISTING)]);
  const names = listed.map(([, name = '']) => name);
  assert.deepEqual(names, ['dailies.ts', 'forest.ts', 'auction.ts', 'ladder.ts', 'potions.ts']);
  for (const [, name = '', source = ''] of listed) writeFileSync(join(user, name), source);
  checkTypes(names, '--allowImportingTsExtensions', '--verbatimModuleSyntax');
});

test('the package declares all that its exports need, and nothing else', () => {
  const { exports } = JSON.parse(readFileSync(join(installed, 'package.json'), 'utf8'));
  const entries = Object.values<{ readonly types?: string }>(exports).flatMap(({ types }) =>
    types ? join(installed, types) : [],
  );
  const traced = run(
    process.execPath,
    join(root, 'node_modules/typescript/bin/tsc'),
    '--listFilesOnly',
    '--traceResolution',
    '--module',
    'nodenext',
    ...entries,
  );
  assert.deepEqual(traced.match(/Module name '\.[^']*' was not resolved/g), null);
  const unused = globSync('dist/**/*.d.ts', { cwd: installed }).filter(
    (name) => !traced.includes(`bluemarble/${name}\n`),
  );
  assert.deepEqual(unused, []);
});

test('a world file imports its data with types, in the package’s commands and in plain Node', () => {
  for (const name of ['vendor.ts', 'data']) cpSync(join(root, 'examples', name), join(user, name), { recursive: true });
  const source = `import assert from 'node:assert/strict';
import { ITEMS } from './vendor.ts';
const price: number | undefined = ITEMS.get('axe')?.price;
assert.equal(price, 120);
// @ts-expect-error The table has no such column.
assert.equal(ITEMS.get('axe')?.cost, undefined);`;
  writeFileSync(join(user, 'vendor.test.ts'), source);
  const node = ['--typeRoots', join(root, 'node_modules/@types'), '--types', 'node'];
  checkTypes(['vendor.test.ts'], ...node, '--allowImportingTsExtensions');
  const command = join(installed, 'bin/bluemarble.js');
  assert.match(run(process.execPath, command, 'test', 'vendor.test.ts'), /pass 1\n/);
  run(process.execPath, command, 'run', 'vendor.test.ts');
  run(process.execPath, '--import', 'bluemarble/register', 'vendor.test.ts');
});

test('the feature of docs/reference/feature-interface.md is checked strictly', async (t) => {
  const page = readFileSync(join(installed, 'docs/reference/feature-interface.md'), 'utf8');
  const listed = [...page.matchAll(LISTING)];
  assert.deepEqual(
    listed.map(([, name]) => name),
    ['auction.ts', 'my-world.ts', 'play.ts', 'eggs.ts'],
  );
  for (const [, name = '', source = ''] of listed) writeFileSync(join(user, name), source);
  checkTypes(['my-world.ts', 'play.ts', 'eggs.ts'], '--allowImportingTsExtensions', '--verbatimModuleSyntax');
  await t.test('and keeps its promise when simulated', { skip: untilNight }, () => {
    const words = ['fault', 'sim', '--world', './my-world.ts', '--seeds', '1', '--chaos', '3s'];
    const said = run(process.execPath, join(installed, 'bin/bluemarble.js'), ...words);
    assert.match(said, /every guarantee was kept\ndecided calls of your features: auction [1-9]\d*\n$/);
  });
});

test('the feature of the README is checked strictly and sells torches when simulated', () => {
  const [, source = ''] = /^```ts\n([^]*?)^```$/m.exec(readFileSync(join(installed, 'README.md'), 'utf8')) ?? [];
  writeFileSync(join(user, 'shop.ts'), source);
  checkTypes(['shop.ts'], '--verbatimModuleSyntax');
  const words = ['fault', 'sim', '--world', './shop.ts', '--seeds', '1', '--chaos', '3s'];
  const said = run(process.execPath, join(installed, 'bin/bluemarble.js'), ...words);
  assert.match(said, /every guarantee was kept\ndecided calls of your features: shop [1-9]\d*\n$/);
});

test('the types reach a user who checks strictly', () => {
  const program = "import { connect } from 'bluemarble/client';\nimport 'bluemarble';\nvoid connect;\n";
  writeFileSync(join(user, 'game.ts'), program);
  checkTypes(['game.ts']);
});
