// The player of a page as a store. It takes any way of entering as a function, so it knows none of them.
//
// The stores stay in this module, which no hot reload replaces. So a page keeps its connection while its own code changes.
// Invariant: attempts run one after the other, and each player that the store lets go is closed.
import type { Door } from '../../wire/clients/door.ts';
import type { CallError } from '../call-error.ts';
import type { ClientState } from '../session-terms.ts';
import type { Stop } from '../world-calls.ts';
import { SharedValue, type Store } from './store.ts';

/** The parts of a player that a session store uses. The players of `connect` and of `simulate` both fit. */
export interface EnteredPlayer {
  readonly session: {
    readonly state?: ClientState;
    on?(listener: (state: ClientState) => void): Stop;
    readonly realm?: string | undefined;
    readonly place?: number | undefined;
    onPlace?(listener: () => void): Stop;
    readonly door?: Door;
    onDoor?(listener: () => void): Stop;
    close(): void;
  };
  readonly account?: object;
}

/** Enters the world in any way, such as `() => world.enter()`. */
export type WayIn<Me> = () => PromiseLike<Me>;

/** The value of a session store. */
export interface SessionState<Me> {
  /** The player. They stay the same object during a reconnect, and are `undefined` while nobody is logged in. */
  readonly me: Me | undefined;
  /** It's `idle` before the first attempt, and `entering` during each. Otherwise it's the state of the connection. */
  readonly state: 'idle' | 'entering' | ClientState;
  /** Says why the last attempt failed. A refusal is a `CallError` with a `reason`. */
  readonly error: Error | undefined;
  /** The player's realm, in a world that has realms. */
  readonly realm?: string;
  /** The position in a queue while the player waits in one, with 1 for the next. */
  readonly place?: number;
  /** The door of the player, or of the attempt that it has stopped. It's absent while it has nothing to show. */
  readonly door?: Door;
}

/** The player of a page, and the functions that change them. */
export interface SessionStore<Me> extends Store<SessionState<Me>> {
  /**
   * Enters, and then closes the former player's connection. If the attempt fails, the former player stays, and `error`
   * says why. It resolves to the new player, or to `undefined`.
   */
  readonly enter: (way: WayIn<Me>) => Promise<Me | undefined>;
  /** Enters only if the store is `idle`. So code that a hot reload runs again opens no second connection. */
  readonly enterOnce: (way: WayIn<Me>) => void;
  /** Pass it to `world.enter({ inLine })`. The player then waits in a queue, and `place` shows the position. */
  readonly inLine: (place: number) => void;
  /** Pass it to `world.enter({ atDoor })`. The player then waits for the end of maintenance, and `door` shows it. */
  readonly atDoor: (door: Door) => void;
  /** Closes the connection, and cancels all attempts. The device still remembers its player. */
  readonly close: () => void;
}

export const IDLE: SessionState<never> = { me: undefined, state: 'idle', error: undefined };
const FIELDS = ['me', 'state', 'error', 'realm', 'place', 'door'] as const;
const stores = new Map<string, unknown>();

/** Returns the page's session store. It's always the same one, so pass a `name` only for a second player. */
export function sessionStore<Me extends EnteredPlayer>(name: string = ''): SessionStore<Me> {
  if (!stores.has(name)) stores.set(name, new PageSession<Me>());
  return stores.get(name) as SessionStore<Me>;
}

class PageSession<Me extends EnteredPlayer> implements SessionStore<Me> {
  readonly #value = new SharedValue<SessionState<Me>>(IDLE);
  readonly get = this.#value.get;
  readonly subscribe = this.#value.subscribe;
  #me: Me | undefined;
  /** A later character reaches its account through this player's connection. */
  #owner: Me | undefined;
  #stops: readonly (Stop | undefined)[] = [];
  #place: number | undefined;
  #door: Door | undefined;
  #error: Error | undefined;
  readonly #attempts = new Set<object>();
  #lastAttempt: Promise<unknown> = Promise.resolve();

  readonly enter = (way: WayIn<Me>): Promise<Me | undefined> => {
    const attempt = {};
    this.#attempts.add(attempt);
    this.#error = undefined;
    const run = (): Promise<Me | undefined> => this.#run(attempt, way);
    const entered = this.#lastAttempt.then(run, run);
    this.#lastAttempt = entered;
    this.#show();
    return entered;
  };

  readonly enterOnce = (way: WayIn<Me>): void => {
    if (this.get().state === 'idle') void this.enter(way);
  };

  readonly inLine = (place: number): void => {
    this.#place = place;
    this.#show();
  };

  readonly atDoor = (door: Door): void => {
    this.#door = door;
    this.#show();
  };

  readonly close = (): void => {
    this.#attempts.clear();
    this.#error = undefined;
    this.#become(undefined);
    this.#show();
  };

  async #run(attempt: object, way: WayIn<Me>): Promise<Me | undefined> {
    let me: Me | undefined;
    let error: Error | undefined;
    try {
      if (this.#attempts.has(attempt)) me = await way();
    } catch (cause) {
      error = cause instanceof Error ? cause : new Error(String(cause));
    }
    this.#place = undefined;
    this.#door = undefined;
    if (!this.#attempts.delete(attempt)) return void me?.session.close();
    this.#error = error;
    if (me !== undefined) this.#become(me);
    this.#show();
    return me;
  }

  #become(me: Me | undefined): void {
    const former = [this.#me, this.#owner];
    if (me?.account === undefined || me.account !== this.#owner?.account) this.#owner = me;
    this.#me = me;
    for (const stop of this.#stops) stop?.();
    const show = (): void => this.#show();
    this.#stops = [me?.session.on?.(show), me?.session.onPlace?.(show), me?.session.onDoor?.(show)];
    for (const each of new Set(former)) if (each !== me && each !== this.#owner) each?.session.close();
  }

  #show(): void {
    const linked = this.#me === undefined ? 'logged-out' : (this.#me.session.state ?? 'ready');
    const me = linked === 'ready' || linked === 'connecting' ? this.#me : undefined;
    const state = this.#attempts.size > 0 ? 'entering' : linked;
    const [realm, place] = [me?.session.realm, state === 'entering' ? this.#place : me?.session.place];
    const door =
      (state === 'entering' ? this.#door : undefined) ??
      me?.session.door ??
      (this.#error as CallError | undefined)?.door;
    const hasNews = door !== undefined && Object.values(door).some((each) => each !== null);
    const facts = { ...(realm && { realm }), ...(place && { place }), ...(hasNews && { door }) };
    const next: SessionState<Me> = { me, state, error: this.#error, ...facts };
    if (FIELDS.some((field) => next[field] !== this.get()[field])) this.#value.set(next);
  }
}
