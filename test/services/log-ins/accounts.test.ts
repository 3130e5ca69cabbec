// How a link becomes a player's link: registering, logging in and resuming, at the gateway of a tiny world.
import assert from 'node:assert/strict';
import test from 'node:test';
import { type Json, plainSecrets, TinyWorld } from '../../support/tiny-world.ts';

const NONCE = 'sixteen or more characters';
const CREDENTIALS = { name: 'ada', password: 'long enough' };

function reasonOf(outcome: Json | undefined): unknown {
  return outcome?.['reason'] ?? outcome?.['kind'];
}

test('a player registers, and logs in on another link later', async () => {
  const world = new TinyWorld();
  const registered = await world.link().call('account.register', CREDENTIALS, NONCE);
  assert.equal(registered['kind'], 'done');
  const loggedIn = await world.link().call('account.logIn', CREDENTIALS);
  assert.equal(loggedIn['kind'], 'done');
  const first = registered['value'] as { player: number; session: number };
  const second = loggedIn['value'] as { player: number; session: number };
  assert.equal(second.player, first.player);
  assert.notEqual(second.session, first.session);
});

test('a registration that is repeated with its nonce is the same registration', async () => {
  const world = new TinyWorld();
  const first = await world.link().call('account.register', CREDENTIALS, NONCE);
  const again = await world.link().call('account.register', CREDENTIALS, NONCE);
  assert.equal(again['kind'], 'done');
  const playerOf = (outcome: Json): number => (outcome['value'] as { player: number }).player;
  assert.equal(playerOf(again), playerOf(first));
  const other = await world.link().call('account.register', CREDENTIALS, `${NONCE}, others`);
  assert.equal(other['reason'], 'name-taken');
});

test("a registration without a nonce that can't be guessed is refused", async () => {
  const link = new TinyWorld().link();
  assert.equal(reasonOf(await link.call('account.register', CREDENTIALS)), 'command-id-missing');
  assert.equal(reasonOf(await link.call('account.register', CREDENTIALS, '1')), 'command-id-missing');
});

test('a wrong password and a wrong name are refused alike', async () => {
  const checked: string[] = [];
  const secrets = plainSecrets();
  const world = new TinyWorld({
    ...secrets,
    verifyPassword: (password, hash) => {
      checked.push(password);
      return secrets.verifyPassword(password, hash);
    },
  });
  await world.loggedIn('ada');
  const link = world.link();
  const wrongWord = await link.call('account.logIn', { name: 'ada', password: 'not this one' });
  const wrongName = await link.call('account.logIn', { name: 'bob', password: 'not this one' });
  assert.deepEqual(wrongName, wrongWord);
  assert.equal(wrongName['reason'], 'wrong-credentials');
  assert.equal(checked.length, 2);
});

test('five refused log-ins close the link', async () => {
  const world = new TinyWorld();
  const link = world.link();
  for (let attempt = 0; attempt < 5; attempt++) {
    assert.equal(link.closing, undefined);
    await link.call('account.logIn', CREDENTIALS);
  }
  assert.equal(link.closing?.code, 4008);
});

test('a link that waits in the line of log-ins stays open, as long as its player asks again', async () => {
  const world = new TinyWorld({ ...plainSecrets(), verifyPassword: () => new Promise(() => {}) });
  for (let other = 0; other < 40; other++)
    world.link().send({ call: 'account.logIn', args: { ...CREDENTIALS, name: `bob${other}` } });
  const link = world.link();
  for (let time = 0; time < 2; time++) {
    const id = link.send({ call: 'account.logIn', args: CREDENTIALS });
    await world.clock.live(6_100);
    const outcome = link.outcome(id);
    assert.equal(outcome?.['place'], 41 - 16);
  }
  assert.ok(!link.isClosed);
  world.clock.advance(15_000);
  assert.equal(link.closing?.code, 4002);
});

