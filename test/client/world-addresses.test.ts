import assert from 'node:assert/strict';
import test from 'node:test';
import { browserLogIn } from '../../src/client/browser-log-in.ts';
import { usableGateways } from '../../src/client/named-gateways.ts';
import { gatewayAddresses, worldAddresses } from '../../src/client/world-addresses.ts';
import { playersAddress } from '../../src/crowd/gateways.ts';
import { seedTopology } from '../../src/services/topology/topology.ts';

const local = seedTopology({ world: 'w' })
  .nodes.filter(({ kind }) => kind === 'region')
  .map(playersAddress);

test('without an address a program finds the gateways that `bluemarble up` starts', () => {
  assert.deepEqual(worldAddresses(undefined, {}), local);
});

test('a page finds the world at its own host, and a page of this machine the local world first', () => {
  const page = { protocol: 'https:', hostname: 'play.example.com', host: 'play.example.com' };
  assert.deepEqual(worldAddresses(page, {}), ['wss://play.example.com/v1/ws']);
  const here = { protocol: 'http:', hostname: 'localhost', host: 'localhost:5173' };
  assert.deepEqual(worldAddresses(here, {}), [...local, 'ws://localhost:5173/v1/ws']);
  assert.deepEqual(worldAddresses({ protocol: 'file:', hostname: '', host: '' }, {}), local);
});

test('BLUEMARBLE_URL names another world, at one gateway or several', () => {
  assert.deepEqual(worldAddresses(undefined, { BLUEMARBLE_URL: 'ws://127.0.0.1:8406, ws://127.0.0.1:8408' }), [
    'ws://127.0.0.1:8406/v1/ws',
    'ws://127.0.0.1:8408/v1/ws',
  ]);
  assert.deepEqual(worldAddresses(undefined, { BLUEMARBLE_URL: '' }), local);
});

test('an address may leave out the path of players, or name one of its own', () => {
  assert.deepEqual(gatewayAddresses('wss://play.example.com'), ['wss://play.example.com/v1/ws']);
  assert.deepEqual(gatewayAddresses('https://play.example.com/'), ['wss://play.example.com/v1/ws']);
  assert.deepEqual(gatewayAddresses('wss://play.example.com/game/v1/ws?v=2'), [
    'wss://play.example.com/game/v1/ws?v=2',
  ]);
});

test('an address that ends in a slash is a prefix, and is still tried as a whole path', () => {
  const both = ['wss://example.com/a/game/v1/ws?v=2', 'wss://example.com/a/game/?v=2'];
  assert.deepEqual(gatewayAddresses('https://example.com/a/game/?v=2'), both);
  assert.deepEqual(worldAddresses(undefined, { BLUEMARBLE_URL: 'https://example.com/a/game/?v=2' }), both);
  assert.deepEqual(gatewayAddresses('wss://example.com/socket'), ['wss://example.com/socket']);
});

test('a world may name gateways below a path', () => {
  const list = { here: '', others: ['wss://example.com/eu/', 'wss://example.com/us/v1/ws', 'wss://['], isFull: false };
  assert.deepEqual(usableGateways(list, 'wss://example.com/game/v1/ws'), [
    'wss://example.com/eu/v1/ws',
    'wss://example.com/eu/',
    'wss://example.com/us/v1/ws',
  ]);
});

test("a log-in through a browser begins below the gateway's prefix", async () => {
  for (const [gateway, root] of [
    ['wss://example.com/game/', 'https://example.com/game'],
    ['wss://example.com/game/v1/ws?v=2', 'https://example.com/game'],
    ['ws://127.0.0.1:7406', 'http://127.0.0.1:7406'],
    ['wss://example.com/socket', 'https://example.com'],
  ] as const) {
    const { address } = await browserLogIn(gateway, 'google', 'https://example.com/');
    assert.equal(address.split('?')[0], `${root}/v1/log-in/google`);
  }
});
