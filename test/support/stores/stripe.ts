// Stands in for Stripe: Checkout Sessions, their payments, refunds and disputes, events, and signed webhooks.
//
// Paths and fields follow the types of the package `stripe`. It signs by itself, so the package's check is tested too.
import { createHmac } from 'node:crypto';
import { type Notice, type Reply, type Request, serve, type Venue } from './stand-in.ts';

const SECRETS = { STRIPE_KEY: 'made-up-key-of-the-account', STRIPE_WEBHOOK_SECRET: 'made-up-secret-of-the-endpoint' };
const PRICES: Readonly<Record<string, readonly [amount: number, currency: string]>> = {
  price_gems: [499, 'usd'],
  price_yen: [500, 'jpy'],
  price_krona: [70_000, 'isk'],
};

interface Session {
  readonly id: string;
  readonly fields: { readonly amount_total: number } & Record<string, unknown>;
  payment?: { id: string; status: string };
  readonly refunds: { amount: number; status: string }[];
  dispute?: { id: string; payment_intent: string; status: string; balance_transactions: { amount: number }[] };
}

interface Event {
  readonly id: string;
  readonly type: string;
  readonly created: number;
  readonly data: { readonly object: object };
}

const refusal = (status: number, type = 'invalid_request_error'): Reply => [status, { error: { type, message: '' } }];
const list = (data: readonly object[], hasMore = false): Reply => [200, { object: 'list', data, has_more: hasMore }];

export function signedByStripe(
  event: object | string,
  secret = SECRETS.STRIPE_WEBHOOK_SECRET,
  atMs = Date.now(),
): Notice {
  const [body, time] = [typeof event === 'string' ? event : JSON.stringify(event, null, 2), Math.floor(atMs / 1_000)];
  const signature = createHmac('sha256', secret).update(`${time}.${body}`).digest('hex');
  return { body, headers: { 'stripe-signature': `t=${time},v1=${signature}` } };
}

export async function openStripe(t: Venue) {
  const state = { sessions: new Map<string, Session>(), events: [] as Event[], isLive: true };
  const kept = new Map<unknown, readonly [body: string, reply: Reply]>();
  const create = ({ values, body, headers: { 'idempotency-key': key } }: Request): Reply => {
    const [earlier, reply] = kept.get(key) ?? [];
    if (reply !== undefined) return earlier === body ? reply : refusal(400, 'idempotency_error');
    const [amount, currency] = PRICES[values.get('line_items[0][price]') ?? ''] ?? [];
    if (amount === undefined || values.get('mode') !== 'payment' || !values.has('success_url')) return refusal(400);
    const id = `cs_${state.isLive ? 'live' : 'test'}_a${state.sessions.size}`;
    const metadata = [...values].flatMap(([name, value]) =>
      name.startsWith('metadata[') ? [[name.slice(9, -1), value]] : [],
    );
    const fields = {
      ...{ object: 'checkout.session', status: 'open', payment_status: 'unpaid', amount_total: amount, currency },
      ...{ livemode: state.isLive, url: `https://checkout.example.com/c/pay/${id}#${'x'.repeat(400)}` },
      ...{ client_reference_id: values.get('client_reference_id'), metadata: Object.fromEntries(metadata) },
    };
    const session = { id, fields, refunds: [] };
    state.sessions.set(id, session);
    kept.set(key, [body, [200, shown(session)]]);
    return [200, shown(session)];
  };
  const answer = (request: Request): Reply => {
    const { method, path, values, headers } = request;
    if (headers.authorization !== `Bearer ${SECRETS.STRIPE_KEY}`) return refusal(401);
    const paid = [...state.sessions.values()].filter(({ payment }) => payment?.id === values.get('payment_intent'));
    if (path === '/v1/checkout/sessions') return method === 'POST' ? create(request) : list(paid.map((s) => shown(s)));
    if (path === '/v1/disputes') return list(paid.flatMap(({ dispute }) => dispute ?? []));
    if (path === '/v1/events') return eventsIn(state.events, values);
    const session = state.sessions.get(path.replace('/v1/checkout/sessions/', ''));
    return session === undefined ? refusal(404) : [200, shown(session, values.get('expand[0]'))];
  };
  return Object.assign(state, await serve(t, answer), { secrets: SECRETS }, deedsAt(state));
}

