// A renewal lets nobody stay whose session was ended: the client, a gateway and the logs in one process.
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { memoryStore } from '../../src/client/device-store.ts';
import { connect, type Player } from '../../src/client/index.ts';
import { claimsIn, issueToken, toBase64Url } from '../../src/services/log-ins/token.ts';
import { proofs } from '../../src/system/proofs.ts';
import { sessions } from '../../src/system/sessions.ts';
import { SESSION_OPEN_MS } from '../../src/wire/accounts/session-length.ts';
import { serviceCommand } from '../../src/wire/calls/command.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { callOf } from '../../src/world/core/named-calls.ts';
import { socketTo } from '../support/tiny-socket.ts';
import { TinyWorld } from '../support/tiny-world.ts';

const ANN = { name: 'ann', password: 'correct horse' };

function game(t: TestContext) {
  const world = new TinyWorld(undefined, [], { steam: ({ ticket }) => ticket });
  const hooks = { beforePassword: (): void => {} };
  const WebSocket = socketTo(world, (text) => {
    if (text.includes('"account.logIn"')) hooks.beforePassword();
    return false;
  });
  const on = (device = memoryStore()) => connect<unknown>('ws://127.0.0.1:7408', { WebSocket, device });
  const decide = (feature: unknown, call: string, args: object): void =>
    world.group('auth').propose(serviceCommand(callOf(feature as Feature, call), { ...args, by: 'mara' }), () => {});
  const signUp = async (): Promise<Player<unknown>> => {
    const me = await on().signUp(ANN);
    t.after(() => me.session.close());
    return me;
  };
  /** Lets time pass, and returns the client's state after it has tried to log in again. */
  const renew = ({ session, position }: Player<unknown>, afterMs = SESSION_OPEN_MS / 2): Promise<string> => {
    world.clock.skip(afterMs);
    void position.of({ players: [] });
    return new Promise((settle) => session.on((state) => state !== 'connecting' && settle(state)));
  };
  const resumes = async (token: string): Promise<boolean> =>
    (await world.link().call('account.resume', { token }))['kind'] === 'done';
  return { world, hooks, on, decide, signUp, renew, resumes };
}

const tokenOf = ({ session }: Player<unknown>): string => session.stored?.token ?? assert.fail();

for (const way of ['a renewal', 'a link', 'a link and a renewal', 'a renewal and a reload'] as const) {
  test(`a log-out also ends the token from before ${way}`, async (t) => {
    const { on, signUp, renew, resumes } = game(t);
    let me = await signUp();
    const former = tokenOf(me);
    if (way.includes('link')) await me.account.link({ steam: 'ann' }).orThrow();
    if (way.includes('link')) await me.account.proofs().orThrow();
    if (way.includes('renewal')) assert.equal(await renew(me), 'ready');
    if (way.includes('reload')) me = await on().resume(me.session.stored ?? assert.fail());
    assert.notEqual(tokenOf(me), former);
    await me.session.logOut().orThrow();
    assert.equal(await resumes(former), false);
  });
}

test("a log-out ends no later session, and no other player's", async (t) => {
  const { on, resumes } = game(t);
  const leave = (me: Player<unknown>) => {
    const { stored = assert.fail() } = me.session;
    me.session.close();
    return stored;
  };
  const other = leave(await on().signUp({ ...ANN, name: 'bob' }));
  const [earlier, later] = [leave(await on().signUp(ANN)), leave(await on().logIn(ANN))];
  await (await on().resume(earlier)).session.logOut().orThrow();
  assert.deepEqual([await resumes(later.token), await resumes(other.token)], [true, true]);
});

const SIGN_OUTS = {
  'a sign-out': [proofs, 'signOut', { player: 1 }],
  'the end of all sessions': [sessions, 'endAll', {}],
} as const;

