// Converts a world's names and texts to GDScript identifiers, string literals and doc comments.
//
// The other files of this folder pass all text from a description through it.
import { commentText, NAME_MAX, spaced, UniqueNames, wordsOf } from '../names.ts';
import { INHERITED, isGlobalType, KEYWORDS } from './godot-names.ts';

export type Lines = readonly string[];

/** A string of Godot can't hold these. */
const UNSPEAKABLE = /[\0\p{Cs}]/gu;
/** Matches the place between two words of `notYours` or `HTTPServer`. */
const HUMP = /(?<=[\p{Ll}\d])(?=\p{Lu})|(?<=\p{Lu})(?=\p{Lu}\p{Ll})/gu;

/** `not-enough-gold` and `notEnoughGold` become `not_enough_gold`. */
export function snakeCase(name: string): string {
  return wordsOf(name).join('_').replaceAll(HUMP, '_').toLowerCase();
}

export function constantCase(name: string): string {
  return snakeCase(name).toUpperCase();
}

/** Whether a script can have this `class_name`. */
export function isClassName(name: string): boolean {
  return name.length <= NAME_MAX && /^[A-Z]\w*$/.test(name) && !KEYWORDS.has(name) && !isGlobalType(name);
}

/** The names in one class, enum or list of parameters. A reserved name gets `_` at its end, and a taken one a number. */
export class Scope {
  readonly #names: UniqueNames;
  readonly #reserved: ReadonlySet<string>;

  /** `reserved` has the names that the generator itself uses there. */
  constructor(reserved: readonly string[] = []) {
    this.#names = new UniqueNames(reserved);
    this.#reserved = new Set(reserved);
  }

  has(name: string): boolean {
    return this.#names.has(name);
  }

  /** Names a parameter, or a member of an enum. */
  local(wanted: string): string {
    return this.#claim(wanted, false);
  }

  /** Names a variable, a method or a signal. */
  member(wanted: string): string {
    return this.#claim(wanted, INHERITED.has(wanted));
  }

  /** Names a class or an enum. */
  type(wanted: string): string {
    return this.#claim(wanted, isGlobalType(wanted));
  }

  #claim(wanted: string, isGodots: boolean): string {
    const isReserved = isGodots || KEYWORDS.has(wanted) || this.#reserved.has(wanted);
    return this.#names.claim(isReserved ? `${wanted}_` : wanted, isReserved ? '' : '_');
  }
}

/** Whether a string of Godot can hold this text. */
export function isSpeakable(text: string): boolean {
  return text.search(UNSPEAKABLE) < 0;
}

/** A string literal in plain ASCII. A character that Godot can't hold becomes U+FFFD. */
export function literal(text: string): string {
  const escaped = text
    .replaceAll(UNSPEAKABLE, '\ufffd')
    .replaceAll(/["\\]/g, '\\$&')
    .replaceAll(/[^ -~]/gu, (character) => `\\U${(character.codePointAt(0) ?? 0).toString(16).padStart(6, '0')}`);
  return `"${escaped}"`;
}

/** Returns a doc comment, or no line for an empty text. It escapes `text`, so that it can't end the line or open a tag. */
export function doc(text: string): Lines {
  return text === '' ? [] : [`## ${commentText(text).replaceAll('[', '[lb]').trimEnd()}`];
}

/** A class with its members, and an empty line between them. */
export function classOf(about: string, name: string, base: string, members: readonly Lines[]): Lines {
  return [...doc(about), `class ${name}:`, ...indented(spaced([[`extends ${base}`], ...members]))];
}

/** A function, or another head with a body. */
export function block(head: string, body: Lines): Lines {
  return [`${head}:`, ...indented(body)];
}

/** Puts `before` and `after` around an expression of one or more lines. */
export function within(before: string, [first = '', ...rest]: Lines, after: string = ''): Lines {
  const lines = [`${before}${first}`, ...rest];
  return lines.with(-1, `${lines.at(-1)}${after}`);
}

export function indented(lines: Lines): Lines {
  return lines.map((line) => (line === '' ? '' : `\t${line}`));
}
