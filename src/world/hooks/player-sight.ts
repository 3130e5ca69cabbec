// Says which groups a player belongs to, and which groups see the player, by the state of a region's log.
//
// A feature's `.sight` fills in `SightRule`. Only the primary asks, between entries, so no entry depends on an answer.
// Invariant: a player whose rule throws is hidden from everybody, and belongs to no group.
import { noteCall } from '../../base/rule-call.ts';
import { NO_GROUPS } from '../../wire/space/audiences.ts';

export interface PlayerSight {
  readonly groups: readonly string[];
  /** It's `undefined` if everybody sees the player. */
  readonly shownTo: readonly string[] | undefined;
}

export interface SightRule<State> {
  /** Returns `undefined` until the player has joined. It throws if the author's function does. */
  of(state: State, player: number): PlayerSight | undefined;
  /** Returns the players whose rows have changed since the last call, or `undefined` if that may be anybody. */
  takeChanged(state: State): Iterable<number> | undefined;
}

/** Answers for one log. The log has another one after each publish or restore. */
export interface LogSight {
  /** Returns `undefined` while the log can't know the answer. */
  of(player: number, failed: (at: string, cause: unknown) => void): PlayerSight | undefined;
  /** See `SightRule.takeChanged`. */
  takeChanged(): Iterable<number> | undefined;
}

interface Part {
  readonly feature: { readonly name: string; readonly sight?: SightRule<unknown> };
  readonly state: unknown;
}

export const IN_THE_OPEN: PlayerSight = { groups: NO_GROUPS, shownTo: undefined };
const ALONE: PlayerSight = { groups: NO_GROUPS, shownTo: NO_GROUPS };

/** Answers for a log without a rule. */
export const OPEN_SIGHT: LogSight = { of: () => IN_THE_OPEN, takeChanged: () => [] };
/** Answers for a new primary, whose state may lack the entry that hid a player. */
export const UNKNOWN_SIGHT: LogSight = { of: () => undefined, takeChanged: () => [] };

/** Returns `undefined` unless one of the features has a rule. `has` says whether the log has all of a player's rows. */
export function logSightOf(parts: () => readonly Part[], has: (player: number) => boolean): LogSight | undefined {
  const at = parts().findIndex(({ feature }) => feature.sight !== undefined);
  const { name, sight: rule } = parts()[at]?.feature ?? {};
  if (rule === undefined) return undefined;
  return {
    takeChanged: () => rule.takeChanged(parts()[at]?.state),
    of(player, failed) {
      try {
        return has(player) ? rule.of(parts()[at]?.state, player) : undefined;
      } catch (cause) {
        noteCall(`${name} sight`, player);
        failed(`${name} sight`, cause);
        return ALONE;
      }
    },
  };
}
