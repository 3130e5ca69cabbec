// Maps a shape to its GDScript type, and to the expressions that read and write it as JSON.
//
// `feature-types.ts` combines them, and adds the enums, classes and functions that need a declaration.
// Invariant: each expression takes any `Variant` without an error. Writing leaves a value of a wrong type as it is, so
// that the call is rejected.
import { isSpeakable, literal } from './spelling.ts';

/** The add-on's static functions for generated code. */
export const TYPED = 'BlueMarbleTyped';
export const JSON_READER = 'BlueMarbleJson';

export interface ScriptType {
  readonly type: string;
  /** The type inside an array or a dictionary, if it differs. GDScript can't nest typed collections. */
  readonly nested?: string;
  /** For a `Variant` that stands for an optional value: the type of that value. */
  readonly holds?: string | undefined;
  /** Whether a variable of this type can be null. */
  readonly isNullable?: true;
  /** The initial value of a variable, if it differs from GDScript's own. */
  readonly empty?: string | undefined;
  /** Returns the condition that the JSON has this type. It's unset if all JSON has. */
  readonly fits?: (json: string) => string;
  readonly read: (json: string) => string;
  /** It's unset if the value is JSON already. */
  readonly write?: ((value: string) => string) | undefined;
  /** Returns the JSON value as an expression, or `undefined` if there is none. */
  readonly constant?: (json: unknown) => string | undefined;
}

export const isText = (json: string): string => `${json} is String`;
export const isObject = (json: string): string => `${json} is Dictionary`;
const isNumber = (json: string): string => `${JSON_READER}.is_number(${json})`;

export const INTEGER: ScriptType = {
  type: 'int',
  fits: isNumber,
  read: (json) => `${JSON_READER}.as_int(${json})`,
  constant: (json) => (Number.isSafeInteger(json) ? String(json) : undefined),
};

export const NUMBER: ScriptType = {
  type: 'float',
  fits: isNumber,
  read: (json) => `${JSON_READER}.as_float(${json})`,
  constant: (json) => (Number.isFinite(json) ? String(json).replace(/^-?\d+$/, '$&.0') : undefined),
};

export const FLAG: ScriptType = {
  type: 'bool',
  fits: (json) => `${json} is bool`,
  read: (json) => `${JSON_READER}.as_bool(${json})`,
  constant: (json) => (typeof json === 'boolean' ? String(json) : undefined),
};

export const TEXT: ScriptType = {
  type: 'String',
  fits: isText,
  read: (json) => `${JSON_READER}.as_string(${json})`,
  constant: (json) => (typeof json === 'string' && isSpeakable(json) ? literal(json) : undefined),
};

export const ANY: ScriptType = { type: 'Variant', isNullable: true, read: (json) => json };

export const PLACE: ScriptType = {
  type: 'Vector3i',
  fits: isObject,
  read: (json) => `BlueMarblePlace.from_json(${json})`,
  write: (value) => `${TYPED}.json_of(${value})`,
};

/** Only a class can be null in GDScript. All other types become `Variant`. */
export function optionalOf(inner: ScriptType): ScriptType {
  const { fits, read, write } = inner;
  return {
    type: inner.isNullable ? inner.type : 'Variant',
    holds: inner.isNullable ? inner.holds : inner.type,
    isNullable: true,
    read: (json) => (fits === undefined ? read(json) : `${read(json)} if ${fits(json)} else null`),
    write,
    constant: (json) => (json === null ? 'null' : inner.constant?.(json)),
  };
}

export function written({ write }: ScriptType, value: string): string {
  return write?.(value) ?? value;
}