test('a player with a token resumes at once, however many wait to log in, and the operator hears of them', async () => {
  let isStormed = false;
  const secrets = plainSecrets();
  const verifyPassword = (): Promise<boolean> => (isStormed ? new Promise(() => {}) : Promise.resolve(true));
  const world = new TinyWorld({ ...secrets, verifyPassword });
  const { link } = await world.loggedIn('ada');
  const token = (link.frames[0]?.['outcome'] as { value: { token: string } }).value.token;
  isStormed = true;
  for (let other = 0; other < 150; other++)
    world.link().send({ call: 'account.logIn', args: { ...CREDENTIALS, name: `bob${other}` } });
  await world.clock.live(1_100);
  assert.equal((await world.link().call('account.resume', { token }))['kind'], 'done');
  assert.match(
    world.troubles
      .list()
      .map(({ text }) => text)
      .join(),
    /^134 players wait in line to log in/,
  );
  assert.equal(world.node.gatewayStatus()?.logInsWaiting, 134);
  // Their calls are answered with a place, and nobody asks again.
  for (const ms of [6_000, 12_000, 2_000]) {
    world.clock.advance(ms);
    await world.clock.live(2);
  }
  assert.deepEqual(world.troubles.list(), []);
  assert.equal(world.node.gatewayStatus()?.logInsWaiting, 0);
  assert.equal(world.node.outcomeCounts().unavailable, 0, 'nobody is alarmed');
});

test('one who registers a name that is taken is told so without a hash', async () => {
  const hashed: string[] = [];
  const secrets = plainSecrets();
  const hashPassword = (password: string): Promise<Uint8Array> => {
    hashed.push(password);
    return secrets.hashPassword(password);
  };
  const world = new TinyWorld({ ...secrets, hashPassword });
  await world.link().call('account.register', CREDENTIALS, NONCE);
  const other = await world
    .link()
    .call('account.register', { ...CREDENTIALS, password: 'another one' }, `${NONCE}, others`);
  assert.equal(other['reason'], 'name-taken');
  assert.deepEqual(hashed, [CREDENTIALS.password]);
});

test('a log-in whose secrets fail is uncertain, and the link goes on', async () => {
  const world = new TinyWorld({
    ...plainSecrets(),
    hashPassword: () => Promise.reject(new Error('no memory')),
  });
  const link = world.link();
  assert.equal((await link.call('account.register', CREDENTIALS, NONCE))['kind'], 'uncertain');
  assert.deepEqual(
    world.logger.lines.map(({ event }) => event),
    ['log-in-broke'],
  );
  assert.equal(reasonOf(await link.call('account.logIn', {})), 'bad-arguments');
});

test('a token resumes the session on another link, and the older link is closed', async () => {
  const world = new TinyWorld();
  const { link, session } = await world.loggedIn('ada');
  const token = (link.frames[0]?.['outcome'] as { value: { token: string } }).value.token;
  const newer = world.link();
  const resumed = await newer.call('account.resume', { token });
  assert.equal((resumed['value'] as { session: number }).session, session);
  assert.equal(link.closing?.code, 4003);
  assert.equal(newer.closing, undefined);
});

test('a token that was tampered with or is over does not resume', async () => {
  const world = new TinyWorld();
  const { link } = await world.loggedIn('ada');
  const token = (link.frames[0]?.['outcome'] as { value: { token: string } }).value.token;
  const newer = world.link();
  const forged = `${token[0] === 'A' ? 'B' : 'A'}${token.slice(1)}`;
  assert.equal(reasonOf(await newer.call('account.resume', { token: forged })), 'token-invalid');
  world.clock.leap(25 * 3_600_000);
  const late = world.link();
  assert.equal(reasonOf(await late.call('account.resume', { token })), 'token-expired');
});

test('one log-in at a time is worked on', async () => {
  const world = new TinyWorld();
  const link = world.link();
  const first = link.send({ call: 'account.register', args: CREDENTIALS, commandId: NONCE });
  const second = link.send({ call: 'account.logIn', args: CREDENTIALS });
  await world.clock.live(20);
  assert.equal(link.outcome(first)?.['kind'], 'done');
  assert.equal(link.outcome(second)?.['kind'], 'unavailable');
});

test('a second log-in on the same link is refused', async () => {
  const world = new TinyWorld();
  const { link } = await world.loggedIn('ada');
  assert.equal(reasonOf(await link.call('account.logIn', CREDENTIALS)), 'already-logged-in');
});
