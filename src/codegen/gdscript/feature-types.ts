// Generates the enums, classes and readers for one feature's arguments, values, pushes and rows.
//
// `feature-class.ts` asks for the type of each shape, and prints the declarations last. A type is named after the place
// that uses it, and only rows are shared. So changing one call never renames a type of another call.
import type { TableShape } from '../feature-shape.ts';
import { pascalCase, UniqueNames } from '../names.ts';
import { type FieldShape, fieldUse, type ObjectShape, type Shape } from '../shapes.ts';
import {
  ANY,
  FLAG,
  INTEGER,
  isObject,
  isText,
  JSON_READER,
  NUMBER,
  optionalOf,
  PLACE,
  type ScriptType,
  TEXT,
  TYPED,
  written,
} from './script-type.ts';
import {
  block,
  classOf,
  constantCase,
  doc,
  indented,
  type Lines,
  literal,
  Scope,
  snakeCase,
  within,
} from './spelling.ts';

/** A field of an object, as a variable or a parameter. */
export interface Field {
  /** The field's name in JSON. */
  readonly key: string;
  readonly held: ScriptType;
  /** The default value as an expression, or `undefined` if the field is required. */
  readonly preset: string | undefined;
  /** Whether null leaves the field out. */
  readonly isLeftOut: boolean;
  /** The sentences for its comment, or an empty string. */
  readonly about: string;
}

export interface NamedField extends Field {
  readonly name: string;
}

export interface ClassType extends ScriptType {
  readonly fields: readonly Field[];
}

const PLAIN = {
  integer: INTEGER,
  number: NUMBER,
  text: TEXT,
  flag: FLAG,
  place: PLACE,
  nothing: ANY,
  any: ANY,
} as const;

export class FeatureTypes {
  readonly #path: string;
  readonly #scope: Scope;
  readonly #privateNames = new UniqueNames([]);
  readonly #declarations: Lines[] = [];
  readonly #aliases: string[] = [];
  readonly #rows = new Map<string, ClassType>();
  /** The names of the private functions, by their text. */
  readonly #functions = new Map<string, string>();

  /** `path` is the name of the feature's class. `scope` holds the names of its members. */
  constructor(path: string, scope: Scope) {
    this.#path = path;
    this.#scope = scope;
  }

  /** The constants by which games name the classes. */
  get aliases(): Lines {
    return this.#aliases;
  }

  get declarations(): readonly Lines[] {
    return this.#declarations;
  }

  declare(lines: Lines): void {
    this.#declarations.push(lines);
  }

  /**
   * Claims a class's name for games, and returns the name under which to declare the class. Godot refuses an inner class
   * that has the name of a game's class or autoload, but allows such a constant.
   */
  className(wanted: string): string {
    const name = this.#scope.type(wanted);
    const type = `_${this.#privateNames.claim(name, '_')}`;
    this.#aliases.push(`const ${name} := ${type}`);
    return type;
  }

  /** Declare the rows first: values of calls refer to them. */
  declareRow({ name, fullName, row }: TableShape): ClassType {
    const table = [...doc("The table's name, as things and figures have it."), `const TABLE := ${literal(fullName)}`];
    const type = this.class(row, `${pascalCase(name)}Row`, `A row of the table ${fullName}.`, table);
    this.#rows.set(name, type);
    return type;
  }

