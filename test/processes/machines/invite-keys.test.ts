// The keys of invited machines, with real TLS: pins, renewals, and links that a running node opens to the network.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { type Applicant, openInviteServer, presentToken } from '../../../src/adapters/node/http/invite-server.ts';
import { MachineCaller, openMachineServer } from '../../../src/adapters/node/http/machine-server.ts';
import { Certificates } from '../../../src/adapters/node/keys/certificates.ts';
import { pinOf } from '../../../src/adapters/node/keys/machine-authority.ts';
import { PLAIN } from '../../../src/adapters/node/peers/peer-wire.ts';
import { openPeers } from '../../../src/adapters/node/peers/peers.ts';
import type { Terminal } from '../../../src/adapters/node/terminal.ts';
import { nodeId } from '../../../src/base/id.ts';
import { loadNodeCredentials } from '../../../src/host/machines/booting.ts';
import { certify, keepCertificates, machineAuthority } from '../../../src/host/machines/own-certificates.ts';
import { seedTopology } from '../../../src/services/topology/topology.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { whyNoLoopbackMachines } from '../../support/loopback-machines.ts';
import type { Ending } from '../../support/players.ts';
import { runCommand } from '../../support/program.ts';
import { folderOf } from '../../support/real-world.ts';
import { PATIENCE_MS, until } from '../../support/wait-until.ts';
import { checkUnseenMachines, askOthers } from '../../../src/host/joining/joining.ts';
import { joinWorld } from '../../../src/host/growth/join-world.ts';
import { loadOrCreateWorldKey } from '../../../src/adapters/node/keys/world-key.ts';
import { systemClock } from '../../../src/adapters/node/clock.ts';

async function openedFolder(t: Ending) {
  const folder = folderOf(t);
  const own = await machineAuthority(folder, 'first');
  const machines = [{ host: 'first', authority: own.certificate }];
  const network = { machines, invitations: [], successions: [], localAddresses: [] };
  const world = { folder, topology: { ...seedTopology({ world: 'w', host: 'first' }), network }, here: ['eu'] };
  await keepCertificates(world);
  return { ...world, own };
}

test("a token's secret goes only to the pinned server, which learns the caller's authority and address", async (t) => {
  const [inviter, newcomer] = [await machineAuthority(folderOf(t), 'a'), await machineAuthority(folderOf(t), 'b')];
  const address = { host: '127.0.0.1', port: await freeBasePort() };
  const heard: Applicant[] = [];
  const server = await openInviteServer(address, inviter, async (applicant) => ({ count: heard.push(applicant) }));
  t.after(() => server.close());
  const token = { secret: 'secret', pin: pinOf(inviter.certificate), host: address.host };
  assert.deepEqual(await presentToken(address, newcomer, { ...token, pin: pinOf(newcomer.certificate) }), {
    kind: 'stranger',
  });
  assert.equal((await presentToken(address, newcomer, { ...token, secret: 'x'.repeat(999) })).kind, 'nobody');
  assert.equal((await presentToken(address, { certificate: '', key: '' }, token)).kind, 'nobody');
  assert.deepEqual(await presentToken(address, newcomer, token), { kind: 'answered', answer: { count: 1 } });
  assert.equal(heard[0]?.authority, newcomer.certificate);
  assert.deepEqual(
    ['127.0.0.1', '127.0.0.2'].map((host) => heard[0]?.isAt(host)),
    [true, false],
  );
});

test('a machine renews an expired certificate without any other, and leaves a fresh one alone', async (t) => {
  const world = await openedFolder(t);
  const open = (): Certificates => new Certificates({ folder: world.folder, name: 'eu', world: 'w' });
  await certify(world.own, 'eu', { ...world, days: -1, renewsAll: true });
  assert.throws(open, /ended on/);
  await keepCertificates(world);
  const { cert } = open().credentials;
  await keepCertificates(world);
  assert.equal(readFileSync(`${world.folder}/certs/eu.crt`, 'utf8'), cert);
});

test('a machine replaces a certificate that it has issued while its clock was ahead', async (t) => {
  const world = await openedFolder(t);
  const open = (): Certificates => new Certificates({ folder: world.folder, name: 'eu', world: 'w' });
  const nextYearMs = Date.now() + 365 * 86_400_000;
  const clock = t.mock.method(Date, 'now', () => nextYearMs);
  await keepCertificates(world);
  clock.mock.restore();
  assert.throws(open, /begins on/);
  await keepCertificates(world);
  assert.doesNotThrow(open);
});

test("an open connection loses its rights when its authority's machine leaves", async (t) => {
  const [staying, leaving] = [await openedFolder(t), await openedFolder(t)];
  await certify(leaving.own, 'operator', { ...leaving, days: 1, renewsAll: true });
  for (const { folder } of [staying, leaving])
    writeFileSync(`${folder}/certs/authority.crt`, staying.own.certificate + leaving.own.certificate);
  const to = { host: '127.0.0.1', port: await freeBasePort(), world: 'w', names: ['eu'] };
  const certificates = new Certificates({ folder: staying.folder, name: 'eu', world: 'w' });
  const server = await openMachineServer({ ...to, hosts: [to.host], certificates }, async (_, { name }) => name);
  t.after(() => server.close());
  const caller = new MachineCaller(new Certificates({ folder: leaving.folder, name: 'operator', world: 'w' }));
  t.after(() => caller.close());
  assert.deepEqual(await caller.ask(to, {}, PATIENCE_MS), { kind: 'answered', answer: 'operator' });
  await keepCertificates(staying);
  await setImmediate();
  assert.deepEqual(await caller.ask(to, {}, PATIENCE_MS), { kind: 'answered', answer: '' });
});

