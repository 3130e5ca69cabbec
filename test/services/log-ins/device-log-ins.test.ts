// Log-ins without a password at a gateway, as a client in any language sends them: what is forged, old or malformed gets nobody in.
import assert from 'node:assert/strict';
import test from 'node:test';
import { type Json, type TestLink, TinyWorld } from '../../support/tiny-world.ts';

/** Told apart by its beginning. */
const secret = (text: string, digits: number): string => text.padEnd(digits, '0');
const first = { device: secret('a1', 32), key: secret('b1', 64), name: 'phone', isKept: true };
const proof = (key: string, keyNumber: number, next: string): Json => ({
  device: first.device,
  key: secret(key, 64),
  keyNumber,
  next: secret(next, 64),
});

function reasonOf(outcome: Json | undefined): unknown {
  return outcome?.['reason'] ?? outcome?.['kind'];
}

async function on(link: TestLink, call: string, args: unknown): Promise<unknown> {
  return reasonOf(await link.call(call, args));
}

test('a guest enters, and comes back by each next key', async () => {
  const world = new TinyWorld();
  const entered = await world.link().call('account.enterAsGuest', first);
  assert.deepEqual([(entered['value'] as Json)['isGuest'], (entered['value'] as Json)['isRemembered']], [true, true]);
  const token = (entered['value'] as { readonly token: string }).token;
  const resumed = await world.link().call('account.resume', { token });
  assert.equal((resumed['value'] as Json)['isGuest'], true, 'the token knows it');
  assert.equal(await on(world.link(), 'account.logInByDevice', proof('b1', 1, 'b2')), 'done');
  assert.equal(await on(world.link(), 'account.logInByDevice', proof('b2', 2, 'b3')), 'done');
});

test('a key that was guessed, replaced or cut short gets nobody in', async () => {
  const world = new TinyWorld();
  await world.link().call('account.enterAsGuest', first);
  await world.link().call('account.logInByDevice', proof('b1', 1, 'b2'));
  await world.link().call('account.logInByDevice', proof('b2', 2, 'b3'));
  const link = world.link();
  assert.equal(
    await on(link, 'account.logInByDevice', { ...proof('b3', 3, 'b4'), device: secret('a2', 32) }),
    'unknown-device',
  );
  assert.equal(await on(link, 'account.logInByDevice', proof('guess', 3, 'b4')), 'other-key');
  assert.equal(await on(link, 'account.enterAsGuest', { ...first, key: secret('guess', 64) }), 'device-known');
  for (const args of [
    null,
    {},
    proof('b3', 0, 'b4'),
    { ...proof('b3', 3, 'b4'), key: 'b3' },
    { ...proof('b3', 3, 'b4'), next: 7 },
    { ...proof('b3', 3, 'b4'), key: `${'b'.repeat(63)}\n` },
  ]) {
    assert.equal(await on(link, 'account.logInByDevice', args), 'bad-arguments', JSON.stringify(args));
  }
  assert.equal(link.closing, undefined);
  world.clock.advance(60_000);
  assert.equal(await on(world.link(), 'account.logInByDevice', proof('b1', 1, 'b2')), 'signed-out', 'a copy');
  assert.equal(await on(world.link(), 'account.logInByDevice', proof('b3', 3, 'b4')), 'signed-out', 'the device, too');
});

test('a wrong code costs as many tries as a wrong password', async () => {
  const world = new TinyWorld();
  await world.link().call('account.enterAsGuest', first);
  const link = world.link();
  for (const code of ['1-0000-0000-0000-0000', '1-2345', '99-0000-0000-0000-0000', '-'.repeat(64), "1' or 1=1"]) {
    assert.equal(link.closing, undefined);
    assert.equal(
      await on(link, 'account.logInByCode', { code, name: 'ada', password: 'long enough' }),
      'wrong-code',
      code,
    );
  }
  assert.equal(link.closing?.code, 4008);
});

test('only a player who is logged in changes an account, and only their own', async () => {
  const world = new TinyWorld();
  await world.link().call('account.enterAsGuest', first);
  const link = world.link();
  for (const call of [
    'account.proofs',
    'account.endDevice',
    'account.changePassword',
    'account.unlink',
    'account.link',
  ]) {
    assert.equal(await on(link, call, {}), 'not-logged-in', call);
  }
  const { link: ada } = await world.loggedIn('ada');
  assert.equal(await on(ada, 'account.endDevice', { number: 1 }), 'no-such-device', "the guest's");
  assert.equal(await on(ada, 'account.unlink', { issuer: 'steam' }), 'not-linked');
  assert.equal(
    await on(ada, 'account.changePassword', { old: null, name: null, password: 'another one', device: null }),
    'wrong-credentials',
  );
  assert.equal(await on(ada, 'account.enterAsGuest', first), 'already-logged-in');
});
