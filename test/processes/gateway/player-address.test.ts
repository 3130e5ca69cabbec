// A gateway knows where its players come from, and believes only the proxies that it trusts.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import test from 'node:test';
import { WebSocket } from 'ws';
import { openHttp } from '../../../src/adapters/node/http/http.ts';
import { proxiesAt } from '../../../src/adapters/node/http/http-calls.ts';
import { playerAddress } from '../../../src/adapters/node/http/player-address.ts';

const proxies = proxiesAt(['10.1.0.0/16', '192.0.2.9']);
const PLAYER = '203.0.113.7';

/** The sentence, the socket's address, the header, and the address that counts. */
const CASES: readonly (readonly [string, string, string | undefined, string | undefined])[] = [
  ['a player counts by the address of their socket', `::ffff:${PLAYER}`, undefined, PLAYER],
  ["a player's own header is ignored", PLAYER, '198.51.100.1', PLAYER],
  ['a trusted proxy names the player', '10.1.2.3', PLAYER, PLAYER],
  ['a proxy on this machine needs no name', '::1', `${PLAYER}:51234`, PLAYER],
  [
    'a player who adds addresses behind two proxies still counts',
    '10.1.2.3',
    `127.0.0.1, ${PLAYER}, 192.0.2.9`,
    PLAYER,
  ],
  ['an IPv6 address counts as its network', '2001:db8:0:12ab::1', undefined, '2001:db8:0:1200::/56'],
  ['each spelling of a network is the same one', '::1', '[2001:0DB8:0:12ff:0:0:0:9]:443', '2001:db8:0:1200::/56'],
  ['a short IPv6 address has a network, too', '2001:db8::1', undefined, '2001:db8:0:0::/56'],
  ['this machine has no limit', '127.0.0.1', undefined, undefined],
  ['a private network has no limit, and names nobody', '192.168.1.5', PLAYER, undefined],
  ['a trusted machine without the header has no limit', '192.0.2.9', undefined, undefined],
  ['a long address with a zone counts without it', '::1', `${'0000:'.repeat(5)}ffff:${PLAYER}%eth0`, PLAYER],
  ['a proxy that names no address limits nobody', '10.1.2.3', 'unknown', undefined],
];

for (const [sentence, remoteAddress, forwarded, expected] of CASES) {
  test(sentence, () => {
    const asked = { socket: { remoteAddress, localAddress: '10.9.9.9' }, headers: { 'x-forwarded-for': forwarded } };
    assert.equal(playerAddress(asked, proxies), expected);
  });
}

test('the link of a player has the address that the trusted proxies forward', async (t) => {
  const addresses: unknown[] = [];
  const http = await openHttp({
    host: '127.0.0.1',
    port: 0,
    logger: { log() {} },
    routes: { health: () => true, ready: () => true, status: () => ({}), metrics: () => '', audit: () => ({}) },
    proxies,
    players: { opened: (link) => addresses.push(link.address), closed() {}, text() {}, binary() {} },
  });
  t.after(() => http.close());
  for (const headers of [{ 'X-Forwarded-For': `${PLAYER}, 192.0.2.9` }, {}]) {
    const socket = new WebSocket(`ws://127.0.0.1:${http.port}/v1/ws`, { headers });
    await once(socket, 'open');
    socket.terminate();
  }
  assert.deepEqual(addresses, [PLAYER, undefined]);
});
