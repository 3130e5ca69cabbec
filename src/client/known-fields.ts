// Reads a push of a gateway, which may be of a later release and have more fields.
//
// `session.ts`, `login.ts`, `connection.ts` and `client.ts` call it. A schema by itself refuses unknown fields, as it must
// for a player's arguments.
import type { Schema } from '../wire/schema.ts';

/** Ignores the fields that `schema` doesn't have. Throws `InvalidInputError` if one of the others is wrong. */
export function knownFields<Value>(schema: Schema<Value>, given: unknown, path: string): Value {
  const { form } = schema;
  if (form?.kind !== 'object' || typeof given !== 'object' || given === null) return schema.parse(given, path);
  return schema.parse(Object.fromEntries(Object.entries(given).filter(([name]) => Object.hasOwn(form.fields, name))), path);
}
