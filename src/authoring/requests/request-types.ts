// The types of requests: `.requests()`, `ask` and `.replied()`.
//
// A feature's requests travel in the type of its parts, so every later step of the feature keeps them.
import type { GroupRefusal } from '../../wire/calls/command.ts';
import type { Call, Rejection } from '../../wire/calls/offer.ts';
import type { SanctionRefusal } from '../../wire/staff/sanction-calls.ts';
import type { ArgsOf, SaidArgs } from '../core/call-types.ts';

declare const REQUESTS: unique symbol;
// An interface would lack the index signature that parts need.
/** Notes the requests of a feature for the compiler. It adds nothing at run time. */
export type Answering<Requests> = { readonly [REQUESTS]: Requests };

/** The type of one request. `Args` is what `ask` takes, and `Checked` is what `.replied()` gets. */
export interface RequestCall<Args, Checked, Result> extends Call<Args, Result> {
  readonly checked: Checked;
}

/** Makes the compiler spell a type out, because a studio's declarations can't name the package's inner types. */
type Expanded<Value> = Value extends object ? { [Name in keyof Value]: Value[Name] } : Value;

export type RequestOf<Written> = Written extends (...context: never) => infer Result
  ? Written extends { readonly args: infer Args }
    ? RequestCall<SaidArgs<Args>, Expanded<ArgsOf<Args>>, Result>
    : RequestCall<null, null, Result>
  : never;

/** The requests of a feature, by name. */
export type RequestsOf<F> = F extends { readonly parts: Answering<infer Requests> } ? Requests : Record<never, never>;

/** The value that `ask` returns. Return it from your command: the player then gets the request's result or refusal. */
export interface Asked<Result> {
  /** Only the compiler knows this field. The result doesn't exist yet while your command runs. */
  readonly '~asked': Result;
}

/** Only a request has this mark, and an order doesn't. */
type AskedOf<Result> = Asked<Result> & { readonly '~request': true };

/** A shard may turn a request away. */
export type TurnedAway<Result> = Result extends { readonly '~request': true } ? Rejection<'too-busy'> : never;

/** Replaces each `Asked` among a command's results with the result of its request. */
export type Settled<Result> = Result extends Asked<infer Later> ? Later | TurnedAway<Result> : Result;

type ResultOf<Made> = Made extends { readonly result: infer Result } ? Result : never;
type Given<Made> = Made extends { readonly args: infer Args }
  ? [Args] extends [null]
    ? [args?: null]
    : Record<never, never> extends Args
      ? [args?: Args]
      : [args: Args]
  : never;

/**
 * The type of `context.ask`. It makes a request to a linearizable feature, as the calling player. Write
 * `return ask(shop, 'buy', args)`. If the request is refused, the command's rows go back.
 */
export interface Ask {
  <Theirs extends { readonly kind: 'feature' }, Name extends keyof RequestsOf<Theirs>>(
    to: Theirs,
    request: Name,
    ...args: Given<RequestsOf<Theirs>[Name]>
  ): AskedOf<ResultOf<RequestsOf<Theirs>[Name]>>;
}

type ValueOf<Value> = Value extends void | undefined ? null : Value;
type ReasonOf<Result> = Result extends Rejection<infer Reason> ? Reason : never;
/** The world itself may refuse any request with these reasons. */
type WorldRefusal = GroupRefusal | SanctionRefusal | 'too-many-events-wait';

/** The outcome of a request, as `.replied()` gets it. A rejected request has changed nothing in the other log. */
export type Replied<Result> =
  | { readonly kind: 'done'; readonly value: ValueOf<Exclude<Result, Rejection<string>>> }
  | Rejection<ReasonOf<Result> | WorldRefusal>;

export type OutcomeOf<Made> = Replied<ResultOf<Made>>;
export type CheckedOf<Made> = Made extends { readonly checked: infer Checked } ? Checked : never;
