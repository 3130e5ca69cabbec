// Which rows of a feature wait until somebody has looked around them: the region's primary asks, and then makes an entry.
import type { Spot } from '../wire/spot.ts';

/** A row whose rule can run once it is known who is near. */
export interface WantedLook {
  /** The rule: `table.column`. */
  readonly at: string;
  /** The row's key, as JSON. */
  readonly key: string;
  /** `null`: it stands nowhere, and nobody is near. */
  readonly place: Spot | null;
  readonly metres: number;
}

/** The players whose places a rule needs. */
export interface WantedPlayers {
  /** The radius around the caller or the row. With 0, the rule needs only the named players. */
  readonly metres: number;
  /** The rule gets at most this many players within that radius. */
  readonly max: number;
  /** The rule gets these players wherever they stand in the region. */
  readonly named: readonly number[];
}

/** A rule that runs when a player comes near a row. */
export interface MetRule {
  readonly at: string;
  /** `feature.table`. */
  readonly of: string;
  /** Within so many metres. */
  readonly metres: number;
  /** How far the look reaches then. */
  readonly sees: number;
}

export interface LookingRules<State> {
  readonly met: readonly MetRule[];
  /** The world's rules go on seeing players who have quit: `space/quitters.ts`. Released code doesn't ask for that. */
  readonly seesQuitters?: boolean;
  /** No rule looks farther. */
  readonly lookMetres?: number;
  /** The earliest time of any row, which may have passed. */
  nextMs(state: State): number | undefined;
  /** The rows whose time has come, the first ones first. */
  due(state: State, nowMs: number): readonly WantedLook[];
  /** Returns what a row's rule needs now. Only a feature whose rules set `locates` or `max` has it. */
  wants?(state: State, row: WantedLook, nowMs: number): WantedPlayers;
}
