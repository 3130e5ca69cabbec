// A live query as a store. All stores of one query with equal arguments share one watch and one value.
import { argsKey } from '../args-key.ts';
import type { CallError } from '../call-error.ts';
import { isMistakenWatch } from '../facing.ts';
import { refusalOfArgs } from '../unsendable-args.ts';
import type { Stop, WatchedCall } from '../world-calls.ts';
import { SharedValue, type Store } from './store.ts';

/** The state of a live query. A `refused` query gets its result once the refusal ends. */
export type Live<Result> =
  | { readonly state: 'loading'; readonly value?: undefined; readonly error?: undefined }
  | { readonly state: 'ready'; readonly value: Result; readonly error?: undefined }
  | { readonly state: 'refused'; readonly value?: undefined; readonly error: CallError };

type Watch = (args: unknown, listener: (value: unknown) => void, failed: (error: CallError) => void) => Stop;

export const LOADING: Live<never> = { state: 'loading' };
/** It has only the queries that somebody listens to, by their arguments. So a render that React drops leaves nothing. */
const watched = new WeakMap<object, Map<string, Store<Live<unknown>>>>();

/** Returns a query's live result, with the player's guesses. It watches only while it has subscribers. */
export function liveStore<Result>(query: WatchedCall<[], Result> | undefined): Store<Live<Result>>;
/** Returns the live result of a query with arguments. Without a query, the store stays `loading`. */
export function liveStore<Args, Result>(
  query: WatchedCall<[args: Args], Result> | undefined,
  args: NoInfer<Args>,
): Store<Live<Result>>;
export function liveStore(query: { readonly watch: unknown } | undefined, args?: unknown): Store<Live<unknown>> {
  if (query === undefined) return new SharedValue(LOADING);
  const key = argsKey(args);
  // The game may change its object later. The watch itself refuses arguments that can't be sent.
  const asked: unknown = refusalOfArgs(args ?? {}) === undefined ? JSON.parse(key) : args;
  const all = watched.get(query) ?? new Map<string, Store<Live<unknown>>>();
  watched.set(query, all);
  const open = (): Store<Live<unknown>> => {
    const shared: SharedValue<Live<unknown>> = new SharedValue<Live<unknown>>(LOADING, () => {
      const failed = (error: CallError): void => {
        // A component that only reads `value` would hide the mistake.
        if (isMistakenWatch(error)) (globalThis as { reportError?(error: Error): void }).reportError?.(error);
        shared.set({ state: 'refused', error });
      };
      const stop = (query.watch as Watch)(asked, (value) => shared.set({ state: 'ready', value }), failed);
      all.set(key, shared);
      return () => {
        all.delete(key);
        stop();
      };
    });
    return shared;
  };
  return {
    get: () => all.get(key)?.get() ?? LOADING,
    subscribe: (listener) => (all.get(key) ?? open()).subscribe(listener),
  };
}
