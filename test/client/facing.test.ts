// What a call looks like to a game, over a carrier that answers as it is told.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import test from 'node:test';
import type { Outcome } from '../../src/base/errors.ts';
import { CallError } from '../../src/client/call-error.ts';
import { type Carrier, facing } from '../../src/client/facing.ts';
import type { OfferedWorld } from './offered-world.ts';

interface Asked {
  readonly call: string;
  readonly args: unknown;
  readonly options: unknown;
}

function faced(answer: Outcome<unknown>, o: Pick<Carrier, 'failed'> = {}) {
  const watched: { readonly call: string; readonly args: unknown; notify: Parameters<Carrier['watch']>[2] }[] = [];
  const asked: Asked[] = [];
  const listeners = new Map<string, (value: unknown) => void>();
  const carrier: Carrier = {
    ...o,
    ask(call, args, options) {
      asked.push({ call, args, options });
      return Promise.resolve(answer);
    },
    on(push, listener) {
      listeners.set(push, listener);
      return () => void listeners.delete(push);
    },
    watch(call, args, notify) {
      const watch = { call, args, notify };
      watched.push(watch);
      return () => void watched.splice(watched.indexOf(watch), 1);
    },
  };
  return {
    me: facing<OfferedWorld, { session: { player: number } }>(carrier, { session: { player: 7 } }),
    asked,
    listeners,
    watched,
  };
}

test('a call is named by its feature, and carries its arguments and options', async () => {
  const { me, asked } = faced({ kind: 'done', value: null });
  await me.auction.bid({ lot: 1, gold: 5 });
  await me.auction.lots();
  await me.chat.say({ channel: 'world', text: 'hello' }, { region: 'eu', ack: 'all' });
  assert.deepEqual(asked, [
    { call: 'auction.bid', args: { lot: 1, gold: 5 }, options: {} },
    { call: 'auction.lots', args: {}, options: {} },
    { call: 'chat.say', args: { channel: 'world', text: 'hello' }, options: { region: 'eu', ack: 'all' } },
  ]);
});

test('the value alone is there with orThrow, and a refusal is thrown with its reason', async () => {
  const done = faced({ kind: 'done', value: { gold: 5 }, order: 3 });
  assert.deepEqual(await done.me.auction.bid({ lot: 1, gold: 5 }).orThrow(), { gold: 5 });
  const refused = faced({ kind: 'rejected', reason: 'too-low', detail: '7' });
  const outcome = await refused.me.auction.bid({ lot: 1, gold: 5 });
  assert.deepEqual(outcome, { kind: 'rejected', reason: 'too-low', detail: '7' });
  await assert.rejects(refused.me.auction.bid({ lot: 1, gold: 5 }).orThrow(), (error) => {
    assert.ok(error instanceof CallError);
    assert.deepEqual([error.call, error.reason], ['auction.bid', 'too-low']);
    assert.equal(error.message, 'auction.bid was rejected: too-low (7)');
    return true;
  });
  for (const [answer, reason] of [
    [{ kind: 'unavailable', retryAfterMs: 9 }, 'unavailable'],
    [{ kind: 'uncertain' }, 'uncertain'],
  ] as const) {
    await assert.rejects(faced(answer).me.auction.lots().orThrow(), { name: 'CallError', reason });
  }
});

test('what only a developer can mend is thrown with a sentence, and not handed out as an outcome', async () => {
  const mistakes = [
    ['unknown-call', undefined, /^auction\.lots: this world has no such call/],
    ['bad-arguments', 'args.gold must be an integer', /args\.gold must be an integer$/],
    ['faulty-call', undefined, /`bluemarble status` shows the exception$/],
  ] as const;
  for (const [reason, detail, sentence] of mistakes) {
    const answer: Outcome<unknown> = { kind: 'rejected', reason, ...(detail === undefined ? {} : { detail }) };
    await assert.rejects(faced(answer).me.auction.lots(), (error) => {
      assert.ok(error instanceof CallError);
      assert.equal(error.reason, reason);
      assert.match(error.message, sentence);
      return true;
    });
  }
});

/** Skips the frames of Node's task queue, which depend on what ran before. */
function firstFrameOf({ stack = '' }: Error): string {
  const [, ...frames] = stack.split('\n');
  return frames.find((frame) => !frame.includes('node:internal/process/task_queues')) ?? '';
}

test("the check of stacks doesn't skip a frame of the client", async () => {
  const failed = (): Error => new CallError('auction.lots', failed);
  const { me } = faced({ kind: 'rejected', reason: 'too-low' }, { failed });
  await assert.rejects(me.auction.lots().orThrow(), (error: Error) => firstFrameOf(error).includes('facing.ts'));
});

