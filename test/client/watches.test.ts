// What a client does with the results and changes that it watches, over links that come and go.
import assert from 'node:assert/strict';
import test from 'node:test';
import type { Outcome } from '../../src/base/errors.ts';
import { Watches, type WatchLink } from '../../src/client/watches.ts';
import type { WatchedFrame } from '../../src/wire/clients/live-queries.ts';

class ScriptedLink implements WatchLink {
  readonly asked: (readonly [string, unknown])[] = [];
  answer: Outcome<unknown> = { kind: 'done', value: null };
  later: (() => void)[] = [];
  #push: (value: unknown) => void = () => {};
  #state: (state: string) => void = () => {};

  ask(call: string, args: unknown): Promise<Outcome<unknown>> {
    this.asked.push([call, args]);
    return Promise.resolve(this.answer);
  }

  on(push: string, listener: (value: unknown) => void): void {
    if (push === 'watched') this.#push = listener;
  }

  onState(listener: (state: string) => void): void {
    this.#state = listener;
  }

  after(_ms: number, then: () => void): void {
    this.later.push(then);
  }

  push(frame: WatchedFrame): void {
    this.#push(frame);
  }

  /** Breaks, and is another one. */
  async breaks(): Promise<void> {
    await settled();
    this.#state('connecting');
    this.#state('ready');
  }
}

async function settled(): Promise<void> {
  for (let turn = 0; turn < 5; turn++) await Promise.resolve();
}

function watching(): { readonly link: ScriptedLink; readonly watches: Watches; readonly seen: unknown[] } {
  const link = new ScriptedLink();
  return { link, watches: new Watches(link), seen: [] };
}

test('two listeners of one query are one watch, and both hear the result and each change of it', async () => {
  const { link, watches, seen } = watching();
  const stop = watches.watch('auction.lots', {}, (shown) => seen.push(['one', shown]));
  link.push({ as: 1, watch: 17, state: 'a', value: ['rope'] });
  const stopOther = watches.watch('auction.lots', {}, (shown) => seen.push(['other', shown]));
  await settled();
  link.push({
    watch: 17,
    state: 'b',
    gone: [0],
    put: [
      [0, 'lamp'],
      [1, 'map'],
    ],
  });
  link.push({ watch: 99, state: 'c', value: [] });
  assert.deepEqual(seen, [
    ['one', { kind: 'done', value: ['rope'] }],
    ['other', { kind: 'done', value: ['rope'] }],
    ['one', { kind: 'done', value: ['lamp', 'map'] }],
    ['other', { kind: 'done', value: ['lamp', 'map'] }],
  ]);
  stop();
  stop();
  assert.equal(link.asked.length, 1);
  stopOther();
  assert.deepEqual(link.asked, [
    ['watch', { as: 1, call: 'auction.lots', args: {}, state: null, edits: true }],
    ['unwatch', { as: 1 }],
  ]);
});

test('a new link is told what is here: an unchanged result is not told again, and changes go on from it', async () => {
  const { link, watches, seen } = watching();
  watches.watch('auction.lots', {}, (shown) => seen.push(shown.kind === 'done' && shown.value));
  link.push({ as: 1, watch: 17, state: 'a', value: ['rope'] });
  await link.breaks();
  assert.deepEqual(link.asked.at(-1), ['watch', { as: 1, call: 'auction.lots', args: {}, state: 'a', edits: true }]);
  link.push({ watch: 17, state: 'x', value: ['of another query at the new gateway'] });
  link.push({ as: 1, watch: 4, state: 'a' });
  link.push({ watch: 4, state: 'b', gone: [], put: [[1, 'lamp']] });
  assert.deepEqual(seen, [['rope'], ['rope', 'lamp']]);
});

test("a gateway that can't watch yet is asked again, and a refusal is told once", async () => {
  const { link, watches, seen } = watching();
  link.answer = { kind: 'rejected', reason: 'unknown-call' };
  watches.watch('auction.lots', {}, (shown) => seen.push(shown));
  await settled();
  assert.deepEqual([seen, link.later.length], [[], 1]);
  link.answer = { kind: 'rejected', reason: 'not-watchable' };
  for (const then of link.later.splice(0)) then();
  await settled();
  assert.deepEqual(
    [seen, link.later.length, link.asked.length],
    [[{ kind: 'rejected', reason: 'not-watchable' }], 0, 2],
  );
});

test('what was given up while it was under way is ended at the gateway', () => {
  const { link, watches } = watching();
  watches.watch('auction.lots', {}, () => assert.fail())();
  link.push({ as: 1, watch: 17, state: 'a', value: [] });
  assert.deepEqual(link.asked.slice(1), [
    ['unwatch', { as: 1 }],
    ['unwatch', { as: 1 }],
  ]);
});

test('a listener that sorts its list or throws spoils nothing for the others, nor the next result', () => {
  const { link, watches, seen } = watching();
  watches.watch('auction.lots', {}, (shown) => {
    if (shown.kind === 'done') (shown.value as number[]).reverse();
    throw new Error('the page broke');
  });
  watches.watch('auction.lots', {}, (shown) => seen.push(shown.kind === 'done' && shown.value));
  assert.throws(() => link.push({ as: 1, watch: 17, state: 'a', value: [1, 2, 3] }), /the page broke/);
  assert.throws(() => link.push({ watch: 17, state: 'b', gone: [0], put: [] }), /the page broke/);
  assert.deepEqual(seen, [
    [1, 2, 3],
    [2, 3],
  ]);
});

test('a new link gets the arguments of the first one, though the game has changed its object since', async () => {
  const { link, watches } = watching();
  const args = { page: 1 };
  watches.watch('auction.lots', args, () => {});
  args.page = 2;
  await link.breaks();
  assert.deepEqual(link.asked.at(-1), [
    'watch',
    { as: 1, call: 'auction.lots', args: { page: 1 }, state: null, edits: true },
  ]);
});

test('a listener that joins never hears an older result after a newer one', async () => {
  const { link, watches, seen } = watching();
  watches.watch('auction.lots', {}, () => {});
  link.push({ as: 1, watch: 17, state: 'a', value: 'old' });
  watches.watch('auction.lots', {}, (shown) => seen.push(shown.kind === 'done' && shown.value));
  link.push({ watch: 17, state: 'b', value: 'new' });
  await settled();
  assert.deepEqual(seen, ['new']);
});
