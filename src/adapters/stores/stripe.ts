// Sells through Stripe's hosted Checkout page, with the optional package `stripe`.
//
// World files pass `stripeStore` to `purchases`. An order is a Checkout Session that carries our mark, because the
// account may sell other things too. A finished Checkout isn't paid yet if its payment method takes days.
// Source: Stripe's API reference, as the package's types have it, and "Supported currencies".
import type Stripe from 'stripe';
import { InvalidInputError, rejected } from '../../base/errors.ts';
import { decimalsOf } from '../../wire/economy/currencies.ts';
import type {
  ChangesAsked,
  NewOrder,
  Store,
  StoreChanges,
  StoreMeans,
  StoreOrder,
  StoreState,
} from '../../wire/economy/stores.ts';
import {
  checkedAddress,
  failureOf,
  fetchFromStore,
  fieldsIn,
  loadPackage,
  PAGE_ORDERS,
  plainSku,
  priceOf,
  textLike,
} from './store-requests.ts';

const PACKAGE = 'stripe';
const KEY = 'STRIPE_KEY';
const WEBHOOK_SECRET = 'STRIPE_WEBHOOK_SECRET';
/** Only our key can set a session's metadata. A buyer can set `client_reference_id` on a Payment Link. */
const MARK = 'bluemarble_price';
const RECEIPT = /^(?:cs|pi)_\w{1,97}$/;
/** A coupon may cover the whole price. */
const PAID_STATUSES = ['paid', 'no_payment_required'];
const PAID_EVENTS = ['checkout.session.completed', 'checkout.session.async_payment_succeeded'];
const EVENTS = [
  ...PAID_EVENTS,
  'checkout.session.async_payment_failed',
  'checkout.session.expired',
  'charge.refunded',
  'refund.failed',
  'charge.dispute.created',
  'charge.dispute.funds_withdrawn',
  'charge.dispute.closed',
];
/** In these currencies, Stripe counts other digits than ISO 4217. */
const OWN_DIGITS: Readonly<Record<string, number>> = { ISK: 2, UGX: 2, MGA: 0 };

/** The options of `stripeStore`. */
export interface StripeStoreOptions {
  /** Stripe sends the player to this page, after they have paid or given up. */
  readonly returnTo: string;
  /** Lets Stripe Tax add each buyer's tax. Set it up in Stripe's dashboard first. */
  readonly hasAutomaticTax?: boolean;
  /** The address of Stripe's API, for example through a proxy. The default is `https://api.stripe.com`. */
  readonly address?: string;
}

/**
 * Returns Stripe as a store for `purchases`. A product's listing is its price's ID. It needs the package `stripe`, and
 * reads `STRIPE_KEY` and `STRIPE_WEBHOOK_SECRET`.
 */
