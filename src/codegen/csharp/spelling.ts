// Converts a world's names and texts to C# identifiers, string literals and doc comments.
//
// The other generator files pass all text from a description through it.
import { asciiEscaped } from '../../base/ascii-escaped.ts';
import { commentText, LETTERS, NAME_MAX, pascalCase, spaced, UniqueNames } from '../names.ts';

const KEYWORDS: ReadonlySet<string> = new Set(
  `abstract as async await base bool break byte case catch char checked class const continue decimal default delegate do double else
  enum event explicit extern false finally fixed float for foreach goto if implicit in int interface internal is lock long namespace
  new null object operator out override params private protected public readonly ref return sbyte sealed short sizeof stackalloc
  static string struct switch this throw true try typeof uint ulong unchecked unsafe ushort using virtual void volatile while`.split(
    /\s+/,
  ),
);
const NAMESPACE_PART = new RegExp(`^[${LETTERS}_][${LETTERS}0-9_]*$`, 'u');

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

export function camelCase(name: string): string {
  const pascal = pascalCase(name);
  return pascal.charAt(0).toLowerCase() + pascal.slice(1);
}

/** Whether this is a valid C# namespace, such as `Studio.Game`. */
export function isNamespace(name: string): boolean {
  return name.length <= NAME_MAX && name.split('.').every((part) => NAMESPACE_PART.test(part) && !KEYWORDS.has(part));
}

/** Escapes the names that are keywords. */
export class Scope extends UniqueNames {
  override claim(wanted: string): string {
    const name = super.claim(wanted);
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
  const plain = commentText(text);
  return `/// <${tag}${attributes}>${plain.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;')}</${tag}>`;
}

/** A declaration with its members in braces, and an empty line between them. */
export function block(head: readonly string[], members: readonly (readonly string[])[]): readonly string[] {
  return [...head, '{', ...indented(spaced(members)), '}'];
}

export function indented(lines: readonly string[]): readonly string[] {
  return lines.map((line) => (line === '' ? '' : `    ${line}`));
}
