// Shows a game's guesses on top of its watches, and waits until watches include a command.
//
// `watches.ts` owns one, and `facing.ts` hands in each `optimistic` and `synced`. See `docs/internals/gateways.md`.
// 1. A watch with guesses is held. It shows them on its base: a result that came before their commands left.
// 2. A newer result replaces the base only after the gateway's `catchUp`, if no further guessed command has left since.
//    That result includes all those commands, so their guesses end in the same step.
// 3. A game that never stops guessing would hold a watch for ever. So its guessed commands then wait for one `catchUp`.
// 4. Other calls take the waiting ones along, to keep their order. Once that has starved a watch, they stop doing so.
import { argsKey } from './args-key.ts';
import { reporting } from './reporting.ts';
import type { Outcome } from '../base/errors.ts';
import { AFTER_MAX, CATCH_UP, type CatchUp } from '../wire/clients/live-queries.ts';

const SECOND_MS = 1_000;
const AGAIN_MS = 250;
/** A gateway may refuse to catch up during an upgrade. Its watches nearly always have a change after this time. */
const UNCONFIRMED_MS = 500;
/** After both of these, a guess stops waiting for events. So a log that is away holds up only its own watches. */
const TRIES_MAX = 6;
const FOLLOWED_SECONDS_MAX = 15;
/** Further guesses on one watch aren't shown. */
const GUESSES_MAX = 256;
/** Guessed commands wait once their watch has been held so long. A regional one is patient, as its player may walk on. */
const HELD_SECONDS_MAX = { regional: 10, other: 1 } as const;
/** A watch is starved after this time. Calls then wait behind waiting ones of their kind, and pass all others. */
const STARVED_SECONDS = 10;
/** `synced` gives up on a watch that has been held so long. */
const STUCK_SECONDS = 25;
const NOT_SENT: Outcome<never> = { kind: 'unavailable', retryAfterMs: 0 };
/** No command waits longer than this. */
const WAITING_SECONDS_MAX = 3;

/** `done` with the whole result, or why there is none. */
export type Shown = Extract<Outcome<unknown>, { kind: 'done' | 'rejected' }>;
type Asked = Promise<Outcome<unknown>>;
type Cause = CatchUp['after'][number];

export interface GuessLink {
  ask(call: string, args: unknown): Asked;
  after(ms: number, then: () => void): void;
  /** Returns the region that gets a regional call now, or `undefined` for any other call. */
  regionOf?(call: string): string | undefined;
  /** Returns who is logged in now. */
  player?(): number;
  /** A simulated world lets time pass while a test awaits the result. */
  awaited?<Value>(promise: Promise<Value>): Promise<Value>;
}

export interface GuessedWatch {
  readonly as: number;
  readonly call: string;
  readonly args: unknown;
  /** The gateway has sent this last: the result, or why it has refused the watch. */
  readonly latest: Shown | undefined;
  /** The gateway has refused the watch itself, so it sends nothing. */
  readonly isRefused: boolean;
  /** `Guesses.results` when the listeners last got a result of the gateway. */
  shownAt: number;
  hasCaughtUp?: boolean;
  /** Tells the listeners. */
  show(shown: Shown): void;
}

/** A call that a game has made. */
export interface MadeCall {
  readonly call: string;
  readonly region: string | undefined;
  readonly asked: Asked;
  /** `Guesses.results` at the call. */
  readonly madeAt: number;
}

interface Guess {
  readonly asked: Asked;
  change: (value: unknown) => unknown;
  /** It's set once the command is done. */
  causes?: readonly Cause[];
}

interface Hold {
  base: Shown | undefined;
  guesses: Guess[];
  /** A new gateway may start with an older result. */
  isAtNewGateway: boolean;
  isAsking: boolean;
  tries: number;
  seconds: number;
  /** The listeners have heard this last. */
  text: string | undefined;
  /** These wait for the next base, and get `false` if the watch is stuck. */
  readonly waiting: ((isShown: boolean) => void)[];
}

