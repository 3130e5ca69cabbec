// Worlds whose logs are in a real etcd get backups, shards and realms, and outlive that etcd.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { connect } from 'bluemarble/client';
import { Etcd } from '../../../src/adapters/log/etcd.ts';
import { lookInto } from '../../../src/adapters/node/files/disk.ts';
import { etcd, startEtcd } from '../../../src/adapters/servers/etcd.ts';
import { findWorld } from '../../../src/host/core/world-folder.ts';
import { newestStates } from '../../../src/runtime/stored-log.ts';
import { groupsInEtcd } from '../../../src/services/topology/etcd-logs.ts';
import type { Topology } from '../../../src/services/topology/topology.ts';
import { gatewaysOf, run, untilBackedUp } from '../../support/backed-world.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { InvitedWorld, isSound, OUTSIDE, WORLD } from '../../support/invited-world.ts';
import { whyNoMachines } from '../../support/machines.ts';
import { untilNight } from '../../support/nightly.ts';
import { PROGRAM, runCommand } from '../../support/program.ts';
import { allUp, end, folderOf, order, reportOf, traded, until, up, type Up } from '../../support/real-world.ts';
import type settled from '../../support/settled-realms.ts';
import { studioFolder } from '../../support/studio-folder.ts';
import { PATIENCE_MS, waitUntil } from '../../support/wait-until.ts';
import { unpacked } from '../../support/unpacked-backup.ts';

const skip = untilNight || (etcd.find() === undefined && `etcd is not installed: ${etcd.install}`);
const WHY = ['--why', 'a ticket'];

async function ownEtcd(t: TestContext) {
  const folder = folderOf(t);
  const server = await startEtcd(folder, 1);
  t.after(() => server.crash());
  const wipe = async (): Promise<void> => {
    await server.crash();
    rmSync(folder, { recursive: true, maxRetries: 5 });
  };
  return { server, wipe };
}

function started(t: TestContext, ...words: string[]): Promise<Up> {
  return startedIn(t, folderOf(t), ...words);
}

async function startedIn(t: TestContext, folder: string, ...words: string[]): Promise<Up> {
  const world = up(t, folder, '--json', '--port', String(await freeBasePort()), ...words);
  await until(world, (view) => allUp(view) && view.groups.every(({ leader }) => leader !== undefined));
  return world;
}

const topologyOf = ({ folder }: Up): Topology => JSON.parse(readFileSync(join(folder, 'topology.json'), 'utf8'));
const inEtcd = (world: Up): readonly string[] => groupsInEtcd(topologyOf(world)).map(({ name }) => name);

async function tradesOn(world: Up): Promise<void> {
  const { crowd } = await until(world, () => true);
  await until(world, traded((crowd?.trades ?? 0) + 5));
}

async function moveLog(world: Up, group: string, to: 'etcd' | 'embedded'): Promise<void> {
  await run(world.folder, 'world', 'move-log', group, to);
  await until(world, ({ inHand }) => inHand === undefined);
  assert.equal(inEtcd(world).includes(group), to === 'etcd');
}

async function endsWell(world: Up): Promise<void> {
  await end(world, 'SIGTERM');
  const report = await reportOf(world);
  assert.equal(report.ok, true, JSON.stringify(report.invariants.filter(({ held }) => !held)));
}

/** Kills the supervisor and all nodes, and deletes their disks. */
async function destroy(world: Up): Promise<void> {
  const { nodes } = await until(world, () => true);
  world.process.kill('SIGSTOP');
  for (const { pid } of nodes) if (pid !== undefined) process.kill(pid, 'SIGKILL');
  await end(world, 'SIGKILL');
  rmSync(world.folder, { recursive: true, force: true, maxRetries: 5 });
}

async function enter(t: TestContext, world: Up, name: string, realm?: string) {
  const patience = { deadlineMs: PATIENCE_MS, unavailableMs: PATIENCE_MS };
  const client = connect<typeof settled>(await gatewaysOf(world), patience);
  const me = await client.enter({ name, password: 'long enough' }, realm === undefined ? {} : { realm });
  t.after(() => me.session.close());
  await me.position.enter();
  return me;
}

function untilHas(me: Awaited<ReturnType<typeof enter>>, realm: string, gold: number): Promise<unknown> {
  return waitUntil(`the player has ${gold} gold in ${realm}`, async () => {
    const purse = await me.purse.mine();
    return purse.kind === 'done' && purse.value.gold === gold && me.session.realm === realm;
  });
}

