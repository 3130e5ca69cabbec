// Files that an engine's address names, as `up --engine` looks at them.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import test from 'node:test';
import { connect, createServer } from 'node:tls';
import { openRedisCache } from '../../../src/adapters/cache/redis.ts';
import { Etcd } from '../../../src/adapters/log/etcd.ts';
import { openKafkaStreams } from '../../../src/adapters/streams/kafka.ts';
import { engineTls, watchTlsFiles } from '../../../src/adapters/node/keys/engine-tls.ts';
import { StartError } from '../../../src/adapters/node/start-error.ts';
import { issue, type Issued } from '../../../src/adapters/pki/authority.ts';
import { enginesOf } from '../../../src/cli/engines.ts';
import { authority, weakCertificate } from '../../support/certificates.ts';
import { folderOf } from '../../support/real-world.ts';

test('files for TLS that are of no use are refused before a world remembers them, with what to do', async (t) => {
  const folder = folderOf(t);
  mkdirSync(folder, { recursive: true });
  const put = (name: string, text: string, mode = 0o600): string => {
    const file = join(folder, name);
    writeFileSync(file, text, { mode });
    return file;
  };
  const [mine, other] = [await authority(), await authority()];
  const [cert, key] = [put('own.crt', mine.certificate), put('own.key', mine.key)];
  const open = put('open.key', mine.key, 0o644);
  const at = (files: Readonly<Record<string, string>>): string =>
    `cache=rediss://:secret@localhost?${new URLSearchParams(files)}`;
  assert.deepEqual(enginesOf([at({ ca: cert, cert, key })]), {
    cache: at({ ca: cert, cert, key }).slice('cache='.length),
  });
  for (const [word, sentence] of [
    [at({ ca: join(folder, 'none') }), "is missing: an engine's address names it"],
    [at({ ca: folder }), "can't be read (EISDIR)"],
    [at({ ca: put('empty.crt', '') }), 'has no certificate in it: put it there as PEM'],
    [at({ cert, key: cert }), 'has no private key without a passphrase in it: put it there as PEM'],
    [at({ cert, key: put('other.key', other.key) }), 'copy both from the same renewal'],
    [at({ cert, key: open }), 'Other users can read'],
    [`archive=postgres://u:secret@localhost/a?sslrootcert=${join(folder, 'none')}`, 'is missing'],
    ['cache=rediss://secret@localhost', 'must have a user and a password'],
    ['redis://:secret@localhost', 'An engine is named as PURPOSE=ADDRESS'],
  ] as const) {
    assert.throws(
      () => enginesOf([word]),
      (cause) => {
        assert.ok(cause instanceof StartError);
        assert.ok(cause.message.includes(sentence), cause.message);
        return !cause.message.includes('secret');
      },
    );
  }
});

test('of a faulty renewal the file is named, and the engine is called with the former ones', async (t) => {
  const folder = folderOf(t);
  mkdirSync(folder, { recursive: true });
  const files = { ca: join(folder, 'ca.crt'), cert: join(folder, 'own.crt'), key: join(folder, 'own.key') };
  const [mine, other] = [await authority(), await authority()];
  const put = (ca: string, own: Issued): void => {
    writeFileSync(files.ca, ca);
    writeFileSync(files.cert, own.certificate);
    writeFileSync(files.key, own.key, { mode: 0o600 });
  };
  put(mine.certificate, mine);
  const [tls, trouble] = [engineTls({ isSecure: true, files }, 'awaited'), watchTlsFiles(files)];
  const former = { ...tls };
  put(mine.certificate.trimEnd() + other.certificate, other);
  assert.deepEqual({ ...tls }, former);
  assert.match(trouble() ?? '', /ca\.crt is damaged: put a line end before/);
  const weak = await weakCertificate();
  put(other.certificate, weak);
  assert.deepEqual({ ...tls }, former);
  assert.match(trouble() ?? '', /own\.crt has a key that is too short for TLS/);
  put(other.certificate, other);
  assert.deepEqual(
    { ...tls },
    { rejectUnauthorized: true, ca: other.certificate, cert: other.certificate, key: other.key },
  );
  assert.match(trouble() ?? '', /own\.crt, which an engine's address names, ends on 20/);
});

test('a node that starts with faulty files believes no engine, and the right files mend it', async (t) => {
  const folder = folderOf(t);
  mkdirSync(folder, { recursive: true });
  const [by, ca] = [await authority(90), join(folder, 'ca.crt')];
  const { certificate: cert, key } = await issue(by, { title: 'engine', dnsName: 'localhost', days: 90 });
  const server = createServer({ cert, key }, (socket) => socket.end()).listen(0, '127.0.0.1');
  server.on('tlsClientError', () => undefined);
  t.after(() => server.close());
  await once(server, 'listening');
  writeFileSync(ca, by.certificate.slice(0, 200));
  const files = { ca, cert: undefined, key: undefined };
  const [tls, trouble] = [engineTls({ isSecure: true, files }, 'awaited'), watchTlsFiles(files)];
  const call = async (): Promise<void> => {
    const { port } = server.address() as AddressInfo;
    await once(connect({ ...tls, host: '127.0.0.1', port, servername: 'localhost' }).resume(), 'secureConnect');
  };
  await assert.rejects(call(), { code: 'UNABLE_TO_VERIFY_LEAF_SIGNATURE' });
  assert.match(trouble() ?? '', /ca\.crt is damaged: .*; until then, this node does not use the engine$/);
  writeFileSync(ca, by.certificate);
  await call();
  assert.equal(trouble(), undefined);
});

test('a program that opens an engine by files of no use is refused at once, as before', async (t) => {
  const folder = folderOf(t);
  const address = (scheme: string): string =>
    `${scheme}://localhost:1?${new URLSearchParams({ ca: join(folder, 'none') })}`;
  await assert.rejects(openRedisCache(address('rediss'), 'a world'), StartError);
  await assert.rejects(openKafkaStreams(address('kafka+ssl'), 'a world'), StartError);
  assert.throws(() => new Etcd(address('etcds')), StartError);
});
