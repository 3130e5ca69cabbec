// A message described once: its type, its bytes and its check come from the same description.
//
// Features describe the arguments and values of their calls with it; the gateway checks what players
// sent (`parse`, from JSON), groups store and answer in bytes (`encode`, `decode`), and the client's
// types are inferred (`Infer`). Everything is bounded: a text has a longest length, a list a highest
// count, a number its least and greatest value, so that hostile input is refused before it costs.
// The makers are marked as free of side effects, so that a browser's bundle drops the schemas that it doesn't use.
import { ByteReader, ByteWriter, copyOf, isEqual } from '../base/bytes.ts';
import { InvalidInputError, invariant } from '../base/errors.ts';
import { roundDecimals } from './decimals.ts';
import type { Form } from './form.ts';

const ZIGZAG_MAX: number = 2 ** 52 - 1;
/** Stands in no layout otherwise: names and words are in quotes. */
const ANY = '<any>';
/** Of a name that is refused: longer than any of ours. */
const FIELD_SHOWN_MAX = 64;

export type { Form };

/**
 * Describes a value: its type, its validation and its bytes. Build one with `object`, `integer`, `text` and the like.
 */
export interface Schema<Value> {
  /** Describes the value's JSON form, for tools and for clients in other languages. */
  readonly form?: Form;
  /** Validates a JSON value from outside, and returns a copy. Throws `InvalidInputError` that names `path`. */
  parse(input: unknown, path: string): Value;
  /** Writes a value as bytes. */
  encode(writer: ByteWriter, value: Value): void;
  /** Reads a value that `encode` wrote. */
  decode(reader: ByteReader): Value;
}

/* @__NO_SIDE_EFFECTS__ */
export function formOf(schema: Pick<Schema<unknown>, 'form'>): Form {
  return schema.form ?? { kind: 'any' };
}

/** Returns whether each value is one whole number, text, word or flag. */
export function isScalarForm(form: Form): form is Extract<Form, { kind: 'integer' | 'text' | 'flag' | 'word' }> {
  switch (form.kind) {
    case 'integer':
    case 'text':
    case 'flag':
    case 'word':
      return true;
    case 'decimal':
    case 'nothing':
    case 'list':
    case 'optional':
    case 'object':
    case 'any':
      return false;
  }
}

/** Returns the forms of the values that lie directly inside a value. */
export function innerForms(form: Form): readonly Form[] {
  switch (form.kind) {
    case 'list':
    case 'optional':
      return [form.of];
    case 'object':
      return Object.values(form.fields);
    case 'integer':
    case 'decimal':
    case 'text':
    case 'flag':
    case 'nothing':
    case 'word':
    case 'any':
      return [];
  }
}

/**
 * Whether the bytes of one are the other's, too, whatever each checks besides. One that doesn't say its form is only like itself.
 */
export function isWrittenAlike(one: Schema<unknown>, other: Schema<unknown>): boolean {
  if (one === other) return true;
  const layout = layoutOf(formOf(one));
  return !layout.includes(ANY) && layout === layoutOf(formOf(other));
}

/** Returns whether a schema's form says how its values are written. */
export function isDescribed(schema: Pick<Schema<unknown>, 'form'>): boolean {
  return isTextOfJson(schema) || !layoutOf(formOf(schema)).includes(ANY);
}

/** Whether its values travel as the text of their JSON, which every description reads. */
export function isTextOfJson(schema: Pick<Schema<unknown>, 'form'>): boolean {
  const form = formOf(schema);
  return form.kind === 'any' && form.isText === true;
}

/** What the bytes of values consist of: equal for equal bytes, whatever each description checks besides. */
export function layoutOf(form: Form): string {
  switch (form.kind) {
    case 'integer':
      return form.min < 0 ? 'signed' : 'unsigned';
    case 'decimal':
      return `${form.min < 0 ? 'signed' : 'unsigned'} with ${form.places} places`;
    case 'word':
      return JSON.stringify(form.words);
    case 'list':
    case 'optional':
      return `${form.kind}(${layoutOf(form.of)})`;
    case 'object':
      return `{${Object.entries(form.fields)
        .map(([name, field]) => `${JSON.stringify(name)}:${layoutOf(field)}`)
        .join()}}`;
    case 'any':
      return form.isText === true ? 'text of JSON' : (form.layout ?? ANY);
    case 'text':
    case 'flag':
    case 'nothing':
      return form.kind;
  }
}

