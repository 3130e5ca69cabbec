// A store like those of apps. It lies outside the world, so no restore takes its payments back.
import { reject, type Store, type StoreOrder } from 'bluemarble';

export interface Payment {
  readonly receipt: string;
  readonly buyer: number;
  readonly tag: string;
  state: 'paid' | 'refunded' | 'disputed' | 'reinstated';
}

export function isStanding({ state }: Payment): boolean {
  return state === 'paid' || state === 'reinstated';
}

/** The test adds and changes the payments. */
export function appStore(payments: readonly Payment[]): Store<string> {
  const orderOf = ({ receipt, state, tag }: Payment): StoreOrder => {
    return { id: receipt, state, tag, sku: 'pouch', isSandbox: false };
  };
  return {
    secrets: [],
    skuOf: (listing) => listing,
    begin: async () => ({ receipt: null, address: null }),
    async ask(receipt) {
      const payment = payments.find((each) => each.receipt === receipt);
      return payment ? orderOf(payment) : reject('no-such-order');
    },
    changes: async () => ({
      orders: payments.map(({ receipt, state }) => ({ receipt, news: state === 'paid' ? 'paid' : 'other' })),
      next: null,
    }),
  };
}
