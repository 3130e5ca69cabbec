// Runs a rule of the game: what an author wrote for a call, a time or an event.
import { InvalidInputError } from '../../base/errors.ts';
import type { StandIn } from '../../base/sealing/stand-in.ts';
import { duringRule } from '../../base/rule-guard.ts';
import { withinBudget } from '../../base/step-budget.ts';

/** `decide` hands its rule to `runNext` here, because a closure would cost each rule an allocation. */
let nextName = '';
let nextWork: (context: never) => unknown;
let nextStandIn: StandIn | undefined;

/** Throws for a rule that waits, or takes too many steps. `name` is `feature.call`. Without a stand-in, it gets no time. */
export function decide<Context = undefined>(
  name: string,
  work: (context: Context) => unknown,
  context?: Context,
  standIn?: StandIn,
): unknown {
  nextName = name;
  nextWork = work;
  nextStandIn = standIn;
  const result = withinBudget(name, runNext, context);
  if (typeof result === 'object' && result !== null && 'then' in result) {
    throw new InvalidInputError(
      `${name} waits for something: every copy must come to the same result at once, so use a saga`,
    );
  }
  return result;
}

function runNext(context: unknown): unknown {
  const result = duringRule(nextName, nextWork, context as never, nextStandIn);
  return typeof result === 'object' && result !== null && 'then' in result ? unawaited(result) : result;
}

/** Returns the result of a function that must not wait. If it's a promise, its rejection no longer ends the process. */
export function unawaited(result: unknown): unknown {
  const promise = result as Partial<PromiseLike<unknown>> | null | undefined;
  if (typeof promise?.then === 'function') promise.then(undefined, () => undefined);
  return result;
}
