// Finds out whether a log that goes back would forget a move.
//
// A log that forgets a move has rows that another log has too, or loses rows that no other log keeps. So `restore` and
// `promote --accept-loss` ask here before they change anything.
import type { LetterCounts } from '../../wire/status/status.ts';
import { isLetterPiece } from '../../wire/zones/zone-letters.ts';
import { EVENTS, type EventState } from '../core/events.ts';
import type { RunningFeature } from '../core/running-features.ts';
import { zoneStateIn } from './zoned-rule-changes.ts';

/** Returns the position of the log's last move, or 0. The log may be restored to this position or a later one. */
export function lastMoveIn(parts: readonly RunningFeature[]): number {
  return zoneStateIn({ all: parts })?.head.get().movedAt ?? 0;
}

/** Returns `undefined` for a log without `$zones`. */
export function letterCountsIn(parts: readonly RunningFeature[]): readonly LetterCounts[] | undefined {
  const state = zoneStateIn({ all: parts });
  if (state === undefined) return undefined;
  const events = parts.find(({ feature }) => feature.name === EVENTS)?.state as EventState | undefined;
  return [...state.peers].map(({ log, piecesSent: sent, piecesTaken: taken }) => {
    return { log, sent, waiting: events?.outboxes.count(log, isLetterPiece) ?? 0, taken };
  });
}

export interface CountedLog {
  readonly log: number;
  readonly letters: readonly LetterCounts[];
}

/** Whether the states of two logs fit together. Each piece that one has sent, the other has taken or can still get. */
export function haveSameMoves(one: CountedLog, other: CountedLog): boolean {
  const [ofOne, ofOther] = [countsFor(one, other.log), countsFor(other, one.log)];
  return fits(ofOne, ofOther) && fits(ofOther, ofOne);
}

function countsFor({ letters }: CountedLog, log: number): LetterCounts {
  return letters.find((each) => each.log === log) ?? { log, sent: 0, waiting: 0, taken: 0 };
}

function fits({ sent, waiting }: LetterCounts, { taken }: LetterCounts): boolean {
  return sent - waiting <= taken && taken <= sent;
}
