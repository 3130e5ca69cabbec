// A gateway carries a player's connection to another gateway of its machine.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import test, { type TestContext } from 'node:test';
import { WebSocket } from 'ws';
import { openHttp } from '../../../src/adapters/node/http/http.ts';
import type { PlayerLink, PlayerListener } from '../../../src/runtime/ports.ts';
import { waitUntil } from '../../support/wait-until.ts';

const PLAYER = '203.0.113.7';
const routes = { health: () => true, ready: () => true, status: () => ({}), metrics: () => '', audit: () => ({}) };

async function gateway(t: TestContext, listener: Partial<PlayerListener> = {}, isPublic = false) {
  const [links, closed] = [new Array<PlayerLink>(), new Array<PlayerLink>()];
  const noting = { opened: (link: PlayerLink) => links.push(link), closed: (link: PlayerLink) => closed.push(link) };
  const players = { ...noting, text() {}, binary() {}, ...listener };
  const http = await openHttp({ host: '127.0.0.1', port: 0, logger: { log() {} }, routes, players, isPublic });
  t.after(() => http.close());
  return { url: `ws://127.0.0.1:${http.port}/v1/ws`, links, closed };
}

async function dial(t: TestContext, url: string, headers: Record<string, string> = {}): Promise<WebSocket> {
  const socket = new WebSocket(url, { headers });
  t.after(() => socket.terminate());
  await once(socket, 'open');
  return socket;
}

test("only a client that has dialled the gateway's own loopback port counts as direct", async (t) => {
  const [inner, open] = [await gateway(t), await gateway(t, {}, true)];
  for (const headers of [{}, { Host: 'play.example.com' }, { Host: '127.0.0.1:1' }, { 'X-Forwarded-For': PLAYER }])
    await dial(t, inner.url, headers);
  await dial(t, open.url);
  const proxied = [...inner.links, ...open.links].map(({ isProxied }) => isProxied);
  assert.deepEqual(proxied, [false, true, true, true, true]);
});

test('a passed link skips a gateway that refuses, and carries the address, both kinds of frames and the close', async (t) => {
  const far = await gateway(t, {
    text: (link, text) => link.sendText(text),
    binary: (link, bytes) => link.sendBinary(bytes),
  });
  const near = await gateway(t, { text: (link, text) => link.passOn?.([`${far.url}/wrong`, far.url], text) });
  const [socket, echoes] = [await dial(t, near.url, { 'X-Forwarded-For': PLAYER }), new Array<string>()];
  socket.on('message', (message: Buffer, isBinary) => echoes.push(`${isBinary} ${message}`));
  for (const message of ['first', 'second', Buffer.from('motion')]) socket.send(message);
  await waitUntil('all echoes are back', () => echoes.length === 3);
  assert.deepEqual(echoes, ['false first', 'false second', 'true motion']);
  assert.deepEqual(
    far.links.map(({ address, isProxied }) => [address, isProxied]),
    [[PLAYER, false]],
  );
  far.links[0]?.close(4_008, 'banned');
  assert.deepEqual((await once(socket, 'close')).map(String), ['4008', 'banned']);
});

test('the far gateway sees a slow reader, and a player who leaves', async (t) => {
  const far = await gateway(t);
  const near = await gateway(t, { text: (link, text) => link.passOn?.([far.url], text) });
  const socket = await dial(t, near.url);
  socket.send('first');
  socket.pause();
  await waitUntil('frames wait at the far gateway', () => {
    const [link] = far.links;
    if (link === undefined || link.queuedBytes() > 0) return link !== undefined;
    for (let count = 0; count < 16; count++) link.sendBinary(new Uint8Array(60_000));
    return false;
  });
  assert.ok((near.links[0]?.queuedBytes() ?? Infinity) < 256 * 1024);
  socket.terminate();
  await waitUntil('the far link has closed', () => far.closed.length === 1);
});

test('a link closes if no gateway takes it', async (t) => {
  const near = await gateway(t, { text: (link, text) => link.passOn?.([`${near.url}/wrong`], text) });
  const socket = await dial(t, near.url);
  socket.send('first');
  assert.equal((await once(socket, 'close'))[0], 1_001);
});
