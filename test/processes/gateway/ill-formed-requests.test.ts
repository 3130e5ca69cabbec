// No request ends a node: seeded ill-formed HTTP for every route, at servers on the loopback address that this test opens.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect } from 'node:net';
import test from 'node:test';
import { openHttp } from '../../../src/adapters/node/http/http.ts';
import type { Random } from '../../../src/base/random.ts';
import { forSupervisors, routesOf } from '../../../src/host/core/ask-node.ts';
import { issueKey } from '../../../src/services/outside/service-key.ts';
import { mustBeUnharmed, oddArgs, oddRandom, OUTSIDE_CALLS, WHOLE_WORLD } from '../../support/odd-calls.ts';
import { anyOf, jsonOf, spoiled, spoiledBytes } from '../../support/odd-values.ts';
import { REGION, SeedWorld } from '../../support/seed-world.ts';
import { plainSecrets } from '../../support/tiny-world.ts';

const HOST = '127.0.0.1';
const ROUNDS = Number(process.env['ODD_ROUNDS'] ?? 6);
const PAGES = ['/healthz', '/readyz', '/v1/status', '/v1/audit', '/v1/calls', '/metrics', '/v1/ws', '/', '*'];
const WORDS = ['', '%', '%00', '%ED%A0%80', '-1', '1', '1e999', 'NaN', '__proto__', 'auth', 'eu', '[', 'x'.repeat(900)];
const NAMES = [
  'fresh',
  'region',
  'why',
  'by',
  'as',
  'confirms',
  'preview',
  'log',
  'query',
  'nonce',
  'to',
  'after',
  'near',
];
const HEADERS = ['Idempotency-Key', 'If-None-Match', 'X-Forwarded-Proto', 'Upgrade', 'Expect', 'Content-Encoding'];

test('every route of a node answers ill-formed requests without an internal error', async (t) => {
  const [world, random] = [new SeedWorld(WHOLE_WORLD), oddRandom('routes')];
  await world.ready();
  const key = issueKey(plainSecrets(), { name: 'operator', endsAtMs: world.clock.wallMs() + 1e9, calls: undefined });
  const statuses = new Set<number>();
  for (const id of [REGION, world.leaderOf('auth') ?? assert.fail()]) {
    const node = world.node(id);
    const supervisors = forSupervisors(node, new Uint8Array(32));
    const { port, close } = await openHttp({
      host: HOST,
      port: 0,
      logger: { log: (level, event, facts) => void world.lines.push({ level, event, facts }) },
      routes: routesOf(node),
      supervisors,
      outside: node.call,
      logInPages: node.logInPages,
      ...(node.players && { players: node.players }),
    });
    t.after(close);
    const calls = node.call === undefined ? [] : ['/v1/call/', '/v1/calls/', '/v1/call/', '/v1/calls/'];
    for (const path of [
      ...PAGES,
      '/v1/log-in/google',
      '/v1/log-in/google/back',
      ...supervisors.answers.keys(),
      ...calls,
    ]) {
      const proof = supervisors.answers.has(path) ? supervisors.wordFor(path) : key;
      const requests = Array.from({ length: ROUNDS }, () => oddRequest(path, proof, random));
      for (const status of await statusesOf(world, port, requests)) statuses.add(status);
      mustBeUnharmed(world, path);
    }
  }
  assert.ok(!statuses.has(500) && [200, 400, 404, 405].every((status) => statuses.has(status)), [...statuses].join());
});

function oddRequest(route: string, proof: string, random: Random): Uint8Array {
  const call = route.startsWith('/v1/call') && route.endsWith('/') ? anyOf(random, OUTSIDE_CALLS) : undefined;
  const args = call && oddArgs(call, random);
  const whole = route === '/v1/calls/' ? { args, why: 'a test', region: 'eu' } : args;
  const body = Buffer.from(call === undefined ? '' : jsonOf(random.chance(1, 3) ? spoiled(whole, random) : whole));
  const query = [0, 1].map(() => `${anyOf(random, NAMES)}=${anyOf(random, WORDS)}`).join('&');
  const method = random.chance(1, 5) ? anyOf(random, ['PUT', 'HEAD', 'CONNECT']) : call === undefined ? 'GET' : 'POST';
  const head = Buffer.from(
    [
      `${method} ${route}${call?.name ?? ''}?${query} HTTP/1.1`,
      `Host: ${HOST}`,
      'Connection: close',
      `Authorization: Bearer ${proof}`,
      `${anyOf(random, HEADERS)}: ${anyOf(random, WORDS)}`,
      `Content-Length: ${body.length}`,
      '\r\n',
    ].join('\r\n'),
  );
  // The last lines stay whole, so that the server never waits for more.
  const line = head.indexOf('\r\n');
  const first = random.chance(1, 6) ? spoiledBytes(head.subarray(0, line), random) : head.subarray(0, line);
  return Buffer.concat([first, head.subarray(line), body]);
}

/** The world's virtual time passes until all requests are answered. A connection that is just closed has the status NaN. */
async function statusesOf(world: SeedWorld, port: number, requests: readonly Uint8Array[]): Promise<readonly number[]> {
  const statuses: number[] = [];
  for (const request of requests) {
    const socket = connect(port, HOST);
    let heard = '';
    socket.on('data', (chunk: Buffer) => (heard += String(chunk.subarray(0, 12))));
    socket.on('error', () => socket.destroy());
    socket.on('close', () => statuses.push(Number(heard.split(' ')[1]?.slice(0, 3))));
    await once(socket, 'connect');
    socket.write(request);
  }
  while (statuses.length < requests.length) {
    await world.clock.live(1);
    await new Promise((resolve) => setTimeout(resolve, 1));
  }
  return statuses;
}
