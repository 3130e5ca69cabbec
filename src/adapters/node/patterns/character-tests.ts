// Tests the smallest parts of a regular expression, each by a tiny pattern that can't backtrack.
//
// `pattern-program.ts` calls it.
import type { AST } from '@eslint-community/regexpp';

/** The flags that decide what a part of a pattern matches. */
export interface Flags {
  readonly ignoreCase: boolean;
  readonly multiline: boolean;
  readonly dotAll: boolean;
  readonly unicode: '' | 'u' | 'v';
}

interface StringTest {
  /** In code units. */
  readonly length: number;
  readonly holds: (text: string, at: number) => boolean;
}

/** Answers for the characters below this are remembered. */
const REMEMBERED = 256;
const ANSWER = { unknown: 0, no: 1, yes: 2 } as const;
/** No emoji has more code units. */
const EMOJI_LENGTH_MAX = 20;

export function lettersOf({ ignoreCase, multiline, dotAll, unicode }: Flags): string {
  return `${ignoreCase ? 'i' : ''}${multiline ? 'm' : ''}${dotAll ? 's' : ''}${unicode}`;
}

/** Returns the test of a character, a class or a set such as `\w`. */
export function characterTest(node: AST.Node, flags: Flags): (character: number) => boolean {
  if (node.type === 'Character' && !flags.ignoreCase) {
    const { value } = node;
    return (character) => character === value;
  }
  const pattern = new RegExp(node.type === 'Character' ? escaped(node.value, flags) : node.raw, lettersOf(flags));
  const answers = new Uint8Array(REMEMBERED);
  return (character) => {
    if (character >= REMEMBERED) return pattern.test(String.fromCodePoint(character));
    answers[character] ||= pattern.test(String.fromCharCode(character)) ? ANSWER.yes : ANSWER.no;
    return answers[character] === ANSWER.yes;
  };
}

/** A character's own text may mean something else outside its pattern, as `\1` does. */
function escaped(character: number, { unicode }: Flags): string {
  const digits = character.toString(16).padStart(4, '0');
  return unicode === '' ? `\\u${digits}` : `\\u{${digits}}`;
}

/** Returns the test of `^`, `$`, `\b` or `\B`. */
export function edgeTest(edge: string, flags: Flags): StringTest['holds'] {
  if (edge === '^' && !flags.multiline) return (_, at) => at === 0;
  if (edge === '$' && !flags.multiline) return (text, at) => at === text.length;
  const pattern = new RegExp(edge, `${lettersOf(flags)}y`);
  return (text, at) => {
    pattern.lastIndex = at;
    return pattern.test(text);
  };
}

/** Whether a class can match several characters at once, as `\p{RGI_Emoji}` does. V8 refuses to negate such a class. */
export function hasStrings({ type, raw }: AST.Node, { unicode }: Flags): boolean {
  if (unicode !== 'v' || type === 'Character') return false;
  try {
    return raw !== '.' && !new RegExp(`[^${raw}]`, 'v').unicodeSets;
  } catch (cause) {
    if (cause instanceof SyntaxError) return true;
    throw cause;
  }
}

/** Returns a test for each length that such a class may match, the longest first. */
export function stringTests({ raw }: AST.Node, flags: Flags): readonly StringTest[] {
  const pattern = new RegExp(`^${raw}$`, lettersOf({ ...flags, multiline: false }));
  const longest = Math.max(EMOJI_LENGTH_MAX, raw.length);
  return Array.from({ length: longest + 1 }, (_, shorter) => {
    const length = longest - shorter;
    const holds = (text: string, at: number): boolean =>
      !isInPair(text, at) && !isInPair(text, at + length) && pattern.test(text.slice(at, at + length));
    return { length, holds };
  });
}

/** Returns the test by which a backreference compares two texts of the same length. */
export function repeatTest(flags: Flags): (one: string, other: string) => boolean {
  if (!flags.ignoreCase) return (one, other) => one === other;
  const twice = new RegExp('^([^])\\1$', `i${flags.unicode}`);
  const charactersOf = (text: string): string[] => (flags.unicode === '' ? text.split('') : Array.from(text));
  return (one, other) => {
    const others = charactersOf(other);
    return charactersOf(one).every((each, at) => each === others[at] || twice.test(each + others[at]));
  };
}

/** Whether this place lies between the two halves of one code point. */
export function isInPair(text: string, at: number): boolean {
  return at > 0 && (text.codePointAt(at - 1) ?? 0) > 0xffff;
}
