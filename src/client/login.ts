// The account call that a client has to make next: register, log in or resume, with its repeats.
//
// `session.ts` holds at most one. One that a user asked for has a ticket and ends in time; one that
// the client makes by itself, after a link broke or a session ended, is repeated until it is decided.
import { backoffMs } from './dialer.ts';
import type { BookLimits } from './calls.ts';
import { knownFields } from './known-fields.ts';
import type { Proof, Refusal } from './proofs.ts';
import { InvalidInputError, type Outcome } from '../base/errors.ts';
import type { LoggedIn } from '../wire/calls/calls.ts';
import {
  formatPlayerFrame,
  FORMATS,
  REGION_LOST_PUSH,
  regionLost,
  type ServerFrame,
  SIGNED_OUT,
} from '../wire/clients/player.ts';
import { AckedAtOne, type PlaceAtOne } from '../base/acked-at-one.ts';

const RETRY_MS_MIN = 50;
/** Stands for the refusal of a proof that may work in a moment. */
const PREMATURE: Outcome<never> = { kind: 'unavailable', retryAfterMs: 250 };
/** So long a place in the line of log-ins outlives a broken link: one that has a place gives up no sooner. */
const PLACE_MS = 300_000;
/** A gateway may keep the first call for some seconds before it tells a place. */
const FIRST_PLACE_MS = 30_000;

/** Of a log-in that somebody asked for. */
export interface AskedLogin {
  readonly ticket: number;
  readonly nowMs: number;
  /** Waits in the line of log-ins until it is let in. */
  readonly waits: boolean;
  /** A new player wants to live in this realm. */
  readonly realm?: string | undefined;
  /** Waits for the end of maintenance. */
  readonly waitsAtDoor?: boolean | undefined;
}

interface Attempt {
  readonly nowMs: number;
  readonly slip: string | undefined;
  readonly calls: string | undefined;
  readonly gateways?: boolean | undefined;
  readonly holdings?: boolean | undefined;
  readonly version?: string | undefined;
}

export class Login {
  account: Proof;
  /** `undefined` when nobody waits for it. */
  readonly ticket: number | undefined;
  /** Infinity when nobody waits for it, or it has waited at the door. */
  askedAtMs: number;
  /** A new player wants to live in this realm. */
  realm: string | undefined;
  readonly #limits: BookLimits;
  #asked: AskedLogin | undefined;
  readonly #waits: boolean;
  #deadlineMs: number;
  #unavailableAtMs: number;
  #frame = 0;
  #sentAtMs = Infinity;
  #retryAtMs = 0;
  #maybe = false;
  #doubts = 0;
  readonly #tried = new Set<string>();

  constructor(account: Proof, limits: BookLimits, asked?: AskedLogin) {
    this.account = account;
    this.#limits = limits;
    this.#asked = asked;
    this.ticket = asked?.ticket;
    this.realm = asked?.realm;
    this.askedAtMs = asked?.nowMs ?? Infinity;
    this.#waits = asked?.waits ?? false;
    const patience = { deadlineMs: FIRST_PLACE_MS, unavailableMs: FIRST_PLACE_MS };
    const { deadlineMs, unavailableMs } = this.#waits ? patience : limits;
    this.#deadlineMs = this.askedAtMs + deadlineMs;
    this.#unavailableAtMs = this.askedAtMs + unavailableMs;
  }

  /** Whether an answer is awaited. */
  get awaiting(): boolean {
    return this.#frame !== 0;
  }

  /** When the frame whose answer is awaited was sent. */
  get awaitingSinceMs(): number {
    return this.awaiting ? this.#sentAtMs : Infinity;
  }

  get retryAtMs(): number {
    return this.#retryAtMs;
  }

  get deadlineMs(): number {
    return this.#deadlineMs;
  }

  /**
   * The frame to send, as text. `slip` is the latest that a gateway gave out, `calls` the description of the world's calls
   * that is known.
   */
  attempt(frame: number, { nowMs, slip, calls, gateways, holdings, version }: Attempt): string {
    this.#frame = frame;
    this.#sentAtMs = nowMs;
    const { account } = this;
    return formatPlayerFrame({
      id: frame,
      call: account.call,
      args: account.args(),
      commandId: account.nonce,
      answeredBelow: 0,
      slip: account.call === 'account.resume' ? undefined : slip,
      calls,
      gateways: gateways === true ? true : undefined,
      holdings: holdings === true ? true : undefined,
      reads: FORMATS,
      device: account.device,
      renews: account.renews,
      realm: this.realm,
      version,
    });
  }

