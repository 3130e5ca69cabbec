// Players who come by `wss`, operators who read the same port as before, and a certificate that is renewed meanwhile.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { connect as connectTls } from 'node:tls';

import { WebSocket } from 'ws';

import { openHttp } from '../../../src/adapters/node/http/http.ts';
import { PlayersCertificate } from '../../../src/adapters/node/keys/players-certificate.ts';
import { issue, type Issued } from '../../../src/adapters/pki/authority.ts';
import type { PlayerListener } from '../../../src/runtime/ports.ts';
import { authority, weakCertificate } from '../../support/certificates.ts';

const NAME = 'play.example.org';
const HOST = '127.0.0.1';
const quiet = { log: () => undefined };
const routes = {
  health: () => true,
  ready: () => true,
  status: () => ({ node: 7 }),
  metrics: () => '',
  audit: () => ({}),
};
const echo: PlayerListener = {
  opened: () => undefined,
  text: (link, said) => void link.sendText(`heard ${said}`),
  binary: () => undefined,
  closed: () => undefined,
};

async function put(by: Issued, folder: string, days: number = 90): Promise<void> {
  write(folder, await issue(by, { title: NAME, dnsName: NAME, days }));
}

function write(folder: string, { certificate, key }: Issued): void {
  mkdirSync(join(folder, 'certs'), { recursive: true });
  writeFileSync(join(folder, 'certs', 'players.crt'), certificate);
  writeFileSync(join(folder, 'certs', 'players.key'), key, { mode: 0o600 });
}

interface Begun {
  readonly port: number;
  readonly by: Issued;
  readonly folder: string;
  trouble(): string | undefined;
}

async function begin(t: TestContext, putFirst?: (folder: string) => void): Promise<Begun> {
  const folder = mkdtempSync(join(tmpdir(), 'bm-wss-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  assert.equal(PlayersCertificate.in(folder), undefined);
  const by = await authority();
  if (putFirst === undefined) await put(by, folder);
  else putFirst(folder);
  const certificate = PlayersCertificate.in(folder);
  const http = await openHttp({ host: HOST, port: 0, logger: quiet, routes, players: echo, certificate });
  t.after(() => http.close());
  return { port: http.port, by, folder, trouble: () => certificate?.trouble() };
}

async function say(url: string, options: object): Promise<string> {
  const socket = new WebSocket(url, options);
  await once(socket, 'open');
  socket.send('hello');
  const [said] = await once(socket, 'message');
  socket.close();
  return String(said);
}

test('one port lets players in by wss and by ws, and tells operators what it did', async (t) => {
  const { port, by } = await begin(t);
  const secure = { ca: by.certificate, servername: NAME };
  assert.equal(await say(`wss://${HOST}:${port}/v1/ws`, secure), 'heard hello');
  assert.equal(await say(`ws://${HOST}:${port}/v1/ws`, {}), 'heard hello');
  const status = await fetch(`http://${HOST}:${port}/v1/status`);
  assert.deepEqual(await status.json(), { node: 7 });
  // Whoever says nothing is sent away, and nobody else notices.
  const silent = connect(port, HOST);
  await once(silent, 'close');
});

async function shown({ port, by }: Begun): Promise<string> {
  const socket = connectTls({ host: HOST, port, ca: by.certificate, servername: NAME });
  await once(socket, 'secureConnect');
  const { serialNumber } = socket.getPeerCertificate();
  socket.destroy();
  return serialNumber;
}

test('a renewed certificate is shown to the next player', async (t) => {
  const begun = await begin(t);
  const first = await shown(begun);
  assert.equal(await shown(begun), first);
  await put(begun.by, begun.folder);
  assert.notEqual(await shown(begun), first);
  assert.equal(begun.trouble(), undefined);
});

test('of a faulty renewal the file is named, and the next player is shown the former certificate', async (t) => {
  const begun = await begin(t);
  const { by, folder } = begun;
  const first = await shown(begun);
  const [good, upper] = [await issue(by, { title: NAME, dnsName: NAME, days: 90 }), (await authority()).certificate];
  const cut = upper.slice(0, upper.length / 2);
  const weak = await weakCertificate();
  const faults: readonly (readonly [string, Issued, RegExp])[] = [
    [
      'no line end between upper certificates',
      { ...good, certificate: good.certificate + upper.trimEnd() + upper },
      /put a line end before "-----BEGIN CERTIFICATE-----" in line \d+; the previous one stays in use until it ends on 20/,
    ],
    ['a chain that is cut off', { ...good, certificate: good.certificate + cut }, /begins in line \d+ is cut off/],
    ['a key of 1024 bits', weak, /has a key that is too short for TLS/],
    [
      'a weak upper certificate',
      { ...good, certificate: good.certificate + weak.certificate },
      /upper certificate whose key is too short/,
    ],
    ['another key', { ...good, key: weak.key }, /does not belong to the key in .*players\.key/],
    ['an empty file', { ...good, certificate: '' }, /has no certificate in it/],
    ['one that has ended', await issue(by, { title: NAME, dnsName: NAME, days: 0 }), /ended on 20.*: renew it/],
  ];
  for (const [what, renewal, sentence] of faults) {
    write(folder, renewal);
    assert.equal(await shown(begun), first, what);
    assert.match(begun.trouble() ?? '', sentence, what);
    assert.match(begun.trouble() ?? '', /players\.crt/, what);
  }
  rmSync(join(folder, 'certs', 'players.key'));
  assert.equal(await shown(begun), first);
  assert.match(begun.trouble() ?? '', /players\.key is missing/);
  write(folder, good);
  assert.notEqual(await shown(begun), first);
  assert.equal(begun.trouble(), undefined);
});

test('a node that starts with a faulty certificate serves by ws, and by wss once the file is right', async (t) => {
  const weak = await weakCertificate();
  const begun = await begin(t, (folder) => write(folder, weak));
  assert.equal(await say(`ws://${HOST}:${begun.port}/v1/ws`, {}), 'heard hello');
  await assert.rejects(say(`wss://${HOST}:${begun.port}/v1/ws`, { rejectUnauthorized: false }));
  assert.match(
    begun.trouble() ?? '',
    /players\.crt has a key that is too short.*; until then, players can't connect to this node by wss/,
  );
  await put(begun.by, begun.folder);
  assert.equal(
    await say(`wss://${HOST}:${begun.port}/v1/ws`, { ca: begun.by.certificate, servername: NAME }),
    'heard hello',
  );
  chmodSync(join(begun.folder, 'certs', 'players.key'), 0o644);
  assert.match(begun.trouble() ?? '', /Other users can read .*players\.key/);
});
