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
import { sourcesOf } from '../../released/archive.ts';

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

for (const release of ['418a08b', 'a7ee562']) {
  test(`code that ${release} kept or sent gets names that no compiler takes, and both releases load it`, async (t) => {
    const adapters = join(sourcesOf(release), 'src/adapters/node');
    const [keeper, loader] = await Promise.all(
      ['kept-module.ts', 'module-file.ts'].map((name) => import(join(adapters, name))),
    );
    const home = studioOf(t, 4);
    const [file, kept, sent] = [join(home, 'old.ts'), join(home, 'code'), join(home, 'sent')];
    writeFileSync(
      file,
      "import { price } from './prices.ts'; import dice from 'dice'; export default price * dice.sides;",
    );
    const { digest, ...code } = await loader.loadModule(file, '');
    keeper.keepModule(kept, digest, release === '418a08b' ? code.sources : code);
    unpackKept(sent, packKept(kept, digest));
    renameKeptSources(kept);
    for (const folder of [kept, sent])
      assert.deepEqual(
        readdirSync(join(folder, digest)).filter((name) => /\.[jt]s$/.test(name)),
        [],
      );
    assert.equal(keeper.loadKept(kept, digest).default, 24);
    assert.equal(loadKept(sent, digest)['default'], 24);
  });
}

test('earlier releases load code that this one kept, also if it imports bluemarble/feature', async (t) => {
  const home = studioOf(t, 0);
  const [file, kept] = [join(home, 'by-hand.ts'), join(home, 'code')];
  writeFileSync(file, `export { done as default } from '${new URL('../../../src/feature.ts', import.meta.url).href}';`);
  const { digest, ...code } = await loadModule(file, '');
  keepModule(kept, digest, code);
  for (const [commit, path] of [
    ['418a08b', 'adapters/node/kept-module.ts'],
    ['4922014', 'adapters/node/code/kept-module.ts'],
  ] as const) {
    const released = join(sourcesOf(commit), 'src');
    const reader = await import(join(released, path));
    const { done } = await import(join(released, 'base/errors.ts'));
    assert.equal(reader.loadKept(kept, digest).default, done);
  }
});
