// A feed says what a part shows of each player, and for which players that may have changed.
//
// `changed-feature.ts` compares it with what a feature's `.changed` has seen. Mirrors and `playerStatus` have feeds.
import { digestOf, MIRRORS } from '../../wire/events/mirrors.ts';
import { type Sanction, SANCTIONS } from '../../wire/staff/sanction-calls.ts';
import { exclusionAmong, type PlayerStatus, statusBy } from '../../world/core/player-status.ts';
import type { SanctionList } from '../../world/core/sanctions.ts';
import type { Table } from '../../world/tables/table.ts';
import type { UndoLog } from '../../world/tables/undo-log.ts';
import type { FeatureState } from '../core/feature-state.ts';
import type { Copies } from '../mirrors/copies.ts';

/** This digest stands for an active player, or for one without mirrored rows. */
export const NOTHING = 0;
/** Digests are saved, so this order must stay. */
const STATUSES: readonly PlayerStatus[] = ['active', 'banned', 'deleted', 'erased'];
/** One entry reads this many changes of the sanctions. */
const SANCTIONS_PER_ENTRY = 1_024;

export interface OpenFeed {
  /** Every change of the part is noted in this undo log. */
  readonly undoLog: UndoLog;
  /** `untilMs` is the time at which the value changes by itself. */
  valueOf(player: number, nowMs: number): { readonly digest: number; readonly untilMs: number | null };
  hasMore(cursor: number): boolean;
  /** Returns players to compare, and the next cursor. The first cursor is 0. */
  read(cursor: number): { readonly players: Iterable<number>; readonly cursor: number };
}

export interface Feed {
  /** Equal parts have equal names. */
  readonly name: string;
  /** Names the feature whose state `open` gets. */
  readonly of: string;
  /** The values lie in their players' partitions, in tables whose key is the player. Otherwise every log has all. */
  readonly isZoned: boolean;
  open(state: unknown): OpenFeed;
}

export const statusFeed: Feed = {
  name: SANCTIONS,
  of: SANCTIONS,
  isZoned: false,
  open(state) {
    const { undoLog, tables, of } = state as FeatureState & SanctionList;
    const list = tables[0] as unknown as Table<Sanction>;
    return {
      undoLog,
      valueOf(player, nowMs) {
        const exclusion = exclusionAmong(of(player), nowMs);
        return { digest: STATUSES.indexOf(statusBy(exclusion)), untilMs: exclusion?.untilMs ?? null };
      },
      hasMore: (cursor) => list.inOrder('change', { from: cursor + 1, max: 1 }).length > 0,
      read(cursor) {
        const rows = list.inOrder('change', { from: cursor + 1, max: SANCTIONS_PER_ENTRY });
        return { players: rows.map(({ player }) => player), cursor: rows.at(-1)?.change ?? cursor };
      },
    };
  },
};

/** The cursor only says whether the feed has listed the players who stood in the region before the rule existed. */
export function mirrorFeed(sender: string): Feed {
  return {
    name: sender,
    of: MIRRORS,
    isZoned: true,
    open(state) {
      const copies = state as Copies;
      return {
        undoLog: copies.undoLog,
        valueOf(player) {
          const copy = copies.copyOf(player, sender);
          return { digest: copy === undefined ? NOTHING : digestOf(copy), untilMs: null };
        },
        hasMore: (cursor) => cursor === 0 && copies.players.size > 0,
        read: () => ({ players: Array.from(copies.visitors.players, ({ player }) => player), cursor: 1 }),
      };
    },
  };
}
