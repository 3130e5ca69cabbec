// How players enter a world and make its calls, over a gateway without a network.
import assert from 'node:assert/strict';
import test from 'node:test';
import { CallError, connect } from '../../src/client/index.ts';
import type { DescribedCalls } from '../../src/wire/calls/described-calls.ts';
import type { OfferedWorld } from './offered-world.ts';
import { TinyGateway } from './tiny-gateway.ts';

const ann = { name: 'ann', password: 'correct horse' };
const described: DescribedCalls = {
  version: 'a1',
  features: {
    auction: { guarantee: 'linearizable', commands: ['open', 'bid'], queries: ['lots'] },
    wall: { guarantee: 'regional', commands: ['write'], queries: ['read'] },
    holdings: { guarantee: 'linearizable', commands: ['open'], queries: ['mine'] },
  },
};

function entranceTo(gateway: TinyGateway) {
  return connect<OfferedWorld>('ws://127.0.0.1:7408', {
    WebSocket: gateway.Socket,
    unavailableMs: 50,
    deadlineMs: 500,
  });
}

test('the first player is in by one line, with an account, holdings and typed calls', async () => {
  const gateway = new TinyGateway(described);
  gateway.answers.set('holdings.mine', { kind: 'rejected', reason: 'not-open' });
  const me = await entranceTo(gateway).enter(ann);
  assert.equal(me.session.player, 1);
  assert.equal(me.session.state, 'ready');
  assert.equal((await me.auction.bid({ lot: 1, gold: 5 })).kind, 'done');
  assert.deepEqual(gateway.urls, ['ws://127.0.0.1:7408/v1/ws?lists=1']);
  assert.deepEqual(gateway.calls(), [
    'account.logIn',
    'account.register',
    'holdings.mine',
    'holdings.open',
    'auction.bid',
  ]);
  const [, , mine, , bid] = gateway.asked;
  assert.deepEqual([mine?.commandId, bid?.commandId], [undefined, '1000.2'], 'commands are numbered, queries are not');
  me.session.close();
  assert.equal(me.session.state, 'closed');
});

test('a gateway that opens holdings is asked to, and the client makes no call for them', async () => {
  const gateway = new TinyGateway({ ...described, opensHoldings: true });
  const me = await entranceTo(gateway).enter(ann);
  assert.deepEqual(gateway.calls(), ['account.logIn', 'account.register']);
  assert.equal(gateway.asked[1]?.holdings, true);
  me.session.close();
});

test('a player who returns logs in, and their holdings stay as they are', async () => {
  const gateway = new TinyGateway(described);
  gateway.accounts.set('ann', { player: 7, password: ann.password });
  const me = await entranceTo(gateway).enter(ann);
  assert.equal(me.session.player, 7);
  assert.deepEqual(gateway.calls(), ['account.logIn', 'holdings.mine']);
  me.session.close();
});

test('a wrong password is thrown with a sentence, or handed out as an outcome for a log-in form', async () => {
  const gateway = new TinyGateway(described);
  gateway.accounts.set('ann', { player: 7, password: 'another one' });
  await assert.rejects(entranceTo(gateway).enter(ann), {
    name: 'CallError',
    reason: 'wrong-credentials',
    message: /has another password/,
  });
  const outcome = await entranceTo(gateway).enter(ann).outcome();
  assert.equal(outcome.kind === 'rejected' ? outcome.reason : outcome.kind, 'wrong-credentials');
  assert.equal(gateway.accounts.get('ann')?.password, 'another one');
});

test('two entries of one new player at once make one account', async () => {
  const gateway = new TinyGateway(described);
  const entrance = entranceTo(gateway);
  const [one, other] = await Promise.all([entrance.enter(ann), entrance.enter(ann)]);
  assert.deepEqual([one.session.player, other.session.player], [1, 1]);
  one.session.close();
  other.session.close();
});

test('a call that the world does not have is a mistake; a gateway that describes none may be followed by one that does', async () => {
  const gateway = new TinyGateway(described);
  const me = await entranceTo(gateway).enter(ann);
  await assert.rejects(me.moods.set({ mood: 'merry' }), {
    name: 'CallError',
    reason: 'unknown-call',
    message: /It has auction, wall, holdings$/,
  });
  await assert.rejects(me.auction.close(), { message: /It has auction\.open, auction\.bid, auction\.lots$/ });
  me.session.close();

  const old = new TinyGateway();
  const early = await entranceTo(old).enter(ann);
  assert.equal((await early.auction.lots()).kind, 'unavailable');
  assert.equal((await early.trade.offers()).kind, 'done', 'the stock world is known without a description');
  early.session.close();
});

test('a call that one gateway has described and another does not know yet may be made later', async () => {
  const gateway = new TinyGateway(described);
  gateway.answers.set('auction.lots', { kind: 'rejected', reason: 'unknown-call' });
  const me = await entranceTo(gateway).enter(ann);
  assert.equal((await me.auction.lots()).kind, 'unavailable');
  me.session.close();
});

