// Maps a form to its C# type, and to the expressions that read and write it as JSON.
//
// `feature-types.ts` combines them, and adds the enums and classes that need a declaration.
// Invariant: no reading expression can throw. None uses reflection, so code stripping keeps everything it needs.
import { literal } from './spelling.ts';

/** Generated code names every type in full: a studio's feature or field may have the same name. */
export const LIBRARY = 'global::BlueMarble';
export const JSON_VALUE = `${LIBRARY}.JsonValue`;
const COLLECTIONS = 'global::System.Collections.Generic';

export interface CSharpType {
  readonly type: string;
  /** The type to use for a parameter, if that is wider than `type`. */
  readonly taken?: string;
  /** Whether it needs a `?` to be null. */
  readonly isValueType: boolean;
  /** The `JsonKind` of the values. It's unset if a missing optional value reads as empty instead of null. */
  readonly jsonKind?: 'Bool' | 'Number' | 'String' | 'Object';
  /** The initial value of a property of this type, if it differs from C#'s default. */
  readonly empty?: string | undefined;
  read(json: string): string;
  /** Only an enum has it. It reads a C# string, which may be null. */
  readWord?(word: string): string;
  write(value: string): string;
  /** Returns the JSON value as a C# constant, or `undefined` if C# has no such constant. */
  constant?(json: unknown): string | undefined;
}

const cast = (value: string): string => `(${JSON_VALUE})${value}`;

export const INTEGER: CSharpType = {
  type: 'long',
  isValueType: true,
  jsonKind: 'Number',
  read: (json) => `${json}.AsLong`,
  write: cast,
  constant: (json) => (Number.isSafeInteger(json) ? String(json) : undefined),
};

export const NUMBER: CSharpType = {
  type: 'double',
  isValueType: true,
  jsonKind: 'Number',
  read: (json) => `${json}.AsDouble`,
  write: cast,
  constant: (json) => (Number.isFinite(json) ? `${String(json)}d` : undefined),
};

export const FLAG: CSharpType = {
  type: 'bool',
  isValueType: true,
  jsonKind: 'Bool',
  read: (json) => `${json}.AsBool`,
  write: cast,
  constant: (json) => (typeof json === 'boolean' ? String(json) : undefined),
};

export const TEXT: CSharpType = {
  type: 'string',
  isValueType: false,
  jsonKind: 'String',
  empty: '""',
  read: (json) => `${json}.AsString ?? ""`,
  write: cast,
  constant: (json) => (typeof json === 'string' ? literal(json) : undefined),
};

export const ANY: CSharpType = {
  type: JSON_VALUE,
  isValueType: false,
  empty: `${JSON_VALUE}.Null`,
  read: (json) => json,
  write: (value) => value,
};

export const NOTHING: CSharpType = {
  type: `${LIBRARY}.Nothing`,
  isValueType: true,
  read: () => `default(${LIBRARY}.Nothing)`,
  write: () => `${JSON_VALUE}.Null`,
};

export const PLACE: CSharpType = {
  type: `${LIBRARY}.Place`,
  isValueType: true,
  jsonKind: 'Object',
  read: (json) => `${LIBRARY}.Place.FromJson(${json})`,
  write: (value) => `${value}.ToJson()`,
};

/** `depth` gives nested lambdas different variable names. */
export function listOf(item: CSharpType, depth: number): CSharpType {
  const each = `_item${depth}`;
  return {
    type: `${COLLECTIONS}.IReadOnlyList<${item.type}>`,
    taken: `${COLLECTIONS}.IEnumerable<${item.type}>`,
    isValueType: false,
    empty: `global::System.Array.Empty<${item.type}>()`,
    read: (json) => `${json}.ToList<${item.type}>(${each} => ${item.read(each)})`,
    write: (value) => `${JSON_VALUE}.List<${item.type}>(${value}, ${each} => ${item.write(each)})`,
  };
}

export function recordOf(item: CSharpType, depth: number): CSharpType {
  const each = `_item${depth}`;
  return {
    type: `${COLLECTIONS}.IReadOnlyDictionary<string, ${item.type}>`,
    isValueType: false,
    empty: `new ${COLLECTIONS}.Dictionary<string, ${item.type}>()`,
    read: (json) => `${json}.ToDictionary<${item.type}>(${each} => ${item.read(each)})`,
    write: (value) => `${JSON_VALUE}.Record<${item.type}>(${value}, ${each} => ${item.write(each)})`,
  };
}

export function optionalOf(held: CSharpType): CSharpType {
  const { isValueType, jsonKind } = held;
  const type = isValueType ? `${held.type}?` : held.type;
  return {
    ...held,
    type,
    isValueType: false,
    empty: undefined,
    read: (json) =>
      jsonKind === undefined
        ? held.read(json)
        : `${json}.Kind == ${LIBRARY}.JsonKind.${jsonKind} ? ${held.read(json)} : default(${type})`,
    write: (value) => `${value} == null ? ${JSON_VALUE}.Null : ${held.write(isValueType ? `${value}.Value` : value)}`,
    constant: (json) => (json === null ? 'null' : held.constant?.(json)),
  };
}
