// A player's orders for real money, and their debts after refunds. Only worlds with `purchases` have them.
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { grouped } from '../../base/grouped.ts';
import { ActionButton } from '../kit/action-form.tsx';
import { Badge, Card, type Column, Table, Time, type Tone } from '../kit/parts.tsx';
import { findOnePlayer, PlayerLink } from '../kit/players.tsx';
import { may, query } from '../kit/server.ts';
import { Loaded, useAnswer } from '../kit/use-answer.tsx';
import { labelOf, moneyText } from '../kit/words.ts';
import type { Who } from './sanctions.tsx';

export interface Order {
  readonly order: number;
  readonly player: number | null;
  readonly store: string;
  /** The store's name for the order. */
  readonly id: string | null;
  readonly product: string;
  readonly quantity: number;
  readonly state: string;
  /** Says why it waits, or has failed. */
  readonly reason: string | null;
  /** In the currency's smallest unit. */
  readonly amount: number | null;
  readonly currency: string | null;
  readonly refundedAmount: number;
  readonly isSandbox: boolean;
  readonly begunAtMs: number;
  readonly paidAtMs: number | null;
}

interface Debt {
  readonly kind: string;
  readonly count: number;
}

/** `purchases.of` lists this many at once. */
const PAGE_ORDERS = 50;
const STATES: Readonly<Record<string, readonly [string, Tone]>> = {
  begun: ['not paid', 'plain'],
  paid: ['paid, not delivered', 'warn'],
  delivered: ['delivered', 'good'],
  refunded: ['refunded', 'bad'],
  failed: ['failed', 'plain'],
};

export function Orders({ who }: { readonly who: Who }): JSX.Element {
  const { player } = who;
  const [before, setBefore] = useState<number | null>(null);
  const reading = useAnswer(
    () =>
      query<{ readonly orders: readonly Order[]; readonly debts: readonly Debt[] }>('purchases.of', { player, before }),
    [player, before],
  );
  return (
    <Loaded from={reading}>
      {({ orders, debts }) => (
        <>
          {debts.length > 0 && <Debts who={who} debts={debts} />}
          <Card title={before === null ? 'Orders' : 'Older orders'}>
            <OrderTable orders={orders} />
            {(orders.length >= PAGE_ORDERS || before !== null) && (
              <button type="button" onClick={() => setBefore(orders[PAGE_ORDERS - 1]?.order ?? null)}>
                {orders.length >= PAGE_ORDERS ? 'Show older orders' : 'Show the newest orders'}
              </button>
            )}
          </Card>
        </>
      )}
    </Loaded>
  );
}

/** Somebody has paid for these, and got nothing. So the search shows them until staff have found the buyers. */
export function UnclaimedOrders(): JSX.Element | null {
  const orders = useAnswer(() => query<readonly Order[]>('purchases.unclaimed'), []).value ?? [];
  if (orders.length === 0) return null;
  return (
    <Card title="Paid orders without a player">
      <OrderTable orders={orders} />
    </Card>
  );
}

function Debts({ who: { player, name }, debts }: { readonly who: Who; readonly debts: readonly Debt[] }): JSX.Element {
  return (
    <Card title="Debts">
      <p class="soft">The player got their money back for these goods, but no longer had them.</p>
      {debts.map(({ kind, count }) => (
        <div key={kind} class="heading">
          <b>{`${grouped(count)} × ${kind}`}</b>
          {may('purchases.forgive') && (
            <ActionButton
              name={`forgive ${player} ${kind}`}
              title={`Forgive the ${kind} that ${name} owes`}
              verb="Forgive"
              look="small"
              toCall={() => ({ call: 'purchases.forgive', args: { player, kind } })}
            />
          )}
        </div>
      ))}
    </Card>
  );
}

/** With `nameOf`, it also shows whose each order is. */
export function OrderTable({
  orders,
  nameOf,
}: {
  readonly orders: readonly Order[];
  nameOf?(player: number): string;
}): JSX.Element {
  const whose: Column<Order> = {
    title: 'Player',
    cell: ({ player }) => (player === null ? 'nobody' : <PlayerLink player={player} name={nameOf?.(player)} />),
  };
  return (
    <Table
      label="List of orders"
      rows={orders}
      keyOf={({ order }) => order}
      empty="No orders."
      columns={[
        { title: 'Order', cell: ({ order }) => order },
        ...(nameOf === undefined ? [] : [whose]),
        { title: 'When', cell: ({ paidAtMs, begunAtMs }) => <Time atMs={paidAtMs ?? begunAtMs} /> },
        { title: 'Product', cell: ({ product, quantity }) => (quantity === 1 ? product : `${quantity} × ${product}`) },
        {
          title: 'Store',
          cell: ({ store, id }) => (
            <>
              {labelOf(store)}{' '}
              <small class="clipped" title={id ?? ''}>
                {id}
              </small>
            </>
          ),
        },
        {
          title: 'Price',
          isNumber: true,
          cell: ({ amount, currency }) => amount !== null && currency !== null && moneyText(amount, currency),
        },
        { title: 'State', cell: (order) => <State order={order} /> },
        { title: 'Actions', isActions: true, cell: (order) => <OrderButton order={order} /> },
      ]}
    />
  );
}

function State({
  order: { state, reason, isSandbox, refundedAmount, currency },
}: {
  readonly order: Order;
}): JSX.Element {
  const [text, tone] = STATES[state] ?? [state, 'plain'];
  const isPartly = state !== 'refunded' && refundedAmount > 0 && currency !== null;
  return (
    <>
      <Badge tone={tone}>{text}</Badge> {isSandbox && <Badge>test</Badge>}{' '}
      {reason !== null && <small>{labelOf(reason)}</small>}{' '}
      {isPartly && <small>{moneyText(refundedAmount, currency)} refunded</small>}
    </>
  );
}

function OrderButton({
  order: { order, player, state, reason, store, id },
}: {
  readonly order: Order;
}): JSX.Element | null {
  if ((player === null || reason === 'not-open') && state === 'paid' && may('purchases.assign'))
    return (
      <ActionButton
        name={`assign order ${order}`}
        title={`Assign order ${order}`}
        verb="Assign"
        look="small"
        fields={[
          {
            name: 'player',
            label: 'Player',
            hint: 'Their name or number.',
            form: { kind: 'text', min: 1, max: 254 },
            read: findOnePlayer,
          },
        ]}
        toCall={(values) => ({ call: 'purchases.assign', args: { ...values, order } })}
      />
    );
  if (id === null || !may('purchases.check')) return null;
  return (
    <ActionButton
      name={`check order ${order}`}
      title={`Ask the store about order ${order}`}
      verb="Ask the store"
      look="small"
      toCall={() => ({ call: 'purchases.check', args: { store, receipt: id } })}
      says={() => [
        `Ask ${labelOf(store)} about order ${order}`,
        'If it was paid or refunded meanwhile, the goods follow. Nothing is delivered twice.',
      ]}
    />
  );
}
