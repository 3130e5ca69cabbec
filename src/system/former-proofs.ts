// Decides what becomes of a player's earlier ways in, after a new password or a new address.
//
// `proofs.ts` and `emails.ts` call it. The log can't tell an owner from a thief who knows the password. So:
// 1. A new password ends all reset codes and linked services, because any of them may be a thief's.
// 2. Such a service makes no new player. Otherwise its owner would find an empty account, and couldn't link it again.
// 3. An address is the owner's way back, so it outlasts a new password. After it leaves, it can still reset for a week.
//    `doubtful-addresses.ts` has the exception to both.
// 4. An earlier address wins: when it comes back, all later ones lose that right.
import { earlyMs, type Pace, paidAfter } from '../base/pace.ts';
import { EMAIL_ISSUER, FORMER_ADDRESS_MS } from '../wire/accounts/email.ts';
import { isRevised } from '../world/core/revision.ts';
import type { InLog } from './account-characters.ts';
import { findNote, noteKey, type Notes, notesOf, type SeenNotes } from './account-notes.ts';
import type { Identity } from './identity-bans.ts';

const DAY_MS = 86_400_000;
/** A service that a new password has unlinked makes no new player for this long. */
export const ENDED_LINK_MS: number = 365 * DAY_MS;
/** A player has at most this many former addresses. Later ones can't reset. */
export const FORMER_ADDRESSES_MAX = 8;
/** Beyond it, a change leaves the codes. Otherwise a thief could end each of the owner's codes before it's typed. */
export const ENDINGS_OF_CODES: Pace = { everyMs: DAY_MS / 4, burst: 5 };

interface Codes {
  readonly codes: { get(player: number): unknown; delete(player: number): unknown };
}

/** Whether this entry follows the rules of this file. */
export function endsFormerProofs({ here }: InLog): boolean {
  return isRevised(here, 'former-proofs');
}

/** Ends the player's code from staff, and their mailed reset codes. */
export function endCodes({ barred, codes }: Notes & Codes, player: number): void {
  codes.delete(player);
  barred.delete(noteKey('open-codes', player));
}

/** Does the same for a change that a session makes, within `ENDINGS_OF_CODES`. */
export function endCodesInSession(state: Notes & Codes, player: number): void {
  if (state.codes.get(player) === undefined && !hasOpenCodes(state, player)) return;
  const hash = noteKey('ended-codes', player);
  const paidAtMs = findNote(state, hash)?.checkAtMs ?? 0;
  if (earlyMs(ENDINGS_OF_CODES, paidAtMs, state.now) > 0) return;
  state.barred.put({ hash, player, checkAtMs: paidAfter(ENDINGS_OF_CODES, paidAtMs, state.now) });
  endCodes(state, player);
}

/** Lets the player's mailed reset codes work until this time, or until `endCodes`. */
export function openCodes({ barred }: Notes, player: number, untilMs: number): void {
  barred.put({ hash: noteKey('open-codes', player), player, checkAtMs: untilMs });
}

export function hasOpenCodes(state: SeenNotes, player: number): boolean {
  return findNote(state, noteKey('open-codes', player)) !== undefined;
}

/** Call it for each service that a new password unlinks. */
export function noteEndedLink({ barred, now }: Notes, player: number, identity: Identity): void {
  barred.put({ hash: noteKey('ended-link', identity), player, checkAtMs: now + ENDED_LINK_MS });
}

export function isEndedLink(state: SeenNotes, identity: Identity): boolean {
  return findNote(state, noteKey('ended-link', identity)) !== undefined;
}

/** Call it when any player links the service. */
export function forgetEndedLink({ barred }: Notes, identity: Identity): void {
  barred.delete(noteKey('ended-link', identity));
}

/** Call it for each address that a session replaces or removes. */
export function noteFormerAddress(state: Notes, player: number, address: Identity): void {
  const earlier = notesOf(state, player, 'former-address');
  if (address.issuer !== EMAIL_ISSUER || earlier.length >= FORMER_ADDRESSES_MAX) return;
  if (notesOf(state, player, 'doubtful-address').length > 0) return;
  // The times also give the order in which the addresses left.
  const checkAtMs = Math.max(state.now + FORMER_ADDRESS_MS, ...earlier.map((note) => note.checkAtMs + 1));
  state.barred.put({ hash: noteKey('former-address', address), player, checkAtMs });
}

/** Returns the player whose password this address can still reset. */
export function formerOwnerOf(state: SeenNotes, address: Identity): number | undefined {
  return findNote(state, noteKey('former-address', address))?.player;
}

/** Call it when a player gets the address. Returns whether it has come back to its former owner. */
export function claimAddress(state: Notes, player: number, address: Identity): boolean {
  const own = findNote(state, noteKey('former-address', address));
  if (own === undefined) return false;
  state.barred.delete(own.hash);
  if (own.player !== player) return false;
  forgetFormerAddresses(state, player, own.checkAtMs);
  return true;
}

/** Ends the right of the player's former addresses. With `afterMs`, it keeps those whose notes end by then. */
export function forgetFormerAddresses(state: Notes, player: number, afterMs = 0): void {
  for (const { hash, checkAtMs } of notesOf(state, player, 'former-address'))
    if (checkAtMs > afterMs) state.barred.delete(hash);
}
