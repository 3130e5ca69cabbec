// The line of players who wait to be let in: a password's hash is slow on purpose, and each gateway makes its own. Players with a
// device key have a quicker line of their own.
//
// `accounts.ts` has the work of each log-in and registration done here. A player whose turn comes soon is kept waiting on the
// link. All others get their place and when to ask again, so that no password waits here for long.
// L1. Work begins only for a player whose link stands, the longest-waiting first.
// L2. A player who asks again, on whatever link, has the place of the first time, and no work is done twice.
// L3. An address that sends more than its share lets the others go first. Nobody is refused for that.
// L4. What waits is bounded by the links of the gateway, and places without a link by `AWAY_MAX`.
import { noteLimit } from '../../base/reached-limits.ts';
import { ByteReader, ByteWriter } from '../../base/bytes.ts';
import type { Outcome } from '../../base/errors.ts';
import { earlyMs, type Pace, paidAfter } from '../../base/pace.ts';
import type { Clock, Secrets } from '../../runtime/ports.ts';
import { siteOf, widened } from './networks.ts';
import { seal, unseal } from './token.ts';

/** Enough that hashing never waits for the log of the accounts, even if that is led from another continent. */
const TURNS_MAX = 16;
/** Clients take a link for dead that leaves a log-in unanswered for 12 s, and the work itself takes a while. */
const HELD_MS_MAX = 6_000;
/** Shorter than `HELD_MS_MAX`, so that there is always somebody here whose turn it is. */
const COME_BACK_MS = 4_000;
const SOON_MS = 250;
/** So long a place outlives its link. */
export const KEPT_MS = 300_000;
/** Of 300 bytes each. Beyond it the places go that were left first. */
const AWAY_MAX = 100_000;
const TIDY_EVERY_MS = 1_000;
/** Two cores, before anything was measured. */
const TURN_MS_AT_FIRST = 25;
/** An address's share of the turns, while others wait. */
export const TURNS_OF_ADDRESS: Pace = { everyMs: 250, burst: 20 };

export interface Caller {
  /** It's the same for all calls on one connection. */
  readonly link: object;
  /** As `PlayerLink` has it. */
  readonly address?: string | undefined;
  /** Whether an answer would still arrive. */
  isThere(): boolean;
  /** From an earlier answer, perhaps of another gateway. */
  readonly slip: string | undefined;
}

export interface LogInRequest {
  /** Nobody else can send what it is made from. */
  readonly key: string;
  readonly name: string;
  readonly caller: Caller;
}

/** What the work has found out for a player so far. */
export interface Turn {
  /** The hash that the password fits. */
  credential: Uint8Array | undefined;
}

interface QueuedLogIn extends Turn {
  readonly name: string;
  readonly sinceMs: number;
  readonly number: number;
  /** `away`: no link waits for it. */
  stage: 'waiting' | 'served' | 'away';
  /** Its last attempt was answered for good: the next one is another. */
  isDecided: boolean;
  caller: Caller;
  seenAtMs: number;
  /** Of a call that is kept waiting: ends the wait, with whether its turn has come. */
  called: ((isTurn: boolean) => void) | undefined;
}

const NOBODY: Caller = { link: {}, isThere: () => false, slip: undefined };

export class LogInLine {
  readonly #turnsMax: number;
  readonly #clock: Clock;
  readonly #secrets: Secrets;
  /** What the wall clock is ahead by: it may jump, and places must not. */
  readonly #wallMs: number;
  readonly #places = new Map<string, QueuedLogIn>();
  /** Counts the turns of each address and site. */
  readonly #paidAtMs = new Map<string, number>();
  /** Those who wait, the longest-waiting first. */
  #line: QueuedLogIn[] = [];
  #numbers = 0;
  #serving = 0;
  #held = 0;
  #turnMs: number;
  #ended = 0;
  #wasIdle = true;
  #tidiedAtMs = 0;
  #measuredAtMs = 0;

  /** `turnMs`: how long one takes, before anything was measured. */
  constructor(
    clock: Clock,
    secrets: Secrets,
    { turnsMax = TURNS_MAX, turnMs = TURN_MS_AT_FIRST }: { readonly turnsMax?: number; readonly turnMs?: number } = {},
  ) {
    this.#turnsMax = turnsMax;
    this.#turnMs = turnMs;
    this.#clock = clock;
    this.#secrets = secrets;
    this.#wallMs = clock.wallMs() - clock.monotonicMs();
  }

