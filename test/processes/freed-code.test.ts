// A process frees the code that publishes have replaced, and loads it again if a replay needs it.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { keepModule, loadKept } from '../../src/adapters/node/code/kept-module.ts';
import { loadModule } from '../../src/adapters/node/code/module-file.ts';
import { studioFolder } from '../support/studio-folder.ts';
import { waitUntil } from '../support/wait-until.ts';

const WORLD = `import { readFileSync } from 'node:fs';
import { feature, table, t, world } from 'bluemarble';
import prices from './prices.json';
export const facts: unknown[] = [prices.torch, readFileSync(new URL('motto.txt', import.meta.url), 'utf8')];
export const fail = () => { throw new Error('no'); };
const shop = feature('linearizable', { torches: table({ id: t.id }) }).queries({ price: () => prices.torch });
export default world({ shop }, { stock: [] });`;

test('old versions are freed unless one of their functions is in use, and load again with the same data', async (t) => {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc');
  const home = studioFolder(t);
  for (const [name, text] of Object.entries({
    'world.ts': WORLD,
    'prices.json': '{ "torch": 5 }',
    'motto.txt': 'burn',
  }))
    writeFileSync(join(home, name), text);
  const [folder, code] = [join(home, 'code'), await loadModule(join(home, 'world.ts'), '')];
  writeFileSync(join(home, 'motto.txt'), 'edited');
  const versions = [...'abcdefgh'].map((digest) => {
    keepModule(folder, digest, code);
    return { digest, facts: new WeakRef(Object(loadKept(folder, digest)['facts'])) };
  });
  const used = loadKept(folder, 'c')['fail'] as () => never;
  await waitUntil('only the first, the used and the newest versions are left', () => {
    collect();
    return versions.flatMap(({ digest, facts }) => (facts.deref() ? digest : [])).join('') === 'acfgh';
  });
  assert.equal(loadKept(folder, 'c')['fail'], used);
  assert.throws(used, { stack: /world\.ts:5:35/ });
  for (const { digest } of versions) assert.deepEqual(loadKept(folder, digest)['facts'], [5, 'burn']);
});
