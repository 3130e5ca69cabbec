// Keeps the time of each player's last sign-out, so that a password from a client's memory can't undo it.
//
// `proofs.ts` calls it. The logs forget an ended session after a day, but its client may stay offline for longer.
// Only players with a password get this note.
import { isRevised } from '../world/core/revision.ts';
import type { InLog } from './account-characters.ts';
import { CENTURY_MS, findNote, noteKey, type Notes, type SeenNotes } from './account-notes.ts';
import type { AccountBook } from './accounts.ts';

interface SignOuts extends Notes, InLog {
  readonly accounts: Pick<AccountBook, 'of'>;
}

/** Call it whenever sessions of the player end before their time. */
export function noteSignOut(state: SignOuts, player: number, atMs: number = state.now): void {
  if (!isRevised(state.here, 'last-sign-outs') || !state.accounts.of(player)?.credential.length) return;
  if (atMs > lastSignOutMs(state, player))
    state.barred.put({ hash: noteKey('signed-out', player), player, checkAtMs: atMs + CENTURY_MS });
}

/** Returns 0 for a player without a sign-out. */
export function lastSignOutMs(state: SeenNotes, player: number): number {
  const note = findNote(state, noteKey('signed-out', player));
  return note === undefined ? 0 : signOutMsIn(note);
}

export function signOutMsIn({ checkAtMs }: { readonly checkAtMs: number }): number {
  return checkAtMs - CENTURY_MS;
}
