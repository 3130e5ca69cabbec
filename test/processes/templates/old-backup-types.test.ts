// A project's `tsc` passes over the sources in a backup from before 0.3.0.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import test from 'node:test';
import { KEPT_CODE_PATTERN } from '../../../src/adapters/node/code/kept-contents.ts';
import { folderOf } from '../../support/real-world.ts';

const ROOT = join(import.meta.dirname, '../../..');

test("a new project's settings leave out an old backup, and keep the studio's own folder `code`", (t) => {
  const folder = folderOf(t);
  for (const path of [`backups/monday/code/${'ab'.repeat(32)}/0.ts`, 'code/levels/0.ts']) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), '');
  }
  const settings = readFileSync(join(ROOT, 'bin/new-game/tsconfig.json'), 'utf8');
  writeFileSync(join(folder, 'tsconfig.json'), settings);
  const words = [join(ROOT, 'node_modules/typescript/bin/tsc'), '--showConfig'];
  const { files } = JSON.parse(execFileSync(process.execPath, words, { cwd: folder, encoding: 'utf8' }));
  assert.deepEqual(files, ['./code/levels/0.ts']);
  assert.ok(settings.includes(`"${KEPT_CODE_PATTERN}"`), 'older projects are advised the same pattern');
});
