// Describes the list of realms that clients get, and the push that sends a client to its realm.
//
// `docs/reference/protocol.md` has the rules.
import type { LoggedIn } from '../calls/calls.ts';
import { isListOf, isObject } from '../json-checks.ts';

/** This call needs no log-in, and returns a `RealmList`. */
export const LIST_REALMS = 'session.realms';
/** This push carries a `SentOn`. It answers a log-in or a resume, and the gateway then closes the connection. */
export const SENT_ON_PUSH = 'sent-on';
/** This push carries the name of the player's realm. It follows a publish, which may have given the world realms. */
export const REALM_PUSH = 'realm';

/** A realm and its load, which may be some seconds old. */
export interface RealmLoad {
  /** The realm's name, such as `asia`. */
  readonly name: string;
  /** A `full` realm has a queue. A realm is `away` if the gateway can't reach it. */
  readonly state: 'open' | 'full' | 'away';
  /** The number of taken seats. A player keeps their seat for a minute after their connection ends. */
  readonly players: number;
  /** The number of all seats. */
  readonly playersMax: number;
  /** The number of players in the queue. */
  readonly waiting: number;
}

export interface RealmList {
  /** The sender's own address, or empty if it has none. */
  readonly here: string;
  /** A client measures each realm's ping at `pingUrl`, which may be empty or shared. */
  readonly realms: readonly (RealmLoad & { readonly pingUrl: string })[];
}

/** If `realms` has any, the player is new, and the client chooses one of them. The gateway's own comes first. */
export interface SentOn extends RealmList {
  /** The client resumes this session, whose token may be new. */
  readonly loggedIn: LoggedIn;
  /** The gateways at which it does so. */
  readonly others: readonly string[];
}

/** A gateway of a later release may send further fields, and other states. */
export function isRealmList(value: unknown): value is RealmList {
  return isObject(value) && typeof value['here'] === 'string' && isListOf(value['realms'], isRealm);
}

function isRealm(realm: unknown): boolean {
  if (!isObject(realm)) return false;
  const { name, state, pingUrl, players, playersMax, waiting } = realm;
  return (
    [name, state, pingUrl].every((word) => typeof word === 'string') &&
    [players, playersMax, waiting].every((count) => Number.isSafeInteger(count) && Number(count) >= 0)
  );
}
