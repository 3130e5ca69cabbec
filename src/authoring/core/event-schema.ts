// The bytes of a studio's event: its values by name, so that other rules than the sender's can read it.
//
// `names.ts` makes one schema for each event. Two logs never change their rules at the same moment, so an event may reach
// older or newer rules. The taker ignores a column that it doesn't know, and gives a missing one its default.
// The reader also takes values by position. Large events have that form, and so have those that 0.1.0's code has sent.
import { ByteReader, ByteWriter } from '../../base/bytes.ts';
import { InvalidInputError } from '../../base/errors.ts';
import { noteLimit } from '../../base/reached-limits.ts';
import { type Columns, keptSchema } from '../../wire/columns.ts';
import { hasDecimals, storedDecimals } from '../../wire/decimals.ts';
import { EVENT_BYTES_MAX, type EventShape, type PersonalEvent } from '../../wire/events/events.ts';
import { decodeWith, formOf, type Schema } from '../../wire/schema.ts';
import { declaredMarks, erasedMarks } from './written-texts.ts';

/** Values by position never begin with these bytes: no number, length, flag or place does. */
const BY_NAME: Uint8Array = new Uint8Array(12).fill(0xff);

export function eventSchema(columns: Columns): Schema<unknown> {
  const byPosition = keptSchema(columns) as Schema<unknown>;
  const parse = storedParser(byPosition);
  return {
    ...byPosition,
    encode(writer, value) {
      const named = writtenByName(value);
      if (writer.length + named.length <= EVENT_BYTES_MAX) return void writer.raw(named);
      // An event near the limit has no room for names.
      noteLimit('event-names');
      byPosition.encode(writer, value);
    },
    decode(reader) {
      const bytes = reader.rawView(reader.remaining);
      const sent = sentByName(bytes);
      return sent === undefined ? decodeWith(byPosition, bytes) : parse(valuesFor(columns, sent), 'event');
    },
  };
}

export function fallbacksOf(columns: Columns): NonNullable<EventShape<unknown>['fallbacks']> {
  return Object.fromEntries(
    Object.entries(columns).map(([name, { '~column': column }]) => [
      name,
      { was: column.formerly, hasDefault: column.initial !== undefined },
    ]),
  );
}

/** An erasure rewrites a skipped event. The event keeps all values that this taker doesn't know. */
export function personalEvent(columns: Columns): PersonalEvent {
  const known = Object.entries(columns).flatMap(([name, column]) => {
    const { formerly } = column['~column'];
    return (formerly === undefined || Object.hasOwn(columns, formerly) ? [name] : [name, formerly]).map((each) => [
      each,
      column,
    ]);
  });
  const all = Object.fromEntries(known) as Columns;
  return {
    marks: declaredMarks(all),
    erased: erasedMarks({ columns: all }),
    columns: Object.keys(all),
    byName(bytes) {
      const values = sentByName(bytes);
      return values && { values, bytesOf: writtenByName };
    },
  };
}

function writtenByName(values: unknown): Uint8Array {
  return new ByteWriter().raw(BY_NAME).text(JSON.stringify(values)).finish();
}

/** Returns `undefined` for values by position. */
function sentByName(bytes: Uint8Array): Readonly<Record<string, unknown>> | undefined {
  if (!BY_NAME.every((byte, place) => bytes[place] === byte)) return undefined;
  return objectIn(new ByteReader(bytes, BY_NAME.length).text());
}

function objectIn(json: string): Readonly<Record<string, unknown>> {
  try {
    return Object(JSON.parse(json)) as Readonly<Record<string, unknown>>;
  } catch (cause) {
    throw new InvalidInputError('the values of an event are not JSON', { cause });
  }
}

/** Finds each column by its name or its former name, or else takes its default. */
function valuesFor(columns: Columns, sent: Readonly<Record<string, unknown>>): Readonly<Record<string, unknown>> {
  const values: Record<string, unknown> = {};
  for (const [name, column] of Object.entries(columns)) {
    const { formerly = name, initial } = column['~column'];
    const sentAs = [name, formerly].find((each) => Object.hasOwn(sent, each));
    values[name] = sentAs === undefined ? initial : sent[sentAs];
  }
  return values;
}

/** Parses values that other code may have written. It refuses a decimal that the schema would round. */
function storedParser(schema: Schema<unknown>): Schema<unknown>['parse'] {
  const form = formOf(schema);
  return hasDecimals(form) ? (value, path) => schema.parse(storedDecimals(form, value, path), path) : schema.parse;
}

/**
 * Returns a function that takes an object's fields by name, fills in defaults, and checks them. `what` is for errors.
 * It rounds the decimals of `computed` values, and never those of `stored` ones.
 */
export function readerOf(columns: Columns, what: string, values: 'computed' | 'stored'): (given: unknown) => unknown {
  const schema = keptSchema(columns) as Schema<unknown>;
  const parse = values === 'stored' ? storedParser(schema) : schema.parse;
  return (given) => {
    const fields = Object.entries(Object(given) as object).filter(([, value]) => value !== undefined);
    return parse(valuesFor(columns, Object.fromEntries(fields)), what);
  };
}
