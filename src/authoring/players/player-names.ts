// `playerNames` as a part of a feature: what players are called.
import type { Capability } from '../core/capability.ts';
import type { Mirrorable } from '../mirrors/mirror-source.ts';
import { mirroredValue } from '../mirrors/mirrored-value.ts';

/** The methods by which a rule looks up players' names. */
export interface PlayerNames {
  /** Returns a player's name, or `null` if the player hasn't claimed one. */
  of(player: number): string | null;
}

/**
 * The part that gives a feature access to players' names. The feature must be linearizable, and it runs in the log that
 * stores the names. A regional feature lists `mirror(playerNames)` instead.
 */
export const playerNames: Capability<PlayerNames, 'linearizable'> & Mirrorable<PlayerNames> = {
  kind: 'capability',
  of: 'names',
  guarantee: 'linearizable',
  readsTables: true,
  open: namesIn,
  look: namesIn,
  '~mirror': mirroredValue<string>('names', (state) => ({
    undoLog: state.undoLog,
    changed: () => state.undoLog.changed().flatMap(({ table, key }) => (table === 'names' ? [key as number] : [])),
    of: (player) => namesIn(state).of(player) ?? undefined,
  })),
};

function namesIn(state: unknown): PlayerNames {
  const names = state as { nameOf(player: number): string | undefined };
  return { of: (player) => names.nameOf(player) ?? null };
}
