// Describes a call: its arguments, its result, and all reasons to refuse it.
//
// `calls.ts` and `regional-calls.ts` use it for stock calls, and studios use it for their own.
import type { Schema } from '../schema.ts';

/** The description of a call: its arguments, its result and its refusals. `shape()` makes one. */
export interface Shape<Args, Value, Refusal extends string = string> {
  /** The schema of the arguments. */
  readonly args: Schema<Args>;
  /** The schema of the result. */
  readonly value: Schema<Value>;
  /** Every reason for which the call may be rejected. */
  readonly refusals: readonly Refusal[];
}

/* @__NO_SIDE_EFFECTS__ */
/** Describes a call's arguments, result and refusals, for `command`, `query` and `update`. */
export function shape<Args, Value, Refusal extends string>(
  args: Schema<Args>,
  value: Schema<Value>,
  refusals: readonly Refusal[],
): Shape<Args, Value, Refusal> {
  return { args, value, refusals };
}
