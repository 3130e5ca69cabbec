// A process frees the code that publishes have replaced, and loads it again if a replay needs it.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { keepModule, loadKept, tryKept } from '../../../src/adapters/node/code/kept-module.ts';
import { loadModule, type ModuleCode } from '../../../src/adapters/node/code/module-file.ts';
import { stepsTaken, withinSteps } from '../../../src/base/step-budget.ts';
import { keptNamed, loadedDigests } from '../../../src/host/core/kept-code.ts';
import { readWorldFile, unkeptNotes } from '../../../src/host/core/world-file.ts';
import { EntryWork, type EntryWorkOptions } from '../../../src/world/core/entry-work.ts';
import type { FeatureRegistry } from '../../../src/world/core/feature-versions.ts';
import { collectGarbage, liveBytes } from '../../support/freed.ts';
import { studioFolder } from '../../support/studio-folder.ts';
import { waitUntil } from '../../support/wait-until.ts';

const WORLD = `import { readFileSync } from 'node:fs';
import { feature, table, t, world } from 'bluemarble';
import prices from './prices.json';
export const facts: unknown[] = [prices.torch, readFileSync(new URL('motto.txt', import.meta.url), 'utf8')];
export const fail = () => { throw new Error('no'); };
const shop = feature('linearizable', { torches: table({ id: t.id }) }).queries({ price: () => prices.torch });
export default world({ shop }, { stock: [] });`;

async function studio(t: TestContext, files: Readonly<Record<string, string>>) {
  const home = studioFolder(t);
  for (const [name, text] of Object.entries(files)) writeFileSync(join(home, name), text);
  return { home, folder: join(home, 'code'), code: await loadModule(join(home, 'world.ts'), '') };
}

function keepAndLoad(folder: string, digest: string, code: ModuleCode) {
  keepModule(folder, digest, code);
  return loadKept(folder, digest);
}

/** Loads three more versions, and waits until the process has freed `run` of version `a`. */
async function replace(folder: string, code: ModuleCode): Promise<void> {
  const run = new WeakRef(Object(loadKept(folder, 'a')['run']));
  for (const digest of 'bcd') keepAndLoad(folder, digest, code);
  await waitUntil('the replaced version is freed', async () => {
    await collectGarbage();
    return run.deref() === undefined;
  });
}

test('old versions are freed unless one of their functions is in use, and load again with the same data', async (t) => {
  const { home, folder, code } = await studio(t, {
    'world.ts': WORLD,
    'prices.json': '{ "torch": 5 }',
    'motto.txt': 'burn',
  });
  writeFileSync(join(home, 'motto.txt'), 'edited');
  const versions = [...'abcdefgh'].map((digest) => {
    keepModule(folder, digest, code);
    return { digest, facts: new WeakRef(Object(loadKept(folder, digest)['facts'])) };
  });
  const used = loadKept(folder, 'c')['fail'] as () => never;
  await waitUntil('only the first, the used and the newest versions are left', async () => {
    await collectGarbage();
    return versions.flatMap(({ digest, facts }) => (facts.deref() ? digest : [])).join('') === 'acfgh';
  });
  assert.equal(loadKept(folder, 'c')['fail'], used);
  assert.throws(used, { stack: /world\.ts:5:35/ });
  for (const { digest } of versions) assert.deepEqual(loadKept(folder, digest)['facts'], [5, 'burn']);
});

