// Generates the enums and classes for one feature's arguments, values, pushes and rows.
//
// `feature-class.ts` asks for the type of each shape, and prints the declarations last. A type is named after the place
// that uses it, and only rows are shared. So changing one call never renames a type of another call.
import type { TableShape } from '../feature-shape.ts';
import { pascalCase } from '../names.ts';
import { type FieldShape, fieldUse, type ObjectShape, type Shape } from '../shapes.ts';
import {
  ANY,
  FLAG,
  type CSharpType,
  INTEGER,
  JSON_VALUE,
  LIBRARY,
  listOf,
  NOTHING,
  NUMBER,
  optionalOf,
  PLACE,
  recordOf,
  TEXT,
} from './held-value.ts';
import { block, docLine, indented, INHERITED, literal, Scope } from './spelling.ts';
import { thingClass } from './thing-class.ts';

/** A field of an object, as a property or a parameter. */
export interface Field {
  /** The field's name in JSON. */
  readonly key: string;
  readonly held: CSharpType;
  /** The default value as a C# constant, or `undefined` if the field is required. */
  readonly preset: string | undefined;
  /** A sentence that states the field's limits, or an empty string. */
  readonly limits: string;
  /** Returns the method call that adds the field with this value to a JSON object. */
  added(value: string): string;
}

export class FeatureTypes {
  readonly #path: string;
  readonly #scope: Scope;
  readonly #declarations: (readonly string[])[] = [];
  readonly #rows = new Map<string, CSharpType>();
  /** It holds the fields of each declared class, by the class's name. */
  readonly #fields = new Map<string, readonly Field[]>();

  /** `path` is the full name of the feature's class. `scope` holds the names of its members. */
  constructor(path: string, scope: Scope) {
    this.#path = path;
    this.#scope = scope;
  }

  get declarations(): readonly (readonly string[])[] {
    return this.#declarations;
  }

  /** Declare the rows first: values of calls refer to them. */
  declareRow({ name, fullName, row, seen }: TableShape): void {
    const asThing =
      seen === undefined
        ? ''
        : ` Thing.Row has ${seen.length === 0 ? 'none of its columns' : `only ${seen.join(', ')}`}.`;
    const about = `A row of the table ${fullName}.${asThing}`;
    const table = [docLine("The table's name, as in Thing.Of."), `public const string Table = ${literal(fullName)};`];
    this.#rows.set(name, this.#class(row, `${pascalCase(name)}Row`, { about, table }));
  }

  /** Declare things last, so that they take no name from a call. */
  declareThing(table: TableShape): void {
    const fields = this.#fields.get(this.#rows.get(table.name)?.type ?? '');
    if (table.seen === undefined || fields === undefined) return;
    this.#declarations.push(thingClass(this.#scope.claim(`${pascalCase(table.name)}Thing`), table, fields));
  }

  /** Returns the C# type for a shape. `name` names the enum or class, if the shape needs one. */
  held(shape: Shape, name: string, depth: number = 0): CSharpType {
    switch (shape.kind) {
      case 'integer':
        return INTEGER;
      case 'number':
        return NUMBER;
      case 'text':
        return TEXT;
      case 'flag':
        return FLAG;
      case 'nothing':
        return NOTHING;
      case 'place':
        return PLACE;
      case 'word':
        return this.#words(shape.words, name);
      case 'list':
        return listOf(this.held(shape.of, name, depth + 1), depth);
      case 'record':
        return recordOf(this.held(shape.of, name, depth + 1), depth);
      case 'optional':
        return optionalOf(this.held(shape.of, name, depth));
      case 'object':
        return (shape.row === undefined ? undefined : this.#rows.get(shape.row)) ?? this.#class(shape, name);
      case 'any':
        return ANY;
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
      return {
        key,
        held,
        preset: isLeftOut ? (held.isValueType ? `default(${held.type})` : 'null') : constant,
        limits: about,
        added: (value) => `.${isLeftOut ? 'WithOptional' : 'With'}(${literal(key)}, ${held.write(value)})`,
      };
    });
  }

