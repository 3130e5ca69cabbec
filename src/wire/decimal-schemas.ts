// The checks and the bytes of `t.decimal`. A value is stored as an integer of its smallest unit.
//
// `columns.ts` calls it. A rule's value is rounded, because it comes from arithmetic. A person's value must be exact.
import { InvalidInputError } from '../base/errors.ts';
import {
  exactDecimal,
  fromUnits,
  PLACES_MAX,
  placesText,
  rounded,
  UNITS_MAX,
  unitsOf,
  withoutNoise,
} from './decimals.ts';
import type { DecimalForm } from './form.ts';
import { integer, type Schema } from './schema.ts';

/** Throws `InvalidInputError` with a sentence for the author. Without bounds, the column allows 0 or more. */
export function decimalForm(places: number, bounds: readonly number[]): DecimalForm {
  if (!Number.isInteger(places) || places < 1 || places > PLACES_MAX || (bounds.length !== 0 && bounds.length !== 2)) {
    throw new InvalidInputError(
      `t.decimal takes 1 to ${PLACES_MAX} places, and then both bounds or none: write t.decimal(2) or t.decimal(2, 0, 100)`,
    );
  }
  const limit = fromUnits(UNITS_MAX, { places });
  const [min = 0, max = limit] = bounds.map((bound) => {
    const exact = typeof bound === 'number' && Math.abs(bound) <= limit ? withoutNoise(bound, { places }) : undefined;
    if (exact !== undefined) return exact;
    throw new InvalidInputError(
      `t.decimal can't have the bound ${bound}: write one from -${limit} to ${limit}, with at most ${placesText({ places })}`,
    );
  });
  if (min > max) throw new InvalidInputError(`t.decimal has the bounds ${min} and ${max}: write the lower one first`);
  return { kind: 'decimal', places, min, max };
}

/** Refuses a number with more places. */
export function exactSchema(form: DecimalForm): Schema<number> {
  return schemaBy(form, (value, path) => exactDecimal(value, form, path));
}

/** Rounds a number with more places. */
export function roundingSchema(form: DecimalForm): Schema<number> {
  return schemaBy(form, (value) => rounded(value, form));
}

function schemaBy(form: DecimalForm, fitted: (value: number, path: string) => number): Schema<number> {
  const { min, max } = form;
  const units = integer(unitsOf(min, form), unitsOf(max, form));
  const isWithin = (value: number): boolean => value >= min && value <= max;
  return {
    form,
    parse(input, path) {
      if (typeof input === 'number' && isWithin(rounded(input, form))) return fitted(input, path);
      throw new InvalidInputError(`${path} must be a number from ${min} to ${max}, with at most ${placesText(form)}`);
    },
    encode: (writer, value) => units.encode(writer, unitsOf(value, form)),
    decode: (reader) => fromUnits(units.decode(reader), form),
  };
}
