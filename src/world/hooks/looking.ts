// Which rows of a feature wait until somebody has looked around them: the region's primary asks, and then makes an entry.
import type { Place } from '../../wire/calls/calls.ts';
import type { Spot } from '../../wire/spot.ts';
import type { ResetRows } from '../terrain/reset-rows.ts';

/** A runner can cross a smaller circle between two looks. So a shorter `.met` follows each player's way. */
export const CLOSE_METRES = 15;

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
  /** The caller says that their screen was this far behind. Only a command that sets `rewinds` has it. */
  readonly agoMs?: number;
}

/** A rule that runs when a player comes near a row. */
export interface MetRule {
  /** Entries call the rule by this name. */
  readonly at: string;
  /** `feature.table`. */
  readonly of: string;
  readonly column: string;
  /** Within so many metres. */
  readonly metres: number;
  /** How far the look reaches then. */
  readonly sees: number;
}

export interface MetRow {
  /** It's the row's key, as JSON. */
  readonly key: string;
  readonly place: Spot;
  /** Names the last time that `.opened` changed the row. After a new reset, players meet the row again. */
  readonly reset?: number | undefined;
}

/** Finds the rows of one rule's table. */
export interface MetRows {
  all(): readonly MetRow[];
  /** Returns at least the rows within so many metres of any of these places. A row that walks may come twice. */
  around(places: readonly Place[], metres: number): readonly MetRow[];
}

export function isClose({ metres }: MetRule): boolean {
  return metres < CLOSE_METRES;
}

/** A row is met again only after a player was this far away. */
export function apartMetres({ metres }: MetRule): number {
  return Math.max(metres * 1.2, metres + 0.25);
}

export interface LookingRules<State> {
  readonly met: readonly MetRule[];
  rowsOf(state: State, rule: MetRule, resets?: ResetRows): MetRows;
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
