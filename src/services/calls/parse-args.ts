// Checks a caller's arguments at a gateway.
//
// A schema from another library runs a studio's functions. A mistake in one must cost only that call.
import { InvalidInputError, type Outcome, rejected } from '../../base/errors.ts';
import { withoutHeights } from '../../base/height.ts';
import { duringCall, SkippedRuleError } from '../../base/running-rule.ts';
import { withinBudget } from '../../base/step-budget.ts';
import type { Clock } from '../../runtime/ports.ts';
import { LocalLimits } from '../../world/core/step-limits.ts';
import { LimitError, parseCallerArgs } from '../../wire/broken-limits.ts';
import type { Schema } from '../../wire/schema.ts';

class SkippedCallError extends InvalidInputError {}

interface PlayersCall {
  readonly call: string;
  readonly player: number;
  readonly clock: Pick<Clock, 'monotonicMs'>;
  /** Only a world with a level takes the heights of levels. */
  readonly hasLevels?: boolean;
}

/** By a node's clock, because simulated nodes share a process. */
const limitsOfNodes = new WeakMap<object, LocalLimits>();

/** Returns the reason that a caller gets for an error of `parseArgs`. */
export function argsRefusal(cause: InvalidInputError): 'bad-arguments' | 'faulty-call' {
  return cause instanceof SkippedCallError ? 'faulty-call' : 'bad-arguments';
}

/** Returns a player's answer for an error of `parseArgs`. It names the field that has broken a limit. */
export function playerArgsRefusal(cause: InvalidInputError): Extract<Outcome<never>, { readonly kind: 'rejected' }> {
  if (!(cause instanceof LimitError)) return rejected(argsRefusal(cause), cause.message);
  return { ...rejected(argsRefusal(cause), cause.detail), field: cause.field };
}

/** Like `parseArgs`. A player who keeps exhausting a schema gets a reduced budget, or they could stall the gateway. */
export function parsePlayersArgs<Args>(
  schema: Schema<Args>,
  given: unknown,
  { call, player, clock, hasLevels }: PlayersCall,
): Args {
  let limits = limitsOfNodes.get(clock);
  if (limits === undefined) limitsOfNodes.set(clock, (limits = new LocalLimits()));
  const parse = (): Args => parseArgs(schema, given, call, player);
  return limits.during(clock.monotonicMs(), hasLevels ? parse : () => withoutHeights(parse), () => player);
}

/** Throws only `InvalidInputError`. The watchdog names `call` and `player` if the schema hangs. */
export function parseArgs<Args>(schema: Schema<Args>, given: unknown, call: string, player: number): Args {
  try {
    return duringCall(call, player, () => withinBudget(call, () => parseCallerArgs(schema, given)));
  } catch (cause) {
    if (cause instanceof InvalidInputError) throw cause;
    if (cause instanceof SkippedRuleError) throw new SkippedCallError(cause.message);
    // Players read this sentence, and an error's message may have a studio's secrets.
    const name = cause instanceof Error ? cause.name : 'an error';
    throw new InvalidInputError(`args: the call's schema threw ${name}. Send other arguments, or correct the schema`);
  }
}
