// The types of the options by which a rule asks for other players. `looks.ts` has what they do.
import type { Place } from '../../wire/calls/calls.ts';
import type { Sight } from '../core/sight.ts';

/** The result of `locates`: up to 40 players. `null` and `undefined` name nobody. */
type Named = readonly (number | null | undefined)[];

/** `locates` runs before the entry exists, so it lacks these parts of a command's context. */
type OfEntry =
  | keyof Sight
  | 'isNear'
  | 'standsAt'
  | 'random'
  | 'tell'
  | 'tellRegion'
  | 'tellNear'
  | 'send'
  | 'trySend'
  | 'ask'
  | 'order'
  | 'here';

/** The options by which a regional command finds other players. */
export interface CommandLooks<Context, Args, Sees> {
  /** The radius around the caller within which `near` finds players, up to 5,000 metres. */
  readonly sees?: Sees;
  /** `near` finds at most this many players, up to 256. The default is 32. */
  readonly max?: number;
  /** Names up to 40 players for `placeOf`. It runs before the command, and can only read. */
  readonly locates?: (context: Omit<NoInfer<Context>, OfEntry>, args: Args) => Named;
  /** Names the `t.time` argument in which the client passes `position.seenAt`, for `asSeen`. */
  readonly rewinds?: keyof NoInfer<Args> & string;
}

/** The option by which a rule of `.at()` or `.met()` names players. */
export interface RowLooks<Context, Row> {
  /** Names up to 40 players for `placeOf`. It runs before the rule, and can only read. */
  readonly locates?: (context: Context, row: Row) => Named;
}

/** A command that sets `sees` and `rewinds` can ask where its caller's screen showed others, up to 400 ms ago. */
export interface PastSight {
  /** Returns where the caller saw a player, or `undefined` if `placeOf` doesn't know that player. */
  asSeen(player: number | null | undefined): Place | undefined;
  /** Returns where the caller saw a row of one of this feature's tables, or `undefined` if the row is gone. */
  asSeen(table: string, key: number | string): Place | undefined;
}

/** A command that sets `sees` can call `near`. */
export type Seeing<Sees> = [Sees] extends [number] ? Pick<Sight, 'near'> & PastSight : unknown;
