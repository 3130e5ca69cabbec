// Reads the fields of one part of a Tiled file, such as a layer or an object, and names the part in each error.
import { InvalidInputError } from '../../base/errors.ts';
import { isObject, isTooDeep } from '../../wire/json-checks.ts';

const SHOWN_CHARS_MAX = 40;
/** Groups and properties are read recursively, so their depth needs a limit. */
export const DEPTH_MAX = 64;

export type Fields = Readonly<Record<string, unknown>>;

export class TiledPart {
  /** The file and the part, as a message begins. */
  readonly place: string;
  readonly fields: Fields;

  constructor(value: unknown, place: string) {
    if (!isObject(value)) throw damaged(place, `${editorOf(place)} writes an object here, not ${shown(value)}`);
    this.place = place;
    this.fields = value;
  }

  has(name: string): boolean {
    return (this.fields[name] ?? undefined) !== undefined;
  }

  text(name: string, absent: string = ''): string {
    const value = this.fields[name] ?? absent;
    if (typeof value === 'string') return value;
    throw this.#wrong(name, 'a text');
  }

  /** Without `absent`, the field is required. */
  number(name: string, absent?: number): number {
    const value = this.fields[name] ?? absent;
    if (typeof value === 'number' && Number.isFinite(value)) return value;
    throw this.#wrong(name, 'a number');
  }

  integer(name: string, least: number = -Infinity): number {
    const value = this.number(name);
    if (Number.isSafeInteger(value) && value >= least) return value;
    throw this.#wrong(name, least === -Infinity ? 'a whole number' : `a whole number from ${least}`);
  }

  /** Without `absent`, the field is required. */
  parts(name: string, absent?: readonly []): readonly TiledPart[] {
    const value: unknown = this.fields[name] ?? absent;
    if (!Array.isArray(value)) throw this.#wrong(name, 'a list');
    return value.map((item: unknown) => new TiledPart(item, this.place));
  }

  numbers(name: string): readonly number[] {
    const value: unknown = this.fields[name];
    if (Array.isArray(value) && value.every(Number.isFinite)) return value;
    throw this.#wrong(name, 'a list of numbers');
  }

  part(name: string): TiledPart {
    return new TiledPart(this.fields[name], this.place);
  }

  /** Tiled 1.9 wrote `class`. Earlier and later versions write `type`. */
  className(): string {
    return this.text('class') || this.text('type');
  }

  /** Returns the same fields under another name for messages. */
  at(place: string): TiledPart {
    return new TiledPart(this.fields, place);
  }

  /** For something that Tiled can save, but a world can't use. */
  refusal(sentences: string): InvalidInputError {
    return new InvalidInputError(`${this.place}: ${sentences}`);
  }

  /** For something that Tiled never writes. */
  damage(clause: string): InvalidInputError {
    return damaged(this.place, clause);
  }

  #wrong(name: string, wanted: string): InvalidInputError {
    if (!this.has(name)) return this.damage(`"${name}" is missing`);
    return this.damage(`"${name}" must be ${wanted}, not ${shown(this.fields[name])}`);
  }
}

export function damaged(place: string, clause: string): InvalidInputError {
  return new InvalidInputError(`${place}: ${clause}. Save the file again in ${editorOf(place)}, or restore it.`);
}

/** The reader of LDtk projects shares this class. */
export function editorOf(place: string): string {
  return /\.ldtkl?(?:,|$)/i.test(place) ? 'LDtk' : 'Tiled';
}

export function shown(value: unknown): string {
  const text = isTooDeep(value) ? 'a deeply nested value' : (JSON.stringify(value) ?? String(value));
  return text.length > SHOWN_CHARS_MAX ? `${text.slice(0, SHOWN_CHARS_MAX)}…` : text;
}
