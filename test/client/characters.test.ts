// Characters as a game and a studio's test have them: the client, a gateway and the log of accounts as shipped.
import assert from 'node:assert/strict';
import test from 'node:test';
import { memoryStore } from '../../src/client/device-store.ts';
import { connect } from '../../src/client/index.ts';
import { world } from '../../src/index.ts';
import { simulate } from '../../src/sim/simulate/index.ts';
import { socketTo } from '../support/tiny-socket.ts';
import { plainSecrets, TinyWorld } from '../support/tiny-world.ts';
import { readToken } from '../../src/services/log-ins/token.ts';

const ANN = { name: 'ann', password: 'correct horse' };
const FILE = world({}, { stock: [], characters: 3, newPlayers: { gold: 10 }, trade: 'gifts' });

function entranceTo(tiny: TinyWorld, lost?: (text: string) => boolean) {
  return connect<typeof FILE>('ws://127.0.0.1:7408', { WebSocket: socketTo(tiny, lost), device: memoryStore() });
}

function reasonOf(outcome: { readonly kind: string; readonly reason?: string }): string {
  return outcome.reason ?? outcome.kind;
}

test("a guest's character has its own goods, and may give them once the guest has registered", async (t) => {
  let losses = 1;
  const lost = (text: string): boolean => text.includes('createCharacter') && losses-- > 0;
  const account = await entranceTo(new TinyWorld(plainSecrets(), FILE), lost).enter();
  t.after(() => account.session.close());
  const { characters } = account.account;
  const me = await characters.play(await characters.create().orThrow()).orThrow();
  t.after(() => me.session.close());
  assert.equal((await characters.list().orThrow()).freeSlots, 1, 'the lost answer has created no second character');
  assert.equal(await me.account.characters.play(account.session).orThrow(), account);
  const gift = { to: account.session.player, gold: 4, items: [] };
  assert.equal(reasonOf(await me.trade.give(gift)), 'may-not-give');
  await me.account.link(ANN).orThrow();
  while (me.session.client.isGuest) await me.holdings.mine();
  await me.trade.give(gift).orThrow();
  assert.deepEqual(
    [(await me.holdings.mine().orThrow()).gold, (await account.holdings.mine().orThrow()).gold],
    [6, 14],
  );
});

test("a character's stored session reaches neither the account nor its other characters", async (t) => {
  const entrance = entranceTo(new TinyWorld(plainSecrets(), FILE));
  const account = await entrance.enter(ANN);
  t.after(() => account.session.close());
  const { characters } = account.account;
  const [second, third] = [await characters.create().orThrow(), await characters.create().orThrow()];
  const me = await characters.play(second).orThrow();
  const stored = me.session.stored ?? assert.fail();
  me.session.close();
  const resumed = await entrance.resume(stored);
  t.after(() => resumed.session.close());
  assert.equal(reasonOf(await resumed.account.characters.play(third)), 'not-the-account');
  assert.equal(reasonOf(await resumed.account.characters.delete(third)), 'not-the-account');
  const refused = [
    await resumed.account.link({ name: 'thief', password: 'long enough' }),
    await resumed.account.link({ steam: 'a ticket' }),
    await resumed.account.unlink({ issuer: 'steam' }),
    await resumed.account.changePassword({ old: ANN.password, password: 'long enough' }),
    await resumed.account.proofs(),
    await resumed.account.endDevice({ number: 1 }),
    await resumed.session.logOut(),
  ];
  assert.deepEqual(new Set(refused.map(reasonOf)), new Set(['not-the-account']));
});

test("a later character's logOut ends the sessions of all characters, and the device forgets the account", async (t) => {
  const entrance = entranceTo(new TinyWorld(plainSecrets(), FILE));
  const account = await entrance.signUp(ANN, { remember: true });
  const { characters } = account.account;
  const [second, third] = [await characters.create().orThrow(), await characters.create().orThrow()];
  const all = [account, await characters.play(second).orThrow(), await characters.play(third).orThrow()] as const;
  t.after(() => all.forEach(({ session }) => session.close()));
  const tokens = all.map(({ session }) => session.stored ?? assert.fail());
  await all[1].session.logOut().orThrow();
  assert.deepEqual([account.session.state, all[1].session.state], ['closed', 'closed']);
  assert.equal((await all[2].holdings.mine()).kind, 'rejected');
  for (const stored of tokens) assert.equal(reasonOf(await entrance.resume(stored).outcome()), 'session-over');
  const next = await entrance.enter();
  next.session.close();
  assert.notEqual(next.session.player, account.session.player);
});

