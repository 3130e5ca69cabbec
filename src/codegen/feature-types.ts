// Generates the enums and classes for one feature's arguments, values, pushes and rows.
//
// `feature-class.ts` asks for the type of each form, and prints the declarations last. A type is named after the place
// that uses it, and only rows are shared. So changing one call never renames a type of another call.
import {
  ANSWER_CHARACTERS_MAX,
  type ShownFeature,
  type ShownForm,
  type ShownTable,
} from '../wire/calls/world-description.ts';
import { placesText } from '../wire/decimals.ts';
import { grouped } from '../base/grouped.ts';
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
import { joinedForm } from './joined-form.ts';
import { block, docLine, indented, INHERITED, literal, pascalCase, Scope } from './spelling.ts';
import { thingClass } from './thing-class.ts';

export type ObjectForm = Extract<ShownForm, { readonly kind: 'object' }>;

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

/** Larger limits come from JSON or a counter, not from a rule of the game. */
const LIMIT_MAX: number = 2 ** 51;

export class FeatureTypes {
  readonly #path: string;
  readonly #scope: Scope;
  readonly #hasDegrees: boolean;
  readonly #declarations: (readonly string[])[] = [];
  readonly #rows = new Map<string, CSharpType>();
  /** It holds the fields of each declared class, by the class's name. */
  readonly #fields = new Map<string, readonly Field[]>();

  /** `path` is the full name of the feature's class. `scope` holds the names of its members. */
  constructor(path: string, scope: Scope, feature: ShownFeature) {
    this.#path = path;
    this.#scope = scope;
    this.#hasDegrees = hasDegrees(feature);
  }

  get declarations(): readonly (readonly string[])[] {
    return this.#declarations;
  }

  /** Declare the rows first: values of calls refer to them. */
  declareRow(feature: string, name: string, { columns, seen }: ShownTable): void {
    const asThing =
      seen === undefined
        ? ''
        : ` Thing.Row has ${seen.length === 0 ? 'none of its columns' : `only ${seen.join(', ')}`}.`;
    const about = `A row of the table ${feature}.${name}.${asThing}`;
    const table = [
      docLine("The table's name, as in Thing.Of."),
      `public const string Table = ${literal(`${feature}.${name}`)};`,
    ];
    this.#rows.set(name, this.#class({ kind: 'object', fields: columns }, `${pascalCase(name)}Row`, { about, table }));
  }

  /** Declare things last, so that they take no name from a call. */
  declareThing(feature: string, name: string, table: ShownTable): void {
    const fields = this.#fields.get(this.#rows.get(name)?.type ?? '');
    if (table.seen === undefined || fields === undefined) return;
    this.#declarations.push(
      thingClass(this.#scope.claim(`${pascalCase(name)}Thing`), `${feature}.${name}`, table, fields),
    );
  }

  /** Returns the C# type for a form. `name` names the enum or class, if the form needs one. */
  held(given: ShownForm, name: string, depth: number = 0): CSharpType {
    const form = joinedForm([given]);
    switch (form.kind) {
      case 'integer':
        return INTEGER;
      case 'decimal':
      case 'number':
        return NUMBER;
      case 'text':
        return TEXT;
      case 'flag':
        return FLAG;
      case 'nothing':
        return NOTHING;
      case 'word':
        return this.#words(form.words, name);
      case 'list':
        return listOf(this.held(form.of, name, depth + 1), depth);
      case 'record':
        return recordOf(this.held(form.of, name, depth + 1), depth);
      case 'optional':
        return optionalOf(this.held(form.of, name, depth));
      case 'object':
        if (Object.keys(form.fields).length === 2 && this.#hasPlace(form)) return PLACE;
        return (form.row === undefined ? undefined : this.#rows.get(form.row)) ?? this.#class(form, name);
      case 'either':
      case 'any':
        return ANY;
    }
  }

  /** `name` is the prefix for the names of the fields' types. */
  fields({ fields, defaults = {} }: ObjectForm, name: string): readonly Field[] {
    return Object.entries(fields).map(([key, given]) => {
      const form = joinedForm([given]);
      const plain = this.held(form, `${name}${pascalCase(key)}`);
      const hasDefault = Object.hasOwn(defaults, key);
      const constant = hasDefault ? plain.constant?.(defaults[key]) : undefined;
      // Where C# has no constant for the default, null leaves the field out, and the world fills it in.
      const isLeftOut = constant === undefined && (hasDefault || form.kind === 'optional');
      const held = isLeftOut && form.kind !== 'optional' && form.kind !== 'nothing' ? optionalOf(plain) : plain;
      const byDefault = isLeftOut && hasDefault ? `By default ${JSON.stringify(defaults[key])}.` : '';
      return {
        key,
        held,
        preset: isLeftOut ? (held.isValueType ? `default(${held.type})` : 'null') : constant,
        limits: `${limitsOf(form)} ${byDefault}`.trim(),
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

  /** The compiler reports whole numbers and decimals alike as `number`. A `Place` would cut the fraction off degrees. */
  #hasPlace({ fields: { lat, lon } }: ObjectForm): boolean {
    return [lat, lon].every((form) => form?.kind === 'integer' || (form?.kind === 'number' && !this.#hasDegrees));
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
    form: ObjectForm,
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
    const fields = this.fields(form, type).map((field) => ({ ...field, name: scope.claim(pascalCase(field.key)) }));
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
    const toPlace = this.#hasPlace(form)
      ? [`public ${LIBRARY}.Place ToPlace() => ${LIBRARY}.Place.FromJson(ToJson());`]
      : [];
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

/** Returns whether the feature declares a decimal `lat` or `lon` anywhere. */
function hasDegrees({ tables = {}, calls, pushes = {} }: ShownFeature): boolean {
  return [
    ...Object.values(tables).map(({ columns }): ShownForm => ({ kind: 'object', fields: columns })),
    ...Object.values(calls).flatMap(({ args, value }) => [args, value]),
    ...Object.values(pushes),
  ].some((form) => holdsDegrees(form, ''));
}

function holdsDegrees(form: ShownForm, field: string): boolean {
  if (form.kind === 'object') return Object.entries(form.fields).some(([name, each]) => holdsDegrees(each, name));
  if ('of' in form) return [form.of].flat().some((each) => holdsDegrees(each, field));
  return form.kind === 'decimal' && (field === 'lat' || field === 'lon');
}

function limitsOf(form: ShownForm): string {
  switch (form.kind) {
    case 'integer':
      if (form.max < LIMIT_MAX)
        return form.min > -LIMIT_MAX
          ? `From ${grouped(form.min)} to ${grouped(form.max)}.`
          : `At most ${grouped(form.max)}.`;
      return form.min > 1 ? `At least ${grouped(form.min)}.` : '';
    case 'decimal':
      return `From ${form.min} to ${form.max}, with at most ${placesText(form)}.`;
    case 'text':
      return form.max < ANSWER_CHARACTERS_MAX
        ? `${form.min > 0 ? `${grouped(form.min)} to` : 'At most'} ${grouped(form.max)} characters.`
        : '';
    case 'list':
      return form.max < ANSWER_CHARACTERS_MAX ? `At most ${grouped(form.max)} items.` : '';
    case 'optional':
      return limitsOf(form.of);
    case 'number':
    case 'flag':
    case 'nothing':
    case 'word':
    case 'object':
    case 'record':
    case 'either':
    case 'any':
      return '';
  }
}
