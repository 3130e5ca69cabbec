// `googleStore` talks to a stand-in for Google on loopback, through the package `@googleapis/androidpublisher`.
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { inspect } from 'node:util';
import { googleStore } from 'bluemarble';
import { openGoogle, PACKAGE_NAME, playError } from '../../support/stores/google.ts';
import { TAG, using } from '../../support/stores/stand-in.ts';

async function open(t: TestContext, packageName = PACKAGE_NAME) {
  const play = await openGoogle(t);
  const store = googleStore({ packageName, address: play.address });
  return { play, store, shop: using(store, play.secrets) };
}

test('a purchase has one ID by its token and by its order, and is consumed once though the answer is lost', async (t) => {
  const { play, shop } = await open(t);
  const { token, orderId = '', notice } = play.sell({ tag: TAG, quantity: 2 });
  assert.deepEqual(await shop.notified(notice), [token]);
  const order = {
    ...{ id: orderId, receipt: token, state: 'paid', tag: TAG, sku: 'gems_550', quantity: 2, isSandbox: false },
    ...{ price: { amount: 998, currency: 'USD' }, refundedAmount: 0, refundedQuantity: 0, isFinished: false },
    boughtAtMs: Date.parse('2026-05-01T14:06:12Z'),
  };
  assert.deepEqual([await shop.ask(token), await shop.ask(orderId)], [order, order]);
  play.drop(/:consume/);
  await assert.rejects(async () => shop.finish(order), { code: 'STORE_UNREACHABLE' });
  await shop.finish(order);
  assert.deepEqual(await shop.ask(token), { ...order, isFinished: true });
  const counts = [/:consume/, /POST \/token/].map((kind) => play.requests.filter((each) => kind.test(each)).length);
  assert.deepEqual(counts, [1, 1]);
});

test('a pending purchase is open, a test says so, and a promo code has a lasting ID', async (t) => {
  const { play, shop } = await open(t);
  const slow = play.sell({ state: 'PENDING', wasPaid: false });
  await shop.finish({ receipt: slow.token, sku: 'gems_550' });
  assert.deepEqual([await shop.state(slow.token), slow.isConsumed], ['open', false]);
  slow.state = 'CANCELLED';
  assert.equal(await shop.state(slow.token), 'failed');
  assert.partialDeepStrictEqual(await shop.ask(play.sell({ isTest: true }).token), { state: 'paid', isSandbox: true });
  // The manual's former recipe put the player's number here.
  const { token } = play.sell({ orderId: undefined, tag: '7' });
  const promo = await shop.ask(token);
  assert.ok('id' in promo && /^[\da-f]{64}$/.test(promo.id));
  assert.partialDeepStrictEqual(promo, { state: 'paid', tag: null, price: null });
  assert.partialDeepStrictEqual(await shop.ask(`${token}.`), { id: promo.id }, 'another spelling has the same ID');
  const next = await shop.ask(play.sell({ orderId: undefined, tag: '7' }).token);
  assert.ok('id' in next && next.id !== promo.id);
});

test('partial refunds, refunds and late chargebacks show', async (t) => {
  const { play, shop } = await open(t);
  const after = async (notice: Parameters<typeof shop.notified>[0]) => shop.ask(String(await shop.notified(notice)));
  const three = play.sell({ quantity: 3 });
  const part = { state: 'paid', refundedQuantity: 1, refundedAmount: 499 };
  assert.partialDeepStrictEqual(await after(play.refund(three, 1)), part);
  assert.partialDeepStrictEqual(await after(play.refund(three, 2)), { id: three.orderId, state: 'refunded' });
  assert.equal(await shop.state(play.sell({ refunded: 1 }).token), 'refunded', 'a refund that revokes nothing');
  const old = play.sell({ isForgotten: true });
  assert.equal(await shop.state(old.orderId ?? ''), 'no-such-order');
  assert.partialDeepStrictEqual(await after(play.refund(old, 1, 'CHARGEBACK')), { id: old.orderId, state: 'disputed' });
});

test('the list of refunds has pages, and reaches back as far as Google allows', async (t) => {
  const { play, shop } = await open(t);
  const sold = Array.from({ length: 12 }, () => play.sell({ quantity: 2 }));
  for (const each of sold) play.refund(each, 1);
  const pages = await shop.changes();
  assert.deepEqual([pages.length, pages.flat()], [2, sold.map(({ orderId }) => ({ receipt: orderId, news: 'other' }))]);
});

test('a push counts only from our own service account, for this app', async (t) => {
  const { play, shop } = await open(t);
  const news = { oneTimeProductNotification: { purchaseToken: 'token' } };
  const forgeries = [
    { ...play.push(news), headers: {} },
    { ...play.push(news), headers: { authorization: 'Bearer a.b.c' } },
    play.push(news, {}, play.strangersKey),
    play.push(news, { email: 'stranger@example.iam.gserviceaccount.com' }),
    play.push(news, { email_verified: false }),
    play.push(news, { aud: 'https://another.example.com/' }),
    play.push(news, { iat: 1_000, exp: 4_600 }),
  ];
  for (const notice of forgeries) assert.partialDeepStrictEqual(await shop.notified(notice), { reason: 'forged' });
  assert.deepEqual(await shop.notified(play.push({ ...news, packageName: 'com.example.other' })), []);
  assert.deepEqual(await shop.notified(play.push({ testNotification: {} })), []);
});

test("a player's text is never a path, and an unknown token is no order", async (t) => {
  const { play, shop } = await open(t);
  for (const text of ['', '.', '..', '../orders', 'a:consume', 'a?b'])
    assert.equal(await shop.state(text), 'no-such-order');
  assert.deepEqual(play.requests, []);
  assert.deepEqual([await shop.state('forged'), await shop.state('GPA.1')], ['no-such-order', 'no-such-order']);
});

test('a wrong app, a refused key or a broken Google fails the try, and no error has the key', async (t) => {
  const { play, store, shop } = await open(t);
  const { token } = play.sell();
  await assert.rejects((await open(t, 'com.example.typo')).shop.ask(token), { code: 'CHECK_PACKAGE_NAME' });
  const { PLAY_ACCOUNT: account } = play.secrets;
  for (const PLAY_ACCOUNT of [account.replace('shop@', 'other@'), account.slice(0, -2), '{}']) {
    const error = await using(store, { PLAY_ACCOUNT })
      .ask(token)
      .catch((cause: unknown) => cause);
    assert.partialDeepStrictEqual({ ...Object(error) }, { code: 'CHECK_PLAY_ACCOUNT' });
    assert.doesNotMatch(inspect(error, { depth: null }), /PRIVATE|assertion/);
  }
  play.fail(/orders/, playError(503, 'backendError'));
  await assert.rejects(shop.ask(token), { code: 'STORE_FAILED', status: 503 });
  assert.equal(await using(store, { PLAY_ACCOUNT: btoa(account) }).state(token), 'paid');
});
