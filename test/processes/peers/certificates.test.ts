// Links between machines: who is believed by his certificate, what an operator reads else, and how one is renewed.
import assert from 'node:assert/strict';
import { chmodSync, cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { once } from 'node:events';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';

import {
  Certificates,
  certifiedIn,
  certifiedName,
  hasCertificates,
} from '../../../src/adapters/node/keys/certificates.ts';
import { secureWire } from '../../../src/adapters/node/peers/peer-wire.ts';
import { openPeers } from '../../../src/adapters/node/peers/peers.ts';
import { isArriving, StartError } from '../../../src/adapters/node/start-error.ts';
import type { Issued } from '../../../src/adapters/pki/authority.ts';
import { nodeId } from '../../../src/base/id.ts';
import type { Peers } from '../../../src/runtime/ports.ts';
import { authority, certify, weakAuthority } from '../../support/certificates.ts';
import { until, waitUntil } from '../../support/wait-until.ts';

const HOST = '127.0.0.1';
const WORLD = 'earth';
const ONE = nodeId(1);
const TWO = nodeId(2);

function folderFor(t: TestContext): string {
  const folder = mkdtempSync(join(tmpdir(), 'bm-certs-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

interface Machine {
  readonly peers: Peers & { readonly port: number };
  readonly folder: string;
  readonly reported: string[];
  readonly refusals: unknown[];
  readonly frames: Uint8Array[];
}

/** `first` listens, and `second` dials it where it is given the port. */
async function start(
  t: TestContext,
  o: {
    by: Issued | undefined;
    name: 'first' | 'second';
    shows?: string;
    port?: number;
    letsPlain?: boolean;
    generationMin?: number;
  },
): Promise<Machine> {
  const { by, name, shows = name, port = 1, letsPlain = false, generationMin = 0 } = o;
  const folder = folderFor(t);
  const other = name === 'first' ? TWO : ONE;
  const certificates = by && new Certificates(await certify(by, { folder, name: shows, world: WORLD }));
  const refusals: unknown[] = [];
  const peers = await openPeers({
    self: name === 'first' ? ONE : TWO,
    world: WORLD,
    key: new Uint8Array(32).fill(9),
    listen: { host: HOST, port: 0 },
    nodes: [{ id: other, name: name === 'first' ? 'second' : 'first', host: HOST, port, generationMin }],
    dial: port === 1 ? [] : [other],
    ...(certificates && { wire: secureWire({ world: WORLD, certificates, letsPlain, handshakeMs: 2_000 }) }),
    logger: { log: (_level, event, facts) => event === 'peer-refused' && refusals.push(facts?.['cause']) },
  });
  t.after(() => peers.close());
  const [reported, frames]: [string[], Uint8Array[]] = [[], []];
  peers.listen({
    received: (_from, frame) => frames.push(frame),
    up: () => undefined,
    lost: () => undefined,
    unreachable: (_node, why) => reported.push(why),
  });
  return { peers, folder, reported, refusals, frames };
}

test('two nodes with certificates of one authority speak, and one without is not heard', async (t) => {
  const by = await authority();
  const first = await start(t, { by, name: 'first' });
  const { port } = first.peers;
  const open = await start(t, { by: undefined, name: 'second', port });
  await until(() => first.refusals.length > 0);
  assert.equal(first.peers.connected(TWO), false);
  await open.peers.close();
  const second = await start(t, { by, name: 'second', port });
  await until(() => first.peers.connected(TWO) && second.peers.connected(ONE));
  second.peers.send(ONE, new Uint8Array([1, 2, 3]));
  second.peers.flush();
  await until(() => first.frames.length > 0);
  assert.deepEqual(first.frames, [new Uint8Array([1, 2, 3])]);
});

test('a node without certificates is heard while a world is given them', async (t) => {
  const by = await authority();
  const first = await start(t, { by, name: 'first', letsPlain: true });
  const open = await start(t, { by: undefined, name: 'second', port: first.peers.port });
  await until(() => first.peers.connected(TWO));
  await open.peers.close();
  await until(() => !first.peers.connected(TWO));
  await start(t, { by, name: 'second', port: first.peers.port });
  await until(() => first.peers.connected(TWO));
});

test('a certificate of another authority is refused, and both sides say why', async (t) => {
  const first = await start(t, { by: await authority(), name: 'first' });
  const second = await start(t, { by: await authority(), name: 'second', port: first.peers.port });
  const [why] = await waitUntil('it is told', () => second.reported.length > 0 && second.reported);
  assert.match(why ?? '', /another authority: copy the certificates of both from one run of `bluemarble world certs`/);
  await until(() => first.refusals.length > 0);
});

test('a revoked certificate gets no link, whichever side dials', async (t) => {
  const by = await authority();
  const called = await start(t, { by, name: 'first', generationMin: 7 });
  await start(t, { by, name: 'second', port: called.peers.port });
  const revoked = await start(t, { by, name: 'first' });
  const caller = await start(t, { by, name: 'second', port: revoked.peers.port, generationMin: 7 });
  await until(() => [called, caller].every(({ refusals }) => refusals.includes('other-certificate')));
  assert.ok(!called.peers.connected(TWO) && !caller.peers.connected(ONE));
});

test("a node that shows another one's certificate is refused", async (t) => {
  const by = await authority();
  const first = await start(t, { by, name: 'first' });
  await start(t, { by, name: 'second', shows: 'third', port: first.peers.port });
  await until(() => first.refusals.includes('other-certificate'));
  const called = await start(t, { by, name: 'first', shows: 'third' });
  const second = await start(t, { by, name: 'second', port: called.peers.port });
  const [why] = await waitUntil('it is told', () => second.reported.length > 0 && second.reported);
  assert.match(why ?? '', /has the certificate of another node/);
});

test('a renewed certificate is shown by the next connection, and links stand meanwhile', async (t) => {
  const [by, next] = [await authority(), await authority()];
  const first = await start(t, { by, name: 'first' });
  const second = await start(t, { by, name: 'second', port: first.peers.port });
  await until(() => second.peers.connected(ONE));
  for (const [folder, name] of [
    [first.folder, 'first'],
    [second.folder, 'second'],
  ] as const) {
    await certify(next, { folder, name, world: WORLD });
  }
  assert.ok(second.peers.connected(ONE));
  await second.peers.close();
  await until(() => !first.peers.connected(TWO));
  await start(t, { by: next, name: 'second', port: first.peers.port });
  await until(() => first.peers.connected(TWO));
});

test('strangers who say nothing make room for those who prove themselves', async (t) => {
  const by = await authority();
  const first = await start(t, { by, name: 'first' });
  const strangers = Array.from({ length: 100 }, () => connect(first.peers.port, HOST));
  for (const stranger of strangers) stranger.on('error', () => undefined);
  t.after(() => strangers.forEach((stranger) => stranger.destroy()));
  await Promise.all(strangers.map((stranger) => stranger.pending && once(stranger, 'connect')));
  const second = await start(t, { by, name: 'second', port: first.peers.port });
  await until(() => second.peers.connected(ONE));
});

test('what is wrong with certificates is said in a sentence', async (t) => {
  const [by, other] = [await authority(), await authority()];
  const of = { folder: folderFor(t), name: 'global-1', world: WORLD };
  const says = (pattern: RegExp, what: typeof of = of): void => {
    assert.throws(
      () => new Certificates(what),
      (cause) => cause instanceof StartError && pattern.test(cause.message),
    );
  };
  says(/authority.crt is missing: `bluemarble world certs` makes a folder for each machine/);
  await certify(by, of, 0);
  says(/global-1.crt ended on 20.*: run `bluemarble world certs` again, and copy what it renews\.$/);
  await certify(by, of);
  assert.match(new Certificates(of).trouble() ?? '', /the certificate of global-1 ends on 20/);
  says(/global-1.crt is not that of global-1 in the world mars/, { ...of, world: 'mars' });
  const elsewhere = await certify(other, { ...of, folder: folderFor(t) });
  const path = (folder: string, file: string): string => join(folder, 'certs', file);
  cpSync(path(elsewhere.folder, 'authority.crt'), path(of.folder, 'authority.crt'));
  says(/was not issued by authority.crt beside it/);
  cpSync(path(elsewhere.folder, 'global-1.key'), path(of.folder, 'global-1.key'));
  says(/does not belong to the key in .*global-1.key: copy both from the same renewal/);
  chmodSync(path(of.folder, 'global-1.key'), 0o644);
  says(/Other users can read .*global-1.key: run `chmod 600/);
});

test('a faulty renewal is named with its file, and the next connections use the former certificates', async (t) => {
  const [by, next] = [await authority(90), await authority(90)];
  const of = await certify(by, { folder: folderFor(t), name: 'global-1', world: WORLD }, 90);
  const certificates = new Certificates(of);
  const file = (name: string): string => join(of.folder, 'certs', name);
  const { certificate } = by;
  for (const [name, damage, sentence] of [
    // TLS would believe the first one alone, and pass over the rest of the file.
    [
      'authority.crt',
      (text: string) => text.trimEnd() + next.certificate,
      /authority\.crt is damaged: put a line end before "-----BEGIN CERTIFICATE-----" in line \d+/,
    ],
    [
      'authority.crt',
      (text: string) => text + next.certificate.slice(0, 300),
      /authority\.crt is damaged: the certificate that begins in line \d+/,
    ],
    ['authority.crt', () => '', /authority\.crt has no certificate in it/],
    ['global-1.crt', (text: string) => text + certificate.slice(0, 300), /global-1\.crt is damaged/],
    ['global-1.key', () => 'no key', /global-1\.key has no private key/],
  ] as const) {
    const former = certificates.credentials;
    writeFileSync(file(name), damage(readFileSync(file(name), 'utf8')));
    assert.equal(certificates.credentials, former);
    assert.match(certificates.trouble() ?? '', sentence);
    await certify(by, of, 90);
    assert.notEqual(certificates.credentials, former);
    assert.equal(certificates.trouble(), undefined);
  }
});

test('certificates of an authority with a weak key are refused before a connection fails by them', async (t) => {
  const of = await certify(await authority(), { folder: folderFor(t), name: 'global-1', world: WORLD }, 90);
  const certificates = new Certificates(of);
  const former = certificates.credentials;
  const weak = await weakAuthority();
  const own = await weak.issue(certifiedName(of.name, of.world));
  for (const [name, text] of [
    ['authority.crt', weak.own.certificate],
    ['global-1.crt', own.certificate],
    ['global-1.key', own.key],
  ] as const) {
    writeFileSync(join(of.folder, 'certs', name), text);
  }
  assert.equal(certificates.credentials, former);
  assert.match(certificates.trouble() ?? '', /authority\.crt has an upper certificate whose key is too short for TLS/);
});

test("what else lies in the folder is nobody's certificate", async (t) => {
  const folder = folderFor(t);
  const file = (name: string): string => join(folder, 'certs', name);
  mkdirSync(join(folder, 'certs'));
  for (const name of ['README.md', '.DS_Store', 'players.crt', 'players.key', 'old.key', 'ca-bundle.crt'])
    writeFileSync(file(name), name);
  assert.equal(hasCertificates(folder, 'eu'), false);
  assert.deepEqual(certifiedIn(folder), []);
  const by = await authority();
  await certify(by, { folder, name: 'eu', world: WORLD });
  await certify(by, { folder, name: 'operator', world: WORLD });
  for (const kind of ['crt', 'key']) cpSync(file(`eu.${kind}`), file(`before.${kind}`));
  assert.equal(hasCertificates(folder, 'eu'), true);
  assert.deepEqual(certifiedIn(folder), ['operator', 'eu']);
  // A node that lost its authority's file must not speak openly instead.
  rmSync(file('authority.crt'));
  assert.equal(hasCertificates(folder, 'eu'), true);
});

test('where the clock of a machine has not been set yet, the certificate is said to begin later', async (t) => {
  const of = await certify(await authority(), { folder: folderFor(t), name: 'global-1', world: WORLD }, 90);
  t.mock.timers.enable({ apis: ['Date'], now: 0 });
  assert.throws(
    () => new Certificates(of),
    (cause) => {
      assert.match(String(cause), /global-1\.crt begins on .*: set this machine's clock/);
      return isArriving(cause);
    },
  );
});
