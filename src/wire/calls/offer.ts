// Defines the types of a world's calls and pushes. It has no code, so a browser's bundle gets nothing of the server.
//
// `world()` of `authoring` returns a type that carries an offer. `bluemarble/client` and `bluemarble/test` read only that.
import type { PromiseKind } from './feature-calls.ts';

/** The result of a call that its rule refused. The call changed nothing. `reject()` makes one. */
export interface Rejection<Reason extends string> {
  readonly kind: 'rejected';
  /** The word that tells the caller why the call was refused. */
  readonly reason: Reason;
  /** An explanation of the reason. */
  readonly detail?: string;
}

/**
 * The type of a call as its callers see it. `Args` is what they pass, or `null` if the call takes nothing. `Result` is
 * what your function returns, including its refusals.
 */
export interface Call<Args, Result> {
  readonly args: Args;
  readonly result: Result;
}

/**
 * The types that one feature offers to players. `Commands` and `Queries` map names to `Call`s, and `Pushes` maps names
 * to values.
 */
export interface FeatureOffer<
  Guarantee extends PromiseKind = PromiseKind,
  Commands = unknown,
  Queries = unknown,
  Pushes = unknown,
> {
  readonly guarantee: Guarantee;
  readonly commands: Commands;
  readonly queries: Queries;
  readonly pushes: Pushes;
}

declare const OFFER: unique symbol;
/**
 * Attaches the types of a world's calls to its value, so that clients and tests can infer them. It adds nothing at run
 * time.
 */
export interface Offering<Offer> {
  readonly [OFFER]?: Offer;
}
/** The `FeatureOffer` of each feature of a world, by name. */
export type OfferOf<World> = World extends Offering<infer Offer> ? Exclude<Offer, undefined> : never;

declare const STOCK: unique symbol;
/** Attaches the names of a world's listed stock features to its type. It adds nothing at run time. */
export interface Listing<Name extends string> {
  readonly [STOCK]?: readonly Name[];
}
/** The names of the stock features that a world lists. It's `string` for a world without options, which has them all. */
export type StockOf<World> = World extends Listing<infer Name> ? Name : string;

declare const MAPS: unique symbol;
/** Attaches the kinds of its maps, `tiles` or `level`, to `tilemaps()` and to a world. It adds nothing at run time. */
export interface Mapped<Kind> {
  readonly [MAPS]?: readonly Kind[];
}
/** The kinds of maps that a part or a world has. It's `never` without maps. */
export type MapKindsOf<World> = World extends Mapped<infer Kind> ? (unknown extends Kind ? never : Kind) : never;