for (const [name, [feature, call, args]] of Object.entries(SIGN_OUTS)) {
  for (const [when, afterMs] of [['early', SESSION_OPEN_MS / 2] as const, ['late', SESSION_OPEN_MS] as const]) {
    test(`a password in memory doesn't undo ${name} that comes just before its ${when} renewal`, async (t) => {
      const { hooks, on, decide, signUp, renew } = game(t);
      const me = await signUp();
      hooks.beforePassword = () => decide(feature, call, args);
      assert.equal(await renew(me, afterMs), 'logged-out');
      // The player can type it at once.
      (await on().logIn(ANN)).session.close();
    });
  }
}

const LONG_AGO = {
  'a sign-out': ({ decide }) => decide(proofs, 'signOut', { player: 1 }),
  'a log-out': async ({ on }) => (await on().logIn(ANN)).session.logOut().orThrow(),
  'the end of a device': async ({ on }) => {
    const { account, session } = await on().logIn(ANN);
    await account.endDevice((await account.proofs().orThrow()).devices[0] ?? assert.fail()).orThrow();
    session.close();
  },
} satisfies Record<string, (played: ReturnType<typeof game>) => unknown>;

/** Returns the token as a world sees it after a restore or a drain has ended it. */
const unsigned = (token: string): string =>
  issueToken({ sign: (facts) => facts, verify: () => false }, claimsIn(token) ?? assert.fail());

for (const [name, signOut] of Object.entries(LONG_AGO)) {
  for (const [when, afterMs, shown] of [
    ['two days', 2 * SESSION_OPEN_MS, String],
    ['three years', 1_100 * SESSION_OPEN_MS, String],
    ['the early end of its token', 0, unsigned],
  ] as const) {
    test(`a password in memory doesn't undo ${name} after ${when}`, async (t) => {
      const played = game(t);
      const { world, on } = played;
      const enter = async (options = {}): Promise<string> => {
        const me = await on().enter(ANN, options);
        const token = tokenOf(me);
        me.session.close();
        return shown(token);
      };
      const before = await enter({ remember: true });
      await signOut(played);
      const after = await enter();
      world.clock.skip(afterMs);
      const logIn = async (renews: string) => {
        const link = world.link();
        const id = link.send({ call: 'account.logIn', args: ANN, renews });
        await world.clock.live(20);
        return link.outcome(id);
      };
      assert.partialDeepStrictEqual(await logIn(before), { reason: 'session-expired', detail: 'signed-out' });
      assert.partialDeepStrictEqual(await logIn(after), { kind: 'done', value: { player: 1 } });
    });
  }
}

test('a session from after a sign-out is renewed, early and late', async (t) => {
  const { on, decide, signUp, renew } = game(t);
  (await signUp()).session.close();
  decide(proofs, 'signOut', { player: 1 });
  const me = await on().logIn(ANN);
  t.after(() => me.session.close());
  await me.account.changePassword({ old: ANN.password, password: 'a new horse' }).orThrow();
  await me.account.proofs().orThrow();
  for (const afterMs of [SESSION_OPEN_MS / 2, SESSION_OPEN_MS]) {
    const former = tokenOf(me);
    assert.equal(await renew(me, afterMs), 'ready');
    assert.notEqual(tokenOf(me), former);
  }
});

test("`renews` replaces no password, and counts only if it's a token of the same player", async (t) => {
  const { world, on, decide, signUp } = game(t);
  const own = tokenOf(await signUp());
  const bob = await on().signUp({ ...ANN, name: 'bob' });
  const foreign = tokenOf(bob);
  bob.session.close();
  decide(proofs, 'signOut', { player: 2 });
  const logIn = async (renews: unknown, password = ANN.password) => {
    const link = world.link();
    const id = link.send({ call: 'account.logIn', args: { ...ANN, password }, renews });
    await world.clock.live(20);
    return link.outcome(id);
  };
  assert.partialDeepStrictEqual(await logIn(own, 'a wrong horse'), { reason: 'wrong-credentials' });
  for (const renews of [foreign, 'no token', '', 7, toBase64Url(Uint8Array.of(2, 1, 1))])
    assert.partialDeepStrictEqual(await logIn(renews), { kind: 'done', value: { player: 1 } });
});
