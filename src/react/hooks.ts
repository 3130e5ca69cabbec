// The hooks of `bluemarble/react`. Each takes `undefined` for a query or push, so `me?.pack.mine` works before a log-in.
import { useEffect, useInsertionEffect, useMemo, useRef, useSyncExternalStore } from 'react';
import { argsKey } from '../client/args-key.ts';
import { type Live, liveStore, LOADING } from '../client/stores/live-store.ts';
import { NONE, pushStore } from '../client/stores/push-store.ts';
import {
  type EnteredPlayer,
  IDLE,
  type SessionState,
  type SessionStore,
  sessionStore,
  type WayIn,
} from '../client/stores/session-store.ts';
import type { Store } from '../client/stores/store.ts';
import type { Pushed, WatchedCall } from '../client/world-calls.ts';
import type { Realm } from '../client/realms.ts';
import { type RealmSource, realmsStore } from '../client/stores/realms-store.ts';

/** The result of `useSession`: the player, the state of their connection, and the functions of the session store. */
export interface SessionHook<Me>
  extends SessionState<Me>, Pick<SessionStore<Me>, 'enter' | 'close' | 'inLine' | 'atDoor'> {}

/**
 * Returns the page's player. `start` runs once for the page, such as `() => world.enter()`. All components get the same
 * session, and it outlasts them. Pass a `name` only for a second player on one page.
 *
 * @example
 * const { me, state } = useSession(() => entrance.enter());
 */
export function useSession<Me extends EnteredPlayer>(start?: WayIn<Me>, name?: string): SessionHook<Me> {
  const store = sessionStore<Me>(name);
  const session = useStore<SessionState<Me>>(store, IDLE);
  const starts = start !== undefined && session.state === 'idle';
  useEffect(() => {
    if (starts) store.enterOnce(start);
  });
  // A log-in form would otherwise show for one frame.
  return useMemo(
    () => ({
      ...session,
      state: starts ? 'entering' : session.state,
      enter: store.enter,
      close: store.close,
      inLine: store.inLine,
      atDoor: store.atDoor,
    }),
    [session, starts, store],
  );
}

/**
 * Returns a query's live result, with the player's guesses. It's `undefined` while the query loads or refuses.
 *
 * @example
 * const lots = useLive(me?.auction.lots);
 */
export function useLive<Result>(query: WatchedCall<[], Result> | undefined): Result | undefined;
/** Returns the live result of a query with arguments. It compares them by value, so write them in place. */
export function useLive<Args, Result>(
  query: WatchedCall<[args: Args], Result> | undefined,
  args: NoInfer<Args>,
): Result | undefined;
export function useLive(query: WatchedCall<[args: never], unknown> | undefined, args?: unknown): unknown {
  return useLiveState(query, args as never).value;
}

/** Works like `useLive`, and also says whether the query loads or why it refuses. */
export function useLiveState<Result>(query: WatchedCall<[], Result> | undefined): Live<Result>;
/** Returns the state of a live query with arguments. */
export function useLiveState<Args, Result>(
  query: WatchedCall<[args: Args], Result> | undefined,
  args: NoInfer<Args>,
): Live<Result>;
export function useLiveState(query: WatchedCall<[args: never], unknown> | undefined, args?: unknown): Live<unknown> {
  return useStore(
    useMemo(() => liveStore(query, args as never), [query, argsKey(args)]),
    LOADING,
  );
}

/**
 * Calls the listener with each value of a push. It always calls the listener of the latest render.
 *
 * @example
 * usePush(me?.auction.outbid, ({ gold }) => console.log('outbid by', gold));
 */
export function usePush<Value>(push: Pushed<Value> | undefined, listener: (value: Value) => void): void {
  const latest = useRef(listener);
  useInsertionEffect(() => {
    latest.current = listener;
  });
  useEffect(() => push?.on((value) => latest.current(value)), [push]);
}

/** Returns the last `max` values of a push, the oldest first. The default is 100. */
export function usePushes<Value>(push: Pushed<Value> | undefined, max?: number): readonly Value[] {
  return useStore(
    useMemo(() => pushStore(push, max), [push, max]),
    NONE,
  );
}

/** Returns the realms of the entrance or of `me.session`, with their loads and pings. It's `undefined` at first. */
export function useRealms(source: RealmSource): readonly Realm[] | undefined {
  return useStore(realmsStore(source), undefined);
}

/** A server renders the store's `first` value. Hydration must get the same, even if the player has logged in since. */
function useStore<Value>({ subscribe, get }: Store<Value>, first: NoInfer<Value>): Value {
  return useSyncExternalStore(subscribe, get, () => first);
}
