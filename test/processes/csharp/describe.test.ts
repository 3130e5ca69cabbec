// `bluemarble feature describe`, and what a client in another language gets of it.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { copyFileSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { fileURLToPath } from 'node:url';
import { keepCode, studioCode } from '../../../src/host/core/kept-code.ts';
import { readWorldFile } from '../../../src/host/core/world-file.ts';
import { describedWorld } from '../../../src/services/calls/described-world.ts';
import { withAllFeatures } from '../../../src/presets/world-topology.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';
import type { WorldDescription } from '../../../src/wire/calls/world-description.ts';
import { worldFeatures } from '../../../src/presets/registry.ts';
import { clientTypes } from '../../support/client-types.ts';
import { studioFolder } from '../../support/studio-folder.ts';

const ROOT = fileURLToPath(new URL('../../../', import.meta.url));
const TSC = join(ROOT, 'node_modules/typescript/bin/tsc');

/** A project with TypeScript and a world file of all forms. */
function project(t: TestContext): string {
  const folder = studioFolder(t);
  symlinkSync(join(ROOT, 'node_modules/typescript'), join(folder, 'node_modules/typescript'), 'junction');
  writeFileSync(
    join(folder, 'tsconfig.json'),
    JSON.stringify({ extends: join(ROOT, 'tsconfig.json'), include: ['*.ts'], exclude: [] }),
  );
  copyFileSync(join(ROOT, 'test/support/studio/every-form.ts'), join(folder, 'world.ts'));
  return folder;
}

function describe(folder: string): {
  readonly status: number | null;
  readonly stdout: string;
  readonly stderr: string;
} {
  const words = [...process.execArgv, join(ROOT, 'src/cli/main.ts'), 'feature', 'describe'];
  return spawnSync(process.execPath, words, { cwd: folder, encoding: 'utf8' });
}

/** As a gateway of a world that was started with the file. */
async function served(folder: string, world: string): Promise<WorldDescription> {
  const read = await readWorldFile(join(folder, 'world.ts'));
  const home = join(folder, world);
  mkdirSync(home);
  keepCode(home, read);
  const topology = withAllFeatures(seedTopology({ world }), read.features);
  const { digest, answers } = studioCode(home, read.digest);
  const text = describedWorld({ topology, features: worldFeatures(read.features), answers: () => answers?.(digest) });
  return JSON.parse(text ?? '') as WorldDescription;
}

/** A program of somebody who has the description and nothing else. Each mistake must be one. */
const CLIENT = `import type { trees_trees, World } from './declared.ts';
export async function play(world: World): Promise<string> {
  const planted = await world.trees.plant({ at: { lat: 1, lon: 2 }, name: 'a tall one' });
  if (planted.kind === 'rejected') {
    const reason: 'at-sea' | 'name-taken' = planted.reason;
    return reason;
  }
  if (planted.kind !== 'done') return planted.kind;
  const tree: trees_trees = planted.value;
  const kind: 'elm' | 'oak' = tree.kind;
  const depth: number = (tree.soil?.depth ?? 0) + tree.heights.length + tree.place.place.lat + (tree.tags[0]?.length ?? 0);
  const felled = await world.trees.fell({ tree: tree.tree });
  if (felled.kind === 'rejected') return felled.reason satisfies 'no-such-tree';
  const [all, one, counts, shaken] = [await world.trees.all(), await world.trees.tree({ tree: 1 }), await world.trees.counts(), await world.trees.shake()];
  if (all.kind === 'done' && one.kind === 'done' && counts.kind === 'done') return \`\${all.value.length} \${one.value?.name} \${counts.value['oak']}\`;
  if (shaken.kind === 'done' && 'apples' in shaken.value) return String(shaken.value.apples);
  world.trees.crashed.on(({ tree: number, at }) => void (number + at.place.lon));
  const traded = await world.trade.give({ to: 7, gold: 5, items: [] });
  return traded.kind === 'rejected' && traded.reason === 'not-enough-gold' ? kind : String(depth);
}
export async function mistaken(world: World): Promise<void> {
  // @ts-expect-error a call that there is not
  await world.trees.water({ tree: 1 });
  // @ts-expect-error a number is no name
  await world.trees.plant({ at: { lat: 1, lon: 2 }, name: 5 });
  // @ts-expect-error the place is missing
  await world.trees.plant({ name: 'nowhere' });
  // @ts-expect-error no such kind of tree
  await world.trees.plant({ at: { lat: 1, lon: 2 }, name: 'a', kind: 'fir' });
  const felled = await world.trees.fell({ tree: 1 });
  // @ts-expect-error no such refusal
  if (felled.kind === 'rejected' && felled.reason === 'at-sea') return;
}
`;

test('a typed client can be made out of the description alone', async (t) => {
  const folder = project(t);
  const before = await served(folder, 'before');
  const { plant } = before.features['trees']?.calls ?? {};
  assert.deepEqual([plant?.value, plant?.refusals], [{ kind: 'any' }, undefined], 'nobody has asked the compiler');

  const { status, stdout, stderr } = describe(folder);
  assert.deepEqual([status, stdout], [0, `${join(folder, 'world.calls.json')}\n`], stderr);
  const { code, ...written } = JSON.parse(readFileSync(join(folder, 'world.calls.json'), 'utf8'));
  assert.equal(code, (await readWorldFile(join(folder, 'world.ts'))).digest);
  const description = await served(folder, 'after');
  assert.deepEqual(description, written, 'gateways serve what the file says');

  writeFileSync(join(folder, 'declared.ts'), clientTypes(description));
  writeFileSync(join(folder, 'client.ts'), CLIENT);
  const words = [
    '--noEmit',
    '--strict',
    '--pretty',
    'false',
    '--target',
    'es2024',
    '--module',
    'nodenext',
    '--allowImportingTsExtensions',
    'client.ts',
    '--ignoreConfig',
  ];
  const compiled = spawnSync(process.execPath, [TSC, ...words], { cwd: folder, encoding: 'utf8' });
  assert.deepEqual([compiled.status, compiled.stdout], [0, '']);
});

test('a spoiled description, and one of other code, describe nothing and hinder nobody', async (t) => {
  const folder = project(t);
  const { features } = await served(folder, 'without');
  const { digest } = await readWorldFile(join(folder, 'world.ts'));
  const answer = { args: { kind: 'nothing' }, value: { kind: 'flag' }, refusals: [] };
  const texts = [
    '{"half',
    '[]',
    'null',
    JSON.stringify({ code: digest, features: { trees: { calls: { shake: 7 } } } }),
  ];
  const other = JSON.stringify({ code: 'c0ffee', features: { trees: { calls: { shake: answer } } } });
  for (const [place, text] of [...texts, other].entries()) {
    writeFileSync(join(folder, 'world.calls.json'), text);
    assert.deepEqual((await served(folder, `spoiled-${place}`)).features, features, text);
  }
  writeFileSync(join(folder, 'world.calls.json'), other.replace('c0ffee', digest));
  assert.deepEqual((await served(folder, 'sound')).features['trees']?.calls['shake']?.value, { kind: 'flag' });
});

test('a project without TypeScript is told what it lacks', (t) => {
  const folder = project(t);
  rmSync(join(folder, 'tsconfig.json'));
  const { status, stderr } = describe(folder);
  assert.equal(status, 2);
  assert.match(stderr, /world\.ts lies in no project with TypeScript: add a tsconfig\.json/);
});
