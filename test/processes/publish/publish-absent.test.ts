// A studio publishes while one of three machines is dead or frozen.
import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { etcd, startEtcd } from '../../../src/adapters/servers/etcd.ts';
import { kafka } from '../../../src/adapters/servers/kafka.ts';
import type { WorldView } from '../../../src/host/status/view.ts';
import { isOfRules } from '../../../src/services/core/open-rules.ts';
import { withLogsInEtcd } from '../../../src/services/topology/etcd-logs.ts';
import type { Topology } from '../../../src/services/topology/topology.ts';
import { type Computer, loopbackWorld, NODES, TODAY, whyNoLoopbackMachines } from '../../support/loopback-machines.ts';
import { untilNight } from '../../support/nightly.ts';
import { until } from '../../support/real-world.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { isWhole } from '../../support/world-on-machines.ts';

/** Each version also changes the arguments of a player's command. */
const rules = (version: string): string => `
import { event, feature, t, table, takes, world } from 'bluemarble';
const notes = feature('linearizable', { notes: table({ id: t.id, version: t.text(9) }) })
  .commands({ sign: takes({ ${version}: t.int }, () => null) })
  .commandsBy('operator', { write: ({ notes }) => notes.insert({ version: '${version}' }) });
const bells = feature('regional', { rang: event({ ${version}: t.int.default(0) }) })
  .commandsBy('operator', { ring: ({ send }) => void send('rang', { ${version}: 1 }, { region: 'east' }) });
const signs = feature('regional', { signs: table({ id: t.id, text: t.text(9) }) })
  .on(bells, 'rang', ({ signs }, sent) => void signs.insert({ text: '${version}' + sent.${version} }))
  .queriesBy('operator', { all: ({ signs }) => signs.all().map(({ text }) => text).join() });
export default world({ notes, bells, signs });`;

const isSettled = (view: WorldView): boolean => isWhole(view) && !view.troubles.some(isOfRules);

async function publish(machine: Computer, version: string): Promise<string> {
  writeFileSync(join(machine.project, 'world.ts'), rules(version));
  const { code, out, err } = await machine.run('publish', 'world.ts', '--no-tests', '--no-simulation');
  assert.equal(code, 0, err + out);
  return out;
}

async function write(machine: Computer): Promise<unknown> {
  const { code, out, err } = await machine.run('feature', 'call', 'notes.write');
  assert.equal(code, 0, err);
  return JSON.parse(out);
}

/** Sends an event from one region to the other, and waits until that has exactly these. */
async function ring(machine: Computer, expected: string): Promise<void> {
  const rung = await machine.run('feature', 'call', 'bells.ring', '--region', 'west');
  assert.equal(rung.code, 0, rung.err);
  await waitUntil(`the events ${expected} have arrived`, async () =>
    (await machine.run('feature', 'call', 'signs.all', '--region', 'east')).out.includes(`"${expected}"`),
  );
}

async function publishWithoutThird(t: TestContext, reshape?: (topology: Topology) => Topology): Promise<void> {
  const { machines, start } = await loopbackWorld(t, rules('a'), TODAY, reshape);
  const [first, , third] = machines;
  const isOnThird = ({ name }: { readonly name: string }): boolean => NODES[2]?.includes(name) === true;
  const pidsOfThird = async (): Promise<readonly number[]> => {
    const { nodes } = await until(third.world, isSettled);
    return [third.world.process, ...nodes.filter(isOnThird)].flatMap(({ pid }) => pid ?? []);
  };
  const isThirdAway = ({ nodes }: WorldView): boolean =>
    nodes.filter(isOnThird).every(({ condition }) => condition === 'away');
  for (const world of machines.map(start)) await until(world, isSettled);

  for (const pid of await pidsOfThird()) process.kill(pid, 'SIGKILL');
  await until(first.world, isThirdAway);
  assert.match(await publish(first, 'b'), /These nodes get it when they return: global-3, spare/);
  assert.deepEqual(await write(first), { id: 1, version: 'b' });
  await ring(first, 'b1');
  start(third);

  // These nodes wake up with the old code, and meet the others before their supervisor can help.
  const pids = await pidsOfThird();
  const frozen = [...pids];
  t.after(() => frozen.forEach((pid) => void process.kill(pid, 'SIGKILL')));
  for (const pid of frozen) process.kill(pid, 'SIGSTOP');
  await until(first.world, isThirdAway);
  await publish(first, 'c');
  assert.deepEqual(await write(first), { id: 2, version: 'c' });
  for (const pid of frozen.splice(1)) process.kill(pid, 'SIGCONT');
  const { host, httpPort } = JSON.parse(readFileSync(join(third.project, 'my.json'), 'utf8')).nodes.find(isOnThird);
  await waitUntil('a node reports the publish that it lacks', async () =>
    (await (await fetch(`http://${host}:${httpPort}/v1/status`)).text()).includes('has missed a publish'),
  );
  for (const pid of frozen.splice(0)) process.kill(pid, 'SIGCONT');
  assert.deepEqual(await pidsOfThird(), pids);

  await first.stop();
  await until(third.world, ({ groups }) => groups.every(({ leader = 'global-1' }) => leader !== 'global-1'));
  assert.deepEqual(await write(third), { id: 3, version: 'c' });
  await ring(third, 'b1,c1');
}

test('a publish goes on without a machine, which catches up later', { skip: whyNoLoopbackMachines }, (t) =>
  publishWithoutThird(t),
);

const whyNoEtcd =
  whyNoLoopbackMachines || untilNight || (etcd.find() === undefined && `etcd is not installed: ${etcd.install}`);

test('so does a publish in a world whose logs are in etcd', { skip: whyNoEtcd }, async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'bm-etcd-'));
  const server = await startEtcd(folder, 1);
  t.after(async () => {
    await server.stop();
    rmSync(folder, { recursive: true, force: true });
  });
  await publishWithoutThird(t, (topology) => withLogsInEtcd({ ...topology, engines: { log: server.address } }));
});

const whyNoKafka =
  whyNoLoopbackMachines || untilNight || (kafka.find() === undefined && `Kafka is not installed: ${kafka.install}`);

test('so does a publish in a world whose events pass Kafka', { skip: whyNoKafka }, async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'bm-kafka-'));
  const server = await kafka.start(folder);
  t.after(async () => {
    await server.crash();
    rmSync(folder, { recursive: true, force: true });
  });
  await publishWithoutThird(t, (topology) => ({ ...topology, engines: { events: server.address } }));
});
