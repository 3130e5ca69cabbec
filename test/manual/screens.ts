// The manual's fragments about guesses, React and stores, for the compiler. `fragments.test.ts` compares them.
import { connect, type Player } from 'bluemarble/client';
import { useLive, useLiveState, usePush, usePushes, useSession } from 'bluemarble/react';
import { liveStore, sessionStore } from 'bluemarble/stores';
import type world from '../../examples/auction.ts';

declare function show(value: unknown): void;
declare function shallowRef<Value>(value: Value): { value: Value };
declare function onScopeDispose(stop: () => void): void;

export async function guess(me: Player<typeof world>): Promise<void> {
  const opening = me.auction.open({ title: 'a rope' });
  if (await opening.synced()) show('Your lot is on the list');
  else show(await opening);
}

export function useScreen(name: string, password: string): unknown {
  const { me, state, error, enter } = useSession(() => connect<typeof world>().enter());
  const logIn = () => enter(() => connect<typeof world>().logIn({ name, password }));

  const gold = useLive(me?.holdings.mine)?.gold;
  const lots = useLiveState(me?.auction.lots);
  const sales = usePushes(me?.auction.sold, 20);
  usePush(me?.auction.outbid, ({ lot }) => show(`You were outbid on lot ${lot}`));
  return [state, error, logIn, gold, lots.value?.[0]?.title, sales[0]?.gold];
}

export function stores(me: Player<typeof world>): void {
  const session = sessionStore<Player<typeof world>>();
  session.enterOnce(() => connect<typeof world>().enter());

  const store = liveStore(me.auction.lots);
  const lots = shallowRef(store.get());
  onScopeDispose(store.subscribe((latest) => (lots.value = latest)));
}
