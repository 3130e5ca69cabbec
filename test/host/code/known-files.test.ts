// A world of an earlier release keeps the digest of its files until somebody changes them.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { formerLevelIn, loadKept } from '../../../src/adapters/node/code/kept-module.ts';
import { systemEntropy as entropy } from '../../../src/adapters/node/keys/secrets.ts';
import { refuseBesidePrevious } from '../../../src/host/code/first-start.ts';
import { readAsDigest, readAsInWorld } from '../../../src/host/code/known-files.ts';
import { codeFolder } from '../../../src/host/core/kept-code.ts';
import { planUp } from '../../../src/host/up.ts';
import { readWorldFile } from '../../../src/host/core/world-file.ts';
import { openWorld, saveWorld } from '../../../src/host/core/world-folder.ts';
import { studioFolder } from '../../support/studio-folder.ts';

const RULES = `import { feature, t, table, world } from 'bluemarble';
const notes = feature('linearizable', { notes: table({ id: t.id }) }).queries({ none: () => 0 });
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
  const world = openWorld({
    folder,
    basePort: undefined,
    entropy,
    file: { ...(await readWorldFile(file, undefined, { formerLevel: 1 })), digest },
  });
  saveWorld(world);
  const home = join(codeFolder(folder), digest);
  const contents = readFileSync(join(home, 'module.json'), 'utf8');
  writeFileSync(join(home, 'module.json'), contents.replaceAll(/"(?:place|apiLevel)": .*/g, ''));
  rmSync(join(home, 'reads.json'), { force: true });
  const start = async () => {
    const options = { folder, topologyFile: undefined, worldFile: file, basePort: undefined };
    const { world: next, changes } = await planUp(options, entropy, async ({ found }) => found);
    saveWorld(next);
    return { digest: next.own?.digest, changes, level: formerLevelIn(codeFolder(folder), next.own?.digest ?? '') };
  };
  return { world, file, prices, digest, start };
}

test('an unchanged file keeps its digest and level through restarts, whatever line ends it gets', async (t) => {
  const { file, digest, start } = await releasedWorld(t);
  for (const text of [RULES, RULES, RULES.replaceAll('\n', '\r\n')]) {
    writeFileSync(file, text);
    const started = await start();
    assert.deepEqual([started.digest, started.changes, started.level], [digest, [], 1]);
  }
});

const CHANGED = RULES.replace('{ notes })', '{ notes }, { stock: [], newPlayers: { gold: 0, items: [] } })');
const named = (level: number): string => RULES.replace('{ notes })', `{ notes }, { apiLevel: ${level} })`);

test('a changed file is new code, and the unchanged one is former code again afterwards', async (t) => {
  const { world, file, digest } = await releasedWorld(t);
  writeFileSync(file, CHANGED);
  const changed = await readAsInWorld(world, file);
  assert.deepEqual([changed.digest, changed.code?.formerLevel], [(await readWorldFile(file)).digest, undefined]);
  writeFileSync(file, RULES);
  const back = await readAsInWorld({ ...world, own: { file, versions: {}, digest: changed.digest } }, file);
  assert.deepEqual([back.digest, back.code?.formerLevel], [digest, 1]);
});

test('an unchanged file may name a lower level, and a changed one is refused with the way forward', async (t) => {
  const { world, file, digest } = await releasedWorld(t, () => named(3));
  assert.equal((await readAsInWorld(world, file)).digest, digest);
  writeFileSync(file, `${named(3)}// changed`);
  await assert.rejects(readAsInWorld(world, file), /apiLevel.*docs\/upgrade\/0\.5\.0\.md/);
});

test('a new machine takes the digest that the other machines have for the same files', async (t) => {
  const { world, file, digest } = await releasedWorld(t);
  const beside = async (own?: typeof world.own): Promise<string> =>
    (await readAsInWorld({ folder: join(world.folder, 'none'), others: [{ own }] }, file)).digest;
  assert.equal(await beside(world.own), digest);
  assert.equal(await beside(), (await readWorldFile(file)).digest);
});

test('beside a machine of 0.4.0, only unchanged code of level 4 starts', async (t) => {
  const [old, upgraded] = [[{}], [{ engineRevision: 3 }]];
  const { world, file } = await releasedWorld(t);
  const unchanged = await readAsInWorld(world, file);
  assert.throws(() => refuseBesidePrevious({ ...world, others: old }, unchanged), /older meaning.*down --all/);
  refuseBesidePrevious({ ...world, others: upgraded }, unchanged);
  writeFileSync(file, CHANGED);
  const changed = await readAsInWorld(world, file);
  assert.throws(() => refuseBesidePrevious({ ...world, others: old }, changed), /has changed.*Keep the previous file/);
  refuseBesidePrevious({ ...world, others: upgraded }, changed);
});

test('a node without kept code reads the file so that it gets the digest that it is given', async (t) => {
  const { file, digest } = await releasedWorld(t);
  const newest = (await readWorldFile(file)).digest;
  for (const [given, expected] of [
    [undefined, [newest, undefined]],
    [digest, [digest, 1]],
    [newest, [newest, undefined]],
  ] as const) {
    const read = await readAsDigest(file, given);
    assert.deepEqual([read.digest, read.code?.formerLevel], expected);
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
  assert.notEqual((await readAsInWorld(first.world, world.own?.file ?? '')).digest, digest);
  assert.equal(loadKept(codeFolder(world.folder), digest)['price'], '5');
});
