// The list of realms as a store, for a title screen or a travel window.
import type { Outcome } from '../../base/errors.ts';
import type { Realm } from '../realms.ts';
import { SharedValue, type Store } from './store.ts';

const AGAIN_MS = 5_000;

/** The entrance of `connect`, or `me.session`. */
export interface RealmSource {
  realms(): PromiseLike<Outcome<readonly Realm[]>>;
}

const stores = new WeakMap<RealmSource, Store<readonly Realm[] | undefined>>();

/**
 * Returns the realms with their loads and pings, or `undefined` before the first answer. It asks every five seconds while
 * anybody listens, and keeps its list if that fails.
 */
export function realmsStore(source: RealmSource): Store<readonly Realm[] | undefined> {
  const store = stores.get(source) ?? newStore(source);
  stores.set(source, store);
  return store;
}

function newStore(source: RealmSource): Store<readonly Realm[] | undefined> {
  const value = new SharedValue<readonly Realm[] | undefined>(undefined, () => {
    let timer: ReturnType<typeof setTimeout> | undefined;
    let isStopped = false;
    const ask = async (): Promise<void> => {
      const outcome = await source.realms();
      if (isStopped) return;
      timer = setTimeout(ask, AGAIN_MS);
      if (outcome.kind === 'done') value.set(outcome.value);
    };
    void ask();
    return () => {
      isStopped = true;
      clearTimeout(timer);
    };
  });
  return value;
}
