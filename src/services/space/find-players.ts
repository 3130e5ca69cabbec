// Finds the players whose places a rule needs, so that the region's primary can write them into the entry.
//
// `region-copies.ts` calls it for commands, and `turns.ts` for rows.
// Invariant: every place in an entry comes from the primary. A gateway's place for the caller counts only if
// the primary's space confirms it.
import { type PlayerId, playerId } from '../../base/id.ts';
import { firstWithin } from '../../base/reached-limits.ts';
import type { Place } from '../../wire/calls/calls.ts';
import type { CommandEnvelope } from '../../wire/calls/command.ts';
import { NEAR_MAX, type NearPlayer, nearPlayerAt, type OtherPlayers, WIDE_NEAR_MAX } from '../../wire/space/turns.ts';
import type { WantedPlayers } from '../../world/hooks/looking.ts';
import { type PastScreen, seenPastOf } from './past-screen.ts';

/** A command that waits for the players of a former primary asks again after this time. */
const AGAIN_MS = 200;
const ANYWHERE: Place = { lat: 0, lon: 0 };

/** Where the players stand, in the regions of which this node is primary. */
export interface PlayerPlaces {
  /** `undefined` where this node is not the primary, or its players are not back yet. */
  near(region: number, place: Place, metres: number, max?: number): readonly NearPlayer[] | undefined;
  /** Where rules see a player: see `Space.seenAt`. */
  seenAt(region: number, player: PlayerId, step?: Place): Place | { readonly inMs: number } | undefined;
  /** Says where a player's screen showed others, so long ago. */
  screenOf?(region: number, viewer: PlayerId, agoMs: number): PastScreen;
  /** Where rules still see a player who has quit. The player's own commands don't count from there. */
  quitAt?(region: number, player: PlayerId): Place | undefined;
}

interface RuleWants extends WantedPlayers {
  /** The name under which a reached limit is reported. */
  readonly rule: string;
}

/** Returns the nearest players. If the engine's limit leaves some out, and not the author's own `max`, it reports that. */
export function playersNear(
  space: PlayerPlaces,
  region: number,
  around: Place,
  { metres, max, rule }: Omit<RuleWants, 'named'>,
): readonly NearPlayer[] | undefined {
  if (max !== NEAR_MAX && max !== WIDE_NEAR_MAX) return space.near(region, around, metres, max)?.slice(0, max);
  const near = space.near(region, around, metres, max + 1);
  return near && firstWithin(near, max, 'near-players', rule);
}

/** Returns the command with the places that its rule sees, or when to ask again. */
export function withPlaces(
  space: PlayerPlaces | undefined,
  region: number,
  command: CommandEnvelope,
  wanted: WantedPlayers | undefined,
): CommandEnvelope | { readonly inMs: number } {
  const { at: step, others: _others, ...asked } = command;
  const at = asked.player === 0 ? undefined : space?.seenAt(region, playerId(asked.player), step);
  if (at !== undefined && 'inMs' in at) return at;
  const placed = at === undefined ? asked : { ...asked, at };
  if (wanted === undefined || space === undefined) return placed;
  const others = findPlayers(space, region, at, { ...wanted, rule: asked.call });
  if (others === undefined) return { inMs: AGAIN_MS };
  if (wanted.agoMs === undefined) return { ...placed, others };
  const past = seenPastOf(placed, others, wanted, (agoMs) => space.screenOf?.(region, playerId(asked.player), agoMs));
  return { ...placed, others: { ...others, past } };
}

/** Returns `undefined` while the players of a former primary come back: a rule would take them for gone. */
export function findPlayers(
  space: PlayerPlaces,
  region: number,
  around: Place | undefined,
  { metres, max, named, rule }: RuleWants,
): OtherPlayers | undefined {
  const located: NearPlayer[] = [];
  for (const player of named) {
    const seen = space.seenAt(region, playerId(player));
    const at = seen === undefined || 'inMs' in seen ? space.quitAt?.(region, playerId(player)) : seen;
    if (at !== undefined) located.push(nearPlayerAt(player, at));
  }
  if (around !== undefined && metres > 0) {
    const near = playersNear(space, region, around, { metres, max, rule });
    return near && { near, located };
  }
  // Only `near` says whether everybody is back.
  const isComplete = located.length === named.length || space.near(region, ANYWHERE, 0) !== undefined;
  return isComplete ? { near: [], located } : undefined;
}
