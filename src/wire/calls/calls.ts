// The calls of the stock world's groups and gateways, described once.
//
// Features and gateways answer them. Gold is a whole number; ids are whole numbers; texts are bounded.
import { PLACES_AT_ONE_MAX } from '../../base/acked-at-one.ts';
import { shape } from './call-shape.ts';
import { boolean, type Infer, integer, list, nothing, nullable, object, text } from '../schema.ts';

/** No one can hold more: sums of all balances then stay exact in a double. */
export const GOLD_MAX = 1_000_000_000_000;
export const TRADE_ITEMS_MAX = 16;
export const HELD_ITEMS_MAX = 1_000;
/** Of those that a player made, and again of those made to them. */
export const OPEN_OFFERS_MAX = 32;

const id = integer(1, Number.MAX_SAFE_INTEGER);
const count = integer(0, Number.MAX_SAFE_INTEGER);
const gold = integer(0, GOLD_MAX);
export const loginName = text(3, 32, /^[a-z0-9_.-]+$/, 'a-z 0-9 _ . -');
/** What players and guilds are called, by whatever rule it was granted. */
export const nameText = text(1, 128);

/**
 * A position as latitude and longitude (WGS84), in whole units of 1e-7 degree. One unit is about 1.1 cm at the equator.
 */
export interface Place {
  /** The latitude, from -900,000,000 (south) to 900,000,000 (north). */
  readonly lat: number;
  /** The longitude, from -1,800,000,000 (west) to 1,800,000,000 (east). */
  readonly lon: number;
  /**
   * The height in centimetres. The default is 0. Distances count it only on a level, where each place needs it:
   * `map.pointOf` and `map.placeOf` convert it.
   */
  readonly up?: number;
}

// Accounts, as players ask them of gateways.

const logIn = object({ name: loginName, password: text(8, 128) });
/**
 * A player's `name` and `password`. The name has 3 to 32 characters out of `a-z 0-9 _ . -`, and the password has 8 to
 * 128.
 */
export type LogIn = Infer<typeof logIn>;

const loggedIn = object({
  player: id,
  session: id,
  /** When the session expires, in Unix milliseconds. */
  expiresAtMs: count,
  /** Resumes the session at any gateway until it expires. */
  token: text(1, 512),
  /** Regional calls go there if the player hasn't entered the world and names no region. */
  region: text(1, 32),
  /** Whether the player can log in only with a device's key. Guests can't give gold or items away. */
  isGuest: boolean(),
  /** Whether the world now knows the device that was sent with the log-in, so that its key logs in, too. */
  isRemembered: boolean(),
});
/** The result of a log-in: the player's number, the session, and the token that resumes it. */
export type LoggedIn = Infer<typeof loggedIn> & {
  /** The player's realm. It's absent in a world without realms. */
  readonly realm?: string;
};
export type OpenedSession = Pick<LoggedIn, 'player' | 'session' | 'expiresAtMs'>;

const placeAtOne = object({ region: text(1, 32), epoch: count, order: count });
/** `atOne`: what the player was answered at `one` before, so that they hear what has become of it. */
const resumption = object({ token: text(1, 512), atOne: nullable(list(placeAtOne, PLACES_AT_ONE_MAX)) });

export const register = shape(logIn, loggedIn, ['name-taken', 'world-full']);
export const logInCall = shape(logIn, loggedIn, ['wrong-credentials']);
export const resume = shape(resumption, loggedIn, ['token-invalid', 'token-expired']);

/** Random bytes as base64url or hexadecimal digits: nobody else may be able to guess them. */
const secretOf = (bytes: number) => text(Math.ceil((bytes * 4) / 3), 2 * bytes, /^[\w-]+$/, 'a-z A-Z 0-9 _ -');
const deviceId = secretOf(16);
const deviceKey = secretOf(32);
/** A device that the game has given an ID and a first key. */
export const newDevice = object({
  device: deviceId,
  key: deviceKey,
  /** For its player, who sees their devices. */
  name: text(0, 64),
  /** The game keeps the key when it ends. */
  isKept: boolean(),
});
export type NewDevice = Infer<typeof newDevice>;
/** `key` is the one with this number, from 1. From now on it is `next`, with the next number. */
const deviceProof = object({ device: deviceId, key: deviceKey, keyNumber: id, next: deviceKey });
export type DeviceProof = Infer<typeof deviceProof>;

