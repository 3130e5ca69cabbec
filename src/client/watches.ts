// The queries that a player watches: results come and change, also after a break and at another gateway.
//
// `player.ts` has one for each player, and so have players of simulated worlds. Each query is watched once, however many
// listeners it has. A new link knows nothing of what the one before watched: it's told again, with the name of the result
// that is here, so that only what has changed meanwhile is sent. Each listener gets a copy of its own, and may change it.
import { copyOf, type GuessedWatch, Guesses, type GuessLink, type Shown } from './guesses.ts';
import { rejected } from '../base/errors.ts';
import { CALLS_PUSH } from '../wire/calls/described-calls.ts';
import { patched } from '../wire/clients/differences.ts';
import { edited } from '../wire/clients/edits.ts';
import { UNWATCH, WATCH, type WatchedFrame } from '../wire/clients/live-queries.ts';
import { type CommonRefusal, WATCHED_PUSH } from '../wire/clients/player.ts';

/** The client waits this long before it repeats a watch that the gateway couldn't begin. */
const AGAIN_MS = 2_000;
const UNKNOWN: CommonRefusal = 'unknown-call';

/** A player's link, whichever it is by now. */
export interface WatchLink extends GuessLink {
  on(push: string, listener: (value: unknown) => void): void;
  onState(listener: (state: string) => void): void;
}

export type { Shown };
type Listener = (shown: Shown) => void;

interface WatchedQuery extends GuessedWatch {
  readonly listeners: Set<() => void>;
  /** The gateway's name for the result that is here. */
  state: string | undefined;
  /** The result of that name. Changes apply to it. */
  result: Shown | undefined;
  latest: Shown | undefined;
  /** Listeners have heard this last. It may have guesses. */
  shown: Shown | undefined;
  isUnderWay: boolean;
  isRefused: boolean;
}

export class Watches {
  readonly guesses: Guesses;
  readonly #link: WatchLink;
  /** By call and arguments. */
  readonly #watched = new Map<string, WatchedQuery>();
  /** By the numbers of the gateway that is linked now. */
  readonly #numbers = new Map<number, WatchedQuery>();
  #count = 0;

  constructor(link: WatchLink) {
    this.#link = link;
    this.guesses = new Guesses(link, this.#watched);
    // A published file may take the arguments that were refused.
    link.on(CALLS_PUSH, () => {
      for (const watched of this.#watched.values()) if (watched.isRefused) this.#ask(watched);
    });
    link.on(WATCHED_PUSH, (value) => this.#heard(frameOf(value)));
    link.onState((state) => {
      this.#numbers.clear();
      if (state === 'ready') for (const watched of this.#watched.values()) this.#ask(watched);
      this.guesses.changed(state);
    });
  }

  /** `listener` hears the result, then each new one. Returns what ends that. */
  watch(call: string, args: unknown, listener: Listener): () => void {
    const key = `${call} ${JSON.stringify(args)}`;
    let watched = this.#watched.get(key);
    if (watched === undefined) {
      watched = {
        as: ++this.#count,
        call,
        args: copyOf(args),
        listeners: new Set(),
        state: undefined,
        result: undefined,
        latest: undefined,
        shown: undefined,
        shownAt: 0,
        isUnderWay: false,
        isRefused: false,
        show: (shown) => this.#show(query, shown),
      };
      this.#watched.set(key, watched);
      this.#ask(watched);
    }
    const query: WatchedQuery = watched;
    const { listeners, as } = query;
    let heard: Shown | undefined;
    // One function may listen twice.
    const hears = (): void => {
      const { shown } = query;
      if (shown === undefined || shown === heard || !listeners.has(hears)) return;
      heard = shown;
      listener(copyOf(shown));
    };
    listeners.add(hears);
    if (query.shown !== undefined) queueMicrotask(hears);
    return () => {
      if (!listeners.delete(hears) || listeners.size > 0) return;
      this.#watched.delete(key);
      this.#forgetNumber(query);
      this.guesses.ended(query);
      void this.#link.ask(UNWATCH, { as });
    };
  }

  #ask(watched: WatchedQuery): void {
    // What is under way is repeated on a new link by itself.
    if (watched.isUnderWay) return;
    watched.isUnderWay = true;
    const { as, call, args, state = null } = watched;
    void this.#link.ask(WATCH, { as, call, args, state, edits: true }).then((outcome) => {
      watched.isUnderWay = false;
      watched.isRefused = outcome.kind === 'rejected';
      if (outcome.kind === 'done') return;
      const isFinal = outcome.kind === 'rejected' && outcome.reason !== UNKNOWN && outcome.reason !== 'not-logged-in';
      const { latest } = watched;
      if (isFinal && (latest?.kind !== 'rejected' || latest.reason !== outcome.reason)) this.#take(watched, outcome);
      if (!isFinal) this.#link.after(AGAIN_MS, () => watched.listeners.size > 0 && this.#ask(watched));
    });
  }

  #heard(frame: WatchedFrame): void {
    const { as, watch, state } = frame;
    if (as !== undefined) {
      const begun = [...this.#watched.values()].find((each) => each.as === as);
      this.#numbers.delete(watch);
      // It was given up while this was under way.
      if (begun === undefined) return void this.#link.ask(UNWATCH, { as });
      this.#forgetNumber(begun);
      this.#numbers.set(watch, begun);
    }
    const watched = this.#numbers.get(watch);
    if (watched === undefined) return;
    watched.state = state;
    watched.result = shownBy(frame, watched.result) ?? watched.result;
    if (watched.result !== undefined) this.#take(watched, watched.result);
  }

  #take(watched: WatchedQuery, latest: Shown): void {
    // A new gateway may only confirm the result.
    if (latest === watched.latest) return;
    watched.latest = latest;
    this.guesses.heard(watched, latest);
  }

  #forgetNumber(watched: WatchedQuery): void {
    for (const [number, each] of this.#numbers) if (each === watched) this.#numbers.delete(number);
  }

  /** If a listener throws, all others still hear the result. Then this method throws the first exception. */
  #show(watched: WatchedQuery, shown: Shown): void {
    watched.shown = shown;
    const thrown: unknown[] = [];
    for (const hears of watched.listeners) {
      try {
        hears();
      } catch (cause) {
        thrown.push(cause);
      }
    }
    if (thrown.length > 0) throw thrown[0];
  }
}

/** `null` means absent, except in `value`: a query may return it. */
function frameOf(given: unknown): WatchedFrame {
  const stated = Object.entries(given ?? {}).filter(([name, field]) => field !== null || name === 'value');
  return Object.fromEntries(stated) as unknown as WatchedFrame;
}

/** `undefined` if nothing has changed. */
function shownBy({ value, refused, gone, put, edits }: WatchedFrame, before: Shown | undefined): Shown | undefined {
  if (refused !== undefined) return rejected(refused.reason, refused.detail ?? undefined);
  if (value !== undefined) return { kind: 'done', value };
  if (edits !== undefined && before?.kind === 'done') return { kind: 'done', value: edited(before.value, edits) };
  if (gone === undefined || put === undefined || before?.kind !== 'done' || !Array.isArray(before.value))
    return undefined;
  return { kind: 'done', value: patched(before.value, { gone, put }) };
}
