// Converts a world's names and texts to C# identifiers, string literals and doc comments.
//
// The other generator files pass all text from a description through it.
// Invariant: no identifier from here begins with `_` and a letter. Generated code reserves those for its own fields and
// variables.
import { asciiEscaped } from '../base/ascii-escaped.ts';

const KEYWORDS: ReadonlySet<string> = new Set(
  `abstract as async await base bool break byte case catch char checked class const continue decimal default delegate do double else
  enum event explicit extern false finally fixed float for foreach goto if implicit in int interface internal is lock long namespace
  new null object operator out override params private protected public readonly ref return sbyte sealed short sizeof stackalloc
  static string struct switch this throw true try typeof uint ulong unchecked unsafe ushort using virtual void volatile while`.split(
    /\s+/,
  ),
);
/** Even the oldest compiler accepts these letters: Latin, Greek, Cyrillic, Hebrew, Arabic, kana, Han and Hangul. */
const LETTERS =
  'A-Za-z\u00c0-\u00d6\u00d8-\u00f6\u00f8-\u017f\u0386\u0388-\u038a\u0391-\u03a1\u03a3-\u03a9\u03ac-\u03ce\u0400-\u045f' +
  '\u05d0-\u05ea\u0621-\u063a\u0641-\u064a\u3041-\u3094\u30a1-\u30fa\u30fc\u4e00-\u9fa5\uac00-\ud7a3';
/** Matches a run of those letters and digits, or one other non-ASCII character. */
const WORD = new RegExp(`([${LETTERS}0-9]+)|[^ -~\\s\\p{Cc}]`, 'gu');
const NAMESPACE_PART = new RegExp(`^[${LETTERS}_][${LETTERS}0-9_]*$`, 'u');
/** Mono's compiler allows 512 characters. .NET allows 1,023 bytes, including the namespace. */
const NAME_MAX = 120;
/** A tooltip has no room for more. */
const DOC_MAX = 600;

/** Every class inherits these, and a member of the same name gives a warning. */
export const INHERITED: readonly string[] = [
  'Equals',
  'Finalize',
  'GetHashCode',
  'GetType',
  'MemberwiseClone',
  'ReferenceEquals',
  'ToString',
];

/** `not-enough-gold` becomes `NotEnoughGold`. An illegal character becomes its code point, such as `U1F409`. */
export function pascalCase(name: string): string {
  const words = Array.from(name.matchAll(WORD), ([found, word]) =>
    word === undefined
      ? `U${(found.codePointAt(0) ?? 0).toString(16).toUpperCase()}`
      : word.charAt(0).toUpperCase() + word.slice(1),
  );
  return words.join('') || 'Unnamed';
}

export function camelCase(name: string): string {
  const pascal = pascalCase(name);
  return pascal.charAt(0).toLowerCase() + pascal.slice(1);
}

/** Whether this is a valid C# namespace, such as `Studio.Game`. */
export function isNamespace(name: string): boolean {
  return name.length <= NAME_MAX && name.split('.').every((part) => NAMESPACE_PART.test(part) && !KEYWORDS.has(part));
}

/** The names in one class, enum or list of parameters. */
export class Scope {
  readonly #taken: Set<string>;

  constructor(reserved: readonly string[]) {
    this.#taken = new Set(reserved);
  }

  /** Reserves and returns a unique identifier. If `wanted` is taken, it appends a number, starting at 2. */
  claim(wanted: string): string {
    const stem = (/^\d/.test(wanted) ? `_${wanted}` : wanted).slice(0, NAME_MAX);
    let name = stem;
    for (let number = 2; this.#taken.has(name); number++) name = `${stem}${number}`;
    this.#taken.add(name);
    return KEYWORDS.has(name) ? `@${name}` : name;
  }
}

/** A string literal in plain ASCII. */
export function literal(text: string): string {
  const escaped = asciiEscaped(text.replaceAll(/["\\]/g, '\\$&'));
  return `"${escaped}"`;
}

/** Returns one line of a doc comment. It escapes `text`, so that it can't end the line or open a tag. */
export function docLine(text: string, tag: string = 'summary', attributes: string = ''): string {
  const short = text.length > DOC_MAX ? `${text.slice(0, DOC_MAX)}...` : text;
  const plain = short.replaceAll(/[\p{Cc}\p{Cf}\p{Cs}\u2028\u2029\ufffe\uffff]/gu, ' ');
  return `/// <${tag}${attributes}>${plain.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;')}</${tag}>`;
}

/** A declaration with its members in braces, and an empty line between them. */
export function block(head: readonly string[], members: readonly (readonly string[])[]): readonly string[] {
  const lines = members
    .filter((member) => member.length > 0)
    .flatMap((member, place) => (place === 0 ? member : ['', ...member]));
  return [...head, '{', ...indented(lines), '}'];
}

export function indented(lines: readonly string[]): readonly string[] {
  return lines.map((line) => (line === '' ? '' : `    ${line}`));
}
