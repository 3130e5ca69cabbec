// Finds the players whose places a rule needs, so that the region's primary can write them into the entry.
//
// `region-copies.ts` calls it for commands, and `turns.ts` for rows.
// Invariant: every place in an entry comes from the primary. It drops those that came with the command.
import { type PlayerId, playerId } from '../../base/id.ts';
import type { Place } from '../../wire/calls.ts';
import type { CommandEnvelope } from '../../wire/command.ts';
import type { NearPlayer, OtherPlayers } from '../../wire/turns.ts';
import type { WantedPlayers } from '../../world/looking.ts';

/** A command that waits for the players of a former primary asks again after this time. */
const AGAIN_MS = 200;
const ANYWHERE: Place = { lat: 0, lon: 0 };

/** Where the players stand, in the regions of which this node is primary. */
export interface PlayerPlaces {
  /** `undefined` where this node is not the primary, or its players are not back yet. */
  near(region: number, place: Place, metres: number, max?: number): readonly NearPlayer[] | undefined;
  /** Where rules see a player: see `Space.seenAt`. */
  seenAt(region: number, player: PlayerId): Place | { readonly inMs: number } | undefined;
  /** Where rules still see a player who has quit. The player's own commands don't count from there. */
  quitAt?(region: number, player: PlayerId): Place | undefined;
}

/** Returns the command with the places that its rule sees, or when to ask again. */
export function withPlaces(
  space: PlayerPlaces | undefined,
  region: number,
  command: CommandEnvelope,
  wanted: WantedPlayers | undefined,
): CommandEnvelope | { readonly inMs: number } {
  const { at: _at, others: _others, ...asked } = command;
  const at = asked.player === 0 ? undefined : space?.seenAt(region, playerId(asked.player));
  if (at !== undefined && 'inMs' in at) return at;
  const placed = at === undefined ? asked : { ...asked, at };
  if (wanted === undefined || space === undefined) return placed;
  const others = findPlayers(space, region, at, wanted);
  return others === undefined ? { inMs: AGAIN_MS } : { ...placed, others };
}

/** Returns `undefined` while the players of a former primary come back: a rule would take them for gone. */
export function findPlayers(
  space: PlayerPlaces,
  region: number,
  around: Place | undefined,
  { metres, max, named }: WantedPlayers,
): OtherPlayers | undefined {
  const located: NearPlayer[] = [];
  for (const player of named) {
    const seen = space.seenAt(region, playerId(player));
    const at = seen === undefined || 'inMs' in seen ? space.quitAt?.(region, playerId(player)) : seen;
    if (at !== undefined) located.push({ player, lat: at.lat, lon: at.lon });
  }
  if (around !== undefined && metres > 0) {
    const near = space.near(region, around, metres, max);
    return near && { near: near.slice(0, max), located };
  }
  // Only `near` says whether everybody is back.
  const isComplete = located.length === named.length || space.near(region, ANYWHERE, 0) !== undefined;
  return isComplete ? { near: [], located } : undefined;
}