/** The type of a schema's values. */
export type Infer<Described> = Described extends Schema<infer Value> ? Value : never;

export function encodeWith<Value>(schema: Schema<Value>, value: Value): Uint8Array {
  const writer = new ByteWriter();
  schema.encode(writer, value);
  return writer.finish();
}

/** Throws `InvalidInputError` for a value that would be read as another one than it is. It only rounds decimals. */
export function encodeExactly<Value>(schema: Schema<Value>, value: Value): Uint8Array {
  const bytes = encodeWith(schema, value);
  const read = decodeWith(schema, bytes);
  if (isReadAs(value, read) || isReadAs(roundDecimals(formOf(schema), value), read)) return bytes;
  throw new InvalidInputError('a value is not what its description says');
}

/** Whether a value is read back as it is, without rounding. It may throw for a value that doesn't fit at all. */
export function isReadBack<Value>(schema: Schema<Value>, value: Value): boolean {
  return isReadAs(value, decodeWith(schema, encodeWith(schema, value)));
}

export function decodeWith<Value>(schema: Schema<Value>, bytes: Uint8Array): Value {
  const reader = new ByteReader(bytes);
  const value = schema.decode(reader);
  reader.end();
  return value;
}

/* @__NO_SIDE_EFFECTS__ */
/**
 * Returns the schema of a safe integer from `min` to `max`, both included. If `min` is negative, both bounds must be
 * within ±(2^52 - 1).
 */
export function integer(min: number, max: number): Schema<number> {
  const bitsMax = min < 0 ? ZIGZAG_MAX : Number.MAX_SAFE_INTEGER;
  invariant(-bitsMax <= min && min <= max && max <= bitsMax, 'an integer schema fits its bytes');
  return {
    form: { kind: 'integer', min, max },
    parse(input, path) {
      if (typeof input !== 'number' || !Number.isSafeInteger(input) || input < min || input > max) {
        throw new InvalidInputError(`${path} must be an integer from ${min} to ${max}`);
      }
      // Adding zero turns -0, which JSON can hold and the wire can't, into 0.
      return input + 0;
    },
    encode(writer, value) {
      if (min >= 0) writer.varint(value);
      else writer.varint(value >= 0 ? value * 2 : -value * 2 - 1);
    },
    decode(reader) {
      const raw = reader.varint();
      const value = min >= 0 ? raw : raw % 2 === 0 ? raw / 2 : -(raw + 1) / 2;
      if (value < min || value > max) throw new InvalidInputError(`${value} is out of range`);
      return value;
    },
  };
}

/* @__NO_SIDE_EFFECTS__ */
/**
 * Returns the schema of a text with `min` to `max` UTF-16 units. If you pass `pattern`, the text must match it, and
 * `rule` describes it in errors.
 */
export function text(min: number, max: number, pattern?: RegExp, rule?: string): Schema<string> {
  // Half a surrogate pair would come out of UTF-8 as another text.
  const check = (value: string): boolean =>
    value.length >= min &&
    value.length <= max &&
    value.isWellFormed() &&
    (pattern === undefined || pattern.test(value));
  return {
    form: { kind: 'text', min, max, ...(rule === undefined ? {} : { rule }) },
    parse(input, path) {
      if (typeof input !== 'string' || !check(input)) {
        const form = rule === undefined ? '' : ` of ${rule}`;
        throw new InvalidInputError(`${path} must be text${form}, ${min} to ${max} characters`);
      }
      return input;
    },
    encode(writer, value) {
      writer.text(value);
    },
    decode(reader) {
      const value = reader.text(max * 4);
      if (!check(value)) throw new InvalidInputError('text is not of the agreed form');
      return value;
    },
  };
}

/* @__NO_SIDE_EFFECTS__ */
/** Returns the schema of `true` or `false`. */
export function boolean(): Schema<boolean> {
  return {
    form: { kind: 'flag' },
    parse(input, path) {
      if (typeof input !== 'boolean') throw new InvalidInputError(`${path} must be true or false`);
      return input;
    },
    encode(writer, value) {
      writer.u8(value ? 1 : 0);
    },
    decode(reader) {
      return decodeFlag(reader);
    },
  };
}

