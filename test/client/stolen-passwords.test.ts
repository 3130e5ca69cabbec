// A thief knows a player's password, or has read their mail. The owner gets the account back, and keeps it.
import assert from 'node:assert/strict';
import test from 'node:test';
import { memoryStore } from '../../src/client/device-store.ts';
import type { Player } from '../../src/client/index.ts';
import { quickSecrets } from '../../src/sim/machine/quick-secrets.ts';
import { DOUBT_MS } from '../../src/system/doubtful-addresses.ts';
import { ENDED_LINK_MS, ENDINGS_OF_CODES } from '../../src/system/former-proofs.ts';
import { proofs } from '../../src/system/proofs.ts';
import { formatCode } from '../../src/wire/accounts/access-code.ts';
import { FORMER_ADDRESS_MS } from '../../src/wire/accounts/email.ts';
import { encodeWith } from '../../src/wire/schema.ts';
import { serviceCommand } from '../support/asked-group.ts';
import { ANN, email, MailingWorld, NEW, resultOf } from '../support/mailing-world.ts';

type Me = Player<unknown>;
const { password } = ANN;
const [FIRST, SECOND] = ['first@example.org', 'second@example.org'];
const CHANGE = { old: password, password: NEW.password };

class World extends MailingWorld {
  #staffCodes = 0;

  serve(call: string, args: object): void {
    const bytes = encodeWith(proofs.commands[call]?.args ?? assert.fail(), args);
    this.tiny.group('auth').propose(serviceCommand(`proofs.${call}`, bytes), () => undefined);
  }

