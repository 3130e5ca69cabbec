// `steamStore` talks to a stand-in for Steam on loopback.
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { steamStore, type SteamStoreOptions } from 'bluemarble';
import { NOWHERE, withFetch } from '../../fuzz/with-fetch.ts';
import { using } from '../../support/stores/stand-in.ts';
import { APP_ID, openSteam } from '../../support/stores/steam.ts';

const account = '76561197972751825';
/** A double would round it. */
const number = '9007199254740993';
const listing = { item: 101, prices: { USD: 499, EUR: 599, JPY: 500, KWD: 1_250 } };

async function open(t: TestContext, options: Partial<SteamStoreOptions> = {}) {
  const steam = await openSteam(t);
  const store = steamStore({ appId: APP_ID, address: steam.address, ...options });
  return { steam, store, shop: using(store, steam.secrets) };
}

test('an approved order is charged once, though Steam drops the answers that begin and finalize it', async (t) => {
  const { steam, shop } = await open(t);
  steam.drop(/InitTxn/);
  await assert.rejects(shop.begin({ listing, number, account }), { code: 'STORE_UNREACHABLE' });
  assert.deepEqual(await shop.begin({ listing, number, account }), { receipt: number, address: null });
  assert.equal(await shop.state(number), 'open');
  steam.set(number, 'Approved');
  steam.drop(/FinalizeTxn/);
  await assert.rejects(shop.ask(number), { code: 'STORE_UNREACHABLE' });
  assert.deepEqual(await shop.ask(number), {
    ...{ id: number, payment: '1234567890123456789', state: 'paid', tag: number, sku: '101', quantity: 1, account },
    ...{ price: { amount: 499, currency: 'USD' }, isSandbox: false },
  });
  await shop.begin({ listing, number: '2', account });
  steam.set('2', 'Approved');
  assert.deepEqual(await Promise.all(['2', '2', '2'].map(shop.state)), ['paid', 'paid', 'paid']);
  assert.deepEqual(
    [...steam.orders.values()].map(({ charges }) => charges),
    [1, 1],
  );
});

test('a buyer pays in the currency of their wallet, and reads their own language', async (t) => {
  const { steam, shop } = await open(t);
  const named = { ...listing, name: { en: '550 gems', de: '550 Edelsteine' } };
  const cases = [
    ['JPY', 'de-AT', 50_000, { amount: 500, currency: 'JPY' }, ['de', '550 Edelsteine']],
    ['KWD', 'constructor', 125, { amount: 1_250, currency: 'KWD' }, ['en', '550 gems']],
    ['EUR', null, 499, { amount: 599, currency: 'EUR' }, ['en', '550 gems']],
    ['BRL', 'pt-BR', 499, { amount: 499, currency: 'USD' }, ['en', '550 gems']],
  ] as const;
  for (const [place, [wallet, language, net, price, shown]] of cases.entries()) {
    steam.wallet = wallet;
    await shop.begin({ listing: named, number: `${place + 1}`, account, language });
    assert.partialDeepStrictEqual(steam.orders.get(`${place + 1}`), { items: [{ amount: net }], shown });
    assert.partialDeepStrictEqual(await shop.ask(`${place + 1}`), { price });
  }
});

test('every way in which Steam takes money back shows, and an unknown status pays nothing', async (t) => {
  const { steam, shop } = await open(t);
  await shop.begin({ listing, account });
  const refunds = ['Refunded', 'PartialRefund', 'RefundedSuspectedFraud', 'RefundedFriendlyFraud'];
  const states = [];
  for (const status of [...refunds, 'Chargedback', 'Failed']) {
    steam.set('1', status);
    states.push(await shop.state('1'));
  }
  assert.deepEqual(states, [...refunds.map(() => 'refunded'), 'disputed', 'failed']);
  steam.set('1', 'SomethingNew');
  await assert.rejects(shop.ask('1'), { code: 'STORE_UNREADABLE' });
});

