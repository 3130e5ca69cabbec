// The store of a world whose options name none, so that a first product needs no account at any store.
/* oxlint-disable oxc/no-async-await -- these functions run outside of the rules */
import { rejected } from '../../base/errors.ts';
import type { Store } from '../../wire/economy/stores.ts';

export const SELLS_NOTHING =
  'purchases() has no stores, and a real world never pretends, so every order fails. Add a store such as stripeStore(), and publish';

/** It has no secrets, so `dev` and tests pretend in its place. In a real world, it sells nothing. */
export const NO_STORE: Store<string> = {
  secrets: [],
  skuOf: (product) => product,
  begin: async () => rejected('store-refused'),
  ask: async () => rejected('no-such-order'),
  changes: async () => ({ orders: [], next: null }),
};
