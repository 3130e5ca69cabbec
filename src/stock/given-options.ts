// Reads the options that a world file gives a stock feature. Node runs that file without checking its types.
import { InvalidInputError } from '../base/errors.ts';

/** An error names the `owner` of the options, and ends with the `example`. */
export interface OptionsOwner {
  readonly owner: string;
  readonly example: string;
}

/** Throws `InvalidInputError` for anything but an object, and for a field that isn't among `known`. */
export function fieldsOf(
  given: unknown,
  { owner, example }: OptionsOwner,
  known?: readonly string[],
): Readonly<Record<string, unknown>> {
  if (typeof given !== 'object' || given === null || Array.isArray(given)) {
    throw new InvalidInputError(`${owner} needs an object: ${example}`);
  }
  const unknown = known && Object.keys(given).find((key) => !known.includes(key));
  if (unknown !== undefined) throw new InvalidInputError(`${owner} has no option "${unknown}": ${example}`);
  return { ...given };
}

export function isWithin(value: unknown, min: number, max: number): value is number {
  return typeof value === 'number' && Number.isInteger(value) && value >= min && value <= max;
}
