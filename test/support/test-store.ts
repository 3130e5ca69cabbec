// A store in memory that takes payments, and fails as real ones do. Tests of `purchases` sell through it.
import { reject } from 'bluemarble';
import type { NewOrder, Store, StoreOrder } from '../../src/wire/economy/stores.ts';

/** Pass it to `simulate`, so that the store runs in place of the pretend one. */
export const WITH_KEY = { purchases: { secrets: { STORE_KEY: 'key' } } } as const;
const PAGE = 25;

interface Kept {
  order: StoreOrder;
  changedAtMs: number;
}

export class TestStore {
  /** Tests set it to the world's time. */
  now: () => number = () => Date.now();
  /** Returns whether this call fails. `after` means that the store has done the work. */
  fails: (when: 'before' | 'after') => boolean = () => false;
  readonly begun: NewOrder<string>[] = [];
  readonly store: Store<string>;
  asks = 0;
  readonly #orders = new Map<string, Kept>();
  readonly #byTag = new Map<string, string>();
  readonly #approved = new Set<string>();

  /** The store `web` has a checkout page, `app` sells in the game's app, and `overlay` charges when it's asked. */
  constructor(kind: 'web' | 'app' | 'overlay') {
    const call = async <Result>(work: () => Result): Promise<Result> => {
      if (this.fails('before')) throw new Error('the store is down');
      const result = work();
      if (this.fails('after')) throw new Error('the answer is lost');
      return result;
    };
    this.store = {
      secrets: ['STORE_KEY'],
      hasSecretReceipts: kind === 'app',
      ...(kind === 'overlay' && { logIn: 'steam', showsWonAsPaid: true }),
      skuOf: (listing) => listing,
      begin: (order) => call(() => (kind === 'app' ? { receipt: null, address: null } : this.#begin(order, kind))),
      ask: (receipt) => call(() => this.#ask(receipt)),
      ...(kind === 'app' && {
        finish: ({ receipt }) => call(() => this.change(receipt, { isFinished: true }, false)),
      }),
      changes: ({ sinceMs, untilMs, page }) =>
        call(() => {
          const listed = ({ state, refundedAmount }: StoreOrder) =>
            state !== 'open' &&
            state !== 'failed' &&
            (state !== 'paid' || kind !== 'app' || refundedAmount !== undefined);
          const all = [...this.#orders.values()].filter(
            ({ order, changedAtMs }) => changedAtMs >= sinceMs && changedAtMs <= untilMs && listed(order),
          );
          const from = Number(page ?? 0);
          const orders = all.slice(from, from + PAGE).map(({ order: { id, state, refundedAmount } }) => ({
            receipt: id,
            news: state === 'paid' && refundedAmount === undefined ? ('paid' as const) : ('other' as const),
          }));
          return { orders, next: from + PAGE < all.length ? String(from + PAGE) : null };
        }),
      notified: async ({ headers, body }) =>
        headers['signature'] === 'right' ? [new TextDecoder().decode(body).split(' ')[0] ?? ''] : reject('forged'),
    };
  }

  get all(): readonly StoreOrder[] {
    return Array.from(this.#orders.values(), ({ order }) => order);
  }

  /** Adds a paid order that the world hasn't opened here, and returns its receipt. */
  sell(sku: string, more: Partial<StoreOrder> = {}): string {
    const id = `order_${this.#orders.size}_${'x'.repeat(50)}`;
    const order = {
      id,
      sku,
      state: 'paid',
      tag: null,
      isSandbox: false,
      price: { amount: 499, currency: 'USD' },
    } as const;
    this.#orders.set(id, {
      order: { ...order, payment: `pay_${this.#orders.size}`, ...more },
      changedAtMs: this.now(),
    });
    return id;
  }

  get(receipt: string): StoreOrder {
    return this.#kept(receipt).order;
  }

  change(receipt: string, changes: Partial<StoreOrder>, isListed: boolean = true): void {
    const kept = this.#kept(receipt);
    kept.order = { ...kept.order, ...changes };
    if (isListed) kept.changedAtMs = this.now();
  }

  /** The player agrees. The next question charges them. */
  approve(receipt: string): void {
    this.#approved.add(receipt);
  }

  /** Returns the receipt of the order that `begin` has opened with this tag. */
  receiptOf(tag: string): string | undefined {
    return this.#byTag.get(tag);
  }

  #kept(receipt: string): Kept {
    const kept = this.#orders.get(receipt);
    if (kept === undefined) throw new Error(`the store has no order ${receipt}`);
    return kept;
  }

  #begin(order: NewOrder<string>, kind: 'web' | 'overlay'): { receipt: string; address: string | null } {
    const { tag, number, listing, account } = order;
    if (!this.#byTag.has(tag)) {
      this.begun.push(order);
      this.#byTag.set(tag, this.sell(listing, { state: 'open', tag: kind === 'web' ? tag : number, account }));
    }
    const receipt = this.#byTag.get(tag) ?? '';
    return { receipt, address: kind === 'web' ? `https://pay.example/${receipt}` : null };
  }

  #ask(receipt: string) {
    this.asks++;
    if (this.#approved.delete(receipt)) this.change(receipt, { state: 'paid' });
    return this.#orders.get(receipt)?.order ?? reject('no-such-order');
  }
}
