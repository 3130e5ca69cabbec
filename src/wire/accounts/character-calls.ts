// The calls about an account's characters, as players ask them of gateways.
//
// `services/log-ins/characters.ts` answers them. A world without the option `characters` refuses them as unknown.
import { shape } from '../calls/call-shape.ts';
import { boolean, type Infer, integer, list, nothing, nullable, object, text } from '../schema.ts';

/** The feature that keeps the characters. No studio can have a feature of this name. */
export const CHARACTERS = '$characters';
/** The highest character limit that a world may set. */
export const CHARACTERS_MAX = 16;
/** An account creates at most this many characters in its life. One entry writes a sanction for all of them. */
export const CHARACTERS_EVER_MAX = 64;

const id = integer(1, Number.MAX_SAFE_INTEGER);
const time = integer(0, Number.MAX_SAFE_INTEGER);

/** One character of an account. */
export interface Character {
  /** The character's player number. Holdings, names and your own tables use it. */
  readonly player: number;
  /** Whether this is the account's own player, which can't be deleted. */
  readonly isFirst: boolean;
}

const characterList = object({
  characters: list(object({ player: id, isFirst: boolean() }), CHARACTERS_MAX),
  freeSlots: integer(0, CHARACTERS_MAX),
  nextSlotAtMs: nullable(time),
});

/** The characters of an account, and its room for more. */
export interface CharacterList {
  /** The characters, oldest first. Deleted ones are left out. */
  readonly characters: readonly Character[];
  /** How many characters the account can create now. */
  readonly freeSlots: number;
  /**
   * When a deleted character next stops counting against the limit, in Unix milliseconds. It's `null` if none is
   * waiting.
   */
  readonly nextSlotAtMs: number | null;
}

const character = object({ player: id });

export const characterCalls = {
  characters: shape(nothing, characterList, ['not-the-account']),
  /** A repeat with the same `nonce` returns the same character. */
  createCharacter: shape(object({ nonce: text(1, 64) }), character, [
    'not-the-account',
    'account-banned',
    'account-erased',
    'too-many-characters',
    'world-full',
  ]),
  deleteCharacter: shape(character, nothing, [
    'not-the-account',
    'account-banned',
    'account-erased',
    'no-such-character',
    'first-character',
  ]),
} as const;

/** The arguments of `account.play`, which logs a link in as a character. `token` is that of the account's session. */
export const playArgs = object({ token: text(1, 512), player: id });
export type PlayArgs = Infer<typeof playArgs>;

/** Staff ask this with any character's number. */
export const CHARACTERS_OF = `${CHARACTERS}.of`;
/** The answer to `CHARACTERS_OF`. The account's own player comes first. */
export interface AccountCharacters {
  readonly account: number;
  readonly characters: readonly { readonly player: number; readonly deletedAtMs: number | null }[];
}
