// The types of the options by which a rule asks for other players. `looks.ts` has what they do.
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
}

/** The option by which a rule of `.at()` or `.met()` names players. */
export interface RowLooks<Context, Row> {
  /** Names up to 40 players for `placeOf`. It runs before the rule, and can only read. */
  readonly locates?: (context: Context, row: Row) => Named;
}

/** A command that sets `sees` can call `near`. */
export type Seeing<Sees> = [Sees] extends [number] ? Pick<Sight, 'near'> : unknown;
