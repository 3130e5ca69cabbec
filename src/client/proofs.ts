// By what a client proves its player: a password, this device, a ticket of another service, or a code of support.
//
// `login.ts` sends them, as often as it takes. A proof says what to try after a refusal, and what logs in when the session is over.
import { type DeviceKeys, random } from './device-keys.ts';
import type { Remembered } from './remembered-players.ts';
import type { CodeRequest, EmailCode, EmailLogIn } from '../wire/accounts/email.ts';
import type { LoggedIn, LogIn, NewDevice, Ticket } from '../wire/calls/calls.ts';

/** Two windows that log in at once need a few. A gateway closes a link after five. */
const KEYS_TRIED_MAX = 4;
const BY_NAME = 'account.logIn';
const BY_EMAIL = 'account.logInByEmail';

export interface Refusal {
  readonly reason: string;
  readonly detail?: string;
}

export interface Proof {
  /** `account.logIn`, say. */
  readonly call: string;
  /** A registration or a ticket has a nonce, and each repeat sends the same one. */
  readonly nonce?: string;
  /** The device that the world shall know from then on. */
  readonly device?: NewDevice | undefined;
  /** A password from memory comes with the last token, so that it undoes no sign-out. */
  readonly renews?: string | undefined;
  /** The call needs no log-in, and makes none. The client is logged out after its answer. */
  readonly opensNoSession?: true;
  /** Asked for each attempt. */
  args(): unknown;
  /** What to try next; `undefined` where the refusal stands. */
  refused?(refusal: Refusal): Proof | undefined;
  /** Returns true if the same proof may work in a moment. The log-in then repeats it, as after `unavailable`. */
  isPremature?(refusal: Refusal): boolean;
  /** Hears that the player is in. Returns what logs in when the session is over; `undefined` for nothing. */
  accepted?(session: LoggedIn): Proof | undefined;
  /** The same after the player has changed their password. */
  withPassword?(password: string): Proof;
}

/** Remembers the player on this device if `keys` are given. */
export function byPassword(given: LogIn | EmailLogIn, keys?: DeviceKeys): Proof {
  const { password } = given;
  const who = isByEmail(given) ? { email: given.email, password } : { name: given.name, password };
  return {
    call: isByEmail(who) ? BY_EMAIL : BY_NAME,
    ...remembering(who, keys),
    withPassword: (changed) => byPassword({ ...who, password: changed }, keys),
  };
}

/** A form that has both a name and an address logs in by the name, as it always has. */
export function isByEmail(given: object): given is EmailLogIn {
  return 'email' in given && 'password' in given && !('name' in given);
}

/** Whether the proof keeps a password in memory. */
export function hasPassword(proof: Proof | undefined): boolean {
  return proof?.call === BY_NAME || proof?.call === BY_EMAIL;
}

export function byMailedCode(
  call: 'account.registerByEmail' | 'account.resetPassword',
  { email, code, password }: EmailCode,
  keys?: DeviceKeys,
): Proof {
  return {
    call,
    nonce: random(16),
    ...remembering({ email, password }, keys),
    args: () => ({ email, code, password }),
  };
}

export function askingForCode({ email, purpose }: CodeRequest): Proof {
  return { call: 'account.sendCode', opensNoSession: true, args: () => ({ email, purpose }) };
}

export function byRegistering({ name, password }: LogIn, keys?: DeviceKeys): Proof {
  return { call: 'account.register', nonce: random(16), ...remembering({ name, password }, keys) };
}

function remembering(who: LogIn | EmailLogIn, keys: DeviceKeys | undefined): Omit<Proof, 'call'> {
  return { args: () => who, ...withDevice(keys, () => byPassword(who, keys)) };
}

export function byTicket(ticket: Ticket, keys?: DeviceKeys): Proof {
  // A ticket is good once.
  return { call: 'account.logInBy', nonce: random(16), args: () => ticket, ...withDevice(keys, () => undefined) };
}

export function byCode(
  given: { readonly code: string; readonly name?: string; readonly password: string },
  keys?: DeviceKeys,
): Proof {
  return { call: 'account.logInByCode', args: () => given, ...withDevice(keys, () => undefined) };
}

/** The world doesn't accept the key of a guest. */
export interface LostGuest {
  /** Whether the game has asked for a new guest in that case. */
  readonly isReplaced?: boolean | undefined;
  /** Hears the guest's number if the refusal stands. */
  readonly refused?: (player: number) => void;
}

