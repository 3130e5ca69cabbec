// Real nodes meet a full bucket, a refused key, a copy of their folder, and a world that was restored in their place.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { cpSync } from 'node:fs';
import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import test, { type TestContext } from 'node:test';
import { troublesOf } from '../../../src/wire/status/troubles.ts';
import { gatewaysOf, run, untilBackedUp, worldFile } from '../../support/backed-world.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { speaker } from '../../support/hanging-world.ts';
import { untilNight } from '../../support/nightly.ts';
import { runCommand, statusOf } from '../../support/program.ts';
import { end, folderOf, until, up, type Up } from '../../support/real-world.ts';
import { S3_ENV, startS3, withS3 } from '../../support/s3-server.ts';
import { waitUntil } from '../../support/wait-until.ts';

Object.assign(process.env, S3_ENV);

const CALLS = 100;

async function start(t: TestContext): Promise<Up> {
  return up(t, folderOf(t), '--topology', 'small', '--world', worldFile(t), '--port', String(await freeBasePort()));
}

async function untilStatusSays(world: Up, text: string): Promise<void> {
  await until(world, (view) => troublesOf(view).some((each) => each.includes(text)));
  const out = await statusOf(world.folder);
  assert.ok(out.replace(/\s+/g, ' ').includes(text), out);
}

/** Stands before an S3 server. It can spoil the key, which the server then refuses, or answer puts like a full disk. */
async function troubledS3(t: TestContext): Promise<{ readonly to: string; trouble: string }> {
  const s3 = await startS3();
  t.after(() => s3.stop());
  const [address, endpoint] = s3.addressOf('game').split('?endpoint=');
  const proxy = createServer((asked, reply) => {
    const { method, url, headers } = asked;
    if (front.trouble === 'is full' && method === 'PUT')
      return void asked.resume().on('end', () => reply.writeHead(507).end('<Error><Code>StorageFull</Code></Error>'));
    if (front.trouble === 'refuses the key')
      headers.authorization = headers.authorization?.replace(S3_ENV.AWS_ACCESS_KEY_ID, 'revoked');
    const passed = request(`${endpoint}${url}`, { method, headers }, (answer) =>
      answer.pipe(reply.writeHead(answer.statusCode ?? 502, answer.headers)),
    );
    asked.pipe(passed).on('error', () => reply.destroy());
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  t.after(() => proxy.close().closeAllConnections());
  const front = { to: `${address}?endpoint=http://127.0.0.1:${(proxy.address() as AddressInfo).port}`, trouble: '' };
  return front;
}

test('players play on while the bucket is full or refuses the key', { skip: untilNight || withS3.skip }, async (t) => {
  const [s3, world] = await Promise.all([troubledS3(t), start(t)]);
  const ann = await speaker(t, await gatewaysOf(world));
  await run(world.folder, 'backup', '--to', s3.to);
  let count = 0;
  for (const trouble of ['', 'is full', 'refuses the key', '']) {
    s3.trouble = trouble;
    await (trouble === '' ? untilBackedUp(world) : untilStatusSays(world, trouble));
    const beganMs = performance.now();
    for (let call = 0; call < CALLS; call++) assert.equal(await ann('shared.say'), ++count);
    t.diagnostic(`the bucket ${trouble || 'works'}: ${((performance.now() - beganMs) / CALLS).toFixed(1)} ms a call`);
  }
  assert.equal(await end(world, 'SIGTERM'), 0);
  assert.doesNotMatch(await run(world.folder, 'backup', '--list'), /GAP/);
});

test('neither a copied folder nor the world before a restore changes the backup', { skip: untilNight }, async (t) => {
  let world = await start(t);
  const [original, copy, to] = [world.folder, folderOf(t), folderOf(t)];
  const backUp = async (next: Up): Promise<void> => {
    await untilBackedUp(next);
    await end(next, 'SIGTERM');
  };
  const startFenced = async (folder: string): Promise<Up> => {
    const before = await run(folder, 'backup', '--list', to);
    const fenced = up(t, folder);
    await gatewaysOf(fenced);
    await untilStatusSays(fenced, 'belongs to another world');
    await waitUntil('the bucket refuses the world', async () =>
      (await runCommand(['backup', '--to', to, '--wait', '0', '--data', folder])).err.includes('of another world'),
    );
    const after = await run(folder, 'backup', '--list', to);
    assert.equal(after.split('Code and')[0], before.split('Code and')[0]);
    return fenced;
  };
  await gatewaysOf(world);
  await run(original, 'backup', '--to', to);
  await end(world, 'SIGTERM');
  cpSync(original, copy, { recursive: true });
  await backUp(up(t, original));

  world = await startFenced(copy);
  assert.match(await run(copy, 'backup', '--to', folderOf(t)), /Its newest moment/);
  await end(world, 'SIGTERM');

  await backUp(up(t, folderOf(t), '--replace', '--backup', to));
  await end(await startFenced(original), 'SIGTERM');
});
