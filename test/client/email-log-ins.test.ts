// Log-ins by e-mail: the client, a gateway and the log of accounts as shipped, in one process.
import assert from 'node:assert/strict';
import test from 'node:test';
import { memoryStore } from '../../src/client/device-store.ts';
import { connect } from '../../src/client/index.ts';
import { rewindToBackup } from '../../src/services/topology/rewind.ts';
import { GUESSES_MAX, MAILS_FROM_NETWORK, MAILS_TO_ADDRESS } from '../../src/system/emails.ts';
import { proofs } from '../../src/system/proofs.ts';
import { MAILED_CODE_MS } from '../../src/wire/accounts/email.ts';
import { SESSION_OPEN_MS } from '../../src/wire/accounts/session-length.ts';
import { serviceCommand } from '../../src/wire/calls/command.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { callOf } from '../../src/world/core/named-calls.ts';
import { ANN, email, MailingWorld, NEW, reasonOf, resultOf } from '../support/mailing-world.ts';
import { socketTo } from '../support/tiny-socket.ts';
import { TinyWorld } from '../support/tiny-world.ts';

test('an address logs in only after its code has come back, and the code works once', async () => {
  const w = new MailingWorld();
  const code = await w.code('verify', ' Ann@Example.com ');
  assert.equal(w.mails[0]?.to, email);
  assert.equal(await resultOf(w.at().logIn(ANN)), 'wrong-credentials');
  assert.equal(await resultOf(w.at().signUp({ ...ANN, email: 'bob@example.com', code })), 'wrong-code');
  assert.equal(await resultOf(w.at().signUp({ ...ANN, code: code.toLowerCase() })), 1);
  assert.equal(await resultOf(w.at().signUp({ ...ANN, code })), 'wrong-code');
  assert.equal(await resultOf(w.at().resetPassword({ ...NEW, code })), 'wrong-code');
  assert.equal(await resultOf(w.at().logIn({ ...ANN, email: 'ANN@example.com' })), 1);
  assert.equal(await resultOf(w.at().logIn(NEW)), 'wrong-credentials');
});

test('a player with only an address changes their password, and keeps their last way in', async () => {
  const w = new MailingWorld();
  const me = await w.signUp();
  const { name, identities } = await me.account.proofs().orThrow();
  assert.deepEqual([name, identities], [null, [{ issuer: 'mailto:', subject: email }]]);
  assert.equal(reasonOf(await me.account.unlinkEmail({ password: ANN.password })), 'last-proof');
  await me.account.changePassword({ old: ANN.password, password: NEW.password }).orThrow();
  me.session.close();
  assert.equal(await resultOf(w.at().logIn(NEW)), 1);
});

test('a player with only an address adds a name with their password, and logs in by it', async () => {
  const w = new MailingWorld();
  const me = await w.signUp();
  assert.equal(reasonOf(await me.account.link({ name: 'ann', password: NEW.password })), 'wrong-credentials');
  await me.account.link({ name: 'ann', password: ANN.password }).orThrow();
  me.session.close();
  assert.equal(await resultOf(w.at().logIn({ name: 'ann', password: ANN.password })), 1);
});

test('a guest who signs up by e-mail is the same player', async () => {
  const [w, device] = [new MailingWorld(), memoryStore()];
  await resultOf(w.at().enter());
  await resultOf(w.at(device).enter());
  const me = await w.signUp(device);
  await me.holdings.mine().orThrow();
  assert.deepEqual([me.session.player, me.account.isGuest], [2, false]);
  me.session.close();
  assert.equal(await resultOf(w.at(device).enter()), 2);
  assert.equal(await resultOf(w.at().logIn(ANN)), 2);
});

test('a reset ends the old password, all sessions, devices and services, and the other codes', async () => {
  const [w, device] = [new MailingWorld(), memoryStore()];
  const thief = await w.signUp(device);
  await thief.account.link({ steam: 'of the thief' }).orThrow();
  await thief.holdings.mine().orThrow();
  const stored = thief.session.stored ?? assert.fail();
  thief.session.close();
  const [earlier, code] = [await w.code('reset'), await w.code('reset')];
  assert.equal(await resultOf(w.at().resetPassword({ ...NEW, code })), 1);
  assert.equal(await resultOf(w.at().resume(stored)), 'session-over');
  assert.equal(await resultOf(w.at(device).enter()), 'signed-out');
  assert.equal(await resultOf(w.at().enter({ steam: 'of the thief' })), 'link-ended');
  assert.equal(await resultOf(w.at().logIn(ANN)), 'wrong-credentials');
  for (const used of [earlier, code])
    assert.equal(await resultOf(w.at().resetPassword({ ...ANN, code: used })), 'wrong-code');
  assert.equal(await resultOf(w.at().logIn(NEW)), 1);
});

