// Keeps a thief from leaving their own address on an account that had none.
//
// `proofs.ts` and `emails.ts` call it. The log can't tell an owner from a thief, but a thief begins with a log-in by
// password. An owner often adds an address from their first session, or from a remembered device.
// 1. A first address is doubtful for a week, if it follows a log-in by password within a week.
// 2. A new password removes it, unless the device or session that has added it makes the change.
// 3. It gets no rights of a former address. Otherwise it would win against the owner's own, later one.
// So at worst, an owner is as safe in that week as they were without an address.
import { EMAIL_ISSUER, EMAILS, FORMER_ADDRESS_MS } from '../wire/accounts/email.ts';
import { runningFeaturesOf } from '../world/core/log-features.ts';
import type { InLog } from './account-characters.ts';
import { findNote, noteKey, type Notes, notesOf } from './account-notes.ts';

/** A log-in by password casts doubt for this long, and the doubt lasts as long. */
export const DOUBT_MS: number = FORMER_ADDRESS_MS;

interface OfPlayers<Row> {
  by(column: 'player', player: number): readonly Row[];
}

interface Doubts extends Notes, InLog {
  readonly identities: OfPlayers<{ readonly issuer: string }>;
  readonly devices: OfPlayers<{ readonly device: string; readonly sessions: readonly number[] }>;
}

interface InSession {
  readonly player: number;
  readonly session: number;
}

/** Call it for each log-in by password. */
export function notePasswordUse(state: Doubts, player: number): void {
  if (hasAddress(state, player) || !runningFeaturesOf(state).some(({ feature }) => feature.name === EMAILS)) return;
  state.barred.put({ hash: noteKey('password-used', player), player, checkAtMs: state.now + DOUBT_MS });
}

/** Whether an address that the player gets now is doubtful. A former address protects its owner by itself. */
export function mayDoubtAddress(state: Doubts, player: number): boolean {
  if (findNote(state, noteKey('password-used', player)) === undefined) return false;
  return !hasAddress(state, player) && notesOf(state, player, 'former-address').length === 0;
}

export function noteDoubt(state: Doubts, adder: InSession, untilMs: number = state.now + DOUBT_MS): void {
  endDoubt(state, adder.player);
  state.barred.put({ hash: keyOf(state, adder), player: adder.player, checkAtMs: untilMs });
}

/** Whether the player has a doubtful address that another device or session has added. */
export function isDoubtedBy(state: Doubts, changer: InSession): boolean {
  const notes = notesOf(state, changer.player, 'doubtful-address');
  return notes.some(({ hash, checkAtMs }) => checkAtMs > state.now && hash !== keyOf(state, changer));
}

/** Call it with the next session of a player who has added or proven the address. The doubt stays. */
export function passDoubt(state: Doubts, next: InSession): void {
  for (const { checkAtMs } of notesOf(state, next.player, 'doubtful-address')) noteDoubt(state, next, checkAtMs);
}

export function endDoubt(state: Notes, player: number): void {
  for (const { hash } of notesOf(state, player, 'doubtful-address')) state.barred.delete(hash);
}

function keyOf({ devices }: Doubts, { player, session }: InSession): string {
  const device = devices.by('player', player).find(({ sessions }) => sessions.includes(session))?.device;
  return noteKey('doubtful-address', { issuer: String(player), subject: device ?? String(session) });
}

function hasAddress({ identities }: Doubts, player: number): boolean {
  return identities.by('player', player).some(({ issuer }) => issuer === EMAIL_ISSUER);
}
