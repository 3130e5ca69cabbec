// JSON as people write it into configuration files: with comments, and with a comma after the last item.
//
// `adapters/node/files/process-files` reads with it. Node's own parser takes neither, and does not say as a value
// where it stopped. Everything else is as there: what `JSON.parse` takes is read alike.
import { InvalidInputError } from './errors.ts';

/** Deeper than any configuration; a longer row of brackets would use up the stack. */
const DEPTH_MAX = 100;
const BLANK = /(?:\s|\/\/.*|\/\*[^]*?\*\/)*/y;
const TEXT = /"(?:[^"\\\r\n]|\\.)*"/y;
const NUMBER = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?(?![\w.])/y;
const WORD = /[\p{L}\p{N}_$'`“”‘’.+-]+/uy;
const WORDS: ReadonlyMap<string, unknown> = new Map<string, unknown>([
  ['true', true],
  ['false', false],
  ['null', null],
]);

/** Throws `InvalidInputError` that names the line and column where the text is no JSON, and what is wrong. */
export function parseJsonText(text: string): unknown {
  const reader = new Reader(text);
  const value = reader.value(0);
  if (!reader.isAtEnd()) reader.fail('nothing may stand behind the end');
  return value;
}

class Reader {
  readonly #text: string;
  #at = 0;

  constructor(text: string) {
    this.#text = text;
    this.#take(BLANK);
  }

  isAtEnd(): boolean {
    return this.#at === this.#text.length;
  }

  /** Leaves what is blank behind it behind, as all of these do. */
  value(depth: number): unknown {
    if (depth > DEPTH_MAX) this.fail(`brackets stand in more than ${DEPTH_MAX} others`);
    if (this.#skip('{')) return Object.fromEntries(this.#items('}', () => this.#field(depth)));
    if (this.#skip('[')) return this.#items(']', () => this.value(depth + 1));
    const number = this.#take(NUMBER);
    if (number !== undefined) return Number(number);
    const start = this.#at;
    const word = this.#take(WORD);
    if (word !== undefined && WORDS.has(word)) return WORDS.get(word);
    this.#at = start;
    return this.#string('a value is missing');
  }

  fail(what: string): never {
    const before = this.#text.slice(0, this.#at).split(/\r\n|\r|\n/);
    const column = (before.at(-1)?.length ?? 0) + 1;
    throw new InvalidInputError(`line ${before.length}, column ${column}: ${what}`);
  }

  #field(depth: number): readonly [string, unknown] {
    const name = this.#string('a name in double quotes is missing');
    if (!this.#skip(':')) this.fail(`a colon is missing behind "${name}"`);
    return [name, this.value(depth + 1)];
  }

  #items<Item>(end: string, read: () => Item): Item[] {
    const items: Item[] = [];
    while (!this.#skip(end)) {
      items.push(read());
      if (this.#skip(',') || this.#text.startsWith(end, this.#at)) continue;
      this.fail(this.isAtEnd() ? `the text ends, and ${end} is missing` : `a comma or ${end} is missing`);
    }
    return items;
  }

  #string(otherwise: string): string {
    const start = this.#at;
    const quoted = this.#take(TEXT);
    if (quoted !== undefined) {
      try {
        return JSON.parse(quoted) as string;
      } catch (cause) {
        if (!(cause instanceof SyntaxError)) throw cause;
        this.#at = start;
        this.fail(`this text holds what it can't: write \\\\ for a backslash, \\t for a tab`);
      }
    }
    if (this.isAtEnd()) this.fail('the text ends too early');
    if (this.#text.startsWith('"', this.#at)) this.fail('text that begins here does not end on its line');
    const word = this.#take(WORD);
    this.#at = start;
    return this.fail(word === undefined ? otherwise : `${word} is no value: text stands in double quotes`);
  }

  #skip(mark: string): boolean {
    if (!this.#text.startsWith(mark, this.#at)) return false;
    this.#at += mark.length;
    this.#take(BLANK);
    return true;
  }

  #take(pattern: RegExp): string | undefined {
    pattern.lastIndex = this.#at;
    const [found] = pattern.exec(this.#text) ?? [];
    if (found === undefined) return undefined;
    this.#at += found.length;
    if (pattern !== BLANK) this.#take(BLANK);
    return found;
  }
}

// JSON objects as most serializers write them: a field that is absent stands there as `null`. It is read so wherever it
// comes from players, gateways in other languages, or programs.

/** The fields that say something. Of a field in which `null` is a value of its own, ask the object itself. */
export function stated(fields: Readonly<Record<string, unknown>>): Readonly<Record<string, unknown>> {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== null));
}
