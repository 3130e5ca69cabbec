// The states, effects and options of a client's session.
//
// `session.ts` has the state machine, and exports these again.
import type { BookLimits } from './calls.ts';
import type { HeardCalls } from './known-calls.ts';
import type { Resumed } from './login.ts';
import type { Proof } from './proofs.ts';
import type { Outcome } from '../base/errors.ts';
import type { RealmList } from '../wire/clients/realm-list.ts';
import type { WorldRank } from '../wire/clients/world-rank.ts';

/**
 * The state of a client's connection.
 *
 * - `logged-out`: nobody is logged in, so calls are refused.
 * - `connecting`: the client is connecting or logging in again, and calls wait.
 * - `ready`: calls are sent.
 * - `replaced`: the player logged in elsewhere. This client does nothing until you log in again.
 * - `closed`: the client was closed permanently.
 */
export type ClientState = 'logged-out' | 'connecting' | 'ready' | 'replaced' | 'closed';

export type SessionEffect =
  | { readonly kind: 'open'; readonly link: number; readonly url: string }
  | { readonly kind: 'send'; readonly link: number; readonly text: string }
  | { readonly kind: 'drop'; readonly link: number }
  | { readonly kind: 'settle'; readonly ticket: number; readonly outcome: Outcome<unknown> }
  | { readonly kind: 'push'; readonly push: string; readonly value: unknown }
  /** Where the log-in of a ticket stands among those who wait: 1 is the next. The client's own log-ins have the ticket 0. */
  | { readonly kind: 'in-line'; readonly ticket: number; readonly place: number }
  /** A new player may live in any of these realms. The session waits for `choose`. */
  | { readonly kind: 'choice'; readonly list: RealmList; readonly dialled: string }
  | { readonly kind: 'state'; readonly state: ClientState };

/** Takes the proof that has logged in so far, and returns the proof for later log-ins. */
export type Renewed = (former: Proof | undefined) => Proof | undefined;

/** A saved session that another process, or a reloaded page, can resume. Keep it secret. */
export interface StoredSession extends Resumed {
  /** The number of the session's next command. Lower numbers are already used. */
  readonly nextNumber: number;
}

export interface SessionOptions {
  readonly urls: readonly string[];
  readonly stored: StoredSession | undefined;
  readonly keepCredentials: boolean;
  readonly limits: BookLimits;
  /** Where gateways shall describe the world's calls. */
  readonly heardCalls?: HeardCalls;
  /** The game's version. */
  readonly version?: string | undefined;
  /** Whether the client asks gateways to name others. */
  readonly findsGateways?: boolean;
  /** Asks gateways to open a new player's holdings. Without it, the program calls `holdings.open`. */
  readonly wantsHoldings?: boolean;
  /** A log-in for which no gateway could be reached in this time ends, once all were tried. */
  readonly reachMs?: number;
  /** Says whether no restore has replaced this world. */
  readonly isLatest?: (world: WorldRank) => boolean;
  /** From 0 to 1, for jitter. */
  random(): number;
}
