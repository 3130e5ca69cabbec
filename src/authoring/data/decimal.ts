// The column for numbers with a fraction, such as a chance of 0.25 in designers' data.
import { InvalidInputError } from '../../base/errors.ts';
import { type Column, column } from '../../wire/columns.ts';
import type { Form } from '../../wire/schema.ts';

/** `cell-values.ts` recognises a decimal column by this object. */
export const DECIMAL_FORM: Form = { kind: 'any', isText: true };
const TEXT_BYTES_MAX = 32;

/** A column of a `dataTable` for numbers with a fraction, from `min` to `max`. Without bounds, it allows 0 or more. */
export function decimal(min: number = 0, max: number = Number.MAX_SAFE_INTEGER): Column<number> {
  const parse = (input: unknown, path: string): number => {
    // Adding zero turns -0 into 0.
    if (typeof input === 'number' && input >= min && input <= max) return input + 0;
    throw new InvalidInputError(`${path} must be a number from ${min} to ${max}`);
  };
  return column({
    form: DECIMAL_FORM,
    parse,
    encode: (writer, value) => void writer.text(String(value)),
    decode: (reader) => parse(Number(reader.text(TEXT_BYTES_MAX)), 'a decimal'),
  });
}
