// What players and guilds may be called: a name in the script of whoever has it, which deceives nobody.
//
// The calls of `names` and `guilds` describe their arguments with it: gateways tell a player what is wrong, and the
// log judges again by the same data, on every copy. So another rule needs other versions of these features. Whether a
// name is still free is decided by what it looks like: `name-forms`.
// Source: UTS 39, Unicode Security Mechanisms, sections 3 and 5; UAX 31, on joiners.
import { InvalidInputError } from '../../base/errors.ts';
import { nameText } from '../../wire/calls/calls.ts';
import type { Schema } from '../../wire/schema.ts';
import { type Character, characterOf } from './characters.ts';
import { JOINERS, SEPARATORS } from './name-forms.ts';

/** In characters that people see: marks and joiners do not count. */
export const NAME_MIN = 2;
export const NAME_MAX = 20;
/** In UTF-8. */
export const NAME_BYTES_MAX = 128;
/** On one letter; more of them reach into the lines above and below. */
const MARKS_MAX = 4;
/** Signs that join consonants, in the scripts that write a joiner behind them. */
const VIRAMAS = '\u094d\u09cd\u0a4d\u0acd\u0b4d\u0bcd\u0c4d\u0ccd\u0d4d\u0dca';
const NON_JOINER = '\u200c';
/** Scripts that are written together, each list with Latin or without. */
const TOGETHER: readonly (readonly string[])[] = [
  ['Han', 'Hiragana', 'Katakana'],
  ['Han', 'Bopomofo'],
  ['Han', 'Hangul'],
];

/** A name as it may be given from now on. Older ones may be others: `nameText` takes them all. */
export const worldName: Schema<string> = {
  form: { kind: 'text', min: NAME_MIN, max: NAME_MAX, isShown: true },
  parse(input, path) {
    const name = nameText.parse(input, path);
    const fault = faultOf(name);
    if (fault !== undefined) throw new InvalidInputError(`${path} ${fault}`);
    return name;
  },
  encode: (writer, name) => nameText.encode(writer, name),
  decode(reader) {
    const name = nameText.decode(reader);
    // This sentence is part of what the log answers, and stays as it is.
    if (faultOf(name) !== undefined) throw new InvalidInputError('the text is no name');
    return name;
  },
};

/** What goes on behind "the name": why a text is none; `undefined` for a name. */
function faultOf(name: string): string | undefined {
  let [seen, marks, bytes] = [0, 0, 0];
  let before: Character | undefined;
  const scripts = new Set<string>();
  const characters = [...name];
  for (const [place, text] of characters.entries()) {
    const code = text.codePointAt(0) ?? 0;
    bytes += code < 0x80 ? 1 : code < 0x800 ? 2 : code < 0x10000 ? 3 : 4;
    const character = characterOf(code);
    if (JOINERS.includes(text)) {
      if (joins(text, characters[place - 1], characters[place + 1])) continue;
      return `has the character ${named(code)}, which nobody sees there: leave it out`;
    }
    if (character === undefined && !SEPARATORS.includes(text)) {
      return `has the character ${named(code)}: write it with letters, digits, and a space ' - _ or · between them`;
    }
    if (character?.isMark !== true) marks = 0;
    else if (before === undefined || ++marks > MARKS_MAX) return `has the mark ${named(code)} out of place`;
    if (character === undefined && (before === undefined || place === characters.length - 1)) {
      return `has the character ${named(code)} where it separates nothing`;
    }
    if (character?.isMark === false) seen += 1;
    if (character !== undefined && character.script !== '') scripts.add(character.script);
    before = character;
  }
  seen += characters.filter((text) => SEPARATORS.includes(text)).length;
  if (seen < NAME_MIN || seen > NAME_MAX) return `must have ${NAME_MIN} to ${NAME_MAX} characters`;
  if (bytes > NAME_BYTES_MAX) return `must have at most ${NAME_BYTES_MAX} bytes`;
  return areTogether(scripts) ? undefined : `mixes ${[...scripts].join(' and ')}: write it in one script`;
}

function joins(joiner: string, before: string = '', after: string = ''): boolean {
  const [left, right] = [before, after].map((text) => characterOf(text.codePointAt(0) ?? 0));
  if (right === undefined || right.isMark) return false;
  if (before !== '' && VIRAMAS.includes(before)) return true;
  return joiner === NON_JOINER && left?.script === 'Arabic' && right.script === 'Arabic';
}

function areTogether(scripts: ReadonlySet<string>): boolean {
  const others = [...scripts].filter((script) => script !== 'Latin');
  if (others.length === 0 || scripts.size === 1) return true;
  return TOGETHER.some((list) => others.every((script) => list.includes(script)));
}

function named(code: number): string {
  return `U+${code.toString(16).toUpperCase().padStart(4, '0')}`;
}