/** Serves one answer with the certificate in this folder, and returns the port. */
async function supervisorIn(t: Ending, folder: string, answer: object): Promise<number> {
  const [port, certificates] = [await freeBasePort(), new Certificates({ folder, name: 'eu', world: 'w' })];
  const server = await openMachineServer({ hosts: ['127.0.0.1'], port, certificates }, async () => answer);
  t.after(() => server.close());
  return port;
}

test('a replaced machine that starts again says that the others refuse it, and adds no shards', async (t) => {
  const [staying, replaced] = [await openedFolder(t), await openedFolder(t)];
  writeFileSync(`${replaced.folder}/certs/authority.crt`, staying.own.certificate + replaced.own.certificate);
  loadOrCreateWorldKey(`${replaced.folder}/world.key`);
  const seed = seedTopology({ world: 'w' });
  const nodes = seed.nodes.map((node) => (node.name === 'eu' ? { ...node, host: '127.0.0.2' } : node));
  const given = { ...seed, nodes, operatorPort: await supervisorIn(t, staying.folder, {}) };
  const notes: string[] = [];
  const ask = async (topology: typeof given) => {
    const found = { folder: replaced.folder, basePort: 7_400, topology };
    return (await askOthers(found.folder, (line) => notes.push(line))({ found, given, here: ['eu'] })) ?? assert.fail();
  };
  checkUnseenMachines(await ask({ ...given, operatorPort: await freeBasePort() }));
  assert.equal(notes.length, 0, 'a stopped supervisor is no hindrance');
  const known = await ask(given);
  assert.throws(() => checkUnseenMachines(known), /127.0.0.1 can't be reached and may still run/);
  assert.match(notes.join(), /127.0.0.1 seems to refuse this machine's certificate.*replaced/);
});

test('a joining machine asks the next supervisor if the first one is behind', async (t) => {
  const { folder } = await openedFolder(t);
  const topology = seedTopology({ world: 'w' });
  const join: string[] = [];
  for (const nodes of [[], topology.nodes]) {
    const report = { kind: 'machine', apiLevel: 4, topology: { ...topology, nodes } };
    join.push(`127.0.0.1:${await supervisorIn(t, folder, report)}`);
  }
  const terminal = { note: (line: string): void => assert.fail(line) } as Terminal;
  assert.ok((await joinWorld({ folder, join }, { clock: systemClock, terminal }))?.here.includes('eu'));
});

test('a used folder refuses a new token, and a public address needs a firewall', async (t) => {
  const { folder } = await openedFolder(t);
  const said = async (...words: string[]): Promise<string> => (await runCommand([...words, '--data', folder])).err;
  writeFileSync(`${folder}/world.key`, '');
  const token = `bm1.${'s'.repeat(24)}.${'p'.repeat(43)}@127.0.0.1`;
  const joining = ['--topology', 'small', '--join', '127.0.0.1', '--token', token];
  assert.match(await said('up', ...joining), /this new token wasn't used/);
  // No world runs in this folder, so the address is only read.
  const inviting = ['world', 'invite', '10.0.0.2', '203.0.113.9', '--data', folderOf(t)];
  assert.match((await runCommand(inviting)).err, /203.0.113.9 is a public address/);
  assert.match((await runCommand([...inviting, '--behind-firewall'])).err, /No world/i);
});

test('an opened node takes plain links only at its former address', { skip: whyNoLoopbackMachines }, async (t) => {
  const { folder } = await openedFolder(t);
  const topology = seedTopology({ world: 'w' });
  const { key, wire, secure } = loadNodeCredentials({ folder, topology, name: 'eu', letsPlain: true });
  assert.equal(wire, PLAIN, 'certificates that were written before a crash count only once the world is opened');
  const port = await freeBasePort();
  const [linked, events]: [number[], string[]] = [[], []];
  const start = async (id: number, host: string) => {
    const nodes = [1, 2, 3].map((each) => ({ id: nodeId(each), name: 'eu', host, port: port + each }));
    const logger = { log: (_level: string, event: string) => void events.push(event) };
    const listen = { host: '127.0.0.1', port: port + id };
    const peers = await openPeers({ self: nodeId(id), world: 'w', key, listen, nodes, dial: [nodeId(1)], logger });
    peers.listen({ up: (other) => void (id === 1 && linked.push(other)), lost() {}, received() {} });
    t.after(() => peers.close());
    return peers;
  };
  await (await start(1, '127.0.0.1')).listenAt('127.0.0.2', secure());
  await start(2, '127.0.0.2');
  await until(() => events.includes('peer-refused'));
  await start(3, '127.0.0.1');
  await until(() => linked.length > 0);
  assert.deepEqual(linked, [3]);
});
