// An operator starts a continuous backup in a real S3 server, loses the world, and gets it back with its history.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { loadOrCreateWorldKey, supervisorToken } from '../../../src/adapters/node/keys/world-key.ts';
import { troublesOf } from '../../../src/wire/status/troubles.ts';
import { gatewaysOf, run, untilBackedUp, worldFile } from '../../support/backed-world.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { CORRECTED, hangingWorld, speaker } from '../../support/hanging-world.ts';
import { untilNight } from '../../support/nightly.ts';
import { urlOf } from '../../support/players.ts';
import { PROGRAM, runCommand, statusOf } from '../../support/program.ts';
import { allUp, end, folderOf, until, up } from '../../support/real-world.ts';
import { S3_ENV, startS3, withS3 } from '../../support/s3-server.ts';
import { waitUntil } from '../../support/wait-until.ts';

Object.assign(process.env, S3_ENV);

const skip = untilNight || withS3.skip;

test('a world returns from S3 with its published code, its new key and its audit history', { skip }, async (t) => {
  const [s3, file, folder] = [await startS3(), worldFile(t), folderOf(t)];
  t.after(() => s3.stop());
  const to = s3.addressOf('game');
  let world = up(t, folder, '--topology', 'small', '--world', file, '--port', String(await freeBasePort()));
  const ann = await speaker(t, await gatewaysOf(world));
  await ann('shared.say');
  await run(folder, 'feature', 'call', 'proofs.letGuestsGive', '{"may":true}', '--why', 'before the backup');

  const wrong = await runCommand([
    'backup',
    '--to',
    to.replace(/\d+$/, String(await freeBasePort())),
    '--data',
    folder,
  ]);
  assert.match(wrong.err, /Nothing was changed, because node-1 can't use .* is away/);
  assert.deepEqual([wrong.code, (await until(world, allUp)).backup], [1, undefined]);
  for (const isFirst of [true, false]) {
    const { state, isChanged } = JSON.parse(await run(folder, 'backup', '--to', to, '--keep', '2d', '--json'));
    assert.deepEqual([state, isChanged], ['on', isFirst]);
  }
  assert.match(await statusOf(folder), /BACKUP +[\d.]+ s old, keeps 2d in s3:/);

  await run(folder, 'feature', 'call', 'proofs.letGuestsGive', '{"may":false}', '--why', 'during the backup');
  writeFileSync(file, hangingWorld(CORRECTED).replace('count: 1 }', 'count: 7 }'));
  await run(folder, 'publish', file, '--no-simulation');
  assert.equal(await ann('shared.say'), 8);
  await s3.crash();
  await until(world, (view) => troublesOf(view).some((text) => text.includes('is away')));
  assert.equal(await ann('shared.say'), 15);
  await s3.restart();
  await untilBackedUp(world);

  await end(world, 'SIGTERM');
  await run(folder, 'access', 'replace-key');
  const key = readFileSync(join(folder, 'world.key'));
  await untilBackedUp((world = up(t, folder)));
  await end(world, 'SIGTERM');
  for (const lost of [folder, file]) rmSync(lost, { recursive: true });
  assert.match(await run(folder, 'backup', '--list', to), /keeps 2d.*\n +RESTORES/);

  world = up(t, folder, '--replace', '--backup', to);
  assert.equal(await (await speaker(t, await gatewaysOf(world)))('shared.say'), 7);
  assert.deepEqual(readFileSync(join(folder, 'world.key')), key);
  const history = await run(folder, 'world', 'audit', 'staff');
  assert.deepEqual(history.match(/\w+ the backup/g)?.toSorted(), ['before the backup', 'during the backup']);
  assert.match(await run(folder, 'player', 'export', '1', '--why', 'a request'), /"count": ?15/);
  await untilBackedUp(world);
  assert.match(await run(folder, 'backup', '--stop'), /is off/);
  assert.equal(await end(world, 'SIGTERM'), 0);
});

test(
  "a restore to an earlier moment repeats a later sign-out, and keeps today's settings",
  { skip: untilNight },
  async (t) => {
    const [to, port] = [folderOf(t), String(await freeBasePort())];
    const world = up(t, folderOf(t), '--topology', 'small', '--world', worldFile(t), '--port', port);
    await speaker(t, await gatewaysOf(world));
    const { newestAtMs } = JSON.parse(await run(world.folder, 'backup', '--to', to, '--json'));
    await run(world.folder, 'feature', 'call', 'proofs.signOut', '{"player":1}', '--why', 'stolen');
    await run(world.folder, 'backup', '--keep', '2d', '--max-loss', '12s');
    await untilBackedUp(world);
    await end(world, 'SIGTERM');
    const restored = up(t, folderOf(t), '--replace', '--backup', to, '--at', new Date(newestAtMs).toISOString());
    await gatewaysOf(restored);
    assert.match(
      await run(restored.folder, 'feature', 'call', 'moderation.list', '{"player":1}'),
      /signed-out.*"restore"/,
    );
    assert.match(await statusOf(restored.folder), /keeps 2d.*\n.*may lose 12s/);
    assert.equal(await end(restored, 'SIGTERM'), 0);
  },
);

test('nodes without a supervisor take only signed orders, and back up the code of their world file', async (t) => {
  const [file, folder, to, port] = [worldFile(t), folderOf(t), folderOf(t), await freeBasePort()];
  const topology = join(folder, 'topology.json');
  mkdirSync(folder);
  const printed = await runCommand([
    'world',
    'topology',
    '--topology',
    'small',
    '--world',
    file,
    '--port',
    String(port),
  ]);
  writeFileSync(topology, printed.out);
  const key = loadOrCreateWorldKey(join(folder, 'world.key'));
  const nodes = ['node-1', 'node-2', 'node-3'].map((name) => {
    const words = ['node', '--topology', topology, '--name', name, '--world', file, '--data', join(folder, name)];
    return spawn(process.execPath, [...PROGRAM, ...words], { stdio: ['ignore', 'ignore', 'inherit'] });
  });
  t.after(() => nodes.forEach((node) => node.kill('SIGKILL')));
  const page = (path: string) => fetch(`http://127.0.0.1:${port + 6}${path}`).then((reply) => reply.text(), String);
  await waitUntil('the topology is in the log', async () => /"revision": ?1/.test(await page('/v1/status')));
  assert.equal(await (await speaker(t, urlOf(port + 6)))('shared.say'), 1);

  const headers = { authorization: `Bearer ${supervisorToken(key)}` };
  assert.equal((await fetch(`http://127.0.0.1:${port + 6}/v1/backup?order={"kind":"look"}`, { headers })).status, 401);
  assert.match(await run(folder, 'backup', '--to', to), /keeps 7d\. Its newest moment/);
  assert.match(await page('/metrics'), /^bluemarble_backup_gaps_total 0/m);
  await Promise.all(nodes.map((node) => node.kill('SIGKILL') && once(node, 'exit')));
  assert.equal(readdirSync(join(to, 'files/code')).length, 2, "the bucket has the game's code and the engine");

  await t.test('a supervisor restores them', { skip: untilNight }, async () => {
    rmSync(file);
    const world = up(t, folderOf(t), '--replace', '--backup', to);
    await gatewaysOf(world);
    assert.match(await run(world.folder, 'player', 'export', '1', '--why', 'a request'), /"count": ?1\b/);
    assert.equal(await end(world, 'SIGTERM'), 0);
  });
});
