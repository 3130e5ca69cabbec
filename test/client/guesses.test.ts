// What a watch shows while it has guesses, in each order in which answers and results can arrive.
import assert from 'node:assert/strict';
import test from 'node:test';
import { setImmediate as settled } from 'node:timers/promises';
import { done, type Outcome, rejected } from '../../src/base/errors.ts';
import { facing } from '../../src/client/facing.ts';
import { liveStore } from '../../src/client/stores/index.ts';
import { Watches } from '../../src/client/watches.ts';
import type { Call, FeatureOffer, Offering } from '../../src/wire/calls/offer.ts';

type Shop = Offering<{
  readonly shop: FeatureOffer<
    'linearizable',
    { readonly buy: Call<null, null>; readonly wave: Call<{ to?: number }, null>; readonly hit: Call<null, null> },
    { readonly gold: Call<{ bag?: number; tab?: number }, number> },
    Record<never, never>
  >;
}>;

/** The test answers each call itself. The watch starts with 100 gold. */
async function shopping(args: { bag?: number; tab?: number } = {}) {
  const open: { readonly call: string; readonly args: unknown; answer(outcome: Outcome<unknown>): void }[] = [];
  const timers: (() => void)[] = [];
  const link = { push: (_frame: unknown) => {}, state: (_state: string) => {}, player: 1 };
  const ask = (call: string, args: unknown): Promise<Outcome<unknown>> =>
    call.endsWith('watch')
      ? Promise.resolve(done(null))
      : new Promise((answer) => open.push({ call, args: structuredClone(args), answer }));
  const watches = new Watches({
    ask,
    on: (push, listener) => void (push === 'watched' && (link.push = listener)),
    onState: (listener) => void (link.state = listener),
    after: (_ms, then) => void timers.push(then),
    regionOf: (call) => (call === 'shop.hit' ? 'eu' : undefined),
    player: () => link.player,
  });
  const me = facing<Shop>(
    { ask, on: () => () => {}, watch: watches.watch.bind(watches), guesses: watches.guesses },
    {},
  );
  const shown: number[] = [];
  const stop = me.shop.gold.watch(args, (gold) => shown.push(gold));
  const result = (value: number): void => link.push({ as: 1, watch: 1, state: String(value), value });
  result(100);
  await settled();
  return {
    ...{ me, shown, stop, result, link, open },
    buy: () => me.shop.buy().optimistic(me.shop.gold, (gold) => gold - 5),
    calls: () => open.map(({ call }) => call),
    async answer(call: string, outcome: Outcome<unknown> = done(call === 'catchUp' ? [] : null)): Promise<void> {
      const place = open.findIndex((each) => each.call === call);
      assert.ok(place >= 0, `${call} is open`);
      open.splice(place, 1)[0]?.answer(outcome);
      await settled();
    },
    async ring(): Promise<void> {
      for (const then of timers.splice(0)) then();
      await settled();
    },
  };
}

test("a result that comes before its command's answer doesn't count twice", async () => {
  const { buy, result, answer, shown } = await shopping();
  void buy();
  result(95);
  await answer('shop.buy');
  await answer('catchUp');
  result(200);
  assert.deepEqual(shown, [100, 95, 200]);
});

test('a result that may include a later guess is kept back until that one has caught up too', async () => {
  const { buy, result, answer, shown } = await shopping();
  void buy();
  await answer('shop.buy');
  void buy();
  result(1_090);
  await answer('catchUp');
  assert.deepEqual(shown, [100, 95, 90]);
  await answer('shop.buy');
  await answer('catchUp');
  assert.deepEqual(shown, [100, 95, 90, 1_090]);
});

for (const outcome of [rejected('no'), { kind: 'unavailable', retryAfterMs: 1 }, { kind: 'uncertain' }] as const) {
  test(`a guess ends at once if its command is ${outcome.kind}, and the others stay`, async () => {
    const { buy, answer, shown, calls, result } = await shopping();
    const synced = buy().synced();
    void buy();
    await answer('shop.buy', outcome);
    assert.equal(await synced, false);
    result(7);
    await answer('shop.buy', outcome);
    assert.deepEqual([shown, calls()], [[100, 95, 90, 95, 7], []]);
  });
}

test('a guess that is added after a newer result is left out, because that may include the command', async () => {
  const { me, result, shown } = await shopping();
  const sent = me.shop.buy();
  result(95);
  void sent.optimistic(me.shop.gold, (gold) => gold - 5);
  assert.deepEqual(shown, [100, 95]);
});

