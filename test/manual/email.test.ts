// The code of docs/build/email.md. `fragments.test.ts` compares this with the page.
import assert from 'node:assert/strict';
import test from 'node:test';
import { type Mailer, smtpMailer, world } from 'bluemarble';
import { connect } from 'bluemarble/client';
import { simulate } from 'bluemarble/test';

declare const code: string;
const [email, password] = ['ann@example.com', 'correct horse'];

const mailer = smtpMailer({ from: 'My Game <accounts@example.com>' });
const myWorld = world({}, { email: mailer });

export const byService: Mailer = {
  secrets: ['MAIL_KEY'],
  async send({ to, subject, text }, { secrets, signal }) {
    const headers = { authorization: `Bearer ${secrets['MAIL_KEY']}` };
    const body = JSON.stringify({ to, subject, text });
    const response = await fetch('https://mail.example.com/send', { method: 'POST', headers, body, signal });
    if (!response.ok) throw Object.assign(new Error('no mail went out'), { status: response.status });
  },
};

/** Called by nobody: the compiler reads it. */
export async function play(): Promise<readonly unknown[]> {
  const entrance = connect<typeof myWorld>();
  await entrance.sendCode({ email, purpose: 'verify' });
  // The player types the code from the mail.
  const made = await entrance.signUp({ email, code, password }, { remember: true }).outcome();
  const known = await entrance.logIn({ email, password }, { remember: true }).outcome();

  await entrance.sendCode({ email, purpose: 'reset' });
  const back = await entrance.resetPassword({ email, code, password }).outcome();
  return [made, known, back];
}

test('a test reads mails, a code survives a failover, and a reset lifts no ban', async () => {
  const game = await simulate(myWorld, { shards: 2 });
  await game.email.sendCode({ email, purpose: 'verify' }).orThrow();
  const code = game.email.mails.at(-1)?.code ?? '';
  const ann = await game.email.signUp({ email, code, password }).orThrow();

  const { player } = ann.session;
  await game.call('moderation.ban', { player, reason: 'cheating', by: 'mara', forMs: 86_400_000 }).orThrow();
  await game.email.sendCode({ email, purpose: 'reset' }).orThrow();
  game.kill('leader of auth');
  await game.heal();
  const reset = { email, code: game.email.mails.at(-1)?.code ?? '', password: 'another horse' };
  const back = await game.email.resetPassword(reset).orThrow();
  assert.equal(back.session.player, player);
  await assert.rejects(back.holdings.mine().orThrow(), { reason: 'player-banned' });
  game.check();
});

test('a refusal of game.email is an outcome, as at the entrance', async () => {
  const game = await simulate(myWorld);
  const short = { email, code: '', password: 'cat' };
  for (const call of [game.email.signUp, game.email.logIn, game.email.resetPassword]) {
    const outcome = await call(short).outcome();
    assert.equal(outcome.kind === 'rejected' && outcome.field, 'password');
    await assert.rejects(call(short).orThrow(), { reason: 'bad-arguments', field: 'password' });
  }
  assert.equal((await game.email.sendCode({ email: 'a'.repeat(2_000), purpose: 'reset' })).kind, 'rejected');
});

test('an erasure removes the address and the password, and only a ban keeps the address from a new player', async () => {
  const game = await simulate(myWorld);
  const codeFor = async (to: string, purpose: 'verify' | 'reset'): Promise<string> => {
    await game.email.sendCode({ email: to, purpose }).orThrow();
    return game.email.mails.at(-1)?.code ?? '';
  };
  const signUp = async (to: string) => game.email.signUp({ email: to, code: await codeFor(to, 'verify'), password });
  for (const to of [email, 'bob@example.com']) assert.equal((await signUp(to)).kind, 'done');
  const reset = await codeFor(email, 'reset');
  await game.call('moderation.ban', { player: 2, reason: 'cheating', by: 'mara', forMs: 86_400_000 }).orThrow();
  for (const player of [1, 2]) await game.call('erasures.erase', { player, by: 'mara', days: 0 }).orThrow();
  await game.pass('10 s');
  const left = { name: '#1', hasPassword: false, identities: [], devices: [] };
  assert.deepEqual(await game.call('proofs.of', { player: 1 }).orThrow(), left);
  await assert.rejects(game.email.resetPassword({ email, code: reset, password }).orThrow(), { reason: 'wrong-code' });
  assert.equal((await signUp(email)).kind, 'done');
  assert.deepEqual(await signUp('bob@example.com'), { kind: 'rejected', reason: 'identity-banned' });
});
