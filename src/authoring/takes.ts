// Calls with arguments: `takes({ gold: t.int }, (context, { gold }) => …)`.
import type { Columns, ObjectOf, SaidOf } from '../wire/columns.ts';
import type { StackCounts, Stacks } from '../wire/economy/goods.ts';
import type { CommandLooks, Seeing } from './look-types.ts';
import type { PerZone } from './zones/per-zone.ts';
import type { Cost, Costing, Unpaid } from './region-goods/cost-types.ts';

/** The values that a call may return. They must be plain data, and never a promise. */
export type Answer = void | null | boolean | number | string | (object & NoPromise);
export interface NoPromise {
  readonly then?: "a call can't wait: every copy must come to the same result at once";
}

/** A schema from any library that implements Standard Schema, such as zod, valibot or arktype. */
export interface StandardSchema<Output = unknown> {
  readonly '~standard': {
    readonly version: 1;
    readonly vendor: string;
    readonly validate: (value: unknown) => unknown;
    readonly types?: { readonly input: unknown; readonly output: Output } | undefined;
  };
}
/** Describes a call's arguments for `takes()`. It's an object of columns, or a schema from a library such as zod. */
export type Taken = Columns | StandardSchema;

/** The type of the arguments that the call's function receives. */
export type ArgsOf<A> = A extends StandardSchema
  ? NonNullable<A['~standard']['types']>['output']
  : A extends Columns
    ? ObjectOf<A>
    : never;
/** The type of the arguments that a caller passes, before defaults and transforms. */
export type SaidArgs<A> = A extends StandardSchema
  ? NonNullable<A['~standard']['types']>['input']
  : A extends Columns
    ? SaidOf<A>
    : never;

/** The result of `spends`. BlueMarble still accepts it, but no rule needs it: shards find a rule's goods by themselves. */
export interface Spending {
  /** The amount of gold. */
  readonly gold?: number;
  /** The IDs of the items. */
  readonly items?: readonly number[];
  /** The amounts of stacks and currencies, such as `{ flask: 1 }`. */
  readonly stacks?: StackCounts | Stacks;
  /** Whether the call can run with less gold or fewer stacks. It then gets all that the player has. */
  readonly isAtMost?: boolean;
  /** The owner of the gold and items, if an operator or a service makes the call. */
  readonly player?: number;
}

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
    Costing<ArgsOf<Args>, Paid> &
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
