// What a game's program is thrown: a call that is not done where it asked for the value alone, and its own mistakes.
//
// `facing.ts` and `entrance.ts` make one when a call begins, so that its stack leads to the program's own line, and throw it
// if they must. For frequent calls, `facing.ts` makes it only when the call fails.
import { type Outcome, stackFrom } from '../base/errors.ts';
import type { Door } from '../wire/clients/door.ts';

/**
 * The error that `orThrow()` and `enter()` throw when a call doesn't end as `done`. `reason` says why.
 *
 * @example
 * try {
 *   await me.auction.bid({ lot: 1, gold: 5 }).orThrow();
 * } catch (error) {
 *   if (!(error instanceof CallError)) throw error;
 *   console.log(error.reason);
 * }
 */
export class CallError extends Error {
  override readonly name = 'CallError';
  /** The name of the call, as `feature.call`. */
  readonly call: string;
  /** The call's own refusal, a gateway's refusal such as `bad-arguments`, `unavailable` or `uncertain`. */
  readonly reason: string = 'uncertain';
  /** The argument that breaks a limit, if that is why the call was rejected. */
  declare readonly field?: string;
  /** Says which limit `field` breaks. */
  declare readonly detail?: string;
  /** Has the facts if `enter` was rejected with `maintenance` or `client-too-old`. */
  declare readonly door?: Door;

  /** Creates an error whose stack trace starts at the line that called `caller`. */
  constructor(call: string, caller: (...given: never[]) => unknown) {
    super();
    this.call = call;
    stackFrom(this, caller);
  }

  /** Sets the reason and the message, and returns this error. */
  because(reason: string, sentence: string): this {
    return Object.assign(this, { reason, message: sentence });
  }

  /** Sets the reason and the message from an outcome that isn't `done`, and returns this error. */
  becauseOf(outcome: Exclude<Outcome<unknown>, { readonly kind: 'done' }>): this {
    const { call } = this;
    switch (outcome.kind) {
      case 'rejected': {
        const { reason, detail, field } = outcome;
        if (field !== undefined) Object.assign(this, { field, detail });
        return this.because(reason, `${call} was rejected: ${reason}${detail === undefined ? '' : ` (${detail})`}`);
      }
      case 'unavailable':
        return this.because(
          'unavailable',
          `${call} did not happen: ${outcome.detail ?? "the world can't decide it now"}. Try again later`,
        );
      case 'uncertain':
        return this.because(
          'uncertain',
          `${call} may have happened: its answer was lost. Read the state before you try again`,
        );
    }
  }
}