/**
 * Returns the schema of one of the given words. A word is stored as its index in one byte, so list at most 256 and
 * don't reorder them.
 */
export function oneOf<const Word extends string>(words: readonly Word[]): Schema<Word> {
  return {
    form: { kind: 'word', words },
    parse(input, path) {
      const place = words.indexOf(input as Word);
      if (place < 0) throw new InvalidInputError(`${path} must be one of ${words.join(', ')}`);
      return words[place] as Word;
    },
    encode(writer, value) {
      writer.u8(words.indexOf(value));
    },
    decode(reader) {
      const word = words[reader.u8()];
      if (word === undefined) throw new InvalidInputError('unknown word number');
      return word;
    },
  };
}

/* @__NO_SIDE_EFFECTS__ */
/** Returns the schema of a list with up to `max` values. */
export function list<Value>(of: Schema<Value>, max: number): Schema<readonly Value[]> {
  return {
    form: { kind: 'list', of: formOf(of), max },
    parse(input, path) {
      if (!Array.isArray(input) || input.length > max) {
        throw new InvalidInputError(`${path} must be a list of at most ${max}`);
      }
      return input.map((item: unknown, place) => of.parse(item, `${path}[${place}]`));
    },
    encode(writer, value) {
      writer.varint(value.length);
      for (let at = 0; at < value.length; at++) of.encode(writer, value[at] as Value);
    },
    decode(reader) {
      const count = reader.varint();
      if (count > max) throw new InvalidInputError(`a list of ${count} where ${max} may be`);
      const items: Value[] = [];
      for (let i = 0; i < count; i++) items.push(of.decode(reader));
      return items;
    },
  };
}

/** Wraps the schema of a list of texts or numbers, so that it refuses duplicates. */
export function distinct<Value extends string | number>(of: Schema<readonly Value[]>): Schema<readonly Value[]> {
  const check = (values: readonly Value[], path: string): readonly Value[] => {
    if (values.length < 2 || new Set(values).size === values.length) return values;
    throw new InvalidInputError(`${path} must not name anything twice`);
  };
  const form = formOf(of);
  return {
    form: form.kind === 'list' ? { ...form, isDistinct: true } : form,
    parse(input, path) {
      return check(of.parse(input, path), path);
    },
    encode(writer, value) {
      of.encode(writer, value);
    },
    decode(reader) {
      return check(of.decode(reader), 'a list');
    },
  };
}

/* @__NO_SIDE_EFFECTS__ */
/** Wraps a schema, so that it also accepts `null`. A missing value becomes `null`. */
export function nullable<Value>(of: Schema<Value>): Schema<Value | null> {
  return {
    form: { kind: 'optional', of: formOf(of) },
    parse(input, path) {
      return isStated(input) ? of.parse(input, path) : null;
    },
    encode(writer, value) {
      writer.u8(value === null ? 0 : 1);
      if (value !== null) of.encode(writer, value);
    },
    decode(reader) {
      return decodeFlag(reader) ? of.decode(reader) : null;
    },
  };
}

/* @__NO_SIDE_EFFECTS__ */
/**
 * Returns the schema of up to `max` raw bytes, such as a password hash. Players' calls can't use it, because they're
 * JSON.
 */
export function octets(max: number): Schema<Uint8Array> {
  return {
    parse(input, path) {
      if (!(input instanceof Uint8Array) || input.length > max) {
        throw new InvalidInputError(`${path} must be at most ${max} bytes`);
      }
      return copyOf(input);
    },
    encode(writer, value) {
      writer.bytes(value);
    },
    decode(reader) {
      return reader.bytes(max);
    },
  };
}

type Fields = Record<string, Schema<unknown>>;
/** The values of an object with these fields. */
export type ObjectOf<Described extends Fields> = { readonly [Name in keyof Described]: Infer<Described[Name]> };

/* @__NO_SIDE_EFFECTS__ */
/**
 * Returns the schema of an object with these fields, which are encoded in this order. It refuses unknown fields, so
 * that a misspelled optional field is noticed.
 */