test('an answer whose values are no object is an error, and never an unknown order', async (t) => {
  const { shop } = await open(t, { address: NOWHERE });
  for (const params of [0, null, '', false]) {
    const answer = () => [200, JSON.stringify({ response: { result: 'OK', params } })] as const;
    await withFetch(answer, () => assert.rejects(shop.ask('1'), { code: 'STORE_FAILED' }));
  }
});

test("Steam refuses a player who isn't playing, and a number of somebody else", async (t) => {
  const { steam, shop } = await open(t);
  const refused = { kind: 'rejected', reason: 'store-refused' };
  await shop.begin({ listing, account });
  assert.partialDeepStrictEqual(await shop.begin({ listing, account: '76561197972751826' }), refused);
  steam.isPlaying = false;
  assert.partialDeepStrictEqual(await shop.begin({ listing, account, number: '2' }), refused);
  assert.equal(await shop.state('2'), 'no-such-order');
  steam.requests.length = 0;
  for (const text of ['', '0', '01', '1&appid=2', '9'.repeat(20)])
    assert.equal(await shop.state(text), 'no-such-order');
  assert.deepEqual(steam.requests, []);
});

test('an order in the sandbox says so, and the real store lacks it', async (t) => {
  const { steam, shop } = await open(t, { isSandbox: true });
  await shop.begin({ listing, account });
  steam.set('1', 'Approved');
  assert.partialDeepStrictEqual(await shop.ask('1'), { state: 'paid', isSandbox: true });
  const real = using(steamStore({ appId: APP_ID, address: steam.address }), steam.secrets);
  assert.equal(await real.state('1'), 'no-such-order');
});

test('the pages of a report list each order once, also if one second has many, or Steam returns fewer', async (t) => {
  const { steam, shop } = await open(t);
  const startMs = Date.parse('2026-05-01T00:00:00Z');
  const seconds = [...Array.from({ length: 30 }, (_, at) => Math.floor(at / 3)), ...Array(110).fill(20), 21, 40];
  for (const [place, second] of seconds.entries()) {
    await shop.begin({ listing, account, number: `${place + 1}` });
    steam.set(`${place + 1}`, place === 4 ? 'Chargedback' : 'Succeeded', startMs + second * 1_000);
  }
  const listed = async (untilMs: number) => (await shop.changes(startMs + 500, startMs + untilMs)).flat();
  const expected = seconds.map((_, place) => ({ receipt: `${place + 1}`, news: place === 4 ? 'other' : 'paid' }));
  assert.deepEqual(await listed(30_000), expected.slice(0, -1));
  assert.deepEqual(await listed(60_000), expected);
  steam.reportMax = 4;
  assert.deepEqual(await listed(9_000), expected.slice(0, 30));
});

test('a refused key or a broken Steam fails the try, and never denies an order', async (t) => {
  const { steam, store, shop } = await open(t);
  await assert.rejects(using(store, { STEAM_KEY: 'wrong' }).ask('1'), { code: 'CHECK_STEAM_KEY', status: 403 });
  for (const reply of [[503], [429], [200, {}], [200, { response: { result: 'Failure', error: { errorcode: 4 } } }]]) {
    steam.fail(/QueryTxn/, reply as never);
    await assert.rejects(shop.ask('1'), { code: 'STORE_FAILED' });
  }
});

test('a world file hears of a price that Steam would refuse', () => {
  const { skuOf } = steamStore({ appId: APP_ID });
  assert.throws(() => skuOf('gems' as never), /write \{ item: 101, prices/);
  assert.throws(() => skuOf({ item: 1, prices: { USD: 4.99 } }), /can't charge 4\.99 in USD/);
  assert.throws(() => skuOf({ item: 1, prices: { KRW: 5_505 } }), /in steps of 10$/);
  assert.throws(() => skuOf({ item: 1, prices: { UAH: 1_050 } }), /in steps of 100$/);
  assert.throws(() => skuOf({ item: 1, prices: { usd: 499 } }), /takes no usd/);
  assert.throws(() => steamStore({ appId: APP_ID, address: 'http://example.com' }), /must begin with https/);
});
