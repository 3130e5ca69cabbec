// Shows other features in the log of accounts when the world last lost a part of its history.
//
// Staff calls, cases and appeals ask.
import type { Capability } from '../authoring/core/capability.ts';
import type { FeatureState } from '../authoring/core/feature-state.ts';
import { WrittenRows } from '../authoring/core/rows.ts';
import { LOSS_PREFIX } from '../wire/staff/outside-call.ts';
import { latestJump, type Numbering } from './account-numbers.ts';

/** Player numbers follow the clock at 10 a second, so these rise by 100 a second. */
const NUMBERS_A_PLAYER = 10;

export interface Rewinds {
  /** Returns whether a restore or a loss has paused the keys that were added at this log time. */
  has(pause: { readonly ofKeysAddedAtMs: number }): boolean;
  /** Returns the number and the log time of the last accepted loss of a group. Both are 0 if there was none. */
  lastLoss(): { readonly number: number; readonly atMs: number };
  /** Returns a number above any that a counter reached in lost history. It's 0 if nothing was lost. */
  numbersUsed(): number;
  /** Makes the table's `t.id` continue from `numbersUsed`. Call it before an insert whose number people write down. */
  skipUsedIds(rows: object): void;
}

export const rewinds: Capability<Rewinds, 'linearizable'> = {
  kind: 'capability',
  of: 'accounts',
  guarantee: 'linearizable',
  open: rewindsIn,
  look: rewindsIn,
};

/** A studio's own `accounts` may have no tables at all. */
function rewindsIn(state: unknown): Rewinds {
  const jumps = (state as Partial<FeatureState> | undefined)?.reading?.['jumps'] as Numbering['jumps'] | undefined;
  const numbersUsed = (): number => {
    const { atMs, firstPlayer } = latestJump({ jumps });
    return atMs === 0 ? 0 : firstPlayer * NUMBERS_A_PLAYER;
  };
  return {
    has: ({ ofKeysAddedAtMs }) => latestJump({ jumps }).keysPausedAtMs > ofKeysAddedAtMs,
    lastLoss() {
      for (let number = jumps?.count ?? 0; number > 0; number--) {
        const jump = jumps?.get(number);
        if (jump?.rewind.startsWith(LOSS_PREFIX)) return jump;
      }
      return { number: 0, atMs: 0 };
    },
    numbersUsed,
    skipUsedIds: (rows) => WrittenRows.skipIds(rows, numbersUsed()),
  };
}
