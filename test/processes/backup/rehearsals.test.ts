// A service's world survives a staging copy and the loss of its disk, and closes once a restore has replaced it.
import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { troublesOf } from '../../../src/wire/status/troubles.ts';
import { allowFounding } from '../../support/new-service.ts';
import { gatewaysOf, run, untilBackedUp, worldFile } from '../../support/backed-world.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { CORRECTED, hangingWorld, speaker } from '../../support/hanging-world.ts';
import { untilNight } from '../../support/nightly.ts';
import { end, folderOf, until, up, type Up } from '../../support/real-world.ts';
import { runCommand, statusOf } from '../../support/program.ts';

const say = async (t: TestContext, world: Up): Promise<unknown> =>
  (await speaker(t, await gatewaysOf(world)))('shared.say');

async function untilTrouble(world: Up, words: RegExp): Promise<void> {
  await until(world, (view) => troublesOf(view).some((text) => words.test(text)));
}

async function newPort(): Promise<string[]> {
  return ['--port', String(await freeBasePort())];
}

test('a world that is replaced while it plays closes once its bucket is back', { skip: untilNight }, async (t) => {
  const [folder, bucket, mount] = [folderOf(t), folderOf(t), folderOf(t)];
  mkdirSync(bucket);
  symlinkSync(bucket, mount);
  const line = ['--service', '--topology', 'small', '--world', worldFile(t), ...(await newPort())];
  const world = up(t, allowFounding(folder), ...line);
  assert.equal(await say(t, world), 1);
  await run(folder, 'backup', '--to', mount);
  rmSync(mount);

  const restored = up(t, folderOf(t), '--replace', '--backup', bucket, ...(await newPort()));
  await gatewaysOf(restored);
  await untilBackedUp(restored);
  await end(restored, 'SIGTERM');
  assert.equal(await say(t, world), 1);

  symlinkSync(bucket, mount);
  await untilTrouble(world, /lets nobody play/);
  await run(folder, 'backup', '--to', folderOf(t));
  await until(world, (view) => troublesOf(view).length === 0);
  assert.equal(await say(t, world), 1);
  assert.equal(await end(world, 'SIGTERM'), 0);
});

test('a service restores its world, and neither staging nor the old disk harms it', { skip: untilNight }, async (t) => {
  const [old, bucket, file, port] = [folderOf(t), folderOf(t), worldFile(t), await freeBasePort()];
  const line = ['--service', '--topology', 'small', '--world', file, '--port', String(port)];
  const first = up(t, allowFounding(folderOf(t)), ...line, '--players-port', String(port + 80));
  await gatewaysOf(first);
  assert.match(await statusOf(first.folder), /BACKUP +this public world has no continuous backup/);
  await run(first.folder, 'backup', '--to', bucket);
  await end(first, 'SIGKILL');

  const elsewhere = await runCommand(['up', ...line, '--backup', bucket, '--data', folderOf(t)]);
  assert.match(elsewhere.err, /may still exist elsewhere.*--trial.*--replace/);
  renameSync(first.folder, old);
  const world = up(t, first.folder, ...line, '--backup', bucket);
  assert.equal(await say(t, world), 1);
  await untilBackedUp(world);

  const timelines = readdirSync(join(bucket, 'index'));
  const stagingLine = ['--service', '--backup', bucket, '--trial', ...(await newPort())];
  let staging = up(t, folderOf(t), ...stagingLine);
  await gatewaysOf(staging);
  writeFileSync(file, hangingWorld(CORRECTED).replace('count: 1 }', 'count: 7 }'));
  await run(staging.folder, 'publish', file, '--no-simulation');
  await end(staging, 'SIGTERM');
  staging = up(t, staging.folder, ...stagingLine);
  assert.deepEqual([await say(t, staging), await say(t, world)], [7, 1]);
  assert.deepEqual(readdirSync(join(bucket, 'index')), timelines);
  await end(staging, 'SIGTERM');

  const returned = up(t, old, '--service', '--backup', bucket, ...(await newPort()));
  await untilTrouble(returned, /lets nobody play/);
  await Promise.all([returned, world].map((each) => end(each, 'SIGTERM')));
});
