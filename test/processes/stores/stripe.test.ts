// `stripeStore` talks to a stand-in for Stripe on loopback, through the package `stripe`.
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { inspect } from 'node:util';
import { stripeStore } from 'bluemarble';
import { TAG, using } from '../../support/stores/stand-in.ts';
import { openStripe, signedByStripe } from '../../support/stores/stripe.ts';

const listing = 'price_gems';

async function open(t: TestContext) {
  const stripe = await openStripe(t);
  const store = stripeStore({ returnTo: 'https://play.example.com/', address: stripe.address });
  const shop = using(store, stripe.secrets);
  const begin = async (price = listing): Promise<string> => {
    const begun = await shop.begin({ listing: price, key: `key-${stripe.sessions.size}` });
    return 'receipt' in begun ? String(begun.receipt) : begun.reason;
  };
  return { stripe, store, shop, begin };
}

test('a lost answer opens no second Checkout, and the order is found by its payment too', async (t) => {
  const { stripe, shop } = await open(t);
  stripe.drop(/POST/);
  await assert.rejects(shop.begin({ listing }), { code: 'STORE_UNREACHABLE' });
  const begun = await shop.begin({ listing });
  assert.ok('address' in begun && begun.address?.startsWith('https://checkout.example.com/'));
  const [id = '', ...others] = stripe.sessions.keys();
  assert.deepEqual([begun.receipt, others, await shop.state(id)], [id, [], 'open']);
  assert.deepEqual(await shop.notified(stripe.pay(id)), [id]);
  const order = { id, payment: 'pi_live_a0', state: 'paid', tag: TAG, sku: listing, isSandbox: false };
  for (const receipt of [id, order.payment])
    assert.deepEqual(await shop.ask(receipt), { ...order, price: { amount: 499, currency: 'USD' }, refundedAmount: 0 });
});

test('a finished Checkout stays open until its money arrives', async (t) => {
  const { stripe, shop, begin } = await open(t);
  const [arrives = '', bounces = '', expires = ''] = [await begin(), await begin(), await begin()];
  for (const id of [arrives, bounces]) stripe.payLater(id);
  assert.deepEqual(await Promise.all([arrives, bounces].map(shop.state)), ['open', 'open']);
  const notices = [stripe.settle(arrives, true), stripe.settle(bounces, false), stripe.expire(expires)];
  assert.deepEqual((await Promise.all(notices.map(shop.notified))).flat(), [arrives, bounces, expires]);
  assert.deepEqual(await Promise.all([arrives, bounces, expires].map(shop.state)), ['paid', 'failed', 'failed']);
});

test('refunds and disputes show, and so do their reversals', async (t) => {
  const { stripe, shop, begin } = await open(t);
  const [refunded, disputed] = [await begin(), await begin()];
  for (const id of [refunded, disputed]) stripe.pay(id);
  const after = async (notice: Parameters<typeof shop.notified>[0]) => shop.ask(String(await shop.notified(notice)));
  assert.partialDeepStrictEqual(await after(stripe.refund(refunded, 100)), { state: 'paid', refundedAmount: 100 });
  assert.partialDeepStrictEqual(await after(stripe.refund(refunded, 399)), { id: refunded, state: 'refunded' });
  assert.partialDeepStrictEqual(await after(stripe.failRefunds(refunded)), { state: 'reinstated', refundedAmount: 0 });
  const states = { warning_needs_response: 'paid', needs_response: 'disputed', lost: 'disputed', won: 'reinstated' };
  for (const [status, state] of Object.entries(states))
    assert.partialDeepStrictEqual(await after(stripe.dispute(disputed, status)), { id: disputed, state });
});

test('prices count the smallest unit by ISO 4217, and the test mode shows as a sandbox', async (t) => {
  const { stripe, shop, begin } = await open(t);
  stripe.isLive = false;
  assert.partialDeepStrictEqual(await shop.ask(await begin('price_yen')), { price: { amount: 500 }, isSandbox: true });
  assert.partialDeepStrictEqual(await shop.ask(await begin('price_krona')), { price: { amount: 700 } });
  assert.equal(await begin('price_unknown'), 'store-refused');
});

test("the account's other sales are no orders, even with a player's tag", async (t) => {
  const { stripe, shop, begin } = await open(t);
  const id = await begin();
  Object.assign(stripe.sessions.get(id)?.fields ?? {}, { metadata: {} });
  assert.deepEqual(await shop.notified(stripe.pay(id)), []);
  for (const receipt of [id, 'pi_live_a0', 'pi_other', 'cs_other'])
    assert.equal(await shop.state(receipt), 'no-such-order');
  stripe.requests.length = 0;
  for (const text of ['', '../customers', 'cs_a/expire', 'cs_a?b'])
    assert.equal(await shop.state(text), 'no-such-order');
  assert.deepEqual(stripe.requests, []);
});

test('a webhook counts only with its own bytes, our secret and a recent time', async (t) => {
  const { stripe, shop, begin } = await open(t);
  const genuine = stripe.pay(await begin());
  const event = JSON.parse(genuine.body);
  const forgeries = [
    { ...genuine, body: JSON.stringify(event) },
    { ...genuine, headers: {} },
    { ...genuine, body: '' },
    signedByStripe(event, 'guessed'),
    signedByStripe(event, undefined, Date.now() - 600_000),
  ];
  for (const notice of forgeries) assert.partialDeepStrictEqual(await shop.notified(notice), { reason: 'forged' });
  assert.deepEqual(await shop.notified(signedByStripe({ type: 'customer.created', data: { object: {} } })), []);
});

test("Stripe's events bring what lost webhooks would have, page by page", async (t) => {
  const { stripe, shop, begin } = await open(t);
  const paid = [];
  for (let count = 0; count < 12; count++) paid.unshift({ receipt: await begin(), news: 'paid' });
  for (const { receipt } of paid.toReversed()) stripe.pay(receipt);
  stripe.refund('cs_live_a3');
  const pages = await shop.changes();
  assert.deepEqual([pages.length, pages.flat()], [2, [{ receipt: 'pi_live_a3', news: 'other' }, ...paid]]);
  assert.deepEqual(await shop.changes(0, Date.now() - 3_600_000), [[]]);
});

test('a refused key or a broken Stripe fails the try, and no error has the key', async (t) => {
  const { stripe, store, shop } = await open(t);
  const error = await using(store, { STRIPE_KEY: 'a-wrong-key' })
    .ask('cs_a')
    .catch((cause: unknown) => cause);
  assert.partialDeepStrictEqual({ ...Object(error) }, { code: 'CHECK_STRIPE_KEY', status: 401 });
  assert.doesNotMatch(inspect(error, { depth: null }), /a-wrong-key/);
  for (const status of [409, 429, 500]) {
    stripe.fail(/POST/, [status, { error: { type: 'api_error' } }]);
    await assert.rejects(shop.begin({ listing }), { code: 'STORE_FAILED', status });
  }
});