  /** How many players wait, on the link or to come back. */
  count(): number {
    this.#tidy();
    return this.#line.length;
  }

  /** Whether this very attempt was made before, and is not decided yet. */
  knows(key: string): boolean {
    return this.#places.get(key)?.isDecided === false;
  }

  /** Does the work once it is the player's turn; else `unavailable` says what place the player has. */
  async serve<Value>(asked: LogInRequest, work: (turn: Turn) => Promise<Outcome<Value>>): Promise<Outcome<Value>> {
    this.#tidy();
    const place = this.#placeOf(asked);
    // An earlier link's call is being worked on: its end is soon known here.
    if (place.stage === 'served') return { kind: 'unavailable', retryAfterMs: SOON_MS };
    place.called?.(false);
    place.caller = asked.caller;
    if (!(await this.#turnOf(place))) return this.#stillWaits(place);
    try {
      const outcome = await work(place);
      place.isDecided = outcome.kind === 'done' || outcome.kind === 'rejected';
      return outcome;
    } finally {
      this.#leaves(place);
      this.#serving -= 1;
      this.#ended += 1;
      this.#callNext();
    }
  }

  #placeOf({ key, name, caller }: LogInRequest): QueuedLogIn {
    const known = this.#places.get(key);
    if (known !== undefined) return known;
    const nowMs = this.#worldMs();
    const slipMs = readSlip(this.#secrets, { slip: caller.slip, name, nowMs });
    const place: QueuedLogIn = {
      name,
      sinceMs: Math.min(slipMs ?? nowMs, nowMs) + this.#charge(caller.address, nowMs),
      number: ++this.#numbers,
      stage: 'away',
      isDecided: false,
      caller,
      seenAtMs: this.#clock.monotonicMs(),
      called: undefined,
      credential: undefined,
    };
    this.#places.set(key, place);
    return place;
  }

  /** Counts a new place. Returns by how many milliseconds it stands behind the players who come now. */
  #charge(address: string | undefined, nowMs: number): number {
    if (address === undefined) return 0;
    for (const [width, network] of siteOf(address).entries()) {
      const pace = widened(TURNS_OF_ADDRESS, width);
      const paidAtMs = this.#paidAtMs.get(network) ?? 0;
      this.#paidAtMs.set(network, Math.min(paidAfter(pace, paidAtMs, nowMs), nowMs + KEPT_MS));
      const early = earlyMs(pace, paidAtMs, nowMs);
      if (early > 0) return early;
    }
    return 0;
  }

  /** False when the turn does not come while the call can be kept waiting. */
  #turnOf(place: QueuedLogIn): Promise<boolean> {
    const ahead = this.#stand(place);
    const isShort = this.#serving + this.#held < 2 * this.#turnsMax;
    if (!isShort && ahead * this.#turnMs > HELD_MS_MAX) return Promise.resolve(false);
    return new Promise((resolve) => {
      const cancel = this.#clock.wakeAt(this.#clock.monotonicMs() + HELD_MS_MAX, () => place.called?.(false));
      this.#held += 1;
      place.called = (isTurn) => {
        cancel();
        this.#held -= 1;
        place.called = undefined;
        resolve(isTurn);
      };
      this.#callNext();
    });
  }

  #callNext(): void {
    while (this.#serving < this.#turnsMax) {
      const next = this.#line.find(({ called }) => called !== undefined);
      if (next === undefined) {
        this.#wasIdle = true;
        return;
      }
      this.#line.splice(this.#indexOf(next), 1);
      const isThere = next.caller.isThere();
      if (isThere) {
        next.stage = 'served';
        this.#serving += 1;
      } else {
        this.#leaves(next);
      }
      next.called?.(isThere);
    }
  }

