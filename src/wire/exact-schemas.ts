// Lists the schemas whose `decode` reads every answer as `encode` got it, so that nobody needs to check that.
//
// `world/core/replies.ts` asks. The mark is no field of a schema: a copy with another `encode` would inherit a field.
import { nothing, type Schema } from './schema.ts';

const exactSchemas = new Set<Schema<unknown>>([nothing]);

/** Marks this very schema, and none of its copies. Only constants may be marked, because the list keeps them. */
export function exact<Value>(schema: Schema<Value>): Schema<Value> {
  exactSchemas.add(schema);
  return schema;
}

export function isExact(schema: Schema<unknown>): boolean {
  return exactSchemas.has(schema);
}
