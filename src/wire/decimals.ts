// The arithmetic of `t.decimal`: how a number becomes a count of the column's smallest unit, and back.
//
// Rows hold the number that JavaScript reads from the decimal's digits, so `row.chance === 0.15` holds.
// Invariant: every engine gets the same result, because IEEE 754 defines each operation that is used here.
import { InvalidInputError } from '../base/errors.ts';
import type { DecimalForm, Form } from './form.ts';

type Places = Pick<DecimalForm, 'places'>;

const SCALES: readonly number[] = [1, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9];
export const PLACES_MAX: number = SCALES.length - 1;
/** A double has almost 16 digits. The last two stay free, so that noise can't reach the next unit. */
export const UNITS_MAX = 1e14;
/** In units. A difference such as `100.1 - 100` keeps the noise of its larger operands. */
const NOISE_MIN = 1e-6;
/** In units. A 32-bit float that is further from a decimal is too coarse to mean it. */
const FLOAT_NOISE_MAX = 0.1;

/** Returns the nearest count of units. A half goes away from zero, even if noise has left it just below. */
export function unitsOf(value: number, { places }: Places): number {
  const size = Math.abs(value) * (SCALES[places] as number);
  const units = Math.floor(size + 0.5 + noiseAt(size));
  // Subtracting from zero never gives -0.
  return value < 0 ? 0 - units : units;
}

export function fromUnits(units: number, { places }: Places): number {
  return units / (SCALES[places] as number);
}

export function rounded(value: number, form: Places): number {
  return fromUnits(unitsOf(value, form), form);
}

/**
 * Returns the decimal that differs from `value` only by noise, or `undefined` if `value` has more places.
 * Game engines compute with 32-bit floats, so their 0.15 arrives as 0.15000000596046448.
 */
export function withoutNoise(value: number, form: Places): number | undefined {
  const [near, scale] = [rounded(value, form), SCALES[form.places] as number];
  const off = Math.abs(value - near) * scale;
  const isNoise = off <= noiseAt(Math.abs(value) * scale) || (off < FLOAT_NOISE_MAX && Math.fround(near) === value);
  return isNoise ? near : undefined;
}

function noiseAt(units: number): number {
  return Math.max(NOISE_MIN, units * 2 * Number.EPSILON);
}

/** Returns the value that a rule means when it searches a column. It isn't rounded, so 0.155 doesn't find 0.16. */
export function soughtIn<Value>(form: Form | undefined, value: Value): Value | number {
  if (form?.kind === 'optional') return soughtIn(form.of, value);
  return form?.kind === 'decimal' && typeof value === 'number' ? (withoutNoise(value, form) ?? value) : value;
}

/** Rounds each decimal in a value that a rule has computed. */
export function roundDecimals(form: Form, value: unknown): unknown {
  return mapDecimals(form, value, rounded);
}

/** Removes the noise of each decimal in a value that a person gave. Throws `InvalidInputError` for further places. */
export function exactDecimals(form: Form, value: unknown, path: string): unknown {
  return mapDecimals(form, value, (number, decimal) => exactDecimal(number, decimal, path));
}

/**
 * Returns a value that was written earlier, perhaps by code with other places. Throws `InvalidInputError` if a column
 * would round it. Such a value has no noise, so even 1e-9 is a further place.
 */
export function storedDecimals(form: Form, value: unknown, path: string): unknown {
  return mapDecimals(form, value, (number, decimal) => {
    if (rounded(number, decimal) === number) return number;
    throw new InvalidInputError(`${path} has ${number}, but takes at most ${placesText(decimal)}`);
  });
}

export function exactDecimal(value: number, form: Places, path: string): number {
  const exact = withoutNoise(value, form);
  if (exact !== undefined) return exact;
  throw new InvalidInputError(
    `${path} must have at most ${placesText(form)}: write ${rounded(value, form)} instead of ${value}`,
  );
}

export function placesText({ places }: Places): string {
  return `${places} decimal ${places === 1 ? 'place' : 'places'}`;
}

export function hasDecimals(form: Form): boolean {
  switch (form.kind) {
    case 'decimal':
      return true;
    case 'list':
    case 'optional':
      return hasDecimals(form.of);
    case 'object':
      return Object.values(form.fields).some(hasDecimals);
    case 'integer':
    case 'text':
    case 'flag':
    case 'nothing':
    case 'word':
    case 'any':
      return false;
  }
}

/** Leaves a value of the wrong type as it is, for its schema to refuse. */
function mapDecimals(form: Form, value: unknown, to: (value: number, form: DecimalForm) => number): unknown {
  if (!hasDecimals(form)) return value;
  if (form.kind === 'decimal') return typeof value === 'number' && Number.isFinite(value) ? to(value, form) : value;
  if (form.kind === 'optional') return mapDecimals(form.of, value, to);
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return form.kind === 'list' ? value.map((each) => mapDecimals(form.of, each, to)) : value;
  if (form.kind !== 'object') return value;
  const fields = Object.entries(value).map(([name, field]) => [
    name,
    Object.hasOwn(form.fields, name) ? mapDecimals(form.fields[name] as Form, field, to) : field,
  ]);
  return Object.fromEntries(fields);
}