test('a world in etcd gains shards and backups, and comes back without its disks and etcd', { skip }, async (t) => {
  const [{ server, wipe }, bucket, copy] = [await ownEtcd(t), folderOf(t), folderOf(t)];
  const players = ['--players', '6'];
  const world = await started(
    t,
    '--topology',
    'small',
    '--shards',
    '2',
    '--engine',
    `log=${server.address}`,
    ...players,
  );
  await tradesOn(world);
  const { newestAtMs: earlyMs } = JSON.parse(await run(world.folder, 'backup', '--to', bucket, '--json'));
  await order(world, { kind: 'kill', nodes: ['leader:economy'] });
  await tradesOn(world);
  const { nodes } = await until(world, () => true);
  await order(world, {
    kind: 'restart',
    nodes: nodes.flatMap(({ name, condition }) => (condition === 'up' ? [] : name)),
  });
  await until(world, allUp);
  await run(world.folder, 'shard', 'add', 'economy-3', '--no-simulation');
  await run(world.folder, 'shard', 'move', '1-3', 'economy-3');
  await run(world.folder, 'shard', 'drain', 'economy-2');
  for (const to of ['embedded', 'etcd'] as const) await moveLog(world, 'world', to);
  assert.deepEqual(
    inEtcd(world),
    topologyOf(world).groups.map(({ name }) => name),
  );
  await tradesOn(world);
  await untilBackedUp(world);
  const { timelines } = JSON.parse(await run(world.folder, 'backup', '--list', '--json'));
  assert.equal(timelines[0].spans.length, 1);

  await t.test('a rehearsal and a look at the past need no etcd', async (each) => {
    assert.equal(JSON.parse(await run(world.folder, 'backup', '--rehearse', '--json')).state, 'proven');
    const words = ['dev', '--at', new Date(earlyMs).toISOString(), '--backup', bucket];
    const cwd = studioFolder(each);
    const child = spawn(process.execPath, [...PROGRAM, ...words], { cwd, stdio: ['ignore', 'pipe', 'pipe'] });
    each.after(() => child.kill('SIGKILL'));
    const folder = join(cwd, '.bluemarble-past');
    await waitUntil('the past answers', async () => {
      assert.equal(child.exitCode, null);
      return (
        (await runCommand(['feature', 'call', 'accounts.ranges', '{"from":1}', ...WHY, '--data', folder])).code === 0
      );
    });
    child.kill('SIGINT');
    await waitUntil('the past has ended', () => child.exitCode !== null);
  });

  await t.test('a one-time copy moves a log into the etcd of an old world that it has missed', async (each) => {
    await run(world.folder, 'backup', copy);
    await run(world.folder, 'backup', copy, '--check');
    const twin = await startedIn(each, await unpacked(each, copy), ...players);
    assert.deepEqual(inEtcd(twin), []);
    await tradesOn(twin);
    await moveLog(twin, 'economy', 'etcd');
    await run(twin.folder, 'shard', 'add', 'economy-4', '--no-simulation');
    await Promise.all([twin, world].map(tradesOn));
    await endsWell(twin);
    const client = new Etcd(server.address);
    each.after(() => client.close());
    assert.partialDeepStrictEqual(await client.log(topologyOf(world).world, 'economy-4').read(0), {
      value: { head: { last: 0 } },
    });
    assert.ok((await until(world, allUp)).nodes.every(({ selfExits }) => selfExits === 0));
  });

  await untilBackedUp(world);
  await destroy(world);
  await wipe();
  const { server: next } = await ownEtcd(t);
  const restored = await started(t, '--replace', '--backup', bucket, '--engine', `log=${next.address}`, ...players);
  assert.deepEqual(inEtcd(restored), []);
  await tradesOn(restored);
  for (const group of ['economy', 'economy-3']) await moveLog(restored, group, 'etcd');
  await order(restored, { kind: 'restart', nodes: ['leader:economy'] });
  await tradesOn(restored);
  await untilBackedUp(restored);
  await until(restored, allUp);
  await endsWell(restored);
  assert.match(await restored.err, /All logs of this world are embedded/);

  await t.test('a stopped world is copied too, but not while etcd is down', async (each) => {
    const later = folderOf(each);
    await next.pause();
    const refused = await runCommand(['backup', later, '--data', restored.folder]);
    assert.match(refused.err, /etcd doesn't answer this machine/);
    await next.resume();
    await run(restored.folder, 'backup', later);
    const twin = await started(each, '--replace', '--backup', later, ...players);
    await tradesOn(twin);
    await endsWell(twin);
    assert.match(await twin.err, /All logs of this world are embedded/);
  });

  const early = await started(t, '--backup', bucket, '--at', new Date(earlyMs).toISOString(), '--trial', ...players);
  assert.equal(
    topologyOf(early).groups.some(({ name }) => name === 'economy-3'),
    false,
  );
  await tradesOn(early);
  await endsWell(early);
});

test("added realms keep their own logs beside a world in etcd, and play while it's down", { skip }, async (t) => {
  const [{ server, wipe }, file, bucket] = [await ownEtcd(t), join(studioFolder(t), 'world.ts'), folderOf(t)];
  writeFileSync(file, readFileSync(new URL('../../support/settled-realms.ts', import.meta.url)));
  const world = await started(t, '--world', file, '--realms', 'eu,asia', '--engine', `log=${server.address}`);
  const central = inEtcd(world);
  const [first, added] = topologyOf(world).realms ?? [];
  const logOf = (number?: number | null) => topologyOf(world).groups.find((plan) => plan.number === number)?.log;
  assert.deepEqual([logOf(first?.shard), logOf(added?.shard)], ['etcd', undefined]);
  await run(world.folder, 'backup', '--to', bucket);
  await run(world.folder, 'realm', 'add', 'na', '--no-simulation');
  assert.deepEqual(inEtcd(world), central);

  const [ann, bao] = [await enter(t, world, 'ann', 'eu'), await enter(t, world, 'bao', 'asia')];
  await untilHas(bao, 'asia', 100);
  await server.pause();
  await bao.camp.loot().orThrow();
  await untilHas(bao, 'asia', 101);
  await server.resume();
  await ann.camp.loot().orThrow();
  await ann.session.travel('na');
  await untilHas(ann, 'na', 101);
  await run(world.folder, 'realm', 'merge', 'asia', 'eu', '--accept-loss');
  await untilHas(bao, 'eu', 101);
  await untilBackedUp(world);
  await destroy(world);
  await wipe();

  const restored = await started(t, '--replace', '--backup', bucket);
  await untilHas(await enter(t, restored, 'ann'), 'na', 101);
  await untilHas(await enter(t, restored, 'bao'), 'eu', 101);
  await endsWell(restored);
});

test(
  'a world in etcd goes from one machine to three, and is copied there',
  { skip: skip || whyNoMachines() },
  async (t) => {
    const world = new InvitedWorld(t);
    const { folder, hostOf } = world.machines;
    const [address, copy] = [`${hostOf(OUTSIDE)}:2379`, join(folder, 'copy')];
    const urls = ['listen', 'advertise'].map((flag) => `--${flag}-client-urls=http://${address}`);
    world.machines.serve(OUTSIDE, etcd.find() ?? 'etcd', `--data-dir=${join(folder, 'etcd')}`, ...urls);
    world.up(1, '--world', WORLD, '--topology', 'small', '--players-port', '7480', '--engine', `log=etcd://${address}`);
    await world.until(1, isSound);
    const near = await world.play(1, 'near', 'ws://127.0.0.1:7480');
    const [second = [], third = []] = await world.invite(1, '--host', hostOf(1), hostOf(2), hostOf(3));
    world.up(2, ...second);
    world.up(3, ...third);
    await world.settledOn(1, 2, 3);
    await world.finish(near, 'the move', ['grouped']);
    const { topology } = findWorld(world.folderOf(3)) ?? assert.fail();
    assert.deepEqual(groupsInEtcd(topology), topology.groups);

    await world.crash(1);
    await world.until(2, ({ groups, nodes, regions }) => {
      const led = [...groups.map(({ leader }) => leader), ...regions.map(({ primary }) => primary)];
      return nodes[0]?.condition === 'away' && led.every((name) => name !== undefined && name !== 'node-1');
    });
    assert.deepEqual(JSON.parse(await world.run(2, 'backup', copy, '--json')).away, ['node-1']);
    await world.run(2, 'backup', copy, '--check');
    const restored = await unpacked(t, copy);
    const copied = findWorld(restored)?.topology ?? assert.fail();
    const disks = ['node-4', 'node-5'].map((name) => lookInto(join(restored, name)));
    for (const disk of disks)
      assert.equal(newestStates([disk], copied.groups, copied.world).size, copied.groups.length);
    assert.deepEqual(groupsInEtcd(copied), []);
  },
);
