// A world's calls as a player's program sees them: types alone, worked out of what the world offers.
//
// `facing.ts` makes the values that fit them, for `connect` and for the simulator alike.
import type { CallError } from './call-error.ts';
import type { CallOptions } from './calls.ts';
import type { ReasonOf, Shown, StockWorld, SystemName, ValueOf } from './stock-world.ts';
import type { Outcome } from '../base/errors.ts';
import type { CatalogueWorld } from '../presets/catalogue-offer.ts';
import type { PropsOf } from '../wire/economy/goods.ts';
import type { Call, FeatureOffer, OfferOf, StockOf } from '../wire/calls/offer.ts';

/** A function that removes a listener. */
export type Stop = () => void;

/** The promise that a call returns. It resolves to the call's outcome. */
export interface Pending<Value, Reason extends string> extends Promise<Outcome<Value, Reason>> {
  /** Returns only the call's value. Throws a `CallError` if the outcome isn't `done`. */
  orThrow(): Promise<Value>;
  /**
   * Shows a guess on the watches of a query at once, until their result includes this command. The guess ends at once
   * if the command isn't `done`. It gets a copy of the result, and may run several times.
   */
  optimistic<Result>(query: WatchedCall<[], Result>, guess: Guess<NoInfer<Result>>): Pending<Value, Reason>;
  /** Shows a guess on the watches that have these arguments. */
  optimistic<Args, Result>(
    query: WatchedCall<[args: Args], Result>,
    args: NoInfer<Args>,
    guess: Guess<NoInfer<Result>>,
  ): Pending<Value, Reason>;
  /**
   * Resolves to `true` once all of the player's watches show this command, with its orders and events. It resolves to
   * `false` if the command isn't `done`, or if the world hasn't confirmed that after six tries.
   */
  synced(): Promise<boolean>;
}

/** A query that a player can watch, such as `me.holdings.mine`. */
export type WatchedCall<Words extends readonly unknown[], Result> = ((...words: Words) => {
  orThrow(): Promise<Result>;
}) & { readonly watch: unknown };

/** Returns the result that a command will lead to. */
export type Guess<Result> = (result: Result) => Result;

/** A push as the client sees it: a message that the player gets without a request. */
export interface Pushed<Value> {
  /**
   * Listens to this push. A push is sent only once, and an offline player misses it. So query the state after a
   * reconnect.
   */
  on(listener: (value: Value) => void): Stop;
}

/** The options that a command accepts, by the guarantee of its feature. */
interface CommandOptions {
  readonly regional: Pick<CallOptions, 'region' | 'ack'>;
  readonly tunable: Pick<CallOptions, 'ack'>;
}
interface QueryOptions {
  readonly regional: Pick<CallOptions, 'region' | 'bound'>;
  readonly tunable: Pick<CallOptions, 'ack'>;
}

/** Arguments that may all be left out may be left out as a whole. */
type Optional<Args> = Record<never, never> extends Args ? true : false;
/** The parameters stand in the function itself, so that an editor shows their names. */
type Callable<Made, Options> =
  Made extends Call<infer Args, infer Result>
    ? [Args] extends [null]
      ? [Options] extends [never]
        ? () => Pending<ValueOf<Result>, ReasonOf<Result>>
        : (args?: null, options?: Options) => Pending<ValueOf<Result>, ReasonOf<Result>>
      : [Options] extends [never]
        ? Optional<Args> extends true
          ? (args?: Args) => Pending<ValueOf<Result>, ReasonOf<Result>>
          : (args: Args) => Pending<ValueOf<Result>, ReasonOf<Result>>
        : Optional<Args> extends true
          ? (args?: Args, options?: Options) => Pending<ValueOf<Result>, ReasonOf<Result>>
          : (args: Args, options?: Options) => Pending<ValueOf<Result>, ReasonOf<Result>>
    : never;
type OptionsOf<All, Guarantee> = Guarantee extends keyof All ? All[Guarantee] : never;

/** Called while a watched query has no result. The error has the query's refusal, or describes a mistake. */
type Failed = (error: CallError) => void;
/** Adds `watch` to a query. */
type Watchable<Made> =
  Made extends Call<infer Args, infer Result>
    ? {
        /**
         * Calls the listener with the result, and with the whole new result after each change. It continues after a
         * reconnect, even at another gateway. Unchanged rows stay the same objects.
         */
        readonly watch: [Args] extends [null]
          ? (listener: (value: ValueOf<Result>) => void, failed?: Failed) => Stop
          : Optional<Args> extends true
            ? WatchSome<Args, ValueOf<Result>> & WatchAll<ValueOf<Result>>
            : WatchSome<Args, ValueOf<Result>>;
      }
    : never;
type WatchAll<Value> = (listener: (value: Value) => void, failed?: Failed) => Stop;
type WatchSome<Args, Value> = (args: Args, listener: (value: Value) => void, failed?: Failed) => Stop;

type Live<IsLive, Made> = IsLive extends true ? Watchable<Made> : unknown;

/** Name by name, so that an editor finds where the server's file has each. */
type CallsTo<Feature, IsLive = true> =
  Feature extends FeatureOffer<infer Guarantee, infer Commands, infer Queries, infer Pushes>
    ? Shown<
        { readonly [Name in keyof Commands]: Callable<Commands[Name], OptionsOf<CommandOptions, Guarantee>> } & {
          readonly [Name in keyof Queries]: Callable<Queries[Name], OptionsOf<QueryOptions, Guarantee>> &
            Live<IsLive, Queries[Name]>;
        } & { readonly [Name in keyof Pushes]: Pushed<Pushes[Name]> }
      >
    : never;

/** `World` may be the type of a whole module, with its `logIns`. The features are then its default export. */
export type Features<World> = World extends { readonly default: infer File } ? File : World;
/** A world file without types offers nothing that is known here. */
export type KnownOffer<World> = [OfferOf<Features<World>>] extends [never] ? unknown : OfferOf<Features<World>>;

/** A world without options has all stock features, and so does one whose type isn't known. */
type StockName<World> = SystemName | Extract<keyof StockWorld, StockOf<Features<World>>>;

/** A catalogue gives some stock features further fields and refusals. */
type StockOffer<Name extends keyof StockWorld, P> = [P] extends [never]
  ? StockWorld[Name]
  : Name extends keyof CatalogueWorld<P>
    ? CatalogueWorld<P>[Name]
    : StockWorld[Name];

/** These are written by hand, and have no live queries. */
type IsStockLive<Name> = Name extends 'chat' | 'shards' | 'trade' ? false : true;

/**
 * All calls and pushes of a world, as `feature.call`: your own, the system's, and those of the listed stock features.
 * `World` is the type of the world file's export.
 */
export type WorldCalls<World> = {
  readonly [Name in keyof KnownOffer<World>]: CallsTo<KnownOffer<World>[Name]>;
} & {
  readonly [Name in Exclude<StockName<World>, keyof KnownOffer<World>>]: CallsTo<
    StockOffer<Name, PropsOf<Features<World>>>,
    IsStockLive<Name>
  >;
};