test('code with CommonJS is freed, and both loaders give it the same results, steps and stack traces', async (t) => {
  const { folder, code } = await studio(t, {
    'world.ts': `import { order } from './first.ts';
      import * as dice from './dice.cjs';
      export { run } from './dice.cjs';
      export const options = { apiLevel: 4 };
      export const facts = [order, Object.keys(dice), dice.sides, dice.default.hidden, dice.loaded, dice.rolled];`,
    'first.ts': "export const order = Reflect.set(globalThis, 'diceOrder', ['first']) && Object(globalThis).diceOrder;",
    'dice.cjs': `diceOrder.push('dice');
      /** @type {import('./inner.cjs')} */
      const inner = require('./inner.cjs');
      module.exports = { ...require('./inner.cjs'), ['hid' + 'den']: ++inner.loads };
      module.exports.loaded = [Date.now(), module.parent === undefined, typeof require('bluemarble').world];
      module.exports.rolled = Math.random();
      module.exports.then = () => {};`,
    'inner.cjs': `exports.loads = 0;
      exports.sides = require('./sides.json');
      exports.run = () => { for (let side = 0; side < require('./sides.json'); side++); return new Error('no'); };`,
    'sides.json': '6',
  });
  const names = ['default', 'loaded', 'loads', 'module.exports', 'rolled', 'run', 'sides', 'then'];
  const observe = (digest: string) => {
    const { facts, run } = loadKept(folder, digest) as { facts: unknown[]; run(): Error };
    const [stack, steps] = withinSteps('run', 1_000, () => [run().stack?.split('\n', 2).join(), stepsTaken()] as const);
    return structuredClone({ facts, stack: stack?.replace(join(folder, digest), ''), steps });
  };
  // 0.3.0 kept no names, so Node.js loads such code.
  keepModule(folder, 'old', { ...code, sources: code.sources.map((each) => ({ ...each, exportNames: undefined })) });
  keepModule(folder, 'a', code);
  const byNode = observe('old');
  assert.deepEqual(byNode.facts.slice(0, -1), [['first', 'dice'], names, 6, 1, [0, true, 'function']]);
  assert.deepEqual(observe('a'), byNode);
  await replace(folder, code);
  assert.deepEqual(observe('a'), byNode);
});

test('V8 keeps no text of freed CommonJS', async (t) => {
  const textBytes = 500_000;
  const { folder, code } = await studio(t, {
    'world.ts': "export { run } from './long.cjs';",
    'long.cjs': `exports.run = () => {}; // ${'x'.repeat(textBytes)}`,
  });
  for (const digest of 'abcd') keepAndLoad(folder, digest, code);
  const before = await liveBytes();
  for (const digest of 'efghijklmn') keepAndLoad(folder, digest, code);
  await waitUntil('the heap is level', async () => (await liveBytes()) - before < 4 * textBytes);
});

const HARMLESS_MENTIONS = {
  '`import(` only in a type': "export const run = (): import('node:assert').AssertionError | Error => new Error('no');",
  '`createRequire` only in a comment': 'export const run = () => {}; // This needs no createRequire.',
  '`createRequire` only in a type': "import type { createRequire } from 'node:module'; export const run = () => {};",
};

for (const [what, world] of Object.entries(HARMLESS_MENTIONS)) {
  test(`code that has ${what} is freed`, async (t) => {
    const { folder, code } = await studio(t, { 'world.ts': world });
    for (const digest of ['first', 'a']) keepAndLoad(folder, digest, code);
    await replace(folder, code);
  });
}

test('code that loads modules by itself is freed, and gets the same answers from both loaders', async (t) => {
  const { folder, code } = await studio(t, {
    'world.ts': `export const run = (name: string) => import(name).then((found) => typeof found.world, (cause) => cause.code);
      export { sides } from './dice.cjs';
      export const early = import('./later.js').then(({ later }) => later);
      export const place = () => [import.meta.resolve('./map.png'), import.meta.resolve('node:path')];`,
    'dice.cjs': "exports.sides = 6; exports.unused = () => import('node:path');",
    'later.js': "export const later = 'here';",
  });
  const observe = async (digest: string) => {
    const { run, sides, early, place } = Object(loadKept(folder, digest));
    const answers = [sides, await early, await run('bluemarble'), await run('./missing.js')];
    return { answers, place: place().join().replace(join(folder, digest), '') };
  };
  // Node.js loads code that reads asynchronously.
  const reads = [{ question: 'look', path: '/' }] as const;
  keepModule(folder, 'old', { ...code, reads: { ...code.reads, reads, isLate: true } });
  keepModule(folder, 'a', code);
  const byNode = await observe('old');
  assert.deepEqual(byNode.answers, [6, 'here', 'function', 'ERR_MODULE_NOT_FOUND']);
  assert.deepEqual(await observe('a'), byNode);
  await replace(folder, code);
  assert.deepEqual(await observe('a'), byNode);
});

test('a module that is imported by a statement and by a call runs once in each version', async (t) => {
  const { folder, code } = await studio(t, {
    'world.ts': `import { shared } from './shared.js';
      export const isSame = import('./shared.js').then((again) => again.shared === shared);`,
    'shared.js': 'export const shared = {};',
  });
  for (const digest of 'ab') assert.equal(await keepAndLoad(folder, digest, code)['isSame'], true);
});

