// The characters of an account, as a game holds them: `me.account.characters.list()`, `.create()`, `.play(…)`.
//
// `account.ts` offers them, and so does a test's player. A character has its own connection and session. It proves
// itself with the account's current token, so it needs no password or key.
import { type Carrier, partOf } from './facing.ts';
import type { Proof } from './proofs.ts';
import type { Pending } from './world-calls.ts';
import type { Outcome } from '../base/errors.ts';
import type { CharacterList } from '../wire/accounts/character-calls.ts';

/**
 * The reasons for which a call about one character is rejected.
 *
 * - `no-such-character`: the account has no such character.
 * - `account-banned`: the account is banned. `detail` has the reason.
 * - `account-erased`: the account is being erased.
 * - `not-the-account`: this session was resumed from a character's. Enter with the account.
 */
export type CharacterRefusal = 'no-such-character' | 'account-banned' | 'account-erased' | 'not-the-account';

/** The arguments of `characters.play`. */
export interface PlayedCharacter {
  /** The character's player number. */
  readonly player: number;
  /** The realm for a character that has never played. The default is the account's. */
  readonly realm?: string | undefined;
  /** Makes the character wait in the queue of a full realm, and receives its position. */
  readonly inLine?: (place: number) => void;
}

/** The type of `me.account.characters`, in a world with the option `characters`. `Played` is the type of a player. */
export interface Characters<Played> {
  /** Returns the account's characters, and how many more it may create. */
  list(): Pending<CharacterList, 'not-the-account'>;
  /** Creates a character, and returns its player number. After `uncertain`, look at `list` before you try again. */
  create(): Pending<
    { readonly player: number },
    'too-many-characters' | 'world-full' | Exclude<CharacterRefusal, 'no-such-character'>
  >;
  /** Deletes a character, and ends its session. It counts against the character limit for seven more days. */
  delete(character: { readonly player: number }): Pending<null, CharacterRefusal | 'first-character'>;
  /**
   * Returns a character as a player with its own connection. It logs in again through the account, so keep the account
   * open. For the first character, this returns the account's own player.
   */
  play(
    character: PlayedCharacter,
  ): Pending<Played, CharacterRefusal | 'token-expired' | 'token-invalid' | 'unknown-realm'>;
}

export const LIST_CHARACTERS = 'account.characters';
export const CREATE_CHARACTER = 'account.createCharacter';
export const DELETE_CHARACTER = 'account.deleteCharacter';
export const PLAY_CHARACTER = 'account.play';

export function charactersOf<Played>(carrier: Carrier): Characters<Played> {
  return {
    list: partOf(carrier, LIST_CHARACTERS),
    create: partOf(carrier, CREATE_CHARACTER),
    delete: partOf(carrier, DELETE_CHARACTER),
    play: partOf(carrier, PLAY_CHARACTER),
  } as Characters<Played>;
}

/** The client of a character's account. */
export interface AccountClient {
  /** Returns the token of the current session, or `undefined` while there is none. */
  token(): string | undefined;
  isLoggedIn(): boolean;
  /** Asks `LIST_CHARACTERS`. If the account's session is over, that makes its client log in again. */
  list(settle: (outcome: Outcome<unknown>) => void): void;
}

const STALE: readonly string[] = ['token-expired', 'token-invalid'];

/** Logs a character in, now and whenever its session is over. */
export function byAccount(account: AccountClient, player: number): Proof {
  // The world refuses this token with a typed answer.
  let token = 'none';
  /** The account had its chance to replace this token. */
  let checked: string | undefined;
  let isAsking = false;
  const proof: Proof = {
    call: PLAY_CHARACTER,
    args: () => ({ token: (token = account.token() ?? token), player }),
    isPremature({ reason }) {
      if (!STALE.includes(reason) || !account.isLoggedIn()) return false;
      if (token === checked) return account.token() !== token;
      if (isAsking) return true;
      const refused = token;
      isAsking = true;
      account.list(({ kind }) => {
        isAsking = false;
        if (kind === 'done' || kind === 'rejected') checked = refused;
      });
      return true;
    },
    accepted: () => proof,
  };
  return proof;
}