  /** Returns the type for a shape. `name` names the enum or class, if the shape needs one. */
  held(shape: Shape, name: string): ScriptType {
    switch (shape.kind) {
      case 'word':
        return this.#words(shape.words, name);
      case 'list':
        return this.#list(this.held(shape.of, name));
      case 'record':
        return this.#record(this.held(shape.of, name));
      case 'optional':
        return optionalOf(this.held(shape.of, name));
      case 'object':
        return (shape.row === undefined ? undefined : this.#rows.get(shape.row)) ?? this.class(shape, name);
      case 'integer':
      case 'number':
      case 'text':
      case 'flag':
      case 'place':
      case 'nothing':
      case 'any':
        return PLAIN[shape.kind];
    }
  }

  /** `name` is the prefix for the names of the fields' types. */
  fields(fields: readonly FieldShape[], name: string): readonly Field[] {
    return fields.map((field) => {
      const { key, shape, byDefault } = field;
      const plain = this.held(shape, `${name}${pascalCase(key)}`);
      const constant = byDefault && plain.constant?.(byDefault.json);
      const { isLeftOut, needsNull, about } = fieldUse(field, constant !== undefined);
      const held = needsNull ? optionalOf(plain) : plain;
      const holds = held.holds === undefined ? '' : `${held.holds} or null.`;
      return { key, held, preset: isLeftOut ? 'null' : constant, isLeftOut, about: `${holds} ${about}`.trim() };
    });
  }

  /** Declares the enum of a call's refusals. Its `read` takes an outcome. */
  refusals(reasons: readonly string[], wanted: string, call: string): ScriptType {
    const scope = new Scope(['NONE', 'OTHER']);
    const { type, words } = this.#enum(`Why ${call} was rejected.`, wanted, reasons, [
      "NONE,  ## The call wasn't rejected.",
      'OTHER,  ## A reason that any call can have, or one of a newer world. See the reason.',
      ...reasons.map((reason) => `${scope.local(constantCase(reason))},`),
    ]);
    return { type, read: (outcome) => `${TYPED}.refusal_in(${words}, ${outcome}) as ${type}` };
  }

  class(shape: ObjectShape, wanted: string, about: string = '', constants: Lines = []): ClassType {
    const type = this.className(wanted);
    const scope = new Scope(['json', 'from_json', 'to_json', 'from_place', 'to_place']);
    const fields = this.fields(shape.fields, type.slice(1)).map((field) => ({
      ...field,
      name: scope.member(snakeCase(field.key)),
    }));
    const variables = fields.flatMap(({ held, name, preset = held.empty, about: limits }) => [
      ...doc(limits),
      `var ${name}: ${held.type}${preset === undefined || preset === 'null' ? '' : ` = ${preset}`}`,
    ]);
    const fromJson = block(`static func from_json(_json: Variant) -> ${type}`, [
      `var _made := ${type}.new()`,
      `_made.json = ${JSON_READER}.fields(_json)`,
      ...fields.map(({ held, name, key }) => `_made.${name} = ${held.read(`_made.json.get(${literal(key)})`)}`),
      'return _made',
    ]);
    const toJson = block('func to_json() -> Dictionary', within('return ', dictionaryOf(fields)));
    const toPlace = shape.hasPlace ? block('func to_place() -> Vector3i', [`return ${PLACE.read('to_json()')}`]) : [];
    const fromPlace = shape.hasPlace
      ? block(`static func from_place(_place: Vector3i) -> ${type}`, [
          'return from_json(BlueMarblePlace.to_json(_place))',
        ])
      : [];
    this.declare(classOf(about, type, 'BlueMarbleValue', [constants, variables, fromJson, fromPlace, toJson, toPlace]));
    return {
      type,
      fields,
      isNullable: true,
      empty: `${type}.new()`,
      fits: isObject,
      read: (json) => `${type}.from_json(${json})`,
      write: (value) => `${TYPED}.json_of(${value})`,
    };
  }

  #words(all: readonly string[], wanted: string): ScriptType {
    const scope = new Scope();
    const members = new Map(all.map((word) => [word, scope.local(constantCase(word))]));
    // The world's own word "other" keeps its name, and a game can still tell it from a newer word.
    const other = scope.local(scope.has('OTHER') ? 'OTHER_WORD' : 'OTHER');
    const { type, words } = this.#enum('', wanted, all, [
      `${other},  ## A word of a newer world, or none. Don't send it.`,
      ...Array.from(members.values(), (member) => `${member},`),
    ]);
    return {
      type,
      fits: isText,
      empty: `${type}.${other}`,
      read: (json) => `(${TYPED}.member_in(${words}, ${json}) as ${type})`,
      write: (value) => `${TYPED}.word_in(${words}, ${value})`,
      constant: (json) => (typeof json === 'string' && members.has(json) ? `${type}.${members.get(json)}` : undefined),
    };
  }

  /** Declares an enum, and a constant with the words of its members. */
  #enum(about: string, wanted: string, all: Lines, members: Lines): { readonly type: string; readonly words: string } {
    const type = this.#scope.type(wanted);
    const words = `_${this.#privateNames.claim(`WORDS_OF_${constantCase(type)}`)}`;
    const list = `const ${words}: Array[String] = [${all.map(literal).join(', ')}]`;
    this.declare([...doc(about), `enum ${type} {`, ...indented(members), '}', list]);
    // A game's class would hide the short name.
    return { type: `${this.#path}.${type}`, words };
  }

  #list(item: ScriptType): ScriptType {
    const type = collectionOf('Array', '', item);
    const converted = (result: string, each: string): Lines => [
      `var _all: ${result} = []`,
      ...block(`for _item: Variant in ${JSON_READER}.items(_given)`, [`_all.append(${each})`]),
      'return _all',
    ];
    return {
      ...this.#collection('Array', type, item, converted),
      constant: (json) => {
        const items = Array.isArray(json) ? json.map((each) => item.constant?.(each)) : [undefined];
        return items.includes(undefined) ? undefined : `[${items.join(', ')}]`;
      },
    };
  }

  #record(item: ScriptType): ScriptType {
    return this.#collection('Dictionary', collectionOf('Dictionary', 'String, ', item), item, (result, each) => [
      `var _all: ${result} = {}`,
      `var _fields := ${JSON_READER}.fields(_given)`,
      ...block('for _key: Variant in _fields', ['var _item: Variant = _fields[_key]', `_all[_key] = ${each}`]),
      'return _all',
    ]);
  }

  /** `converted` returns the body that fills a `result` with the expression `each` of every `_item`. */
  #collection(
    plain: string,
    type: string,
    item: ScriptType,
    converted: (result: string, each: string) => Lines,
  ): ScriptType {
    const call = (verb: string, result: string, body: Lines, given: string): string =>
      `${this.#function(`${verb}_${snakeCase(type)}`, result, body)}(${given})`;
    const unlessWrong = block(`if _given is not ${plain}`, ['return _given']);
    const { write } = item;
    return {
      type,
      nested: plain,
      fits: (json) => `${json} is ${plain}`,
      read: (json) => call('read', type, converted(type, item.read('_item')), json),
      write:
        write && ((value) => call('write', 'Variant', [...unlessWrong, ...converted(plain, write('_item'))], value)),
    };
  }

  /** Declares a private function at its first use, and returns its full name. */
  #function(wanted: string, result: string, body: Lines): string {
    const text = [result, ...body].join('\n');
    let name = this.#functions.get(text);
    if (name === undefined) {
      name = `_${this.#privateNames.claim(wanted, '_')}`;
      this.#functions.set(text, name);
      this.declare(block(`static func ${name}(_given: Variant) -> ${result}`, body));
    }
    return `${this.#path}.${name}`;
  }
}

/** Returns the expression that converts variables or parameters to a JSON object. */
export function dictionaryOf(fields: readonly NamedField[]): Lines {
  if (fields.length === 0) return ['{}'];
  // Two keys can become the same literal, which a dictionary refuses.
  const entries = new Map(fields.map(({ key, held, name }) => [literal(key), written(held, name)]));
  const all = ['{', ...indented(Array.from(entries, ([key, value]) => `${key}: ${value},`)), '}'];
  const leftOut = fields.filter(({ isLeftOut }) => isLeftOut).map(({ key }) => literal(key));
  return leftOut.length === 0 ? all : within(`${TYPED}.without_nulls([${leftOut.join(', ')}], `, all, ')');
}

function collectionOf(plain: string, key: string, item: ScriptType): string {
  return key === '' && item.type === 'Variant' ? plain : `${plain}[${key}${item.nested ?? item.type}]`;
}
