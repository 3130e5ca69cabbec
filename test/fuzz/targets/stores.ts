// Mutates the webhooks and the answers of the four stores' stand-ins.
//
// 1. A changed webhook is forged, or names the same orders. A signed one never throws, or its store would repeat it for days.
// 2. An answer gives a value or a `StoreError`. No change turns an unpaid order into a paid one, or a test into real money.
import assert from 'node:assert/strict';
import { appleStore } from '../../../src/adapters/stores/apple.ts';
import { googleStore } from '../../../src/adapters/stores/google.ts';
import { steamStore } from '../../../src/adapters/stores/steam.ts';
import { StoreError } from '../../../src/adapters/stores/store-requests.ts';
import { stripeStore } from '../../../src/adapters/stores/stripe.ts';
import type { Random } from '../../../src/base/random.ts';
import { NOTIFIED_MAX, RECEIPT_MAX, type Store, type StoreOrder } from '../../../src/wire/economy/stores.ts';
import { anyOf } from '../../support/odd-values.ts';
import { openApple } from '../../support/stores/apple.ts';
import { openGoogle, PACKAGE_NAME } from '../../support/stores/google.ts';
import { type Notice, TAG, using, type Venue } from '../../support/stores/stand-in.ts';
import { APP_ID, openSteam } from '../../support/stores/steam.ts';
import { openStripe, signedByStripe } from '../../support/stores/stripe.ts';
import { mutatedJson, mutatedText } from '../mutated-text.ts';
import { type Draw, judgeLater, type Verdict } from '../target.ts';
import { type Answering, inMemory, NOWHERE, withFetch } from '../with-fetch.ts';

interface Shop {
  readonly store: Store<never>;
  readonly secrets: Readonly<Record<string, string>>;
  readonly paid: string;
  readonly unpaid: readonly string[];
  /** No change of an answer may make this order real. */
  readonly inSandbox?: string;
  /** It's absent if the store doesn't sign a webhook's body. */
  readonly sealed?: Notice;
  /** Returns a mutated webhook with the store's own signature. */
  readonly signed?: (random: Random) => Notice;
}

const IN_SANDBOX = '"livemode":false';
const OPENERS = [stripeShop, steamShop, appleShop, googleShop];
const opened: Promise<readonly [Shop, Answering]>[] = [];

export const draw: Draw = async (random) => {
  const at = random.integer(0, OPENERS.length - 1);
  const [shop, answer] = await (opened[at] ??= open(OPENERS[at] ?? stripeShop));
  const isWebhook = shop.signed !== undefined && random.chance(1, 3);
  // Google's library keeps its token and its certificates, so a change in those would outlast the case.
  const answering: Answering = (request) => {
    const [status, json] = answer(request);
    const isKept = isWebhook || request.path === '/token' || json === undefined || random.chance(1, 4);
    const changed = isKept ? json : mutatedText(json, random);
    // Only this word of Stripe may make a test real.
    return [status, json?.includes(IN_SANDBOX) === true ? changed?.replaceAll('"livemode":true', IN_SANDBOX) : changed];
  };
  return () =>
    withFetch(answering, () =>
      (isWebhook ? readWebhook : anyOf(random, [readOrder, readOrder, readChanges]))(shop, random),
    );
};

async function open(opener: (venue: Venue) => Promise<Shop>): Promise<readonly [Shop, Answering]> {
  const { venue, answer } = inMemory();
  const shop = await withFetch(answer, async () => {
    const made = await opener(venue);
    // This loads the store's library before any case's time counts.
    assert.equal(await using(made.store, made.secrets).state(made.paid), 'paid');
    return made;
  });
  return [shop, answer];
}

async function readWebhook({ store, secrets, sealed, signed, paid }: Shop, random: Random): Promise<Verdict> {
  const { notified } = using(store, secrets);
  if (sealed !== undefined && random.chance(1, 2)) {
    const [name = '', value = ''] = Object.entries(sealed.headers)[0] ?? [];
    const changed =
      name !== '' && random.chance(1, 2)
        ? { headers: { [name]: mutatedText(value, random) } }
        : { body: mutatedText(sealed.body, random) };
    const receipts = (await notified({ ...sealed, ...changed })) ?? assert.fail();
    if ('reason' in receipts) return 'refused';
    assert.deepEqual(receipts, [paid]);
    return 'taken';
  }
  const receipts = (await notified(signed?.(random) ?? assert.fail())) ?? assert.fail();
  if ('reason' in receipts) return 'refused';
  assert.ok(receipts.length <= NOTIFIED_MAX);
  receipts.forEach(checkReceipt);
  return 'taken';
}

