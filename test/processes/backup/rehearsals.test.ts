// A service's world survives a staging copy, a rehearsal without `--trial`, and the loss of its disk.
import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { troublesOf } from '../../../src/wire/status/troubles.ts';
import { gatewaysOf, run, untilBackedUp, worldFile } from '../../support/backed-world.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { CORRECTED, hangingWorld, speaker } from '../../support/hanging-world.ts';
import { untilNight } from '../../support/nightly.ts';
import { end, folderOf, until, up, type Up } from '../../support/real-world.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { statusOf } from '../../support/program.ts';

const say = async (t: TestContext, world: Up): Promise<unknown> =>
  (await speaker(t, await gatewaysOf(world)))('shared.say');

async function untilTrouble(world: Up, words: RegExp): Promise<void> {
  await until(world, (view) => troublesOf(view).some((text) => words.test(text)));
}

async function newPort(): Promise<string[]> {
  return ['--port', String(await freeBasePort())];
}

test('a forgotten --trial closes no world that plays while its uploads fail', { skip: untilNight }, async (t) => {
  const [folder, bucket, mount] = [folderOf(t), folderOf(t), folderOf(t)];
  mkdirSync(bucket);
  symlinkSync(bucket, mount);
  const line = ['--service', '--topology', 'small', '--world', worldFile(t), ...(await newPort())];
  let world = up(t, folder, ...line);
  assert.equal(await say(t, world), 1);
  await run(folder, 'backup', '--to', mount);
  rmSync(mount);

  const rehearsal = up(t, folderOf(t), '--replace', '--backup', bucket, ...(await newPort()));
  await gatewaysOf(rehearsal);
  await untilBackedUp(rehearsal);
  await end(rehearsal, 'SIGTERM');
  const savedS = (): number => JSON.parse(readFileSync(join(folder, 'node-1/backup-play.json'), 'utf8')).at(-1).toS;
  const nowS = Date.now() / 1_000;
  await waitUntil('the world has noted that it plays', async () => savedS() > nowS);

  await end(world, 'SIGTERM');
  symlinkSync(bucket, mount);
  world = up(t, folder, ...line, '--backup', mount);
  await untilTrouble(world, /plays on without a backup/);
  assert.equal(await say(t, world), 1);
  await run(folder, 'backup', '--to', folderOf(t));
  await until(world, (view) => troublesOf(view).length === 0);
  assert.equal(await end(world, 'SIGTERM'), 0);
});

test('a service restores its world, and neither staging nor the old disk harms it', { skip: untilNight }, async (t) => {
  const [old, bucket, file, port] = [folderOf(t), folderOf(t), worldFile(t), await freeBasePort()];
  const line = ['--service', '--topology', 'small', '--world', file, '--port', String(port)];
  const first = up(t, old, ...line, '--players-port', String(port + 80));
  await gatewaysOf(first);
  assert.match(await statusOf(old), /BACKUP +this public world has no continuous backup/);
  await run(old, 'backup', '--to', bucket);
  await end(first, 'SIGKILL');

  const world = up(t, folderOf(t), ...line, '--replace', '--backup', bucket);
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