  /** Takes its place in the line again; how many are before it. */
  #stand(place: QueuedLogIn): number {
    const index = this.#indexOf(place);
    if (place.stage === 'waiting') return index;
    place.stage = 'waiting';
    this.#line.splice(index, 0, place);
    return index;
  }

  /** Where it stands, or would. */
  #indexOf({ sinceMs, number }: QueuedLogIn): number {
    let [low, high] = [0, this.#line.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      const other = this.#line[middle];
      const isBefore = other !== undefined && (other.sinceMs - sinceMs || other.number - number) < 0;
      if (isBefore) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  #stillWaits(place: QueuedLogIn): Outcome<never> {
    const ahead = this.#indexOf(place);
    const retryAfterMs = ahead * this.#turnMs > HELD_MS_MAX ? COME_BACK_MS : SOON_MS;
    const untilMs = this.#worldMs() + KEPT_MS;
    const slip = issueSlip(this.#secrets, { name: place.name, sinceMs: place.sinceMs, untilMs });
    return { kind: 'unavailable', retryAfterMs, place: ahead + 1, slip };
  }

  #leaves(place: QueuedLogIn): void {
    place.stage = 'away';
    place.caller = NOBODY;
    place.seenAtMs = this.#clock.monotonicMs();
  }

  /** Takes those out of the line whose link is gone, and forgets who stays away. */
  #tidy(): void {
    const nowMs = this.#clock.monotonicMs();
    if (nowMs - this.#tidiedAtMs < TIDY_EVERY_MS) return;
    this.#tidiedAtMs = nowMs;
    for (const place of this.#line) {
      if (place.caller.isThere()) continue;
      this.#leaves(place);
      place.called?.(false);
    }
    this.#line = this.#line.filter(({ stage }) => stage === 'waiting');
    let tooMany = this.#places.size - this.#line.length - AWAY_MAX;
    for (const [key, { stage, seenAtMs }] of this.#places) {
      if (stage !== 'away' || (tooMany <= 0 && nowMs - seenAtMs < KEPT_MS)) continue;
      if (nowMs - seenAtMs < KEPT_MS) noteLimit('line-places');
      this.#places.delete(key);
      tooMany -= 1;
    }
    for (const [network, paidAtMs] of this.#paidAtMs) if (paidAtMs <= this.#worldMs()) this.#paidAtMs.delete(network);
    this.#measure(nowMs);
  }

  /** How long a turn takes; where some stood empty meanwhile, no longer than this. */
  #measure(nowMs: number): void {
    if (this.#ended === 0 && !this.#wasIdle) return;
    const turnMs = (nowMs - this.#measuredAtMs) / this.#ended;
    this.#turnMs = this.#wasIdle ? Math.min(this.#turnMs, turnMs) : (this.#turnMs + turnMs) / 2;
    this.#measuredAtMs = nowMs;
    this.#ended = 0;
    this.#wasIdle = false;
  }

  #worldMs(): number {
    return this.#clock.monotonicMs() + this.#wallMs;
  }
}

/** Beside the versions of tokens, so that neither is ever taken for the other. */
const SLIP_VERSION = 3;

interface SlipFacts {
  readonly name: string;
  /** Unix ms, as is the end. */
  readonly sinceMs: number;
  readonly untilMs: number;
}

/**
 * The slip that keeps a player's place in the line of log-ins, at any gateway and over a gateway's restart.
 * `log-in-line.ts` gives one out with each place. It is of use to its name alone, and says since when that waits.
 */
function issueSlip(secrets: Secrets, { name, sinceMs, untilMs }: SlipFacts): string {
  return seal(secrets, new ByteWriter().u8(SLIP_VERSION).varint(sinceMs).varint(untilMs).text(name).finish());
}

/** Since when its owner waits; `undefined` for a slip that is none, is over, or has another name. */
function readSlip(
  secrets: Secrets,
  { slip, name, nowMs }: { readonly slip: string | undefined; readonly name: string; readonly nowMs: number },
): number | undefined {
  const facts = slip === undefined ? undefined : unseal(secrets, slip);
  if (facts === undefined) return undefined;
  const reader = new ByteReader(facts);
  if (reader.u8() !== SLIP_VERSION) return undefined;
  const [sinceMs, untilMs, owner] = [reader.varint(), reader.varint(), reader.text()];
  return owner === name && nowMs < untilMs ? sinceMs : undefined;
}
