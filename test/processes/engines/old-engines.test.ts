// Engines of other versions than an adapter can use. No machine has such old ones: here are their first words.
import assert from 'node:assert/strict';
import { createServer as createHttp } from 'node:http2';
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import test, { type TestContext } from 'node:test';
import { openArchive } from '../../../src/adapters/archive/open.ts';
import { openRedisCache } from '../../../src/adapters/cache/redis.ts';
import { Etcd } from '../../../src/adapters/log/etcd.ts';
import { openKafkaStreams } from '../../../src/adapters/streams/kafka.ts';
import { waitUntil } from '../../support/wait-until.ts';

async function listen(t: TestContext, server: Server): Promise<string> {
  const open = new Set<Socket>();
  server.on('connection', (socket: Socket) => open.add(socket.on('error', () => {})));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  t.after(() => {
    server.close();
    for (const socket of open) socket.destroy();
  });
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

test('an etcd that is too old, or none, is refused with a sentence', async (t) => {
  for (const [version, sentence] of [
    ['3.3.27', 'it is etcd 3.3.27, and a log needs 3.4 or newer'],
    ['3.5.1', 'it is etcd 3.5.1, whose members may differ after a crash: use 3.5.3 or newer'],
    [undefined, 'it does not say which etcd it is'],
  ] as const) {
    const asked: unknown[] = [];
    const host = await listen(
      t,
      createHttp(({ url }, answer) => {
        asked.push(url);
        // A message of so many bytes, whose second field is the version.
        const field =
          version === undefined ? Buffer.alloc(0) : Buffer.from(`\x12${String.fromCharCode(version.length)}${version}`);
        answer.setHeader('content-type', 'application/grpc');
        answer.addTrailers({ 'grpc-status': '0' });
        answer.end(Buffer.concat([Buffer.from([0, 0, 0, 0, field.length]), field]));
      }),
    );
    const old = new Etcd(`etcd://${host}`);
    t.after(() => old.close());
    assert.deepEqual(await old.log('a world', 'group').read(0), { kind: 'unavailable', why: `${host}: ${sentence}` });
    // Nothing of the world went there.
    assert.deepEqual(asked, ['/etcdserverpb.Maintenance/Status']);
  }
});

test('a PostgreSQL that is too old is refused with a sentence', async (t) => {
  const message = (kind: string, ...parts: readonly Buffer[]): Buffer => {
    const body = Buffer.concat(parts);
    const head = Buffer.from(`${kind}....`);
    head.writeInt32BE(body.length + 4, 1);
    return Buffer.concat([head, body]);
  };
  const [ready, version] = [message('Z', Buffer.from('I')), Buffer.from('90426')];
  const column = Buffer.concat([
    Buffer.from('server_version_num\0'),
    Buffer.from([0, 0, 0, 0, 0, 0, 0, 0, 0, 25, 255, 255, 255, 255, 255, 255, 0, 0]),
  ]);
  const host = await listen(
    t,
    createServer((socket) => {
      let isBegun = false;
      socket.on('data', () => {
        if (isBegun) {
          const row = [Buffer.from([0, 1, 0, 0, 0, version.length]), version];
          socket.write(
            Buffer.concat([
              message('T', Buffer.from([0, 1]), column),
              message('D', ...row),
              message('C', Buffer.from('SHOW\0')),
              ready,
            ]),
          );
        } else socket.write(Buffer.concat([message('R', Buffer.alloc(4)), ready]));
        isBegun = true;
      });
    }),
  );
  const archive = await openArchive(`postgres://somebody@${host}/world`, { folder: '/', world: 'a world' });
  t.after(() => archive.close());
  const sentence = 'its server has version number 90426, and an archive needs PostgreSQL 9.5 or newer';
  assert.deepEqual(await archive.places(), { kind: 'unavailable', why: sentence });
});

test('a Redis that is too old is refused with a sentence', async (t) => {
  const info = 'redis_version:4.0.14\r\nloading:0\r\ncluster_state:ok';
  const answers: Readonly<Record<string, () => string>> = {
    info: () => `$${info.length}\r\n${info}\r\n`,
    cluster: () => `*1\r\n*3\r\n:0\r\n:16383\r\n*2\r\n$9\r\n127.0.0.1\r\n:${host.split(':')[1]}\r\n`,
  };
  const host: string = await listen(
    t,
    createServer((socket) => {
      socket.on('data', (bytes) => {
        const commands =
          String(bytes)
            .toLowerCase()
            .match(/\*\d+\r\n\$\d+\r\n\w+/g) ?? [];
        for (const each of commands) socket.write(answers[each.split('\r\n')[2] ?? '']?.() ?? '+OK\r\n');
      });
    }),
  );
  const cache = await openRedisCache(`redis://${host}`, 'a world');
  t.after(() => cache.close());
  const sentence = 'it is Redis 4.0.14, and a cache needs 5 or newer';
  await waitUntil('it is found out', () => cache.trouble === sentence);
  assert.deepEqual(await cache.get(['a']), { kind: 'unavailable', why: sentence });
});

test('a Kafka that is too old is refused with a sentence', async (t) => {
  const host = await listen(
    t,
    createServer((socket) => {
      socket.on('data', (bytes: Buffer) => {
        // ApiVersions: the third version of that question it does not know, and to the first it says what it knows, itself.
        const isUnknown = bytes.readInt16BE(6) > 1;
        const body = Buffer.from([0, isUnknown ? 35 : 0, 0, 0, 0, 1, 0, 18, 0, 0, 0, 1, 0, 0, 0, 0]);
        const size = Buffer.alloc(4);
        size.writeInt32BE(4 + body.length);
        socket.write(Buffer.concat([size, bytes.subarray(8, 12), body]));
      });
    }),
  );
  const streams = await openKafkaStreams(`kafka://${host}`, 'a-world');
  t.after(() => streams.close());
  const answer = await streams.taken('reader', 'eu');
  assert.deepEqual(answer, { kind: 'unavailable', why: 'it is too old: use Kafka 3.5 or newer' });
});
