// Keeps notes about an account's ways in, such as an address that has just left it.
//
// `proofs.ts` and `emails.ts` write them, and `former-proofs.ts` says what they mean. A note has the columns of a barred
// identity, so it lies in that table (`identity-bans.ts`). Its key begins with a mark that no hash has.
// 1. A note holds only a hash of its subject.
// 2. A note counts until its time. Its timer then deletes it.
import { type Bars, hashOf, type Identity } from './identity-bans.ts';

/** The marks of the kinds. */
const MARKS = {
  /** An address has left the player, and can still reset their password. */
  'former-address': '@',
  /** A new password has unlinked a service. */
  'ended-link': '!',
  /** The player's mailed reset codes work. */
  'open-codes': '?',
  /** It counts how often the player's sessions have ended reset codes. */
  'ended-codes': '#',
  /** Somebody has logged in with the password of a player who has no address. */
  'password-used': '*',
  /** The player's address may be a thief's. Its subject is the device or session that has added it. */
  'doubtful-address': '%',
  /** A player without a password has linked a service. Its key is a `linkKey`. */
  'doubtful-link': '&',
  /** A service has just left the player, or a gateway has confirmed a log-in (`late-log-ins.ts`). */
  'late-log-in': '~',
  /** Sessions of the player have ended before their time (`last-sign-outs.ts`). */
  'signed-out': '^',
} as const;

/** A note that never ends lasts this long. Its end then only says when it was written. */
export const CENTURY_MS: number = 36_500 * 86_400_000;

export type NoteKind = keyof typeof MARKS;
export type Notes = Pick<Bars, 'barred' | 'now'>;
export interface SeenNotes {
  readonly barred: Pick<Bars['barred'], 'get'>;
  readonly now: number;
}
type Note = Exclude<ReturnType<Bars['barred']['get']>, undefined>;

/** Returns the key of the note about an identity or a player. */
export function noteKey(kind: NoteKind, about: Identity | number): string {
  const identity = typeof about === 'number' ? { issuer: '', subject: String(about) } : about;
  return MARKS[kind] + hashOf(identity).slice(0, -1);
}

/** A `linkKey` names its service with this many characters, and its session with the rest. */
const SUBJECT_LENGTH = 12;

export function linkKey(service: Identity, session: number): string {
  return (
    noteKey('doubtful-link', service).slice(0, SUBJECT_LENGTH) + noteKey('doubtful-link', session).slice(SUBJECT_LENGTH)
  );
}

export function isSameSubject(key: string, other: string): boolean {
  return key.startsWith(other.slice(0, SUBJECT_LENGTH));
}

/** Returns `undefined` once the note's time is over. */
export function findNote({ barred, now }: SeenNotes, key: string): Note | undefined {
  const note = barred.get(key);
  return note !== undefined && note.checkAtMs > now ? note : undefined;
}

export function notesOf({ barred }: Notes, player: number, kind: NoteKind): readonly Note[] {
  return barred.by('player', player).filter((note) => isOfKind(note, kind));
}

export function isOfKind({ hash }: Pick<Note, 'hash'>, kind: NoteKind): boolean {
  return hash.startsWith(MARKS[kind]);
}

export function isNote({ hash }: Pick<Note, 'hash'>): boolean {
  return Object.values(MARKS).some((mark) => hash.startsWith(mark));
}

export function forgetNotes({ barred }: Notes, player: number): void {
  for (const { hash } of barred.by('player', player).filter(isNote)) barred.delete(hash);
}
