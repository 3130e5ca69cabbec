// Calls with arguments: `takes({ gold: t.int }, (context, { gold }) => …)`.
import type { CommandLooks, Seeing } from '../places/look-types.ts';
import type { PerZone } from '../zones/per-zone.ts';
import type { Cost, Costing, Unpaid } from '../region-goods/cost-types.ts';
import type { Answer, Carried, Taken, ArgsOf, Spending } from '../core/call-types.ts';

/** A call that `takes()` has made. Pass it to `.commands()` or `.queries()`. */
export interface Taking<Context, Args extends Taken, Result> {
  (context: Context, args?: ArgsOf<Args>): Result;
  /** The description of the call's arguments. */
  readonly args: Args;
  /** BlueMarble still accepts it, but no rule needs it: shards find a rule's goods by themselves. */
  readonly spends?: (args: ArgsOf<Args>) => Spending;
}

/**
 * Defines a call with arguments. `args` describes them, and `run` gets them once they're checked. A regional command
 * finds other players with `options.sees` and `options.locates`, and names its price with `options.costs`.
 * It accepts `options.spends`, which no rule needs.
 */
export function takes<
  Context,
  Args extends Taken,
  Result extends Answer,
  Sees extends number | undefined = undefined,
  Paid extends Cost | undefined = undefined,
>(
  args: Args,
  run: (context: Context & Seeing<Sees>, args: ArgsOf<Args>) => Result,
  options: { readonly spends?: (args: ArgsOf<Args>) => Spending } & PerZone &
    Pick<Carried, 'anyRegion'> &
    Costing<ArgsOf<Args>, Paid, Context> &
    CommandLooks<Context, ArgsOf<Args>, Sees> = {},
): Taking<Context, Args, Result | Unpaid<Paid>> {
  return Object.assign(
    (context: Context, given?: ArgsOf<Args>) => run(context as Context & Seeing<Sees>, given as ArgsOf<Args>),
    {
      args,
      written: run,
      ...options,
    },
  );
}
