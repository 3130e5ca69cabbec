// Levels as a studio imports them: baked in a process of their own, cached, kept, and reloaded by `dev`.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { levelIn } from '../../../src/adapters/node/code/level-files.ts';
import { connect } from '../../../src/client/index.ts';
import { readWorldFile } from '../../../src/host/core/world-file.ts';
import { readProject } from '../../../src/host/deploy/project.ts';
import { feature, world } from '../../../src/index.ts';
import { devProject } from '../../support/dev-project.ts';
import { cube, GROUND, TestGltf } from '../../support/gltf.ts';
import { studioFolder } from '../../support/studio-folder.ts';
import { waitUntil } from '../../support/wait-until.ts';

const WORLD = `
import { feature, tilemaps, world } from 'bluemarble';
import keep from './keep.gltf';

const maps = tilemaps({ keep }, { start: 'keep' });
const land = feature('regional', { maps }).commands({ height: ({ maps }) => maps.get('keep').pointOf(maps.get('keep').spawn).y });
export default world({ land }, { stock: [] });
`;
const _saved = world({ land: feature('linearizable', {}).commands({ height: () => 0 }) });
const HILLS = new TestGltf(cube('Hills [type=terrain heightmap=hills.raw]', [0, 2.55, 0], [10, 5.1, 10]), {
  name: 'Spawn',
  translation: [0, 9, 0],
});

/** Each test has its own cache. A shade of the heightmap is 2 cm. */
function saveHills(folder: string) {
  process.env['XDG_CACHE_HOME'] = join(folder, '.cache');
  const save = (name: string, content: string | Uint8Array): void => writeFileSync(join(folder, name), content);
  save('world.ts', WORLD);
  save('keep.gltf', HILLS.text('keep.bin'));
  save('keep.bin', HILLS.binary);
  save('hills.raw', new Uint8Array(9).fill(50));
  return save;
}

test('another process takes a level from the cache, unless its entry is damaged', async (t) => {
  const folder = studioFolder(t);
  const save = saveHills(folder);
  save('show.ts', "import keep from './keep.gltf';\nconsole.log(JSON.stringify(keep));");
  const words = ['--conditions', 'bm-source', '--import', 'bluemarble/register', 'show.ts'];
  const shown = async (): Promise<unknown> =>
    JSON.parse((await promisify(execFile)(process.execPath, words, { cwd: folder })).stdout);
  const level = levelIn(join(folder, 'keep.gltf'));
  const cache = join(folder, '.cache/bluemarble/levels');
  const entry = join(cache, readdirSync(cache).join());
  const { ino } = statSync(entry);
  assert.deepEqual(await shown(), level);
  assert.equal(statSync(entry).ino, ino, 'no bake has replaced the entry');
  writeFileSync(entry, '\n{"outcome":');
  assert.deepEqual(await shown(), level);
});

test('a bake ends at its limits of time and memory', (t) => {
  const folder = studioFolder(t);
  const save = saveHills(folder);
  for (const name of ['slow.glb', 'large.glb']) save(name, new TestGltf(GROUND).glb());
  assert.throws(() => levelIn(join(folder, 'slow.glb'), { limits: { msMax: 1 } }), /slow\.glb .* takes over 0\.001 s/);
  const limits = { bytesMax: 32 * 1024 * 1024 };
  assert.throws(() => levelIn(join(folder, 'large.glb'), { limits }), /needs over 32 MB of memory/);
});

test('a world keeps only the baked level, and ship asks for the packages that bake it', async (t) => {
  const folder = studioFolder(t);
  const save = saveHills(folder);
  const { code } = await readWorldFile(join(folder, 'world.ts'));
  assert.match(String(code?.sources.at(-1)?.text), /^export default \{"kind":"level","file":"keep\.gltf","packed":/);
  assert.deepEqual([code?.sources.length, code?.reads.reads], [2, []]);
  save('package-lock.json', '{}');
  save('package.json', '{ "type": "module", "dependencies": { "bluemarble": "file:bluemarble.tgz" } }');
  await assert.rejects(
    readProject({ folder, worldFile: 'world.ts', data: undefined, topologyName: undefined }),
    /npm install --save-prod @gltf-transform\/core recast-navigation`/,
  );
});

test('a page that declares its models as URLs still compiles, beside the types of levels', async (t) => {
  const folder = studioFolder(t);
  const save = (name: string, text: string): void => writeFileSync(join(folder, name), text);
  const ours = fileURLToPath(new URL('../../../src/data-files.d.ts', import.meta.url));
  const tsc = fileURLToPath(new URL('../../../node_modules/typescript/bin/tsc', import.meta.url));
  const names = [...readFileSync(ours, 'utf8').matchAll(/'bluemarble'\)\.(\w+)/g)].map(([, name]) => name);
  // The real package would take half a minute to check.
  save('engine.d.ts', names.map((name) => `export interface ${name} { kind: '${name}' }`).join('\n'));
  save('models.d.ts', "declare module '*.glb' { const url: string; export default url; }");
  save('page.ts', "import a from './a.glb';\nimport b from './b.gltf';\nexport const all: string[] = [a, b, b.kind];");
  const compilerOptions = { noEmit: true, types: [], lib: ['es5'], paths: { bluemarble: ['./engine.d.ts'] } };
  save('tsconfig.json', JSON.stringify({ compilerOptions, files: [ours, 'models.d.ts', 'page.ts'] }));
  const { stdout } = await promisify(execFile)(process.execPath, [tsc, '-p', folder]).catch((failed) => failed);
  assert.equal(stdout, '');
});

test('dev reloads a saved level, its buffer and its heightmap, also after a half-written file', async (t) => {
  const { folder, run } = await devProject(t, WORLD);
  const save = saveHills(folder);
  const dev = run();
  const entrance = connect<typeof _saved>((await dev.next('ready')).address);
  const me = await waitUntil('a player is in the world', () => entrance.enter().catch(() => undefined));
  t.after(() => me.session.close());
  const height = (): Promise<number> =>
    waitUntil('the region answers', async () =>
      me.land
        .height()
        .orThrow()
        .catch(() => undefined),
    );
  const heightAfterSave = (): Promise<number> => dev.next('saved').then(height);
  assert.equal(await height(), 1);
  save('hills.raw', new Uint8Array(9).fill(100));
  assert.equal(await heightAfterSave(), 2);

  save('keep.gltf', HILLS.text('other.bin').slice(0, 200));
  assert.match((await dev.next('refused')).why, /keep\.gltf can't be a level\. It's damaged or half written/);
  save('keep.gltf', HILLS.text('other.bin'));
  assert.match((await dev.next('refused')).why, /other\.bin doesn't exist/);
  save('other.bin', HILLS.binary.subarray(0, 20));
  assert.match((await dev.next('refused')).why, /other\.bin has 20 of 168 bytes/);
  assert.equal(await me.land.height().orThrow(), 2, 'players keep the last level');
  save('hills.raw', new Uint8Array(9).fill(150));
  save('other.bin', HILLS.binary);
  assert.equal(await heightAfterSave(), 3);
  await dev.end();
});
