// A world that an earlier release stored keeps its digest and API level until somebody changes or publishes its file.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { loadKept } from '../../../src/adapters/node/code/kept-module.ts';
import { systemEntropy as entropy } from '../../../src/adapters/node/keys/secrets.ts';
import { API_LEVEL } from '../../../src/base/api-level.ts';
import {
  commonLevel,
  fileForPublish,
  fileForStart,
  readAsDigest,
  readAsKept,
} from '../../../src/host/code/known-files.ts';
import { codeFolder } from '../../../src/host/core/kept-code.ts';
import { planUp } from '../../../src/host/up.ts';
import { readWorldFile, type WorldFile } from '../../../src/host/core/world-file.ts';
import { openWorld, saveWorld } from '../../../src/host/core/world-folder.ts';
import { studioFolder } from '../../support/studio-folder.ts';

const RULES = `import { feature, t, table, world } from 'bluemarble';
const notes = feature('linearizable', { notes: table({ id: t.id }) }).queries({ none: () => 0 });
export const level = notes['~plan'].apiLevel;
export default world({ notes });
`;

/** As 418a08b names a world file that imports nothing but this package. */
function releasedDigest(text: string): string {
  return createHash('sha256').update('\n').update(createHash('sha256').update(text).digest()).digest('hex');
}

/** A world as 418a08b leaves it: its kept code has no level, no places and no reads. */
async function releasedWorld(t: TestContext, rules: (prices: string) => string = () => RULES) {
  const studio = studioFolder(t);
  const [folder, file, prices] = [join(studio, 'data'), join(studio, 'world.ts'), join(studio, 'prices.csv')];
  const text = rules(JSON.stringify(prices));
  const digest = releasedDigest(text);
  mkdirSync(folder);
  writeFileSync(file, text);
  writeFileSync(prices, '5');
  const world = openWorld({ folder, basePort: undefined, entropy, file: { ...(await readWorldFile(file)), digest } });
  saveWorld(world);
  const home = join(codeFolder(folder), digest);
  const contents = readFileSync(join(home, 'module.json'), 'utf8');
  writeFileSync(join(home, 'module.json'), contents.replaceAll(/"(?:place|apiLevel)": .*/g, ''));
  rmSync(join(home, 'reads.json'), { force: true });
  const start = async () => {
    const options = { folder, topologyFile: undefined, worldFile: file, basePort: undefined };
    const { world: next, changes } = await planUp(options, entropy, async ({ found }) => found);
    saveWorld(next);
    return { digest: next.own?.digest, changes, kept: loadKept(codeFolder(folder), next.own?.digest ?? '') };
  };
  return { world, file, prices, digest, start };
}

const levelIn = ({ code }: WorldFile): number | undefined => code?.apiLevel;

test('an unchanged file keeps its digest and level through restarts, whatever line ends it gets', async (t) => {
  const { file, digest, start } = await releasedWorld(t);
  for (const text of [RULES, RULES, RULES.replaceAll('\n', '\r\n')]) {
    writeFileSync(file, text);
    const started = await start();
    assert.deepEqual([started.digest, started.changes, started.kept['level']], [digest, [], 1]);
  }
});

test('a changed file gets the newest level on one machine, and keeps the level on several', async (t) => {
  const { world, file, start } = await releasedWorld(t);
  const changed = `${RULES}// changed`;
  writeFileSync(file, changed);
  const apart = await fileForStart(world, await readWorldFile(file), false);
  assert.deepEqual([levelIn(apart), apart.digest], [1, releasedDigest(changed)]);
  assert.equal((await start()).kept['level'], API_LEVEL);
});

test('a file that is published again keeps its level and its digest', async (t) => {
  const { world, file, digest } = await releasedWorld(t);
  const again = await fileForPublish(world, file, commonLevel([]));
  assert.deepEqual([again.digest, levelIn(again)], [digest, 1]);
});