const ITEMS = {
  'items.js': 'export const items = [];',
  'swords.js': "import { items } from './items.js'; items.push('sword');",
};
const COUNTER = { 'ids.js': 'let last = 0; export const nextId = () => ++last;' };
const MAKE_REQUIRE = "import { createRequire } from 'node:module';";
const REQUIRING_GAMES = {
  "a helper's `require`": {
    ...ITEMS,
    'world.ts': `import { requireFor } from './help.js'; import { items } from './items.js';
      requireFor(import.meta.url)('./swords.js'); export const count = items.length;`,
    'help.js': `${MAKE_REQUIRE} export const requireFor = (url) => createRequire(url);`,
  },
  'a computed name of an imported file': {
    ...ITEMS,
    'world.ts': `${MAKE_REQUIRE} import { items } from './items.js';
      createRequire(import.meta.url)('./items' + '.js').items.push('sword'); export const count = items.length;`,
  },
  'an ES module that the world file requires': {
    ...COUNTER,
    'world.ts': `${MAKE_REQUIRE} export const count = createRequire(import.meta.url)('./ids.js').nextId();`,
  },
  'an ES module that CommonJS requires': {
    ...COUNTER,
    'world.ts': "import old from './old.cjs'; export const count = old.nextId();",
    'old.cjs': "exports.nextId = require('./ids.js').nextId;",
  },
};

for (const [what, files] of Object.entries(REQUIRING_GAMES)) {
  test(`code with ${what} has the same data in each version, also long after it was replaced`, async (t) => {
    const { folder, code } = await studio(t, files);
    for (const digest of 'abcdef') assert.equal(keepAndLoad(folder, digest, code)['count'], 1);
    await liveBytes();
    assert.equal(loadKept(folder, 'b')['count'], 1);
  });
}

test('a world file that uses `createRequire` gets a warning, unless only a comment has that word', async (t) => {
  const notesOf = async (line: string) => {
    const file = join(studioFolder(t), 'world.ts');
    writeFileSync(file, `${line}\nexport const retired = ['gone'];\nexport default [];`);
    return unkeptNotes(await readWorldFile(file)).join();
  };
  assert.match(await notesOf(`${MAKE_REQUIRE} createRequire(import.meta.url);`), /world\.ts uses createRequire/);
  assert.equal(await notesOf('// createRequire'), '');
});

test('a search for a former feature loads no freed version that lacks it', async (t) => {
  const { home, folder, code } = await studio(t, { 'world.ts': WORLD, 'prices.json': '{}', 'motto.txt': '' });
  const digests = [...'stuvwxyz'];
  for (const digest of digests) keepModule(folder, digest, code);
  const found = (name: string): number => [...keptNamed(home, name)].length;
  const loaded = (): number => loadedDigests().filter((digest) => digests.includes(digest)).length;
  assert.equal(found('inn'), 0);
  await waitUntil('the older versions are freed', async () => {
    await collectGarbage();
    return loaded() <= 4;
  });
  assert.equal(found('inn'), 0);
  assert.ok(loaded() <= 4);
  assert.equal(found('shop'), digests.length);
});

test('a module that is both imported and required runs once in each version', async (t) => {
  const { folder, code } = await studio(t, {
    'world.ts': `import { shared } from './shared.js';
      import { required } from './bridge.cjs';
      export const isSame = shared === required;`,
    'shared.js': 'export const shared = {};',
    'bridge.cjs': "exports.required = require('./shared.js').shared;",
  });
  for (const digest of 'ab') assert.equal(keepAndLoad(folder, digest, code)['isSame'], true);
});

test('the trial copy of a later save is freed', async (t) => {
  const { code } = await studio(t, { 'world.ts': 'export const facts = [];' });
  await tryKept(code);
  const facts = new WeakRef(Object((await tryKept(code))['facts']));
  await waitUntil('the copy is freed', async () => {
    await collectGarbage();
    return facts.deref() === undefined;
  });
});

test('a log keeps no replaced feature that took events', async () => {
  const features = [{ name: 'herald', events: [] }];
  const replaced = new WeakRef(Object(features[0]));
  const registry = { find: () => features.pop() } as unknown as FeatureRegistry;
  const rules = new EntryWork({} as EntryWorkOptions).taking(registry);
  const version = { name: 'herald', version: 1, code: 'a', isAsleep: false };
  assert.equal(rules.find(version)?.name, 'herald');
  await collectGarbage();
  assert.equal(replaced.deref(), undefined);
  assert.equal(rules.find(version), undefined);
});
