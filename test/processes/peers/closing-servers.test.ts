// A server that closes also ends the connections that haven't finished their TLS handshake.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { join } from 'node:path';
import test from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { connect as connectTls } from 'node:tls';
import { openHttp } from '../../../src/adapters/node/http/http.ts';
import { openInviteServer } from '../../../src/adapters/node/http/invite-server.ts';
import { openMachineServer } from '../../../src/adapters/node/http/machine-server.ts';
import { Certificates } from '../../../src/adapters/node/keys/certificates.ts';
import { PlayersCertificate } from '../../../src/adapters/node/keys/players-certificate.ts';
import { supervisorOf } from '../../../src/adapters/node/processes/control.ts';
import { issue } from '../../../src/adapters/pki/authority.ts';
import { authority, certify } from '../../support/certificates.ts';
import { freeBasePort } from '../../support/free-base-port.ts';
import { loopbackWorld, whyNoLoopbackMachines } from '../../support/loopback-machines.ts';
import { untilNight } from '../../support/nightly.ts';
import type { Ending } from '../../support/players.ts';
import { folderOf, until } from '../../support/real-world.ts';
import { TIPS_WORLD } from '../../support/tips-world.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { isWhole } from '../../support/world-on-machines.ts';

const host = '127.0.0.1';

async function completesHandshake(socket: Socket): Promise<boolean> {
  if (socket.destroyed) return false;
  const secure = connectTls({ socket, rejectUnauthorized: false });
  return new Promise<boolean>((resolve) => {
    secure.on('secureConnect', () => resolve(true));
    secure.on('error', () => resolve(false)).on('close', () => resolve(false));
  }).finally(() => secure.destroy());
}

/** Returns a connection that the server has accepted, and that has sent nothing yet. */
async function accepted(t: Ending, port: number): Promise<Socket> {
  const socket = connect(port, host).on('error', () => undefined);
  t.after(() => socket.destroy());
  await once(socket, 'connect');
  // A server accepts connections in order.
  assert.equal(await completesHandshake(connect(port, host)), true);
  return socket;
}

async function assertRefusesLateHandshake(t: Ending, port: number, server: { close(): Promise<void> }): Promise<void> {
  t.after(() => server.close());
  const socket = await accepted(t, port);
  const closing = server.close();
  await setImmediate();
  assert.equal(await completesHandshake(socket), false);
  await closing;
}

test("a supervisor's closed port completes no handshake", async (t) => {
  const port = await freeBasePort();
  const files = await certify(await authority(), { folder: folderOf(t), name: 'eu', world: 'earth' });
  const plan = { hosts: [host], port, certificates: new Certificates(files) };
  await assertRefusesLateHandshake(t, port, await openMachineServer(plan, async () => ({})));
});

test('the closed port for invitations completes no handshake', async (t) => {
  const port = await freeBasePort();
  await assertRefusesLateHandshake(
    t,
    port,
    await openInviteServer({ host, port }, await authority(), async () => ({})),
  );
});

test("a gateway's closed port completes no handshake", async (t) => {
  const folder = folderOf(t);
  const { certificate, key } = await issue(await authority(), { title: 'play', dnsName: 'play.example.org', days: 90 });
  mkdirSync(join(folder, 'certs'), { recursive: true });
  writeFileSync(join(folder, 'certs', 'players.crt'), certificate);
  writeFileSync(join(folder, 'certs', 'players.key'), key, { mode: 0o600 });
  const server = await openHttp({
    host,
    port: 0,
    logger: { log: () => undefined },
    routes: { health: () => true, ready: () => true, status: () => ({}), metrics: () => '', audit: () => ({}) },
    certificate: PlayersCertificate.in(folder),
  });
  await assertRefusesLateHandshake(t, server.port, server);
});

test('up ends though another machine is just connecting', { skip: untilNight || whyNoLoopbackMachines }, async (t) => {
  const { machines, start, operatorPort } = await loopbackWorld(t, TIPS_WORLD);
  const [first] = machines;
  for (const machine of machines) start(machine);
  await until(first.world, isWhole);
  const socket = await accepted(t, operatorPort);
  const stopping = first.stop();
  await waitUntil('up releases its folder', async () => (await supervisorOf(first.data)) === undefined);
  assert.equal(await completesHandshake(socket), false);
  await stopping;
  assert.equal(first.world.process.exitCode, 0);
  await Promise.all(machines.map((machine) => machine.stop()));
});