/** A call that has yet to leave. */
interface Turn {
  readonly kind: keyof typeof HELD_SECONDS_MAX;
  send(): void;
  waits: boolean;
}

export class Guesses {
  /** Counts the results that listeners have got from gateways. */
  results = 0;
  readonly #link: GuessLink;
  readonly #watches: ReadonlyMap<string, GuessedWatch>;
  readonly #holds = new Map<GuessedWatch, Hold>();
  /** These calls have yet to leave, in this order. */
  readonly #line = new Map<Asked, Turn>();
  readonly #pauses = new Set<() => void>();
  /** One `catchUp` at a time serves all who wait for all watches. The next one collects its commands here. */
  #nextSync: { readonly causes: Cause[]; readonly ended: Promise<boolean> } | undefined;
  #lastSync: Promise<unknown> = Promise.resolve();
  #isOver = false;

  constructor(link: GuessLink, watches: ReadonlyMap<string, GuessedWatch>) {
    this.#link = link;
    this.#watches = watches;
  }

  /** Whether calls must go through `inTurn`. */
  get linesUp(): boolean {
    return this.#line.size > 0 || (this.#holds.size > 0 && this.#isHeldLong());
  }

  /** Sends a call in a microtask, unless it gets a guess that has to wait. It takes all earlier calls along. */
  inTurn(call: string, send: () => Asked): Asked {
    const turn: Turn = { kind: this.#link.regionOf?.(call) ? 'regional' : 'other', send() {}, waits: false };
    const player = this.#link.player?.();
    // Another player may log in on this client while the call waits.
    const leave = () => (this.#link.player?.() === player ? send() : NOT_SENT);
    const asked = this.#awaited(new Promise<void>((resolve) => (turn.send = resolve)).then(leave));
    this.#line.set(asked, turn);
    queueMicrotask(() => {
      if (turn.waits) return;
      if (!this.#isHeldLong(STARVED_SECONDS)) return this.#sendLine();
      turn.waits = [...this.#line.values()].some(({ waits, kind }) => waits && kind === turn.kind);
      if (!turn.waits && this.#line.delete(asked)) turn.send();
    });
    return asked;
  }

  /** Shows `change` on the watches of this query until they include the command. */
  add(made: MadeCall, query: { readonly call: string; readonly args: unknown }, change: Guess['change']): void {
    const key = argsKey(query.args);
    for (const watch of [...this.#watches.values()]) {
      // A result that came after the call may include it already.
      if (watch.call !== query.call || argsKey(watch.args) !== key || watch.shownAt > made.madeAt) continue;
      const hold = this.#hold(watch);
      if (hold.guesses.length >= GUESSES_MAX) continue;
      const guess: Guess = { asked: made.asked, change };
      hold.guesses.push(guess);
      const turn = this.#line.get(made.asked);
      if (turn !== undefined && hold.seconds >= HELD_SECONDS_MAX[turn.kind]) turn.waits = true;
      void this.#causesOf(made).then((causes) => {
        if (causes === undefined) hold.guesses = hold.guesses.filter((each) => each !== guess);
        else guess.causes = causes;
        this.#goOn(watch, hold);
      });
      this.#show(watch, hold);
    }
  }

  /** Resolves to whether the command is done, and all watches show that. */
  synced(made: MadeCall): Promise<boolean> {
    const synced = this.#causesOf(made).then((causes) => {
      if (causes === undefined) return false;
      const next = (this.#nextSync ??= { causes: [], ended: this.#lastSync.then(() => this.#syncAll()) });
      this.#lastSync = next.ended;
      next.causes.push(...causes);
      return next.ended;
    });
    return this.#awaited(synced);
  }

  /** The gateway has sent `watch.latest`. */
  heard(watch: GuessedWatch, latest: Shown): void {
    if (this.#holds.has(watch)) return;
    watch.shownAt = ++this.results;
    watch.show(latest);
  }

  /** The watch has no listener any more. */
  ended(watch: GuessedWatch): void {
    for (const wake of this.#holds.get(watch)?.waiting ?? []) wake(true);
    if (this.#holds.delete(watch) && !this.#isHeldLong()) this.#sendLine();
  }

  /** Call it after the watches have been sent to a new link. */
  changed(state: string): void {
    this.#isOver = state !== 'ready' && state !== 'connecting';
    for (const wake of this.#isOver ? this.#pauses : []) wake();
    if (state !== 'ready') return;
    for (const watch of this.#watches.values()) {
      if (watch.hasCaughtUp !== true) continue;
      const hold = this.#hold(watch);
      hold.isAtNewGateway = true;
      this.#goOn(watch, hold);
    }
  }

  #hold(watch: GuessedWatch): Hold {
    const known = this.#holds.get(watch);
    if (known !== undefined) return known;
    const base = watch.latest;
    const text = JSON.stringify(base);
    const hold: Hold = {
      base,
      text,
      guesses: [],
      isAtNewGateway: false,
      isAsking: false,
      tries: 0,
      seconds: 0,
      waiting: [],
    };
    this.#holds.set(watch, hold);
    const tick = (): void => {
      if (this.#holds.get(watch) !== hold) return;
      if (++hold.seconds % WAITING_SECONDS_MAX === 0) this.#sendLine();
      if (hold.seconds >= STUCK_SECONDS) for (const wake of hold.waiting.splice(0)) wake(false);
      this.#link.after(SECOND_MS, tick);
    };
    this.#link.after(SECOND_MS, tick);
    return hold;
  }

  #isHeldLong(least: number = HELD_SECONDS_MAX.other): boolean {
    return [...this.#holds.values()].some(({ seconds }) => seconds >= least);
  }

  #sendLine(): void {
    for (const { send } of this.#line.values()) send();
    this.#line.clear();
  }

  /** Resolves to `undefined` unless the command is done. Its player may have changed regions while it was under way. */
  async #causesOf({ call, region, asked }: MadeCall): Promise<readonly Cause[] | undefined> {
    const cause = (): Cause => ({ call, region: region ?? this.#link.regionOf?.(call) ?? null });
    const first = cause();
    // The call's own promise reports an exception.
    const outcome = await asked.catch(() => undefined);
    return outcome?.kind === 'done' ? [first, cause()] : undefined;
  }

  #sent({ guesses }: Hold): readonly Guess[] {
    return guesses.filter(({ asked }) => !this.#line.has(asked));
  }

  #goOn(watch: GuessedWatch, hold: Hold): void {
    if (this.#holds.get(watch) !== hold) return;
    const sent = this.#sent(hold);
    if (sent.length === 0 && !hold.isAtNewGateway) return this.#rebase(watch, hold);
    if (!hold.isAsking && sent.every(({ causes }) => causes !== undefined)) void this.#catchUp(watch, hold, sent);
    this.#show(watch, hold);
  }

  async #catchUp(watch: GuessedWatch, hold: Hold, sent: readonly Guess[]): Promise<void> {
    hold.isAsking = true;
    // A try fails at once while a new gateway lacks the watch, so tries alone would end within a failover.
    const isPatient = hold.tries < TRIES_MAX || hold.seconds < FOLLOWED_SECONDS_MAX;
    const causes = isPatient ? sent.flatMap((guess) => guess.causes ?? []) : [];
    const behind = await this.#ask([watch], causes);
    if (behind === undefined) await this.#pause(UNCONFIRMED_MS);
    else if (behind.length > 0) await this.#pause(AGAIN_MS);
    hold.isAsking = false;
    if (behind?.length) hold.tries += 1;
    else if (this.#sent(hold).every((guess) => sent.includes(guess))) {
      hold.guesses = hold.guesses.filter((guess) => !sent.includes(guess));
      hold.isAtNewGateway = false;
    }
    this.#goOn(watch, hold);
  }

  /** Call it only while no guessed command of this watch has left. */
  #rebase(watch: GuessedWatch, hold: Hold): void {
    Object.assign(hold, { base: watch.latest, tries: 0, seconds: 0 });
    watch.shownAt = ++this.results;
    for (const wake of hold.waiting.splice(0)) wake(true);
    if (hold.guesses.length === 0) this.#holds.delete(watch);
    if (!this.#isHeldLong()) this.#sendLine();
    this.#show(watch, hold);
  }

  #show(watch: GuessedWatch, hold: Hold): void {
    const { base, guesses } = hold;
    const shown = base?.kind === 'done' ? { ...base, value: guesses.reduce(withGuess, base.value) } : base;
    const text = JSON.stringify(shown);
    if (shown === undefined || text === hold.text) return;
    hold.text = text;
    reporting(() => watch.show(shown));
  }

  async #syncAll(): Promise<boolean> {
    const causes = this.#nextSync?.causes ?? [];
    this.#nextSync = undefined;
    const all = [...this.#watches.values()];
    let behind = all.length === 0 ? all : await this.#ask(all, causes);
    for (let tries = 1; behind?.length && tries < TRIES_MAX; tries++) {
      await this.#pause(2 * tries * AGAIN_MS);
      behind = await this.#ask(behind, causes);
    }
    if (behind?.length !== 0) return false;
    const rebased = all.map(
      (watch) => new Promise<boolean>((wake) => this.#holds.get(watch)?.waiting.push(wake) ?? wake(true)),
    );
    return (await Promise.all(rebased)).every(Boolean) && !this.#isOver;
  }

  /** Resolves to the watches that are still behind, or to `undefined` if this link can't say. */
  async #ask(watches: readonly GuessedWatch[], causes: readonly Cause[]): Promise<GuessedWatch[] | undefined> {
    const isWanted = (watch: GuessedWatch): boolean => !watch.isRefused && [...this.#watches.values()].includes(watch);
    const unique = [...new Map(causes.map((each) => [argsKey(each), each])).values()];
    const numbers = watches.filter(isWanted).map(({ as }) => as);
    for (const watch of watches) watch.hasCaughtUp = true;
    let behind: readonly number[];
    do {
      const outcome = await this.#link.ask(CATCH_UP, { watches: numbers, after: unique.splice(0, AFTER_MAX) });
      if (outcome.kind === 'rejected' || this.#isOver) return undefined;
      behind = outcome.kind === 'done' ? (outcome.value as readonly number[]) : numbers;
    } while (behind.length === 0 && unique.length > 0);
    return watches.filter((watch) => isWanted(watch) && (unique.length > 0 || behind.includes(watch.as)));
  }

  /** Ends early if the player is logged out, because the link then runs no timers. */
  #pause(ms: number): Promise<void> {
    return new Promise((resolve) => {
      const wake = (): void => {
        this.#pauses.delete(wake);
        resolve();
      };
      this.#pauses.add(wake);
      if (this.#isOver) wake();
      else this.#link.after(ms, wake);
    });
  }

  #awaited<Value>(promise: Promise<Value>): Promise<Value> {
    return this.#link.awaited?.(promise) ?? promise;
  }
}

export function copyOf<Value>(value: Value): Value {
  return value === undefined ? value : (JSON.parse(JSON.stringify(value)) as Value);
}

/** A guess gets a copy, so it may change that and return nothing. If it throws, it changes nothing from then on. */
function withGuess(value: unknown, guess: Guess): unknown {
  const { change } = guess;
  let guessed = value;
  guess.change = (same) => same;
  reporting(() => {
    const copy = copyOf(value);
    const changed = change(copy);
    // This also throws for a result that isn't JSON.
    guessed = copyOf(changed === undefined ? copy : changed);
    guess.change = change;
  });
  return guessed;
}
