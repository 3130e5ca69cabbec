// Keeps a thief of a guest's key from leaving their own service on the account.
//
// `proofs.ts` and `emails.ts` call it. A player without a password links services without any further proof. So:
// 1. Such a link has a note for each session that stands for it: the one that made it, and those that log in with it.
// 2. A later session inherits the note, if the device's present key opens it. An older key may be the victim's.
// 3. A first password keeps only the links of its own session, and the service that has made the account.
import { CENTURY_MS, isSameSubject, linkKey, type Notes, notesOf } from './account-notes.ts';
import type { Identity } from './identity-bans.ts';

/** A link keeps the notes of its latest sessions. */
const LINK_SESSIONS_MAX = 4;

interface InSession {
  readonly player: number;
  readonly session: number;
}

interface Links extends Notes {
  readonly identities: { by(column: 'player', player: number): readonly Identity[] };
}

export function noteLink(state: Notes, { player, session }: InSession, service: Identity): void {
  const newestFirst = linkNotes(state, player, service).toSorted((a, b) => b.checkAtMs - a.checkAtMs);
  for (const { hash } of newestFirst.slice(LINK_SESSIONS_MAX - 1)) state.barred.delete(hash);
  // A note lasts until the first password. Its end only gives the order.
  const checkAtMs = Math.max(state.now + CENTURY_MS, (newestFirst[0]?.checkAtMs ?? 0) + 1);
  state.barred.put({ hash: linkKey(service, session), player, checkAtMs });
}

/** Call it for each log-in with a service. */
export function noteLinkUse(state: Notes, own: InSession, service: Identity): void {
  if (isDoubtfulLink(state, own, service)) noteLink(state, own, service);
}

export function forgetLink(state: Notes, player: number, service: Identity): void {
  for (const { hash } of linkNotes(state, player, service)) state.barred.delete(hash);
}

/** Whether only other sessions stand for the link. */
export function isDoubtfulLink(state: Notes, { player, session }: InSession, service: Identity): boolean {
  return linkNotes(state, player, service).length > 0 && state.barred.get(linkKey(service, session)) === undefined;
}

/** Call it when the session `next` follows the session `former`. */
export function passLinks(state: Links, former: number | undefined, next: InSession): void {
  if (former === undefined || notesOf(state, next.player, 'doubtful-link').length === 0) return;
  for (const service of state.identities.by('player', next.player))
    if (state.barred.get(linkKey(service, former)) !== undefined) noteLink(state, next, service);
}

function linkNotes(state: Notes, player: number, service: Identity): ReturnType<typeof notesOf> {
  return notesOf(state, player, 'doubtful-link').filter(({ hash }) => isSameSubject(hash, linkKey(service, 0)));
}