test('a log-in with the old password fails if a reset overtakes it', async () => {
  const w = new MailingWorld();
  const me = await w.at().enter();
  await me.account.link({ name: 'ann', password: ANN.password }).orThrow();
  await me.account.linkEmail({ ...ANN, code: await w.code('verify') }).orThrow();
  me.session.close();
  const [code, checked] = [await w.code('reset'), Promise.withResolvers<void>()];
  w.pause = checked.promise;
  const slow = w.tiny.link();
  const id = slow.send({ call: 'account.logIn', args: { name: 'ann', password: ANN.password } });
  await w.tiny.clock.live(20);
  assert.equal(await resultOf(w.at().resetPassword({ ...NEW, code })), 1);
  checked.resolve();
  await w.tiny.clock.live(20);
  assert.deepEqual([slow.outcome(id)?.['kind'], slow.outcome(id)?.['reason']], ['rejected', 'wrong-credentials']);
});

test('a session alone adds no address, and a new address ends the codes of the old one', async () => {
  const w = new MailingWorld();
  const me = await w.signUp();
  const [reset, other] = [await w.code('reset'), { ...ANN, email: 'new@example.com' }];
  const code = await w.code('verify', other.email);
  assert.equal(reasonOf(await me.account.linkEmail({ ...other, code, password: 'a guess!' })), 'wrong-credentials');
  await me.account.linkEmail({ ...other, code }).orThrow();
  me.session.close();
  assert.equal(await resultOf(w.at().resetPassword({ ...NEW, code: reset })), 'wrong-code');
  assert.equal(await resultOf(w.at().logIn(ANN)), 'wrong-credentials');
  assert.equal(await resultOf(w.at().logIn(other)), 1);
});

test('a session alone removes no address, even after it has linked a service', async () => {
  const w = new MailingWorld();
  const me = await w.signUp();
  await me.account.link({ steam: 'of the thief' }).orThrow();
  await assert.rejects(me.account.unlink({ issuer: 'mailto:' }), /call account\.unlinkEmail/);
  assert.equal(reasonOf(await me.account.unlinkEmail({ password: 'a guess!' })), 'wrong-credentials');
  assert.equal((await me.account.proofs().orThrow()).identities.length, 2);
  await me.account.unlinkEmail({ password: ANN.password }).orThrow();
  me.session.close();
  assert.equal(await resultOf(w.at().logIn(ANN)), 'wrong-credentials');
});

test('of two codes for one address, only the first that comes back makes a player', async () => {
  const w = new MailingWorld();
  const [first, second] = [await w.code('verify'), await w.code('verify')];
  assert.equal(await resultOf(w.at().signUp({ ...ANN, code: first })), 1);
  assert.equal(await resultOf(w.at().signUp({ ...NEW, code: second })), 'email-taken');
});

test('known and unknown addresses get the same answers, up to the same limit', async () => {
  const w = new MailingWorld();
  (await w.signUp()).session.close();
  w.tiny.clock.advance(MAILS_TO_ADDRESS.everyMs);
  const answers = async (to: string): Promise<readonly string[]> => {
    const all = [];
    for (const purpose of ['verify', 'reset'] as const)
      for (let times = 0; times <= MAILS_TO_ADDRESS.burst; times++) all.push(await w.ask(purpose, to));
    return all;
  };
  const known = await answers(email);
  assert.deepEqual(known.slice(0, 4), ['done', 'done', 'done', 'too-many-mails']);
  assert.deepEqual(await answers('bob@example.com'), known);
  const kinds = new Set(w.mails.slice(1).map(({ to, purpose, code }) => `${to[0]} ${purpose} ${code !== null}`));
  assert.deepEqual([...kinds], ['a taken false', 'a reset true', 'b verify true']);
});

test("a stranger's requests and guesses don't stop the owner's code", async () => {
  const w = new MailingWorld();
  const code = await w.code('verify');
  while ((await w.ask('verify')) === 'done');
  const wrong = `${code.startsWith('0') ? 1 : 0}${code.slice(1)}`;
  for (let times = 0; times < 2 * GUESSES_MAX; times++)
    assert.equal(await resultOf(w.at().signUp({ ...NEW, code: wrong })), 'wrong-code');
  assert.equal(await resultOf(w.at().signUp({ ...ANN, code })), 1);
});