  /** What is decided by the answer to `frame`; `undefined` when it must be asked again. */
  answered(
    frame: number,
    answer: Outcome<unknown>,
    now: { readonly nowMs: number; readonly random: () => number },
  ): Outcome<unknown> | undefined {
    if (frame !== this.#frame) return undefined;
    this.#frame = 0;
    const outcome = answer.kind === 'rejected' && this.account.isPremature?.(answer) === true ? PREMATURE : answer;
    if (outcome.kind === 'done' || outcome.kind === 'rejected') return outcome;
    const { nowMs, random } = now;
    if (outcome.kind === 'uncertain') {
      this.#maybe = true;
      this.#retryAtMs = nowMs + backoffMs(this.#doubts++, random);
      return undefined;
    }
    this.#retryAtMs = nowMs + Math.max(outcome.retryAfterMs, RETRY_MS_MIN);
    if (this.#waits && outcome.place !== undefined) {
      this.#deadlineMs = nowMs + PLACE_MS;
      this.#unavailableAtMs = this.#deadlineMs;
    }
    return this.#retryAtMs > this.#unavailableAtMs && !this.#maybe ? outcome : undefined;
  }

  /** The door has refused `frame`. Returns whether the log-in waits, and then without a deadline. */
  waitsAtDoor(frame: number, reason: string, retryAtMs: number): boolean {
    const asked = this.#asked;
    if (frame !== this.#frame || (asked && !(asked.waitsAtDoor && reason === 'maintenance'))) return false;
    this.#frame = 0;
    this.#retryAtMs = retryAtMs;
    this.askedAtMs = this.#deadlineMs = this.#unavailableAtMs = Infinity;
    this.#asked = asked && { ...asked, nowMs: Infinity };
    return true;
  }

  /** The gateway at `url` has decided nothing. Once the time for repeats is over, each further address gets one try. */
  nextAddress(url: string, urls: readonly string[]): string | undefined {
    const isLate = this.#retryAtMs > this.askedAtMs + this.#limits.unavailableMs;
    this.#tried.add(url);
    const next = isLate ? urls.find((each) => !this.#tried.has(each)) : undefined;
    if (next) this.#tried.add(next);
    return next;
  }

  /** After a refusal: what its proof has left to try, for whoever waits for this one. */
  after(refusal: Refusal): Login | undefined {
    const next = this.account.refused?.(refusal);
    return next && new Login(next, this.#limits, this.#asked);
  }

  /** The session is open, and goes on by `resumption`. A registration has happened, so it can't end as `unavailable`. */
  sentOn(resumption: Proof, nowMs: number): void {
    this.#maybe ||= this.account.nonce !== undefined;
    this.#unavailableAtMs = Math.max(this.#unavailableAtMs, nowMs + this.#limits.unavailableMs);
    this.#frame = 0;
    this.account = resumption;
  }

  linkLost(): void {
    this.#maybe = this.#maybe || this.awaiting;
    this.#frame = 0;
    this.#retryAtMs = 0;
  }

  /** How it ends undecided. */
  givenUp(): Outcome<unknown> {
    const doubtful = this.#maybe || this.awaiting;
    return doubtful ? { kind: 'uncertain' } : { kind: 'unavailable', retryAfterMs: RETRY_MS_MIN };
  }
}

/** Whether somebody has ended the session before its time. */
export function isSignOut(outcome: Outcome<unknown>): boolean {
  return (
    outcome.kind === 'rejected' &&
    outcome.detail === SIGNED_OUT &&
    ['session-expired', 'token-expired'].includes(outcome.reason)
  );
}

/** Throws `InvalidInputError` for what no gateway sends. */
export function loggedInOf(value: unknown): LoggedIn {
  const given: Partial<LoggedIn> = typeof value === 'object' && value !== null ? value : {};
  const { player, session, expiresAtMs, token, region, isGuest = false, isRemembered = false } = given;
  const realm = realmOf(given.realm);
  if (
    typeof player !== 'number' ||
    typeof session !== 'number' ||
    typeof expiresAtMs !== 'number' ||
    typeof token !== 'string' ||
    typeof region !== 'string'
  ) {
    throw new InvalidInputError('a log-in without its session');
  }
  return { player, session, expiresAtMs, token, region, isGuest, isRemembered, ...(realm && { realm }) };
}

/** Returns `undefined` unless a gateway has sent a realm's name. */
export function realmOf(value: unknown): string | undefined {
  return typeof value === 'string' ? value : undefined;
}

// Writes of the player that were acknowledged with `one`, over all links: heard in answers, handed in when a session is
// resumed. A gateway that dies takes its memory of that with it.

/** The arguments of `account.resume`. */
export interface Resumed {
  /** The token from the log-in. It proves the session to any gateway. */
  readonly token: string;
  /** The log positions of commands that were acknowledged with `one`. The gateway reports any that were lost. */
  readonly atOne?: readonly PlaceAtOne[];
}

export class ToldPlaces {
  #told: AckedAtOne;

  constructor(places: readonly PlaceAtOne[] | undefined) {
    this.#told = new AckedAtOne(places);
  }

  /** Throws `InvalidInputError` for what no gateway sends. */
  heard(frame: ServerFrame): void {
    if (frame.kind === 'outcome' && frame.atOne !== undefined) this.#told.note(frame.atOne);
    if (frame.kind !== 'push' || frame.push !== REGION_LOST_PUSH) return;
    const { region, epoch, to: order } = knownFields(regionLost, frame.value, REGION_LOST_PUSH);
    this.#told.forget({ region, epoch, order });
  }

  forget(): void {
    this.#told = new AckedAtOne();
  }

  with(token: string): Resumed {
    const { places } = this.#told;
    return places.length === 0 ? { token } : { token, atOne: places };
  }
}
