// The Unity package has what Unity's package manager demands of a package from git.
import assert from 'node:assert/strict';
import { existsSync, globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { staleMetas, UNITY_PACKAGE, writeMetas } from '../../tools/unity-metas.ts';

const read = (path: string): string => readFileSync(join(UNITY_PACKAGE, path), 'utf8');

test('each file and folder of the Unity package has its .meta: `npm run metas` writes them', () => {
  assert.deepEqual([...staleMetas(UNITY_PACKAGE).keys()], []);
});

test('a .meta that is missing, changed or left over is found and fixed, and what Unity skips gets none', (t) => {
  const root = mkdtempSync(join(tmpdir(), 'bm-metas-'));
  t.after(() => rmSync(root, { recursive: true, force: true }));
  mkdirSync(join(root, 'Samples~/Walk'), { recursive: true });
  for (const path of ['.editorconfig', 'A.cs', 'A.cs.meta', 'Gone.cs.meta', 'Samples~.meta', 'Samples~/Walk/A.cs']) writeFileSync(join(root, path), '');
  const wanted = ['A.cs.meta', 'Samples~/Walk.meta', 'Samples~/Walk/A.cs.meta'];
  assert.deepEqual([...staleMetas(root).keys()].sort(), [...wanted, 'Gone.cs.meta', 'Samples~.meta'].sort());
  writeMetas(root);
  assert.equal(staleMetas(root).size, 0);
  assert.deepEqual(globSync('**/*.meta', { cwd: root }).sort(), wanted);
  assert.equal(new Set(wanted.map((path) => /^guid: [0-9a-f]{32}$/m.exec(readFileSync(join(root, path), 'utf8'))?.[0])).size, 3);
});

test('the Unity package and the NuGet project have the version and the licence of BlueMarble', () => {
  const { version }: { version: string } = JSON.parse(read('../../../package.json'));
  const manifest: { version: string; samples: { path: string }[] } = JSON.parse(read('package.json'));
  assert.equal(manifest.version, version);
  assert.equal(/<Version>(.*)<\/Version>/.exec(read('../BlueMarble.Client.csproj'))?.[1], version);
  assert.equal(read('LICENSE.md'), read('../../../LICENSE'));
  assert.deepEqual(manifest.samples.map(({ path }) => existsSync(join(UNITY_PACKAGE, path))), [true]);
});