test('a guess finds the watch with equal arguments, in any order of their fields', async () => {
  const { me, shown } = await shopping({ tab: 2, bag: 1 });
  void me.shop.buy().optimistic(me.shop.gold, { bag: 2, tab: 2 }, () => 1);
  void me.shop.buy().optimistic(me.shop.gold, { bag: 1, tab: 2 }, () => 2);
  assert.deepEqual(shown, [100, 2]);
  const other = await shopping();
  assert.throws(() => me.shop.buy().optimistic(other.me.shop.gold, () => 3), /Pass this player's query/);
});

test("a new gateway's older result doesn't take back a command that was shown", async () => {
  const { buy, result, answer, shown, link } = await shopping();
  void buy();
  await answer('shop.buy');
  result(95);
  await answer('catchUp');
  link.state('connecting');
  link.state('ready');
  result(100);
  result(96);
  await answer('catchUp');
  assert.deepEqual(shown, [100, 95, 96]);
});

test("with a gateway that can't catch up, a guess ends after a pause, and synced says so", async () => {
  const { buy, result, answer, shown, ring } = await shopping();
  const synced = buy().synced();
  await answer('shop.buy');
  await answer('catchUp', rejected('unknown-call'));
  await answer('catchUp', rejected('unknown-call'));
  result(96);
  await ring();
  assert.deepEqual([shown, await synced], [[100, 95, 96], false]);
});

test('guessed commands wait for a watch that has long been held, and another call takes them along', async () => {
  const { me, buy, ring, calls } = await shopping();
  void buy();
  await ring();
  void buy();
  await settled();
  assert.deepEqual(calls(), ['shop.buy']);
  void me.shop.wave({});
  await settled();
  assert.deepEqual(calls(), ['shop.buy', 'shop.buy', 'shop.wave']);
});

test('calls stop taking waiting ones along once that has starved a watch, and keep their order in each kind', async () => {
  const { me, buy, ring, calls, answer, result, shown } = await shopping();
  void buy();
  for (let second = 0; second < 10; second++) await ring();
  void buy();
  void me.shop.wave({});
  void me.shop.hit();
  await settled();
  assert.deepEqual(calls(), ['shop.buy', 'shop.hit']);
  await answer('shop.buy');
  result(1_095);
  await answer('catchUp');
  assert.deepEqual([shown.at(-1), calls()], [1_090, ['shop.hit', 'shop.buy', 'shop.wave']]);
});

test('a call that waits leaves with the arguments that it was made with', async () => {
  const { me, buy, ring, open } = await shopping();
  void buy();
  await ring();
  const args = { to: 0 };
  for (args.to = 1; args.to <= 2; args.to++) void me.shop.wave(args);
  await settled();
  assert.deepEqual(open.map((each) => each.args).slice(1), [{ to: 1 }, { to: 2 }]);
});

test('a call that waits never leaves as another player', async () => {
  const { buy, ring, link, calls } = await shopping();
  void buy();
  await ring();
  const waiting = buy();
  link.player = 2;
  for (let seconds = 0; seconds < 3; seconds++) await ring();
  assert.deepEqual(calls(), ['shop.buy']);
  assert.equal((await waiting).kind, 'unavailable');
});

test('a guess that returns nothing shows its copy, and one that fails is left out and reported once', async (context) => {
  const { me, buy, shown } = await shopping();
  const reports = context.mock.method(globalThis, 'queueMicrotask', () => {}).mock;
  for (const guess of [() => {}, () => 1n, () => assert.fail()])
    void me.shop.buy().optimistic(me.shop.gold, guess as () => never);
  void buy();
  reports.restore();
  assert.deepEqual([shown, reports.callCount()], [[100, 95], 2]);
});

test("synced gives up on a watch that another command's guess holds for long", async () => {
  const { me, buy, ring, answer } = await shopping();
  void buy();
  let isSynced: boolean | undefined;
  void me.shop
    .hit()
    .synced()
    .then((result) => (isSynced = result));
  await answer('shop.hit');
  await answer('catchUp');
  for (let second = 0; second < 25; second++) await ring();
  assert.equal(isSynced, false);
});

test('synced ends when the watch stops, or the player logs out', async () => {
  for (const isStopped of [true, false]) {
    const { buy, answer, stop, link } = await shopping();
    const synced = buy().synced();
    await answer('shop.buy');
    if (isStopped) stop();
    else link.state('closed');
    await answer('catchUp', done([1]));
    await answer('catchUp', done([1]));
    assert.equal(await synced, isStopped);
  }
});

test('a game without guesses makes no further call', async () => {
  const { me, answer, calls, link } = await shopping();
  void me.shop.buy();
  await answer('shop.buy');
  link.state('ready');
  await settled();
  assert.deepEqual(calls(), []);
});

test("a store's listener that throws keeps no other one from hearing a guess", async (context) => {
  const { me, buy } = await shopping();
  const store = liveStore(me.shop.gold, {});
  const heard: unknown[] = [];
  store.subscribe(({ value }) => assert.notEqual(value, 95));
  store.subscribe(({ value }) => heard.push(value));
  await settled();
  const reports = context.mock.method(globalThis, 'queueMicrotask', () => {}).mock;
  void buy();
  reports.restore();
  assert.deepEqual([heard, reports.callCount()], [[undefined, 100, 95], 1]);
});

test("a store refuses NaN as a watch does, and doesn't take it for an absent argument", async () => {
  const { me } = await shopping();
  for (const bag of [Number.NaN, Infinity, 1n as never]) {
    const store = liveStore(me.shop.gold, { bag });
    store.subscribe(() => {});
    await settled();
    assert.equal(store.get().error?.reason, 'bad-arguments');
  }
});