export function stripeStore(options: StripeStoreOptions): Store<string> {
  if (typeof options?.returnTo !== 'string' || !/^https?:\/\//.test(options.returnTo))
    throw new InvalidInputError("stripeStore needs the page after the payment: write returnTo: 'https://…'");
  const root = checkedAddress('stripeStore', options.address ?? 'https://api.stripe.com');
  return {
    secrets: [KEY, WEBHOOK_SECRET],
    packages: [PACKAGE],
    skuOf: (listing) => plainSku(listing, /^[\w-]{1,100}$/, "Stripe needs a price's ID: write 'price_…'"),
    async begin(order, means) {
      const session = await withStripe(root, means, (stripe) => openCheckout(stripe, order, options), [400]);
      return session === undefined ? rejected('store-refused') : { receipt: session.id, address: session.url };
    },
    async ask(receipt, means) {
      if (!RECEIPT.test(receipt)) return rejected('no-such-order');
      const order = await withStripe(root, means, (stripe) => findOrder(stripe, receipt), [404]);
      return order ?? rejected('no-such-order');
    },
    changes: async (asked, means) =>
      (await withStripe(root, means, (stripe) => listChanges(stripe, asked))) ?? { orders: [], next: null },
    async notified({ body, headers }, { secrets }) {
      const { webhooks } = await library();
      const { signature, DEFAULT_TOLERANCE: seconds } = webhooks;
      const [header, secret] = [headers['stripe-signature'] ?? '', (secrets[WEBHOOK_SECRET] ?? '').trim()];
      // For some headers, the library throws a plain error.
      const isSigned = await Promise.try(() => signature?.verifyHeader(body, header, secret, seconds)).catch(
        () => false,
      );
      return isSigned === true ? receiptsIn(fieldsIn(new TextDecoder().decode(body))) : rejected('forged');
    },
  };
}

async function library(): Promise<typeof Stripe> {
  return (await loadPackage(PACKAGE, () => import('stripe'))).default;
}

/** Returns `undefined` if Stripe refuses the request itself, with one of these statuses. */
async function withStripe<Result>(
  root: string,
  { secrets, signal }: StoreMeans,
  work: (stripe: Stripe) => Promise<Result>,
  refusals: readonly number[] = [],
): Promise<Result | undefined> {
  const Client = await library();
  const send: typeof fetch = async (url, request) => {
    const response = await fetchFromStore(String(url).replace(/^https:\/\/[^/]+/, root), { ...request, signal });
    const fields = fieldsIn(await response.text());
    // For JSON that is no object, the library throws where nobody can catch it, and never answers.
    if (Object.keys(fields).length === 0) throw new InvalidInputError('the answer is no object');
    return Response.json(fields, { status: response.status });
  };
  // The effect repeats a try by itself. Telemetry would write a file into the server's home folder.
  const settings = { httpClient: Client.createFetchHttpClient(send), maxNetworkRetries: 0, telemetry: false };
  try {
    return await work(new Client((secrets[KEY] ?? '').trim(), settings));
  } catch (cause) {
    const status = cause instanceof Client.errors.StripeError ? cause.statusCode : undefined;
    if (cause instanceof Client.errors.StripeInvalidRequestError && refusals.includes(status ?? 0)) return undefined;
    throw failureOf('Stripe', KEY, status);
  }
}

/** Stripe refuses a repeated key with other values. So nothing here may depend on the time. */
function openCheckout(
  stripe: Stripe,
  { key, tag, listing }: NewOrder<string>,
  { returnTo, hasAutomaticTax = false }: StripeStoreOptions,
): Promise<Stripe.Checkout.Session> {
  return stripe.checkout.sessions.create(
    {
      mode: 'payment',
      line_items: [{ price: listing, quantity: 1 }],
      client_reference_id: tag,
      metadata: { [MARK]: listing },
      success_url: returnTo,
      cancel_url: returnTo,
      ...(hasAutomaticTax && { automatic_tax: { enabled: true } }),
    },
    { idempotencyKey: key },
  );
}

async function findOrder(stripe: Stripe, receipt: string): Promise<StoreOrder | undefined> {
  const { sessions } = stripe.checkout;
  // Refunds and disputes name only the payment.
  const id = receipt.startsWith('pi_') ? (await sessions.list({ payment_intent: receipt })).data[0]?.id : receipt;
  if (id === undefined) return undefined;
  const session = await sessions.retrieve(id, { expand: ['payment_intent.latest_charge.refunds'] });
  const sku = session.metadata?.[MARK];
  if (sku === undefined) return undefined;
  const payment = expanded(session.payment_intent);
  const charge = expanded(payment?.latest_charge);
  const isPaid = session.status === 'complete' && PAID_STATUSES.includes(session.payment_status);
  const disputes = isPaid && payment ? (await stripe.disputes.list({ payment_intent: payment.id })).data : [];
  const currency = session.currency?.toUpperCase();
  const convert = (amount: number, unit: string) => priceOf(amount, OWN_DIGITS[unit] ?? decimalsOf(unit), unit);
  const price = currency === undefined ? null : convert(session.amount_total ?? 0, currency);
  return {
    id,
    payment: payment?.id ?? null,
    state: isPaid ? paidState(charge, disputes) : unpaidState(session, payment),
    tag: session.client_reference_id,
    sku,
    price,
    // The charge may be in the buyer's own currency.
    refundedAmount: price && charge ? Math.round((price.amount * charge.amount_refunded) / charge.amount) : 0,
    isSandbox: session.livemode !== true,
  };
}

function unpaidState({ status }: Stripe.Checkout.Session, payment: Stripe.PaymentIntent | undefined): StoreState {
  // While the page is open, the player may try another card.
  const hasFailed = status === 'complete' && ['requires_payment_method', 'canceled'].includes(payment?.status ?? '');
  return status === 'expired' || hasFailed ? 'failed' : 'open';
}

function paidState(charge: Stripe.Charge | undefined, disputes: readonly Stripe.Dispute[]): StoreState {
  if (charge?.refunded === true) return 'refunded';
  if (disputes.some(holdsMoney)) return 'disputed';
  const hasReturned =
    disputes.some(({ status }) => status === 'won') ||
    charge?.refunds?.data.some(({ status }) => status === 'failed' || status === 'canceled') === true;
  return hasReturned ? 'reinstated' : 'paid';
}

/** A bank's inquiry moves no money. A prevented dispute may have ended with or without a payment to the bank. */
function holdsMoney({ status, balance_transactions: moves }: Stripe.Dispute): boolean {
  if (status === 'prevented') return moves.reduce((sum, { amount }) => sum + amount, 0) < 0;
  return status !== 'won' && !status.startsWith('warning_');
}

/** Stripe keeps events for 30 days, whether or not a webhook has got them. */
async function listChanges(stripe: Stripe, { sinceMs, untilMs, page }: ChangesAsked): Promise<StoreChanges> {
  const { data, has_more: hasMore } = await stripe.events.list({
    types: EVENTS.filter((type) => type !== 'checkout.session.expired'),
    created: { gte: Math.floor(sinceMs / 1_000), lte: Math.ceil(untilMs / 1_000) },
    limit: PAGE_ORDERS,
    ...(page !== null && { starting_after: page }),
  });
  const orders = data.flatMap((event) =>
    receiptsIn(event).map(
      (receipt) => ({ receipt, news: PAID_EVENTS.includes(event.type) ? 'paid' : 'other' }) as const,
    ),
  );
  return { orders, next: hasMore ? (data.at(-1)?.id ?? null) : null };
}

/** An event has the form of the account's own API version, so only fields that never change are read. */
function receiptsIn({ type, data }: { readonly type?: unknown; readonly data?: unknown }): readonly string[] {
  if (typeof type !== 'string' || !EVENTS.includes(type)) return [];
  const { id, metadata, payment_intent: payment }: Partial<Stripe.Checkout.Session> = Object(Object(data).object);
  const receipt = textLike(RECEIPT, type.startsWith('checkout.') ? metadata?.[MARK] && id : payment);
  return receipt === undefined ? [] : [receipt];
}

function expanded<Value extends object>(given: string | Value | null | undefined): Value | undefined {
  return typeof given === 'object' && given !== null ? given : undefined;
}