test('beside 0.3.0, a file of level 3 is published or started, and one of level 4 waits', async (t) => {
  const { world: first, file } = await releasedWorld(t);
  const write = (apiLevel: number) => {
    writeFileSync(file, RULES.replace('{ notes })', `{ notes }, { apiLevel: ${apiLevel} })`));
    return readWorldFile(file);
  };
  const world = openWorld({ folder: first.folder, basePort: undefined, entropy, file: await write(2) });
  saveWorld(world);
  const start = (read: WorldFile, apiLevel: number) => fileForStart({ ...world, others: [{ apiLevel }] }, read, false);
  const third = await write(3);
  assert.equal((await fileForPublish(world, file, commonLevel([{ apiLevel: 3 }, undefined]))).digest, third.digest);
  assert.equal((await start(third, 3)).digest, third.digest);
  const fourth = await write(4);
  for (const other of [{ apiLevel: 3 }, undefined])
    await assert.rejects(fileForPublish(world, file, commonLevel([other])), /uses apiLevel: 4\. .* runs 0\.3\.0/);
  await assert.rejects(start(fourth, 3), /Nothing was started: .* Keep the previous file/);
  assert.equal((await fileForPublish(world, file, commonLevel([{ apiLevel: 4 }]))).digest, fourth.digest);
  assert.equal((await start(fourth, 4)).digest, fourth.digest);
});

test("publish raises the level of a changed file even while a machine doesn't answer", async (t) => {
  const { world, file, digest: first } = await releasedWorld(t);
  const changed = `${RULES}// changed`;
  const digest = releasedDigest(changed);
  writeFileSync(file, changed);
  const upgraded = { apiLevel: 3 };
  const raised = await fileForPublish(world, file, commonLevel([upgraded, undefined]));
  assert.equal(levelIn(raised), API_LEVEL);
  assert.notEqual(raised.digest, digest);
  const next = openWorld({ folder: world.folder, basePort: undefined, entropy, file: raised });
  assert.equal((await readAsKept(world.folder, file)).digest, digest);
  saveWorld(next);
  assert.equal((await readAsKept(world.folder, file)).digest, raised.digest, 'a node without a digest follows');
  assert.equal((await fileForPublish(next, file, 3)).digest, raised.digest, 'the level never falls');
  assert.equal(loadKept(codeFolder(world.folder), first)['level'], 1, 'old entries keep their level');
});

test("designers' data can be published to a world from before 0.2.0", async (t) => {
  const { world, file } = await releasedWorld(t);
  writeFileSync(
    file,
    `${RULES.replace('feature,', 'dataTable, feature,')}dataTable([{ price: 5 }], { price: t.int });`,
  );
  await assert.rejects(fileForPublish(world, file, 2), /the world runs a release before 0\.3\.0/);
  assert.equal(levelIn(await fileForPublish(world, file, 3)), API_LEVEL);
  assert.equal(levelIn(await readAsKept(world.folder, file)), 1, 'a node without a digest still reads the file');
});

test('the first features of a world on several machines get a level that all machines share', async (t) => {
  const { world, file, digest } = await releasedWorld(t);
  const read = await readWorldFile(file);
  const beside = async (other: object): Promise<string> =>
    (await fileForStart({ ...world, own: undefined, others: [other] }, read, false)).digest;
  assert.equal(await beside({ apiLevel: API_LEVEL, own: { digest } }), digest);
  assert.equal(await beside({ apiLevel: API_LEVEL }), read.digest);
});

test('a node without kept code reads the file at the level of the digest that it is given', async (t) => {
  const { file, digest } = await releasedWorld(t);
  const newest = (await readWorldFile(file)).digest;
  for (const [given, expected] of [
    [undefined, [digest, 1]],
    [digest, [digest, 1]],
    [newest, [newest, API_LEVEL]],
  ] as const) {
    const read = await readAsDigest(file, given);
    assert.deepEqual([read.digest, levelIn(read)], expected);
  }
});

test('the first start keeps the prices that released code reads, so a later edit is a change', async (t) => {
  const rules = (path: string): string =>
    `${RULES}import { readFileSync } from 'node:fs'; export const price = readFileSync(${path}, 'utf8');`;
  const { world, prices, digest } = await releasedWorld(t, rules);
  const options = { folder: world.folder, topologyFile: undefined, worldFile: undefined, basePort: undefined };
  const plan = () => planUp(options, entropy, async ({ found }) => found);
  const first = await plan();
  assert.deepEqual([first.world.own?.digest, first.changes], [digest, []]);
  saveWorld(first.world);
  writeFileSync(prices, '500');
  assert.deepEqual((await plan()).changes, ['your features run their changed code']);
  assert.equal(loadKept(codeFolder(world.folder), digest)['price'], '5');
});

test('a node without a digest reads a file that needs the newest level', async (t) => {
  const { world, file } = await releasedWorld(t);
  writeFileSync(file, RULES.replace('{ id: t.id })', "{ id: t.id, page: t.int }).index({ paged: ['page', 'id'] })"));
  assert.equal(levelIn(await readAsKept(world.folder, file)), API_LEVEL);
});