export const password = text(8, 128);
/** What a service, such as Google or Steam, gave the game. `nonce`: the text whose SHA-256 the ticket has; `null` where it has none. */
const ticket = object({ service: text(1, 32), ticket: text(1, 8_192), nonce: nullable(text(1, 256)) });
export type Ticket = Infer<typeof ticket>;
/** `name`: for a player who has none yet. */
const coded = object({ code: text(1, 64), name: nullable(loginName), password });
/** `device`: the one that stays. */
const changed = object({
  old: nullable(text(1, 128)),
  name: nullable(loginName),
  password,
  device: nullable(newDevice),
});
const ownProofs = object({
  /** `null` for a player without a password. */
  name: nullable(text(1, 64)),
  identities: list(object({ issuer: text(1, 255), subject: text(1, 255) }), 8),
  devices: list(object({ number: id, name: text(0, 64), seenAtMs: count, isThis: boolean() }), 16),
});
export type OwnProofs = Infer<typeof ownProofs>;

const ticketRefusals = ['unknown-service', 'ticket-refused'] as const;
export const enterAsGuest = shape(newDevice, loggedIn, ['world-full', 'device-known']);
/** `other-key`: the detail is the number of the key that the world knows. Log in with that one. */
export const logInByDevice = shape(deviceProof, loggedIn, ['unknown-device', 'signed-out', 'other-key']);
/** `identity-banned`: the identity has left a player who is still banned. `link-ended`: a new password unlinked it. */
export const logInBy = shape(ticket, loggedIn, [...ticketRefusals, 'world-full', 'identity-banned', 'link-ended']);
/** A code that staff have given the player. It sets a new password, unlinks all identities, and signs all devices out. */
export const logInByCode = shape(coded, loggedIn, ['wrong-code', 'name-taken', 'name-missing']);

// After log-in. A call that returns a session begins a new one: resume it by its token.

/** `taken`: another player has this identity. Log in by it to play as them. */
export const link = shape(ticket, loggedIn, [...ticketRefusals, 'taken', 'too-many-identities', 'identity-banned']);
export const unlink = shape(object({ issuer: text(1, 255) }), nothing, ['not-linked', 'last-proof']);
/** Signs all other devices out. A changed password also unlinks all services. A guest gets a name by it, and needs no old password. */
export const changePassword = shape(changed, loggedIn, ['wrong-credentials', 'name-taken', 'name-missing']);
/** `device`: the ID of the one that asks. */
export const myProofs = shape(object({ device: nullable(deviceId) }), ownProofs, []);
export const endDevice = shape(object({ number: id }), nothing, ['no-such-device']);

/** Ends this session and its device for good. `device`: the ID of the one that asks. */
export const logOut = shape(object({ device: nullable(deviceId) }), nothing, ['not-upgraded']);

/** By which a link becomes a player's. */
export const logInCalls = {
  register,
  logIn: logInCall,
  resume,
  enterAsGuest,
  logInByDevice,
  logInBy,
  logInByCode,
} as const;
/** Of a player who is logged in. */
export const ownAccountCalls = { link, unlink, changePassword, proofs: myProofs, endDevice, logOut } as const;
export const accountCalls = {
  name: 'account',
  promise: 'linearizable',
  account: { ...logInCalls, ...ownAccountCalls },
} as const;

// Holdings.

const holdingsView = object({
  gold,
  goldLocked: gold,
  /** `locked`: promised in an open offer, say. It can't be given or offered again until that is settled. */
  items: list(object({ id, kind: text(1, 32), locked: boolean() }), HELD_ITEMS_MAX),
});
export type HoldingsView = Infer<typeof holdingsView>;
export type Item = HoldingsView['items'][number];

export const openHoldings = shape(nothing, holdingsView, ['already-open', 'world-full']);
export const myHoldings = shape(nothing, holdingsView, ['not-open']);
export const holdingsOf = shape(object({ player: id }), holdingsView, ['not-open']);

/** Expected equals counted when `minted = held + locked (+ consumed)`, for gold and for items. */
const audited = object({
  players: count,
  /** Less what was burnt. */
  goldMinted: count,
  goldHeld: count,
  goldLocked: count,
  itemsMinted: count,
  itemsHeld: count,
  itemsLocked: count,
  /** Items that went into crafting, or were burnt by a studio's rules, and are no more. */
  itemsConsumed: count,
});
export type Audit = Infer<typeof audited>;
export const audit = shape(nothing, audited, []);
