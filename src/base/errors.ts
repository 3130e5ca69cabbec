// How a call can end, and how our own promises break.
//
// Everyone uses this file: a refusal is a value with a closed list of reasons, a lost answer is
// `uncertain`, and only a broken invariant or damaged bytes are exceptions.
// A `bool` would hide four answers in two.

/**
 * The result of a call: `done`, `rejected`, `unavailable` or `uncertain`.
 *
 * - `done` and `rejected` are final. `order` is the position in the log of the group or region that decided the call.
 *   In a region, `epoch` is the epoch of the primary that answered. Together they identify a state that includes the
 *   call.
 * - `unavailable` means that the call didn't happen. You can retry it, best after `retryAfterMs`. If a log-in or an entry
 *   must wait, `place` is its position in the queue, with 1 for the next. `slip` keeps a log-in's position at other
 *   gateways. If an external service is unreachable, `detail` names it.
 * - `uncertain` means that the call may have happened. Send it again with the same command ID to get the first answer.
 */
export type Outcome<Value, Refusal extends string = string> =
  | { readonly kind: 'done'; readonly value: Value; readonly order?: number; readonly epoch?: number }
  | {
      readonly kind: 'rejected';
      readonly reason: Refusal;
      readonly detail?: string;
      /** With `bad-arguments`: the argument that breaks a limit, such as `name`. It's empty for all of them together. */
      readonly field?: string;
      readonly order?: number;
      readonly epoch?: number;
    }
  | {
      readonly kind: 'unavailable';
      readonly retryAfterMs: number;
      readonly place?: number;
      readonly slip?: string;
      readonly detail?: string;
    }
  | { readonly kind: 'uncertain' };

/** The result of a rule: `done` with a value, or `rejected` with a reason. Unlike an `Outcome`, it's always final. */
export type Decision<Value, Refusal extends string = string> =
  | { readonly kind: 'done'; readonly value: Value }
  | { readonly kind: 'rejected'; readonly reason: Refusal; readonly detail?: string };

/** Returns the result of a command or query that succeeded. */
export function done<Value>(value: Value): { readonly kind: 'done'; readonly value: Value } {
  return { kind: 'done', value };
}

/** Returns the result of a command or query that the rules refuse. `detail` can explain the reason. */
export function rejected<Refusal extends string>(
  reason: Refusal,
  detail?: string,
): { readonly kind: 'rejected'; readonly reason: Refusal; readonly detail?: string } {
  return detail === undefined ? { kind: 'rejected', reason } : { kind: 'rejected', reason, detail };
}

/**
 * Thrown when BlueMarble breaks one of its own invariants, and never for bad input. The process must restart and
 * replay.
 */
export class InvariantError extends Error {
  override readonly name = 'InvariantError';
}

/** Thrown when stored bytes are damaged. The affected copy stops until it's repaired from other copies. */
export class CorruptionError extends Error {
  override readonly name = 'CorruptionError';
}

/** Thrown when stored bytes are intact, but belong to another program or world. They stay untouched. */
export class ForeignDataError extends Error {
  override readonly name = 'ForeignDataError';
}

/** Thrown when bytes or values from outside are invalid. The message says what the sender must change. */
export class InvalidInputError extends Error {
  override readonly name = 'InvalidInputError';
}

/**
 * Asserts a condition that your own code guarantees. Throws `InvariantError` with the text `promise` if `held` is
 * false. Never use it to check input.
 */
export function invariant(held: boolean, promise: string): asserts held {
  if (!held) throw new InvariantError(promise);
}

/** Some engines can leave out the frames above a function. */
interface StackCapture {
  readonly captureStackTrace?: (error: Error, caller: (...given: never[]) => unknown) => void;
}

/** Has the error's stack begin at the line that called `caller`. */
export function stackFrom(error: Error, caller: (...given: never[]) => unknown): void {
  (Error as StackCapture).captureStackTrace?.(error, caller);
}

/** Returns `undefined` if `read` throws `InvalidInputError`. */
export function readable<Read, Given = Uint8Array>(given: Given, read: (given: Given) => Read): Read | undefined {
  try {
    return read(given);
  } catch (cause) {
    if (cause instanceof InvalidInputError) return undefined;
    throw cause;
  }
}

// Stored bytes that are whole and that this program can't read. Checkpoints and the journal are read through it. What a
// checksum holds for was written so: a state that can't be read is not damaged, and setting it aside would lose it for
// the program that wrote it.

/** Reads `what`, whose checksum holds; throws `ForeignDataError` for what can't be understood. */
export function understood<Result>(what: string, read: () => Result): Result {
  try {
    return read();
  } catch (cause) {
    if (!(cause instanceof InvalidInputError || cause instanceof CorruptionError)) throw cause;
    throw new ForeignDataError(`${what} can't be understood: ${cause.message}`, { cause });
  }
}
