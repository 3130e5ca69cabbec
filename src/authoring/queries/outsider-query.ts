// Keeps a regional feature's queries from reading the rows of a player who hasn't had its `joined`.
//
// `logged-calls.ts` and `watched.ts` use it. A query that never reads `player` answers everybody, so watches can share it.
import { InvalidInputError } from '../../base/errors.ts';
import { NOT_HERE } from '../../wire/accounts/region-visits.ts';
import type { Run } from '../core/plan.ts';
import { reject } from '../core/reject.ts';

/** Runs a query for a player outside the region. It ends as `not-here` if it reads `player`. */
export function runForOutsider(run: Run, context: Readonly<Record<string, unknown>>, args: unknown): unknown {
  let asker: unknown;
  const get = (): never => {
    // This read tells a watch that the refusal is for one player only.
    asker = context['player'];
    throw new InvalidInputError('the player is outside the region');
  };
  const parts = { ...Object.getOwnPropertyDescriptors(context), player: { enumerable: true, get } };
  try {
    const result = run(Object.defineProperties({}, parts), args);
    if (asker === undefined) return result;
  } catch (cause) {
    if (asker === undefined) throw cause;
  }
  return reject(NOT_HERE);
}
