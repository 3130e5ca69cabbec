// `playerNames` as a part of a feature: what players are called.
import type { Capability } from './capability.ts';

/** The methods by which a rule looks up players' names. */
export interface PlayerNames {
  /** Returns a player's name, or `null` if the player hasn't claimed one. */
  of(player: number): string | null;
}

/**
 * The part that gives a feature access to players' names. The feature must be linearizable, and it runs in the log that
 * stores the names.
 */
export const playerNames: Capability<PlayerNames, 'linearizable'> = {
  kind: 'capability',
  of: 'names',
  guarantee: 'linearizable',
  readsTables: true,
  open: namesIn,
  look: namesIn,
};

function namesIn(state: unknown): PlayerNames {
  const names = state as { nameOf(player: number): string | undefined };
  return { of: (player) => names.nameOf(player) ?? null };
}
