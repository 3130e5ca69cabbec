// Sends a player's last `move` ahead of their partition, because the next log may still see them at the old place.
//
// Each `move` needs its player's partition. So a rule that uses a player's rows knows all earlier moves of zoned rules.
import type { CommandEnvelope } from '../../wire/calls/command.ts';
import type { LetterBody, PlayerPartition } from '../../wire/zones/zone-letters.ts';
import { movesOf, NEEDED_MS } from '../core/entry-moves.ts';
import { post } from './letters.ts';
import type { Zone } from './zone.ts';

/** Call it before the letter with these partitions. */
export function sendMoves(zone: Zone, to: number, leaving: readonly PlayerPartition[]): void {
  const moves = movesOf(zone);
  if (moves?.isUsed !== true) return;
  const needed = leaving.flatMap(({ player }) => {
    const kept = moves.of(player);
    return kept !== undefined && (kept.isPending || zone.nowMs - kept.move.timeMs < NEEDED_MS) ? kept.move : [];
  });
  if (needed.length > 0) post(zone, to, 'moves', needed);
}

export function takeMoves(zone: Zone, sent: LetterBody<'moves'>): void {
  for (const move of sent) movesOf(zone)?.take(move);
}

/** A player may have walked on since another log's move. So a command waits until the primary has checked their place. */
export function awaitsArrival(zone: Zone, { player: caller, at, others }: CommandEnvelope): boolean {
  const moves = (at ?? others) && movesOf(zone);
  if (moves?.isUsed !== true) return false;
  const isUnchecked = ({ player }: { readonly player: number }): boolean => {
    const kept = moves.of(player);
    return kept?.isPending === true && !kept.move.isOwn && zone.has(player);
  };
  return (at !== undefined && isUnchecked({ player: caller })) || others?.located.some(isUnchecked) === true;
}
