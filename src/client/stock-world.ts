// The stock world as players' programs see it: types alone.
import type { Shape } from '../wire/calls/call-shape.ts';
import type { accountCalls, Place } from '../wire/calls/calls.ts';
import type { Parcel } from '../wire/calls/land-calls.ts';
import type { Call, Rejection } from '../wire/calls/offer.ts';
import type { positionCalls } from '../wire/space/position-calls.ts';
import type { StockWorld } from '../presets/stock-offer.ts';

export type { StockWorld, SystemName } from '../presets/stock-offer.ts';

/** Players name places; gateways find the parcels. */
export type Unsurveyed<Args> = Args extends { readonly at: Parcel } ? Omit<Args, 'at'> & { readonly at: Place } : Args;
/** What a call returns, as JSON brings it. */
export type ValueOf<Result> = Plain<Exclude<Result, Rejection<string>>>;
type Plain<Value> = Value extends void | undefined ? null : Value;
export type ReasonOf<Result> = Result extends Rejection<infer Reason> ? Reason : never;
/** Has the compiler spell a type out. */
export type Shown<Type> = Type extends infer Known ? { readonly [Name in keyof Known]: Known[Name] } : never;

type ShapeOf<Made> =
  Made extends Call<infer Args, infer Result> ? Shape<Args, ValueOf<Result>, ReasonOf<Result>> : Made;
type Named<Name extends string, Calls> = {
  readonly [Call in keyof Calls & string as `${Name}.${Call}`]: ShapeOf<Calls[Call]>;
};
type Offered = {
  [Name in keyof StockWorld]: Named<Name, StockWorld[Name]['commands'] & StockWorld[Name]['queries']>;
}[keyof StockWorld];
/** All fields of a union's members in one type. */
type Merged<Each> = {
  readonly [Name in Each extends unknown ? keyof Each : never]: Each extends Readonly<Record<Name, infer One>>
    ? One
    : never;
};

/**
 * The arguments, result and refusals of every stock call that a player may make, by name. Use `account` and `position`
 * for the calls about accounts and positions.
 */
export type StockCalls = Merged<
  Offered | Named<'account', (typeof accountCalls)['account']> | Named<'position', (typeof positionCalls)['position']>
>;
export type CallName = keyof StockCalls;
