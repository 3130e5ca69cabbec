// A world finds a store's players by the store's name in `logIns`, so a new file can't rename it.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { keepCode, remembered } from '../../../src/host/core/kept-code.ts';
import { refuseRenamedLogIns } from '../../../src/host/core/renamed-log-ins.ts';
import { readWorldFile, type WorldFile } from '../../../src/host/core/world-file.ts';
import { studioFolder } from '../../support/studio-folder.ts';

test('a file may add or remove a store, but renames one only on its way back', async (t) => {
  const folder = studioFolder(t);
  const fileWith = (...names: readonly string[]): Promise<WorldFile> => {
    const path = join(folder, `${names.join('-')}-world.ts`);
    const logIns = `export const logIns = { ${names.map((name) => `${name}: ({ ticket }) => ticket`).join()} };`;
    writeFileSync(path, `import { world } from 'bluemarble';\n${logIns}\nexport default world({}, { stock: [] });`);
    return readWorldFile(path);
  };
  const first = await fileWith('steam', 'shop');
  const world = { folder: join(folder, 'data'), own: remembered(first) };
  keepCode(world.folder, first);
  for (const file of [await fileWith('steam'), await fileWith('steam', 'shop', 'gog')])
    refuseRenamedLogIns(world, file);
  const renamed = await fileWith('valve', 'shop');
  assert.throws(() => refuseRenamedLogIns(world, renamed), /logIns\.valve in place of logIns\.steam.*write `steam:`/);
  refuseRenamedLogIns({ ...world, inForce: [renamed.digest] }, renamed);
});
