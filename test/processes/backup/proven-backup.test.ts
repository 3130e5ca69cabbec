// An operator rehearses a restore, and resumes a real one that was killed.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { gatewaysOf, run, untilBackedUp, worldFile } from '../../support/backed-world.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { speaker } from '../../support/hanging-world.ts';
import { MeddlingS3, refuse } from '../../support/meddling-s3.ts';
import { untilNight } from '../../support/nightly.ts';
import { PROGRAM, runCommand } from '../../support/program.ts';
import { end, folderOf, up } from '../../support/real-world.ts';
import { S3_ENV } from '../../support/s3-server.ts';
import { waitUntil } from '../../support/wait-until.ts';

Object.assign(process.env, S3_ENV);

test('a backup is rehearsed, and its restore resumes', { skip: untilNight }, async (t) => {
  const [s3, temporary] = [await MeddlingS3.start(t), folderOf(t)];
  const to = s3.addressOf('game');
  const world = up(t, folderOf(t), '--topology', 'small', '--world', worldFile(t), '--port', `${await freeBasePort()}`);
  await (
    await speaker(t, await gatewaysOf(world))
  )('shared.say');
  s3.meddle = (_, reply) => (reply.setHeader('x-amz-version-id', 'v1'), false);
  const started = await runCommand(['backup', '--to', to, '--data', world.folder]);
  assert.deepEqual([started.code, started.err.match(/keeps old versions/g)?.length], [0, 1], started.err);
  await untilBackedUp(world);
  mkdirSync(temporary);
  const startRehearsal = (...words: string[]) => {
    const env = { ...process.env, TMPDIR: temporary };
    const child = spawn(process.execPath, [...PROGRAM, 'backup', '--json', '--rehearse', ...words], { env });
    t.after(() => child.kill('SIGKILL'));
    return { child, ended: Promise.all([child.stdout.toArray(), child.stderr.toArray(), once(child, 'exit')]) };
  };
  const copies = () => readdirSync(temporary).filter((name) => name.startsWith('bluemarble-rehearsal-'));
  const resultOf = async ({ child, ended }: ReturnType<typeof startRehearsal>) => {
    const [out] = await ended;
    assert.deepEqual(copies(), []);
    return { code: child.exitCode, ...JSON.parse(out.join('')) };
  };
  /** Returns once a restore waits for an object that it needs late. */
  const untilHeld = async () => {
    let isHeld = false;
    s3.meddle = ({ key }) => key.includes('/audit/') && (isHeld = true);
    await waitUntil('the restore has reached an audit log', () => isHeld);
  };

  await t.test('a rehearsal beside the world counts its goods, and names a versioned bucket', async () => {
    const { code, state, isVersioned, checks } = await resultOf(startRehearsal('--data', world.folder));
    assert.deepEqual([code, state, isVersioned], [0, 'proven', true], JSON.stringify(checks));
    assert.match(JSON.stringify(checks), /all gold and items of the world are accounted for/);
    assert.equal(await end(world, 'SIGTERM'), 0);
  });

  await t.test('a stopped rehearsal deletes its copy, and that of a killed one', async () => {
    s3.requests.length = 0;
    const killed = startRehearsal(to);
    await untilHeld();
    killed.child.kill('SIGKILL');
    await killed.ended;
    assert.equal(copies().length, 1);
    const stopped = startRehearsal(to);
    await untilHeld();
    stopped.child.kill('SIGINT');
    assert.partialDeepStrictEqual(await resultOf(stopped), { code: 130, state: 'stopped' });
  });

  await t.test('a wrong key and a damaged object have their own exit codes, and no rehearsal writes', async () => {
    s3.meddle = (_, reply) => refuse(reply, 403, 'InvalidAccessKeyId');
    assert.partialDeepStrictEqual(await resultOf(startRehearsal(to)), { code: 2, state: 'unreadable' });
    s3.meddle = ({ key }, reply) => key.includes('.base-') && (reply.end('damaged'), true);
    const { code, isVersioned, checks } = await resultOf(startRehearsal(to));
    assert.deepEqual([code, isVersioned], [1, false]);
    assert.match(checks.at(-1).detail, /\.base-\S+ is damaged/);
    assert.deepEqual(new Set(s3.requests.map(({ kind }) => kind)), new Set(['GET', 'LIST']));
  });

  await t.test("a rehearsal fails without the world's key, although its copy needs none", async () => {
    s3.meddle = ({ kind, key }, reply) => kind === 'GET' && key.includes('/keys/') && (reply.end('damaged'), true);
    const { code, checks } = await resultOf(startRehearsal(to));
    assert.equal(code, 1);
    assert.match(JSON.stringify(checks), /files\/keys\/\S+ is damaged/);
  });

  await t.test('a restore that was killed, and then locked out, fetches no bundle or base twice', async () => {
    const words = ['--backup', to, '--trial'];
    const killed = up(t, folderOf(t), ...words);
    s3.requests.length = 0;
    await untilHeld();
    await end(killed, 'SIGKILL');
    s3.meddle = (_, reply) => refuse(reply, 403, 'ExpiredToken');
    assert.match((await runCommand(['up', ...words, '--data', killed.folder])).err, /refuses the key.*resumes/);
    s3.meddle = () => false;
    const resumed = up(t, killed.folder, ...words);
    await gatewaysOf(resumed);
    assert.match(await run(resumed.folder, 'player', 'export', '1', '--why', 'a request'), /"count": ?1\b/);
    const fetched = s3.requests.flatMap(({ kind, key }) => (kind === 'GET' && key.includes('/logs/') ? key : []));
    assert.deepEqual(fetched, [...new Set(fetched)]);
    assert.equal(existsSync(join(resumed.folder, '.from-backup.downloads')), false);
    assert.equal(await end(resumed, 'SIGTERM'), 0);
  });
});
