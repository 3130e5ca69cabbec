// The bytes of a studio's event: its values by name, so that other rules than the sender's can read it.
//
// `names.ts` makes one schema for each event. Two logs never change their rules at the same moment, so an event may reach
// older or newer rules. The taker ignores a column that it doesn't know, and gives a missing one its default.
// Code of the first API level sends values by position, and all code reads both forms.
import { CORRECTED_TABLES } from '../base/api-level.ts';
import { ByteReader, ByteWriter } from '../base/bytes.ts';
import { InvalidInputError } from '../base/errors.ts';
import { type Columns, keptSchema } from '../wire/columns.ts';
import { EVENT_BYTES_MAX } from '../wire/events.ts';
import { decodeWith, type Schema } from '../wire/schema.ts';

/** Values by position never begin with these bytes: no number, length, flag or place does. */
const BY_NAME: Uint8Array = new Uint8Array(12).fill(0xff);

/** `apiLevel`: of the feature that sends the event. */
export function eventSchema(columns: Columns, apiLevel: number): Schema<unknown> {
  const byPosition = keptSchema(columns) as Schema<unknown>;
  return {
    ...byPosition,
    encode(writer, value) {
      if (apiLevel < CORRECTED_TABLES) return byPosition.encode(writer, value);
      const named = new ByteWriter().raw(BY_NAME).text(JSON.stringify(value)).view();
      // An event near the limit has no room for names.
      if (writer.length + named.length > EVENT_BYTES_MAX) byPosition.encode(writer, value);
      else writer.raw(named);
    },
    decode(reader) {
      const bytes = reader.rawView(reader.remaining);
      if (!BY_NAME.every((byte, place) => bytes[place] === byte)) return decodeWith(byPosition, bytes);
      const sent = objectIn(new ByteReader(bytes, BY_NAME.length).text());
      return byPosition.parse(valuesFor(columns, sent), 'event');
    },
  };
}

function objectIn(json: string): Readonly<Record<string, unknown>> {
  try {
    return Object(JSON.parse(json)) as Readonly<Record<string, unknown>>;
  } catch (cause) {
    throw new InvalidInputError('the values of an event are not JSON', { cause });
  }
}

function valuesFor(columns: Columns, sent: Readonly<Record<string, unknown>>): Readonly<Record<string, unknown>> {
  const values: Record<string, unknown> = {};
  for (const [name, column] of Object.entries(columns)) {
    const { formerly = name, initial } = column['~column'];
    const sentAs = [name, formerly].find((each) => Object.hasOwn(sent, each));
    values[name] = sentAs === undefined ? initial : sent[sentAs];
  }
  return values;
}
