// Lets a value refuse to stand in a condition. An order is always truthy, so `take(…) ?? give(…)` would never give.
//
// `adapters/node/code/tested-values.ts` finds such conditions in a studio's code.
import { InvalidInputError, stackFrom } from './errors.ts';

/** A value with this property can't be tested. The property's text says why, and what to write. */
export const WHY_UNTESTABLE: unique symbol = Symbol('why untestable');

/** Returns the value unchanged. Throws `InvalidInputError`. */
export function testedValue<Value>(value: Value): Value {
  if (typeof value !== 'object' || value === null || !(WHY_UNTESTABLE in value)) return value;
  const error = new InvalidInputError(String(value[WHY_UNTESTABLE]));
  stackFrom(error, testedValue);
  throw error;
}
