// Tells arguments that break a limit from arguments of a wrong type.
//
// Gateways call it. A compiler catches wrong types, so they are a programmer's mistake. A player can break any limit.
import { InvalidInputError } from '../base/errors.ts';
import { withInnerDefaults } from './inner-defaults.ts';
import { isObject } from './json-checks.ts';
import { type Form, formOf, type Schema } from './schema.ts';

/** The root of the paths in a refusal. */
export const ARGS = 'args';
const PATH = /^args\.?([^\s:]*)/;

/** Thrown for arguments that have the right types, but break a limit. */
export class LimitError extends InvalidInputError {
  /** The path of the argument, such as `name` or `lines[2].text`. It's empty for the arguments as a whole. */
  get field(): string {
    return PATH.exec(this.message)?.[1] ?? '';
  }

  /** The message as a player may read it. */
  get detail(): string {
    return this.message.replace(/^args(?:\.|: )/, '');
  }
}

/** Parses a caller's arguments. Throws `LimitError` if only a limit is broken, and else what the schema throws. */
export function parseCallerArgs<Args>(schema: Schema<Args>, given: unknown): Args {
  const form = formOf(schema);
  try {
    return schema.parse(withInnerDefaults(form, given), ARGS);
  } catch (cause) {
    // Another library's schema has no form, and throws `LimitError` itself.
    if (cause instanceof InvalidInputError && form.kind !== 'any' && hasTypes(form, given))
      throw new LimitError(cause.message);
    throw cause;
  }
}

function hasTypes(form: Form, value: unknown): boolean {
  const isAbsent = value === null || value === undefined;
  switch (form.kind) {
    case 'integer':
    case 'decimal':
      return typeof value === 'number';
    case 'text':
      return typeof value === 'string';
    case 'flag':
      return typeof value === 'boolean';
    case 'word':
      return form.words.some((word) => word === value);
    case 'nothing':
      return isAbsent;
    case 'optional':
      return isAbsent || hasTypes(form.of, value);
    case 'list':
      return Array.isArray(value) && value.every((item) => hasTypes(form.of, item));
    case 'object':
      return isObject(value) && hasFields(form, value);
    case 'any':
      return form.looks === undefined || hasTypes(form.looks, value);
  }
}

function hasFields(
  { fields, defaults = {} }: Extract<Form, { kind: 'object' }>,
  given: Readonly<Record<string, unknown>>,
): boolean {
  const said = new Map(Object.entries(given).filter(([, value]) => value !== null));
  return (
    [...said.keys()].every((name) => Object.hasOwn(fields, name)) &&
    Object.entries(fields).every(
      ([name, field]) => (!said.has(name) && Object.hasOwn(defaults, name)) || hasTypes(field, said.get(name)),
    )
  );
}
