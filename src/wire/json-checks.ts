// Checks JSON whose shape isn't known beforehand, such as the key or the columns of a row.
//
// `personal.ts` builds the arguments of its calls from these checks, and gateways read pushes with them.
// All of them throw `InvalidInputError` for what doesn't fit.
import { InvalidInputError } from '../base/errors.ts';

/** Deeper than any column. `JSON.stringify` overflows the stack at a few thousand levels. */
export const JSON_DEPTH_MAX = 64;

/** As `JSON.parse`, for a text that another node sent. */
export function parsedJson(json: string, what: string): unknown {
  try {
    return JSON.parse(json);
  } catch (cause) {
    throw new InvalidInputError(`${what} must be JSON`, { cause });
  }
}

/** A key of a row, or a position between rows. */
export function checkedKey(input: unknown, path: string): number | string | boolean | null {
  if (input === null || typeof input === 'boolean' || typeof input === 'string') return input;
  if (typeof input === 'number' && Number.isFinite(input)) return input;
  throw new InvalidInputError(`${path} must be a number, a text, true, false or null`);
}

/** The same, or the columns of a key that has several. */
export function checkedKeyOrColumns(input: unknown, path: string): unknown {
  if (!isObject(input)) return checkedKey(input, path);
  for (const value of Object.values(input)) checkedKey(value, `each column of ${path}`);
  return input;
}

/** An object with any fields, which aren't nested too deeply. */
export function checkedFields(input: unknown, path: string): Readonly<Record<string, unknown>> {
  if (!isObject(input)) throw new InvalidInputError(`${path} must be an object`);
  if (isTooDeep(input)) throw new InvalidInputError(`${path} must have at most ${JSON_DEPTH_MAX} levels`);
  return input;
}

export function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

export function isListOf(value: unknown, fits: (item: unknown) => boolean): boolean {
  return Array.isArray(value) && value.every(fits);
}

/** Whether lists and objects are nested more than `JSON_DEPTH_MAX` times. */
export function isTooDeep(value: unknown, levelsLeft: number = JSON_DEPTH_MAX): boolean {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return false;
  return levelsLeft === 0 || Object.values(value).some((each) => isTooDeep(each, levelsLeft - 1));
}
