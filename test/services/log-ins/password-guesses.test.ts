// Strangers get few guesses and sign-ups, and can't use up those of other players.
import assert from 'node:assert/strict';
import test from 'node:test';
import { MemoryCache } from '../../../src/services/cache/memory-cache.ts';
import {
  ALL_SPARE_GUESSES,
  GUESSES,
  PasswordGuesses,
  SPARE_GUESSES,
} from '../../../src/services/log-ins/password-guesses.ts';
import { WIDER_SHARE } from '../../../src/services/log-ins/networks.ts';
import { Newcomers, SIGN_UPS } from '../../../src/services/log-ins/newcomers.ts';
import { formatCode } from '../../../src/wire/accounts/access-code.ts';
import { ANN, MailingWorld } from '../../support/mailing-world.ts';
import type { TestLink, TinyWorld } from '../../support/tiny-world.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

const [STRANGER, HOME] = ['203.0.113.9', '198.51.100.7'];
const secrets = { digest: (text: string) => text };
const { password } = ANN;

const linkFrom = (world: TinyWorld, address: string): TestLink => Object.assign(world.link(), { address });

async function ask(link: TestLink, call: string, args: object): Promise<unknown> {
  const { kind, reason } = await link.call(`account.${call}`, args, 'a nonce that is long enough');
  return reason ?? kind;
}

/** Returns how many of these calls weren't refused. */
async function passing(count: number, charge: (number: number) => Promise<unknown>): Promise<number> {
  let passed = 0;
  for (let number = 0; number < count; number++) if ((await charge(number)) === undefined) passed += 1;
  return passed;
}

test("a stranger's wrong passwords stop the stranger, and not the owner", async () => {
  const w = new MailingWorld();
  const me = await w.signUp();
  await me.account.link({ name: 'ann', password }).orThrow();
  me.session.close();
  for (const [call, who] of Object.entries({ logIn: { name: 'ann' }, logInByEmail: { email: ANN.email } })) {
    const guess = (number: number) => ask(linkFrom(w.tiny, STRANGER), call, { ...who, password: `guess no ${number}` });
    let guesses = 0;
    while ((await guess(guesses)) === 'wrong-credentials') guesses += 1;
    assert.equal(guesses, GUESSES.burst + SPARE_GUESSES.burst);
    assert.equal(
      await ask(linkFrom(w.tiny, HOME), call, { ...who, password: 'a typing mistake' }),
      'wrong-credentials',
    );
    assert.equal(await ask(linkFrom(w.tiny, HOME), call, { ...who, password }), 'done');
  }
});

test("wrong codes for a player don't delay another code, even at the same address", async () => {
  const { tiny } = new MailingWorld();
  for (let guess = 0; guess < 2 * GUESSES.burst; guess++) {
    const code = formatCode(1, new Uint8Array(10).fill(guess));
    assert.equal(await ask(linkFrom(tiny, HOME), 'logInByCode', { code, password }), 'wrong-code');
  }
});

test("a thief's session can't use up the owner's tries to change the password", async () => {
  const { tiny } = new MailingWorld();
  const [thief, owner] = [linkFrom(tiny, STRANGER), linkFrom(tiny, HOME)];
  await ask(thief, 'register', { name: 'ann', password });
  const change = { name: null, password: 'another horse', device: null };
  while ((await ask(thief, 'changePassword', { ...change, old: 'a guess' })) === 'wrong-credentials');
  await ask(owner, 'logIn', { name: 'ann', password });
  assert.equal(await ask(owner, 'changePassword', { ...change, old: password }), 'done');
});

test('many addresses of one network get few more guesses, and a known address there keeps its own', async () => {
  const networks: readonly (readonly [(number: number) => string, number])[] = [
    [(number) => `203.0.113.${number % 256}`, WIDER_SHARE],
    [(number) => `2001:db8:7:${(number % 256).toString(16)}00::/56`, WIDER_SHARE],
    [(number) => `2001:db8:${number.toString(16)}:0::/56`, WIDER_SHARE ** 2],
  ];
  for (const [addressOf, times] of networks) {
    const guesses = new PasswordGuesses({ cache: new MemoryCache(new VirtualClock()), secrets });
    guesses.passed('ann', addressOf(0));
    const passed = await passing(255, (number) => guesses.charge('ann', addressOf(number + 1)));
    assert.equal(passed, GUESSES.burst + times * SPARE_GUESSES.burst);
    for (const owner of [addressOf(0), HOME]) assert.equal(await guesses.charge('ann', owner), undefined);
    assert.equal(await guesses.charge('bob', addressOf(1)), undefined);
  }
});

test('addresses of any number of networks have a ceiling together, which spares a known address', async () => {
  const guesses = new PasswordGuesses({ cache: new MemoryCache(new VirtualClock()), secrets });
  guesses.passed('ann', HOME);
  const passed = await passing(3_000, (number) => guesses.charge('ann', `3fff:${number.toString(16)}:0:0::/56`));
  assert.equal(passed, GUESSES.burst + ALL_SPARE_GUESSES.burst);
  assert.equal(await guesses.charge('ann', HOME), undefined);
});

test('the addresses of one site share their sign-ups', async () => {
  const clock = new VirtualClock();
  const newcomers = new Newcomers({ clock, cache: new MemoryCache(clock), secrets });
  const signUp = (number: number) => newcomers.charge(`2001:db8:7:${(number % 256).toString(16)}00::/56`, ['sign-ups']);
  assert.equal(await passing(2 * WIDER_SHARE * SIGN_UPS.burst, signUp), WIDER_SHARE * SIGN_UPS.burst);
});

test('an address at its limit of sign-ups frees no guest either, but its guests and other addresses go on', async () => {
  const w = new MailingWorld();
  const { tiny } = w;
  const register = (link: TestLink, name: string) => ask(link, 'register', { name, password });
  let made = 0;
  while ((await register(linkFrom(tiny, STRANGER), `mule${made}`)) === 'done') made += 1;
  assert.equal(made, SIGN_UPS.burst);
  const guest = linkFrom(tiny, STRANGER);
  const byMail = { ...ANN, code: await w.code('verify') };
  const answers = [
    await ask(guest, 'enterAsGuest', { device: 'a'.repeat(32), key: 'b'.repeat(64), name: '', isKept: true }),
    await ask(guest, 'changePassword', { old: null, name: 'ann', password, device: null }),
    await ask(guest, 'linkEmail', { ...byMail, device: null }),
    await ask(linkFrom(tiny, STRANGER), 'registerByEmail', byMail),
    await ask(linkFrom(tiny, STRANGER), 'logIn', { name: 'mule0', password }),
    await register(linkFrom(tiny, HOME), 'bob'),
    await register(tiny.link(), 'bot'),
  ];
  assert.deepEqual(answers, ['done', 'unavailable', 'unavailable', 'unavailable', 'done', 'done', 'done']);
});
