// One address can't fill the world with accounts, and nobody else notices the limit.
import assert from 'node:assert/strict';
import test from 'node:test';
import { MemoryCache } from '../../../src/services/cache/memory-cache.ts';
import { NEWCOMERS, Newcomers, REPORTED_MS } from '../../../src/services/log-ins/newcomers.ts';
import { TinyWorld } from '../../support/tiny-world.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

const [SCHOOL, HOME] = ['203.0.113.7', '198.51.100.1'];

function guest(number: number): object {
  return { device: String(number).padStart(32, '0'), key: 'b'.repeat(64), name: 'phone', isKept: true };
}

test('an address makes 2,000 accounts at once, then one every 10 s, and status reports it for a while', async () => {
  const clock = new VirtualClock();
  const newcomers = new Newcomers({ clock, cache: new MemoryCache(clock), secrets: { digest: (text) => text } });
  for (let made = 0; made < 2_000; made++) assert.equal(await newcomers.charge(SCHOOL), undefined);
  assert.equal(newcomers.trouble(), undefined);
  const detail = `too many new accounts come from ${SCHOOL}`;
  assert.deepEqual(await newcomers.charge(SCHOOL), { kind: 'unavailable', retryAfterMs: 10_000, detail });
  assert.match(newcomers.trouble() ?? '', /--trust-proxy/);
  clock.advance(10_000);
  assert.deepEqual(
    [await newcomers.charge(SCHOOL), (await newcomers.charge(SCHOOL))?.kind],
    [undefined, 'unavailable'],
  );
  clock.advance(REPORTED_MS);
  assert.equal(newcomers.trouble(), undefined);
});

test('an address at its limit makes no account in any way, while its players and other addresses get in', async () => {
  const world = new TinyWorld(undefined, [], { shop: ({ ticket }) => ticket });
  const enter = async (address: string | undefined, call: string, args: object): Promise<unknown> => {
    const link = Object.assign(world.link(), { address });
    return (await link.call(`account.${call}`, args, 'a nonce that is long enough'))['kind'];
  };
  const ways = async (address: string | undefined, number: number): Promise<readonly unknown[]> => [
    await enter(address, 'enterAsGuest', guest(number)),
    await enter(address, 'register', { name: `pupil${number}`, password: 'long enough' }),
    await enter(address, 'logInBy', { service: 'shop', ticket: `ticket ${number}`, nonce: null }),
  ];
  assert.deepEqual(await ways(SCHOOL, 1), ['done', 'done', 'done']);
  for (let made = 3; made < NEWCOMERS.burst; made++) {
    Object.assign(world.link(), { address: SCHOOL }).send({ call: 'account.enterAsGuest', args: guest(100 + made) });
    if (made % 200 === 0) await world.clock.live(20);
  }
  await world.clock.live(20);
  assert.deepEqual(await ways(SCHOOL, 2), ['unavailable', 'unavailable', 'unavailable']);
  assert.deepEqual(await ways(SCHOOL, 1), ['done', 'done', 'done']);
  assert.deepEqual(await ways(HOME, 3), ['done', 'done', 'done']);
  assert.deepEqual(await ways(undefined, 4), ['done', 'done', 'done']);
});
