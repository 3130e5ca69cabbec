// Which gateway a client dials next, and when: all in turn, with pauses that grow while none is good.
//
// `session.ts` owns one and reports to it how links ended. A link that held for a while was a good one: its
// gateway is tried once more first, and soon. Pure.
import type { GatewayList } from '../wire/clients/gateway-list.ts';
import { usableGateways } from './named-gateways.ts';

/**
 * For DNS, TCP, TLS and the upgrade together. The first try is short, since another gateway may be quicker. Each try that
 * runs out of time gives the next one more, since the player's network may be slow.
 */
const OPENING_MS = [3_000, 10_000, 20_000] as const;
/** A gateway answers calls within 5 s; log-ins, which wait for a slow hash, within 10 s. */
const ANSWER_MS_MAX = 6_000;
const LOGIN_ANSWER_MS_MAX = 12_000;
/** After so much silence the client asks whether anybody is there. */
const HEARTBEAT_AFTER_MS = 10_000;
/** A slower transfer is taken for a dead link. */
const BYTES_PER_MS_MIN = 10;

const BACKOFF_MS_MIN = 50;
const BACKOFF_MS_MAX = 2_000;
/** Longer than an election, and shorter than a call that meets `unavailable` is asked again. */
const FRUITLESS_MS_MAX = 4_000;
const PAUSE_MS_MIN = 8_000;
const PAUSE_MS_MAX = 120_000;

/** A client follows a full gateway's advice at most this often, so that gateways can't pass it round in circles. */
const MOVE_EVERY_MS = 10_000;

export class Dialer {
  /** The game's own addresses, which the client never forgets. */
  readonly #given: readonly string[];
  #urls: readonly string[];
  #movedAtMs = -Infinity;
  readonly #random: () => number;
  #at = 0;
  #leads = 0;
  #failures = 0;
  #dialAtMs = 0;
  /** Since the last link that opened: links that didn't, and those of them that ran out of time. */
  #unopened = 0;
  #timedOut = 0;

  /** At least one address. */
  constructor(urls: readonly string[], random: () => number) {
    this.#given = urls;
    this.#urls = urls;
    this.#random = random;
  }

  get url(): string {
    return this.#urls[this.#at % this.#urls.length] ?? '';
  }

  get hasOthers(): boolean {
    return this.#urls.length > 1;
  }

