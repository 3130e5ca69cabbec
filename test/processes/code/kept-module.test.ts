import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import {
  keepModule,
  keptModules,
  loadKept,
  packKept,
  renameKeptSources,
  unpackKept,
} from '../../../src/adapters/node/code/kept-module.ts';
import { loadModule } from '../../../src/adapters/node/code/module-file.ts';
import { PREVIOUS, sourcesOf, unpack } from '../../released/archive.ts';

const FEATURE = new URL('../../../src/base/errors.ts', import.meta.url).href;

function studioOf(t: TestContext, rule: number): string {
  const home = mkdtempSync(join(tmpdir(), 'bluemarble-studio-'));
  t.after(() => rmSync(home, { recursive: true, force: true }));
  mkdirSync(join(home, 'node_modules', 'dice'), { recursive: true });
  writeFileSync(join(home, 'node_modules', 'dice', 'index.js'), 'exports.sides = 6;');
  writeFileSync(join(home, 'prices.ts'), `export const price: number = ${rule};`);
  const world = [
    "import { price } from './prices.ts';",
    "import dice from 'dice';",
    `import { InvalidInputError } from '${FEATURE}';`,
    'export default { price, sides: dice.sides, InvalidInputError };',
  ];
  writeFileSync(join(home, 'my-world.ts'), world.join('\n'));
  return home;
}

test('kept code runs as it was, with all that it imported, when the studio has changed or lost its files', async (t) => {
  const { InvalidInputError } = await import('../../../src/base/errors.ts');
  const kept = join(studioOf(t, 0), 'code');
  const digests = [];
  for (const rule of [1, 2]) {
    const home = studioOf(t, rule);
    const { digest, ...code } = await loadModule(join(home, 'my-world.ts'), '');
    keepModule(kept, digest, code);
    keepModule(kept, digest, code);
    digests.push(digest);
    rmSync(home, { recursive: true });
  }
  assert.deepEqual([...keptModules(kept)].sort(), [...digests].sort());
  for (const [place, digest] of digests.entries()) {
    const { default: world } = loadKept(kept, digest);
    assert.deepEqual(world, { price: place + 1, sides: 6, InvalidInputError });
  }
});

test('code that was kept by the built program is run by the sources, and the other way round', async (t) => {
  const { InvalidInputError } = await import('../../../src/base/errors.ts');
  const home = studioOf(t, 3);
  const kept = join(home, 'code');
  const { digest, ...code } = await loadModule(join(home, 'my-world.ts'), '');
  keepModule(kept, digest, code);
  const contents = join(kept, digest, 'module.json');
  const asBuilt = readFileSync(contents, 'utf8').replace('base/errors.ts', 'base/errors.js');
  assert.match(asBuilt, /errors\.js/);
  writeFileSync(contents, asBuilt);
  assert.deepEqual(loadKept(kept, digest)['default'], { price: 3, sides: 6, InvalidInputError });
});

test('code that was never kept is refused by a sentence that says what to restore', (t) => {
  const kept = join(studioOf(t, 0), 'code');
  assert.throws(() => loadKept(kept, 'abc'), /code.abc.module\.json can't be read.*restore/);
});

test('code that 05569ab kept or sent gets names that no compiler takes, and still loads', (t) => {
  const home = studioOf(t, 0);
  const [kept, sent] = [join(home, 'code'), join(home, 'sent')];
  unpack('05569ab-shards', home);
  const [digest = ''] = keptModules(kept);
  const sourcesIn = (folder: string) => readdirSync(join(folder, digest)).filter((name) => /\.[jt]s$/.test(name));
  assert.deepEqual(sourcesIn(kept), ['0.ts']);
  unpackKept(sent, packKept(kept, digest));
  renameKeptSources(kept);
  for (const folder of [kept, sent]) {
    assert.deepEqual(sourcesIn(folder), []);
    assert.ok(Array.isArray(loadKept(folder, digest)['default']));
  }
});

test('0.4.0 loads former code that this release kept, and refuses new code with a sentence', async (t) => {
  const home = studioOf(t, 0);
  const [file, kept] = [join(home, 'by-hand.ts'), join(home, 'code')];
  writeFileSync(file, `export { done as default } from '${new URL('../../../src/feature.ts', import.meta.url).href}';`);
  const [former, newest] = [await loadModule(file, '', { formerLevel: 2 }), await loadModule(file, '')];
  for (const code of [former, newest]) keepModule(kept, code.digest, code);
  const released = join(sourcesOf(PREVIOUS), 'src');
  const reader = await import(join(released, 'adapters/node/code/kept-module.ts'));
  const { done } = await import(join(released, 'base/errors.ts'));
  assert.equal(reader.loadKept(kept, former.digest).default, done);
  assert.throws(() => reader.loadKept(kept, newest.digest), /Start this world with a newer BlueMarble/);
});
