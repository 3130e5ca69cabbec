// A world file may find another BlueMarble than the one that runs the command, as after half an upgrade.
import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { proveKept, readWorldFile } from '../../../src/host/core/world-file.ts';

test('a world file that imports a second copy of the package is refused', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'second-copy-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const proveWith = async (project: string, install: (path: string) => void) => {
    mkdirSync(join(folder, project, 'node_modules'), { recursive: true });
    install(join(folder, project, 'node_modules', 'bluemarble'));
    const file = join(folder, project, 'world.mjs');
    writeFileSync(file, "import 'bluemarble';\nexport const retired = ['gone'];\nexport default [];\n");
    return proveKept(await readWorldFile(file));
  };
  await proveWith('same', (path) => symlinkSync(join(import.meta.dirname, '../../..'), path));
  const proof = proveWith('other', (path) => {
    mkdirSync(path);
    writeFileSync(join(path, 'index.js'), '');
  });
  await assert.rejects(proof, /world\.mjs imports a second copy of BlueMarble \(.+other.+index\.js\)/);
});
