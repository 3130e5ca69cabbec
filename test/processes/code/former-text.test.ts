// A stored world keeps its digest although its files have a code page. New code with such files is refused.
//
// Release 0.4.0 has loaded the files of the sample, and has written down its digest and what it read.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { loadModule } from '../../../src/adapters/node/code/module-file.ts';
import { studioFolder } from '../../support/studio-folder.ts';
import sample from './former-text-e418477.json' with { type: 'json' };

/** Each character of a file in the sample is one byte. */
function storedStudio(t: TestContext): string {
  const folder = studioFolder(t);
  for (const [name, bytes] of Object.entries(sample.files)) writeFileSync(join(folder, name), bytes, 'latin1');
  return folder;
}

function loadAsFormer(file: string): ReturnType<typeof loadModule> {
  return loadModule(file, '', { formerLevel: 2 });
}

test('files in Windows-1252, or in UTF-16 without a mark, give a stored world its digest and its texts', async (t) => {
  const { digest, exports } = await loadAsFormer(join(storedStudio(t), 'world.ts'));
  assert.deepEqual([digest, exports['read']], [sample.digest, sample.read]);
});

test('new code is refused with the file and the line, also after a stored world has read that file', async (t) => {
  const folder = storedStudio(t);
  await loadAsFormer(join(folder, 'world.ts'));
  const lines = { 'world.ts': 1, 'items.csv': 4, 'wide.csv': 1, 'town.tmj': 1, 'shop.json': 1, 'motto.ts': 1 };
  for (const [name, line] of Object.entries(lines)) {
    writeFileSync(join(folder, 'new.ts'), `import './${name}';`);
    const message = new RegExp(`${name} can't be read: line ${line}: .* save it as UTF-8, or a sheet as "CSV UTF-8"`);
    await assert.rejects(loadModule(join(folder, 'new.ts'), ''), { message });
  }
});
