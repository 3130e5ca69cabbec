// A publish must wait for all nodes if its file imports something that the last release lacks.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { readWorldFile } from '../../../src/host/code/world-file.ts';
import { studioFolder } from '../../support/studio-folder.ts';

test('a file that imports noise needs this release, and one with its own noise does not', async (t) => {
  const file = join(studioFolder(t), 'world.js');
  const rules = "export default world({ a: feature('regional', {}).queries({ at: () => noise(1, 2) }) });";
  for (const [head, tooNew] of [
    ["import { noise } from 'bluemarble';", ['noise()']],
    ["import * as all from 'bluemarble'; const noise = all.noise;", ['noise()']],
    ['const noise = Math.max;', []],
  ] as const) {
    writeFileSync(file, `${head}\nimport { feature, world } from 'bluemarble';\n${rules}`);
    assert.deepEqual((await readWorldFile(file)).code?.tooNew, tooNew);
  }
});