  /** The gateway in use has named others, which come next. Returns true if a newcomer should go there now. */
  learn(list: GatewayList, nowMs: number): boolean {
    const named = usableGateways(list, this.url);
    this.#urls = [...new Set([this.url, ...named, ...this.#given])];
    this.#at = 0;
    if (!list.isFull || named.length === 0 || nowMs - this.#movedAtMs < MOVE_EVERY_MS) return false;
    this.#movedAtMs = nowMs;
    return true;
  }

  /** The link has ended, and the player belongs at these gateways. Without any, the game's addresses go on in turn. */
  lead(named: readonly string[]): void {
    this.#urls = [...new Set([...named, ...this.#given])];
    this.#at = named.length > 0 ? 0 : ++this.#leads;
  }

  /** Not before this time. */
  get dialAtMs(): number {
    return this.#dialAtMs;
  }

  /** How long the next link may take to open. */
  get openingMs(): number {
    return OPENING_MS[this.#timedOut] ?? OPENING_MS[2];
  }

  /** Whether the latest link could be opened, or none was needed yet. */
  get isReached(): boolean {
    return this.#unopened === 0;
  }

  /** Whether as many links have failed as there are gateways. A link that was only slow doesn't count. */
  get hasTriedAll(): boolean {
    return this.#unopened - this.#timedOut >= this.#urls.length;
  }

  reached(): void {
    this.#unopened = 0;
    this.#timedOut = 0;
  }

  /** A link has ended before it was open. */
  notReached(isTimedOut: boolean): void {
    this.#unopened += 1;
    if (isTimedOut) this.#timedOut += 1;
  }

  /** Somebody waits who did not before: no pause. */
  hurry(nowMs: number): void {
    this.#dialAtMs = nowMs;
  }

  /** A link ended `heldMs` after it was proven; `elsewhere` when its gateway is better avoided. */
  ended(link: { readonly heldMs: number; readonly elsewhere: boolean }, nowMs: number): void {
    const held = link.heldMs >= BACKOFF_MS_MAX;
    this.#failures = held ? 0 : this.#failures + 1;
    if (!held || link.elsewhere) this.#at += 1;
    this.#dialAtMs = nowMs + backoffMs(this.#failures, this.#random);
  }
}

/**
 * When to leave a gateway that answers, but gets nothing decided: it may be cut off from its world. If the fault isn't the
 * gateway's, another one does no better, so each further try waits longer.
 */
export class Patience {
  #fruitlessSinceMs = Infinity;
  #pauseMs = 0;
  #notBeforeMs = -Infinity;

  decided(): void {
    this.#fruitlessSinceMs = Infinity;
  }

  /** True when another gateway shall be tried now. */
  undecided(askedAtMs: number, nowMs: number): boolean {
    this.#fruitlessSinceMs = Math.min(this.#fruitlessSinceMs, askedAtMs);
    if (nowMs - this.#fruitlessSinceMs < FRUITLESS_MS_MAX || nowMs < this.#notBeforeMs) return false;
    const isAgain = nowMs - this.#notBeforeMs < PAUSE_MS_MAX;
    this.#pauseMs = isAgain ? Math.min(this.#pauseMs * 2, PAUSE_MS_MAX) : PAUSE_MS_MIN;
    this.#notBeforeMs = nowMs + this.#pauseMs;
    this.#fruitlessSinceMs = Infinity;
    return true;
  }
}

// How long a client waits before it tries again: doubling, bounded, and never all clients at once. For links that broke
// and for commands whose outcome a gateway did not know.

/** For the attempt after `failures` failed ones: half of it fixed, half drawn by `random` (0 to 1). */
export function backoffMs(failures: number, random: () => number): number {
  const whole = Math.min(BACKOFF_MS_MIN * 2 ** Math.min(failures, 16), BACKOFF_MS_MAX);
  return Math.round((whole / 2) * (1 + random()));
}

// One link of a client, and whether it lives: nobody says so when a phone changes networks. Pure.

export class Link {
  readonly number: number;
  stage: 'opening' | 'open' | 'proven' = 'opening';
  provenAtMs = Infinity;
  readonly #opensByMs: number;
  #heardAtMs: number;
  #heartbeatAtMs = Infinity;
  #arrivesByMs = -Infinity;

  constructor(number: number, nowMs: number, openingMs: number) {
    this.number = number;
    this.#opensByMs = nowMs + openingMs;
    this.#heardAtMs = nowMs;
  }

  heard(nowMs: number): void {
    this.#heardAtMs = nowMs;
    this.#heartbeatAtMs = Infinity;
  }

  /** A long answer is on its way: a browser shows none of it before it has all. */
  announced(bytes: number, nowMs: number): void {
    this.#arrivesByMs = nowMs + bytes / BYTES_PER_MS_MIN;
  }

  heartbeatSent(nowMs: number): void {
    this.#heartbeatAtMs = nowMs;
  }

  /** When to ask for a sign of life; `awaitingSinceMs` is of the oldest call without an answer, infinity for none. */
  heartbeatDueAtMs(awaitingSinceMs: number): number {
    const isQuiet = this.stage === 'proven' && awaitingSinceMs === Infinity && this.#heartbeatAtMs === Infinity;
    return isQuiet ? this.#heardAtMs + HEARTBEAT_AFTER_MS : Infinity;
  }

  /** When it is given up, if nothing is heard until then. */
  deadAtMs(awaitingSinceMs: number): number {
    switch (this.stage) {
      case 'opening':
        return this.#opensByMs;
      case 'open':
        return awaitingSinceMs + LOGIN_ANSWER_MS_MAX;
      case 'proven': {
        const sinceMs = Math.min(awaitingSinceMs, this.#heartbeatAtMs);
        return Math.max(sinceMs, this.#heardAtMs, this.#arrivesByMs) + ANSWER_MS_MAX;
      }
    }
  }
}
