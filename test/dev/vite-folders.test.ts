// The Vite plug-in keeps a world's folder from Vite's server and build. `processes/dev/vite.test.ts` runs Vite itself.
import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import test from 'node:test';
import { asGlob } from '../../src/vite/as-glob.ts';
import { checkHidden, hidingOptions } from '../../src/vite/hidden-folders.ts';
import { bluemarble } from '../../src/vite/index.ts';

const root = resolve('game');
const CONFIG = { command: 'serve', root, publicDir: join(root, 'public'), server: { fs: { strict: true } } };

test("the plug-in refuses each setting by which Vite would serve the world's keys", () => {
  for (const args of [['--data', 'saves'], ['--data=saves']])
    assert.throws(() => bluemarble({ args }), /option `data`/);
  for (const data of ['public', 'public/.bluemarble-dev', 'public/..saves'])
    assert.throws(() => checkHidden({ ...CONFIG, command: 'build' }, data), /publishes all of/);
  const open = { ...CONFIG, server: { fs: { strict: false } } };
  assert.throws(() => checkHidden(open, 'saves'), /server\.fs\.allow/);
  checkHidden({ ...open, command: 'build' }, 'saves');
  checkHidden(CONFIG, 'public-saves');
  checkHidden({ ...CONFIG, publicDir: '' }, 'saves');
});

test("the world's folder is denied by its real path too, if Vite's root is a link", (t) => {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'bluemarble-vite-')));
  t.after(() => rmSync(folder, { recursive: true }));
  mkdirSync(join(folder, 'real'));
  symlinkSync(join(folder, 'real'), join(folder, 'link'), 'junction');
  const { fs } = hidingOptions(join(folder, 'link'), 'saves', false) as { fs: { deny: string[] } };
  assert.ok(fs.deny.includes(`${asGlob(join(folder, 'real', 'saves'))}/**`));
});