export function object<Described extends Fields>(fields: Described): Schema<ObjectOf<Described>> {
  const names = Object.keys(fields);
  const members: readonly Member[] = names.map((name) => ({ name, schema: fields[name] as Schema<unknown> }));
  const pathsIn = innerPaths(names);
  return {
    form: { kind: 'object', fields: Object.fromEntries(members.map(({ name, schema }) => [name, formOf(schema)])) },
    parse(input, path) {
      if (typeof input !== 'object' || input === null || Array.isArray(input)) {
        throw new InvalidInputError(`${path} must be an object`);
      }
      const given = input as Record<string, unknown>;
      for (const name in given) {
        if (!names.includes(name) && Object.hasOwn(given, name) && isStated(given[name]))
          throw unknownField(path, name);
      }
      const paths = pathsIn(path);
      const value: Record<string, unknown> = {};
      for (let at = 0; at < members.length; at++) {
        const { name, schema } = members[at] as Member;
        value[name] = schema.parse(Object.hasOwn(given, name) ? given[name] : undefined, paths[at] as string);
      }
      return value as ObjectOf<Described>;
    },
    encode(writer, value) {
      for (let at = 0; at < members.length; at++) {
        const { name, schema } = members[at] as Member;
        schema.encode(writer, value[name]);
      }
    },
    decode(reader) {
      const value: Record<string, unknown> = {};
      for (let at = 0; at < members.length; at++) {
        const { name, schema } = members[at] as Member;
        value[name] = schema.decode(reader);
      }
      return value as ObjectOf<Described>;
    },
  };
}

interface Member {
  readonly name: string;
  readonly schema: Schema<unknown>;
}

/** Returns the paths of an object's fields. Only errors show them, so they are kept while the object's path stays. */
function innerPaths(names: readonly string[]): (path: string) => readonly string[] {
  let outer: string | undefined;
  let paths: readonly string[] = [];
  return (path) => {
    if (path !== outer) paths = names.map((name) => `${path}.${name}`);
    outer = path;
    return paths;
  };
}

/** The name is from outside: cut, so that a refusal stays a sentence, and quoted, so that it ends no line. */
function unknownField(path: string, name: string): InvalidInputError {
  const shown = name.length > FIELD_SHOWN_MAX ? `${name.slice(0, FIELD_SHOWN_MAX)}...` : name;
  return new InvalidInputError(`${path} has the unknown field ${JSON.stringify(shown)}`);
}

/** The schema for a call without arguments or without a result. Its value is `null`. */
export const nothing: Schema<null> = {
  form: { kind: 'nothing' },
  parse(input, path) {
    const isEmpty =
      !isStated(input) || (typeof input === 'object' && !Array.isArray(input) && !Object.values(input).some(isStated));
    if (!isEmpty) throw new InvalidInputError(`${path} must be empty`);
    return null;
  },
  encode() {},
  decode() {
    return null;
  },
};

/** Most serializers write what is absent as `null`. */
function isStated(input: unknown): input is NonNullable<unknown> {
  return input !== null && input !== undefined;
}

function decodeFlag(reader: ByteReader): boolean {
  const flag = reader.u8();
  if (flag > 1) throw new InvalidInputError(`${flag} where a flag of 0 or 1 must be`);
  return flag === 1;
}

/** Fields that a description leaves out are left out; whatever stands where nothing is described is nothing. */
function isReadAs(value: unknown, read: unknown): boolean {
  if (read === null) return true;
  if (typeof read === 'boolean') return read === Boolean(value);
  if (typeof read !== 'object') return read === value;
  if (typeof value !== 'object' || value === null) return false;
  if (read instanceof Uint8Array) return value instanceof Uint8Array && isEqual(value, read);
  if (Array.isArray(read))
    return Array.isArray(value) && value.length === read.length && read.every((each, at) => isReadAs(value[at], each));
  const given = value as Record<string, unknown>;
  const fields = read as Record<string, unknown>;
  // With `for...in`, each new shape of object made V8 compile this function again.
  for (const name of Object.keys(fields)) if (!isReadAs(given[name], fields[name])) return false;
  return true;
}