test('a code ends after five wrong guesses, and after an hour', async () => {
  const w = new MailingWorld();
  const [guessed, late] = [await w.code('verify'), await w.code('verify')];
  for (let times = 0; times < GUESSES_MAX; times++)
    await resultOf(w.at().signUp({ ...ANN, code: `${guessed.slice(0, 4)}-0000-0000-000${times}` }));
  assert.equal(await resultOf(w.at().signUp({ ...ANN, code: guessed })), 'wrong-code');
  w.tiny.clock.advance(MAILED_CODE_MS);
  assert.equal(await resultOf(w.at().signUp({ ...ANN, code: late })), 'wrong-code');
});

test('a restore ends the codes that its backup has, and new codes work', async () => {
  const w = new MailingWorld();
  (await w.signUp()).session.close();
  const bob = { ...ANN, email: 'bob@example.com' };
  const [reset, verify] = [await w.code('reset'), await w.code('verify', bob.email)];
  const nowMs = w.tiny.clock.wallMs();
  Object.assign(w.tiny.topology, { rewind: rewindToBackup(nowMs, nowMs) });
  assert.equal(await resultOf(w.at().resetPassword({ ...NEW, code: reset })), 'wrong-code');
  assert.equal(await resultOf(w.at().signUp({ ...bob, code: verify })), 'wrong-code');
  assert.equal(await resultOf(w.at().logIn(ANN)), 1);
  assert.equal(await resultOf(w.at().resetPassword({ ...NEW, code: await w.code('reset') })), 1);
});

test('one connection and one network get only so many mails', async () => {
  const w = new MailingWorld();
  let asked = 0;
  const link = (address: string) => Object.assign(w.tiny.link(), { address });
  const ask = async (from: ReturnType<typeof link>) =>
    (await from.call('account.sendCode', { email: `a${asked++}@example.com`, purpose: 'verify' }))['kind'];
  const one = link('192.0.2.1');
  while ((await ask(one)) === 'done');
  assert.equal(w.mails.length, 5);
  while ((await ask(link('192.0.2.1'))) === 'done');
  assert.equal(w.mails.length, MAILS_FROM_NETWORK.burst);
  assert.equal(await ask(link('192.0.2.2')), 'done');
});

test('aliases of one mailbox share its mails, and never use up those of the plain address', async () => {
  const w = new MailingWorld();
  const askAll = async (...all: readonly string[]): Promise<readonly string[]> => {
    const answers = [];
    for (const to of all) answers.push(await w.ask('verify', to));
    return answers;
  };
  const limited = ['done', 'done', 'done', 'too-many-mails'];
  assert.deepEqual(await askAll(...[1, 2, 3, '4+5'].map((tag) => `ann+${tag}@example.com`)), limited);
  assert.deepEqual(
    await askAll('bob@gmail.com', 'b.ob@gmail.com', 'bo.b+x@googlemail.com', 'b.o.b@gmail.com'),
    limited,
  );
  assert.deepEqual(await askAll('e.ve@example.com', 'ev.e@example.com', 'e.v.e@example.com', 'eve@example.com'), [
    ...limited.slice(0, 3),
    'done',
  ]);
  (await w.signUp()).session.close();
  for (let tag = 0; tag < 5; tag++) await w.ask('reset', `ann+${tag}@example.com`);
  assert.equal(await resultOf(w.at().resetPassword({ ...NEW, code: await w.code('reset') })), 1);
});

test('each call of the entrance names the field that breaks a limit, and the code still works', async () => {
  const w = new MailingWorld();
  const [code, password] = [await w.code('verify'), 'cat'];
  const calls = [
    w.at().signUp({ email, code, password }),
    w.at().signUp({ name: 'ann', password }),
    w.at().logIn({ email, password }),
    w.at().logIn({ name: 'ann', password }),
    w.at().enter({ name: 'ann', password }),
    w.at().enter({ code, password }),
    w.at().resetPassword({ email, code, password }),
  ];
  const refusal = { reason: 'bad-arguments', field: 'password', detail: 'password must be text, 8 to 128 characters' };
  for (const outcome of await Promise.all(calls.map((call) => call.outcome())))
    assert.deepEqual(outcome, { kind: 'rejected', ...refusal });
  await assert.rejects(w.at().signUp({ name: 'Ann!', password: ANN.password }), { field: 'name' });
  const long = await w.at().sendCode({ email: 'a'.repeat(2_000), purpose: 'verify' });
  assert.equal(long.kind === 'rejected' && long.field, 'email');
  assert.equal(await resultOf(w.at().signUp({ ...ANN, code })), 1);
});

test('a text that is not one plain address gets no mail', async () => {
  const w = new MailingWorld();
  const breaks = [`${email}\r\nBcc: eve@example.com`, `${email}\n`, `\r${email}`, `${email}\u2028`, `${email}\0`];
  const others = ['', 'ann', `${email},eve@example.com`, `Ann <${email}>`, `"a b"@example.com`, '\u212Aim@example.com'];
  for (const to of [...breaks, ...others]) assert.equal(await w.ask('verify', to), 'bad-email', JSON.stringify(to));
  assert.deepEqual(w.mails, []);
});

