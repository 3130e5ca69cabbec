// Splits a world's names into words, and keeps identifiers unique, for all languages.
//
// The `spelling.ts` of each language builds on it.
// Invariant: no identifier from here begins with `_` and a letter. Generated code reserves those for itself.

/** Even the oldest compiler accepts these letters: Latin, Greek, Cyrillic, Hebrew, Arabic, kana, Han and Hangul. */
export const LETTERS: string =
  'A-Za-z\u00c0-\u00d6\u00d8-\u00f6\u00f8-\u017f\u0386\u0388-\u038a\u0391-\u03a1\u03a3-\u03a9\u03ac-\u03ce\u0400-\u045f' +
  '\u05d0-\u05ea\u0621-\u063a\u0641-\u064a\u3041-\u3094\u30a1-\u30fa\u30fc\u4e00-\u9fa5\uac00-\ud7a3';
/** Matches a run of those letters and digits, or one other non-ASCII character. */
const WORD = new RegExp(`([${LETTERS}0-9]+)|[^ -~\\s\\p{Cc}]`, 'gu');
/** Mono's compiler allows 512 characters. .NET allows 1,023 bytes, including the namespace. */
export const NAME_MAX = 120;
/** A tooltip has no room for more. */
const DOC_MAX = 600;

/** Returns at least one word. An illegal character becomes its code point, such as `u1f409`, which `spell` may change. */
export function wordsOf(name: string, spell: (codePoint: string) => string = (word) => word): readonly string[] {
  const words = Array.from(
    name.matchAll(WORD),
    ([found, word]) => word ?? spell(`u${(found.codePointAt(0) ?? 0).toString(16)}`),
  );
  return words.length === 0 ? ['unnamed'] : words;
}

/** `not-enough-gold` becomes `NotEnoughGold`, and an emoji becomes `U1F409`. */
export function pascalCase(name: string): string {
  return wordsOf(name, (codePoint) => codePoint.toUpperCase())
    .map((word) => word.charAt(0).toUpperCase() + word.slice(1))
    .join('');
}

/** Shortens a text for a comment, and removes what could end the line or hide code. */
export function commentText(text: string): string {
  const short = text.length > DOC_MAX ? `${text.slice(0, DOC_MAX)}...` : text;
  return short.replaceAll(/[\p{Cc}\p{Cf}\p{Cs}\u2028\u2029\ufffe\uffff]/gu, ' ');
}

/** The names in one class, enum or list of parameters. */
export class UniqueNames {
  readonly #taken: Set<string>;

  constructor(reserved: readonly string[]) {
    this.#taken = new Set(reserved);
  }

  has(name: string): boolean {
    return this.#taken.has(name);
  }

  /** Reserves and returns a unique identifier. If `wanted` is taken, it appends `separator` and a number from 2. */
  claim(wanted: string, separator: string = ''): string {
    const stem = (/^\d/.test(wanted) ? `_${wanted}` : wanted).slice(0, NAME_MAX);
    let name = stem;
    for (let number = 2; this.#taken.has(name); number++) name = `${stem}${separator}${number}`;
    this.#taken.add(name);
    return name;
  }
}

/** Joins the members of a declaration, with `gap` empty lines between them. */
export function spaced(members: readonly (readonly string[])[], gap: number = 1): readonly string[] {
  return members
    .filter((member) => member.length > 0)
    .flatMap((member, place) => (place === 0 ? member : [...Array<string>(gap).fill(''), ...member]));
}