/** By this device. If the device has no guest of this world, it gets a new one. */
export function byDevice(keys: DeviceKeys, lost: LostGuest = {}, tried: readonly string[] = []): Proof {
  const known = keys.players().find(({ device }) => !tried.includes(device));
  if (known === undefined) return asGuest(keys);
  return byKey(keys, {
    device: () => known.device,
    ended(reason) {
      if (!goesOn(keys, { known, reason }, lost)) return undefined;
      const refused = [...tried, known.device];
      const guest = lost.isReplaced === true ? undefined : lostAmong(keys, refused);
      if (guest === undefined) return byDevice(keys, lost, refused);
      lost.refused?.(guest.player);
      return undefined;
    },
  });
}

/** By this guest's key alone. `isGone` is called if the world refuses it, and `enter` would go on without it. */
export function byGuest(keys: DeviceKeys, known: Remembered, lost: LostGuest, isGone: () => void): Proof {
  return byKey(keys, {
    device: () => known.device,
    ended: (reason) => void (goesOn(keys, { known, reason }, lost) && isGone()),
  });
}

/** Returns the latest guest of this address, once the world has refused all keys. A restore looks like a new world. */
function lostAmong(keys: DeviceKeys, refused: readonly string[]): Remembered | undefined {
  const all = keys.players();
  if (all.some(({ device }) => !refused.includes(device))) return undefined;
  return all.find((each) => each.isGuest && keys.isOfHere(each));
}

/** Deals with a key that the world has refused. Returns whether the log-in goes on without that key. */
function goesOn(
  keys: DeviceKeys,
  { known, reason }: { readonly known: Remembered; readonly reason: KeyRefusal },
  lost: LostGuest,
): boolean {
  const isUnknown = reason === 'unknown-device';
  const mayBeOfAnotherWorld = isUnknown && (!keys.isOfHere(known) || (known.isGuest && keys.isLocal));
  if (mayBeOfAnotherWorld) return true;
  if (known.isGuest && lost.isReplaced !== true) {
    lost.refused?.(known.player);
    return false;
  }
  if (isUnknown) keys.setAside(known.device);
  else keys.forget(known);
  return known.isGuest;
}

function asGuest(keys: DeviceKeys): Proof {
  const device = keys.begin();
  return {
    call: 'account.enterAsGuest',
    args: () => device,
    refused({ reason }) {
      // An answer was lost, and the key is another one since.
      if (reason !== 'device-known') return undefined;
      return byKey(keys, { device: () => device.device, ended: () => void keys.forget({ ...device, player: 0 }) });
    },
    accepted(session) {
      keys.confirm(session, device);
      return again(keys, session, device);
    },
  };
}

/** Logs in when the session is over: as the same player, or not at all. Another window may have a newer device. */
function again(keys: DeviceKeys, { player }: LoggedIn, { device }: { readonly device: string }): Proof {
  return byKey(keys, { device: () => keys.idFor(player) ?? device, ended: () => undefined });
}

type KeyRefusal = 'unknown-device' | 'signed-out';

interface KeyUse {
  device(): string;
  /** Returns what to try after the world has refused the device. */
  ended(reason: KeyRefusal): Proof | undefined;
}

function byKey(keys: DeviceKeys, use: KeyUse): Proof {
  let tries = 0;
  let sent = keys.proof(use.device());
  const proof: Proof = {
    call: 'account.logInByDevice',
    // Another window may have forgotten the device meanwhile. The world then says why.
    args: () => (sent = keys.proof(use.device()) ?? sent),
    refused({ reason, detail }) {
      if (reason === 'unknown-device' || reason === 'signed-out') return use.ended(reason);
      if (reason !== 'other-key' || sent === undefined) return undefined;
      return ++tries <= KEYS_TRIED_MAX && keys.goTo(sent.device, Number(detail)) ? proof : undefined;
    },
    accepted(session) {
      if (sent === undefined) return undefined;
      keys.confirm(session, sent);
      return again(keys, session, sent);
    },
  };
  return proof;
}

/** Has the world remember the device, if `keys` are given. `otherwise`: what logs in again without it. */
function withDevice(
  keys: DeviceKeys | undefined,
  otherwise: () => Proof | undefined,
): Pick<Proof, 'device' | 'accepted'> {
  const device = keys?.make();
  return {
    device,
    accepted(session) {
      const isKept = keys !== undefined && device !== undefined && session.isRemembered && keys.adopt(device, session);
      return isKept ? again(keys, session, device) : otherwise();
    },
  };
}
