// The world keeps a world file's imports and reads with its code, and counts them in its digest. It keeps no secrets.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import test, { type TestContext } from 'node:test';
import { CODE_BYTES_MAX } from '../../../src/adapters/node/code/code-size.ts';
import { keepModule, loadKept, packKept, settleKept, unpackKept } from '../../../src/adapters/node/code/kept-module.ts';
import { type LoadedModule, loadModule } from '../../../src/adapters/node/code/module-file.ts';
import { testProject } from '../../../src/adapters/node/code/studio-project.ts';
import { proveKept, readWorldFile } from '../../../src/host/core/world-file.ts';
import { PROGRAM } from '../../support/program.ts';
import { studioFolder } from '../../support/studio-folder.ts';

const HEAD = `import fs, { readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
const beside = (name) => new URL(name, import.meta.url);
`;

function projectOf(t: TestContext, files: Readonly<Record<string, string>>, name: string = 'game [v2] (new) {a,b}') {
  const studio = studioFolder(t);
  const [home, kept] = [join(studio, name), join(studio, 'code')];
  const write = (file: string, text: string): void => {
    mkdirSync(dirname(join(home, file)), { recursive: true });
    writeFileSync(join(home, file), text);
  };
  for (const [file, text] of Object.entries(files)) write(file, text);
  const file = join(home, 'world.ts');
  const keep = async (): Promise<LoadedModule> => {
    const loaded = await loadModule(file, '');
    keepModule(kept, loaded.digest, loaded);
    return loaded;
  };
  return { studio, home, kept, file, write, keep };
}

/** Each way sets `seen.price` out of `prices/sword.csv`. RELATIVE is that file's path from the working folder. */
const WAYS: Readonly<Record<string, string>> = {
  'a relative path': "seen.price = readFileSync(RELATIVE, 'utf8');",
  'the working folder': 'seen.price = String(fs.readFileSync(join(process.cwd(), RELATIVE)));',
  'a URL': "seen.price = readFileSync(beside('./prices/sword.csv'), { encoding: 'utf8' });",
  'a listing of its folder': `const folder = join(import.meta.dirname, 'prices');
    for (const entry of fs.readdirSync(folder, { withFileTypes: true })) {
      const path = join(entry.parentPath, entry.name);
      if (fs.existsSync(path) && fs.statSync(path).isFile()) seen.price = readFileSync(path, 'utf8');
    }`,
  'a descriptor': `const open = fs.openSync(beside('prices/sword.csv'));
    seen.price = readFileSync(open, 'utf8');
    fs.closeSync(open);`,
  'one promise after another': `void (async () => {
    const [name] = await fs.promises.readdir(beside('prices'));
    seen.price = await readFile(beside('prices/' + name), 'utf8');
  })();`,
  'a callback': "fs.readFile(RELATIVE, 'utf8', (_error, text) => (seen.price = text));",
  'a stream': "fs.createReadStream(beside('prices/sword.csv'), 'utf8').on('data', (text) => (seen.price = text));",
  'a package': 'seen.price = pricing.price;',
};

for (const [way, read] of Object.entries(WAYS)) {
  test(`a price that is read by ${way} stays with the code, and another price is other code`, async (t) => {
    const { home, kept, write, keep } = projectOf(t, {
      'node_modules/pricing/index.js': "exports.price = require('./lib/read');",
      'node_modules/pricing/lib/read.js':
        "module.exports = require('fs').readFileSync(__dirname + '/../../../prices/sword.csv', 'utf8');",
    });
    const path = JSON.stringify(relative('.', join(home, 'prices/sword.csv')));
    const imports = way === 'a package' ? "import pricing from 'pricing';" : '';
    write('world.ts', `${HEAD}${imports} const RELATIVE = ${path}; const seen = {}; ${read} export default seen;`);
    const digests = new Map<string, string>();
    for (const price of ['5', '500']) {
      write('prices/sword.csv', price);
      digests.set((await keep()).digest, price);
    }
    assert.equal(digests.size, 2);
    rmSync(home, { recursive: true });
    const elsewhere = `${kept}-elsewhere`;
    for (const digest of digests.keys()) unpackKept(elsewhere, packKept(kept, digest));
    await settleKept(elsewhere);
    for (const [digest, price] of digests) assert.deepEqual(loadKept(elsewhere, digest)['default'], { price });
  });
}

test('a file that was missing stays missing for the code that missed it', async (t) => {
  const world = `${HEAD} let sale = 'none';
    try { sale = readFileSync(beside('sale.csv'), 'utf8'); } catch (error) { sale = error.code; }
    export default [sale, fs.existsSync(beside('sale.csv'))];`;
  const { kept, write, keep } = projectOf(t, { 'world.ts': world });
  const { digest } = await keep();
  write('sale.csv', 'half');
  assert.deepEqual(loadKept(kept, digest)['default'], ['ENOENT', false]);
  assert.notEqual((await keep()).digest, digest);
});