test('after many calls of one name, an error still leads to the line that awaits the call', async () => {
  const refused = faced({ kind: 'rejected', reason: 'too-low' }).me;
  const faulty = faced({ kind: 'rejected', reason: 'faulty-call' }).me;
  async function bidInTheGame(): Promise<void> {
    await refused.auction.bid({ lot: 1, gold: 5 }).orThrow();
  }
  async function lookInTheGame(): Promise<void> {
    await faulty.auction.lots();
  }
  for (const play of [bidInTheGame, lookInTheGame]) {
    for (let round = 0; round < 20; round++) {
      // Half of the calls begin in Node's tick queue, which adds its own frame to their stacks.
      await new Promise((resolve) => (round % 2 === 0 ? process.nextTick(resolve) : setImmediate(resolve)));
      await assert.rejects(play(), (error) => {
        assert.ok(error instanceof CallError);
        const first = firstFrameOf(error);
        assert.equal(error.stack?.split('\n')[0], `CallError: ${error.message}`);
        assert.match(first, new RegExp(`${round === 19 ? 'async ' : ''}${play.name} .*facing\\.test\\.ts`));
        return true;
      });
    }
  }
});

test('a call of a log that has no room for its events may be made again later', async () => {
  assert.equal(
    (await faced({ kind: 'rejected', reason: 'too-many-events-wait' }).me.auction.lots()).kind,
    'unavailable',
  );
});

test('a carrier has its say about every error that is thrown', async () => {
  const failed = (error: CallError): Error => new Error(`seed 7: ${error.message}`);
  const { me } = faced({ kind: 'rejected', reason: 'too-low' }, { failed });
  await assert.rejects(me.auction.lots().orThrow(), { message: 'seed 7: auction.lots was rejected: too-low' });
  const faulty = faced({ kind: 'rejected', reason: 'faulty-call' }, { failed });
  await assert.rejects(faulty.me.auction.lots(), { message: /^seed 7: auction\.lots: the feature's code threw/ });
});

test('pushes are heard by their names until the listener is taken off', () => {
  const { me, listeners } = faced({ kind: 'uncertain' });
  const heard: unknown[] = [];
  const stop = me.auction.outbid.on(({ gold }) => heard.push(gold));
  me.chat.said.on(({ text }) => heard.push(text));
  listeners.get('auction.outbid')?.({ lot: 1, gold: 9 });
  // The first release sends it so.
  listeners.get('chat')?.({ text: 'hello' });
  listeners.get('chat.said')?.({ text: "of a studio's own chat" });
  assert.deepEqual(heard, [9, 'hello', "of a studio's own chat"]);
  stop();
  assert.ok(!listeners.has('auction.outbid'));
});

test('a query is watched with or without arguments, until the listener is taken off', () => {
  const { me, watched } = faced({ kind: 'uncertain' });
  const seen: unknown[] = [];
  const stop = me.auction.lots.watch((lots) => seen.push(lots.length));
  me.auction.find.watch({ lot: 3 }, (lot) => seen.push(lot?.title));
  me.auction.page.watch((lots) => seen.push(lots));
  assert.deepEqual(
    watched.map(({ call, args }) => [call, args]),
    [
      ['auction.lots', {}],
      ['auction.find', { lot: 3 }],
      ['auction.page', {}],
    ],
  );
  watched[0]?.notify({ kind: 'done', value: [1, 2] });
  watched[1]?.notify({ kind: 'done', value: { title: 'a rope' } });
  assert.deepEqual(seen, [2, 'a rope']);
  stop();
  assert.equal(watched.length, 2);
});

test('a watched query that refuses or fails says why to the second listener, and a mistake to the program if there is none', async () => {
  const { me, watched } = faced({ kind: 'uncertain' });
  const errors: CallError[] = [];
  me.auction.find.watch(
    { lot: 3 },
    () => assert.fail(),
    (error) => errors.push(error),
  );
  watched[0]?.notify({ kind: 'rejected', reason: 'no-such-lot' });
  assert.deepEqual(
    errors.map(({ message }) => message),
    ['auction.find was rejected: no-such-lot'],
  );
  watched[0]?.notify({ kind: 'rejected', reason: 'faulty-call' });
  assert.match(errors[1]?.message ?? '', /the feature's code threw/);
});

test('a mistake in what a program watches ends as an unhandled rejection if nothing listens for it', () => {
  const program = `import { facing } from ${JSON.stringify(new URL('../../src/client/facing.ts', import.meta.url).href)};
    const me = facing({ watch: (call, args, tell) => ['no-such-lot', 'unknown-call'].forEach((reason) => tell({ kind: 'rejected', reason })) }, {});
    me.auction.lots.watch(() => {});`;
  const { status, stderr } = spawnSync(
    process.execPath,
    [...process.execArgv, '--input-type=module', '--eval', program],
    { encoding: 'utf8' },
  );
  assert.equal(status, 1);
  assert.match(stderr, /auction\.lots: this world has no such call/);
});

test('a player can be handed through an await, and has a session beside the features', async () => {
  const { me } = faced({ kind: 'uncertain' });
  assert.equal(await Promise.resolve(me), me);
  assert.equal(me.session.player, 7);
  assert.equal(me.auction, me.auction);
});
