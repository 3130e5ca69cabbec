// `appleStore` talks to a stand-in for Apple on loopback, through the package `@apple/app-store-server-library`.
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { appleStore } from 'bluemarble';
import { APP, createSigner, openApple } from '../../support/stores/apple.ts';
import { encodedPart, partsOf, TAG, using } from '../../support/stores/stand-in.ts';

async function open(t: TestContext) {
  const apple = await openApple(t);
  const store = appleStore(apple.options);
  return { apple, store, shop: using(store, apple.secrets) };
}

test('a transaction has its tag and price, and a restored one keeps its ID', async (t) => {
  const { apple, shop } = await open(t);
  const [{ transactionId: id }, notice] = apple.sell({
    appAccountToken: TAG.toUpperCase(),
    type: 'Non-Consumable',
    purchaseDate: 7,
  });
  assert.deepEqual(await shop.notified(notice), [id]);
  apple.drop(/transactions/);
  await assert.rejects(shop.ask(id), { code: 'STORE_UNREACHABLE' });
  assert.deepEqual(await shop.ask(id), {
    ...{ id, receipt: id, state: 'paid', tag: TAG, sku: 'gems.550', quantity: 1, isSandbox: false },
    ...{ price: { amount: 499, currency: 'USD' }, boughtAtMs: 7, refundedAmount: 0, refundedQuantity: 0 },
  });
  const [restored] = apple.sell({ originalTransactionId: id, price: 800_000, currency: 'JPY' });
  assert.partialDeepStrictEqual(await shop.ask(restored.transactionId), { id, price: { amount: 800 } });
});

test('a purchase in the sandbox says so, also while the production refuses an unreleased app', async (t) => {
  const { apple, store, shop } = await open(t);
  const [{ transactionId: id }, notice] = apple.sell({ environment: 'Sandbox' });
  const [real] = apple.sell();
  assert.deepEqual(await shop.notified(notice), [id]);
  for (apple.isReleased of [true, false])
    assert.partialDeepStrictEqual(await shop.ask(id), { id: `sandbox-${id}`, state: 'paid', isSandbox: true });
  // The sandbox's list would hide the real refunds of this time.
  await assert.rejects(shop.changes(), { code: 'CHECK_APPLE_KEY' });
  const underDev = { secrets: apple.secrets, signal: t.signal, isRealWorld: false };
  const listed = await store.changes({ sinceMs: 0, untilMs: Date.now() + 1_000, page: null }, underDev);
  assert.deepEqual(listed.orders, [{ receipt: id, news: 'paid' }]);
  await assert.rejects(shop.ask(real.transactionId), { code: 'CHECK_APPLE_KEY', status: 401 });
});

test('only a notification that Apple has signed for this app counts, and never one from Xcode', async (t) => {
  const { apple, shop } = await open(t);
  const [[sold, genuine], stranger] = [apple.sell(), await createSigner()];
  const [head, , signature] = String(JSON.parse(genuine.body).signedPayload).split('.');
  const { claims } = partsOf(JSON.parse(genuine.body).signedPayload);
  const altered = (environment: string) => {
    const payload = encodedPart({ ...claims, notificationType: 'REFUND', data: { ...claims.data, environment } });
    return { body: JSON.stringify({ signedPayload: `${head}.${payload}.${signature}` }), headers: {} };
  };
  const forgeries = [
    ...['Production', 'Sandbox', 'Xcode', 'LocalTesting'].map(altered),
    ...['Xcode', 'LocalTesting'].map((environment) => apple.notice('REFUND', sold, { environment })),
    apple.notice('REFUND', sold, {}, stranger),
    apple.notice('REFUND', sold, { bundleId: 'com.example.other' }),
    apple.notice('REFUND', sold, { appAppleId: 124 }),
    ...['', '{}', 'null', '{"signedPayload":"a.b.c"}'].map((body) => ({ body, headers: {} })),
  ];
  for (const notice of forgeries) assert.partialDeepStrictEqual(await shop.notified(notice), { reason: 'forged' });
  assert.deepEqual(await shop.notified(apple.notice('TEST', sold)), []);
  // By default, only Apple's own root counts. This check asks nobody.
  assert.partialDeepStrictEqual(await using(appleStore(APP), {}).notified(genuine), { reason: 'forged' });
});

test('an answer pays nothing if it has another signer, app or environment', async (t) => {
  const { apple, shop } = await open(t);
  const others = [{ bundleId: 'com.example.other' }, { environment: 'Xcode' }, { environment: 'LocalTesting' }];
  const refused = { code: 'CHECK_APPLE_SIGNATURE' };
  for (const other of others) await assert.rejects(shop.ask(apple.sell(other)[0].transactionId), refused);
  const [sold] = apple.sell();
  apple.signer = await createSigner();
  await assert.rejects(shop.ask(sold.transactionId), refused);
});

test("a family's copy, a subscription and a player's own text are no orders", async (t) => {
  const { apple, shop } = await open(t);
  const others = [{ inAppOwnershipType: 'FAMILY_SHARED' }, { type: 'Auto-Renewable Subscription' }];
  for (const id of [...others.map((other) => apple.sell(other)[0].transactionId), '1'])
    assert.equal(await shop.state(id), 'no-such-order');
  apple.requests.length = 0;
  for (const text of ['', '../notifications/test', '1?b', 'a.b.c'])
    assert.equal(await shop.state(text), 'no-such-order');
  assert.deepEqual(apple.requests, []);
});

test("refunds show, and only Apple's history reverses one", async (t) => {
  const { apple, shop } = await open(t);
  const after = async (notice: Parameters<typeof shop.notified>[0]) => shop.ask(String(await shop.notified(notice)));
  const [[sold], [other]] = [apple.sell({ quantity: 2, price: 9_980 }), apple.sell()];
  const part = { state: 'paid', refundedAmount: 749, refundedQuantity: 1 };
  assert.partialDeepStrictEqual(await after(apple.refund(sold, 75_000)), part);
  assert.partialDeepStrictEqual(await after(apple.refund(sold)), { state: 'refunded' });
  for (let count = 0; count < 20; count++) apple.sell();
  const reversal = apple.reverseRefund(sold);
  assert.partialDeepStrictEqual(await after(reversal), { id: sold.transactionId, state: 'reinstated' });
  assert.equal(await shop.state(`reversed-${other.transactionId}`), 'paid');
  apple.refund(sold);
  assert.partialDeepStrictEqual(await after(reversal), { state: 'refunded' });
  const pages = await shop.changes();
  assert.deepEqual(
    pages.map(({ length }) => length),
    [20, 6],
  );
  assert.deepEqual(pages[1]?.at(-2), { receipt: `reversed-${sold.transactionId}`, news: 'other' });
});

test('a key may have lost its line breaks, and a wrong one fails the try', async (t) => {
  const { apple, store } = await open(t);
  const [{ transactionId: id }] = apple.sell();
  const withKey = (more: object) => using(store, { ...apple.secrets, ...more });
  assert.equal(await withKey({ APPLE_KEY: apple.secrets.APPLE_KEY.replaceAll('\n', '\\n') }).state(id), 'paid');
  for (const wrong of [{ APPLE_KEY: 'no key' }, { APPLE_KEY_ID: 'OTHER' }])
    await assert.rejects(withKey(wrong).ask(id), { code: 'CHECK_APPLE_KEY' });
  assert.throws(() => appleStore({ ...APP, address: apple.address }), /both address and sandboxAddress/);
});