  staffCode(): string {
    const code = formatCode(1, new Uint8Array(10).fill(++this.#staffCodes));
    this.serve('addCode', { player: 1, code: quickSecrets.digest(code) });
    return code;
  }

  async move(me: Me, to: string): Promise<void> {
    await me.account.linkEmail({ email: to, code: await this.code('verify', to), password }).orThrow();
    await this.tiny.clock.live(5);
  }

  /** Returns the player's number, the reason of the refusal, or that no mail came. */
  async reset(to: string): Promise<number | string> {
    const before = this.mails.length;
    assert.equal(await this.ask('reset', to), 'done');
    const code = this.mails[before]?.code;
    return code ? resultOf(this.at().resetPassword({ email: to, code, password })) : 'no mail';
  }

  get warned(): readonly string[] {
    return this.mails.filter(({ purpose }) => purpose === 'removed').map(({ to }) => to);
  }
}

const WAYS: Readonly<Record<string, (w: World, me: Me) => Promise<unknown>>> = {
  'a change in the game': (_w, me) => me.account.changePassword(CHANGE).orThrow(),
  'a mailed code': async (w) => resultOf(w.at().resetPassword({ ...NEW, code: await w.code('reset') })),
  'a code from staff': (w) => resultOf(w.at().enter({ code: w.staffCode(), name: 'ann', password: NEW.password })),
};

for (const [way, change] of Object.entries(WAYS)) {
  test(`a new password by ${way} ends every earlier way in`, async () => {
    const [w, guestKey] = [new World(), memoryStore()];
    await resultOf(w.at(guestKey).enter());
    const thief = await w.signUp(guestKey);
    await thief.account.link({ steam: 'of the thief' }).orThrow();
    await thief.holdings.mine().orThrow();
    const stored = thief.session.stored ?? assert.fail();
    thief.session.close();
    const [mailed, fromStaff] = [await w.code('reset'), w.staffCode()];
    const me = await w.at().logIn(ANN);
    await change(w, me);
    me.session.close();
    // A later code must not bring the earlier one back.
    await w.ask('reset');
    const tries = [
      await resultOf(w.at().resetPassword({ ...ANN, code: mailed })),
      await resultOf(w.at().enter({ code: fromStaff, name: 'thief', password })),
      await resultOf(w.at().resume(stored)),
      await resultOf(w.at(guestKey).enter()),
      await resultOf(w.at().enter({ steam: 'of the thief' })),
      await resultOf(w.at().logIn(ANN)),
    ];
    const refusals = ['wrong-code', 'wrong-code', 'session-over', 'signed-out', 'link-ended', 'wrong-credentials'];
    assert.deepEqual(tries, refusals);
  });
}

test('a first password, a name and an address leave a service linked', async () => {
  const w = new World();
  const me = await w.at().enter({ steam: 'own' });
  await w.move(me, email);
  await me.account.link({ name: 'ann', password }).orThrow();
  await w.move(me, FIRST);
  me.session.close();
  assert.equal(await resultOf(w.at().enter({ steam: 'own' })), 1);
});

const FIRST_PASSWORDS: Readonly<Record<string, (w: World, me: Me) => Promise<unknown>>> = {
  'a name': (_w, me) => me.account.link({ name: 'ann', password }).orThrow(),
  'an address': (w, me) => w.move(me, email),
};

for (const [way, secure] of Object.entries(FIRST_PASSWORDS)) {
  test(`a first password with ${way} ends the service that a thief of the guest's key has linked`, async () => {
    for (const isOnline of [true, false]) {
      const [w, key, copy] = [new World(), memoryStore(), memoryStore()];
      const spied = {
        ...key,
        setItem: (name: string, text: string) => [key, copy].forEach((each) => each.setItem(name, text)),
      };
      const first = await w.at(spied).enter();
      const stored = first.session.stored;
      const thief = await w.at(copy).enter();
      await thief.account.link({ steam: 'of the thief' }).orThrow();
      thief.session.close();
      if (!isOnline) first.session.close();
      const me = isOnline ? await w.at().resume(stored ?? assert.fail()) : await w.at(key).enter();
      await secure(w, me);
      me.session.close();
      assert.equal(await resultOf(w.at().enter({ steam: 'of the thief' })), 'link-ended');
    }
  });

  test(`a first password with ${way} keeps the service that a guest has linked on an earlier visit`, async () => {
    for (const proof of [undefined, { steam: 'own' }]) {
      const [w, key] = [new World(), memoryStore()];
      const guest = await w.at(key).enter();
      await guest.account.link({ steam: 'own' }).orThrow();
      guest.session.close();
      await resultOf(w.at(key).enter());
      const me = await (proof === undefined ? w.at(key).enter() : w.at().enter(proof));
      await secure(w, me);
      me.session.close();
      assert.equal(await resultOf(w.at().enter({ steam: 'own' })), 1);
    }
  });
}

test('a service that a new password has unlinked can be linked again, and makes a player only after a year', async () => {
  const w = new World();
  const me = await w.signUp();
  for (const steam of ['own', 'other']) await me.account.link({ steam }).orThrow();
  await me.account.changePassword(CHANGE).orThrow();
  await me.account.link({ steam: 'own' }).orThrow();
  me.session.close();
  assert.equal(await resultOf(w.at().enter({ steam: 'own' })), 1);
  w.tiny.clock.leap(ENDED_LINK_MS);
  assert.equal(await resultOf(w.at().enter({ steam: 'other' })), 2);
});

test("a thief who keeps changing the password can't end all of the owner's codes", async () => {
  const w = new World();
  const thief = await w.signUp();
  const tries = [];
  for (let times = 0; times <= ENDINGS_OF_CODES.burst; times++) {
    const code = w.staffCode();
    await thief.account.changePassword({ old: password, password }).orThrow();
    tries.push(await resultOf(w.at().enter({ code, name: 'ann', password: NEW.password })));
  }
  thief.session.close();
  assert.deepEqual(tries, [...Array.from({ length: ENDINGS_OF_CODES.burst }, () => 'wrong-code'), 1]);
});

test('after two replacements and a new password, the first address gets the account back for good', async () => {
  const w = new World();
  const thief = await w.signUp();
  await w.move(thief, FIRST);
  await w.move(thief, SECOND);
  assert.deepEqual(w.warned, [email, FIRST]);
  const [code, ofThief] = [await w.code('reset'), await w.code('reset', FIRST)];
  await thief.account.changePassword(CHANGE).orThrow();
  thief.session.close();
  assert.equal(await resultOf(w.at().resetPassword({ ...ANN, code })), 1);
  assert.equal(await resultOf(w.at().resetPassword({ email: FIRST, code: ofThief, password })), 'wrong-code');
  assert.deepEqual([await w.reset(FIRST), await w.reset(SECOND)], ['no mail', 'no mail']);
  assert.equal(await resultOf(w.at().logIn(ANN)), 1);
});

test("a thief's own resets don't end the right of the earlier address", async () => {
  const w = new World();
  const thief = await w.signUp();
  await w.move(thief, FIRST);
  await w.move(thief, SECOND);
  thief.session.close();
  assert.deepEqual([await w.reset(SECOND), await w.reset(FIRST), await w.reset(email)], [1, 1, 1]);
});

test("an owner who links their address again leaves no right to the thief's", async () => {
  const w = new World();
  const me = await w.signUp();
  await w.move(me, FIRST);
  await w.move(me, email);
  me.session.close();
  assert.equal(await w.reset(FIRST), 'no mail');
});

test('a removed address gets a mail, and can reset for seven days', async () => {
  const w = new World();
  for (const [afterMs, result] of [
    [FORMER_ADDRESS_MS - 60_000, 1],
    [FORMER_ADDRESS_MS, 'no mail'],
  ] as const) {
    const thief = result === 1 ? await w.signUp() : await w.at().logIn(ANN);
    await thief.account.link({ name: 'ann', password }).orThrow();
    await thief.account.unlinkEmail({ password }).orThrow();
    thief.session.close();
    await w.tiny.clock.live(5);
    w.tiny.clock.leap(afterMs);
    assert.equal(await w.reset(email), result);
  }
  assert.deepEqual(w.warned, [email, email]);
});

test('a refused change sends no warning', async () => {
  const w = new World();
  const me = await w.signUp();
  const code = await w.code('verify', FIRST);
  await me.account.linkEmail({ email: FIRST, code: `${code.slice(0, 4)}-0000-0000-0000`, password });
  await me.account.unlinkEmail({ password });
  me.session.close();
  await w.tiny.clock.live(5);
  assert.deepEqual(w.warned, []);
});

test("a code from staff, an erasure and another player's link each end the right of a former address", async () => {
  const endings: readonly ((w: World) => unknown)[] = [
    (w) => resultOf(w.at().enter({ code: w.staffCode(), name: 'ann', password })),
    (w) => w.serve('forgetIdentities', { player: 1 }),
    async (w) => (await w.signUp()).session.close(),
  ];
  const results = [];
  for (const end of endings) {
    const w = new World();
    const me = await w.signUp();
    await w.move(me, FIRST);
    me.session.close();
    await end(w);
    results.push(await w.reset(email));
  }
  assert.deepEqual(results, ['no mail', 'no mail', 2]);
});

const NAMED = { name: 'ann', password };

/** Ann signs up by name. Another device logs in with her password, and adds these addresses in turn. */
async function withAdded(...addresses: readonly string[]) {
  const [w, device] = [new World(), memoryStore()];
  await resultOf(w.at().signUp(NAMED));
  const adder = await w.at(device).logIn(NAMED, { remember: true });
  for (const to of addresses) await w.move(adder, to);
  return { w, adder, device };
}

async function changeFrom(me: Me): Promise<void> {
  await me.account.changePassword(CHANGE).orThrow();
  me.session.close();
}

test('a new password removes the addresses that a thief has added to an account without any', async () => {
  const { w, adder } = await withAdded(FIRST, SECOND);
  const code = await w.code('reset', SECOND);
  await adder.account.changePassword({ old: password, password }).orThrow();
  adder.session.close();
  await changeFrom(await w.at().logIn(NAMED));
  assert.equal(await resultOf(w.at().resetPassword({ email: SECOND, code, password })), 'wrong-code');
  assert.deepEqual([await w.reset(FIRST), await w.reset(SECOND)], ['no mail', 'no mail']);
  assert.deepEqual(w.warned, [FIRST, SECOND]);
});

test("a thief's address can't reset after the owner has replaced or removed it", async () => {
  for (const isReplaced of [true, false]) {
    const { w, adder } = await withAdded(FIRST);
    adder.session.close();
    const me = await w.at().logIn(NAMED);
    await (isReplaced ? w.move(me, email) : me.account.unlinkEmail({ password }).orThrow());
    await changeFrom(me);
    assert.deepEqual([await w.reset(FIRST), await w.reset(email)], ['no mail', isReplaced ? 1 : 'no mail']);
  }
});

test('an address outlasts a new password from its own device, and any new password after a week', async () => {
  for (const isLater of [false, true]) {
    const { w, adder, device } = await withAdded(email);
    adder.session.close();
    if (isLater) w.tiny.clock.leap(DOUBT_MS);
    await changeFrom(await (isLater ? w.at().logIn(NAMED) : w.at(device).enter()));
    assert.deepEqual([await w.reset(email), w.warned], [1, []]);
  }
});

test("an address from the owner's first session outlasts a thief's new password at once", async () => {
  const w = new World();
  const me = await w.at().signUp(NAMED);
  await w.move(me, email);
  me.session.close();
  await changeFrom(await w.at().logIn(NAMED));
  assert.equal(await w.reset(email), 1);
});
