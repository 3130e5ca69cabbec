// Parses a JSON file, and remembers where the rows of its lists are in the text.
//
// `data-imports.ts` calls it. `JSON.parse` gives the value, but no positions, and no line for some syntax errors. So the
// text is scanned again, and only if a table or an error needs that.
import { JSON_ORIGIN, type JsonOrigin } from '../../base/data-file.ts';
import { InvalidInputError } from '../../base/errors.ts';

const TOKEN = /"[^"\\\n]*(?:\\.[^"\\\n]*)*"|[^ \t\r\n"{}[\],:]+|[^ \t\r\n]/g;
/** Lists in objects that are nested deeper get no origin, and messages name their rows by number. */
const DEPTH_MAX = 3;
/** The scanner calls itself for each level. */
const BRACKETS_MAX = 1_000;
const SHOWN_MAX = 30;

interface Scanned {
  /** The offset of the value in the text. */
  readonly at: number;
  readonly members?: ReadonlyMap<string, Scanned>;
  readonly repeated?: string | undefined;
}

/** Returns the same value as `JSON.parse`. Throws `InvalidInputError` with the place of a syntax error. */
export function parseWithOrigins(text: string, file: string, refusal?: string): unknown {
  let root: Scanned | undefined;
  const scanned = (): Scanned => (root ??= new Scanner(text, file).all());
  const mark = (value: unknown, path: readonly string[]): void => {
    if (typeof value !== 'object' || value === null || path.length > DEPTH_MAX) return;
    if (!Array.isArray(value)) return Object.entries(value).forEach(([name, inner]) => mark(inner, [...path, name]));
    const find = (...more: readonly string[]): Scanned =>
      [...path, ...more].reduce((outer, name) => outer.members?.get(name) ?? outer, scanned());
    const origin: JsonOrigin = {
      refusal,
      placeOf: (row, field) => placeAt(text, file, find(String(row), ...(field === undefined ? [] : [field])).at),
      repeatedIn: (row) => find(String(row)).repeated,
    };
    Object.defineProperty(value, JSON_ORIGIN, { value: origin });
  };
  try {
    const value: unknown = JSON.parse(text);
    mark(value, []);
    return value;
  } catch (cause) {
    // The scanner throws the same error with its place.
    scanned();
    throw cause;
  }
}

function placeAt(text: string, file: string, at: number): string {
  const lines = text.slice(0, at).split(/\r\n?|\n/);
  return `${file}, line ${lines.length}, column ${(lines.at(-1)?.length ?? 0) + 1}`;
}

class Scanner {
  readonly #text: string;
  readonly #file: string;
  readonly #tokens: Iterator<RegExpExecArray, undefined>;
  /** Empty at the end of the text. */
  #token = '';
  #at = 0;

  constructor(text: string, file: string) {
    this.#text = text;
    this.#file = file;
    this.#tokens = text.matchAll(TOKEN);
    this.#advance();
  }

  all(): Scanned {
    const root = this.#value(0);
    this.#expect('', 'the end of the file');
    return root;
  }

  #value(depth: number): Scanned {
    if (depth > BRACKETS_MAX) throw this.#unexpected(`at most ${BRACKETS_MAX} open brackets`);
    const at = this.#at;
    if (this.#takes('[')) return this.#members(at, ']', depth);
    if (this.#takes('{')) return this.#members(at, '}', depth);
    this.#scalar('a value');
    return { at };
  }

  #members(at: number, end: ']' | '}', depth: number): Scanned {
    const members = new Map<string, Scanned>();
    let repeated: string | undefined;
    while (!this.#takes(end)) {
      if (members.size > 0) this.#expect(',', `a comma or ${end}`);
      const name = end === ']' ? String(members.size) : this.#name();
      if (members.has(name)) repeated ??= name;
      members.set(name, this.#value(depth + 1));
    }
    return { at, members, repeated };
  }

  #name(): string {
    const wanted = 'a name in double quotes';
    if (!this.#token.startsWith('"')) throw this.#unexpected(wanted);
    const name = String(this.#scalar(wanted));
    this.#expect(':', 'a colon');
    return name;
  }

  #scalar(wanted: string): unknown {
    try {
      const value: unknown = JSON.parse(this.#token);
      this.#advance();
      return value;
    } catch {
      throw this.#unexpected(wanted);
    }
  }

  #expect(token: string, wanted: string): void {
    if (!this.#takes(token)) throw this.#unexpected(wanted);
  }

  #takes(token: string): boolean {
    if (this.#token !== token) return false;
    this.#advance();
    return true;
  }

  #advance(): void {
    const { value: found } = this.#tokens.next();
    this.#token = found?.[0] ?? '';
    this.#at = found?.index ?? this.#text.length;
  }

  #unexpected(wanted: string): InvalidInputError {
    const found = this.#token === '' ? 'the file ends' : `it has ${JSON.stringify(this.#token.slice(0, SHOWN_MAX))}`;
    const hint = /^(?:[\]}]|\/[/*])/.test(this.#token) ? ' JSON allows no comments and no trailing commas.' : '';
    const place = placeAt(this.#text, this.#file, this.#at);
    return new InvalidInputError(`${place}: JSON needs ${wanted} here, but ${found}.${hint}`);
  }
}