test("a new password ends a character's stored session at once, and the account's own client plays on", async (t) => {
  const entrance = entranceTo(new TinyWorld(plainSecrets(), FILE));
  const account = await entrance.enter(ANN);
  t.after(() => account.session.close());
  const { characters } = account.account;
  const [second, third] = [await characters.create().orThrow(), await characters.create().orThrow()];
  const [me, other] = [await characters.play(second).orThrow(), await characters.play(third).orThrow()];
  t.after(() => me.session.close());
  const stored = other.session.stored ?? assert.fail();
  other.session.close();
  const copied = await entrance.resume(stored);
  t.after(() => copied.session.close());
  await copied.names.claim({ name: 'Before' }).orThrow();
  await account.account.changePassword({ old: ANN.password, password: 'another horse' }).orThrow();
  assert.match(reasonOf(await copied.names.release()), /^(session-expired|not-logged-in)$/);
  await me.names.claim({ name: 'After' }).orThrow();
});

test("a character's session ends with its account's", async (t) => {
  const tiny = new TinyWorld(plainSecrets(), world({}, { stock: [], characters: 3 }));
  const account = await entranceTo(tiny).enter(ANN);
  t.after(() => account.session.close());
  tiny.clock.advance(2_000);
  const { characters } = account.account;
  const me = await characters.play(await characters.create().orThrow()).orThrow();
  t.after(() => me.session.close());
  const [own, first] = [me, account].map(({ session }) => readToken(tiny.secrets, session.stored?.token ?? ''));
  assert.equal(own?.expiresAtMs, first?.expiresAtMs ?? assert.fail());
});

test('a world without the option says how to get characters', async (t) => {
  const me = await entranceTo(new TinyWorld()).enter();
  t.after(() => me.session.close());
  await assert.rejects(me.account.characters.list(), /characters: 3/);
  await assert.rejects(me.account.characters.play({ player: 2 }), /characters: 3/);
});

test('a character outlasts a failover and its session, until a ban or a sign-out', async () => {
  const game = await simulate(FILE);
  const [ann, ben] = [await game.player('ann'), await game.player('ben')];
  const { characters } = ann.account;
  game.kill('leader of auth');
  const second = await characters.create().orThrow();
  const me = await characters.play(second).orThrow();
  await game.heal();
  assert.equal(reasonOf(await ben.account.characters.play(second)), 'no-such-character');
  await game.pass('25 h');
  const gift = { to: ben.session.player, gold: 1, items: [] };
  await me.trade.give(gift).orThrow();

  const said = { player: ann.session.player, reason: 'cheating', by: 'mara', forMs: 3_600_000 };
  await game.call('moderation.ban', said).orThrow();
  assert.equal(reasonOf(await me.trade.give(gift)), 'player-banned');
  assert.equal(reasonOf(await characters.play(second)), 'account-banned');
  await game.call('moderation.unban', second).orThrow();
  await me.trade.give(gift).orThrow();

  await game.call('proofs.signOut', { ...second, by: 'mara' }).orThrow();
  assert.equal(reasonOf(await me.trade.give(gift)), 'not-logged-in');
  game.check();
});

test("an erasure blanks the names of all characters, and only the account's own player can ask for it", async () => {
  const game = await simulate(FILE);
  const [ann, ben] = [await game.player('ann'), await game.player('ben')];
  const { characters } = ann.account;
  const me = await characters.play(await characters.create().orThrow()).orThrow();
  await ann.names.claim({ name: 'Anna' }).orThrow();
  await me.names.claim({ name: 'Annika' }).orThrow();
  assert.equal(reasonOf(await me.erasures.ask()), 'not-the-account');
  await ann.erasures.ask().orThrow();
  await game.pass('73 h');
  const names = [
    await ben.names.of({ player: ann.session.player }).orThrow(),
    await ben.names.of({ player: me.session.player }).orThrow(),
  ];
  assert.doesNotMatch(JSON.stringify(names), /Ann/);
  assert.equal(reasonOf(await me.holdings.mine()), 'not-logged-in');
});
