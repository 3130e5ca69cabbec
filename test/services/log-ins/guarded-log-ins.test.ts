// Gateways share their count of new accounts, and write no secret of a player into their logs.
import assert from 'node:assert/strict';
import test from 'node:test';
import type { Cache } from '../../../src/runtime/ports.ts';
import { MemoryCache } from '../../../src/services/cache/memory-cache.ts';
import { alwaysCounting } from '../../../src/services/log-ins/networks.ts';
import { NEWCOMERS, Newcomers } from '../../../src/services/log-ins/newcomers.ts';
import { type Json, plainSecrets, TinyWorld } from '../../support/tiny-world.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

const SCHOOL = '203.0.113.7';

function gatewayWith(cache: Pick<Cache, 'charge'>, clock: VirtualClock): Newcomers {
  return new Newcomers({ clock, cache, secrets: { digest: (text) => text } });
}

test('gateways that share a cache share the limit of an address, and others count by themselves', async () => {
  const clock = new VirtualClock();
  const shared = new MemoryCache(clock);
  const first = gatewayWith(shared, clock);
  for (let made = 0; made < NEWCOMERS.burst; made++) await first.charge(SCHOOL);
  assert.equal((await gatewayWith(shared, clock).charge(SCHOOL))?.kind, 'unavailable');
  assert.equal(await gatewayWith(new MemoryCache(clock), clock).charge(SCHOOL), undefined);
});

test('while the shared cache is down, each gateway counts by itself', async () => {
  const clock = new VirtualClock();
  const down = Object.assign(new MemoryCache(clock), { charge: async () => ({ kind: 'unavailable', why: 'down' }) });
  const gateway = gatewayWith(alwaysCounting(down, clock), clock);
  for (let made = 0; made < NEWCOMERS.burst; made++) assert.equal(await gateway.charge(SCHOOL), undefined);
  assert.equal((await gateway.charge(SCHOOL))?.kind, 'unavailable');
});

test('the log has no password, token or key, whether a log-in works, is refused or fails', async () => {
  const [password, key] = ['correct horse', 'b'.repeat(64)];
  const plain = plainSecrets();
  let isBroken = false;
  const world = new TinyWorld({
    ...plain,
    verifyPassword: (...given) => (isBroken ? Promise.reject(new Error('no memory')) : plain.verifyPassword(...given)),
  });
  const ask = (call: string, args: object) => world.link().call(`account.${call}`, args, 'a nonce that is long enough');
  const token = String(((await ask('register', { name: 'ann', password }))['value'] as Json)['token']);
  const answers = [
    await ask('enterAsGuest', { device: 'a'.repeat(32), key, name: 'phone', isKept: true }),
    await ask('resume', { token }),
    await ask('resume', { token: `${token}x` }),
    await ask('logIn', { name: 'ann', password: `${password}x` }),
  ];
  isBroken = true;
  answers.push(await ask('logIn', { name: 'ann', password: `${password}y` }));
  assert.deepEqual(
    answers.map(({ kind }) => kind),
    ['done', 'done', 'rejected', 'rejected', 'uncertain'],
  );
  assert.ok(world.logger.lines.length > 0);
  const log = JSON.stringify(world.logger.lines);
  for (const secret of [password, token, key]) assert.ok(!log.includes(secret), secret);
});
