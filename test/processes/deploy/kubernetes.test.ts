// Runs the commands of generated manifests as real processes, with a real S3 server: realms, lost volumes and restores.
import assert from 'node:assert/strict';
import { cpSync, existsSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';

import { BACKUP_KEY, newBackupKey } from '../../../src/adapters/buckets/backup-key.ts';
import type { WorldView } from '../../../src/wire/status/world-view.ts';
import { deploy, linkedProject } from '../../support/deployed-project.ts';
import { whyNoMachines } from '../../support/machines.ts';
import { allowFounding } from '../../support/new-service.ts';
import { untilNight } from '../../support/nightly.ts';
import type { Ending } from '../../support/players.ts';
import { Pods, wordsAfter } from '../../support/pods.ts';
import { allUp, until, type Up } from '../../support/real-world.ts';
import { S3_ENV, withS3 } from '../../support/s3-server.ts';
import { waitUntil } from '../../support/wait-until.ts';

const FIRST = ['node-0', 'node-1', 'node-2'];
const ASIA = ['asia-0', 'asia-1', 'asia-2'];
const SECOND = ['second-0', 'second-1', 'second-2'];
const NEEDS = { skip: whyNoMachines() || withS3.skip || untilNight };

const IMAGE = ['--image', 'registry.example/my-game:1'];

// The secret bluemarble-env has these.
Object.assign(process.env, S3_ENV, { [BACKUP_KEY]: newBackupKey().key });

/** Does what the top of the manifest says, up to `kubectl apply`. */
async function cluster(t: Ending, { hasBackup = true } = {}) {
  const project = linkedProject(t, { '@aws-sdk/client-s3': '3' });
  cpSync(join(import.meta.dirname, '../../support/door-world.ts'), join(project, 'world.ts'));
  const pods = new Pods(
    t,
    [...FIRST, ...ASIA, ...SECOND, 'gateway-0', 'add-asia', 'studio', 's3'],
    join(project, 'deploy'),
  );
  const [{ machines }, s3] = [pods, pods.machineOf('s3')];
  const bucket = await machines.play(s3, 's3-program.ts', machines.hostOf(s3));
  t.after(() => machines.crash(s3));
  const written = deploy(project, 'kubernetes', ...IMAGE, ...(hasBackup ? ['--backup', bucket.first] : []));
  assert.equal(written.status, 0, written.stderr);
  await pods.makeSecrets();
  symlinkSync(join(machines.folder, 'keys'), join(project, 'deploy/keys'));
  const exec = async (pod: string, script: string): Promise<string> => {
    const { code, out, err } = await pods.exec(pod, script.replaceAll(' /data', ` ${pods.volumeOf(pod)}`));
    assert.equal(code, 0, out + err);
    return out;
  };
  const play = async (pod: string, name: string, realm: string, times: number): Promise<unknown> => {
    const words = [`${pod}.bluemarble`, name, realm, String(times)];
    return JSON.parse(await machines.hear(pods.machineOf('studio'), 'earning-player.ts', ...words));
  };
  const hasWorld = (pod: string): boolean => existsSync(join(pods.volumeOf(pod), 'world.json'));
  const found = (): Promise<string> =>
    exec(
      'node-0',
      wordsAfter('kubectl exec node-0 -c node -- touch', project, join(project, 'deploy'))
        .map((file) => `touch ${file}`)
        .join(),
    );
  return { project, pods, bucket, exec, play, hasWorld, found };
}

const isSettled = (nodes: number) => (view: WorldView) =>
  view.nodes.length === nodes && allUp(view) && view.unfinished?.length === 0;

function untilBackedUp(world: Up): Promise<WorldView> {
  const nowMs = Date.now();
  return until(world, ({ backup }) => backup?.newestAtMs !== undefined && backup.newestAtMs > nowMs);
}

test('a realm is one more manifest, and an empty cluster restores the grown world', NEEDS, async (t) => {
  const { project, pods, bucket, exec, play, hasWorld, found } = await cluster(t);
  const topologyOf = (pod: string) => JSON.parse(readFileSync(join(pods.volumeOf(pod), 'world.json'), 'utf8')).topology;
  const restoreOf = (pod: string): string | undefined => topologyOf(pod).rewind?.id;
  const step = async (name: string, work: () => Promise<void>): Promise<void> => {
    let hasPassed = false;
    await t.test(name, () => work().then(() => void (hasPassed = true)));
    assert.ok(hasPassed, 'each step needs the one before it');
  };
  let world = pods.start('node-0');

  await step('pods found a world only when the operator says so, and start its backup', async () => {
    for (const pod of FIRST.slice(1)) pods.start(pod);
    for (const pod of FIRST) await pods.untilLogged(pod, /To found a new world/);
    assert.deepEqual(FIRST.filter(hasWorld), []);
    await found();
    await until(world, isSettled(3));
    assert.deepEqual(await play('node-1', 'ann', 'eu', 3), { realm: 'eu', gold: 3, flags: 3 });
    assert.equal((await untilBackedUp(world)).backup?.isEncrypted, true);
  });

  await step('the realm opens although its job and a pod are killed', async () => {
    await exec('studio', `cd ${project}; bluemarble world deploy kubernetes --realm asia --domain play.example.com`);
    pods.applySecrets(join(project, 'deploy/keys/realms/realm-asia.yaml'));
    for (const pod of ASIA) pods.start(pod);
    const killed = pods.runJob('add-asia');
    await until(world, ({ nodes }) => nodes.length > 3);
    for (const pod of ['add-asia', 'asia-0']) pods.kill(pod);
    await killed;
    pods.start('asia-0');
    assert.equal((await pods.runJob('add-asia')).code, 0);
    await until(world, (view) => isSettled(6)(view) && view.realms?.[1]?.state === 'open');
    assert.deepEqual(await play('asia-1', 'bao', 'asia', 5), { realm: 'asia', gold: 5, flags: 5 });
    await exec('node-0', 'bluemarble shard add economy-3 --no-simulation --data /data');
    pods.start('gateway-0');
    assert.deepEqual(await play('gateway-0', 'ann', 'eu', 1), { realm: 'eu', gold: 4, flags: 4 });
    await untilBackedUp(world);
  });

  await step('a pod that has lost only its volume restores nothing, and is replaced', async () => {
    pods.kill('node-0', { wipes: true });
    const emptied = pods.start('node-0');
    await exec(
      'node-1',
      "until bluemarble status --json --data /data | grep -q 'node replace node-0'; do sleep 1; done",
    );
    await exec('node-1', 'until bluemarble node replace node-0 --data /data; do sleep 1; done');
    await until((world = emptied), isSettled(7));
    assert.equal(restoreOf('node-0'), undefined);
    assert.deepEqual(await play('node-0', 'ann', 'eu', 1), { realm: 'eu', gold: 5, flags: 5 });
    await untilBackedUp(world);
  });

  await step('nothing starts or restores while some pods still have the world', async () => {
    // The backup goes on without the realm, so the restore starts as after a loss.
    for (const pod of ASIA) pods.kill(pod);
    await exec('node-0', 'bluemarble player sign-out ann --why test --data /data');
    await until(world, ({ backup }) => backup?.isBehind === true);
    await exec('node-0', 'bluemarble down --all --data /data || true');
    for (const pod of [...FIRST, 'gateway-0']) pods.kill(pod, { wipes: true });
    for (const pod of FIRST) pods.start(pod);
    await pods.untilLogged('node-0', /touch \S+\.replace/);
    await exec('node-0', 'touch /data/.replace');
    await pods.untilLogged('node-0', /waits for asia-0, asia-1, asia-2,/);
    pods.start('asia-2');
    for (const pod of FIRST) await pods.untilLogged(pod, /still on asia-2/);
    assert.deepEqual(FIRST.filter(hasWorld), []);
    for (const pod of [...FIRST, ...ASIA]) pods.kill(pod, { wipes: true });
  });

  await step('a mistyped or unreachable bucket founds nothing, nor does a wrong backup key', async () => {
    pods.start('node-0', (word) => word.replace('backups/world', 'backups/wrold'));
    await pods.untilLogged('node-0', /Check that address/);
    await exec('node-1', 'mkdir /data; touch /data/.found');
    pods.start('node-1', (word) => word.replace(/(?<=endpoint=.*):\d+$/, ':9'));
    await pods.untilLogged('node-1', /keeps asking/);
    await exec('node-2', 'mkdir /data; touch /data/.found');
    const key = process.env[BACKUP_KEY];
    process.env[BACKUP_KEY] = newBackupKey().key;
    pods.start('node-2');
    process.env[BACKUP_KEY] = key;
    await pods.untilLogged('node-2', /BLUEMARBLE_BACKUP_KEY.*keeps asking/);
    assert.deepEqual(FIRST.filter(hasWorld), []);
    for (const pod of FIRST) pods.kill(pod);
  });

  await step('all pods get the same moment, in any order and although some are killed', async () => {
    for (const pod of ['asia-0', 'node-1', 'node-0']) pods.start(pod);
    await pods.untilLogged('node-0', /touch \S+\.replace/);
    await exec('node-0', 'touch /data/.replace');
    await pods.untilLogged('node-0', /waits for node-2/);
    pods.start('node-2');
    await pods.untilLogged('node-0', /waits for asia-1, asia-2,/);
    await exec('node-0', 'touch /data/.restore');
    await pods.untilLogged('node-0', /\(2 of \d+\)/);
    pods.kill('node-0');
    world = pods.start('node-0');
    await pods.untilLogged('asia-0', /Fetching the part/);
    pods.kill('asia-0');
    await waitUntil('the first realm has its data', () => FIRST.every(hasWorld));
    for (const pod of [...ASIA, 'gateway-0']) pods.start(pod);
    const view = await until(world, (each) => isSettled(7)(each) && each.holdings?.gold.counted === 10);
    assert.deepEqual(await play('node-2', 'ann', 'eu', 1), { realm: 'eu', gold: 6, flags: 6 });
    assert.equal(view.groups.filter(({ group }) => group.startsWith('economy')).length, 3);
    assert.deepEqual(await play('asia-2', 'bao', 'asia', 1), { realm: 'asia', gold: 6, flags: 6 });
    const restores = [...new Set([...FIRST, ...ASIA].map(restoreOf))];
    assert.match(restores.join(), /^(?:loss-)?moment-\w+$/);
    await untilBackedUp(world);
  });

  await step("the realm's job changes nothing when it runs again", async () => {
    const { revision } = await until(world, isSettled(7));
    assert.equal((await pods.runJob('add-asia')).code, 0);
    assert.equal((await until(world, isSettled(7))).revision, revision);
  });

  await step('a volume that is lost after the restore never gets the restored moment again', async () => {
    pods.kill('asia-1', { wipes: true });
    pods.start('asia-1');
    await exec(
      'node-1',
      "until bluemarble status --json --data /data | grep -q 'node replace asia-1'; do sleep 1; done",
    );
    assert.doesNotMatch(pods.logOf('asia-1'), /Fetching/);
  });

  await step('a realm without its volumes never opens empty', async () => {
    for (const pod of ASIA) pods.kill(pod, { wipes: true });
    for (const pod of ASIA) pods.start(pod);
    for (const pod of ASIA) await pods.untilLogged(pod, /can't be filled without asia/);
    assert.deepEqual(ASIA.filter(hasWorld), []);
  });
  for (const pod of [...FIRST, ...ASIA, 'gateway-0']) pods.kill(pod);
  await bucket.finish();
});

test('a world gains its backup later, outlives a second cluster, and goes on with one survivor', NEEDS, async (t) => {
  const { project, pods, bucket, exec, play, hasWorld } = await cluster(t, { hasBackup: false });
  allowFounding(pods.volumeOf('node-0'));
  let world = pods.start('node-0');
  for (const pod of FIRST.slice(1)) pods.start(pod);
  await until(world, isSettled(3));
  assert.deepEqual(await play('node-1', 'ann', 'eu', 2), { realm: 'eu', gold: 2, flags: 2 });

  await exec(
    'studio',
    `cd ${project}; bluemarble world deploy kubernetes ${IMAGE.join(' ')} --force --backup '${bucket.first}'`,
  );
  for (const pod of FIRST.toReversed()) {
    pods.kill(pod);
    await until((world = pods.start(pod)), isSettled(3));
  }
  assert.equal((await untilBackedUp(world)).backup?.isEncrypted, true);

  pods.addCluster(Object.fromEntries(SECOND.map((pod) => [pod, pod.replace('second', 'node')])));
  for (const pod of SECOND) pods.start(pod);
  await pods.untilLogged('second-0', /may still exist elsewhere/);
  await exec('second-0', 'touch /data/.replace');
  await pods.untilLogged('second-0', /A world still writes[^]*no longer replaces it/);

  for (const pod of FIRST.slice(1)) pods.kill(pod, { wipes: true });
  for (const pod of FIRST.slice(1)) pods.start(pod);
  for (const pod of FIRST.slice(1)) await pods.untilLogged(pod, /still on node-0/);
  const steps = [
    'promote world node-0 --accept-loss',
    'promote eu node-0 --accept-loss',
    'replace node-1',
    'replace node-2',
  ];
  for (const step of steps) await exec('node-0', `bluemarble node ${step} --data /data`);
  await until(world, isSettled(3));
  assert.deepEqual(await play('node-2', 'ann', 'eu', 1), { realm: 'eu', gold: 3, flags: 3 });
  await untilBackedUp(world);
  assert.deepEqual(SECOND.filter(hasWorld), []);
  for (const pod of [...FIRST, ...SECOND]) pods.kill(pod);
  await bucket.finish();
});