  /** The type of a call's refusals, and the expression that reads one from a reason. */
  refusals(
    reasons: readonly string[],
    wanted: string,
    call: string,
  ): { readonly type: string; read(reason: string): string } {
    if (reasons.length === 0) return { type: `${LIBRARY}.NoRefusal`, read: () => `${LIBRARY}.NoRefusal.Other` };
    const type = this.#scope.claim(wanted);
    const scope = new Scope(['None', 'Other']);
    const members = new Map(reasons.map((reason) => [reason, scope.claim(pascalCase(reason))]));
    const first = [
      docLine("The call wasn't rejected."),
      'None,',
      docLine('A reason that any call can have, or one of a newer world. See Outcome.Reason.'),
      'Other,',
    ];
    this.#declarations.push(
      block([docLine(`Why ${call} was rejected.`), `public enum ${type}`], [[...first, ...enumMembers(members)]]),
    );
    const reader = this.#reader(type, members);
    return { type, read: (reason) => `${reader}(${reason})` };
  }

  #words(words: readonly string[], wanted: string): CSharpType {
    const type = this.#scope.claim(wanted);
    const scope = new Scope(['Other']);
    // A game that picks `Other` means the world's own word "other", if it has one.
    const members = new Map(words.map((word) => [word, word === 'other' ? 'Other' : scope.claim(pascalCase(word))]));
    const other = members.has('other')
      ? 'other, or a word of a newer world.'
      : "A word of a newer world. Don't send it.";
    const named = enumMembers(new Map([...members].filter(([word]) => word !== 'other')));
    this.#declarations.push(block([`public enum ${type}`], [[docLine(other), 'Other,', ...named]]));
    const reader = this.#reader(type, members);
    const cases = [...members].map(
      ([word, member]) => `case ${this.#path}.${type}.${member}: return ${literal(word)};`,
    );
    this.#declarations.push(
      block(
        [`private static ${JSON_VALUE} _Write${type}(${type} word)`],
        [block(['switch (word)'], [[...cases, 'default: return "";']])],
      ),
    );
    return {
      type,
      isValueType: true,
      jsonKind: 'String',
      read: (json) => `${reader}(${json}.AsString)`,
      readWord: (word) => `${reader}(${word})`,
      write: (value) => `_Write${type}(${value})`,
      constant: (json) =>
        typeof json === 'string' && members.has(json) ? `${this.#path}.${type}.${members.get(json)}` : undefined,
    };
  }

  /** Declares the method that finds an enum's member for a word, and returns its name. */
  #reader(type: string, members: ReadonlyMap<string, string>): string {
    const cases = [...members].map(
      ([word, member]) => `case ${literal(word)}: return ${this.#path}.${type}.${member};`,
    );
    const choice = block(['switch (word)'], [[...cases, `default: return ${this.#path}.${type}.Other;`]]);
    this.#declarations.push(block([`private static ${type} _Read${type}(string word)`], [choice]));
    return `_Read${type}`;
  }

  #class(
    shape: ObjectShape,
    wanted: string,
    row?: { readonly about: string; readonly table: readonly string[] },
  ): CSharpType {
    const type = this.#scope.claim(wanted);
    const scope = new Scope([
      ...INHERITED,
      type,
      'FromJson',
      'ToJson',
      'ToPlace',
      ...(row === undefined ? [] : ['Table']),
    ]);
    const fields = this.fields(shape.fields, type).map((field) => ({
      ...field,
      name: scope.claim(pascalCase(field.key)),
    }));
    this.#fields.set(type, fields);
    const properties = fields.map(({ held, name, preset = held.empty, limits }) => [
      ...(limits === '' ? [] : [docLine(limits)]),
      `public ${held.type} ${name} { get; set; }${preset === undefined || preset === 'null' ? '' : ` = ${preset};`}`,
    ]);
    const read = fields.map(({ held, name, key }) => `${name} = ${held.read(`_json[${literal(key)}]`)},`);
    const fromJson = block(
      [
        docLine('Never throws. A field that is missing, or has another type, gets its default.'),
        `public static ${type} FromJson(${JSON_VALUE} json)`,
      ],
      [
        [
          ...(fields.length === 0 ? [] : [`${JSON_VALUE} _json = json ?? ${JSON_VALUE}.Null;`]),
          `return new ${type}`,
          '{',
          ...indented(read),
          '};',
        ],
      ],
    );
    const toJson = statement([
      `public ${JSON_VALUE} ToJson() => ${JSON_VALUE}.Object()`,
      ...indented(fields.map(({ added, name }) => added(`this.${name}`))),
    ]);
    const toPlace = shape.hasPlace ? [`public ${LIBRARY}.Place ToPlace() => ${LIBRARY}.Place.FromJson(ToJson());`] : [];
    const toText = ['public override string ToString() => ToJson().ToString();'];
    const head = [...(row === undefined ? [] : [docLine(row.about)]), `public sealed partial class ${type}`];
    this.#declarations.push(block(head, [row?.table ?? [], ...properties, fromJson, toJson, toPlace, toText]));
    return {
      type,
      isValueType: false,
      jsonKind: 'Object',
      empty: `new ${type}()`,
      read: (json) => `${this.#path}.${type}.FromJson(${json})`,
      write: (value) => `${value}?.ToJson()`,
    };
  }
}

/** Appends a semicolon to the last line. */
export function statement(lines: readonly string[]): readonly string[] {
  return lines.with(-1, `${lines.at(-1)};`);
}

function enumMembers(members: ReadonlyMap<string, string>): readonly string[] {
  return [...members].flatMap(([word, member]) => [docLine(word), `${member},`]);
}
