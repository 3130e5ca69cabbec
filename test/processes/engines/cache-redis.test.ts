// The cache in a real Redis Cluster, one master of which is killed.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import test, { type TestContext } from 'node:test';
import { AbstractConnector, Redis } from 'ioredis';
import { openRedisCache } from '../../../src/adapters/cache/redis.ts';
import { RedisTls } from '../../../src/adapters/cache/redis-tls.ts';
import { engineTls } from '../../../src/adapters/node/keys/engine-tls.ts';
import { redis } from '../../../src/adapters/servers/redis.ts';
import { parseEngineAddress } from '../../../src/base/engine-address.ts';
import type { Cache } from '../../../src/runtime/ports.ts';
import { authority } from '../../support/certificates.ts';
import { sure, testCacheContract } from '../../support/cache-contract.ts';
import { withEngine } from '../../support/engines.ts';
import { untilNight } from '../../support/nightly.ts';
import { player, valueOf } from '../../support/players.ts';
import { allUp, until, upSixNodes } from '../../support/real-world.ts';
import { testTlsContract } from '../../support/tls-contract.ts';
import { waitUntil } from '../../support/wait-until.ts';

await withEngine(redis, (started) => {
  let worlds = 0;
  const open = (): Promise<Cache> => openRedisCache(started.address, `world-${(worlds += 1)}`);
  testCacheContract('redis', open);
  testCacheContract('redis by TLS', () => openRedisCache(started.secured, `world-${(worlds += 1)}`));
  testTlsContract('redis', started, async (address) => {
    const cache = await openRedisCache(address, 'a world');
    return { why: async () => cache.trouble, close: () => cache.close() };
  });

  test('a connection by TLS that is given up while it is made may tell of several faults', async () => {
    const { servers, ...found } = parseEngineAddress('redis', started.secured);
    const files = engineTls(found, 'refused');
    assert.ok(files);
    const tls = new RedisTls({ ...files, ca: (await authority()).certificate }, servers);
    const Connector = tls.connector(AbstractConnector);
    await Promise.all(
      Array.from({ length: 5 }, () => servers)
        .flat()
        .map(async (server) => {
          const connector = new Connector(server);
          const stream = await connector.connect(() => {});
          const closed = new Promise((resolve) => stream.once('close', resolve));
          await once(stream, 'connect');
          connector.disconnect();
          await closed;
        }),
    );
    assert.match(tls.fault ?? '', /not of an authority that is trusted here/);
  });

  const openNodes = (t: TestContext): readonly Redis[] => {
    const nodes = started.address
      .replace('redis://', '')
      .split(',')
      .map((host) => new Redis(Number(host.split(':')[1])));
    t.after(() => nodes.forEach((node) => node.disconnect()));
    return nodes;
  };

  test('a user who may do what a cache needs and nothing else is served, and one who may not is told of', async (t) => {
    const nodes = openNodes(t);
    const may = ['+get', '+set', '+time', '+eval', '+evalsha', '+cluster|slots'];
    await Promise.all(
      nodes.flatMap((node) => [
        node.acl('SETUSER', 'gateway', 'on', '>right', '~*', ...may),
        node.acl('SETUSER', 'reader', 'on', '>right', '~*', '+get', '+cluster|slots'),
      ]),
    );
    const as = async (user: string): Promise<Cache> => {
      const cache = await openRedisCache(started.address.replace('redis://', `redis://${user}:right@`), 'guarded');
      t.after(() => cache.close());
      return cache;
    };
    const [gateway, reader] = [await as('gateway'), await as('reader')];
    await sure(() => gateway.put([{ key: 'a', value: 'eu', place: 1, forMs: 60_000 }]));
    await waitUntil('it is told', () => reader.trouble?.includes('its user may not do what a cache needs: +get +set'));
    assert.equal(gateway.trouble, undefined);
  });

  test('one server of the cluster that is full and may forget nothing is told of, until it has room', async (t) => {
    const [full] = openNodes(t);
    const cache = await open();
    t.after(() => cache.close());
    await sure(() => cache.get(['a']));
    await full?.config('SET', 'maxmemory', '1');
    await waitUntil('it is told', () =>
      cache.trouble?.includes('it is full and evicts nothing: set its maxmemory-policy to volatile-lru'),
    );
    await full?.config('SET', 'maxmemory', '0');
    await waitUntil('nothing is wrong', () => cache.trouble === undefined);
  });

  test('a wrong password is told of, and the right one lets in', async (t) => {
    const nodes = openNodes(t);
    const as = async (who: string): Promise<Cache> => {
      const cache = await openRedisCache(started.address.replace('redis://', `redis://${who}`), 'locked');
      t.after(() => cache.close());
      return cache;
    };
    await Promise.all(nodes.map((node) => node.config('SET', 'requirepass', 'right')));
    const [wrong, right] = [await as(':wrong@'), await as(':right@')];
    await waitUntil('it is told', () => /WRONGPASS|NOAUTH/.test(wrong.trouble ?? ''));
    assert.notEqual((await wrong.get(['a'])).kind, 'done');
    await sure(() => right.get(['a']));
    await waitUntil('nothing is wrong', () => right.trouble === undefined);
    await Promise.all(nodes.map((node) => node.config('SET', 'requirepass', '')));
  });

  test('a cache that is gone is told of at once, and goes on when it is back', async () => {
    const cache = await open();
    const keys = Array.from({ length: 20 }, (_, place) => `{player/${place}}/region`);
    const put = () => cache.put(keys.map((key) => ({ key, value: 'eu', place: 1, forMs: 600_000 })));
    await sure(put);
    await started.crash(0);
    await sure(put);
    const found = await sure(() => cache.get(keys));
    assert.ok(found.kind === 'done' && found.value.every((value) => value === 'eu'));
    await started.crash();
    assert.notEqual((await cache.get(keys)).kind, 'done');
    assert.notEqual((await cache.charge('a', { everyMs: 1, burst: 1 })).kind, 'done');
    await cache.close();
  });

  test(
    'players learn at any gateway who others are and where; without the cache, what is known there',
    { skip: untilNight },
    async (t) => {
      await started.restart();
      const { world, basePort } = await upSixNodes(t, '--engine', `cache=${started.address}`);
      await until(world, (view) => allUp(view) && view.groups.every(({ leader }) => leader !== undefined));
      const ports = [basePort + 4, basePort + 5];
      const [ada, bob] = await Promise.all([
        player(t, { name: 'ada', ports: [ports[0] ?? 0] }),
        player(t, { name: 'bob', ports: [ports[1] ?? 0] }),
      ]);
      const ids = [ada.player, bob.player];
      valueOf(await ada.call('names.claim', { name: 'Ada' }));
      valueOf(await ada.enter({ lat: 400_000_000, lon: -1_000_000_000 }));
      valueOf(await bob.enter({ lat: 480_000_000, lon: 100_000_000 }));
      const whole = [
        { player: ids[0], name: 'Ada', region: 'west' },
        { player: ids[1], name: null, region: 'east' },
      ];
      const reported = async (client: typeof ada): Promise<string> =>
        JSON.stringify(valueOf(await client.whereabouts(ids)));
      for (const client of [ada, bob])
        await waitUntil('both are known there', async () => (await reported(client)) === JSON.stringify(whole));
      await started.crash();
      const alone = [whole[0], { player: ids[1], name: null, region: null }];
      await waitUntil(
        'a gateway says what it knows itself',
        async () => (await reported(ada)) === JSON.stringify(alone),
      );
    },
  );
});