test('a world that has changed tells its players, at once or at their next link', async () => {
  const gateway = new TinyGateway(described);
  const me = await entranceTo(gateway).enter(ann);
  const moods = { guarantee: 'tunable', commands: ['set'], queries: [] } as const;
  gateway.push('calls', { version: 'b2', features: { ...described.features, moods } });
  assert.equal((await settled(() => me.moods.set({ mood: 'merry' }))).kind, 'done');

  const { moods: _gone, ...rest } = { ...described.features, moods };
  gateway.described = { version: 'c3', features: rest };
  const isBack = new Promise<void>((resolve) => me.session.on((state) => state === 'ready' && resolve()));
  gateway.leave();
  await isBack;
  const resumption = gateway.asked.findLast(({ call }) => call === 'account.resume');
  assert.equal(resumption?.calls, 'b2', 'the client says what it has');
  await assert.rejects(me.moods.set({ mood: 'merry' }), { reason: 'unknown-call' });
  me.session.close();
});

test('a player who has to wait in line hears their place, also when the client logs in again by itself', async () => {
  const gateway = new TinyGateway(described);
  gateway.line = [{ place: 3 }, { place: 1 }];
  const places: number[] = [];
  const me = await entranceTo(gateway).enter(ann, { inLine: (place) => places.push(place) });
  assert.deepEqual(places, [3, 1]);
  assert.equal(me.session.place, undefined);

  gateway.areSessionsOver = true;
  gateway.line = [{ place: 2 }];
  const seen: (number | undefined)[] = [];
  const isBack = new Promise<void>((resolve) => me.session.on((state) => state === 'ready' && resolve()));
  gateway.notify = () => seen.push(me.session.place);
  gateway.leave();
  await isBack;
  assert.ok(seen.includes(2), `its places were ${seen.join()}`);
  assert.equal(me.session.place, undefined);
  me.session.close();
});

test('a stored session goes on without a password, until it is over', async () => {
  const gateway = new TinyGateway(described);
  const entrance = entranceTo(gateway);
  const first = await entrance.enter(ann);
  const { stored } = first.session;
  assert.ok(stored !== undefined);
  first.session.close();
  const again = await entrance.resume(stored);
  assert.equal(again.session.player, 1);
  assert.equal((await again.auction.lots()).kind, 'done');
  again.session.close();
  gateway.areSessionsOver = true;
  await assert.rejects(entrance.resume(stored), { reason: 'session-over' });
});

test('positions have a face of their own', async () => {
  const gateway = new TinyGateway(described);
  gateway.answers.set('position.enter', { kind: 'rejected', reason: 'not-on-land' });
  const me = await entranceTo(gateway).enter(ann);
  assert.deepEqual(await me.position.enter({ lat: 0, lon: 0 }), { kind: 'rejected', reason: 'not-on-land' });
  assert.equal(me.position.others.size, 0);
  me.session.close();
});

test('a world that nobody has started is reported soon, with its addresses and what helps', async () => {
  const gateway = new TinyGateway(described);
  gateway.isDown = true;
  const entrance = connect<OfferedWorld>(['ws://127.0.0.1:7406', 'ws://127.0.0.1:7407'], { WebSocket: gateway.Socket });
  await assert.rejects(entrance.enter(ann), (error) => {
    assert.ok(error instanceof CallError);
    assert.equal(error.reason, 'unavailable');
    assert.match(
      error.message,
      /no gateway answers at ws:\/\/127\.0\.0\.1:7406\/v1\/ws, ws:.*bluemarble up.*bluemarble run/,
    );
    return true;
  });
  assert.ok(gateway.urls.length >= 2);
  assert.equal((await entrance.enter(ann).outcome()).kind, 'unavailable');
});

test('the stack of an error begins at the line that made the call', async () => {
  const gateway = new TinyGateway(described);
  gateway.answers.set('auction.lots', { kind: 'rejected', reason: 'closed' });
  gateway.answers.set('position.leave', { kind: 'rejected', reason: 'not-in-the-world' });
  const entrance = entranceTo(gateway);
  const me = await entrance.enter(ann);
  const calls = [
    () => me.auction.lots().orThrow(),
    () => me.position.leave().orThrow(),
    () => entrance.enter({ ...ann, password: 'wrong' }),
  ];
  for (const call of calls) {
    await assert.rejects(call(), (error) => {
      assert.ok(error instanceof CallError);
      const [head, first = ''] = error.stack?.split('\n') ?? [];
      assert.equal(head, `CallError: ${error.message}`);
      assert.match(first, /entrance\.test\.ts/);
      return true;
    });
  }
  me.session.close();
});

test('an address that is none is refused with a sentence', () => {
  for (const address of ['play.example.com', 'ftp://play.example.com', '']) {
    assert.throws(() => connect(address), { name: 'InvalidInputError', message: /is not the address of a world/ });
  }
  assert.throws(() => connect([]), { name: 'InvalidInputError', message: /name at least one gateway/ });
});

/** A push takes effect once it has arrived. */
async function settled<Value>(work: () => Promise<Value>): Promise<Value> {
  await new Promise((resolve) => setTimeout(resolve, 5));
  return work();
}
