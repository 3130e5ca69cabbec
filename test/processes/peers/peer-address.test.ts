// Nodes that are called by addresses of different kinds, and what an operator hears where no link comes to be.
import assert from 'node:assert/strict';
import { networkInterfaces } from 'node:os';
import test, { type TestContext } from 'node:test';

import { addressTowards, obstacleTo } from '../../../src/adapters/node/peers/peer-handshake.ts';
import { openPeers } from '../../../src/adapters/node/peers/peers.ts';
import { nodeId } from '../../../src/base/id.ts';
import type { Peers } from '../../../src/runtime/ports.ts';
import { waitUntil } from '../../support/wait-until.ts';

const ONE = nodeId(1);
const TWO = nodeId(2);
const hasIpv6 = Object.values(networkInterfaces())
  .flat()
  .some((each) => each?.address === '::1');

interface Met {
  readonly peers: Peers & { readonly port: number };
  readonly reported: string[];
  readonly warnings: unknown[];
}

/** Node 1 listens at `host`; node 2 at `from`, and dials node 1 at `to`. */
async function meet(
  t: TestContext,
  o: { host: string; to?: string; from: string; world?: string; key?: number; skips?: string; calls?: number },
): Promise<readonly [Met, Met]> {
  const start = async (self: number, host: string, port: number, to: string): Promise<Met> => {
    const isSecond = self === TWO;
    const reported: string[] = [];
    const warnings: unknown[] = [];
    const other = isSecond ? nodeId(o.calls ?? ONE) : TWO;
    const peers = await openPeers({
      self: nodeId(self),
      world: isSecond ? (o.world ?? 'earth') : 'earth',
      key: new Uint8Array(32).fill(isSecond ? (o.key ?? 9) : 9),
      skipMark: () => (isSecond ? (o.skips ?? '') : ''),
      listen: { host, port: 0 },
      nodes: [{ id: other, host: to, port }],
      dial: isSecond ? [other] : [],
      logger: { log: (level, _event, facts) => level === 'warn' && warnings.push(facts?.['cause']) },
    });
    t.after(() => peers.close());
    peers.listen({
      received: () => undefined,
      up: () => undefined,
      lost: () => undefined,
      unreachable: (node, why) => reported.push(`${node}: ${why}`),
    });
    return { peers, reported, warnings };
  };
  const first = await start(ONE, o.host, 1, '127.0.0.1');
  return [first, await start(TWO, o.from, first.peers.port, o.to ?? o.host)];
}

for (const [host, to, from] of [
  ['::1', '::1', '127.0.0.1'],
  ['127.0.0.1', '127.0.0.1', '::1'],
  ['::', '127.0.0.1', '::1'],
  ['localhost', 'localhost', '127.0.0.1'],
  ['localhost', 'localhost', '::1'],
  ['0.0.0.0', 'localhost', '::'],
] as const) {
  const name = `a node that listens at ${from} reaches one at ${host} that it knows as ${to}`;
  test(name, { skip: !hasIpv6 && 'this machine has no IPv6' }, async (t) => {
    const [first, second] = await meet(t, { host, to, from });
    await waitUntil('both hear each other', () => first.peers.connected(TWO) && second.peers.connected(ONE));
    assert.deepEqual(second.reported, []);
  });
}

for (const [name, other, why] of [
  ['of another world', { world: 'mars' }, /^1: what listens at 127.0.0.1:\d+ belongs to another world$/],
  ['with another key', { key: 1 }, /^1: .* has another world.key$/],
  ['that has missed a skip', { skips: 'ab12' }, /^1: .* skips other entries/],
  ['at an address that another node has', { calls: 3 }, /^3: .* is another node: /],
] as const) {
  test(`who dials a node ${name} is told so, and logs it`, async (t) => {
    const [, { reported, warnings }] = await meet(t, { host: '127.0.0.1', from: '127.0.0.1', ...other });
    await waitUntil('it is told why', () => reported.length > 0);
    assert.match(reported[0] ?? '', why);
    assert.equal(`${other.calls ?? ONE}: ${String(warnings[0])}`, reported[0]);
  });
}

test('a node speaks from its own address where that leads to the other', () => {
  assert.equal(addressTowards('127.0.1.2', '127.0.1.1'), '127.0.1.1');
  assert.equal(addressTowards('10.0.0.2', '10.0.0.1'), '10.0.0.1');
  assert.equal(addressTowards('10.0.0.2', '127.0.0.1'), undefined);
  assert.equal(addressTowards('10.0.0.2', '0.0.0.0'), undefined);
  assert.equal(addressTowards('eu.example', '10.0.0.1'), undefined);
});

test('a node has gone when nobody listens at any of its addresses, and not when one is silent', () => {
  const eu = { host: 'eu.example', port: 7_400 };
  const missed = { cause: 'closed', isConnected: false } as const;
  const gone = obstacleTo(eu, { ...missed, errors: ['ECONNREFUSED', 'ECONNREFUSED'] });
  assert.deepEqual(gone, { text: 'nobody listens at eu.example:7400', isAbsence: true, isRefusal: true });
  assert.equal(obstacleTo(eu, { ...missed, errors: ['ECONNREFUSED', 'ETIMEDOUT'] }).isRefusal, false);
  const unknown = obstacleTo(eu, { ...missed, errors: ['ENOTFOUND'] });
  assert.equal(unknown.text, 'the name eu.example leads to no address (ENOTFOUND)');
  assert.equal(unknown.isAbsence, false);
});
