// A world of real processes encrypts its backup, runs without the key, changes the key, and is restored.
import assert from 'node:assert/strict';
import { existsSync, globSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { BACKUP_KEY, newBackupKey } from '../../../src/adapters/buckets/backup-key.ts';
import { findWorld } from '../../../src/host/core/world-folder.ts';
import { run, untilBackedUp } from '../../support/backed-world.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { untilNight } from '../../support/nightly.ts';
import { player } from '../../support/players.ts';
import { runCommand, statusOf } from '../../support/program.ts';
import { allUp, end, folderOf, until, up, type Up } from '../../support/real-world.ts';
import { S3_ENV, startS3, withS3 } from '../../support/s3-server.ts';

const NAME = 'annabelle';
const [OLD, NEW] = [newBackupKey(), newBackupKey()];

/** Later commands get the same keys. */
async function start(t: TestContext, keys: string, folder: string, ...words: string[]): Promise<Up> {
  process.env[BACKUP_KEY] = keys;
  const world = up(t, folder, ...words);
  await until(world, allUp);
  return world;
}

async function found(t: TestContext, keys: string): Promise<Up> {
  const world = await start(t, keys, folderOf(t), '--topology', 'small', '--port', String(await freeBasePort()));
  const ports = findWorld(world.folder)?.topology.nodes.map(({ httpPort }) => httpPort) ?? [];
  (await player(t, { name: NAME, ports })).close();
  return world;
}

async function assertRestores(t: TestContext, keys: string, address: string): Promise<void> {
  const world = await start(t, keys, folderOf(t), '--replace', '--backup', address);
  assert.match(await run(world.folder, 'player', 'who', NAME), new RegExp(NAME));
  await untilBackedUp(world);
  assert.match(await statusOf(world.folder), /BACKUP +encrypted/);
  await end(world, 'SIGTERM');
}

/** Like a service or another machine, these nodes lack the operator's saved keys. */
async function assertBacksUpAsAnotherUser(t: TestContext, folder: string): Promise<void> {
  const { env } = process;
  process.env = { ...env, XDG_CONFIG_HOME: folderOf(t) };
  const world = await start(t, '', folder).finally(() => (process.env = env));
  await untilBackedUp(world);
  await end(world, 'SIGTERM');
}

function filesIn(folder: string): ReadonlyMap<string, Buffer> {
  const names = globSync('**', { cwd: folder }).filter((name) => statSync(join(folder, name)).isFile());
  return new Map(names.map((name) => [name, readFileSync(join(folder, name))]));
}

test('an encrypted backup shows nothing, and restores only with its key and without damage', async (t) => {
  const [{ out: key }, bucket] = [await runCommand(['backup', '--new-key']), folderOf(t)];
  const world = await found(t, key);
  assert.match(await run(world.folder, 'backup', '--to', bucket), /It's encrypted/);
  await untilBackedUp(world);
  await end(world, 'SIGTERM');
  const [files, worldKey] = [filesIn(bucket), readFileSync(join(world.folder, 'world.key'))];
  for (const [name, bytes] of files)
    assert.ok(bytes.indexOf('BME1') === 0 && !bytes.includes(NAME) && !bytes.includes(worldKey), name);
  for (const [name, bytes] of filesIn(world.folder)) assert.ok(!bytes.includes(key.slice(-64)), name);

  const folder = folderOf(t);
  const assertRefused = async (keys: string, fault: RegExp, ...words: string[]): Promise<void> => {
    const { code, err } = await runCommand(['up', '--backup', bucket, '--data', folder, ...words], {
      [BACKUP_KEY]: keys,
    });
    assert.match(err, fault);
    assert.deepEqual([code, existsSync(folder)], [2, false]);
  };
  await assertRefused('', /encrypted, and BLUEMARBLE_BACKUP_KEY isn't set/, '--service');
  await assertRefused(NEW.key, /has another key/, '--replace');
  assert.deepEqual(filesIn(bucket), files);
  const [name, bytes] = [...files].find(([each]) => each.includes('/world/')) ?? assert.fail();
  writeFileSync(join(bucket, name), bytes.subarray(0, -1));
  await assertRefused(key, /The object files\/timelines\/\S+ is damaged/, '--trial');
  await assertRefused(key, /--at may work\. A service refuses --at/, '--trial', '--service');
  writeFileSync(join(bucket, name), bytes);
  await assertRestores(t, key, bucket);

  rmSync(join(bucket, 'index'), { recursive: true });
  rmSync(join(bucket, 'logs'), { recursive: true });
  await assertRefused(key, /no moment.*If this world is new, start it without --backup/, '--service');
  await assertRefused(key, /no moment.*Check its address\.$/m, '--service', '--existing');
});

test('a backup is encrypted by default, outlasts a new world.key, and restores with its saved key', async (t) => {
  const [world, bucket] = [await found(t, ''), folderOf(t)];
  const inside = await runCommand(['backup', '--to', bucket, '--data', world.folder], { XDG_CONFIG_HOME: bucket });
  assert.match(inside.err, /key would be saved inside .* so nothing was changed/);
  const { keyFile, text } = JSON.parse(await run(world.folder, 'backup', '--to', bucket, '--json'));
  assert.ok(text.includes(`its key is in ${keyFile}`), text);
  assert.match((await runCommand(['backup', '--to', bucket, '--plain', '--data', world.folder])).err, /for good/);
  await untilBackedUp(world);
  await end(world, 'SIGTERM');
  const key = readFileSync(keyFile, 'utf8').trim();
  for (const [name, bytes] of filesIn(bucket)) assert.equal(bytes.indexOf('BME1'), 0, name);

  const elsewhere = { XDG_CONFIG_HOME: folderOf(t) };
  const list = ['backup', '--list', bucket, '--data', world.folder];
  assert.equal((await runCommand(list, elsewhere)).code, 0, "the world's own key opens it");
  await run(world.folder, 'access', 'replace-key');
  await assertBacksUpAsAnotherUser(t, world.folder);
  rmSync(world.folder, { recursive: true });
  assert.match((await runCommand(list, elsewhere)).err, /look there on the machine that began the backup/);
  assert.equal((await runCommand(list, { ...elsewhere, [BACKUP_KEY]: key })).code, 0);
  await assertRestores(t, '', bucket);
});

test('a world encrypts its plain backup, plays on without the key, and changes it', { skip: untilNight }, async (t) => {
  const [plain, first, second] = [folderOf(t), folderOf(t), folderOf(t)];
  let world = await found(t, '');
  const { folder } = world;
  const restart = async (keys: string): Promise<void> => {
    await end(world, 'SIGTERM');
    world = await start(t, keys, folder);
  };
  const mistaken = await runCommand(['backup', '--to', plain, '--data', folder], { [BACKUP_KEY]: OLD.key });
  assert.match(mistaken.err, /Nothing was changed.*would get the key/);
  assert.match(await run(folder, 'backup', '--to', plain, '--plain'), /isn't encrypted/);
  await restart(OLD.key);
  await untilBackedUp(world);
  assert.match(await statusOf(folder), /not encrypted/);
  assert.match(await run(folder, 'backup', '--to', first), /It's encrypted/);

  for (const keys of ['', NEW.key]) {
    await restart(keys);
    const before = filesIn(first);
    await until(world, ({ troubles }) => troubles.some(({ text }) => text.includes(`key with the ID ${OLD.id}`)));
    const ports = findWorld(folder)?.topology.nodes.map(({ httpPort }) => httpPort) ?? [];
    (await player(t, { name: NAME, ports })).close();
    assert.deepEqual(filesIn(first), before);
  }

  await restart(`${NEW.key},${OLD.key}`);
  await untilBackedUp(world);
  await run(folder, 'backup', '--to', second);
  await end(world, 'SIGTERM');
  const keyIdAt = async (at: string) => JSON.parse(await run(folder, 'backup', '--list', at, '--json')).keyId;
  assert.deepEqual(await Promise.all([plain, first, second].map(keyIdAt)), [undefined, OLD.id, NEW.id]);
  await assertRestores(t, NEW.key, second);
});

test('an encrypted backup in S3 is rehearsed and restored', { skip: untilNight || withS3.skip }, async (t) => {
  Object.assign(process.env, S3_ENV);
  const server = await startS3();
  t.after(() => server.stop());
  const [world, address] = [await found(t, OLD.key), server.addressOf('private')];
  await run(world.folder, 'backup', '--to', address);
  await untilBackedUp(world);
  await end(world, 'SIGTERM');
  assert.match(await run(world.folder, 'backup', '--rehearse'), /all checks passed/);
  const keyless = await runCommand(['backup', '--rehearse', address, '--json'], { [BACKUP_KEY]: '' });
  assert.deepEqual([keyless.code, JSON.parse(keyless.out).state], [2, 'unreadable']);
  await assertRestores(t, OLD.key, address);
});
