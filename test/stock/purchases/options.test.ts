// `purchases()` refuses options that would sell the wrong goods, and only this world can make its tags.
import assert from 'node:assert/strict';
import test from 'node:test';
import { feature, holdings, world } from 'bluemarble';
import { purchases } from 'bluemarble/stock';
import { tryEffect } from '../../../src/services/sagas/effect-try.ts';
import type { Answer } from '../../../src/services/sagas/step-answer.ts';
import { mayBeOurs, numberInTag, numberOf, playerIn, tagOf } from '../../../src/stock/purchases/order-tags.ts';
import { fromJsonBytes, hasEffects, toJsonBytes } from '../../../src/world/sagas/effects.ts';
import { TestStore } from '../../support/test-store.ts';

const stores = { web: new TestStore('web').store };
const purse = { gives: { gold: 1 }, web: 'purse' };

test('each wrong option gets a sentence that says what to write', () => {
  const wrong: readonly (readonly [unknown, RegExp])[] = [
    [{ stores, products: {} }, /1 to 1000 products/],
    [{ stores, products: { purse }, tradableAfter: '7 d' }, /untradeable/],
    [{ stores: { web: {} }, products: { purse } }, /is no store/],
    [{ stores: { 'my store': stores.web }, products: { a: { gives: {}, 'my store': 'a' } } }, /can't name a store/],
    [{ stores: { find: stores.web }, products: { a: { gives: {}, find: 'a' } } }, /can't name a store/],
    [{ stores, products: { purse: { gives: {} } } }, /no store sells/],
    [{ stores, products: { purse: { ...purse, stripe: 'a' } } }, /has no option "stripe"/],
    [{ stores, products: { purse, sack: purse } }, /own listing/],
    [{ stores, products: { purse: { ...purse, gives: { gems: 5 } } } }, /has no option "gems"/],
    [{ stores, products: { purse: { ...purse, gives: { gold: -1 } } } }, /whole amounts/],
    [{ stores, products: { purse: { ...purse, gives: { stacks: { gems: 0.5 } } } } }, /whole amounts/],
    [{ stores, products: { purse: { ...purse, gives: { items: 'mount' } } } }, /list of kinds/],
  ];
  for (const [options, sentence] of wrong) assert.throws(() => purchases(options as never), sentence);
});

test('a world refuses a product whose goods its catalogue lacks', () => {
  const game = feature('linearizable', { goods: holdings.with({ kinds: [{ kind: 'mount' }], currencies: ['gems'] }) });
  const selling = (gives: object) => ({ stock: [purchases({ products: { pack: { gives } } })] });
  assert.throws(() => world({}, selling({ stacks: { gems: 1 } })), /currency "gems"/);
  assert.throws(() => world({ game }, selling({ items: ['gems'] })), /numbered item "gems"/);
  assert.throws(() => world({ game }, selling({ stacks: { mount: 1 } })), /currency "mount"/);
  world({ game }, selling({ stacks: { gems: 1 }, items: ['mount'] }));
});

test('a tag names its player in this world alone, and no changed digit passes', () => {
  const [ours, theirs] = [new Uint8Array(16).fill(1), new Uint8Array(16).fill(2)];
  for (const player of [1, 2 ** 32 - 1]) {
    const number = numberOf(ours, player, 77);
    const tag = tagOf(ours, number);
    assert.match(tag, /^[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-8[\da-f]{3}-[\da-f]{12}$/);
    assert.deepEqual([numberInTag(ours, tag), playerIn(number), mayBeOurs(ours, number)], [number, player, true]);
    assert.deepEqual([numberInTag(theirs, tag), mayBeOurs(theirs, number)], [undefined, false]);
    for (let at = 0; at < tag.length; at++)
      assert.equal(numberInTag(ours, tag.slice(0, at) + (tag[at] === '1' ? '2' : '1') + tag.slice(at + 1)), undefined);
  }
  for (const text of ['', '7', '-1', '9'.repeat(20), 'x']) assert.equal(mayBeOurs(ours, text), false);
});

test('stores keep tags for years, so their layout stays', () => {
  const key = new Uint8Array(16).fill(1);
  assert.equal(tagOf(key, numberOf(key, 7, 77)), 'bea6a51f-8412-49d0-8000-000777e0004d');
});

test("a real world's node never pretends, even without any key, and reports a sandbox as such", async () => {
  const store = new TestStore('web');
  const effectsOf = (options: object) => world({}, { stock: [purchases(options as never)] }).find(hasEffects)?.effects;
  const [bare, real] = [
    effectsOf({ products: { purse: { gives: {} } } }),
    effectsOf({ stores: { web: store.store }, products: { purse } }),
  ];
  const tried = (effects: typeof real, call: string, input: object, secret?: string) =>
    new Promise<Answer>((resolve) => {
      const host = { logsMessages: false, secret: () => secret, contain: <Result>(run: () => Result) => run() };
      const clock = { monotonicMs: () => 0, wakeAt: () => () => {} };
      tryEffect(
        effects?.get(`purchases.${call}`),
        { call, key: 'key', args: toJsonBytes(input) },
        { effects: host, clock },
        resolve,
      );
    });
  const order = { player: 1, order: 1, number: '1', tag: 'a', product: 'purse' };
  assert.equal((await tried(bare, 'pretendBegin', order)).reason, 'store-refused');
  assert.equal((await tried(bare, 'pretendStore', { order: 1, news: 'pay' })).reason, 'real-world');
  assert.match((await tried(real, 'webBegin', order)).reason, /lacks STORE_KEY/);
  const receipt = store.sell('purse', { isSandbox: true });
  const { value } = await tried(real, 'webAsk', { receipt, askedAtMs: 0 }, 'key');
  assert.partialDeepStrictEqual(fromJsonBytes(value), { state: 'paid', needsTester: true });
});

test("a real world's status reports a shop without stores", () => {
  const troubleOf = (options: object) =>
    [
      ...(world({}, { stock: [purchases(options as never)] })
        .find(hasEffects)
        ?.effects.values() ?? []),
    ]
      .map(({ realTrouble }) => realTrouble ?? '')
      .join('');
  assert.match(troubleOf({ products: { purse: { gives: {} } } }), /has no stores/);
  assert.equal(troubleOf({ stores: { web: new TestStore('web').store }, products: { purse } }), '');
});
