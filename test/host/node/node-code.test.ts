// Which code a node runs when a service manager restarts it.
import assert from 'node:assert/strict';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { keepCode, remembered } from '../../../src/host/core/kept-code.ts';
import { readWorldFile } from '../../../src/host/core/world-file.ts';
import { saveWorld } from '../../../src/host/core/world-folder.ts';
import { fileForNode } from '../../../src/host/node/unsupervised-code.ts';
import { parseTopology } from '../../../src/services/topology/topology.ts';
import { smallTopology } from '../../support/small-topology.ts';
import { studioFolder } from '../../support/studio-folder.ts';

const rules = (pay: number): string => `
import { feature, world } from 'bluemarble';
export default world({ farm: feature('linearizable', {}).commands({ harvest: () => ${pay} }) }, { stock: [] });`;

function stage(t: TestContext): { readonly file: string; readonly folder: string } {
  const studio = studioFolder(t);
  const [file, folder] = [join(studio, 'world.ts'), join(studio, 'data')];
  writeFileSync(file, rules(50));
  mkdirSync(folder);
  return { file, folder };
}

test('a node keeps the code that it began with, whatever becomes of its file', async (t) => {
  const { file, folder } = stage(t);
  const start = () => fileForNode({ folder, data: folder }, file);
  const first = await start();
  keepCode(folder, first);
  assert.equal((await start()).isPassedOver, undefined);
  const edits = [rules(60), 'export default wor'].map((text) => () => writeFileSync(file, text));
  for (const edit of [...edits, () => rmSync(file)]) {
    edit();
    assert.partialDeepStrictEqual(await start(), { digest: first.digest, isPassedOver: true });
  }
});

test("a node in a world's folder runs that world's code, and not a file that was only tried", async (t) => {
  const { file, folder } = stage(t);
  const read = await readWorldFile(file);
  const topology = parseTopology(smallTopology({ basePort: 7_400, gateways: 0 }));
  saveWorld({ folder, basePort: 7_400, topology, own: remembered(read), file: read });
  writeFileSync(file, rules(60));
  keepCode(folder, await readWorldFile(file));
  assert.equal((await fileForNode({ folder, data: join(folder, 'west') }, file)).digest, read.digest);
});
