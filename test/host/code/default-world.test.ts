// Which worlds get the demo's file from `npm start`, and which keep what they have.
import assert from 'node:assert/strict';
import { copyFileSync, mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import demo from '../../../examples/demo.ts';
import { systemEntropy } from '../../../src/adapters/node/keys/secrets.ts';
import { defaultFileFor } from '../../../src/host/code/default-world.ts';
import { type PlannedWorld, planUp, type UpPlanOptions } from '../../../src/host/up.ts';
import { saveWorld } from '../../../src/host/core/world-folder.ts';
import { stockFeatures, worldFeatures } from '../../../src/presets/registry.ts';
import { SETUP } from '../../../src/world/core/world-setup.ts';
import { studioFolder } from '../../support/studio-folder.ts';

/** Returns a copy of the demo's file, and a function that plans a start and stores the world. */
function clone(t: TestContext) {
  const root = studioFolder(t);
  const [folder, defaultFile] = [join(root, 'data'), join(root, 'demo.ts')];
  copyFileSync(join(import.meta.dirname, '../../../examples/demo.ts'), defaultFile);
  mkdirSync(folder);
  const start = async (more: Partial<UpPlanOptions>): Promise<PlannedWorld> => {
    const options = { folder, topologyFile: undefined, worldFile: undefined, basePort: undefined, ...more };
    const plan = await planUp(options, systemEntropy, () => assert.fail('one machine asks no other'));
    saveWorld(plan.world);
    return plan;
  };
  return { root, defaultFile, start };
}

test('the demo has every feature of a world without a file', () => {
  const names = worldFeatures(demo).map(({ name }) => name);
  assert.deepEqual(
    stockFeatures.map(({ name }) => name).filter((name) => !names.includes(name)),
    [],
  );
  assert.ok(names.includes(SETUP));
});

test('a new world gets the default file, and its next start changes nothing', async (t) => {
  const { defaultFile, start } = clone(t);
  assert.equal((await start({ defaultFile })).world.own?.file, defaultFile);
  for (const next of [await start({ defaultFile }), await start({})])
    assert.deepEqual([next.changes, next.world.own?.file], [[], defaultFile]);
});

test('a stored world without a file stays without one', async (t) => {
  const { defaultFile, start } = clone(t);
  assert.equal((await start({})).world.own, undefined);
  const { changes, world } = await start({ defaultFile });
  assert.deepEqual([changes, world.own], [[], undefined]);
});

test('a machine of a world on several machines never gets the default file', async () => {
  assert.equal(await defaultFileFor(undefined, { defaultFile: '/clone/demo.ts', only: ['eu'] }), undefined);
});

test('a demo world finds its file after the clone was moved', async (t) => {
  const { root, defaultFile, start } = clone(t);
  await start({ defaultFile });
  const moved = join(root, 'moved', 'demo.ts');
  mkdirSync(join(root, 'moved'));
  renameSync(defaultFile, moved);
  const { changes, world } = await start({ defaultFile: moved });
  assert.deepEqual([changes, world.own?.file], [[], moved]);
});

test("a studio's world never becomes the demo, even if its file is gone", async (t) => {
  const { root, defaultFile, start } = clone(t);
  const worldFile = join(root, 'mine.ts');
  writeFileSync(worldFile, "import { world } from 'bluemarble';\nexport default world({}, { stock: [] });");
  await start({ defaultFile, worldFile });
  assert.equal((await start({ defaultFile })).world.own?.file, worldFile);
  rmSync(worldFile);
  await assert.rejects(start({ defaultFile }), /mine\.ts does not exist/);
});

test("a demo world refuses a studio's file without options, and prints the line that keeps its features", async (t) => {
  const { root, defaultFile, start } = clone(t);
  await start({ defaultFile });
  const worldFile = join(root, 'mine.ts');
  const notes = "feature('linearizable', { notes: table({ id: t.id }) })";
  writeFileSync(
    worldFile,
    `import { feature, t, table, world } from 'bluemarble';\nexport default world({ notes: ${notes} });`,
  );
  await assert.rejects(start({ defaultFile, worldFile }), /To keep them, write `stock: \[auctions, /);
});

test("a start names another limit for the regions' history, because it may delete files", async (t) => {
  const { start } = clone(t);
  await start({});
  assert.match((await start({ regionHistoryBytes: 1e6 })).changes.join(), /keeps 1(\.0)? MB .* deletes older parts/);
  assert.deepEqual((await start({ regionHistoryBytes: 1e6 })).changes, []);
  assert.match((await start({ regionHistoryBytes: Infinity })).changes.join(), /keeps all/);
});