/** Each deed returns the webhook that Stripe would send for it. */
function deedsAt({ sessions, events }: { readonly sessions: Map<string, Session>; readonly events: Event[] }) {
  const deed =
    <Words extends unknown[]>(
      change: (session: Session, ...words: Words) => readonly [type: string, object?: object],
    ) =>
    (id: string, ...words: Words): Notice => {
      const session = sessions.get(id);
      if (session === undefined) throw new Error(`Stripe has no session ${id}`);
      const [type, object = shown(session)] = change(session, ...words);
      const event = { id: `evt_${events.length}`, type, created: Math.floor(Date.now() / 1_000), data: { object } };
      events.push(event);
      return signedByStripe(event);
    };
  const complete = (session: Session, status: string): void => {
    session.payment = { id: session.id.replace('cs_', 'pi_'), status };
    Object.assign(session.fields, { status: 'complete', payment_status: status === 'succeeded' ? 'paid' : 'unpaid' });
  };
  return {
    pay: deed((session) => (complete(session, 'succeeded'), ['checkout.session.completed'])),
    /** The player has chosen a bank's debit, which takes days. */
    payLater: deed((session) => (complete(session, 'processing'), ['checkout.session.completed'])),
    settle: deed((session, hasArrived: boolean) => {
      complete(session, hasArrived ? 'succeeded' : 'requires_payment_method');
      return [`checkout.session.async_payment_${hasArrived ? 'succeeded' : 'failed'}`];
    }),
    expire: deed(({ fields }) => ((fields['status'] = 'expired'), ['checkout.session.expired'])),
    refund: deed(({ refunds, fields, payment }, amount?: number) => {
      refunds.push({ amount: amount ?? fields.amount_total, status: 'succeeded' });
      return ['charge.refunded', { id: 'ch_1', payment_intent: payment?.id }];
    }),
    failRefunds: deed(({ refunds, payment }) => {
      for (const refund of refunds) refund.status = 'failed';
      return ['refund.failed', { id: 're_1', payment_intent: payment?.id }];
    }),
    dispute: deed((session, status: string) => {
      session.dispute = { id: 'du_1', payment_intent: session.payment?.id ?? '', status, balance_transactions: [] };
      return [`charge.dispute.${status.endsWith('needs_response') ? 'created' : 'closed'}`, session.dispute];
    }),
  };
}

function shown({ id, fields, payment, refunds }: Session, expand: string | null = null): object {
  const [amount, back] = [fields.amount_total, refunds.filter(({ status }) => status === 'succeeded')];
  const sum = back.reduce((all, each) => all + each.amount, 0);
  const charge = { amount, amount_refunded: sum, refunded: sum === amount, refunds: { data: refunds } };
  const isExpanded = payment !== undefined && expand === 'payment_intent.latest_charge.refunds';
  return { id, ...fields, payment_intent: isExpanded ? { ...payment, latest_charge: charge } : (payment?.id ?? null) };
}

function eventsIn(events: readonly Event[], values: URLSearchParams): Reply {
  const types = [...values].flatMap(([name, value]) => (name.startsWith('types[') ? [value] : []));
  const [from = 0, to = 0] = ['gte', 'lte'].map((end) => Number(values.get(`created[${end}]`)));
  const all = events.filter(({ type, created }) => types.includes(type) && created >= from && created <= to).reverse();
  const rest = all.slice(all.findIndex(({ id }) => id === values.get('starting_after')) + 1);
  const limit = Number(values.get('limit') ?? 10);
  return types.length > 20 ? refusal(400) : list(rest.slice(0, limit), rest.length > limit);
}
