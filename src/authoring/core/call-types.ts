// The types that describe a call: its arguments, its answer and its options.
//
// `takes.ts` and `call.ts` make such calls.
import type { Columns, ObjectOf, SaidOf } from '../../wire/columns.ts';
import type { StackCounts, Stacks } from '../../wire/economy/goods.ts';
import type { Pace } from '../../base/pace.ts';
import type { AckLevel } from '../../wire/calls/levels.ts';
import type { Schema } from '../../wire/schema.ts';
import type { LeastRole } from '../../wire/staff/staff-calls.ts';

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

/** The options of a call: how safe it is, how often it may be made, and who may make it. */
export interface Carried {
  /**
   * How many copies must store a command, or answer a query, before the caller gets the result. The default is a
   * majority. It applies to regional and tunable features.
   */
  readonly ack?: AckLevel;
  /** How often a player may make the call. Gateways answer further calls with `unavailable`, at no cost to the log. */
  readonly pace?: Pace;
  /** Lets a player make this regional command in any region that they name. Each region has its own rows. */
  readonly anyRegion?: boolean;
  /**
   * The staff role that may also make this operator's call. If the call takes `by`, that argument gets the caller's
   * name.
   */
  readonly role?: LeastRole;
  /** Whether a second person must confirm this operator's call before it runs. */
  readonly needsSecond?: boolean;
  /**
   * Whether `/v1/audit` shows the answer without a key. This applies to operators' queries without arguments. The
   * default is `true` only for a query named `audit`.
   */
  readonly isPublic?: boolean;
  /** Whether banned players may make the call, too. */
  readonly forBanned?: boolean;
  /** Whether muted players may make the call although it takes text. Use it for text that only staff read. */
  readonly forMuted?: boolean;
  /** @internal Whether a gateway may send this command in no player's name. Only system features declare it. */
  readonly fromGateway?: boolean;
  /** @internal Whether the command may create a player. After a rewind, it waits until the numbers have jumped. */
  readonly makesPlayer?: boolean;
}

/** The answer of a call, as its author describes it. */
export interface Answered {
  readonly value: Schema<unknown>;
  readonly refusals: readonly string[];
  readonly how: Carried;
}
