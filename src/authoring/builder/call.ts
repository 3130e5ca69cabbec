// Calls that say all of what they do: `call({ takes: { gold: t.int }, returns: { lot: t.int }, refuses: ['too-low'] }, run)`.
//
// With `takes(…)` the compiler alone knows what a call returns and why it refuses, and answers travel as JSON. Here the author
// says it: answers have the bytes of their columns, and a gateway describes the call to clients in any language.
import { type AnyColumn, type Columns, type ObjectOf, schemaOf, type ValueOf } from '../../wire/columns.ts';
import type { Rejection } from '../../wire/calls/offer.ts';
import { nothing, type Schema } from '../../wire/schema.ts';
import type { CommandLooks, Seeing } from '../places/look-types.ts';
import type { Asked, TurnedAway } from '../requests/request-types.ts';
import type { ArgsOf, Spending, Taken, Carried, Answered } from '../core/call-types.ts';
import type { PerZone } from '../zones/per-zone.ts';
import type { Cost, Costing, Unpaid } from '../region-goods/cost-types.ts';

/** One value, or an object with these fields. */
type Returned = AnyColumn | Columns;
type ReturnedValue<R> = R extends AnyColumn ? ValueOf<R> : R extends Columns ? ObjectOf<R> : void;
/** Reason by reason, so that the compiler names the one that is not listed. */
type Refused<Reason> = Reason extends string ? Rejection<Reason> : never;

/** A command may leave its answer to a request. The compiler then infers `true` for `Asks`. */
type NowOrLater<Result, Asks> = [Result] extends [void]
  ? Result
  : Result | (Asked<Result> & { readonly '~request'?: Asks });

/** The description that you pass to `call()`: the arguments, the result, the refusals and the options. */
export interface CallShape<Args, R, Reason> extends Carried, PerZone {
  /** The arguments, as columns or as a Standard Schema. By default the call takes none. */
  readonly takes?: Args;
  /**
   * The result, as one column or an object of columns. By default the call returns nothing. Fields that you don't list
   * stay on the server.
   */
  readonly returns?: R;
  /** Every reason that the call may pass to `reject`. */
  readonly refuses?: readonly Reason[];
  /** BlueMarble still accepts it, but no rule needs it: shards find a rule's goods by themselves. */
  readonly spends?: (args: ArgsOf<Args>) => Spending;
}

/** A call that `call()` has made. Pass it to `.commands()` or `.queries()`. */
export type DescribedCall<Context, Args, Result> = ((context: Context, args?: ArgsOf<Args>) => Result) &
  (Args extends Taken ? { readonly args: Args } : unknown);

/**
 * Defines a call with its arguments, its result and its refusals. The compiler checks `run` against them. Gateways
 * describe such a call to clients in any language.
 */
export function call<
  Context,
  const Reason extends string = never,
  Args extends Taken | undefined = undefined,
  R extends Returned | undefined = undefined,
  Sees extends number | undefined = undefined,
  Paid extends Cost | undefined = undefined,
  Asks = false,
>(
  shape: CallShape<Args, R, Reason> & Costing<ArgsOf<Args>, Paid, Context> & CommandLooks<Context, ArgsOf<Args>, Sees>,
  run: (
    context: Context & Seeing<Sees>,
    args: ArgsOf<Args>,
  ) => NowOrLater<ReturnedValue<R> | Refused<NoInfer<Reason>>, Asks>,
): DescribedCall<
  Context,
  Args,
  ReturnedValue<R> | Refused<Reason> | Unpaid<Paid> | TurnedAway<{ readonly '~request': Asks }>
> {
  const {
    takes: args,
    returns,
    refuses: refusals = [],
    spends,
    ack,
    pace,
    role,
    needsSecond,
    isPublic,
    forBanned,
    forMuted,
    fromGateway,
    makesPlayer,
  } = shape;
  const { perZone, perRealm, steps, costs, anyRegion, keepsRows, sees, max, locates, rewinds } = shape;
  const how = Object.fromEntries(
    Object.entries({ ack, pace, role, needsSecond, isPublic, forBanned, forMuted, fromGateway, makesPlayer }).filter(
      ([, said]) => said !== undefined,
    ),
  ) as Carried;
  const answered: Answered = { value: returnedSchema(returns), refusals, how };
  const described = { answered, ...(args === undefined ? {} : { args }), ...(spends === undefined ? {} : { spends }) };
  // Without columns there are no arguments, and `args` is missing from the type as well.
  return Object.assign(
    (context: Context, given?: ArgsOf<Args>) => run(context as Context & Seeing<Sees>, given as ArgsOf<Args>),
    described,
    { written: run, perZone, perRealm, steps, costs, anyRegion, keepsRows, sees, max, locates, rewinds },
  ) as unknown as DescribedCall<Context, Args, ReturnedValue<R> | Refused<Reason>>;
}

function returnedSchema(returns: Returned | undefined): Schema<unknown> {
  if (returns === undefined) return nothing as Schema<unknown>;
  return '~column' in returns ? (returns as AnyColumn)['~column'].schema : schemaOf(returns);
}