test('a sign-up and a reset whose answers are lost still let the player in', async () => {
  const w = new MailingWorld();
  const once = (call: string) => {
    let left = 1;
    return w.at(memoryStore(), (text) => text.includes(call) && left-- > 0);
  };
  assert.equal(await resultOf(once('registerByEmail').signUp({ ...ANN, code: await w.code('verify') })), 1);
  assert.equal(await resultOf(once('resetPassword').resetPassword({ ...NEW, code: await w.code('reset') })), 1);
});

type Ending = (w: MailingWorld, code: string) => Promise<unknown>;
const reset: Ending = (w, code) => resultOf(w.at().resetPassword({ ...NEW, code }));
const changePassword = async (w: MailingWorld) => {
  const me = await w.at().logIn(ANN);
  await me.account.changePassword({ old: ANN.password, password: NEW.password }).orThrow();
  me.session.close();
};
const guess: Ending = async (w, code) => {
  for (let times = 0; times < GUESSES_MAX; times++) await reset(w, `${code.slice(0, 4)}-0000-0000-000${times}`);
};
const ENDINGS: Record<string, Ending> = {
  'its use': reset,
  'its use and five wrong guesses': (w, code) => reset(w, code).then(() => guess(w, code)),
  'five wrong guesses': guess,
  'the use of another code': async (w) => reset(w, await w.code('reset')),
  'a new password': changePassword,
  'a new password and a new code': (w) => changePassword(w).then(() => w.code('reset')),
};

for (const [ending, end] of Object.entries(ENDINGS))
  test(`a code stays ended after ${ending}, also if the entry that stored it arrives again`, async () => {
    const [w, entries] = [new MailingWorld(), [] as Uint8Array[]];
    (await w.signUp()).session.close();
    w.tiny.group('auth').conduct = (command) => (entries.push(command.slice()), 'apply');
    const code = await w.code('reset');
    const issued = entries.find((entry) => Buffer.from(entry).includes('emails.issue')) ?? assert.fail();
    await end(w, code);
    w.tiny.group('auth').propose(issued, () => {});
    assert.equal(await resultOf(w.at().resetPassword({ email, password: 'of a thief', code })), 'wrong-code');
  });

test('no entry has a code or an address that somebody only asked for', async () => {
  const [w, entries] = [new MailingWorld(), [] as string[]];
  w.tiny.group('auth').conduct = (command) => (entries.push(Buffer.from(command).toString('latin1')), 'apply');
  const code = await w.code('verify');
  assert.doesNotMatch(entries.join(), /example\.com/);
  await resultOf(w.at().signUp({ ...ANN, code }));
  assert.ok(entries.length > 1 && !entries.join().includes(code.slice(5)));
});

test('a mailer that throws changes no answer, and the log has neither its message nor the code', async () => {
  const w = new MailingWorld(({ to, code }) => assert.fail(`can't send ${code} to ${to}`));
  for (let times = 0; times < 3; times++) assert.equal(await w.ask('verify'), 'done');
  w.tiny.clock.advance(10_000);
  assert.match(JSON.stringify(w.tiny.troubles.list()), /failed to send the last 3 mails/);
  const logged = JSON.stringify(w.tiny.logger.lines.filter(({ event }) => event === 'effect-failed'));
  assert.match(logged, /email\.send.*its function threw/);
  assert.doesNotMatch(logged, /example\.com|can't send/);
});

test('a world without the option refuses with no-email', async () => {
  const entrance = connect<unknown>('ws://127.0.0.1:7408', { WebSocket: socketTo(new TinyWorld()) });
  assert.equal(reasonOf(await entrance.sendCode({ email, purpose: 'reset' })), 'no-email');
  assert.equal(await resultOf(entrance.logIn(ANN)), 'no-email');
});

test("a password in memory doesn't undo a sign-out that comes just before its renewal by address", async (t) => {
  const w = new MailingWorld();
  const signOut = serviceCommand(callOf(proofs as Feature, 'signOut'), { player: 1, by: 'mara' });
  const entrance = w.at(memoryStore(), (text) => {
    if (text.includes('"account.logInByEmail"')) w.tiny.group('auth').propose(signOut, () => {});
    return false;
  });
  const { session, position } = await entrance.signUp({ ...ANN, code: await w.code('verify') });
  t.after(() => session.close());
  w.tiny.clock.skip(SESSION_OPEN_MS / 2);
  void position.of({ players: [] });
  const state = await new Promise((settle) => session.on((next) => next !== 'connecting' && settle(next)));
  assert.equal(state, 'logged-out');
});