test('secrets are neither kept nor counted: kept code reads those of today', async (t) => {
  const secrets = (value: string): Readonly<Record<string, string>> => ({
    '.env': `STEAM=${value}`,
    '.env.production': `STEAM=${value}`,
    'apple.p8': value,
    'steam-key.txt': value,
    'secrets/steam': value,
    'secrets/apple/prod.json': value,
    'mail.json': `{ "password": "${value}" }`,
    'archive.txt': `postgres://game:${value}@db/world`,
    'signer.txt': `-----BEGIN EC PRIVATE KEY-----\n${value}`,
    'settings.json': `{ "apiKey": "${value}" }`,
  });
  const names = [...Object.keys(secrets('')), 'linked.txt', 'secret-rooms.csv'];
  const world = `${HEAD} export default ${JSON.stringify(names)}.map((name) => readFileSync(beside(name), 'utf8'));`;
  const { home, kept, write, keep } = projectOf(t, {
    ...secrets('hush-hush-1'),
    'secret-rooms.csv': 'cellar',
    'world.ts': world,
  });
  symlinkSync(join(home, '.env'), join(home, 'linked.txt'));
  const { digest, reads } = await keep();
  assert.equal(reads.leftOut.length, names.length - 1, 'the author hears of each');
  const stored = readdirSync(join(kept, digest)).map((name) => readFileSync(join(kept, digest, name), 'utf8'));
  assert.ok(stored.includes('cellar'));
  assert.doesNotMatch(stored.join(), /hush/);
  const rotated = secrets('hush-hush-2');
  for (const [name, text] of Object.entries(rotated)) write(name, text);
  assert.equal((await keep()).digest, digest);
  assert.deepEqual(loadKept(kept, digest)['default'], [...Object.values(rotated), rotated['.env'], 'cellar']);
});

test('each load keeps all files of a package, also where two folders have a file of one name', async (t) => {
  const { home, kept, write, keep } = projectOf(t, {
    'node_modules/dice/package.json': '{ "type": "module", "exports": "./index.js" }',
    'node_modules/dice/index.js': "export { sides } from './sides.js';",
    'node_modules/dice/sides.js': 'export const sides = 6;',
    'node_modules/coins/index.js': "exports.faces = [require('./a/one'), require('./a/two'), require('./b/one')];",
    'node_modules/coins/a/one.js': "module.exports = require('./face');",
    'node_modules/coins/a/two.js': "module.exports = require('./face');",
    'node_modules/coins/b/one.js': "module.exports = require('./face');",
    'node_modules/coins/a/face.js': "module.exports = 'heads';",
    'node_modules/coins/b/face.js': "module.exports = 'tails';",
  });
  const digests = [];
  for (const save of [0, 1, 2]) {
    write(
      'world.ts',
      `import { sides } from 'dice'; import { faces } from 'coins'; export default [${save}, sides, ...faces];`,
    );
    digests.push((await keep()).digest);
  }
  rmSync(home, { recursive: true });
  for (const [save, digest] of digests.entries()) {
    assert.deepEqual(loadKept(kept, digest)['default'], [save, 6, 'heads', 'heads', 'tails']);
  }
});

test('a load that fails names the place of the missing package, so that its installation is noticed', async (t) => {
  const { home, file } = projectOf(t, { 'world.ts': "import 'dice';" });
  const found: string[] = [];
  await assert.rejects(loadModule(file, '', { found: (path) => found.push(path) }), /dice/);
  assert.ok(found.some((path) => path.endsWith(join(relative(dirname(home), home), 'node_modules/dice'))));
});

test('a file whose kept copy would not load is refused with what to do', async (t) => {
  const world = (line: string): string => `${HEAD} import { feature, t, table, world } from 'bluemarble'; ${line}
    export default world({ notes: feature('linearizable', { notes: table({ id: t.id }) }).queries({ none: () => 0 }) });`;
  const { file, write } = projectOf(t, { 'world.ts': world('') });
  await proveKept(await readWorldFile(file));
  write('world.ts', world("fs.opendirSync(beside('.')).closeSync();"));
  await assert.rejects(proveKept(await readWorldFile(file)), /copy that servers would run doesn't.*readFileSync/);
  write('world.ts', world('await 0;'));
  await assert.rejects(proveKept(await readWorldFile(file)), /awaits something on its top level/);
  write('huge.json', JSON.stringify('x'.repeat(CODE_BYTES_MAX)));
  write('world.ts', world("import './huge.json' with { type: 'json' };"));
  await assert.rejects(proveKept(await readWorldFile(file)), /exceed 45 MB/);
});

test('kept code loads through a symbolic link', async (t) => {
  const { studio, kept, keep } = projectOf(t, {
    'world.ts': "export { default } from './price.ts';",
    'price.ts': 'export default 5;',
  });
  const { digest } = await keep();
  // Earlier releases recorded no places.
  const contents = join(kept, 'earlier', 'module.json');
  cpSync(join(kept, digest), dirname(contents), { recursive: true });
  writeFileSync(contents, readFileSync(contents, 'utf8').replaceAll(/"place": .*/g, ''));
  symlinkSync(kept, join(studio, 'link'), 'junction');
  for (const each of [digest, 'earlier']) assert.equal(loadKept(join(studio, 'link'), each)['default'], 5);
});

test('line ends, a byte order mark and the folder of the project leave the digest as it is', async (t) => {
  const digests = new Set<string>();
  for (const [name, start, end] of [
    ['one', '', '\n'],
    ['two', '', '\r\n'],
    ['three', '\ufeff', '\r\n'],
  ]) {
    const files = { 'world.ts': `${start}import './lib/price.ts';${end}`, 'lib/price.ts': `export {};${end}` };
    digests.add((await projectOf(t, files, name).keep()).digest);
  }
  assert.equal(digests.size, 1);
});

test('a failing test fails in a folder whose name has brackets', async (t) => {
  const { home, file } = projectOf(t, {
    'package.json': '{ "scripts": { "test": "bluemarble test" } }',
    'price.test.mjs':
      "import test from 'node:test'; test('the price is right', () => { throw new Error('too dear'); });",
  });
  const tests = await testProject(file);
  assert.match(tests.kind === 'failed' ? tests.text : tests.kind, /too dear/);
  const { NODE_TEST_CONTEXT: _, ...env } = process.env;
  const named = spawnSync(process.execPath, [...PROGRAM, 'test', join(home, 'price.test.mjs')], {
    env,
    encoding: 'utf8',
  });
  assert.match(named.stdout, /too dear/, 'also if its whole path is named');
});
