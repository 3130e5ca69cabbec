// Adds its player's place to a query that has asked for it.
//
// `region-copies.ts` calls it on the primary. The query sees the player where their next command would.
import { playerId } from '../../base/id.ts';
import type { Place } from '../../wire/calls/calls.ts';
import { decodeQuery, encodeQuery } from '../../wire/calls/command.ts';
import { callerOf } from '../../wire/calls/query-caller.ts';
import { placeAfter } from '../../world/core/entry-moves.ts';
import type { LastMoves } from '../../world/space/last-moves.ts';
import type { PlayerPlaces } from './find-players.ts';

export interface AskedLog {
  readonly number: number;
  readonly nowMs: number;
  readonly moves: Pick<LastMoves, 'all'>;
  /** Returns whether a place lies in the log's region. */
  readonly holds: (place: Place) => boolean;
}

/** Returns the query with the place, or when to ask again. */
export function placedQuery(
  space: PlayerPlaces | undefined,
  { number, nowMs, moves, holds }: AskedLog,
  request: Uint8Array,
): Uint8Array | { readonly kind: 'unavailable'; readonly retryAfterMs: number } {
  const query = decodeQuery(request);
  const { player } = callerOf(query);
  const seen = space?.seenAt(number, playerId(player));
  if (seen !== undefined && 'inMs' in seen) return { kind: 'unavailable', retryAfterMs: seen.inMs };
  const kept = moves.all.get(player);
  const at = seen !== undefined && kept?.isPending === true ? placeAfter(kept.move, seen, { holds }, nowMs) : seen;
  return encodeQuery({ ...query, at: at ?? null });
}