function readOrder({ store, secrets, paid, unpaid, inSandbox = paid }: Shop, random: Random): Promise<Verdict> {
  const receipt = anyOf(random, [paid, inSandbox, ...unpaid, mutatedText(paid, random)]);
  const check = ({ state, isSandbox }: StoreOrder): void => {
    if (unpaid.includes(receipt)) assert.ok(state !== 'paid' && state !== 'reinstated', `an unpaid order is ${state}`);
    if (receipt === inSandbox && receipt !== paid) assert.ok(isSandbox, 'a test has become real');
  };
  return judgeLater(
    () => using(store, secrets).ask(receipt),
    (order) => 'reason' in order || check(order),
    [StoreError],
  );
}

/** One receipt that isn't valid would fail its whole page for ever. */
function readChanges({ store, secrets }: Shop): Promise<Verdict> {
  const means = { secrets, signal: new AbortController().signal, isRealWorld: true };
  return judgeLater(
    () => store.changes({ sinceMs: 0, untilMs: Date.now() + 1_000, page: null }, means),
    ({ orders }) => orders.forEach(({ receipt }) => checkReceipt(receipt)),
    [StoreError],
  );
}

function checkReceipt(receipt: string): void {
  assert.match(receipt, new RegExp(String.raw`^[\w.-]{1,${RECEIPT_MAX}}$`));
}

async function stripeShop(venue: Venue): Promise<Shop> {
  const stripe = await openStripe(venue);
  const store = stripeStore({ returnTo: 'https://play.example.com/', address: NOWHERE });
  for (const key of ['a', 'b', 'c', 'd']) {
    stripe.isLive = key !== 'd';
    await using(store, stripe.secrets).begin({ listing: 'price_gems', key });
  }
  const [paid = '', later = '', begun = '', inSandbox = ''] = stripe.sessions.keys();
  stripe.payLater(later);
  stripe.pay(inSandbox);
  stripe.pay(paid);
  stripe.refund(paid, 100);
  stripe.dispute(paid, 'warning_closed');
  return {
    ...{ store, secrets: stripe.secrets, paid, unpaid: [later, begun], inSandbox },
    // A signature lasts five minutes.
    get sealed() {
      return signedByStripe(stripe.events[2] ?? {});
    },
    signed: (random) => signedByStripe(mutatedText(JSON.stringify(anyOf(random, stripe.events)), random)),
  };
}

async function steamShop(venue: Venue): Promise<Shop> {
  const steam = await openSteam(venue);
  const store = steamStore({ appId: APP_ID, address: NOWHERE });
  const listing = { item: 101, prices: { USD: 499 } };
  for (const number of ['11', '12']) await using(store, steam.secrets).begin({ listing, number, account: '7' });
  steam.set('11', 'Succeeded', 1.7e12);
  steam.set('12', 'Failed', 1.7e12);
  return { store, secrets: steam.secrets, paid: '11', unpaid: ['12'] };
}

async function appleShop(venue: Venue): Promise<Shop> {
  const apple = await openApple(venue);
  const [[sold, sealed], [tested], [refunded]] = [
    apple.sell({ appAccountToken: TAG }),
    apple.sell({ environment: 'Sandbox' }),
    apple.sell(),
  ];
  apple.refund(refunded);
  const changed = (random: Random): typeof sold => ({
    // The stand-in can't sign a list that is thousands of levels deep.
    ...JSON.parse(mutatedJson(sold, random).replace(/\[{1000,}\]{1000,}/, '[[]]')),
    environment: 'Production',
  });
  return {
    ...{ store: appleStore(apple.options), secrets: apple.secrets, paid: sold.transactionId, sealed },
    ...{ unpaid: [refunded.transactionId], inSandbox: tested.transactionId },
    signed: (random) => apple.notice(anyOf(random, ['REFUND', 'REFUND_REVERSED']), changed(random)),
  };
}

async function googleShop(venue: Venue): Promise<Shop> {
  const play = await openGoogle(venue);
  const [sold, slow] = [play.sell({ tag: TAG, quantity: 2 }), play.sell({ state: 'PENDING', wasPaid: false })];
  const { headers, body } = play.refund(sold, 1);
  const news = Buffer.from(JSON.parse(body).message.data, 'base64').toString();
  const inside = (text: string): string => JSON.stringify({ message: { data: Buffer.from(text).toString('base64') } });
  return {
    ...{ store: googleStore({ packageName: PACKAGE_NAME, address: NOWHERE }), secrets: play.secrets },
    ...{ paid: sold.token, unpaid: [slow.token] },
    signed: (random) => ({
      headers,
      body: random.chance(1, 3) ? mutatedText(body, random) : inside(mutatedText(news, random)),
    }),
  };
}
