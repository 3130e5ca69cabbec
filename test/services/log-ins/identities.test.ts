// Whom a store's ticket names, by the studio's own function: right, wrong, slow and failing ones.
import assert from 'node:assert/strict';
import test from 'node:test';
import { type Outcome, rejected } from '../../../src/base/errors.ts';
import type { Identity } from '../../../src/runtime/ports.ts';
import { Identities } from '../../../src/services/log-ins/identities.ts';
import { type LogIns, readLogIns } from '../../../src/wire/accounts/log-ins.ts';
import { memoryLogger, plainSecrets } from '../../support/tiny-world.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

interface Opened {
  readonly identities: Identities;
  readonly clock: VirtualClock;
  readonly logger: ReturnType<typeof memoryLogger>;
  readonly steam: (ticket: string) => Promise<Outcome<Identity>>;
}

function open(services: LogIns, fault?: string): Opened {
  const [clock, logger] = [new VirtualClock(), memoryLogger()];
  const identities = new Identities({
    clock,
    logger,
    secrets: plainSecrets(),
    logIns: () => ({ services, ...(fault === undefined ? {} : { fault }) }),
    broughtBack: () => undefined,
  });
  return { identities, clock, logger, steam: (ticket) => identities.prove('steam', ticket, null) };
}

test("a store's ticket names the player whom the studio's function returns", async () => {
  const { steam, identities } = open({
    steam: async ({ ticket }) => (ticket === 'right' ? '76561198000000001' : rejected('ticket-refused')),
  });
  assert.deepEqual(await steam('right'), { kind: 'done', value: { issuer: 'steam', subject: '76561198000000001' } });
  assert.deepEqual(await steam('wrong'), rejected('ticket-refused'));
  assert.deepEqual(
    await identities.prove('google', 'right', null),
    rejected('unknown-service', 'players of this world log in by steam'),
  );
  assert.equal((await identities.prove('toString', 'right', null)).kind, 'rejected');
  assert.equal(identities.trouble(), undefined);
});

test("a reason of the studio's own comes with the refusal", async () => {
  const { steam } = open({ steam: () => rejected('banned-at-steam') });
  assert.deepEqual(await steam('any'), rejected('ticket-refused', 'banned-at-steam'));
});

test('a function that throws makes log-ins unavailable, and what it threw is nowhere', async () => {
  let isWell = false;
  const { steam, identities, logger, clock } = open({
    steam: ({ ticket }) => {
      if (isWell) return 'ada';
      throw new TypeError(`https://store.example/?key=THE-KEY&ticket=${ticket}\n    at THE-KEY`);
    },
  });
  assert.deepEqual(await steam('THE-TICKET'), {
    kind: 'unavailable',
    retryAfterMs: 2_000,
    detail: "steam can't be asked now",
  });
  assert.match(
    identities.trouble() ?? '',
    /^log-ins by steam: its function threw TypeError at .*identities\.test\.ts:\d+/,
  );
  await steam('THE-TICKET');
  assert.equal(logger.lines.length, 1, 'one line for all who try meanwhile');
  const told = JSON.stringify([identities.trouble(), logger.lines]);
  assert.match(told, /store-log-in-threw/);
  assert.doesNotMatch(told, /THE-(KEY|TICKET)/);
  isWell = true;
  assert.equal((await steam('THE-TICKET')).kind, 'done');
  assert.equal(identities.trouble(), undefined);
  isWell = false;
  await steam('THE-TICKET');
  clock.advance(300_001);
  assert.equal(identities.trouble(), undefined, 'nobody has logged in by it for long');
});

test('a function that returns nonsense or never ends makes log-ins unavailable', async () => {
  for (const given of [7, '', undefined, {}, 'a'.repeat(256)]) {
    const { steam, identities } = open({ steam: () => given as string });
    assert.equal((await steam('any')).kind, 'unavailable');
    assert.match(identities.trouble() ?? '', /must return the player's ID/);
  }
  const { steam, identities, clock } = open({ steam: () => new Promise<string>(() => {}) });
  const asked = steam('any');
  clock.advance(8_000);
  assert.equal((await asked).kind, 'unavailable');
  assert.match(identities.trouble() ?? '', /gave no answer in 8 s/);
  assert.equal(clock.timers, 0);
});

test('a machine that lacks a part of the log-ins says so', async () => {
  const { steam, identities } = open({}, 'logIns.google.client is missing');
  assert.equal((await steam('any')).kind, 'rejected');
  assert.equal(identities.trouble(), 'nobody can log in by another service here: logIns.google.client is missing');
});

test('only so many log-ins are under way at a time', async () => {
  const { steam, clock } = open({ steam: () => new Promise<string>(() => {}) });
  const asked = Array.from({ length: 1_000 }, () => steam('any'));
  assert.deepEqual(await steam('any'), { kind: 'unavailable', retryAfterMs: 2_000 });
  clock.advance(8_000);
  await Promise.all(asked);
  const next = steam('any');
  clock.advance(8_000);
  assert.match(JSON.stringify(await next), /can't be asked now/);
});

test('log-ins that make no sense are refused with what to change', () => {
  const google = { issuer: 'https://accounts.google.com', client: '1234' };
  assert.deepEqual(readLogIns(undefined), {});
  assert.deepEqual(readLogIns({ google }), { google });
  const cases: readonly (readonly [unknown, RegExp])[] = [
    [[], /must be an object/],
    [{ Google: google }, /its name must begin with a-z/],
    [{ password: google }, /choose another name/],
    [{ google: 'https://accounts.google.com' }, /must be \{ issuer, client \} or a function/],
    [{ google: { ...google, issuer: 'accounts.google.com' } }, /logIns\.google\.issuer must be/],
    [{ google: { ...google, issuer: 'http://accounts.google.com' } }, /logIns\.google\.issuer must be/],
    [{ google: { ...google, client: undefined } }, /Is it missing in the environment/],
    [{ google: { ...google, secret: '' } }, /Is it empty in the environment/],
    [{ google: { ...google, returnTo: ['javascript:alert(1)'] } }, /returnTo must be/],
    [{ google: { ...google, redirectUri: 'http://play.example.com/' } }, /redirectUri must be/],
    [Object.fromEntries(Array.from({ length: 33 }, (_, place) => [`s${place}`, google])), /32 are the most/],
  ];
  for (const [given, expected] of cases) assert.throws(() => readLogIns(given), expected);
});
